package telephone

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/leaks"
)

// accountList implements Accounts with a list.
type accountList []Account

func (b accountList) ByUser(user string) (Account, bool) {
	for _, a := range b {
		if a.User == user {
			return a, true
		}
	}
	return Account{}, false
}

func (b accountList) ByUnit(unit fusion.Number) (Account, bool) {
	for _, a := range b {
		if a.Unit == unit {
			return a, true
		}
	}
	return Account{}, false
}

func extension(unit fusion.Number, user string) Account {
	s := identity.ExtensionSecret(user, "guantong", "pw-"+user)
	return Account{Unit: unit, User: user, Name: "分机" + user, HA1MD5: s.MD5, HA1SHA256: s.SHA256, Class: "local"}
}

// fakeSwitchboard answers every call, and records what happens as events. All its callers hear one another,
// and those who press the key may talk.
type fakeSwitchboard struct {
	t          *testing.T
	fullDuplex bool
	onIncoming func(switchboard.Line, string) // if set, it handles incoming calls instead

	mu     sync.Mutex
	lines  []switchboard.Line
	seats  []*seat
	digits []string
	events []string
	change chan struct{} // closed and replaced at each event
}

func newSwitchboard(t *testing.T) *fakeSwitchboard {
	return &fakeSwitchboard{t: t, change: make(chan struct{})}
}

func (b *fakeSwitchboard) note(e string) {
	b.mu.Lock()
	b.events = append(b.events, e)
	close(b.change)
	b.change = make(chan struct{})
	b.mu.Unlock()
}

// wait waits until ok reports true about the recorded events.
func (b *fakeSwitchboard) wait(what string, ok func() bool) {
	b.t.Helper()
	deadline := time.After(20 * time.Second)
	for {
		b.mu.Lock()
		done, change := ok(), b.change
		b.mu.Unlock()
		if done {
			return
		}
		select {
		case <-change:
		case <-deadline:
			b.t.Fatalf("waited in vain for %s; noted: %v", what, b.events)
		}
	}
}

func (b *fakeSwitchboard) has(e string) func() bool {
	return func() bool {
		return slices.Contains(b.events, e)
	}
}

func (b *fakeSwitchboard) count(e string) (n int) {
	for _, x := range b.events {
		if x == e {
			n++
		}
	}
	return n
}

func (b *fakeSwitchboard) Incoming(l switchboard.Line, digits string) {
	b.mu.Lock()
	b.lines = append(b.lines, l)
	b.digits = append(b.digits, digits)
	b.mu.Unlock()
	b.note("incoming " + digits)
	if b.onIncoming != nil {
		b.onIncoming(l, digits)
		return
	}
	go func() {
		l.Ringing()
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		if err := l.Answer(ctx); err != nil {
			b.note("answer failed: " + err.Error())
			return
		}
		b.sit(l)
	}()
}

func (b *fakeSwitchboard) sit(l switchboard.Line) {
	s := &seat{board: b, leg: l}
	b.mu.Lock()
	b.seats = append(b.seats, s)
	b.mu.Unlock()
	l.Sit(s, b.fullDuplex)
	b.note("seated")
}

func (b *fakeSwitchboard) Answered(l switchboard.Line, early bool) {
	if early {
		b.note("early")
		return
	}
	b.sit(l)
	b.note("answered")
}

func (b *fakeSwitchboard) Held(_ switchboard.Line, held bool) {
	if held {
		b.note("held")
	} else {
		b.note("resumed")
	}
}
func (b *fakeSwitchboard) Transfer(l switchboard.Line, digits string) {
	b.note("transfer " + digits)
	l.Hang(switchboard.Normal)
}
func (b *fakeSwitchboard) Join(l, with switchboard.Line) {
	b.note("join")
	with.Hang(switchboard.Normal)
	l.Hang(switchboard.Normal)
}
func (b *fakeSwitchboard) TakeOver(l, old switchboard.Line) {
	b.note("taken over")
	old.Hang(switchboard.Normal)
	b.Incoming(l, "")
}
func (b *fakeSwitchboard) Ended(_ switchboard.Line, cause switchboard.Cause) {
	b.note("ended " + string(cause))
}

// seat grants the floor at once and sends its speech to all other seats of the board.
type seat struct {
	board      *fakeSwitchboard
	leg        switchboard.Line
	mu         sync.Mutex
	talking    bool
	packets    int
	wrongCodec int // packets in another codec than the line's
	bytes      int
}

func (s *seat) Request(r talk.Request) {
	s.mu.Lock()
	s.talking = true
	s.mu.Unlock()
	for _, o := range s.others() {
		o.leg.Begin(voice.Info{})
	}
	s.leg.Indicate(talk.Indication{Kind: talk.Granted, Request: r.ID, Hearing: 1})
	s.board.note("request")
}

func (s *seat) others() (out []*seat) {
	s.board.mu.Lock()
	defer s.board.mu.Unlock()
	for _, o := range s.board.seats {
		if o != s {
			out = append(out, o)
		}
	}
	return out
}

func (s *seat) Release() {
	s.mu.Lock()
	s.talking = false
	s.mu.Unlock()
	for _, o := range s.others() {
		o.leg.End(voice.Info{}, 0)
	}
	s.board.note("release")
}

func (s *seat) Push(p *voice.Packet) {
	s.mu.Lock()
	s.packets++
	s.bytes += len(p.Payload)
	if p.Codec != s.leg.Format().ID {
		s.wrongCodec++
	}
	talking := s.talking || s.board.fullDuplex
	s.mu.Unlock()
	if !talking {
		return
	}
	for _, o := range s.others() {
		if o.leg.Format().ID == p.Codec {
			o.leg.Outlet().Deliver(p, []voice.Target{{Sink: o.leg}})
		}
	}
	if s.count() == 50 {
		s.board.note("pushed 50")
	}
}

func (s *seat) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.packets
}
func (s *seat) Hold(h bool) {
	if h {
		s.board.note("seat held")
	} else {
		s.board.note("seat resumed")
	}
}
func (s *seat) Leave() { s.board.note("left") }

// rtpRanges gives each test its own ports, below those that the system assigns.
var rtpRanges = struct {
	sync.Mutex
	next uint16
}{next: 21000}

func rtpRange(n uint16) (low, high uint16) {
	rtpRanges.Lock()
	defer rtpRanges.Unlock()
	if rtpRanges.next+n > 29000 { // only with -count; the first tests are long over
		rtpRanges.next = 21000
	}
	low = rtpRanges.next
	rtpRanges.next += n
	return low, low + n - 1
}

// serve runs a server until the test ends.
func serve(t testing.TB, cfg Config, acc Accounts, in switchboard.Incoming, ev Events) *Server {
	t.Helper()
	return serveWith(t, cfg, Deps{Accounts: acc, Incoming: in, Events: ev})
}

func serveWith(t testing.TB, cfg Config, deps Deps) *Server {
	t.Helper()
	if cfg.RTPLow == 0 {
		cfg.RTPLow, cfg.RTPHigh = rtpRange(40)
	}
	run := leaks.New(t)
	deps.Log = run.Log()
	s, err := New(cfg, deps)
	if err != nil {
		t.Fatal(err)
	}
	run.Run(s.Run)
	return s
}

func containsAll(words ...string) func(string) bool {
	return func(s string) bool {
		for _, w := range words {
			if !strings.Contains(s, w) {
				return false
			}
		}
		return true
	}
}

func defaultCodecs() []codec.ID { return []codec.ID{codec.Opus, codec.G722, codec.PCMA, codec.PCMU} }
