package talk_test

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// house has the rules of the conference.
type house struct {
	mu     sync.Mutex
	silent []fusion.Number
	out    []fusion.Number
	chair  fusion.Number
	hands  []fusion.Number
}

func (h *house) set(f func()) { h.mu.Lock(); defer h.mu.Unlock(); f() }

func (h *house) Enter(_, unit fusion.Number, _ string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if slices.Contains(h.out, unit) {
		return fusion.E(fusion.NotAllowed, "removed", "")
	}
	return nil
}

func (h *house) Silent(_, unit fusion.Number, _ string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Contains(h.silent, unit)
}

func (h *house) Chair(fusion.Number) fusion.Number { h.mu.Lock(); defer h.mu.Unlock(); return h.chair }

func (h *house) Hand(_, unit fusion.Number, _ string, up bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if up {
		h.hands = append(h.hands, unit)
	}
}

const silence = 127

// sound pushes n packets of a level that the device tells, for each seat, 20 ms apart.
func sound(n int, levels map[talk.Seat]uint8) {
	for i := range n {
		for s, level := range levels {
			s.Push(&voice.Packet{Codec: codec.Opus, Seq: uint16(i), Time: uint32(i * 960), Payload: []byte{0x48, 1, 2, 3}, Arrived: time.Now(), Level: level})
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// turns lists who has had one, in order.
func (r *recorder) turns() (list []fusion.Number) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, b := range r.begun {
		list = append(list, b.Talker)
	}
	return list
}

func TestWhoSpeaksInAConferenceIsHeardAndRecordedWhileSpeaking(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newBench(t)
		defer b.x.Close()
		alice, bob := newLeg(10101), newLeg(10102)
		sa, sb := b.join(t, hall, alice, talk.JoinOptions{}), b.join(t, hall, bob, talk.JoinOptions{})
		sound(50, map[talk.Seat]uint8{sa: silence, sb: silence})
		if b.rec.started() != 0 {
			t.Fatal("silence is recorded")
		}
		sound(100, map[talk.Seat]uint8{sa: 20, sb: silence})
		if st, _ := b.x.State(fusion.GroupTalk(hall)); st.Talker != 10101 || !st.Seats[0].Speaks || st.Seats[1].Speaks {
			t.Errorf("shown %+v", st)
		}
		if n := bob.all(); n != 100+8 { // 160 ms of what came before the 40 ms that were needed to be sure
			t.Errorf("bob heard %d packets", n)
		}
		sound(100, map[talk.Seat]uint8{sa: silence, sb: silence})
		burst := b.rec.begun[0]
		if b.rec.end(burst.Burst) != "silent" || !slices.Equal(burst.Groups, []fusion.Number{hall}) || alice.all() != 0 {
			t.Errorf("ended %q, %+v, alice heard %d of herself", b.rec.end(burst.Burst), burst, alice.all())
		}
		sound(20, map[talk.Seat]uint8{sa: 20, sb: 25}) // both at once
		if got := b.rec.turns(); len(got) != 3 || alice.all() == 0 {
			t.Errorf("turns %v", got)
		}
		time.Sleep(4 * time.Second) // both fall silent without a packet
		if st, _ := b.x.State(fusion.GroupTalk(hall)); st.Seats[0].Speaks || !st.Burst.IsZero() {
			t.Errorf("shown %+v", st)
		}
		if all := b.x.Sitting(hall); len(all) != 2 || all[0].Talked < 2*time.Second || all[0].Talked > 5*time.Second {
			t.Errorf("%+v", all)
		}
		sa.Leave()
		sb.Leave()
		time.Sleep(time.Second)
		if rooms, seats := b.x.Left(); rooms+seats != 0 {
			t.Errorf("%d rooms and %d seats are left", rooms, seats)
		}
	})
}

