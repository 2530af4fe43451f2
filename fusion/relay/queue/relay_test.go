package queue_test

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func groupMessage(text string, p fusion.Precedence) state.Message {
	return state.Message{From: 10001, To: []fusion.Number{10100}, Text: text, Precedence: p}
}

func TestAMessageGoesAcrossAndIsAcknowledged(t *testing.T) {
	f := newFederation(t, 2, nil)
	a, b := f.sites[0], f.sites[1]
	f.connect(a, b, wiredProfile())
	f.runUntilSettled()
	id := a.do(command.MessagePost, groupMessage("水位上涨", fusion.Flash))
	a.sync()
	f.runUntilSettled()
	if got := b.messages(); got[id] != "水位上涨" || len(got) != 1 {
		t.Fatalf("%v", got)
	}
	c, err := rulebook.Current.View(a.record).Carriages(id)
	if err != nil || len(c) != 1 || c[0].State != state.Arrived {
		t.Fatalf("%+v, %v", c, err)
	}
}

// runRandomFaults lets random things go wrong between sites, then restores all links and checks that every
// message arrived once. pairs has the indexes of the sites that may be linked.
func runRandomFaults(t *testing.T, rt *rapid.T, f *federation, pairs [][2]int) {
	posted := make(map[fusion.ID]string)
	profiles := []bearer.Profile{wiredProfile(), {Name: "vsat", Rate: 10_000, Delay: 300 * time.Millisecond, Frame: 100, Lowest: fusion.Routine},
		{Name: "fibre", Rate: 1_000_000, Delay: 10 * time.Millisecond, Frame: 1000, Lowest: fusion.Routine},
		{Name: "radio", Rate: 1200, Delay: time.Second, Packet: 78, Bundles: true, Lowest: fusion.Priority}}
	pick := func(name string) *site { return rapid.SampledFrom(f.sites).Draw(rt, name) }
	anyEnd := func() *linkEnd {
		s := pick("at")
		ids := slices.Sorted(maps.Keys(s.ends))
		if len(ids) == 0 {
			return nil
		}
		return s.ends[rapid.SampledFrom(ids).Draw(rt, "link")]
	}
	for range rapid.IntRange(20, 300).Draw(rt, "steps") {
		f.now = f.now.Add(time.Duration(rapid.IntRange(0, 2000).Draw(rt, "ms")) * time.Millisecond)
		switch rapid.IntRange(0, 15).Draw(rt, "what") {
		case 0, 1:
			s := pick("writer")
			if g, err := rulebook.Current.View(s.record).Group(10100); err == nil && g.Number != 0 {
				text := strings.Repeat("字", rapid.IntRange(1, 200).Draw(rt, "length"))
				id := s.do(command.MessagePost, state.Message{From: fusion.NewNumber(s.number, 1), To: []fusion.Number{10100}, Text: text,
					Precedence: fusion.Precedence(rapid.IntRange(0, 4).Draw(rt, "precedence"))})
				posted[id] = text
				s.sync()
			}
		case 2:
			p := rapid.SampledFrom(pairs).Draw(rt, "pair")
			f.connect(f.sites[p[0]], f.sites[p[1]], rapid.SampledFrom(profiles).Draw(rt, "bearer"))
		case 3:
			if e := anyEnd(); e != nil {
				e.cut()
			}
		case 4:
			pick("crash").restart()
		case 5:
			pick("tick").handle(queue.Tick{})
		case 6:
			pick("proposer").propose(rapid.IntRange(commitSucceeds, commitFails).Draw(rt, "fate"))
		case 7: // an old frame arrives again
			if e := anyEnd(); e != nil && len(f.sentFrames) > 0 {
				x := rapid.SampledFrom(f.sentFrames).Draw(rt, "old")
				e.site.handle(queue.Received{Link: e.id, Data: x.Data, Bundle: x.Bundle})
			}
		case 8:
			pick("proposer").propose(commitSucceeds)
		default:
			if e := anyEnd(); e != nil {
				e.offerRoom()
				for range rapid.IntRange(1, 8).Draw(rt, "frames") {
					e.step(rapid.IntRange(0, 4).Draw(rt, "level"))
					e.offerRoom()
				}
			}
		}
	}
	for _, s := range f.sites {
		for _, e := range s.ends {
			e.cut()
		}
	}
	for _, p := range pairs {
		f.connect(f.sites[p[0]], f.sites[p[1]], wiredProfile())
	}
	f.runUntilSettled()
	for _, s := range f.sites {
		got := s.messages()
		for id, text := range posted {
			if got[id] != text {
				rt.Fatalf("site %d lost a message of site %d", s.number, id[0])
			}
		}
		if len(got) != len(posted) {
			rt.Fatalf("site %d has %d messages of %d", s.number, len(got), len(posted))
		}
	}
}

