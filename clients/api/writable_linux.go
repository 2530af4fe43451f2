package api

import (
	"net"

	"golang.org/x/sys/unix"
)

// writable makes a function that asks the kernel whether a socket has room for a short message.
func writable(c *net.TCPConn) func() bool {
	raw, err := c.SyscallConn()
	if err != nil {
		return func() bool { return true }
	}
	fds := []unix.PollFd{{Events: unix.POLLOUT}}
	var free bool
	poll := func(fd uintptr) {
		fds[0].Fd, fds[0].Revents = int32(fd), 0
		n, err := unix.Poll(fds, 0)
		free = err == nil && n > 0 && fds[0].Revents&unix.POLLOUT != 0
	}
	return func() bool {
		free = false
		return raw.Control(poll) == nil && free
	}
}
