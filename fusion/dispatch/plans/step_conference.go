package plans

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// runningConference returns the run's latest conference that hasn't ended. A title, if given, must match.
func (w *stepWork) runningConference(title string) (state.Conference, bool) {
	for _, id := range w.earlierObjects(state.ConferenceStep, title) {
		if x, found := state.Find(w.steps.Record, (*state.View).Conference, id); found && x.End == 0 {
			return x, true
		}
	}
	return state.Conference{}, false
}

// confer opens a conference and calls its people. If the run holds one with this title, it calls them there.
func (w *stepWork) confer() (err error) {
	if len(w.units) == 0 {
		return errNobody
	}
	units := slices.DeleteFunc(slices.Clone(w.units), fusion.Number.InBook) // these have only a mobile: see ring
	x, running := w.runningConference(w.step.Step.Title)
	q := calls.ConferenceRequest{Name: plan.Title(w.step), Units: units, Sites: w.sitesOf(units)}
	if !running {
		x, err = w.steps.Conferences.Open(w.ctx, w.actor, w.id, q)
	}
	// Other sites ring their people only for the act "call", so even a new conference needs that act if it is shared.
	if err == nil && len(units) > 0 && (running || len(q.Sites) > 0) {
		b := w.steps.Commit.Batch(w.actor, w.id.Derive("calls"))
		b.AddMembers(x.Group, units)
		b.Add("call", command.ConferenceAct, state.ConferenceActing{Conference: x.ID, Act: state.ActCall, Units: units})
		err = b.Commit(w.ctx)
	}
	if err != nil {
		return err
	}
	w.out.Objects, w.out.Groups = []fusion.ID{x.ID}, []fusion.Number{x.Group}
	for _, n := range w.units {
		if n != w.actor.Unit.Number && w.ring(x, n) != nil {
			w.out.Missing = append(w.out.Missing, w.names[n])
		}
	}
	return nil
}

// sitesOf lists the other enrolled sites of some people, and notes as missing those that exceed the limit. It lists
// none in an exercise, since a conference doesn't carry the exercise's mark.
func (w *stepWork) sitesOf(units []fusion.Number) (sites []fusion.Site) {
	if w.step.Exercise != "" {
		return nil
	}
	for _, n := range units {
		site := n.Site()
		if site.Terminal() || slices.Contains(sites, site) {
			continue
		}
		if p, enrolled := state.Find(w.steps.Record, (*state.View).Peer, site); enrolled && p.Cut == 0 {
			sites = append(sites, site)
		}
	}
	room := min(len(sites), op.MaxAudience-1)
	for _, site := range sites[room:] {
		w.out.Missing = append(w.out.Missing, fmt.Sprint("站点", site)) // "site"
	}
	return sites[:room]
}

// ring calls somebody into a conference: at the console, by extension, or else at the first mobile number.
func (w *stepWork) ring(x state.Conference, unit fusion.Number) error {
	id := w.id.Derive(unit.String())
	err := error(errNobody)
	if !unit.InBook() {
		err = w.steps.Conferences.Ring(w.ctx, w.actor, id, x, calls.ConferenceDeed{Units: []fusion.Number{unit}})
	}
	if fusion.ReasonOf(err) == "request_used" { // an earlier attempt has rung, and the call is over
		return nil
	}
	contact, _ := state.Find(w.steps.Record, (*state.View).Contact, unit)
	if err == nil || len(contact.Mobiles) == 0 || len(w.steps.Trunks()) == 0 {
		return err
	}
	call := calls.ConferenceDeed{Digits: contact.Mobiles[0]}
	if err := w.steps.Dialling.MayPlace(w.actor, calls.Placing{Digits: call.Digits}); err != nil {
		return err
	}
	if err := w.steps.Conferences.Call(w.ctx, w.actor, id, x, call); fusion.ReasonOf(err) != "request_used" {
		return err
	}
	return nil
}
