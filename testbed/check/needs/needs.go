package needs

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Programs marks a test that starts other programs, given by name or by path. A missing program fails the
// test, so that a full run can't pass by leaving tests out.
func Programs(t testing.TB, programs ...string) {
	t.Helper()
	skipIfShort(t, strings.Join(programs, ", "))
	for _, program := range programs {
		if _, err := exec.LookPath(program); err != nil {
			t.Fatalf(`this test needs %s, which "make deps" installs: %v`, program, err)
		}
	}
}

// Browser marks a test that starts Chromium.
func Browser(t testing.TB) {
	t.Helper()
	Programs(t, "chromium")
}

// Root marks a test that only root can run. It is skipped for other users.
func Root(t testing.TB) {
	t.Helper()
	skipIfShort(t, "root")
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
}

// Namespaces marks a test that makes network or mount namespaces. Machines differ in who may do that, so the
// test itself decides what a refusal means.
func Namespaces(t testing.TB) {
	t.Helper()
	skipIfShort(t, "the right to make namespaces")
}

// Time marks a test that needs only Go, but is too slow for "make check". The reason says what takes the time.
func Time(t testing.TB, reason string) {
	t.Helper()
	skipIfShort(t, "time: "+reason)
}

func skipIfShort(t testing.TB, need string) {
	t.Helper()
	if testing.Short() {
		t.Skip("needs " + need)
	}
}
