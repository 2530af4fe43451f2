//go:build !linux

package udpcl

import (
	"net"
	"net/netip"
)

// ICMP errors are read only on Linux. Elsewhere peers always count as reachable.

func askForErrors(*net.UDPConn) {}

func unreachable(*net.UDPConn) []netip.AddrPort { return nil }
