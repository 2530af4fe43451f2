package telephone

import (
	"encoding/binary"
	"net"
	"net/netip"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// sender sends datagrams of one socket with the bare system call. That never blocks, so the Go scheduler
// needn't know. The caller must keep the socket open meanwhile.
type sender struct {
	fd    int
	v4    bool                  // the socket's family is IPv4
	sa    unix.RawSockaddrInet6 // the destination; also has room for an IPv4 address
	saLen uintptr               // 0: no destination is passed, because the socket is connected or there is none
}

func newSender(c *net.UDPConn) (sender, error) {
	s := sender{fd: -1}
	raw, err := c.SyscallConn()
	if err != nil {
		return s, err
	}
	err = raw.Control(func(fd uintptr) {
		s.fd = int(fd)
		if sa, err := unix.Getsockname(s.fd); err == nil {
			_, s.v4 = sa.(*unix.SockaddrInet4)
		}
	})
	return s, err
}

// aim sets where the next packets go. If a telephone gives an IPv6 address to an IPv4 socket, nothing is sent
// until speech has come from another address.
func (s *sender) aim(to netip.AddrPort) {
	if addr := to.Addr().Unmap(); !addr.IsValid() || (s.v4 && !addr.Is4()) {
		s.saLen = 0
		return
	}
	port := to.Port()<<8 | to.Port()>>8 // in network byte order
	if s.v4 {
		sa := (*unix.RawSockaddrInet4)(unsafe.Pointer(&s.sa))
		*sa = unix.RawSockaddrInet4{Family: unix.AF_INET, Port: port, Addr: to.Addr().Unmap().As4()}
		s.saLen = unix.SizeofSockaddrInet4
		return
	}
	s.sa = unix.RawSockaddrInet6{Family: unix.AF_INET6, Port: port, Addr: to.Addr().As16()}
	s.saLen = unix.SizeofSockaddrInet6
}

// lock connects the socket, so that the kernel drops packets from other sources. That also saves the route
// look-up per packet.
func (s *sender) lock(to netip.AddrPort) error {
	s.aim(to)
	_, _, e := syscall.RawSyscall(syscall.SYS_CONNECT, uintptr(s.fd), uintptr(unsafe.Pointer(&s.sa)), s.saLen)
	if e != 0 {
		return e
	}
	s.saLen = 0
	return nil
}

// unlock undoes lock: connecting to AF_UNSPEC disconnects a UDP socket.
func (s *sender) unlock() {
	var sa [16]byte
	binary.NativeEndian.PutUint16(sa[:], unix.AF_UNSPEC)
	_, _, _ = syscall.RawSyscall(syscall.SYS_CONNECT, uintptr(s.fd), uintptr(unsafe.Pointer(&sa[0])), 16)
}

func (s *sender) send(b []byte) bool {
	var sa unsafe.Pointer
	if s.saLen != 0 {
		sa = unsafe.Pointer(&s.sa)
	}
	for range 2 {
		_, _, e := syscall.RawSyscall6(syscall.SYS_SENDTO, uintptr(s.fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)),
			unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, uintptr(sa), s.saLen)
		if e == 0 {
			return true
		}
		// The error may stem from an earlier packet's ICMP answer. Reporting has cleared it, so try once
		// more.
		if e != unix.ECONNREFUSED && e != unix.EHOSTUNREACH && e != unix.ENETUNREACH && e != unix.EINTR {
			return false
		}
	}
	return false
}
