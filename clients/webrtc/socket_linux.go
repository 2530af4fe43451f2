package webrtc

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

const (
	batchSize   = 64
	controlSize = 40 // one in6_pktinfo or in_pktinfo with its header
)

// socket is the UDP socket. It knows by which of our addresses a client came (IP_PKTINFO), and answers from
// the same one. On a machine with several addresses the kernel would often choose another, which ICE refuses.
type socket struct {
	*inbox
	file   *os.File // not in Go's poller: see inbox
	raw    syscall.RawConn
	local  netip.AddrPort
	family int

	mu     sync.Mutex // guards single
	single *batch     // for send
}

// newSocket takes over conn's socket, and closes conn if it succeeds.
func newSocket(conn *net.UDPConn, buffer int) (*socket, error) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return nil, err
	}
	k := &socket{local: conn.LocalAddr().(*net.UDPAddr).AddrPort()}
	// The kernel may grant less; that is no reason not to serve.
	_, _ = conn.SetReadBuffer(buffer), conn.SetWriteBuffer(buffer)
	var optErr error
	err = raw.Control(func(fd uintptr) {
		if k.family, optErr = unix.GetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_DOMAIN); optErr != nil {
			return
		}
		if !k.local.Addr().IsUnspecified() { // there is only one address to answer from
			return
		}
		if k.family == unix.AF_INET6 {
			optErr = unix.SetsockoptInt(int(fd), unix.IPPROTO_IPV6, unix.IPV6_RECVPKTINFO, 1)
		} else {
			optErr = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_PKTINFO, 1)
		}
	})
	if err = errors.Join(err, optErr); err != nil {
		return nil, os.NewSyscallError("setsockopt", err)
	}
	if k.file, err = unpolledCopy(raw); err != nil {
		return nil, err
	}
	k.raw, _ = k.file.SyscallConn() // fails only for a nil file
	if k.inbox, err = newInbox(k.raw); err != nil {
		return nil, errors.Join(err, k.file.Close())
	}
	_ = conn.Close() // the copy keeps the socket open
	k.single = newBatch(k)
	return k, nil
}

// unpolledCopy duplicates a socket in blocking mode, which keeps it out of Go's poller. All calls on it use
// MSG_DONTWAIT.
func unpolledCopy(raw syscall.RawConn) (*os.File, error) {
	var copied int
	var copyErr error
	err := raw.Control(func(fd uintptr) {
		if copyErr = unix.SetNonblock(int(fd), false); copyErr == nil {
			copied, copyErr = unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0)
		}
	})
	if err = errors.Join(err, copyErr); err != nil {
		return nil, os.NewSyscallError("fcntl", err)
	}
	return os.NewFile(uintptr(copied), "udp"), nil
}

// close ends the readers and waits for all goroutines of the server.
func (k *socket) close(wg *sync.WaitGroup) error {
	err := errors.Join(k.epoll.Close(), k.file.Close())
	wg.Wait()
	return err
}

// packetInfo finds the address that a datagram was sent to.
func packetInfo(oob []byte) (netip.Addr, uint32) {
	for len(oob) >= unix.CmsgSpace(0) {
		h, data, rest, err := unix.ParseOneSocketControlMessage(oob)
		if err != nil {
			break
		}
		switch {
		case h.Level == unix.IPPROTO_IPV6 && h.Type == unix.IPV6_PKTINFO && len(data) >= unix.SizeofInet6Pktinfo:
			a := netip.AddrFrom16([16]byte(data[:16])).Unmap()
			return a, *(*uint32)(unsafe.Pointer(&data[16])) // in6_pktinfo: the address, then the interface
		case h.Level == unix.IPPROTO_IP && h.Type == unix.IP_PKTINFO && len(data) >= unix.SizeofInet4Pktinfo:
			return netip.AddrFrom4([4]byte(data[8:12])), 0 // in_pktinfo.ipi_addr
		}
		oob = rest
	}
	return netip.Addr{}, 0
}

// destination has a remote address and the local one to send from, in the kernel's form.
type destination struct {
	local      netip.Addr
	name       [unix.SizeofSockaddrInet6]byte
	control    [controlSize]byte
	nameLen    uint32
	controlLen int
}

func newDestination(family int, to origin) destination {
	d := destination{local: to.local}
	port := to.remote.Port()
	if family == unix.AF_INET6 {
		sa := (*unix.RawSockaddrInet6)(unsafe.Pointer(&d.name))
		sa.Family, sa.Addr = unix.AF_INET6, to.remote.Addr().As16()
		d.name[2], d.name[3] = byte(port>>8), byte(port) // the port, in network byte order
		if to.remote.Addr().IsLinkLocalUnicast() && to.remote.Addr().Is6() {
			sa.Scope_id = to.index
		}
		d.nameLen = unix.SizeofSockaddrInet6
		d.setSource6(to)
		return d
	}
	sa := (*unix.RawSockaddrInet4)(unsafe.Pointer(&d.name))
	sa.Family, sa.Addr = unix.AF_INET, to.remote.Addr().As4()
	d.name[2], d.name[3] = byte(port>>8), byte(port)
	d.nameLen = unix.SizeofSockaddrInet4
	d.setSource4(to)
	return d
}