func TestOnlyANeighbourThatSaysSoGetsLettersWithoutBundles(t *testing.T) {
	const stopFrame, letterFrame = 9, 21
	for _, says := range []bool{true, false} {
		f := newFederation(t, 2, nil)
		a, b := f.sites[0], f.sites[1]
		wired := wiredProfile()
		wired.Frame = 1000
		back := f.connect(a, b, wired).other
		for !says && len(back.outbox[0]) < 3 { // its Hello, and the frames that an earlier release doesn't send
			b.handle(queue.Room{Link: back.id})
		}
		back.outbox[0] = slices.DeleteFunc(back.outbox[0], func(x queue.Send) bool { return x.Data[0] == stopFrame })
		f.runUntilSettled()
		id := a.do(command.MessagePost, groupMessage("水位上涨", fusion.Routine))
		a.sync()
		f.runUntilSettled()
		bare := slices.ContainsFunc(f.sentFrames, func(x queue.Send) bool {
			return x.Data[0] == letterFrame && bytes.Contains(x.Data, []byte("水位上涨"))
		})
		if b.messages()[id] != "水位上涨" || bare != says {
			t.Errorf("it says so: %t; sent bare: %t; it has %v", says, bare, b.messages())
		}
	}
}

func TestTwoSitesLoseNothingAndDoubleNothing(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		runRandomFaults(t, rt, newFederation(t, 2, nil), [][2]int{{0, 1}})
	})
}

func TestThreeSitesInARowLoseNothingAndDoubleNothing(t *testing.T) {
	via := map[fusion.Site]map[fusion.Site][]fusion.Site{1: {3: {2}}, 3: {1: {2}}}
	rapid.Check(t, func(rt *rapid.T) {
		runRandomFaults(t, rt, newFederation(t, 3, via), [][2]int{{0, 1}, {1, 2}})
	})
}

// TestTheImportantGoesFirst queues messages while there is no link, and checks the order in which they
// arrive.
func TestTheImportantGoesFirst(t *testing.T) {
	f := newFederation(t, 2, nil)
	a, b := f.sites[0], f.sites[1]
	f.connect(a, b, wiredProfile())
	f.runUntilSettled()
	for _, e := range a.ends {
		e.cut()
	}
	level := make(map[fusion.ID]fusion.Precedence)
	for i := range 50 {
		p := fusion.Precedence((i*7 + 3) % 5)
		level[a.do(command.MessagePost, groupMessage(fmt.Sprint("第", i), p))] = p
	}
	a.sync()
	f.connect(a, b, wiredProfile())
	f.runUntilSettled()
	events, err := rulebook.Current.View(b.record).Events(0, state.MaxLimit)
	if err != nil {
		t.Fatal(err)
	}
	last := fusion.FlashOverride
	for _, e := range events {
		if m, ok := e.Data.(state.Message); ok {
			if m.Precedence.Above(last) {
				t.Fatalf("%s came after %s", m.Precedence, last)
			}
			last = m.Precedence
		}
	}
}

