package nearby

import (
	"context"
	"encoding/binary"
	"net"
	"net/netip"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// Run announces and listens until ctx ends. It follows the interfaces' addresses, which a mesh may change at any time.
func (f *Finder) Run(ctx context.Context) {
	var listening sync.WaitGroup
	defer listening.Wait()
	open := make(map[netip.Prefix]*net.UDPConn) // nil: its port couldn't be opened, which is logged once
	defer closeAllBut(open, nil)
	for going := true; going; going = jobs.Pause(ctx, announceEvery) {
		own := f.ownAddresses()
		closeAllBut(open, own)
		for _, p := range own {
			conn, tried := open[p]
			if conn == nil {
				var err error
				if conn, err = listen(ctx, f.broadcast(p)); err == nil {
					listening.Go(func() { f.receive(conn, p) })
				} else if !tried {
					f.cfg.Log.WarnContext(ctx, "nearby sites can't be found on a network", "network", p, "error", err)
				}
				open[p] = conn
			}
			f.announce(conn, p)
		}
		f.forget(time.Now())
	}
}

func closeAllBut(open map[netip.Prefix]*net.UDPConn, keep []netip.Prefix) {
	for p, conn := range open {
		if slices.Contains(keep, p) {
			continue
		}
		if delete(open, p); conn != nil {
			_ = conn.Close()
		}
	}
}

// ownAddresses lists the IPv4 addresses of the interfaces. A missing interface may be plugged in later.
func (f *Finder) ownAddresses() (list []netip.Prefix) {
	for _, name := range f.cfg.Interfaces {
		device, err := net.InterfaceByName(name)
		if err != nil {
			continue
		}
		addresses, _ := device.Addrs()
		for _, a := range addresses {
			const longestWithBroadcast = 30
			if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().Is4() && p.Bits() <= longestWithBroadcast {
				list = append(list, p)
			}
		}
	}
	return list
}

func (f *Finder) broadcast(network netip.Prefix) netip.AddrPort {
	ip := network.Addr().As4()
	binary.BigEndian.PutUint32(ip[:], binary.BigEndian.Uint32(ip[:])|^uint32(0)>>network.Bits())
	return netip.AddrPortFrom(netip.AddrFrom4(ip), f.cfg.Port)
}

// listen binds to a network's broadcast address, so nothing else is received. Other servers on this machine may too.
func listen(ctx context.Context, at netip.AddrPort) (*net.UDPConn, error) {
	c := net.ListenConfig{Control: func(_, _ string, raw syscall.RawConn) error {
		return raw.Control(func(fd uintptr) { _ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1) })
	}}
	conn, err := c.ListenPacket(ctx, "udp4", at.String())
	udp, _ := conn.(*net.UDPConn)
	return udp, err
}

func (f *Finder) announce(conn *net.UDPConn, own netip.Prefix) {
	listensAt := f.cfg.NodePort.Addr().Unmap()
	if conn != nil && f.cfg.Key != nil && (listensAt.IsUnspecified() || listensAt == own.Addr()) {
		packet := announcement{f.cfg.Self, netip.AddrPortFrom(own.Addr(), f.cfg.NodePort.Port())}.sign(f.cfg.Key)
		_, _ = conn.WriteToUDPAddrPort(packet, f.broadcast(own)) // fails while the interface is down
	}
}

func (f *Finder) receive(conn *net.UDPConn, network netip.Prefix) {
	packet := make([]byte, packetSize+1) // one more, so that a longer packet isn't cut to fit
	for {
		n, err := conn.Read(packet)
		if err != nil {
			return
		}
		f.hear(packet[:n], network, time.Now())
	}
}
