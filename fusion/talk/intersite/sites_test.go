package intersite_test

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	shared   = fusion.Number(10100)
	assembly = fusion.Number(19001) // a conference group
)

// listener is a leg that remembers what it has heard and was told.
type listener struct {
	unit fusion.Number
	mu   sync.Mutex
	told []talk.Indication
	on   map[int]fusion.ID
	next int
	got  map[fusion.ID][]uint16 // sequence numbers, by burst
	at   map[fusion.ID]time.Time
	size []int // sizes of all packets in octets
}

func (l *listener) Unit() fusion.Number  { return l.unit }
func (l *listener) Format() codec.Params { return codec.Params{ID: codec.Opus} }
func (l *listener) SingleStream() bool   { return false }
func (l *listener) Outlet() voice.Outlet { return ears{} }

func (l *listener) Indicate(i talk.Indication) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.told = append(l.told, i)
}

func (l *listener) Begin(info voice.Info) (int, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.next++
	l.on[l.next] = info.Burst
	return l.next, true
}

func (l *listener) End(voice.Info, int) {}

func (l *listener) heard(b fusion.ID) []uint16 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.got[b])
}

func (l *listener) was(k talk.Kind, b fusion.ID) (talk.Indication, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, i := range slices.Backward(l.told) {
		if i.Kind == k && i.Burst == b {
			return i, true
		}
	}
	return talk.Indication{}, false
}

type ears struct{}

func (ears) Deliver(p *voice.Packet, to []voice.Target) {
	for _, t := range to {
		l := t.Sink.(*listener)
		l.mu.Lock()
		b := l.on[t.Handle]
		l.got[b] = append(l.got[b], p.Seq)
		l.size = append(l.size, len(p.Payload))
		if _, ok := l.at[b]; !ok {
			l.at[b] = time.Now()
		}
		l.mu.Unlock()
	}
}

// site is a site with one node and its bridge.
type site struct {
	t      *testing.T
	number fusion.Site
	x      *talk.Exchange
	b      *intersite.Bridge
	codec2 func(heard func(pcm []int16)) (intersite.Decoder, error)

	mu     sync.Mutex
	ids    uint32
	ended  map[fusion.ID][]string
	shares map[fusion.Site][]fusion.Number
	rider  intersite.Rider
}

func (s *site) id() fusion.ID {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ids++
	return fusion.ID{0: byte(s.number), 14: byte(s.ids >> 8), 15: byte(s.ids)}
}

// Begin implements talk.Recorder.
func (s *site) Begin(b talk.BurstInfo) talk.Recording { return &tape{s, b.Burst} }

type tape struct {
	s *site
	b fusion.ID
}

func (tape) Packet(*voice.Packet) {}
func (r *tape) End(cause string, _ time.Time) {
	r.s.mu.Lock()
	defer r.s.mu.Unlock()
	r.s.ended[r.b] = append(r.s.ended[r.b], cause)
}

func (s *site) causes(b fusion.ID) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.ended[b])
}

func newSite(t *testing.T, ctx context.Context, number fusion.Site) *site {
	return newSiteWith(t, ctx, number, voice.Deps{}, nil)
}

// newSiteBeside is newSite with a rider.
func newSiteBeside(t *testing.T, number fusion.Site, rider intersite.Rider) *site {
	s := newSite(t, t.Context(), number)
	s.rider = rider
	var stop func()
	s.b, stop = s.bridge(t.Context(), "n2", nil)
	t.Cleanup(stop)
	synctest.Wait()
	return s
}

// newSiteWith is newSite with voice coders and a Codec2 decoder.
func newSiteWith(t *testing.T, ctx context.Context, number fusion.Site, d voice.Deps, codec2 func(heard func(pcm []int16)) (intersite.Decoder, error)) *site {
	s := &site{t: t, number: number, codec2: codec2, ended: make(map[fusion.ID][]string), shares: make(map[fusion.Site][]fusion.Number)}
	sw := voice.New(voice.Config{}, d)
	s.x = talk.New(talk.Deps{
		Switch: sw, Recorder: s, NewID: s.id, Log: slog.New(slog.DiscardHandler), Site: number,
		Groups: func(n fusion.Number) (talk.GroupConfig, bool) {
			return talk.GroupConfig{Prec: fusion.Routine, Duplex: n == assembly}, true
		},
		Exercise: func() string { return "" }, Note: func(talk.FloorEvent) {},
	})
	var stop func()
	s.b, stop = s.bridge(ctx, "n1", nil)
	t.Cleanup(func() {
		stop()
		s.x.Close()
		sw.Close()
	})
	synctest.Wait()
	return s
}

// bridge runs a node's bridge. The second result stops it.
func (s *site) bridge(ctx context.Context, node string, tell func([]byte)) (*intersite.Bridge, func()) {
	b := intersite.New(intersite.Config{
		Self: s.number, Node: node, Tell: tell, Talks: s.x, Beside: s.rider, Codec2: s.codec2, Name: func(n fusion.Site) string { return fmt.Sprint("site ", n) },
		Shared: func(with fusion.Site) []fusion.Number {
			s.mu.Lock()
			defer s.mu.Unlock()
			return s.shares[with]
		},
		Holders: func(fusion.Number) []fusion.Site {
			s.mu.Lock()
			defer s.mu.Unlock()
			return slices.Collect(maps.Keys(s.shares))
		},
	})
	ended := make(chan struct{})
	ctx, stop := context.WithCancel(ctx)
	go func() {
		_ = b.Run(ctx)
		close(ended)
	}()
	return b, func() {
		stop()
		<-ended
	}
}

