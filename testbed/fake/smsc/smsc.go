package smsc

import (
	_ "embed"
	"fmt"
	"os/exec"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/needs"
)

// The server's only account, and a number that it refuses.
const (
	Account  = "county"
	Password = "s3cret"
	Barred   = "13900000404"
)

//go:embed smsc.pl
var script string

// Start runs a server for one connection at a time, until the test ends. It reports each part as delivered both
// before and after its response. Each mobile replies with "救命 " and the text that it got, the last part first.
func Start(t testing.TB) (address string) {
	t.Helper()
	needs.Perl(t, "Net::SMPP")
	cmd := exec.CommandContext(t.Context(), "perl", "-e", script)
	cmd.Stderr = t.Output()
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	if _, err := fmt.Fscanln(out, &address); err != nil {
		t.Fatalf("the SMPP server didn't start; it needs Debian's libnet-smpp-perl: %v", err)
	}
	return address
}
