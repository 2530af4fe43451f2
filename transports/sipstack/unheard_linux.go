package sipstack

import (
	"errors"
	"syscall"

	"golang.org/x/sys/unix"
)

// endUnheard makes the kernel end a connection if sent data stays unacknowledged for unheardTime.
func endUnheard(c syscall.RawConn) error {
	var failed error
	err := c.Control(func(fd uintptr) {
		failed = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(unheardTime.Milliseconds()))
	})
	return errors.Join(err, failed)
}
