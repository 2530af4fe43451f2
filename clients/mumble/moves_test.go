package mumble_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/fake/mumbleapp"
)

// rescue makes a group for an alert of Alice's, and waits until her app talks there.
func (r *rig) rescue(a *app) (group fusion.Number, clearAlert func()) {
	alert, desk := fusion.ID{9}, r.logIn("dora")
	r.doAs(alert, command.AlertRaise, state.Alert{Unit: alice, Group: first})
	request := map[string]any{"name": "支援", "units": []fusion.Number{alice, bob}, "minutes": 60, "alert": alert}
	var g state.Group
	r.ok(desk.Call(r.ctx, "POST", "/groups/temporary", request, &g))
	a.shows("对“支援”讲话")
	return g.Number, func() {
		for _, step := range []string{"/ack", "/clear"} {
			r.ok(desk.Call(r.ctx, "POST", "/alerts/"+alert.String()+step, struct{}{}, nil))
		}
	}
}

func (r *rig) closeIn(a *app, group fusion.Number) {
	a.Close()
	r.until("the record has the channel", func() bool {
		return r.gateway.Stats().Clients == 0 &&
			must(state.Look(r.Record, (*state.View).MumbleDevices))[0].Channel == group
	})
}

func TestAChoiceOutlastsARescueAndALostConnection(t *testing.T) {
	withEachApp(t, func(_ *testing.T, r *rig) {
		r.Do(command.MemberSet, state.Member{Group: second, Unit: alice, Talk: true})
		config := mumbleapp.Config{Link: r.link(r.admin, alice)}
		a := r.connect(config)
		r.rescue(a)
		r.ok(a.Enter(r.ctx, second))
		r.closeIn(a, second)
		listener, a := r.app(carol), r.connect(config)
		a.shows("救援仍在进行")
		a.say("x")
		listener.hears(second, "x")
	})
}

func TestTheKeyReturnsWhenTheAlertIsCleared(t *testing.T) {
	withEachApp(t, func(_ *testing.T, r *rig) {
		r.Do(command.MemberSet, state.Member{Group: second, Unit: alice, Talk: true})
		listener, a := r.app(carol), r.app(alice)
		r.ok(a.Enter(r.ctx, second))
		_, clearAlert := r.rescue(a)
		clearAlert()
		a.shows("“支援”的求救已解除。现在按键对“二组”讲话")
		a.say("x")
		listener.hears(second, "x")
	})
}

func TestAnAppLearnsThatARescueEndedWhileItWasAway(t *testing.T) {
	withEachApp(t, func(_ *testing.T, r *rig) {
		config := mumbleapp.Config{Link: r.link(r.admin, alice)}
		a := r.connect(config)
		group, clearAlert := r.rescue(a)
		r.closeIn(a, group)
		clearAlert()
		r.connect(config).shows("已不在其中。现在按键对“一组”讲话")
	})
}

func TestAnAppIsToldWhyAGroupOrItsConnectionEnds(t *testing.T) {
	withEachApp(t, func(_ *testing.T, r *rig) {
		link := r.link(r.admin, alice)
		a, c := r.connect(mumbleapp.Config{Link: link}), r.app(carol)
		group, _ := r.rescue(a)
		r.Do(command.GroupDelete, state.NumberKey{Number: group})
		a.shows("通话组“支援”已结束。现在按键对“一组”讲话")
		r.Do(command.PeopleMerge, state.PeopleMerge{From: carol, Into: bob})
		c.shows("已合并到“bob”")
		r.Do(command.MumbleRevoke, state.IDKey{ID: link.ID})
		a.shows("不能再通话")
	})
}
