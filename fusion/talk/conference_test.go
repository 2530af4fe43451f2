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

// fakeHouse implements talk.House: the rules of a conference.
type fakeHouse struct {
	mu      sync.Mutex
	muted   []fusion.Number
	removed []fusion.Number
	chair   fusion.Number
	hands   []fusion.Number
}

func (h *fakeHouse) set(f func()) { h.mu.Lock(); defer h.mu.Unlock(); f() }

func (h *fakeHouse) Enter(_, unit fusion.Number, _ string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if slices.Contains(h.removed, unit) {
		return fusion.E(fusion.NotAllowed, "removed", "")
	}
	return nil
}

func (h *fakeHouse) Silent(_, unit fusion.Number, _ string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Contains(h.muted, unit)
}

func (h *fakeHouse) Chair(fusion.Number) fusion.Number {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.chair
}

func (h *fakeHouse) Hand(_, unit fusion.Number, _ string, up bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if up {
		h.hands = append(h.hands, unit)
	}
}

// Levels are in dB below full scale (RFC 6464), so a smaller number is louder.
const silence = 127

// pushLevels pushes n packets to each seat, 20 ms apart, with the given audio level.
func pushLevels(n int, levels map[talk.Seat]uint8) {
	for i := range n {
		for s, level := range levels {
			s.Push(&voice.Packet{Codec: codec.Opus, Seq: uint16(i), Time: uint32(i * samplesPerPacket),
				Payload: []byte{opusTOC, 1, 2, 3}, Arrived: time.Now(), Level: level})
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// speakers lists the speaker of each recorded turn, in order.
func (r *recorder) speakers() (list []fusion.Number) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, b := range r.begun {
		list = append(list, b.Talker)
	}
	return list
}

func TestWhoSpeaksInAConferenceIsHeardAndRecordedWhileSpeaking(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newFixture(t)
		defer b.exchange.Close()
		alice, bob := newLeg(10101), newLeg(10102)
		aliceSeat, bobSeat := b.join(t, conferenceGroup, alice, talk.JoinOptions{}),
			b.join(t, conferenceGroup, bob, talk.JoinOptions{})
		pushLevels(50, map[talk.Seat]uint8{aliceSeat: silence, bobSeat: silence})
		if b.rec.started() != 0 {
			t.Fatal("silence is recorded")
		}
		pushLevels(100, map[talk.Seat]uint8{aliceSeat: 20, bobSeat: silence})
		if st, _ := b.exchange.State(fusion.GroupTalk(conferenceGroup)); st.Talker != 10101 || !st.Seats[0].Speaks ||
			st.Seats[1].Speaks {
			t.Errorf("shown %+v", st)
		}
		if n := bob.totalHeard(); n != 100+8 { // the pre-roll adds 160 ms from before the speech began
			t.Errorf("bob heard %d packets", n)
		}
		pushLevels(100, map[talk.Seat]uint8{aliceSeat: silence, bobSeat: silence})
		burst := b.rec.begun[0]
		if b.rec.endCause(burst.Burst) != "silent" || !slices.Equal(burst.Groups, []fusion.Number{conferenceGroup}) ||
			alice.totalHeard() != 0 {
			t.Errorf("ended %q, %+v, alice heard %d of herself", b.rec.endCause(burst.Burst), burst, alice.totalHeard())
		}
		pushLevels(20, map[talk.Seat]uint8{aliceSeat: 20, bobSeat: 25}) // both at once
		if got := b.rec.speakers(); len(got) != 3 || alice.totalHeard() == 0 {
			t.Errorf("turns %v", got)
		}
		time.Sleep(4 * time.Second) // both fall silent without a packet
		if st, _ := b.exchange.State(fusion.GroupTalk(conferenceGroup)); st.Seats[0].Speaks || !st.Burst.IsZero() {
			t.Errorf("shown %+v", st)
		}
		if all := b.exchange.Sitting(conferenceGroup); len(all) != 2 || all[0].Talked < 2*time.Second ||
			all[0].Talked > 5*time.Second {
			t.Errorf("%+v", all)
		}
		aliceSeat.Leave()
		bobSeat.Leave()
		time.Sleep(time.Second)
		if rooms, claims := b.exchange.Left(); rooms+claims != 0 {
			t.Errorf("%d rooms and %d press claims are left", rooms, claims)
		}
	})
}

