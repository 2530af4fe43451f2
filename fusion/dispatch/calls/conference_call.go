package calls

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Call makes people members, notes that they are called, and rings those who are at no console.
// People who can't be reached stay called and may come later. Cameras are shown to everybody.
func (c *Conferences) Call(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, x state.Conference, q ConferenceDeed,
) error {
	if err := by.Need(identity.TalkAnywhere); q.Video && err != nil {
		return err
	}
	q.Digits = c.Dialling.Digits(q.Digits)
	cameras, err := c.resolveNumber(by, &q)
	if err != nil {
		return err
	}
	known, err := c.knownUnits(q.Units) // other sites add their members themselves
	if err != nil {
		return err
	}
	b := c.Commit.Batch(by, id)
	b.AddMembers(x.Group, known)
	if len(q.Units) > 0 {
		b.Add("call", command.ConferenceAct, state.ConferenceActing{Conference: x.ID, Act: state.ActCall, Units: q.Units})
	}
	if q.Digits != "" {
		// An outside telephone has no unit (0), so it joins under a name made of its digits. Noting that name as
		// called lets it in, even if the conference is locked or the chair has removed it before.
		b.Add("outside", command.ConferenceAct, state.ConferenceActing{Conference: x.ID, Act: state.ActCall,
			Names: []string{state.Person(0, q.Digits)}})
	}
	for _, camera := range cameras {
		if !slices.Contains(x.Sources, camera.ID) {
			b.Add("show"+camera.ID.String(), command.ConferenceAct, state.ConferenceActing{
				Conference: x.ID, Act: state.ActShow, On: true, Source: camera.ID, Text: camera.Name})
		}
	}
	if err := b.Commit(ctx); err != nil {
		return err
	}
	ringErr := c.Ring(ctx, by, id, x, q)
	// If the person's camera is online, a failed telephone call is no error.
	if len(cameras) == 0 {
		return ringErr
	}
	return nil
}

// Ring rings the called people who are at no console. It reports the failure to ring an outside number,
// or the only unit called. With several units, the console shows who hasn't come.
func (c *Conferences) Ring(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, x state.Conference, q ConferenceDeed,
) (failure error) {
	place := func(number string, p Placing) {
		p.Group, p.Video = x.Group, q.Video
		if err := c.Place(ctx, id.Derive("ring"+number), by.AtSwitchboard(), p); err != nil {
			failure = err
			return
		}
		if p.To == 0 {
			number = c.Masks.ShownNumber(number)
		}
		c.Audit.Action(by, "call.place", number, x.ID.String())
	}
	sites, failure := c.otherSites(x)
	for _, u := range q.Units {
		siteTakesPart := slices.Contains(sites, u.Site())
		switch {
		case siteTakesPart && slices.Contains(x.Away, u.Site()): // Away lists the sites that are cut off
			failure = fusion.E(fusion.Busy, "not_reachable", "the site of %s is not heard now", u)
		case siteTakesPart || c.Presence.There(u, "console"): // its own site rings it, or it is at a console
		default:
			place(u.String(), Placing{To: u})
		}
	}
	if len(q.Units) != 1 {
		failure = nil
	}
	if q.Digits != "" {
		place(q.Digits, Placing{Digits: q.Digits, Trunk: q.Trunk})
	}
	return failure
}

// otherSites lists the other sites that take part in a conference.
func (c *Conferences) otherSites(x state.Conference) ([]fusion.Site, error) {
	return state.Look(c.Record, func(v *state.View) ([]fusion.Site, error) {
		self, err := v.Site()
		if err != nil {
			return nil, err
		}
		sites, err := v.Sharers(x.Group)
		return slices.DeleteFunc(append(sites, x.Group.Site()), func(o fusion.Site) bool { return o == self.Number }), err
	})
}
