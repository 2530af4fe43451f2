package mumble

import (
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// resyncAfter is how long an app's datagrams may fail before it is asked for its nonce.
const resyncAfter = time.Second

// uplink decrypts and limits an app's packets.
type uplink struct {
	packets *rate.Limiter
	good    atomic.Uint32  // authentic datagrams
	address netip.AddrPort // guarded by Gateway.mu

	mu      sync.Mutex
	opener  protocol.Opener
	checked time.Time // the last authentic datagram or probe
}

func (u *uplink) open(buf, datagram []byte) ([]byte, bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	packet, ok := u.opener.Open(buf, datagram)
	if ok {
		u.checked = time.Now()
		u.good.Add(1)
	}
	return packet, ok
}

// needsProbe is asked after a datagram has failed.
func (u *uplink) needsProbe() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	due := time.Since(u.checked) > resyncAfter
	if due {
		u.checked = time.Now()
	}
	return due
}

func (u *uplink) catchUp(nonce [protocol.KeySize]byte) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.opener.CatchUp(nonce)
}

// parse decodes an authentic packet, if it is within the app's limits.
func (s *session) parse(data []byte) (protocol.Packet, bool) {
	if !s.in.packets.Allow() {
		s.gateway.counters.overLimit.Add(1)
		return protocol.Packet{}, false
	}
	p, err := protocol.Parse(data, protocol.FromApp)
	if err == nil && len(p.Opus) > 0 {
		_, err = codec.OpusDuration(p.Opus)
	}
	if err != nil {
		s.gateway.counters.malformed.Add(1)
	}
	return p, err == nil && s.ctx.Err() == nil
}
