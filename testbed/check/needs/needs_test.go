package needs_test

import (
	"flag"
	"os"
	"strconv"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/needs"
)

// recorder notes how a mark first tried to end a test.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Skip(...any)           { r.end("skipped") }
func (r *recorder) Fatalf(string, ...any) { r.end("failed") }

func (r *recorder) end(outcome string) {
	if r.outcome == "runs" {
		r.outcome = outcome
	}
}

func setShort(t *testing.T, short bool) {
	t.Helper()
	if err := flag.Set("test.short", strconv.FormatBool(short)); err != nil {
		t.Fatal(err)
	}
}

func TestOnlyAShortRunSkipsMarkedTests(t *testing.T) {
	defer setShort(t, testing.Short())
	present, missing := os.Args[0], "guantong-no-such-program"
	asRoot := "runs"
	if os.Geteuid() != 0 {
		asRoot = "skipped"
	}
	for _, c := range []struct {
		name string
		mark func(testing.TB)
		full string
	}{
		{"a program that is there", func(t testing.TB) { needs.Programs(t, present) }, "runs"},
		{"a missing program", func(t testing.TB) { needs.Programs(t, present, missing) }, "failed"},
		{"root", needs.Root, asRoot},
		{"namespaces", needs.Namespaces, "runs"},
		{"time", func(t testing.TB) { needs.Time(t, "it waits") }, "runs"},
	} {
		for short, want := range map[bool]string{true: "skipped", false: c.full} {
			setShort(t, short)
			r := &recorder{TB: t, outcome: "runs"}
			c.mark(r)
			if r.outcome != want {
				t.Errorf("%s, short=%v: got %q, want %q", c.name, short, r.outcome, want)
			}
		}
	}
}
