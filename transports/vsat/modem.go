package vsat

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
)

// modem is a Bearer that opens its socket when it runs, and waits for it if the modem's network isn't there yet.
type modem struct {
	*Bearer
	listen string
	socket struct{ Conn } // is set before the Bearer runs
	fault  atomic.Pointer[string]
}

// Run implements transports.Bearer.
func (m *modem) Run(ctx context.Context, up func(transports.Link)) error {
	const retryAfter = 2 * time.Second
	for err := m.open(ctx); err != nil; err = m.open(ctx) {
		if m.fault.Swap(new("its port cannot be opened: "+err.Error())) == nil {
			m.cfg.Log.WarnContext(ctx, "the satellite's port cannot be opened", "error", err)
		}
		if !jobs.Pause(ctx, retryAfter) {
			return nil
		}
	}
	m.fault.Store(nil)
	return m.Bearer.Run(ctx, up)
}

func (m *modem) open(ctx context.Context) error {
	packets, err := new(net.ListenConfig).ListenPacket(context.WithoutCancel(ctx), "udp", m.listen)
	if err != nil {
		return err
	}
	const bufferSize = 1 << 20 // holds packets that arrive while this process waits for a CPU
	conn := packets.(*net.UDPConn)
	if err := errors.Join(conn.SetReadBuffer(bufferSize), conn.SetWriteBuffer(bufferSize/4)); err != nil {
		m.cfg.Log.WarnContext(ctx, "the satellite's socket keeps its usual buffers", "error", err)
	}
	m.socket.Conn = conn
	return nil
}

// state lists nothing while there is neither a fault nor a link, since the other sites' rows say why a link is missing.
func (m *modem) state() transports.GatewayState {
	const unknownBars = -1
	st := transports.GatewayState{Name: Name, Kind: Name, Port: m.listen, Bars: unknownBars}
	if why := m.fault.Load(); why != nil {
		st.Fault, st.Why = transports.FaultUnplugged, *why
		return st
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if st.Up = len(m.links) > 0; !st.Up {
		return transports.GatewayState{}
	}
	return st
}