func (d *destination) setSource6(to origin) {
	if !to.local.IsValid() {
		return
	}
	h := (*unix.Cmsghdr)(unsafe.Pointer(&d.control))
	h.Level, h.Type = unix.IPPROTO_IPV6, unix.IPV6_PKTINFO
	h.SetLen(unix.CmsgLen(unix.SizeofInet6Pktinfo))
	info := (*unix.Inet6Pktinfo)(unsafe.Pointer(&d.control[unix.CmsgLen(0)]))
	info.Addr = to.local.As16()
	if to.local.IsLinkLocalUnicast() && to.local.Is6() {
		info.Ifindex = to.index
	}
	d.controlLen = unix.CmsgSpace(unix.SizeofInet6Pktinfo)
}

func (d *destination) setSource4(to origin) {
	if !to.local.Is4() {
		return
	}
	h := (*unix.Cmsghdr)(unsafe.Pointer(&d.control))
	h.Level, h.Type = unix.IPPROTO_IP, unix.IP_PKTINFO
	h.SetLen(unix.CmsgLen(unix.SizeofInet4Pktinfo))
	(*unix.Inet4Pktinfo)(unsafe.Pointer(&d.control[unix.CmsgLen(0)])).Spec_dst = to.local.As4()
	d.controlLen = unix.CmsgSpace(unix.SizeofInet4Pktinfo)
}

// mmsghdr is struct mmsghdr of sendmmsg(2).
type mmsghdr struct {
	hdr unix.Msghdr
	len uint32
}

// batch collects datagrams for one sendmmsg. It is for one goroutine at a time.
type batch struct {
	sock     *socket
	n, from  int // datagrams in the batch, and those of them that flush has handled
	failed   int
	hdrs     [batchSize]mmsghdr
	iovs     [batchSize]unix.Iovec
	names    [batchSize][unix.SizeofSockaddrInet6]byte
	controls [batchSize][controlSize]byte
	used     int                           // octets of data
	data     [batchSize * datagramMax]byte // the datagrams lie close together, to stay in the cache
	fn       func(fd uintptr)              // attempt, bound once so that flush doesn't allocate
}

func newBatch(k *socket) *batch {
	b := &batch{sock: k}
	b.fn = b.attempt
	for i := range b.hdrs {
		h := &b.hdrs[i].hdr
		h.Name = &b.names[i][0]
		h.Iov = &b.iovs[i]
		h.SetIovlen(1)
	}
	return b
}

// next gives the buffer for the next datagram.
func (b *batch) next() []byte { return b.data[b.used : b.used : b.used+datagramMax] }

// add adds the datagram that was written to next.
func (b *batch) add(size int, d *destination) {
	h := &b.hdrs[b.n].hdr
	copy(b.names[b.n][:], d.name[:d.nameLen])
	h.Namelen = d.nameLen
	b.iovs[b.n].Base = &b.data[b.used]
	b.iovs[b.n].SetLen(size)
	b.used += size
	h.Control = nil
	if d.controlLen > 0 {
		copy(b.controls[b.n][:], d.control[:d.controlLen])
		h.Control = &b.controls[b.n][0]
	}
	h.SetControllen(d.controlLen)
	b.n++
}

func (b *batch) full() bool { return b.n == batchSize }

// flush sends the batch and counts what the kernel refused.
func (b *batch) flush() (failed int) {
	b.from, b.failed = 0, 0
	for b.from < b.n {
		if err := b.sock.raw.Control(b.fn); err != nil { // closed
			b.failed += b.n - b.from
			break
		}
	}
	b.n, b.used = 0, 0
	return b.failed
}

// attempt makes one sendmmsg call, or waits for room if the socket's buffer is full. The raw system call
// bypasses Go's scheduler, which would wake another thread each time. It never sleeps (MSG_DONTWAIT) and takes
// 0.3 ms for a full batch.
func (b *batch) attempt(fd uintptr) {
	n, _, errno := unix.RawSyscall6(unix.SYS_SENDMMSG, fd, uintptr(unsafe.Pointer(&b.hdrs[b.from])),
		uintptr(b.n-b.from), unix.MSG_DONTWAIT, 0, 0)
	switch errno {
	case 0:
		b.from += int(n)
	case unix.EAGAIN:
		const limit = 100 // ms; then flush notices if the socket was closed
		_, _ = unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLOUT}}, limit)
	case unix.EINTR:
	default: // this datagram can't be sent, for example without a route; the others can
		b.from++
		b.failed++
	}
}

// send sends a single datagram.
func (k *socket) send(data []byte, d destination) {
	if len(data) > datagramMax {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	n := copy(k.single.next()[:datagramMax], data)
	k.single.add(n, &d)
	k.single.flush()
}
