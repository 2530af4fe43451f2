package spoken

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const group, chief fusion.Number = 10001, 10101

func (s *site) join(t *testing.T, unit fusion.Number) talk.Seat {
	l := &line{format: codec.Opus}
	l.to.Unit = unit
	return must(s.talks.Join(t.Context(), fusion.GroupTalk(group), l, talk.JoinOptions{Name: unit.String(), MayTalk: true, MayEmergency: true}))
}

func (s *site) announce(t *testing.T, speech notify.Speech) []fusion.Number {
	a := Announcer{Talks: s.talks, Voice: newVoice(), Conference: func(fusion.Number) bool { return false },
		Dispatches: func(unit fusion.Number) bool { return unit == chief }, NewID: s.newID}
	return must(a.Announce(t.Context(), fusion.ID{}, group, speech))
}

func TestAnAnnouncementTakesTheFloorByItsPrecedence(t *testing.T) {
	for level, waits := range map[fusion.Precedence]bool{fusion.Flash: false, fusion.Immediate: true} {
		bubble.Test(t, func(t *testing.T) {
			s, began := newSite(t, 0), time.Now()
			talker, leaver := s.join(t, 10801), s.join(t, 10802)
			talker.Request(talk.Request{Precedence: fusion.Routine})
			released := time.AfterFunc(3500*time.Millisecond, talker.Release)
			defer released.Stop()
			time.AfterFunc(2*time.Second, leaver.Leave)
			heard := s.announce(t, notify.Speech{Recording: "1s", Level: level})
			if waited := time.Since(began) > 5*time.Second; waited != waits || !slices.Equal(heard, []fusion.Number{10801}) {
				t.Errorf("%s: over after %s, heard by %v", level, time.Since(began), heard)
			}
			// The chime takes 1.2 s, the speech 1 s.
			if got := s.recordings(announcerName); !slices.Equal(got, []time.Duration{2200 * time.Millisecond}) {
				t.Errorf("%s: recorded %v", level, got)
			}
		})
	}
}

func TestAnAnnouncementYieldsToAnEmergencyAndBeginsAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 0)
		caller := s.join(t, 10801)
		time.AfterFunc(500*time.Millisecond, func() { caller.Request(talk.Request{Precedence: fusion.Routine, Emergency: true}) })
		time.AfterFunc(4*time.Second, caller.Release)
		s.announce(t, recorded)
		if got := s.recordings(announcerName); len(got) != 2 || got[0] > time.Second || got[1] != 2200*time.Millisecond {
			t.Errorf("recorded %v", got)
		}
	})
}

func TestALongAnnouncementKeepsTheTalkLimit(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 4*time.Second)
		s.announce(t, recorded)
		// The 2.2 s of chime and speech are split 2 s before the limit; the second burst repeats 1 s.
		if got := s.recordings(announcerName); !slices.Equal(got, []time.Duration{2 * time.Second, 1200 * time.Millisecond}) {
			t.Errorf("recorded %v", got)
		}
	})
}

// press holds a unit's key for some time, and checks who has the floor 300 ms after the press and just before its end.
func (s *site) press(t *testing.T, unit fusion.Number, at, length time.Duration, wantTalker fusion.Number) {
	seat := s.join(t, unit)
	time.AfterFunc(at, func() { seat.Request(talk.Request{Precedence: fusion.Routine}) })
	for _, after := range []time.Duration{300 * time.Millisecond, length - time.Millisecond} {
		time.AfterFunc(at+after, func() {
			if st, _ := s.talks.State(fusion.GroupTalk(group)); st.Talker != wantTalker {
				t.Errorf("%s after the press of %s the talker is %s, want %s", after, unit, st.Talker, wantTalker)
			}
		})
	}
	time.AfterFunc(at+length, seat.Release)
}

var anOrdersWords = notify.Speech{Recording: "1s", Level: fusion.Flash, GivesWay: true}

func TestAnOrdersWordsStopForADispatcherAndWaitForTheAnswer(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 0)
		s.press(t, chief, 500*time.Millisecond, 3*time.Second, chief)
		s.press(t, 10801, 4*time.Second, 3*time.Second, 10801)
		s.announce(t, anOrdersWords)
		if got := s.recordings(announcerName); len(got) != 2 || got[1] != 2200*time.Millisecond {
			t.Errorf("recorded %v", got)
		}
	})
}

func TestAnOrdersWordsDoNotInterruptADispatcher(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 0)
		s.press(t, chief, 0, 3*time.Second, chief)
		time.Sleep(time.Second)
		s.announce(t, anOrdersWords)
	})
}

func TestAPressThatConfirmsDoesNotStopAnOrdersWords(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 0)
		s.press(t, 10801, 500*time.Millisecond, time.Second, 0)
		s.announce(t, anOrdersWords)
		if got := s.recordings(announcerName); !slices.Equal(got, []time.Duration{2200 * time.Millisecond}) {
			t.Errorf("recorded %v", got)
		}
	})
}
