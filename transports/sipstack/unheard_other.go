//go:build !linux

package sipstack

import "syscall"

// endUnheard does nothing: the option exists on Linux only.
func endUnheard(syscall.RawConn) error { return nil }
