package peer

import (
	"context"
	"net"
	"time"
)

// readGrace is added to the read deadlines of a patient connection.
const readGrace = time.Minute

// DialPatiently opens a connection whose read deadlines come a minute late. A test gives it to the Go client, whose
// sessions would otherwise end whenever a busy machine stands still for 3 s.
func DialPatiently(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return patientConn{c}, nil
}

type patientConn struct{ net.Conn }

func (c patientConn) SetReadDeadline(at time.Time) error {
	if at.After(time.Now()) { // an earlier time interrupts a read, and the zero time means no deadline
		at = at.Add(readGrace)
	}
	return c.Conn.SetReadDeadline(at)
}
