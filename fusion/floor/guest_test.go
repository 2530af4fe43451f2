package floor

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"pgregory.net/rapid"
)

// network simulates a few sites that share one group. Each pair has a slow link, which can be cut.
type network struct {
	t       *rapid.T
	now     time.Time
	sites   []*testSite
	links   map[[2]int]*testLink // from, to
	bursts  int
	history []string
}

// testSite is one site: its floor, and a guest for each other one.
type testSite struct {
	askingSeats []fusion.ID // seats of guests that ask
	index       int
	floor       *Machine
	guests      []*Guest
	pressed     map[fusion.ID]fusion.ID // local seats that hold their button → the burst asked for
}

// testLink carries messages in order, each with a random delay.
type testLink struct {
	up       bool
	inFlight []message
}

type message struct {
	due     time.Time
	holding Holding // the burst on the air at the sender; zero Burst: none
	ended   fusion.ID
}

// The first octet of a seat's ID gives its kind.
const guestTag, localTag = 'g', 'l'

func guestSeat(site int) fusion.ID         { return fusion.ID{0: guestTag, 1: byte(site)} }
func localSeat(site, n int) fusion.ID      { return fusion.ID{0: localTag, 1: byte(site), 2: byte(n)} }
func siteOf(i int) fusion.Site             { return fusion.Site(i + 1) }
func (l *network) logf(f string, a ...any) { l.history = append(l.history, fmt.Sprintf(f, a...)) }

func newNetwork(t *rapid.T) *network {
	l := &network{t: t, now: epochStart, links: make(map[[2]int]*testLink)}
	n := rapid.IntRange(2, 4).Draw(t, "sites")
	home := siteOf(rapid.IntRange(0, n-1).Draw(t, "home"))
	for i := range n {
		cfg := DefaultConfig()
		cfg.Group, cfg.Home, cfg.Self = fusion.NewNumber(home, 100), home, siteOf(i)
		cfg.TalkLimit, cfg.EndOfMedia, cfg.QueueTimeout, cfg.RetryAfter = 0, 0, 0, 0
		s := &testSite{index: i, floor: New(cfg, 1), guests: make([]*Guest, n), pressed: map[fusion.ID]fusion.ID{}}
		l.sites = append(l.sites, s)
		for k := range 3 {
			s.floor.Handle(l.now, Input{Kind: Join, Who: Participant{ID: localSeat(i, k), Unit: fusion.NewNumber(siteOf(i), uint16(k)+1), MayTalk: true, Dispatcher: k == 0}})
		}
		for j := range n {
			l.links[[2]int{i, j}] = &testLink{}
		}
	}
	for i := range n {
		for j := range i {
			l.connect(i, j)
		}
	}
	return l
}

func (l *network) link(from, to int) *testLink { return l.links[[2]int{from, to}] }

// connect lets two sites hear each other.
func (l *network) connect(i, j int) {
	if l.link(i, j).up {
		return
	}
	l.logf("%d and %d are joined", i+1, j+1)
	for _, p := range [][2]int{{i, j}, {j, i}} {
		s := l.sites[p[0]]
		l.links[p].up = true
		s.guests[p[1]] = &Guest{}
		l.do(s, Input{Kind: Join, Who: Participant{ID: guestSeat(p[1]), Site: siteOf(p[1]), Monitor: true}})
	}
	for _, p := range [][2]int{{i, j}, {j, i}} {
		if h, ok := l.sites[p[0]].floor.Holder(); ok && h.Site == 0 {
			l.send(p[0], p[1], message{holding: h})
		}
	}
}

// cut takes a link down. Both sides notice at once, and remove the other site's seat.
func (l *network) cut(i, j int) {
	if !l.link(i, j).up {
		return
	}
	l.logf("%d and %d are cut", i+1, j+1)
	for _, p := range [][2]int{{i, j}, {j, i}} {
		r := l.links[p]
		r.up, r.inFlight = false, nil
		s := l.sites[p[0]]
		s.guests[p[1]] = nil
		l.do(s, Input{Kind: Leave, Seat: guestSeat(p[1]), Ended: LinkLost})
	}
}

