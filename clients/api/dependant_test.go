package api_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnAdministratorLearnsWhatReliesOnAnObject(t *testing.T) {
	r := newPlanSite(t, `
- {level: IV, do: message, title: 通报, to: [乡镇长, 一组], text: 到岗, after: 30m}`)
	r.start(4)
	now, hour := state.MillisOf(time.Now()), state.Millis(3600_000)
	r.Do(command.RosterSet, state.DutyRoster{Name: "县防办", Shifts: []state.RosterShift{
		{Post: "值班员", From: now - 3*hour, To: now - hour, Units: []fusion.Number{aliceUnit}},
		{Post: "值班员", From: now - hour, To: now + hour, Units: []fusion.Number{carolUnit}}}})
	r.Do(command.ContactSet, state.Contact{Unit: bobUnit, Deputy: carolUnit})
	r.Do(command.ContactSet, state.Contact{Unit: aliceUnit, Superior: carolUnit})
	dave := login(t, r.House, "dave")
	for object, want := range map[string]string{
		fmt.Sprint("/numbers/", carolUnit): "[{roster 县防办} {superior alice} {deputy bob} {plan 防台风} {run 防台风}]",
		fmt.Sprint("/numbers/", aliceUnit): "[]",
		"/numbers/11001":                   "[{plan 防台风} {run 防台风}]",
		"/users/dora":                      "[{seat 值班席} {steps 防台风}]",
	} {
		if got := listOf[wire.Dependant](t, r.House, dave, object+"/dependants", nil).Items; fmt.Sprint(got) != want {
			t.Errorf("%s: %v, want %s", object, got, want)
		}
		if code, _ := fetch(t, r.House, "alice", object+"/dependants"); code != http.StatusForbidden {
			t.Errorf("a member asks about %s: %d", object, code)
		}
	}
}
