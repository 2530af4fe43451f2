package delivery_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func TestAMessageOnAThinLinkIsSentOnlyOnceItHasLeftAndThenStaysSo(t *testing.T) {
	s := newSite(t)
	s.enrol(2, "镇")
	s.do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2}})
	v := rulebook.Current.View(s)
	m, _ := v.Message(s.post(false, group))
	var departures delivery.Departures
	for i, c := range []struct {
		stage delivery.Stage
		want  delivery.State
	}{
		{0, delivery.Waiting}, // the queue doesn't have it yet
		{delivery.InLine, delivery.Waiting},
		{0, delivery.Waiting}, // the node with the card doesn't answer
		{delivery.Left, delivery.Sent},
		{delivery.InLine, delivery.Sent}, // it is to be repeated
		{0, delivery.Sent},
	} {
		stages := make(map[delivery.Letter]delivery.Stage)
		if c.stage != 0 {
			stages[delivery.Letter{Item: m.ID, Neighbour: 2}] = c.stage
		}
		live := delivery.Live{Now: m.At + state.Millis(i)*10_000, Thin: map[fusion.Site]bool{2: true}, HasLeft: departures.HasLeft,
			Stages: departures.Forward(stages), Presence: func(fusion.Number) (e presence.Entry) { return e }}
		if got := s.summary(delivery.NewReader(v, live), m.ID).State; got != c.want {
			t.Errorf("step %d is %s, want %s", i, got, c.want)
		}
	}
}

func TestANewWarningIsNotCalledSentBeforeAThinLinksQueueHasIt(t *testing.T) {
	s := newSite(t)
	s.enrol(2, "镇")
	n := s.warn()
	n.Below = []fusion.Site{2}
	live := delivery.Live{Now: n.At + 2000, Thin: map[fusion.Site]bool{2: true},
		Presence: func(fusion.Number) (e presence.Entry) { return e }}
	got, err := delivery.NewReader(rulebook.Current.View(s), live).Notice(n)
	if err != nil || got.Sites.Sent != 0 || got.Sites.Waiting == 0 {
		t.Errorf("%+v, %v", got.Sites, err)
	}
}

func TestASignatureGetsTimeToCrossAThinLink(t *testing.T) {
	s := newSite(t)
	s.enrol(2, "镇")
	s.do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2}})
	v := rulebook.Current.View(s)
	m, _ := v.Message(s.post(true, group))
	m.To = append(m.To, 20001) // as if the other site had introduced this person
	for minutes, want := range map[state.Millis]int{2: 0, 6: 1} {
		live := delivery.Live{Now: m.At + minutes*60_000, Thin: map[fusion.Site]bool{2: true},
			Stages:   map[delivery.Letter]delivery.Stage{{Item: m.ID, Neighbour: 2}: delivery.Left},
			Presence: func(fusion.Number) (e presence.Entry) { return e }}
		if got, err := delivery.NewReader(v, live).Message(m); err != nil || got.People.Unreachable != want {
			t.Errorf("after %d minutes: %+v, %v", minutes, got.People, err)
		}
	}
}