func (l *network) send(from, to int, w message) {
	r := l.link(from, to)
	if !r.up {
		return
	}
	w.due = l.now.Add(time.Duration(rapid.IntRange(0, 600).Draw(l.t, "delay")) * time.Millisecond)
	if n := len(r.inFlight); n > 0 {
		w.due = latest(w.due, r.inFlight[n-1].due)
	}
	r.inFlight = append(r.inFlight, w)
}

// do gives a floor an input, and propagates the result.
func (l *network) do(s *testSite, in Input) []Output {
	before, wasTaken := s.floor.Holder()
	out := slices.Clone(s.floor.Handle(l.now, in))
	l.propagate(s, before, wasTaken, out)
	return out
}

// propagate announces changes of a local talker to the other sites, and passes the outputs to the guests.
func (l *network) propagate(s *testSite, before Holding, wasTaken bool, out []Output) {
	after, isTaken := s.floor.Holder()
	if isTaken && after.Site == 0 && before.Burst == after.Burst && (before.Precedence != after.Precedence || before.Emergency != after.Emergency) {
		for j := range l.sites {
			l.send(s.index, j, message{holding: after})
		}
	}
	if before.Burst != after.Burst {
		l.logf("%6d site %d: %v → %v of site %d", l.now.Sub(epochStart).Milliseconds(), s.index+1, before.Burst[:2], after.Burst[:2], after.Site)
		for j := range l.sites {
			if wasTaken && before.Site == 0 {
				l.send(s.index, j, message{ended: before.Burst})
			}
			if isTaken && after.Site == 0 {
				l.send(s.index, j, message{holding: after})
			}
		}
	}
	for _, o := range out {
		if o.To[0] == localTag && (o.Type == FloorRevoke || o.Type == QueueCancel) {
			delete(s.pressed, o.To)
		}
		if o.To[0] != guestTag {
			continue
		}
		if g := s.guests[o.To[1]]; g != nil && g.Told(o.Type, o.Burst, o.Revoked) {
			s.askingSeats = append(s.askingSeats, o.To)
		}
	}
	for len(s.askingSeats) > 0 { // guests ask only after all outputs have been delivered
		to := s.askingSeats[0]
		s.askingSeats = s.askingSeats[1:]
		l.do(s, s.guests[to[1]].Input(to))
	}
}

// deliverNext delivers one message that is due on any link. It returns false if there is none.
func (l *network) deliverNext() bool {
	for from := range l.sites {
		for to, s := range l.sites {
			r := l.link(from, to)
			if len(r.inFlight) == 0 || r.inFlight[0].due.After(l.now) {
				continue
			}
			w := r.inFlight[0]
			r.inFlight = r.inFlight[1:]
			g := s.guests[from]
			if !w.ended.IsZero() && g.Ends(w.ended) {
				l.do(s, Input{Kind: Release, Seat: guestSeat(from), Burst: w.ended, Ended: Released})
			}
			if !w.holding.Burst.IsZero() && g.Says(w.holding) {
				l.do(s, g.Input(guestSeat(from)))
			}
			return true
		}
	}
	return false
}

func (l *network) advance(d time.Duration) {
	for end := l.now.Add(d); l.now.Before(end); {
		l.now = l.now.Add(10 * time.Millisecond)
		for l.deliverNext() {
		}
		for _, s := range l.sites {
			before, wasTaken := s.floor.Holder()
			l.propagate(s, before, wasTaken, slices.Clone(s.floor.Tick(l.now)))
		}
	}
}

// press requests the floor at a site. If nobody is heard there, it must be granted at once, whatever the
// state of the links.
func (l *network) press(s *testSite, k int, kind Kind) {
	l.bursts++
	seat, burst := localSeat(s.index, k), fusion.ID{0: byte(l.bursts >> 8), 1: byte(l.bursts), 2: 1}
	if !s.pressed[seat].IsZero() {
		return
	}
	_, taken := s.floor.Holder()
	s.pressed[seat] = burst
	p := fusion.Precedence(rapid.IntRange(0, 4).Draw(l.t, "precedence"))
	l.logf("%6d site %d: %d %v %v", l.now.Sub(epochStart).Milliseconds(), s.index+1, k, kind, p)
	out := l.do(s, Input{Kind: kind, Seat: seat, Burst: burst, Precedence: p})
	granted := slices.ContainsFunc(out, func(o Output) bool { return o.To == seat && o.Type == FloorGranted })
	if !taken && !granted {
		l.t.Fatalf("site %d does not grant at once: %+v\n%v", s.index+1, out, l.history)
	}
}

