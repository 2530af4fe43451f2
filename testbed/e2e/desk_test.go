package e2e

import (
	"crypto/tls"
	"encoding/binary"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

const (
	opusFrameSamples = 960 // 20 ms at 48 kHz
	newEventsOnly    = -1  // given as the last known event, it makes a WebSocket replay no earlier events
)

// certificate is shared by all media clients, because creating one takes longer than a call.
var certificate = sync.OnceValues(media.NewCertificate)

// console is a person at a console, with the WebSocket and the media of the Go client.
type console struct {
	*sdk.Client
	session    *sdk.Session
	media      *media.Conn
	floor      chan talk.Indication
	calls      chan wire.CallInfo
	events     chan sdk.Event
	heard      atomic.Int64 // packets
	duplicates atomic.Int64
	lastSeq    [8]atomic.Uint32         // for each slot, the last sequence number plus 1
	ear        atomic.Pointer[earpiece] // records what is heard; may be nil
}

// openConsole opens a console for a logged-in client, and waits until its media works.
func openConsole(t *testing.T, c *sdk.Client) *console {
	t.Helper()
	d := &console{Client: c, floor: make(chan talk.Indication, 256), calls: make(chan wire.CallInfo, 256), events: make(chan sdk.Event, 4096)}
	up := make(chan bool, 8)
	h := sdk.Handler{Floor: sendOrDrop(d.floor), Call: sendOrDrop(d.calls), Event: sendOrDrop(d.events), Media: sendOrDrop(up)}
	var err error
	if d.session, err = c.Open(t.Context(), newEventsOnly, h); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = d.session.Close() }) // it may have been ended by the server
	var cert *tls.Certificate
	if cert, err = certificate(); err != nil {
		t.Fatal(err)
	}
	if d.media, err = media.Dial(t.Context(), media.Config{Certificate: cert, Receive: d.hear}, d.session.Offer); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = d.media.Close() })
	select { // speech may be lost until the media connection is up
	case <-up:
	case <-t.Context().Done():
	case <-time.After(30 * time.Second):
		t.Fatal("no media in 30 s")
	}
	return d
}

// sendOrDrop returns a handler that sends its value to the channel, or drops it if the channel is full.
func sendOrDrop[T any](to chan T) func(T) {
	return func(v T) {
		select {
		case to <- v:
		default:
		}
	}
}

func (d *console) hear(p media.Packet) {
	if before := d.lastSeq[p.Slot].Swap(uint32(p.Seq) + 1); before == uint32(p.Seq)+1 {
		d.duplicates.Add(1)
		return
	}
	d.heard.Add(1)
	if ear := d.ear.Load(); ear != nil {
		ear.record(p.Payload)
	}
}

func (d *console) join(t *testing.T, g fusion.Number) {
	t.Helper()
	if _, err := d.session.Join(t.Context(), fusion.GroupTalk(g), false); err != nil {
		t.Fatalf("join: %v; the session: %v", err, d.session.Err())
	}
}

// next waits for an indication of a kind, and skips others.
func (d *console) next(t *testing.T, kind talk.Kind) talk.Indication {
	t.Helper()
	timeout := time.After(20 * time.Second)
	for {
		select {
		case i := <-d.floor:
			if i.Kind == kind {
				return i
			}
		case <-timeout:
			t.Fatalf("no %v in 20 s", kind)
		}
	}
}

// press requests a floor, waits until it is granted, and returns the burst's ID.
func (d *console) press(t *testing.T, g fusion.Number) fusion.ID {
	t.Helper()
	_, err := frames() // encode before the press: a talker who is silent for some seconds loses the floor
	if err != nil {
		t.Fatal(err)
	}
	_, err = d.session.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(g)}})
	if err != nil {
		t.Fatalf("press: %v; the session: %v", err, d.session.Err())
	}
	return d.next(t, talk.Granted).Burst
}

// frames returns two seconds of speech as Opus.
var frames = sync.OnceValues(func() ([][]byte, error) {
	s, err := speech.Load("pilot")
	if err != nil {
		return nil, err
	}
	return load.OpusFrames(s.Loop(0.1, 2))
})

// say sends this many packets of speech, 50 a second, and returns their number.
func (d *console) say(t *testing.T, packets int) int {
	t.Helper()
	speech, err := frames()
	if err != nil {
		t.Fatal(err)
	}
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for i := range packets {
		if err := d.media.Send(speech[i%len(speech)], opusFrameSamples, i == 0); err != nil {
			t.Fatal(err)
		}
		<-tick.C
	}
	return packets
}