// TestFlashOvertakesWhatIsHalfSent checks that only the frame in progress goes before a flash message, and
// that the interrupted transfer is resumed.
func TestFlashOvertakesWhatIsHalfSent(t *testing.T) {
	f := newFederation(t, 2, nil)
	a, b := f.sites[0], f.sites[1]
	e := f.connect(a, b, wiredProfile())
	f.runUntilSettled()
	long := a.do(command.MessagePost, groupMessage(strings.Repeat("照", 2000), fusion.Routine))
	a.sync()
	for range 10 {
		e.offerRoom()
		for level := range e.outbox {
			e.step(level)
		}
	}
	if len(b.messages()) != 0 {
		t.Fatal("the long message has arrived already")
	}
	flash := a.do(command.MessagePost, groupMessage("快", fusion.Flash))
	a.sync()
	frames := 0
	for ; b.messages()[flash] == ""; frames++ {
		if frames > 20 {
			t.Fatal("the flash message doesn't arrive")
		}
		e.offerRoom()
		for level := range e.outbox {
			e.step(level)
		}
		for b.propose(commitSucceeds) {
		}
	}
	if frames > 6 || b.messages()[long] != "" {
		t.Errorf("the flash message didn't overtake: it took %d frames of 200 octets", frames)
	}
	f.runUntilSettled()
	if b.messages()[long] == "" {
		t.Error("the long message wasn't resumed")
	}
}

// TestATransferGoesOnWhereItWasCut counts the octets of a long message over a link that fails in the middle.
func TestATransferGoesOnWhereItWasCut(t *testing.T) {
	f := newFederation(t, 2, nil)
	a, b := f.sites[0], f.sites[1]
	e := f.connect(a, b, wiredProfile())
	f.runUntilSettled()
	long := a.do(command.MessagePost, groupMessage(strings.Repeat("照", 2500), fusion.Routine))
	a.sync()
	sent := 0
	move := func() {
		e.offerRoom()
		for level := range e.outbox {
			if len(e.outbox[level]) > 0 {
				sent += len(e.outbox[level][0].Data)
			}
			e.step(level)
		}
	}
	for range 25 {
		move()
	}
	before := sent
	e.cut()
	e = f.connect(a, b, wiredProfile())
	sent = 0
	for range 60 {
		move()
		e.other.offerRoom()
		for level := range e.other.outbox {
			e.other.step(level)
		}
		f.now = f.now.Add(time.Second)
		for b.propose(commitSucceeds) {
		}
	}
	if b.messages()[long] == "" {
		t.Fatal("the message didn't arrive")
	}
	if before < 3000 || sent > 6000 { // the whole message takes over 9000
		t.Errorf("%d octets before the cut, %d after it", before, sent)
	}
}

func TestFlashGoesOnTwoBearersAndRoutineOnTheBest(t *testing.T) {
	f := newFederation(t, 2, nil)
	a, b := f.sites[0], f.sites[1]
	slow := bearer.Profile{Name: "vsat", Rate: 64_000, Delay: 300 * time.Millisecond, Frame: 200, Lowest: fusion.Routine}
	f.connect(a, b, wiredProfile())
	f.connect(a, b, slow)
	f.runUntilSettled()
	a.do(command.MessagePost, groupMessage("快", fusion.Flash))
	a.do(command.MessagePost, groupMessage("慢", fusion.Routine))
	a.sync()
	st, err := rulebook.Current.View(a.record).Streams(2)
	if err != nil {
		t.Fatal(err)
	}
	explain := func(seq uint64) string {
		d, ok := a.letters.Machine().Explain(queue.Key{Dest: 2, Kind: op.OpLetter, Author: 1, Incarnation: 1<<32 | 1, Seq: seq})
		if !ok {
			t.Fatalf("number %d is not queued", seq)
		}
		return d.String()
	}
	if got := explain(st[0].Last); !strings.Contains(got, "wired through site 2 in") || !strings.Contains(got, "; not vsat") {
		t.Error(got)
	}
	if got := explain(st[0].Last - 1); !strings.Contains(got, "wired") || !strings.Contains(got, " and vsat") {
		t.Error(got)
	}

	// Without links the message is held, and then waits for a planned contact.
	for _, e := range a.ends {
		e.cut()
	}
	if got := explain(st[0].Last); !strings.Contains(got, "held: no bearer is up") {
		t.Error(got)
	}
	a.handle(queue.Plan{Contacts: []queue.Contact{{Neighbour: 2, Profile: slow, From: f.now.Add(10 * time.Minute), To: f.now.Add(20 * time.Minute)}}})
	if got := explain(st[0].Last); !strings.Contains(got, "held for vsat to site 2, there in 10m") {
		t.Error(got)
	}
}