func TestFourSpeakAtOnceAndOnlyWhoIsClearlyLouderTakesATurn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newBench(t)
		defer b.x.Close()
		levels := make(map[talk.Seat]uint8)
		var seats []talk.Seat
		for i := range 100 {
			seats = append(seats, b.join(t, hall, newLeg(fusion.Number(10101+i)), talk.JoinOptions{}))
			levels[seats[i]] = silence
		}
		sound(10, levels)
		for s := range levels {
			levels[s] = 30
		}
		sound(200, levels) // all are as loud
		if n := len(b.rec.turns()); n != 4 {
			t.Fatalf("%d turns of a hundred who shout", n)
		}
		quiet := slices.IndexFunc(seats, func(s talk.Seat) bool { return !slices.Contains(b.rec.turns(), seatUnit(seats, s)) })
		levels[seats[quiet]] = 20
		sound(100, levels)
		if got := b.rec.turns(); len(got) != 5 || got[4] != fusion.Number(10101+quiet) {
			t.Errorf("the loud one has no turn: %v", got)
		}
		b.house.set(func() { b.house.chair = 10200 })
		levels[seats[99]] = 40
		if before := len(b.rec.turns()); !slices.Contains(b.rec.turns(), 10200) {
			sound(100, levels)
			if got := b.rec.turns(); len(got) != before+1 || got[before] != 10200 {
				t.Errorf("the chair has no turn: %v", got)
			}
		}
	})
}

func seatUnit(seats []talk.Seat, s talk.Seat) fusion.Number {
	return fusion.Number(10101 + slices.Index(seats, s))
}

func TestTheHouseMutesRemovesAndSeesHands(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newBench(t)
		defer b.x.Close()
		alice, bob := newLeg(10101), newLeg(10102)
		sa, sb := b.join(t, hall, alice, talk.JoinOptions{}), b.join(t, hall, bob, talk.JoinOptions{})
		sound(20, map[talk.Seat]uint8{sa: 20})
		b.house.set(func() { b.house.silent = []fusion.Number{10101} })
		b.x.Rules(hall)
		heard := bob.all()
		sound(50, map[talk.Seat]uint8{sa: 20})
		if got := alice.last(); got.Kind != talk.Revoked || got.Cause != "muted" || bob.all() != heard || len(b.rec.turns()) != 1 {
			t.Errorf("muted: %+v, bob heard %d more", got, bob.all()-heard)
		}
		sa.Request(talk.Request{})
		b.house.set(func() { b.house.silent = nil })
		b.x.Rules(hall)
		sound(20, map[talk.Seat]uint8{sa: 20})
		if !slices.Equal(b.house.hands, []fusion.Number{10101}) || len(b.rec.turns()) != 2 {
			t.Errorf("hands %v, turns %v", b.house.hands, b.rec.turns())
		}
		b.house.set(func() { b.house.out = []fusion.Number{10102} })
		b.x.Rules(hall)
		if got := bob.last(); got.Kind != talk.Ended || got.Cause != "removed" {
			t.Errorf("removed: %+v", got)
		}
		sb.Leave()
		if _, err := b.x.Join(t.Context(), fusion.GroupTalk(hall), bob, talk.JoinOptions{}); fusion.ReasonOf(err) != "removed" {
			t.Errorf("he comes back: %v", err)
		}
		if err := b.x.Patch(fusion.ID{1}, []fusion.Number{groupA, hall}); fusion.ReasonOf(err) != "conference" {
			t.Errorf("patched: %v", err)
		}
	})
}

// TestARadioSpeaksInAConference: who presses there waits for an answer before anything is sent on.
func TestARadioSpeaksInAConference(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newBench(t)
		defer b.x.Close()
		bob, south, north := newLeg(10102), newLeg(10870), newLeg(10871)
		b.join(t, hall, bob, talk.JoinOptions{})
		ss, sn := b.join(t, hall, south, talk.JoinOptions{Net: "a"}), b.join(t, hall, north, talk.JoinOptions{Net: "a"})
		press := fusion.ID{77}
		ss.Request(talk.Request{ID: press, Ordinary: true})
		sn.Request(talk.Request{ID: fusion.ID{78}, Ordinary: true}) // a second gateway hears the same radio
		if got := south.last(); got.Kind != talk.Granted || got.Request != press {
			t.Fatalf("told %+v", got)
		}
		sound(20, map[talk.Seat]uint8{ss: 20, sn: 20})
		if got := b.rec.turns(); len(got) != 1 || b.rec.begun[0].Net != "a" || bob.all() == 0 {
			t.Errorf("turns %v, %+v", got, b.rec.begun)
		}
		b.house.set(func() { b.house.silent = []fusion.Number{10870, 10871} })
		b.x.Rules(hall)
		if got := south.last(); got.Kind != talk.Revoked || got.Request != press {
			t.Errorf("muted: %+v", got)
		}
		ss.Release()
		ss.Request(talk.Request{ID: fusion.ID{79}, Ordinary: true})
		if got := south.last(); got.Kind != talk.Denied || got.Request != (fusion.ID{79}) || !slices.Equal(b.house.hands, []fusion.Number{10870}) {
			t.Errorf("%+v, hands %v", got, b.house.hands)
		}
	})
}

