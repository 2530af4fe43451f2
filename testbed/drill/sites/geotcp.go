package sites

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// errNoNamespace means that the kernel's TCP can't be routed through a simulated link here.
var errNoNamespace = errors.New("that needs root and a network namespace of its own")

const geoPort = 4556

// geoTCP measures this kernel's plain TCP over the same link. TCPCLv4 (RFC 9174) can't be faster, since its
// headers and those of TLS come on top.
func geoTCP(ctx context.Context, d *harness.Drill, seconds int, congestion string,
	loss float64) (share, shareFromStart float64, err error) {
	if os.Geteuid() != 0 || !site.Unshared() {
		return 0, 0, errNoNamespace
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// A mirror is a simulated link behind a TUN device: a connection to m.There reaches a listener on m.Here.
	m, err := link.NewMirror(ctx, "geo0", geoPort, link.Config{Up: geoShape(loss), Down: geoShape(loss), Seed: d.Seed})
	if err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	var octets atomic.Int64
	out, in, err := geoDial(ctx, m, congestion)
	if err != nil {
		return 0, 0, err
	}
	defer func() { _ = errors.Join(out.Close(), in.Close()) }() // data on its way doesn't matter any more
	go func() {
		buf := make([]byte, 64<<10)
		for {
			n, err := in.Read(buf)
			if err != nil {
				return
			}
			octets.Add(int64(n))
		}
	}()
	go func() {
		buf := make([]byte, 64<<10)
		for {
			if _, err := out.Write(buf); err != nil {
				return
			}
		}
	}()
	begun := time.Now()
	harness.Sleep(ctx, geoWarmUp)
	if share, err = geoShare(ctx, seconds, &octets, func() {}); err != nil {
		return 0, 0, err
	}
	up, down := m.Stats()
	d.Say("tcp %s: the way out %+v, back %+v", congestion, up, down)
	return share, float64(octets.Load()) * 8 / geoRate / time.Since(begun).Seconds(), nil
}

// geoDial opens a TCP connection through the mirror. Both ends use this congestion control.
func geoDial(ctx context.Context, m *link.Mirror, congestion string) (out, in net.Conn, err error) {
	set := func(_, _ string, c syscall.RawConn) error {
		var failed error
		err := c.Control(func(fd uintptr) {
			failed = syscall.SetsockoptString(int(fd), syscall.IPPROTO_TCP, syscall.TCP_CONGESTION, congestion)
		})
		return errors.Join(err, failed)
	}
	lc := net.ListenConfig{Control: set}
	l, err := lc.Listen(ctx, "tcp4", fmt.Sprintf("%s:%d", m.Here, geoPort))
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	dialer := net.Dialer{Control: set, Timeout: 20 * time.Second}
	if out, err = dialer.DialContext(ctx, "tcp4", fmt.Sprintf("%s:%d", m.There, geoPort)); err != nil {
		return nil, nil, err
	}
	in, err = l.Accept()
	return out, in, err
}