func (l *network) release(s *testSite, k int) {
	seat := localSeat(s.index, k)
	if burst := s.pressed[seat]; !burst.IsZero() {
		delete(s.pressed, seat)
		l.do(s, Input{Kind: Release, Seat: seat, Burst: burst})
	}
}

// Sites talk over slow links that are cut at random. Once all links are up, all sites hear the same talker,
// and once everybody has released, no floor stays taken. A unit is never denied or queued because of a burst
// that its site doesn't hear.
func TestSitesThatMeetComeToOneTalker(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := newNetwork(t)
		for range rapid.IntRange(1, 40).Draw(t, "steps") {
			s := l.sites[rapid.IntRange(0, len(l.sites)-1).Draw(t, "site")]
			k := rapid.IntRange(0, 2).Draw(t, "who")
			other := rapid.IntRange(0, len(l.sites)-1).Draw(t, "other")
			switch what := rapid.IntRange(0, 9).Draw(t, "what"); {
			case what < 4:
				l.press(s, k, rapid.SampledFrom([]Kind{Request, Request, Request, EmergencyRaise}).Draw(t, "kind"))
			case what < 6:
				l.release(s, k)
			case what == 6:
				l.do(s, Input{Kind: EmergencyClear})
			case what == 7 && other != s.index:
				l.cut(other, s.index)
			case what == 8 && other != s.index:
				l.connect(other, s.index)
			}
			l.advance(time.Duration(rapid.IntRange(0, 900).Draw(t, "pause")) * time.Millisecond)
		}
		for i := range l.sites {
			for j := range i {
				l.connect(i, j)
			}
		}
		l.advance(20 * time.Second)
		l.wantSameTalker()
		for _, s := range l.sites {
			for range 3 { // a release grants a queued request, which must be released too
				for k := range 3 {
					l.release(s, k)
				}
			}
		}
		l.advance(20 * time.Second)
		for _, s := range l.sites {
			if h, ok := s.floor.Holder(); ok {
				t.Fatalf("site %d is left with %+v\n%v", s.index+1, h, l.history)
			}
		}
	})
}

func (l *network) wantSameTalker() {
	first, _ := l.sites[0].floor.Holder()
	for _, s := range l.sites[1:] {
		if h, _ := s.floor.Holder(); h.Burst != first.Burst {
			for _, line := range l.history {
				l.t.Log(line)
			}
			l.t.Fatalf("site 1 hears %+v, site %d hears %+v", first, s.index+1, h)
		}
	}
}

func TestAGuestThatWasStoppedHereIsNotHeardAgain(t *testing.T) {
	var g Guest
	h := Holding{Burst: burstID(1), Precedence: fusion.Routine}
	for range 2 {
		if !g.Says(h) {
			t.Fatal("the guest must keep asking until the floor answers")
		}
	}
	g.Told(FloorGranted, burstID(1), 0)
	if g.Says(h) || !g.Heard() {
		t.Fatal("a granted burst must be heard, and not be requested again")
	}
	if g.Told(FloorRevoke, burstID(1), BurstPreempted); !g.Told(FloorIdle, fusion.ID{}, 0) {
		t.Error("a pre-empted burst wasn't requested again when the floor became idle")
	}
	g.Told(FloorGranted, burstID(1), 0)
	if g.Told(FloorRevoke, burstID(1), RevokedByAnother); g.Told(FloorIdle, fusion.ID{}, 0) || g.Says(h) {
		t.Error("a burst that a dispatcher stopped was requested again")
	}
	if g.Ends(burstID(1)) || !g.Says(Holding{Burst: burstID(2)}) {
		t.Error("the site's next burst wasn't requested")
	}
}
