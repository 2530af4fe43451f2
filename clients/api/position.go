package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s *Server) siteInfo(_ *http.Request) (any, error) {
	return s.info()
}

func (s *Server) info() (wire.SiteInfo, error) {
	site, err := view(s, (*state.View).Site)
	if err != nil {
		return wire.SiteInfo{}, err
	}
	place, err := view(s, (*state.View).Place)
	return wire.SiteInfo{Number: site.Number, Name: site.Name, Code: place.Code, Parent: place.Parent, Exercise: site.Exercise, Version: s.cfg.Version, Node: s.cfg.Node,
		Nodes: s.nodes(), Trunks: s.cfg.Trunks, Telephones: s.cfg.Telephones, Emergency: s.cfg.Emergency, Incarnation: site.Incarnation,
		DutyNumber: s.cfg.DutyNumber}, err
}

func (s *Server) setExercise(r *http.Request, q exerciseBody) (any, error) {
	site, err := view(s, (*state.View).Site)
	if err != nil {
		return nil, err
	}
	site.Exercise = q.Exercise
	if _, err := s.change(r, command.SiteSet, site); err != nil {
		return nil, err
	}
	return s.siteInfo(r)
}

func (s *Server) putPosition(r *http.Request) (any, error) {
	var p state.Position
	n, err := putNumbered(r, &p, func(p *state.Position) *fusion.Number { return &p.Number })
	if err != nil {
		return nil, err
	}
	p.Incident = fusion.ID{} // only the position itself chooses it
	return set(s, r, command.PositionSet, p, (*state.View).Position, n)
}

// sit lets the caller take a position or leave it.
func (s *Server) sit(down bool) serveFunc {
	return withNumberBody(func(r *http.Request, n fusion.Number, q noteBody) (any, error) {
		x := state.HandoverChange{Position: n, Note: q.Note}
		if down {
			x.To = callerOf(r).user.Name
		}
		return set(s, r, command.PositionTake, x, (*state.View).Position, n)
	})
}

func (s *Server) listHandovers(r *http.Request, n fusion.Number) (any, error) {
	q := query{r: r}
	before, limit := q.cursor(), q.limit()
	if q.err != nil {
		return nil, q.err
	}
	return view(s, func(v *state.View) (any, error) {
		if _, err := v.Position(n); err != nil {
			return nil, err
		}
		read := func(before fusion.ID) ([]state.Handover, error) { return v.Handovers(n, before, limit) }
		return seenPage(read, handoverID, before, limit, every)
	})
}

func handoverID(h state.Handover) fusion.ID { return h.ID }

func (s *Server) addPatch(r *http.Request, q patchBody) (any, error) {
	id, err := s.change(r, command.PatchSet, state.Patch{Name: q.Name, Groups: q.Groups})
	if err != nil {
		return nil, err
	}
	return object(s, (*state.View).Patch, id)
}

// Temporary is the body of POST /groups/temporary.
type Temporary struct {
	Name    string          `json:"name"`
	Units   []fusion.Number `json:"units"`
	Groups  []fusion.Number `json:"groups"` // adds all members of these groups
	Minutes int             `json:"minutes"`
}

const (
	firstTemporary = state.FirstTemporary
	lastTemporary  = 9999
	longestGroup   = 7 * 24 * 60 // minutes
)

func (s *Server) addTemporary(r *http.Request) (any, error) {
	q := Temporary{Minutes: 120}
	if err := decode(r, &q); err != nil {
		return nil, err
	}
	if q.Minutes < 1 || q.Minutes > longestGroup {
		return nil, bad("bad_minutes", "a temporary group lasts 1 to %d minutes", longestGroup)
	}
	id, err := s.requestID(r)
	if err != nil {
		return nil, err
	}
	c := callerOf(r)
	g, units, again, err := s.planTemporary(c, id, q)
	if err != nil {
		return nil, err
	}
	if again {
		return g, nil
	}
	b := &batch{s: s, c: c, id: id}
	b.add("group", command.GroupSet, g)
	b.members(g.Number, units)
	if err := b.commit(r.Context()); err != nil {
		return nil, err
	}
	return object(s, (*state.View).Group, g.Number)
}

// planTemporary finds a free number and all members. again says that this request has already made the group.
func (s *Server) planTemporary(c *caller, id fusion.ID, q Temporary) (g state.Group, units []fusion.Number, again bool, err error) {
	err = s.d.Record.View(func(v *state.View) error {
		site, err := v.Site()
		if err != nil {
			return err
		}
		res, known, err := v.Outcome(id)
		if err != nil {
			return err
		}
		if again = known && res.Err() == nil; known && !again {
			return res.Err()
		}
		if units, err = membersOf(v, c, q); err != nil {
			return err
		}
		span := lastTemporary - firstTemporary + 1
		for i := range span {
			n := fusion.NewNumber(site.Number, uint16(firstTemporary+(int(id[0])<<8+int(id[1])+i)%span))
			kind, err := v.KindOf(n)
			if err != nil {
				return err
			}
			if again && kind == "group" {
				if g, err = v.Group(n); err != nil || g.Name == q.Name {
					return err
				}
			}
			if !again && kind == "" {
				ends := s.d.Now().UnixMilli() + int64(q.Minutes)*60_000
				g = state.Group{Number: n, Name: q.Name, Kind: state.TemporaryGroup, Precedence: fusion.Routine, Ends: state.Millis(ends)}
				return nil
			}
		}
		return fusion.E(fusion.Busy, "no_number", "all numbers of temporary groups are taken")
	})
	return g, units, again, err
}

func membersOf(v *state.View, c *caller, q Temporary) ([]fusion.Number, error) {
	seen := make(map[fusion.Number]bool)
	var out []fusion.Number
	add := func(n fusion.Number) {
		if n != 0 && !seen[n] {
			seen[n] = true
			out = append(out, n)
		}
	}
	add(c.unit.Number)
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
	}
	if len(out) > state.MaxMembers {
		return nil, bad("too_many_members", "a group has at most %d members", state.MaxMembers)
	}
	return out, nil
}

// mayAct reports whether the caller may act on a call: as a party to it, or as a dispatcher.
func mayAct(st *sight, c wire.CallInfo) bool { return st.party(c) || st.may(identity.AdmitCall) }
