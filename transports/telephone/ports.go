package telephone

import (
	"fmt"
	"net"
	"net/netip"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// ports hands out pairs of sockets: RTP on an even port and RTCP on the next one (RFC 3550 §11).
type ports struct {
	host      netip.Addr // zero: all addresses
	low, high uint16

	mu   sync.Mutex
	used map[uint16]bool
	next uint16
}

func newPorts(low, high uint16) *ports {
	return &ports{low: low, high: high, used: make(map[uint16]bool), next: low}
}

// pair binds the next free pair. A port that was just freed comes last, so that late packets of its old call
// don't reach a new one.
func (p *ports) pair() (rtp, rtcp *net.UDPConn, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for range (int(p.high) - int(p.low) + 1) / 2 {
		port := p.next
		p.next += 2
		if p.next >= p.high || p.next < p.low { // below low after a uint16 overflow
			p.next = p.low
		}
		if p.used[port] {
			continue
		}
		if rtp, err = net.ListenUDP("udp", sipstack.MediaAddress(p.host, port)); err != nil {
			continue
		}
		if rtcp, err = net.ListenUDP("udp", sipstack.MediaAddress(p.host, port+1)); err != nil {
			_ = rtp.Close()
			continue
		}
		p.used[port] = true
		return rtp, rtcp, nil
	}
	return nil, nil, fusion.E(fusion.Busy, "rtp_ports_used_up", "no free pair in %s", fmt.Sprintf("%d-%d", p.low, p.high))
}

// halfFree reports whether more than half of the pairs are free.
func (p *ports) halfFree() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	pairs := (int(p.high) - int(p.low) + 1) / 2
	return 2*len(p.used) < pairs
}

func (p *ports) free(port uint16) {
	p.mu.Lock()
	delete(p.used, port)
	p.mu.Unlock()
}
