package participant_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/participant"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
)

// hearers are conversations that grant every request, and note which of them get speech.
type hearers struct{ heard []fusion.Talk }

type hearerSeat struct {
	talk.Seat
	all  *hearers
	talk fusion.Talk
	leg  talk.Leg
}

func (h *hearers) Join(_ context.Context, t fusion.Talk, leg talk.Leg, _ talk.JoinOptions) (talk.Seat, error) {
	return hearerSeat{all: h, talk: t, leg: leg}, nil
}

func (s hearerSeat) Push(*voice.Packet) { s.all.heard = append(s.all.heard, s.talk) }
func (s hearerSeat) Request(talk.Request) {
	s.leg.Indicate(talk.Indication{Talk: s.talk, Kind: talk.Granted})
}
func (s hearerSeat) Release() {}
func (s hearerSeat) Leave()   {}

func TestTheMicrophoneGoesToOnePlace(t *testing.T) {
	talks := &hearers{}
	c := &client{floor: make(chan talk.Indication, 8), up: make(chan bool, 8), opened: make(chan webrtc.Events, 1)}
	c.Participant = participant.New(&participant.Deps{Talks: talks, NewID: apitest.NewID, Stray: func() {},
		Go: func(f func()) bool { f(); return true },
		Media: func(_ context.Context, _ string, e webrtc.Events) (participant.Session, string, error) {
			c.opened <- e
			return nullSession{}, "v=0", nil
		}}, c, 12001)
	microphone := c.connect(t)
	city, other, conference := fusion.Talk{Call: fusion.ID{1}}, fusion.Talk{Call: fusion.ID{2}}, fusion.GroupTalk(19001)
	enter := func(where fusion.Talk) error {
		_, err := c.Join(t.Context(), where, talk.JoinOptions{}, where != group)
		return err
	}
	heardBy := func(after string, err error, want ...fusion.Talk) {
		t.Helper()
		talks.heard = nil
		microphone.Packet(&voice.Packet{Arrived: time.Now().Add(time.Second)}) // after the tail of a release
		if err != nil || !slices.Equal(talks.heard, want) {
			t.Errorf("after %s, %v hear it instead of %v (%v)", after, talks.heard, want, err)
		}
	}
	heardBy("joining a group", enter(group))
	heardBy("the first call", enter(city), city)
	heardBy("the second call", enter(other), other)
	heardBy("joining a conference", enter(conference), conference)
	heardBy("choosing the first call", c.Mic(city, true), city)
	microphone = c.connect(t)
	heardBy("a change of network", nil, city)
	c.pressKey(t)
	heardBy("pressing the key", nil, group)
	c.Release(nil)
	heardBy("releasing the key", nil, city)
	_, _ = c.Mic(other, false), c.Mic(conference, false)
	heardBy("muting all", c.Mic(city, false))
}
