//go:build !linux

package transports

import "net"

// KeepRejections does nothing, since only Linux tells a socket that isn't connected of rejected packets.
func KeepRejections(*net.UDPConn) {}

// TakeRejections finds none.
func TakeRejections(*net.UDPConn) bool { return false }
