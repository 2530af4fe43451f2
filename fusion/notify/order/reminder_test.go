package order_test

import (
	"log/slog"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// newSite makes a site of one node, whose giver runs until the test ends.
func newSite(t *testing.T) *site {
	s := &site{lists: make(map[fusion.ID]state.RollCall)}
	sw := voice.New(voice.Config{}, voice.Deps{})
	s.exchange = talk.New(talk.Deps{Switch: sw, Recorder: nopRecorder{}, NewID: s.newID,
		Log: slog.New(slog.DiscardHandler), Exercise: s.presentExercise,
		Groups: func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Note:   func(e talk.FloorEvent) { s.giver.Pressed(e) }})
	stop := s.run(t)
	t.Cleanup(func() { stop(); s.exchange.Close(); sw.Close() })
	return s
}

// heardDuring waits for d, and returns the packets that came meanwhile. A reminder has 100.
func (l *leg) heardDuring(t *testing.T, d time.Duration) int {
	t.Helper()
	before := l.count()
	time.Sleep(d)
	return l.count() - before
}

// The reminders come in the pauses of speech.
func TestATelephoneHearsTheOrderUntilItIsConfirmed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		_, chief := s.join(t, group, talk.JoinOptions{Via: "console"}, 10001)
		phone, phoneSeat := s.join(t, group, talk.JoinOptions{Via: "phone"}, 10002)
		id := fusion.ID{7}
		if _, err := s.giver.Give(t.Context(), id, switchboard.User{Name: "chief", Unit: 10001}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		if n := phone.heardDuring(t, time.Minute); n < 100 || n > 200 {
			t.Errorf("%d packets, want those of one or two reminders", n)
		}
		chief.Request(talk.Request{ID: s.newID(), Ordinary: true})
		sent, before := 0, phone.count()
		for ; sent < 40*50; sent++ { // 40 s
			chief.Push(&voice.Packet{Codec: codec.Opus, Payload: []byte{0}, Seq: uint16(sent), Time: uint32(sent) * 960, Arrived: time.Now()})
			time.Sleep(voice.FrameTime)
		}
		if n := phone.count() - before; n != sent {
			t.Errorf("%d packets while the chief talks, want only his %d", n, sent)
		}
		chief.Release()
		if n := phone.heardDuring(t, 10*time.Second); n != 100 {
			t.Errorf("%d packets in the pause after the speech, want one reminder", n)
		}
		phoneSeat.Request(talk.Request{ID: s.newID(), Ordinary: true})
		phoneSeat.Release()
		if n := phone.heardDuring(t, 2*time.Minute); n != 0 || s.list(id).Answered() != 1 {
			t.Errorf("%d packets after it was confirmed: %+v", n, s.list(id))
		}
	})
}

// Consoles show the order, so they need no sound.
func TestConsolesAreNotReminded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		desktop, _ := s.join(t, group, talk.JoinOptions{Via: "console"}, 10002)
		if _, err := s.giver.Give(t.Context(), fusion.ID{7}, switchboard.User{Name: "chief", Unit: 10001}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		if n := desktop.heardDuring(t, 2*time.Minute); n != 0 {
			t.Errorf("%d packets", n)
		}
	})
}

// A reminder stops when somebody wants to talk. A person who joined later can confirm by the key after
// hearing one.
func TestAReminderGivesWay(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		radio, _ := s.join(t, group, talk.JoinOptions{Via: "radio", Net: "dmr/1", Name: "一队电台"}, 0)
		_, chief := s.join(t, group, talk.JoinOptions{Via: "console"}, 10001)
		id := fusion.ID{7}
		if _, err := s.giver.Give(t.Context(), id, switchboard.User{Name: "chief", Unit: 10001}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		_, late := s.join(t, group, talk.JoinOptions{Via: "phone"}, 10004)
		press := func(seat talk.Seat) { seat.Request(talk.Request{ID: s.newID(), Ordinary: true}); seat.Release() }
		press(late)
		heard := radio.count()
		for radio.count() < heard+50 { // one second of the reminder
			time.Sleep(voice.FrameTime)
		}
		if n := s.list(id).Answered(); n != 0 {
			t.Errorf("%d have confirmed what they haven't heard", n)
		}
		chief.Request(talk.Request{ID: s.newID(), Ordinary: true})
		if n := radio.heardDuring(t, 100*time.Millisecond); n > 2 {
			t.Errorf("%d packets after the chief pressed the key", n)
		}
		if st, _ := s.exchange.State(fusion.GroupTalk(group)); st.Talker != 10001 {
			t.Errorf("the chief doesn't get the floor: %+v", st)
		}
		chief.Release()
		press(late)
		time.Sleep(time.Second)
		if r := s.list(id); r.Answered() != 1 {
			t.Errorf("%+v", r.Called)
		}
	})
}

