package transports

import (
	"net"
	"syscall"
)

// KeepRejections makes a UDP socket keep the ICMP errors for its packets, also if it isn't connected. They fail a
// read or a write too. The caller must call TakeRejections regularly, since they take room from received datagrams.
func KeepRejections(conn *net.UDPConn) {
	withSocket(conn, func(fd int) {
		_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_IP, syscall.IP_RECVERR, 1)
		_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_IPV6, syscall.IPV6_RECVERR, 1) // fails for IPv4
	})
}

// TakeRejections forgets the errors that a socket has kept, and reports whether there were any.
func TakeRejections(conn *net.UDPConn) (found bool) {
	withSocket(conn, func(fd int) {
		var unused [1]byte
		for {
			if _, _, _, _, err := syscall.Recvmsg(fd, unused[:], nil, syscall.MSG_ERRQUEUE|syscall.MSG_DONTWAIT); err != nil {
				return
			}
			found = true
		}
	})
	return found
}

// withSocket does nothing for a closed socket.
func withSocket(conn *net.UDPConn, f func(fd int)) {
	if socket, err := conn.SyscallConn(); err == nil {
		_ = socket.Control(func(fd uintptr) { f(int(fd)) })
	}
}
