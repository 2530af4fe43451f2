//go:build !linux

package serial

// hideFromChildren does nothing outside Linux: there, child processes inherit the open ports.
func hideFromChildren() (done func()) { return func() {} }