// conversation is speech that must go on while a test causes trouble. One console talks, and another one and
// a telephone listen.
type conversation struct {
	group            fusion.Number
	talker, listener *console
	phone            *telephones.Handset
	sent             chan int
	stop             chan struct{}
}

// converse starts a conversation. The test must call check before it ends.
func converse(t *testing.T, b *bench) *conversation {
	t.Helper()
	g := b.group(t, true)
	c := &conversation{group: g, sent: make(chan int, 1), stop: make(chan struct{})}
	c.talker, c.listener = openConsole(t, b.sdk(t, b.person(t, fusion.Operator))),
		openConsole(t, b.sdk(t, b.person(t, fusion.Operator)))
	c.phone = b.phone(t)
	c.listener.join(t, g)
	c.talker.join(t, g)
	if err := c.phone.Dial(t.Context(), g.String()); err != nil {
		t.Fatal(err)
	}
	c.talker.press(t, g)
	c.phone.Reset()
	speech, err := frames()
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		tick := time.NewTicker(20 * time.Millisecond)
		defer tick.Stop()
		n := 0
		defer func() { c.sent <- n }()
		for {
			if c.talker.media.Send(speech[n%len(speech)], opusFrameSamples, n == 0) != nil {
				return
			}
			n++
			select {
			case <-tick.C:
			case <-c.stop:
				return
			}
		}
	}()
	return c
}

// check ends the conversation, and checks that everything was heard exactly once.
func (c *conversation) check(t *testing.T) {
	t.Helper()
	close(c.stop)
	sent := <-c.sent
	lastProgress := time.Now()
	for n := c.listener.heard.Load(); n < int64(sent) && time.Since(lastProgress) < 15*time.Second; {
		<-time.After(20 * time.Millisecond)
		if now := c.listener.heard.Load(); now != n {
			n, lastProgress = now, time.Now()
		}
	}
	if n := c.listener.heard.Load(); n != int64(sent) || c.listener.duplicates.Load() != 0 || sent < 10 {
		t.Errorf("the console heard %d of %d packets, %d twice; %+v", n, sent, c.listener.duplicates.Load(),
			c.listener.media.Stats())
	}
	if err := c.talker.session.Release(t.Context()); err != nil {
		t.Error(err)
	}
	// The server generates the telephone's stream every 20 ms while somebody talks. Only as much as the
	// jitter buffer holds may be missing, at either end.
	if p := c.phone.Count(); p.Packets < sent-25 || p.Missing != 0 || p.Twice != 0 {
		t.Errorf("the telephone heard %+v of %d packets", p, sent)
	}
	if c.phone.Ended() {
		t.Error("the telephone was hung up on")
	}
	if err := c.phone.Hang(t.Context()); err != nil {
		t.Error(err)
	}
}

// phone creates an extension, and registers a telephone with it.
func (b *bench) phone(t *testing.T) *telephones.Handset {
	t.Helper()
	n := b.number()
	return b.register(t, b.extension(t, n, ""), n)
}

// extension creates a telephone's account.
func (b *bench) extension(t *testing.T, n fusion.Number, class string) peer.Account {
	t.Helper()
	user := fusion.Number(n.Local()).String()
	b.mustCall(t, "PUT", "/units/"+n.String(),
		map[string]any{"number": n, "name": "电话" + user, "kind": "phone", "revision": 0}, nil)
	var created struct {
		Password string `json:"password"`
	}
	b.mustCall(t, "PUT", "/extensions/"+n.String(), map[string]any{"extension": map[string]any{"unit": n, "username": user, "class": class, "vad": false, "revision": 0}}, &created)
	return peer.Account{User: user, Password: created.Password}
}

func (b *bench) register(t *testing.T, a peer.Account, n fusion.Number) *telephones.Handset {
	t.Helper()
	p, err := telephones.NewHandset(telephones.Config{Server: netip.MustParseAddrPort(b.SIP), Local: netip.AddrFrom4([4]byte{127, 0, 20, byte(n)}), User: a.User, Password: a.Password})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	if err := p.Register(t.Context()); err != nil {
		t.Fatal(err)
	}
	return p
}

// random returns n octets of xorshift noise, always the same for a seed.
func random(seed uint64, n int) []byte {
	out := make([]byte, 0, n+8)
	for x := seed*0x9E3779B97F4A7C15 + 1; len(out) < n; {
		x ^= x << 13
		x ^= x >> 7
		x ^= x << 17
		out = binary.LittleEndian.AppendUint64(out, x)
	}
	return out[:n]
}
