//go:build !linux

package sipstack

import "syscall"

// endUnheard does nothing: the time limit for unacknowledged data (TCP_USER_TIMEOUT) exists on Linux only.
func endUnheard(syscall.RawConn) error { return nil }