// A unit that joined later and heard only a moment of the reminder confirms nothing.
func TestTheBeginningOfAReminderIsNotTheOrder(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		radio, _ := s.join(t, group, talk.JoinOptions{Via: "radio", Net: "dmr/1", Name: "一队电台"}, 0)
		_, chief := s.join(t, group, talk.JoinOptions{Via: "console"}, 10001)
		id := fusion.ID{7}
		if _, err := s.giver.Give(t.Context(), id, switchboard.User{Name: "chief", Unit: 10001}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		_, late := s.join(t, group, talk.JoinOptions{Via: "phone"}, 10004)
		for heard := radio.count(); radio.count() < heard+10; {
			time.Sleep(voice.FrameTime)
		}
		for _, seat := range []talk.Seat{chief, late} {
			seat.Request(talk.Request{ID: s.newID(), Ordinary: true})
			time.Sleep(time.Second)
			seat.Release()
		}
		if r := s.list(id); r.Answered() != 0 {
			t.Errorf("%+v", r.Called)
		}
	})
}

// Nobody in the first group waits for a reminder, but somebody in the patched one does.
func TestPatchedGroupsAreReminded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.join(t, group, talk.JoinOptions{Via: "console"}, 10002)
		radio, _ := s.join(t, patched, talk.JoinOptions{Via: "radio", Net: "dmr/1", Name: "一队电台"}, 0)
		if err := s.exchange.Patch(fusion.ID{1}, []fusion.Number{group, patched}); err != nil {
			t.Fatal(err)
		}
		if _, err := s.giver.Give(t.Context(), fusion.ID{7}, switchboard.User{Name: "chief", Unit: 10001}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		if n := radio.heardDuring(t, 40*time.Second); n != 100 {
			t.Errorf("%d packets, want one reminder", n)
		}
	})
}

func TestAKeyConfirmsNothingUntilTheSignalWasHeard(t *testing.T) {
	for unit, opt := range map[fusion.Number]talk.JoinOptions{
		10002: {Name: "电话", Via: "phone"},
		0:     {Name: "电台", Via: "radio", Net: "dmr/1"},
	} {
		bubble.Test(t, func(t *testing.T) {
			s, id := newSite(t), fusion.ID{7}
			_, seat := s.join(t, group, opt, unit)
			seat.Hold(true)
			time.Sleep(time.Second)
			chief := switchboard.User{Name: "chief", Unit: 10001}
			if _, err := s.giver.Give(t.Context(), id, chief, []fusion.Number{group}, "撤离"); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Second)
			seat.Hold(false)
			for want := range 2 { // a reminder comes between the presses
				seat.Request(talk.Request{ID: s.newID(), Ordinary: true})
				seat.Release()
				time.Sleep(35 * time.Second)
				if got := s.list(id).Answered(); got != want {
					t.Errorf("%s: %d have confirmed, want %d", opt.Name, got, want)
				}
			}
		})
	}
}

func TestAMobileThatIsRungLaterHearsTheSignalSoon(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, id := newSite(t), fusion.ID{7}
		_, page := s.join(t, group, talk.JoinOptions{Via: "console"}, 10002)
		chief := switchboard.User{Name: "chief", Unit: 10001}
		if _, err := s.giver.Give(t.Context(), id, chief, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		page.Leave()
		_, mobile := s.join(t, group, talk.JoinOptions{Via: "outside"}, 10002)
		for want, wait := range []time.Duration{time.Second, 8 * time.Second} {
			time.Sleep(wait)
			mobile.Request(talk.Request{ID: s.newID(), Ordinary: true})
			mobile.Release()
			if time.Sleep(time.Second); s.list(id).Answered() != want {
				t.Fatalf("press %d: %+v", want+1, s.list(id).Called)
			}
		}
	})
}
