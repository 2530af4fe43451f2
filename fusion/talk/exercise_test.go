package talk_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAnExerciseIsHeardOnlyBehindItsOwnGateways(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newFixture(t)
		d := b.deps()
		d.Exercise = func() string { return "防汛" }
		d.Admits = func(gateway, mark string) bool { return mark == "" || gateway == "dmr" }
		b.exchange = talk.New(d)
		console, inside, outside := newLeg(10102), newLeg(10103), newLeg(10104)
		talker := b.join(t, groupA, newLeg(10101), talk.JoinOptions{})
		b.join(t, groupA, console, talk.JoinOptions{})
		b.join(t, groupA, inside, talk.JoinOptions{Gateway: "dmr"})
		radio := b.join(t, groupA, outside, talk.JoinOptions{Gateway: "analogue"})
		burst := b.newID()
		talker.Request(talk.Request{ID: burst, Precedence: fusion.Routine})
		speak(talker, 10)
		talker.Release()
		time.Sleep(time.Second)
		if console.heard(burst) != 10 || inside.heard(burst) != 10 || outside.heard(burst) != 0 {
			t.Errorf("heard %d, %d and %d packets", console.heard(burst), inside.heard(burst), outside.heard(burst))
		}
		// An empty mark means real speech, which passes every gateway.
		warner, warning := b.join(t, groupA, newLeg(10105), talk.JoinOptions{Mark: new("")}), b.newID()
		warner.Request(talk.Request{ID: warning, Precedence: fusion.Routine})
		speak(warner, 10)
		warner.Release()
		time.Sleep(time.Second)
		if outside.heard(warning) != 10 {
			t.Errorf("%d packets of a real warning are heard outside", outside.heard(warning))
		}
		if st, _ := b.exchange.State(fusion.GroupTalk(groupA)); len(st.Deaf) != 1 {
			t.Errorf("shown as not hearing: %q", st.Deaf)
		}
		radio.Request(talk.Request{ID: b.newID(), Ordinary: true})
		if st, _ := b.exchange.State(fusion.GroupTalk(groupA)); st.Talker != 10104 || st.Exercise != "" {
			t.Errorf("a radio outside the exercise talks: %+v", st)
		}
	})
}
