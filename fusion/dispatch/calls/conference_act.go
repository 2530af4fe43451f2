package calls

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ConferenceDeed is an action in a conference. state.Act explains which fields each action uses.
type ConferenceDeed struct {
	Act state.Act // call, lock, quiet, mute, remove, hand, lead, show, decide, note or end
	On  bool      // switches an act such as "lock" or "mute" on or off
	Who string    // for the act "hand": whose hand it is; empty: the actor's
	// Units are the people to call, for the act "call". Those who aren't at a console are called by telephone.
	Units []fusion.Number
	// Number is a typed number, for the act "call". It names a unit, a position, a camera (by its unit's number
	// or its GB/T 28181 ID), or else an outside telephone. A camera is shown to everybody.
	Number string
	Digits string    // an outside number to call
	Trunk  string    // for outside digits
	Video  bool      // for the act "call": offer video to the telephones that are rung
	Source fusion.ID // the camera, for the act "show"
	Text   string    // for the acts "decide" and "note"
}

// Act does something in a conference that the actor may see, and returns the conference as it is then.
func (c *Conferences) Act(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q ConferenceDeed,
) (state.Conference, error) {
	x, err := dispatch.Look(c.Viewer, by, func(v *state.View, vis *dispatch.Visibility) (state.Conference, error) {
		return VisibleConference(v, vis, id)
	})
	if err != nil {
		return state.Conference{}, err
	}
	if q.Act == state.ActHand && q.Who == "" {
		q.Who = by.Person()
	}
	if err := mayActInConference(by, x, q); err != nil {
		return state.Conference{}, err
	}
	if q.Act == state.ActEnd {
		if err := c.mayEnd(x); err != nil {
			return state.Conference{}, err
		}
	}
	switch q.Act {
	case state.ActShow: // show a camera to everybody (q.On), or stop that. The actor must be allowed to watch it.
		vis, err := c.Viewer.Now(by)
		if err != nil {
			return state.Conference{}, err
		}
		src, err := c.Cameras.Source(vis, q.Source)
		if err != nil && q.On { // a camera that is gone can still be taken off
			return state.Conference{}, err
		}
		q.Text = ""
		if err == nil {
			q.Text = src.Info().Name // the minutes are read long after the camera is gone
		}
	case state.ActDecide, state.ActNote: // only these keep the actor's text
	default:
		q.Text = ""
	}
	if q.Act == state.ActCall {
		err = c.Call(ctx, by, request, x, q)
	} else {
		err = c.Commit.Propose(ctx, by, request, command.ConferenceAct,
			state.ConferenceActing{Conference: id, Act: q.Act, On: q.On, Who: q.Who, Units: q.Units, Source: q.Source,
				Text: q.Text})
	}
	if err != nil {
		return state.Conference{}, err
	}
	return dispatch.Read(c.Record, (*state.View).Conference, id)
}

// mayEnd refuses to end another site's conference for everybody while some of its sites are cut off. The
// record refuses it too, but only once all nodes of the site know that rule.
func (c *Conferences) mayEnd(x state.Conference) error {
	site, err := state.Look(c.Record, (*state.View).Site)
	if err != nil {
		return err
	}
	noneCutOff := len(x.Away) == 0
	isHomeSite := x.Group.Site() == site.Number
	if noneCutOff || isHomeSite {
		return nil
	}
	return state.SitesAway(x)
}

// mayActInConference checks the right to an act. Everybody may raise their own hand. Anything else is for
// the chair and whoever opened the conference, and for dispatchers while it has no chair.
func mayActInConference(by *dispatch.Actor, x state.Conference, q ConferenceDeed) error {
	ownHand := q.Act == state.ActHand && q.Who == by.Person()
	hasChair := x.Chair != 0
	isChair := hasChair && x.Chair == by.Unit.Number
	isOpener := x.By == by.User.Name
	mayChair := isChair || isOpener || (!hasChair && by.May(identity.AdmitCall))
	if !ownHand && !mayChair {
		return fusion.E(fusion.NotAllowed, "not_the_chair", "the chair does that")
	}
	if q.Digits != "" { // the act calls an outside telephone
		return by.Need(identity.DialOut)
	}
	return nil
}