// user is a participant of the group.
type user struct {
	*listener
	s    *site
	seat talk.Seat
	seq  uint16
	loud uint8 // in a conference: the level that the device reports
}

func (s *site) user(n uint16) *user { return s.sits(shared, n) }

func (s *site) sits(group fusion.Number, n uint16) *user {
	u := &user{s: s, listener: &listener{unit: fusion.NewNumber(s.number, n), on: make(map[int]fusion.ID), got: make(map[fusion.ID][]uint16), at: make(map[fusion.ID]time.Time)}}
	seat, err := s.x.Join(s.t.Context(), fusion.GroupTalk(group), u.listener, talk.JoinOptions{Name: u.unit.String(), MayTalk: true, MayEmergency: true, Via: "console"})
	if err != nil {
		s.t.Fatal(err)
	}
	u.seat = seat
	return u
}

// press requests the floor and returns the burst's ID.
func (u *user) press(p fusion.Precedence, emergency bool) fusion.ID {
	id := u.s.id()
	u.seat.Request(talk.Request{ID: id, Precedence: p, Emergency: emergency})
	return id
}

// say sends n packets of 20 ms in real time.
func (u *user) say(n int) {
	for range n {
		u.seq++
		u.seat.Push(&voice.Packet{Codec: codec.Opus, Seq: u.seq, Time: uint32(u.seq) * 960, Payload: []byte{0x48, byte(u.seq), 3}, Arrived: time.Now(), Level: u.loud})
		time.Sleep(20 * time.Millisecond)
	}
}

// speaks is say in the background. The result waits for its end.
func (u *user) speaks(n int) func() {
	done := make(chan struct{})
	go func() {
		u.say(n)
		close(done)
	}()
	return func() { <-done }
}

// end is one end of a link.
type end struct {
	of, to  fusion.Site
	other   *end
	profile bearer.Profile
	loss    float64
	rng     *rand.Rand
	in      chan []byte
	done    chan struct{}

	mu     sync.Mutex
	silent bool
	octets int
	sent   int
	spoken int // datagrams of speech
}

func (e *end) Neighbour() fusion.Site { return e.to }
func (e *end) Profile() bearer.Profile {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.profile
}

// gives changes what the link allows for speech in its direction.
func (e *end) gives(rate int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.profile.Live.Rate = rate
}
func (e *end) Remote() string        { return "test" }
func (e *end) Done() <-chan struct{} { return e.done }

func (e *end) SendLive(d []byte) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.sent++
	if len(d) > 0 && d[0] > 1 && d[0] < 0x40 {
		e.spoken++
	}
	if len(d) > 0 && d[0] >= 0x40 {
		e.octets += len(d) + e.profile.Live.Pictures
	} else {
		e.octets += len(d) + e.profile.Live.Overhead
	}
	if e.silent || e.rng.Float64() < e.loss {
		return nil
	}
	d = slices.Clone(d)
	time.AfterFunc(e.profile.Delay, func() {
		select {
		case e.other.in <- d:
		default:
		}
	})
	return nil
}

func (e *end) ReceiveLive(ctx context.Context) ([]byte, error) {
	select {
	case d := <-e.in:
		return d, nil
	case <-e.done:
		return nil, context.Canceled
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (e *end) quiet(on bool) {
	for _, x := range []*end{e, e.other} {
		x.mu.Lock()
		x.silent = on
		x.mu.Unlock()
	}
}

func (e *end) took() (sent, octets int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.sent, e.octets
}

// speech counts the datagrams of speech.
func (e *end) speech() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.spoken
}

func wired() bearer.Profile {
	return bearer.Profile{Name: "wired", Delay: 15 * time.Millisecond, Live: bearer.Live{Rate: 1_000_000, Size: 1000, Overhead: 80, Pack: 20 * time.Millisecond}}
}

func satellite() bearer.Profile {
	return bearer.Profile{Name: "satellite", Delay: 280 * time.Millisecond, Live: bearer.Live{Rate: 64_000, Size: 600, Overhead: 44, Pack: 100 * time.Millisecond}}
}

// join connects two sites by a link.
func join(a, b *site, p bearer.Profile, loss float64) *end { return tie(a, b, a.b, b.b, p, loss) }

// tie is join for particular nodes of the sites.
func tie(a, b *site, na, nb *intersite.Bridge, p bearer.Profile, loss float64) *end {
	x := &end{of: a.number, to: b.number, profile: p, loss: loss, rng: rand.New(rand.NewPCG(1, uint64(a.number))), in: make(chan []byte, 256), done: make(chan struct{})}
	y := &end{of: b.number, to: a.number, profile: p, loss: loss, rng: rand.New(rand.NewPCG(2, uint64(b.number))), in: make(chan []byte, 256), done: x.done}
	x.other, y.other = y, x
	na.Up(x)
	nb.Up(y)
	return x
}

// pair makes two sites that share the group, whose home is site 1, and waits until they are connected.
func pair(t *testing.T, p bearer.Profile, loss float64) (a, b *site, link *end) {
	a, b = newSite(t, t.Context(), 1), newSite(t, t.Context(), 2)
	return a, b, share(t, a, b, p, loss)
}

// share connects two sites that share the group, and waits until they hear each other.
func share(t *testing.T, a, b *site, p bearer.Profile, loss float64) (link *end) {
	a.shares[2], b.shares[1] = []fusion.Number{shared}, []fusion.Number{shared}
	link = join(a, b, p, loss)
	time.Sleep(3 * time.Second)
	for _, s := range []*site{a, b} {
		if st := s.b.Status(); len(st) != 1 || !st[0].Live || st[0].Groups != 1 {
			t.Fatalf("site %d: %+v", s.number, st)
		}
	}
	return link
}