func TestAThirdSiteForwardsAndTheAcknowledgementComesBack(t *testing.T) {
	via := map[fusion.Site]map[fusion.Site][]fusion.Site{1: {3: {2}}, 3: {1: {2}}}
	f := newFederation(t, 3, via)
	a, b, c := f.sites[0], f.sites[1], f.sites[2]
	f.connect(a, b, wiredProfile())
	f.connect(b, c, wiredProfile())
	f.runUntilSettled()
	id := a.do(command.MessagePost, groupMessage("绕行", fusion.Priority))
	a.sync()
	f.runUntilSettled()
	if b.messages()[id] == "" || c.messages()[id] == "" {
		t.Fatal("the message didn't reach both other sites")
	}
	for range 5 {
		f.now = f.now.Add(5 * time.Second)
		for _, s := range f.sites {
			s.handle(queue.Tick{})
			for s.propose(commitSucceeds) {
			}
		}
	}
	if left, err := rulebook.Current.View(b.record).Transits(3, 10); err != nil || len(left) != 0 {
		t.Errorf("the site on the way still has %+v, %v", left, err)
	}
}

func TestWhatOutlivesItsLifetimeOnTheWayIsForgottenThere(t *testing.T) {
	via := map[fusion.Site]map[fusion.Site][]fusion.Site{1: {3: {2}}, 3: {1: {2}}}
	f := newFederation(t, 3, via)
	a, b := f.sites[0], f.sites[1]
	f.connect(a, b, wiredProfile())
	m := groupMessage("短", fusion.Routine)
	m.Lifetime = 5
	a.do(command.MessagePost, m)
	a.sync()
	run := func() {
		for range 300 {
			for _, s := range []*site{a, b} {
				for s.propose(commitSucceeds) {
				}
				for _, e := range s.ends {
					e.offerRoom()
					for level := range e.outbox {
						e.step(level)
					}
				}
			}
			f.now = f.now.Add(10 * time.Millisecond)
		}
	}
	run()
	expiringOps := func() (n int) {
		list, err := rulebook.Current.View(b.record).Transits(3, 100)
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range list {
			if x.Ends > 0 {
				n++
			}
		}
		return n
	}
	if expiringOps() != 1 {
		t.Fatalf("the forwarder has %d ops with a lifetime, want 1", expiringOps())
	}
	f.now = f.now.Add(10 * time.Second)
	b.sync()
	run()
	if expiringOps() != 0 {
		t.Error("the forwarder still has the expired op")
	}
}

func FuzzLink(f *testing.F) {
	f.Add([]byte{helloFrame, frameVersion, 2, noPartials}, []byte{dataFrame, 1, firstPiece})
	f.Fuzz(func(t *testing.T, one, two []byte) {
		fed := newFederation(t, 2, nil)
		e := fed.connect(fed.sites[0], fed.sites[1], wiredProfile())
		for _, data := range [][]byte{{helloFrame, frameVersion, 2, noPartials}, one, two, one} {
			e.site.handle(queue.Received{Link: e.id, Data: data})
		}
		e.offerRoom()
	})
}
