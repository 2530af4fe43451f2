package needs

import (
	"net"
	"os"
	"testing"
)

// Time marks a test that needs only Go, but is too slow for "make test". The reason says what takes the time.
func Time(t testing.TB, reason string) {
	t.Helper()
	skipIfShort(t, "time: "+reason)
}

// IPv6 marks a test that uses the address ::1, which many containers lack.
func IPv6(t testing.TB) {
	t.Helper()
	require(t, "IPv6", func() error {
		socket, err := net.ListenPacket("udp6", "[::1]:0")
		if err != nil {
			return err
		}
		return socket.Close()
	})
}

// require ends the test unless the probe finds what it needs. A skip reads "needs WHAT" or "needs WHAT: DETAIL",
// which the summary of a run relies on.
func require(t testing.TB, need string, probe func() error) {
	t.Helper()
	skipIfShort(t, need)
	err := probe()
	if err == nil {
		return
	}
	if os.Getenv("GUANTONG_TEST_ALL") != "" {
		t.Fatalf(`needs %s: %v ("make deps" installs the programs for all tests)`, need, err)
	}
	t.Skipf("needs %s: %v", need, err)
}

func skipIfShort(t testing.TB, need string) {
	t.Helper()
	if testing.Short() {
		t.Skipf("needs %s", need)
	}
}