func TestAConferenceIsOneAtAllNodesAndOutlivesEachOfThem(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2", "n3")
		defer w.end()
		w.arbiter("n1", 1)
		var legs []*leg
		var seats []talk.Seat
		for i, name := range []string{"n1", "n2", "n3"} {
			legs = append(legs, newLeg(fusion.Number(10101+i)))
			seats = append(seats, w.nodes[name].sit(t, fusion.GroupTalk(hall), legs[i]))
		}
		settle()
		sound(100, map[talk.Seat]uint8{seats[0]: 20, seats[1]: 20, seats[2]: silence})
		settle()
		if legs[0].all() != 100 || legs[1].all() != 100 || legs[2].all() != 200 {
			t.Errorf("heard %d, %d, %d", legs[0].all(), legs[1].all(), legs[2].all())
		}
		for _, n := range w.nodes {
			if got := n.rec.turns(); len(got) != 2 {
				t.Errorf("%s recorded %v", n.name, got)
			}
		}
		w.kill("n1") // which arbitrates, and whose speaker is on the air
		w.missed("n1")
		before := legs[2].all()
		sound(50, map[talk.Seat]uint8{seats[1]: 20})
		settle()
		if n := legs[2].all() - before; n != 50 {
			t.Errorf("heard %d of 50 after a node died", n)
		}
		if st, _ := w.nodes["n3"].x.State(fusion.GroupTalk(hall)); st.Talker != 10102 {
			t.Errorf("shown %+v", st)
		}
		seats[1].Leave()
		seats[2].Leave()
		time.Sleep(5 * time.Second)
		for _, name := range []string{"n2", "n3"} {
			if rooms, left := w.nodes[name].x.Left(); rooms+left != 0 {
				t.Errorf("%s has %d rooms and %d seats left", name, rooms, left)
			}
		}
	})
}

// TestWhoIsMutedOrRemovedAtAnotherSiteIsNotHeardHere: that site learns of it by the relay, which may take its time.
func TestWhoIsMutedOrRemovedAtAnotherSiteIsNotHeardHere(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newBench(t)
		defer b.x.Close()
		bob, far := newLeg(10102), &foreign{leg: newLeg(0)}
		b.join(t, hall, bob, talk.JoinOptions{})
		sf, err := b.x.JoinSite(t.Context(), hall, 2, "县", far)
		if err != nil {
			t.Fatal(err)
		}
		silent := func(on bool) {
			b.house.set(func() { b.house.silent = nil })
			if on {
				b.house.set(func() { b.house.silent = []fusion.Number{20101} })
			}
			b.x.Rules(hall)
		}
		hears := func(when string, want int) {
			t.Helper()
			before := bob.all()
			utter(sf, 20)
			if n := bob.all() - before; n != want {
				t.Errorf("%s: heard %d of 20", when, n)
			}
		}
		sf.Meet(talk.Speaker{Burst: fusion.ID{7}, Unit: 20101, Name: "县调度"})
		hears("at first", 20)
		silent(true)
		hears("muted while he speaks", 0)
		if got := far.last(); got.Kind != talk.Denied || got.Request != (fusion.ID{7}) {
			t.Errorf("his site is told %+v", got)
		}
		silent(false)
		hears("given the word", 20)
		sf.Over(fusion.ID{7}, floor.Released)
		silent(true)
		sf.Meet(talk.Speaker{Burst: fusion.ID{8}, Unit: 20101, Name: "县调度"})
		hears("muted before he speaks", 0)
		silent(false)
		hears("given the word again", 20)
		b.house.set(func() { b.house.out = []fusion.Number{20101} })
		b.x.Rules(hall)
		hears("removed", 0)
	})
}
