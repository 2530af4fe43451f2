package udpcl

import (
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// askForErrors makes the kernel keep the ICMP errors for our datagrams. If it can't, peers always count as
// reachable.
func askForErrors(c *net.UDPConn) {
	raw, err := c.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_RECVERR, 1)
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_IPV6, unix.IPV6_RECVERR, 1)
	})
}

// unreachable returns the addresses that ICMP has reported as unreachable since the last call.
func unreachable(c *net.UDPConn) (all []netip.AddrPort) {
	raw, err := c.SyscallConn()
	if err != nil {
		return nil
	}
	_ = raw.Control(func(fd uintptr) {
		data, control := make([]byte, 64), make([]byte, 512)
		for range 1024 {
			_, n, _, to, err := unix.Recvmsg(int(fd), data, control, unix.MSG_ERRQUEUE|unix.MSG_DONTWAIT)
			if err != nil {
				return
			}
			if at, ok := addressOf(to); ok && saysUnreachable(control[:n]) && !slices.Contains(all, at) {
				all = append(all, at)
			}
		}
	})
	return all
}

func addressOf(to unix.Sockaddr) (netip.AddrPort, bool) {
	switch to := to.(type) {
	case *unix.SockaddrInet4:
		return netip.AddrPortFrom(netip.AddrFrom4(to.Addr), uint16(to.Port)), true
	case *unix.SockaddrInet6:
		return netip.AddrPortFrom(netip.AddrFrom16(to.Addr).Unmap(), uint16(to.Port)), true
	}
	return netip.AddrPort{}, false
}

// saysUnreachable reads the extended error (ip(7)). Other errors are possible, for example that a datagram
// was too large.
func saysUnreachable(control []byte) bool {
	messages, err := unix.ParseSocketControlMessage(control)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(messages, func(m unix.SocketControlMessage) bool {
		isRecvErr := m.Header.Type == unix.IP_RECVERR || m.Header.Type == unix.IPV6_RECVERR
		return isRecvErr && len(m.Data) >= 4 && isUnreachable(unix.Errno(binary.NativeEndian.Uint32(m.Data)))
	})
}

func isUnreachable(err error) bool {
	return slices.ContainsFunc([]error{unix.ECONNREFUSED, unix.EHOSTUNREACH, unix.ENETUNREACH, unix.EHOSTDOWN}, func(e error) bool { return errors.Is(err, e) })
}
