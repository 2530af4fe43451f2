package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// listPresence tells for all units, or for the members of a group, who is online and since when the others
// aren't.
func (s *unitRoutes) listPresence(r *http.Request) (page[wire.Presence], error) {
	q := query{r: r}
	group := q.number(s, "group")
	after, limit := fusion.Number(q.integer("cursor")), int(min(q.integer("limit"), state.MaxLimit))
	if q.err != nil {
		return page[wire.Presence]{}, q.err
	}
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (page[wire.Presence], error) {
		out := pageOf[wire.Presence](nil)
		if group != 0 && !vis.SeesGroup(group) {
			return out, fusion.E(fusion.NotFound, "group_unknown", "there is no such group")
		}
		units, more, err := v.ReachableUnits(group, after, limit)
		if more {
			out.Next = units[limit-1].Number.String()
		}
		for _, u := range units {
			if group == 0 && !seesPresenceOf(vis, v, u.Number) {
				continue
			}
			p, err := s.presenceIn(v, vis, u)
			if err != nil {
				return out, err
			}
			out.Items = append(out.Items, p)
		}
		return out, err
	})
}

// presenceIn tells whether a unit is online. The record knows of those who left before this node started.
func (s *unitRoutes) presenceIn(v *state.View, vis *visibility, u state.Unit) (wire.Presence, error) {
	p := presenceOf(s.presence.Of(u.Number))
	if p.Online {
		return p, nil
	}
	seen, err := v.SeenOf(u.Number)
	if err == nil && seen.At > p.Since {
		p.Since, p.Via = seen.At, seen.Via
	}
	if err == nil && u.Kind == state.TerminalUnit {
		var heard state.Millis
		heard, err = v.Heard(u.Number.Terminal()) // when the field terminal was last heard from
		if heard > p.Since {
			p.Since, p.Via = heard, "terminal"
		}
	}
	if err != nil {
		return p, err
	}
	last, err := v.Bursts(state.BurstFilter{Talker: u.Number, Limit: 1})
	if len(last) > 0 && vis.SeesBurst(last[0]) {
		p.Heard = last[0].Start + state.Millis(last[0].Duration)
	}
	return p, err
}
