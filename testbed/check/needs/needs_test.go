package needs_test

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/needs"
)

// recorder notes how a mark ends a test.
type recorder struct {
	testing.TB
	outcome, message string
}

func (r *recorder) Skipf(format string, args ...any)  { r.end("skipped", fmt.Sprintf(format, args...)) }
func (r *recorder) Fatalf(format string, args ...any) { r.end("failed", fmt.Sprintf(format, args...)) }

func (r *recorder) end(outcome, message string) {
	r.outcome, r.message = outcome, message
	runtime.Goexit()
}

func record(t *testing.T, mark func(testing.TB)) *recorder {
	r := &recorder{TB: t, outcome: "runs"}
	var test sync.WaitGroup
	test.Go(func() { mark(r) })
	test.Wait()
	return r
}

func setShort(t *testing.T, short bool) {
	t.Helper()
	if err := flag.Set("test.short", strconv.FormatBool(short)); err != nil {
		t.Fatal(err)
	}
}

func TestOnlyAShortRunSkipsMarkedTests(t *testing.T) {
	defer setShort(t, testing.Short())
	for name, mark := range map[string]func(testing.TB){
		"a program that is there": func(t testing.TB) { needs.Programs(t, os.Args[0]) },
		"time":                    func(t testing.TB) { needs.Time(t, "it waits") },
	} {
		for short, want := range map[bool]string{true: "skipped", false: "runs"} {
			setShort(t, short)
			if r := record(t, mark); r.outcome != want {
				t.Errorf("%s, short=%v: got %q, want %q", name, short, r.outcome, want)
			}
		}
	}
}

func TestAShortRunIsTheSameForEveryUserAndMachine(t *testing.T) {
	defer setShort(t, testing.Short())
	setShort(t, true)
	t.Setenv("GUANTONG_TEST_ALL", "1")
	for i, mark := range []func(testing.TB){needs.Root, needs.LoopDevice, needs.Namespaces, needs.IPv6, needs.Browser} {
		if r := record(t, mark); r.outcome != "skipped" {
			t.Errorf("mark %d: %s", i, r.outcome)
		}
	}
}

func TestAMissingProgramIsNamedAndFailsOnlyTheFullRun(t *testing.T) {
	defer setShort(t, testing.Short())
	setShort(t, false)
	const missing = "guantong_lacks_this"
	for name, mark := range map[string]func(testing.TB){
		"program":       func(t testing.TB) { needs.Programs(t, os.Args[0], missing) },
		"Python module": func(t testing.TB) { needs.Python(t, missing) },
		"Perl module":   func(t testing.TB) { needs.Perl(t, missing) },
	} {
		for all, want := range map[string]string{"": "skipped", "1": "failed"} {
			t.Setenv("GUANTONG_TEST_ALL", all)
			if r := record(t, mark); r.outcome != want || !strings.Contains(r.message, missing) {
				t.Errorf("%s: %s with %q, want %s", name, r.outcome, r.message, want)
			}
		}
	}
}
