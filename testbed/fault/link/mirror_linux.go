package link

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"strings"

	"golang.org/x/sys/unix"
)

// Mirror is a link for the kernel's own TCP over IPv4. Its TUN device returns packets with source and
// destination exchanged, so a connection to There reaches a server that listens on Here. It needs
// CAP_NET_ADMIN, and should have its own network namespace.
type Mirror struct {
	*duplex
	Here, There netip.Addr
	port        uint16
	tun         *os.File
	ended       chan struct{}
}

// mirrorMTU is the device's MTU, including IP headers.
const mirrorMTU = 1500

// NewMirror creates the device and its addresses. c.Up shapes the packets to the port of There, and c.Down
// those from it. c.To isn't used.
func NewMirror(ctx context.Context, name string, port uint16, c Config) (*Mirror, error) {
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("mirror: %w", err)
	}
	req, err := unix.NewIfreq(name)
	if err == nil {
		req.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
		err = unix.IoctlIfreq(fd, unix.TUNSETIFF, req)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("mirror: %w", err), unix.Close(fd))
	}
	m := &Mirror{
		Here:  netip.AddrFrom4([4]byte{10, 88, 0, 1}),
		There: netip.AddrFrom4([4]byte{10, 88, 0, 2}),
		port:  port,
		tun:   os.NewFile(uintptr(fd), name),
		ended: make(chan struct{}),
	}
	for _, line := range []string{
		"link set lo up",
		fmt.Sprintf("address add %s peer %s dev %s", m.Here, m.There, name),
		fmt.Sprintf("link set %s mtu %d txqueuelen 2000 up", name, mirrorMTU),
	} {
		if out, err := exec.CommandContext(ctx, "ip", strings.Fields(line)...).CombinedOutput(); err != nil {
			return nil, errors.Join(fmt.Errorf("mirror: ip %s: %w: %s", line, err, out), m.tun.Close())
		}
	}
	m.duplex = newDuplex(c)
	go m.run()
	return m, nil
}

// Close removes the device.
func (m *Mirror) Close() error {
	err := m.tun.Close()
	<-m.ended
	m.stop()
	return err
}

func (m *Mirror) run() {
	defer close(m.ended)
	buf := make([]byte, maxDatagram)
	for {
		n, err := m.tun.Read(buf)
		if err != nil {
			return
		}
		p := append([]byte(nil), buf[:n]...)
		to, ok := swapAddresses(p)
		if !ok {
			continue
		}
		direction := m.down
		if to == m.port {
			direction = m.up
		}
		// send adds the size of the headers, but len(p) contains them already.
		direction.send(len(p)-headerSize, func() { _, _ = m.tun.Write(p) })
	}
}

// swapAddresses swaps source and destination of a TCP packet, and returns its destination port. Its checksums
// stay valid.
func swapAddresses(p []byte) (to uint16, ok bool) {
	const minIPHeader, minTCPHeader = 20, 20
	const protocolAt, sourceAt, destinationAt = 9, 12, 16 // offsets in the IPv4 header
	if len(p) < minIPHeader+minTCPHeader || p[0]>>4 != 4 || p[protocolAt] != unix.IPPROTO_TCP {
		return 0, false
	}
	ipHeader := int(p[0]&15) * 4
	if len(p) < ipHeader+minTCPHeader {
		return 0, false
	}
	for i := sourceAt; i < destinationAt; i++ {
		p[i], p[i+4] = p[i+4], p[i]
	}
	return binary.BigEndian.Uint16(p[ipHeader+2:]), true
}
