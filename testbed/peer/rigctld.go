package peer

import (
	"context"
	"fmt"
	"time"
)

// Test is the part of testing.TB that Rigctld needs. With testing.TB itself, the drill would import package
// testing.
type Test interface {
	Helper()
	Fatal(args ...any)
	Cleanup(f func())
}

// Rigctld starts Hamlib's rigctld with its dummy radio (-m 1), and returns its address when it is ready. It
// ends with the test. The caller marks the test with needs.Programs.
func Rigctld(t Test, args ...string) (address string) {
	t.Helper()
	ports, err := FreePorts(1)
	if err != nil {
		t.Fatal(err)
	}
	address = fmt.Sprintf("127.0.0.1:%d", ports[0])
	args = append([]string{"-m", "1", "-T", "127.0.0.1", "-t", fmt.Sprint(ports[0])}, args...)
	p, err := StartProcess(context.Background(), "", nil, "rigctld", args...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Kill)
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if err := awaitListener(ctx, "rigctld", "tcp", address); err != nil {
		t.Fatal(err, p.Log().Tail(400))
	}
	return address
}
