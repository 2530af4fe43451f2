package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// listPresence tells for all units, or for the members of a group, who is online and since when the others
// aren't.
func (s *Server) listPresence(r *http.Request) (page[wire.Presence], error) {
	q := query{r: r}
	group := q.number(s, "group")
	if q.err != nil {
		return page[wire.Presence]{}, q.err
	}
	list, err := viewAs(s, callerOf(r), func(v *state.View, vis *visibility) ([]wire.Presence, error) {
		if group != 0 && !vis.seesGroup(group) {
			return nil, fusion.E(fusion.NotFound, "group_unknown", "there is no such group")
		}
		units, err := v.Units()
		if group != 0 {
			units, err = unitsIn(v, group)
		}
		out := make([]wire.Presence, 0, len(units))
		for _, u := range units {
			if u.Number.InBook() {
				continue // nothing shows whether people who are only in the address book are online
			}
			var p wire.Presence
			if p, err = s.presenceIn(v, vis, u); err != nil {
				return nil, err
			}
			out = append(out, p)
		}
		return out, err
	})
	return pageOf(list), err
}

// unitsIn lists the members of a group.
func unitsIn(v *state.View, group fusion.Number) ([]state.Unit, error) {
	members, err := v.Members(group)
	out := make([]state.Unit, len(members))
	for i, m := range members {
		if out[i], err = v.Unit(m.Unit); err != nil {
			return nil, err
		}
	}
	return out, err
}

// presenceIn tells whether a unit is online. The record knows of those who left before this node started.
func (s *Server) presenceIn(v *state.View, vis *visibility, u state.Unit) (wire.Presence, error) {
	p := presenceOf(s.deps.Presence.Of(u.Number))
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
	if len(last) > 0 && vis.seesBurst(last[0]) {
		p.Heard = last[0].Start + state.Millis(last[0].Duration)
	}
	return p, err
}
