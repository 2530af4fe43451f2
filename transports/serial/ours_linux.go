package serial

import (
	"os"
	"strconv"
	"syscall"
)

// hideFromChildren keeps child processes from inheriting a port, as they would with go.bug.st/serial: a line
// that keys a transmitter stays up until every process has closed the port. Call it before opening the port,
// to block forks, and call done afterwards.
func hideFromChildren() (done func()) {
	syscall.ForkLock.RLock()
	return func() {
		defer syscall.ForkLock.RUnlock()
		all, _ := os.ReadDir("/proc/self/fd") // without /proc nothing can be done
		for _, x := range all {
			if fd, err := strconv.Atoi(x.Name()); err == nil && fd > syscall.Stderr {
				syscall.CloseOnExec(fd)
			}
		}
	}
}
