package floating

import (
	"context"
	"errors"
	"net"
	"syscall"
	"time"
)

// Claim decides whether this node should have the address: the leader does, and a node without a quorum if nobody
// else has it. One goroutine may use it.
type Claim struct {
	Leads, StandsIn func() bool
	Answers         func() bool // some host has the address

	standsIn bool // this node has found the address free, and answers there itself since
}

// Holds is the function that New needs.
func (c *Claim) Holds() bool {
	c.standsIn = c.StandsIn() && (c.standsIn || !c.Answers())
	return c.standsIn || c.Leads()
}

// Answers reports whether a host on the LAN reacts to a connection at an address, if only by refusing it.
func Answers(ctx context.Context, address string) bool {
	dialer := net.Dialer{Timeout: time.Second}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return errors.Is(err, syscall.ECONNREFUSED)
	}
	_ = conn.Close() // nothing was sent
	return true
}
