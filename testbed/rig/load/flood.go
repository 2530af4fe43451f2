package load

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/fake/sip"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
)

// Flood sends REGISTER and INVITE requests to a server from a hundred addresses. Their credentials are wrong,
// missing or broken, and the answers are ignored.
type Flood struct {
	Server netip.AddrPort
	Rate   int    // datagrams per second
	User   string // the account in every other datagram, whose password Guess tries; may be empty
	Rand   *rand.Rand
}

// floodSources is the number of addresses in 127/8 that a flood comes from. Telephones use other ones.
const floodSources = 100

// Run floods the server until ctx ends, and returns how many datagrams it sent. The context needs a deadline.
func (f Flood) Run(ctx context.Context) (int, error) {
	if _, bounded := ctx.Deadline(); !bounded {
		return 0, fmt.Errorf("load: a flood without an end")
	}
	var conns []*net.UDPConn
	for i := range floodSources {
		c, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 200, byte(i/250), byte(1+i%250))})
		if err != nil {
			return 0, fmt.Errorf("load: flood: %w", err)
		}
		defer c.Close()
		conns = append(conns, c)
	}
	sent, start := 0, time.Now()
	for now := range jobs.Every(ctx, 10*time.Millisecond) {
		for due := int(now.Sub(start).Seconds() * float64(f.Rate)); sent < due; sent++ {
			c := conns[f.Rand.IntN(len(conns))]
			if _, err := c.WriteToUDPAddrPort(f.datagram(c.LocalAddr().String()), f.Server); err != nil {
				return sent, fmt.Errorf("load: flood: %w", err)
			}
		}
	}
	return sent, nil
}

const (
	guessers = 8 // at once
	// Limit for one guess. During a flood, the server ignores most requests from unknown addresses.
	guessTime = 4 * time.Second
	guessPace = 50 * time.Millisecond
)

// Guess tries passwords of the account until ctx ends, as a telephone that answers the server's challenge.
// Each guess comes from another address. Guess returns how many were refused.
func (f Flood) Guess(ctx context.Context) (int, error) {
	var refused atomic.Int64
	var guessing sync.WaitGroup
	errs := make([]error, guessers)
	for i := range guessers {
		guessing.Go(func() {
			for n := i; errs[i] == nil && delivery.Pause(ctx, guessPace) == nil; n += guessers {
				var wasRefused bool
				if wasRefused, errs[i] = f.guess(ctx, n); wasRefused {
					refused.Add(1)
				}
			}
		})
	}
	guessing.Wait()
	return int(refused.Load()), errors.Join(errs...)
}

// guess tries one password. It returns an error only if the password was accepted, or if there was no socket.
func (f Flood) guess(ctx context.Context, n int) (refused bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, guessTime)
	defer cancel()
	local := netip.AddrFrom4([4]byte{127, 201, byte(n / 250 % 250), byte(1 + n%250)})
	p, err := telephones.NewHandset(telephones.Config{Server: f.Server, Local: local, User: f.User, Password: fmt.Sprintf("guess-%d", n)})
	if err != nil {
		return false, err
	}
	defer p.Close()
	if err := p.Register(ctx); err == nil {
		return false, fmt.Errorf("load: flood: guess %d at the password of %s was let in", n, f.User)
	}
	return ctx.Err() == nil, nil // a guess that timed out was ignored, not refused
}

// floodOffer is the session description of a flood's INVITE.
const floodOffer = "v=0\r\no=- 1 1 IN IP4 127.200.0.1\r\ns=-\r\nc=IN IP4 127.200.0.1\r\nt=0 0\r\n" +
	"m=audio 40000 RTP/AVP 8 101\r\na=rtpmap:8 PCMA/8000\r\na=rtpmap:101 telephone-event/8000\r\na=ptime:20\r\na=sendrecv\r\n"

// datagram returns one request. One in ten is truncated or has a changed byte.
func (f Flood) datagram(from string) []byte {
	user := fmt.Sprint(1000 + f.Rand.IntN(9000))
	if f.User != "" && f.Rand.IntN(2) == 0 {
		user = f.User
	}
	tag := fmt.Sprintf("%016x", f.Rand.Uint64())
	m := &sip.Message{Method: "REGISTER", URI: "sip:" + f.Server.String()}
	to := "<sip:" + user + "@" + f.Server.String() + ">"
	if f.Rand.IntN(2) == 0 {
		m.Method, m.URI, m.Body = "INVITE", "sip:"+user+"@"+f.Server.String(), floodOffer
		m.Add("content-type", "application/sdp")
	}
	m.Add("via", "SIP/2.0/UDP "+from+";rport;branch=z9hG4bK"+tag)
	m.Add("max-forwards", "70")
	m.Add("from", to+";tag="+tag)
	m.Add("to", to)
	m.Add("call-id", tag)
	m.Add("cseq", "1 "+m.Method)
	m.Add("contact", "<sip:"+user+"@"+from+">")
	if f.Rand.IntN(3) == 0 {
		m.Add("authorization", fmt.Sprintf(`Digest username="%s", realm="guantong", nonce="%s", uri="%s", response="%032x"`, user, tag, m.URI, f.Rand.Uint64()))
	}
	raw := m.Bytes()
	switch f.Rand.IntN(20) {
	case 0:
		return raw[:f.Rand.IntN(len(raw))]
	case 1:
		raw[f.Rand.IntN(len(raw))] ^= 0x55
	}
	return raw
}
