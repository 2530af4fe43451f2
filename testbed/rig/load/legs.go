package load

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net/netip"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
)

// newEventsOnly, given as the last known event, opens a WebSocket that replays no earlier events.
const newEventsOnly = -1

// LegsConfig says who listens and who talks. It is passed to a child process as JSON.
type LegsConfig struct {
	Kind        string         `json:"kind"` // "browser" or "phone"
	HTTP        string         `json:"http"`
	Certificate []byte         `json:"certificate"` // DER
	SIP         string         `json:"sip"`
	Group       string         `json:"group"`
	Listeners   []peer.Account `json:"listeners"` // for consoles, the password is a session token
	Talker      peer.Account   `json:"talker"`
	Seed        uint64         `json:"seed"`
	OwnOnly     bool           `json:"own_only"` // browsers aren't told about each other, like the phones' page
}

// Heard is what all listeners together have heard since the last Reset.
type Heard struct {
	Legs     int   `json:"legs"`
	Received int   `json:"received"`
	Least    int   `json:"least"` // of one leg
	Most     int   `json:"most"`
	Twice    int   `json:"twice"`
	Octets   int   `json:"octets"` // average UDP payload of one packet
	Each     []int `json:"each"`   // received, by leg
}

// Lost returns how many of the sent packets were missing, summed over all legs. A leg that heard more than
// sent doesn't make up for others.
func (h Heard) Lost(sent int) int {
	lost := 0
	for _, n := range h.Each {
		lost += max(0, sent-n)
	}
	return lost
}

// leg is one listener or the talker.
type leg interface {
	join(ctx context.Context, group string) error
	talk(ctx context.Context, seconds float64) (sent int, err error)
	count() (received, twice, octets int)
	reset()
	close()
}

// Legs are many listeners and one talker in one process.
type Legs struct {
	cfg       LegsConfig
	listeners []leg
	talker    leg
}

// NewLegs prepares all legs: telephones register, and consoles open their WebSocket. Nobody joins the group
// yet.
func NewLegs(ctx context.Context, c LegsConfig) (*Legs, error) {
	l := &Legs{cfg: c}
	newLeg := l.phone
	if c.Kind == "browser" {
		certificate, err := media.NewCertificate()
		if err != nil {
			return nil, fmt.Errorf("load: legs: %w", err)
		}
		trust, err := x509.ParseCertificate(c.Certificate)
		if err != nil {
			return nil, fmt.Errorf("load: legs: %w", err)
		}
		newLeg = func(ctx context.Context, n int, a peer.Account) (leg, error) {
			dial := func(ctx context.Context) (*legSocket, error) { return dialLeg(ctx, c, trust, a.Password) }
			return &browserLeg{dial: dial, certificate: certificate, granted: make(chan struct{}, 1)}, nil
		}
	}
	var err error
	if l.talker, err = newLeg(ctx, 0, c.Talker); err != nil {
		return nil, err
	}
	for i, a := range c.Listeners {
		p, err := newLeg(ctx, i+1, a)
		if err != nil {
			l.Close()
			return nil, fmt.Errorf("load: leg %d: %w", i+1, err)
		}
		l.listeners = append(l.listeners, p)
	}
	return l, nil
}

func (l *Legs) phone(ctx context.Context, n int, a peer.Account) (leg, error) {
	server, err := netip.ParseAddrPort(l.cfg.SIP)
	if err != nil {
		return nil, fmt.Errorf("load: legs: %w", err)
	}
	p, err := telephones.NewHandset(telephones.Config{Server: server, Local: Address(10 + n), User: a.User, Password: a.Password})
	if err != nil {
		return nil, err
	}
	return &phoneLeg{p}, p.Register(ctx)
}

// Address returns the n-th telephone's address in 127/8. 127.0.x.y is left to others.
func Address(n int) netip.Addr {
	return netip.AddrFrom4([4]byte{127, byte(1 + n/62500), byte(n / 250 % 250), byte(1 + n%250)})
}

// joiners is the number of legs that join at the same time, as at the start of a shift.
const joiners = 8

// joinTime is the time limit for joining, so that one leg can't block the measurement for ever.
const joinTime = 30 * time.Second

// Join lets all listeners join the group.
func (l *Legs) Join(ctx context.Context) error {
	var joining errgroup.Group
	joining.SetLimit(joiners)
	for _, p := range l.listeners {
		joining.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, joinTime)
			defer cancel()
			return p.join(ctx, l.cfg.Group)
		})
	}
	return joining.Wait()
}

// JoinTalker lets the talker join the group.
func (l *Legs) JoinTalker(ctx context.Context) error { return l.talker.join(ctx, l.cfg.Group) }

// Talk lets the talker talk, and returns how many packets of speech it sent.
func (l *Legs) Talk(ctx context.Context, seconds float64) (int, error) {
	return l.talker.talk(ctx, seconds)
}

// Reset sets all counters to zero.
func (l *Legs) Reset() {
	for _, p := range l.listeners {
		p.reset()
	}
}

// Count returns the sums of all listeners.
func (l *Legs) Count() Heard {
	out := Heard{Legs: len(l.listeners), Least: 1 << 30}
	for _, p := range l.listeners {
		n, twice, octets := p.count()
		out.Received += n
		out.Octets += octets
		out.Twice += twice
		out.Each = append(out.Each, n)
		out.Least, out.Most = min(out.Least, n), max(out.Most, n)
	}
	out.Octets /= max(1, out.Received)
	return out
}