func TestFourSpeakAtOnceAndOnlyWhoIsClearlyLouderTakesATurn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newFixture(t)
		defer b.exchange.Close()
		levels := make(map[talk.Seat]uint8)
		var seats []talk.Seat
		for i := range 100 {
			seats = append(seats, b.join(t, conferenceGroup, newLeg(fusion.Number(10101+i)), talk.JoinOptions{}))
			levels[seats[i]] = silence
		}
		pushLevels(10, levels)
		for s := range levels {
			levels[s] = 30
		}
		pushLevels(200, levels) // all are equally loud
		if n := len(b.rec.speakers()); n != 4 {
			t.Fatalf("a hundred speakers got %d turns, want 4", n)
		}
		// A participant without a turn gets 10 dB louder.
		waiting := slices.IndexFunc(seats, func(s talk.Seat) bool { return !slices.Contains(b.rec.speakers(), seatUnit(seats, s)) })
		levels[seats[waiting]] = 20
		pushLevels(100, levels)
		if got := b.rec.speakers(); len(got) != 5 || got[4] != fusion.Number(10101+waiting) {
			t.Errorf("the loud one has no turn: %v", got)
		}
		// The chair gets a turn although it is the quietest.
		b.house.set(func() { b.house.chair = 10200 })
		levels[seats[99]] = 40
		if before := len(b.rec.speakers()); !slices.Contains(b.rec.speakers(), 10200) {
			pushLevels(100, levels)
			if got := b.rec.speakers(); len(got) != before+1 || got[before] != 10200 {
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
		b := newFixture(t)
		defer b.exchange.Close()
		alice, bob := newLeg(10101), newLeg(10102)
		aliceSeat, bobSeat := b.join(t, conferenceGroup, alice, talk.JoinOptions{}),
			b.join(t, conferenceGroup, bob, talk.JoinOptions{})
		pushLevels(20, map[talk.Seat]uint8{aliceSeat: 20})
		b.house.set(func() { b.house.muted = []fusion.Number{10101} })
		b.exchange.Rules(conferenceGroup)
		heard := bob.totalHeard()
		pushLevels(50, map[talk.Seat]uint8{aliceSeat: 20})
		if got := alice.last(); got.Kind != talk.Revoked || got.Cause != "muted" || bob.totalHeard() != heard ||
			len(b.rec.speakers()) != 1 {
			t.Errorf("muted: %+v, bob heard %d more", got, bob.totalHeard()-heard)
		}
		aliceSeat.Request(talk.Request{}) // raises her hand
		b.house.set(func() { b.house.muted = nil })
		b.exchange.Rules(conferenceGroup)
		pushLevels(20, map[talk.Seat]uint8{aliceSeat: 20})
		if !slices.Equal(b.house.hands, []fusion.Number{10101}) || len(b.rec.speakers()) != 2 {
			t.Errorf("hands %v, turns %v", b.house.hands, b.rec.speakers())
		}
		b.house.set(func() { b.house.removed = []fusion.Number{10102} })
		b.exchange.Rules(conferenceGroup)
		if got := bob.last(); got.Kind != talk.Ended || got.Cause != "removed" {
			t.Errorf("removed: %+v", got)
		}
		bobSeat.Leave()
		if _, err := b.exchange.Join(t.Context(), fusion.GroupTalk(conferenceGroup), bob, talk.JoinOptions{}); fusion.ReasonOf(err) != "removed" {
			t.Errorf("joining after removal: got %v, want removed", err)
		}
		if err := b.exchange.Patch(fusion.ID{1}, []fusion.Number{groupA, conferenceGroup}); fusion.ReasonOf(err) != "conference" {
			t.Errorf("patching a conference: got %v, want a refusal", err)
		}
	})
}

// A radio gateway sends speech only after a grant, so it needs one even in a conference.
func TestARadioSpeaksInAConference(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newFixture(t)
		defer b.exchange.Close()
		bob, south, north := newLeg(10102), newLeg(10870), newLeg(10871)
		b.join(t, conferenceGroup, bob, talk.JoinOptions{})
		southSeat, northSeat := b.join(t, conferenceGroup, south, talk.JoinOptions{Net: "a"}),
			b.join(t, conferenceGroup, north, talk.JoinOptions{Net: "a"})
		press := fusion.ID{77}
		southSeat.Request(talk.Request{ID: press, Ordinary: true})
		northSeat.Request(talk.Request{ID: fusion.ID{78}, Ordinary: true}) // a second gateway hears the same radio
		if got := south.last(); got.Kind != talk.Granted || got.Request != press {
			t.Fatalf("told %+v", got)
		}
		pushLevels(20, map[talk.Seat]uint8{southSeat: 20, northSeat: 20})
		if got := b.rec.speakers(); len(got) != 1 || b.rec.begun[0].Net != "a" || bob.totalHeard() == 0 {
			t.Errorf("turns %v, %+v", got, b.rec.begun)
		}
		b.house.set(func() { b.house.muted = []fusion.Number{10870, 10871} })
		b.exchange.Rules(conferenceGroup)
		if got := south.last(); got.Kind != talk.Revoked || got.Request != press {
			t.Errorf("muted: %+v", got)
		}
		southSeat.Release()
		southSeat.Request(talk.Request{ID: fusion.ID{79}, Ordinary: true})
		if got := south.last(); got.Kind != talk.Denied || got.Request != (fusion.ID{79}) || !slices.Equal(b.house.hands, []fusion.Number{10870}) {
			t.Errorf("%+v, hands %v", got, b.house.hands)
		}
	})
}

