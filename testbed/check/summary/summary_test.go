package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// play runs a command that prints the events and exits with a status.
func play(t *testing.T, events, status string) (log, printed string, err error) {
	var out strings.Builder
	log = filepath.Join(t.TempDir(), "log")
	err = run(&out, log, []string{"sh", "-c", `printf %s "$0"; exit $1`, strings.TrimSpace(events), status})
	return log, out.String(), err
}

func TestAFailedRunShowsItsFailuresAndFails(t *testing.T) {
	_, got, err := play(t, `
no JSON
{"Action":"build-output","ImportPath":"b","Output":"syntax error\n"}
{"Action":"output","Package":"a","Test":"Hangs","Output":"panic: timed out\n"}
{"Action":"output","Package":"a","Test":"Good","Output":"chatter\n"}
{"Action":"output","Package":"a","Test":"Bad","Output":"=== RUN Bad\n"}
{"Action":"output","Package":"a","Test":"Bad","Output":"got 1\n"}
{"Action":"pass","Package":"a","Test":"Good"}
{"Action":"fail","Package":"a","Test":"Bad"}
{"Action":"fail","Package":"a"}`, "1")
	const want = "no JSON\nsyntax error\ngot 1\npanic: timed out\nFAILED: a Bad\nFAILED: a\n"
	if err == nil || got != want {
		t.Errorf("error %v, output:\n%s", err, got)
	}
}

func TestATestIsLeftOutUnlessSomeRunPassesIt(t *testing.T) {
	short, printed, err := play(t, `
{"Action":"output","Package":"a","Test":"Text","Output":"    a_test.go:7: needs Net::SMPP: not found\n"}
{"Action":"skip","Package":"a","Test":"Text"}
{"Action":"output","Package":"a","Test":"Film","Output":"    a_test.go:9: needs ffmpeg\n"}
{"Action":"skip","Package":"a","Test":"Film"}
{"Action":"skip","Package":"a","Test":"Unmarked"}
{"Action":"output","Package":"a","Output":"PASS\n"}
{"Action":"output","Package":"a","Output":"ok a\n"}
{"Action":"pass","Package":"a"}
{"Action":"skip","Package":"without/tests"}`, "0")
	if err != nil || printed != "ok a\n" {
		t.Fatalf("error %v, output:\n%s", err, printed)
	}
	long, _, _ := play(t, `{"Action":"pass","Package":"a","Test":"Film"}`, "0")
	var got strings.Builder
	const want = "1 Go tests and subtests passed. 2 were left out, because they need:\n" +
		"  Net::SMPP (1), something else (1)\n"
	if err := leftOut(&got, []string{short, long}); err != nil || got.String() != want {
		t.Errorf("error %v, output:\n%s", err, &got)
	}
}