// Close closes all legs.
func (l *Legs) Close() {
	for _, p := range append(l.listeners, l.talker) {
		if p != nil {
			p.close()
		}
	}
}

type phoneLeg struct{ handset *telephones.Handset }

func (l *phoneLeg) join(ctx context.Context, group string) error { return l.handset.Dial(ctx, group) }

func (l *phoneLeg) count() (int, int, int) {
	c := l.handset.Count()
	const g711Payload = 160 // octets in 20 ms
	return c.Packets, c.Twice, c.Packets * (rtpHeader + g711Payload)
}

func (l *phoneLeg) reset() { l.handset.Reset() }

func (l *phoneLeg) close() { l.handset.Close() }

func (l *phoneLeg) talk(ctx context.Context, seconds float64) (int, error) {
	sentence, err := speech.Load("pilot")
	if err != nil {
		return 0, err
	}
	if err := l.handset.Key(ctx, '*'); err != nil { // * requests the floor, # releases it
		return 0, err
	}
	// A person speaks after the tone for the granted floor.
	if err := delivery.Pause(ctx, 400*time.Millisecond); err != nil {
		return 0, err
	}
	sent, err := l.handset.Talk(ctx, sentence.Loop(0.1, seconds).Cut(0, seconds))
	if err != nil {
		return 0, err
	}
	return sent, l.handset.Key(ctx, '#')
}

// browserLeg is a console without a page. It uses the WebSocket and the media of clients/sdk.
type browserLeg struct {
	dial        func(context.Context) (*legSocket, error)
	certificate *tls.Certificate
	socket      *legSocket
	media       *media.Conn
	received    atomic.Int64
	octets      atomic.Int64
	twice       atomic.Int64
	lastSeq     [8]atomic.Uint32 // for each received track (slot), its last sequence number + 1; 0: none yet
	granted     chan struct{}
	group       string
}

func (l *browserLeg) join(ctx context.Context, group string) error {
	var err error
	l.group = group
	if l.socket, err = l.dial(ctx); err != nil {
		return err
	}
	if _, err := l.socket.Until(ctx, func(f peer.Frame) bool { return f.T == "welcome" }); err != nil {
		return err
	}
	if l.media, err = media.Dial(ctx, media.Config{Certificate: l.certificate, Receive: l.hear}, l.signal); err != nil {
		return err
	}
	if err := l.socket.Send(map[string]any{"t": "join", "id": 2, "talk": group}); err != nil {
		return err
	}
	f, err := l.socket.Until(ctx, func(f peer.Frame) bool { return string(f.Re) == "2" }) // the reply to id 2
	if err != nil {
		return err
	}
	if f.T == "error" {
		return fmt.Errorf("load: join %s: %s", group, f.Raw)
	}
	go l.drain(context.WithoutCancel(ctx)) // until its socket is closed
	return nil
}

func (l *browserLeg) signal(ctx context.Context, offer string) (string, error) {
	if err := l.socket.Send(map[string]any{"t": "offer", "id": 1, "sdp": offer}); err != nil {
		return "", err
	}
	f, err := l.socket.Until(ctx, func(f peer.Frame) bool { return f.T == "answer" || string(f.Re) == "1" })
	if err != nil {
		return "", err
	}
	var a struct {
		SDP string `json:"sdp"`
	}
	if err := json.Unmarshal(f.Raw, &a); err != nil || a.SDP == "" {
		return "", fmt.Errorf("load: no answer to an offer: %s: %w", f.Raw, err)
	}
	return a.SDP, nil
}

// drain reads all messages of the server, so that this client is never slow, and looks for a granted floor.
func (l *browserLeg) drain(ctx context.Context) {
	for {
		f, err := l.socket.Until(ctx, func(f peer.Frame) bool { return f.T == "floor" })
		if err != nil {
			return
		}
		var i struct {
			Kind string `json:"kind"`
		}
		if json.Unmarshal(f.Raw, &i) == nil && i.Kind == "granted" {
			jobs.Poke(l.granted)
		}
	}
}

func (l *browserLeg) hear(p media.Packet) {
	if p.Slot >= len(l.lastSeq) {
		return
	}
	if before := l.lastSeq[p.Slot].Swap(uint32(p.Seq) + 1); before == uint32(p.Seq)+1 {
		l.twice.Add(1)
		return
	}
	l.received.Add(1)
	l.octets.Add(int64(len(p.Payload)) + srtpOverhead)
}

const rtpHeader = 12

// srtpOverhead is the RTP header and the tag of AEAD_AES_128_GCM (RFC 7714).
const srtpOverhead = rtpHeader + 16

func (l *browserLeg) count() (int, int, int) {
	return int(l.received.Load()), int(l.twice.Load()), int(l.octets.Load())
}

func (l *browserLeg) reset() { l.received.Store(0); l.twice.Store(0); l.octets.Store(0) }

func (l *browserLeg) close() {
	if l.media != nil {
		_ = l.media.Close() // the end of the drill
	}
	if l.socket != nil {
		l.socket.Close()
	}
}
