package api

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/typed"
	"github.com/guantong-net/guantong/fusion/warning"
)

// people are the routes of the address book and of presence.
func (s *Server) people() []route {
	v1 := "/api/v1"
	return []route{
		{method: "GET", path: v1 + "/contacts", guard: settled, serve: listOf(s, (*state.View).Contacts, (*sight).contact, nil)},
		{method: "GET", path: v1 + "/contacts/export", guard: settled, right: identity.Export, serve: s.exportContacts},
		{method: "GET", path: v1 + "/contacts/{n}", guard: settled, serve: answer(s.getContact)},
		{method: "PUT", path: v1 + "/contacts/{n}", guard: settled, right: identity.AdminObjects, serve: answer(s.putContact)},
		{method: "GET", path: v1 + "/presence", guard: settled, serve: answer(s.listPresence)},
		{method: "GET", path: v1 + "/numbers/free", guard: settled, right: identity.AdminObjects, serve: answer(s.freeNumber)},
	}
}

// contact reports whether the caller sees a unit's telephone numbers. They are personal data, like its
// location: for those who call people, for administrators who write them down, and for the person.
func (s *sight) contact(x state.Contact) bool {
	return s.seesContacts() || s.own(x.Unit)
}

// seesContacts reports whether the caller sees everybody's telephone numbers. The right to replay isn't
// enough.
func (c *caller) seesContacts() bool {
	return c.may(identity.TalkAnywhere) || c.may(identity.AdminObjects)
}

func (s *Server) getContact(r *http.Request) (any, error) {
	n, err := pathNumber(r, "n")
	if err != nil {
		return nil, err
	}
	return see(s, callerOf(r), func(v *state.View, st *sight) (state.Contact, error) {
		if !st.contact(state.Contact{Unit: n}) {
			return state.Contact{}, st.need(identity.TalkAnywhere)
		}
		return v.Contact(n)
	})
}

// putContact replaces a unit's entry in the address book. An empty one is deleted.
func (s *Server) putContact(r *http.Request) (any, error) {
	n, err := pathNumber(r, "n")
	if err != nil {
		return nil, err
	}
	old, err := view(s, func(v *state.View) (state.Contact, error) { return v.Contact(n) })
	if err != nil {
		return nil, err
	}
	// A client that doesn't know these fields must not erase them.
	x := state.Contact{Division: old.Division, Deputy: old.Deputy, Superior: old.Superior}
	if _, err = putNumbered(r, &x, func(x *state.Contact) *fusion.Number { return &x.Unit }); err != nil {
		return nil, err
	}
	if x.Division, err = divisionOf(string(x.Division)); err != nil {
		return nil, err
	}
	if x.Mobiles, err = telephoneNumbers(x.Mobiles); err != nil {
		return nil, err
	}
	x.Duty = typed.Visible(x.Duty)
	return set(s, r, command.ContactSet, x, (*state.View).Contact, n)
}

// replaceInBook gives a real number to a person who is only in the address book, so that there can be a
// log-in or a telephone.
func (s *Server) replaceInBook(r *http.Request, u state.Unit, from fusion.Number) error {
	if !from.InBook() {
		return bad("bad_query", "instead is the number of somebody in the address book")
	}
	id, err := s.requestID(r)
	if err != nil {
		return err
	}
	contact, err := view(s, func(v *state.View) (state.Contact, error) { return v.Contact(from) })
	if err != nil {
		return err
	}
	contact.Unit, contact.Revision = u.Number, 0
	b := &batch{s: s, c: callerOf(r), id: id}
	b.add(fmt.Sprint(command.UnitDelete), command.UnitDelete, state.NumberKey{Number: from})
	b.add(fmt.Sprint(command.UnitSet), command.UnitSet, u)
	b.add(fmt.Sprint(command.ContactSet), command.ContactSet, contact)
	return b.commit(r.Context())
}

// divisionOf reads a division's code as people write it. It may be empty.
func divisionOf(written string) (warning.Division, error) {
	d, ok := warning.ParseDivision(typed.Number(written))
	if !ok && written != "" {
		return "", bad("bad_code", "%q is no division's code of 6, 9 or 12 digits", clip(written))
	}
	return d, nil
}

// telephoneNumbers reads numbers as people write them, also several in one text. Each is returned once.
func telephoneNumbers(written []string) ([]string, error) {
	out := []string{}
	for _, text := range written {
		numbers, ok := typed.Telephones(text)
		if !ok {
			return nil, bad("bad_telephone", "%q is no telephone number", clip(text))
		}
		for _, n := range numbers {
			if !slices.Contains(out, n) {
				out = append(out, n)
			}
		}
	}
	return out, nil
}

// listPresence tells for all units, or for the members of a group, who is online and since when the others
// aren't.
func (s *Server) listPresence(r *http.Request) (any, error) {
	q := query{r: r}
	group := q.number(s, "group")
	if q.err != nil {
		return nil, q.err
	}
	list, err := see(s, callerOf(r), func(v *state.View, st *sight) ([]wire.Presence, error) {
		if group != 0 && !st.group(group) {
			return nil, fusion.E(fusion.NotFound, "group_unknown", "there is no such group")
		}
		units, err := v.Units()
		if group != 0 {
			units, err = unitsIn(v, group)
		}
		out := make([]wire.Presence, 0, len(units))
		for _, u := range units {
			if u.Number.InBook() {
				continue // nothing shows whether they are online
			}
			var p wire.Presence
			if p, err = s.presenceIn(v, st, u); err != nil {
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
func (s *Server) presenceIn(v *state.View, st *sight, u state.Unit) (wire.Presence, error) {
	p := presenceOf(s.d.Presence.Of(u.Number))
	if p.Online {
		return p, nil
	}
	seen, err := v.SeenOf(u.Number)
	if err == nil && seen.At > p.Since {
		p.Since, p.Via = seen.At, seen.Via
	}
	if err == nil && u.Kind == state.TerminalUnit {
		var heard state.Millis
		if heard, err = v.Heard(u.Number.Terminal()); heard > p.Since {
			p.Since, p.Via = heard, "terminal"
		}
	}
	if err != nil {
		return p, err
	}
	last, err := v.Bursts(state.BurstFilter{Talker: u.Number, Limit: 1})
	if len(last) > 0 && st.burst(last[0]) {
		p.Heard = last[0].Start + state.Millis(last[0].Duration)
	}
	return p, err
}