func TestAConferenceIsOneAtAllNodesAndOutlivesEachOfThem(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		var legs []*leg
		var seats []talk.Seat
		for i, name := range []string{"n1", "n2", "n3"} {
			legs = append(legs, newLeg(fusion.Number(10101+i)))
			seats = append(seats, site.nodes[name].joinTalk(t, fusion.GroupTalk(conferenceGroup), legs[i]))
		}
		settle()
		pushLevels(100, map[talk.Seat]uint8{seats[0]: 20, seats[1]: 20, seats[2]: silence})
		settle()
		if legs[0].totalHeard() != 100 || legs[1].totalHeard() != 100 || legs[2].totalHeard() != 200 {
			t.Errorf("heard %d, %d, %d", legs[0].totalHeard(), legs[1].totalHeard(), legs[2].totalHeard())
		}
		for _, n := range site.nodes {
			if got := n.rec.speakers(); len(got) != 2 {
				t.Errorf("%s recorded %v", n.name, got)
			}
		}
		site.kill("n1") // the arbiter, and the node of one speaker
		site.reportDown("n1")
		before := legs[2].totalHeard()
		pushLevels(50, map[talk.Seat]uint8{seats[1]: 20})
		settle()
		if n := legs[2].totalHeard() - before; n != 50 {
			t.Errorf("heard %d of 50 after a node died", n)
		}
		if st, _ := site.nodes["n3"].exchange.State(fusion.GroupTalk(conferenceGroup)); st.Talker != 10102 {
			t.Errorf("shown %+v", st)
		}
		seats[1].Leave()
		seats[2].Leave()
		time.Sleep(5 * time.Second)
		for _, name := range []string{"n2", "n3"} {
			if rooms, claims := site.nodes[name].exchange.Left(); rooms+claims != 0 {
				t.Errorf("%s has %d rooms and %d press claims left", name, rooms, claims)
			}
		}
	})
}

// The speaker's own site learns of the change through the relay, which may be slow.
func TestWhoIsMutedOrRemovedAtAnotherSiteIsNotHeardHere(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newFixture(t)
		defer b.exchange.Close()
		bob, otherSite := newLeg(10102), &siteLeg{leg: newLeg(0)}
		b.join(t, conferenceGroup, bob, talk.JoinOptions{})
		siteSeat, err := b.exchange.JoinSite(t.Context(), conferenceGroup, 2, "县", otherSite)
		if err != nil {
			t.Fatal(err)
		}
		setMuted := func(on bool) {
			b.house.set(func() { b.house.muted = nil })
			if on {
				b.house.set(func() { b.house.muted = []fusion.Number{20101} })
			}
			b.exchange.Rules(conferenceGroup)
		}
		wantHeard := func(when string, want int) {
			t.Helper()
			before := bob.totalHeard()
			speakFromSite(siteSeat, 20)
			if n := bob.totalHeard() - before; n != want {
				t.Errorf("%s: heard %d of 20", when, n)
			}
		}
		siteSeat.Meet(talk.Speaker{Burst: fusion.ID{7}, Unit: 20101, Name: "县调度"})
		wantHeard("at first", 20)
		setMuted(true)
		wantHeard("muted while he speaks", 0)
		if got := otherSite.last(); got.Kind != talk.Denied || got.Request != (fusion.ID{7}) {
			t.Errorf("his site is told %+v", got)
		}
		setMuted(false)
		wantHeard("given the word", 20)
		siteSeat.Over(fusion.ID{7}, floor.Released)
		setMuted(true)
		siteSeat.Meet(talk.Speaker{Burst: fusion.ID{8}, Unit: 20101, Name: "县调度"})
		wantHeard("muted before he speaks", 0)
		setMuted(false)
		wantHeard("given the word again", 20)
		b.house.set(func() { b.house.removed = []fusion.Number{20101} })
		b.exchange.Rules(conferenceGroup)
		wantHeard("removed", 0)
	})
}
