package groups

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// Plan works out a temporary group and its members, but stores nothing. g is the group that q.Alert has already, or
// else a new one with a free number. repeated is true if this request has made the group before.
func (t *Temporaries) Plan(
	by *dispatch.Actor, id fusion.ID, q Temporary,
) (g state.Group, units []fusion.Number, repeated bool, err error) {
	err = t.Record.View(func(v *state.View) error {
		site, err := v.Site()
		if err != nil {
			return err
		}
		res, known, err := v.Outcome(id)
		if err != nil {
			return err
		}
		repeated = known && res.Err() == nil
		if known && !repeated { // the record has refused this request before
			return res.Err()
		}
		if units, err = membersOf(v, by, q); err != nil {
			return err
		}
		if g, err = v.HelpersOf(q.Alert); err != nil || g.Number != 0 { // the alert's helpers have a group already
			return err
		}
		mayTake, err := v.TemporaryNumbers(t.Node)
		if err != nil {
			return err
		}
		// The search starts at a number derived from the ID, so a repeated request finds its group again.
		span := state.LastTemporary - state.FirstTemporary + 1
		start := int(id[0])<<8 + int(id[1])
		for i := range span {
			n := fusion.NewNumber(site.Number, uint16(state.FirstTemporary+(start+i)%span))
			kind, err := v.KindOf(n)
			if err != nil {
				return err
			}
			if repeated && kind == "group" {
				if g, err = v.Group(n); err != nil || g.Name == q.Name {
					return err
				}
			}
			if !repeated && kind == "" && mayTake(n.Local()) { // the number is free
				ends := t.Now().UnixMilli() + int64(q.Minutes)*60_000
				g = state.Group{Number: n, Name: q.Name, Kind: state.TemporaryGroup, Precedence: fusion.Routine,
					Ends: state.Millis(ends)}
				return nil
			}
		}
		return fusion.E(fusion.Busy, "no_number", "all numbers of temporary groups are taken")
	})
	return g, units, repeated, err
}

// membersOf lists the units that a request names, each once. It usually adds the actor too. A partial request takes
// anybody, since the caller sorts out those who can't be members, and names them in its reply.
func membersOf(v *state.View, by *dispatch.Actor, q Temporary) ([]fusion.Number, error) {
	seen := make(map[fusion.Number]bool)
	var out []fusion.Number
	add := func(n fusion.Number) {
		if n != 0 && !seen[n] {
			seen[n] = true
			out = append(out, n)
		}
	}
	// A group for the sites below (q.Below) stays without the actor. While it has no members at all, an order to it is
	// confirmed by each site's duty room.
	if !q.Partial && len(q.Below) == 0 {
		add(by.Unit.Number)
	}
	for _, n := range q.Units {
		add(n)
	}
	for _, g := range q.Groups {
		members, err := v.Members(g)
		if err != nil {
			return nil, err
		}
		for _, m := range members {
			add(m.Unit)
		}
		if !q.Partial {
			continue
		}
		leftOut, err := v.LeftOut(g) // they were meant for that group too, so the reply must name them again
		if err != nil {
			return nil, err
		}
		for _, n := range leftOut {
			add(n)
		}
	}
	// With q.Partial the actor joins only if there is room, since a dispatcher can talk without being a member. The
	// actor stays out of an alert's group, whose members are the helpers.
	if q.Partial && len(out) < state.MaxMembersAtOnce && q.Alert.IsZero() {
		add(by.Unit.Number)
	}
	if len(out) > state.MaxMembersAtOnce {
		return nil, fusion.E(fusion.BadRequest, "too_many_members", "a temporary group begins with at most %d members",
			state.MaxMembersAtOnce)
	}
	return out, nil
}
