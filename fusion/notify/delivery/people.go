package delivery

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
)

// person is a unit or a position.
type person struct {
	name       string
	obstacle   Reason          // why a message doesn't arrive now; empty: it does. contactOf refines Offline.
	reachedVia []fusion.Number // for a position: the person who sits there, or its telephones
}

func (r *Reader) person(n fusion.Number) *person {
	p := r.people[n]
	if p == nil {
		p = r.readPerson(n)
		r.people[n] = p
	}
	return p
}

func (r *Reader) readPerson(n fusion.Number) *person {
	u, err := r.view.Unit(n)
	switch {
	case !r.found(err):
		return r.readPosition(n)
	case u.Revoked:
		return &person{name: u.Label(), obstacle: Revoked}
	case r.foreign(n) || r.live.Presence(n).GetsTexts() || r.partnerLooks(u):
		return &person{name: u.Label()}
	}
	return &person{name: u.Label(), obstacle: Offline}
}

// partnerLooks reports whether a unit stands for a partner whose account has a page open.
func (r *Reader) partnerLooks(u state.Unit) bool {
	if !u.IsPartners() || r.live.Looks == nil {
		return false
	}
	partners, err := r.view.Partners()
	r.keepError(err)
	return slices.ContainsFunc(partners, func(p state.Partner) bool { return p.Unit == u.Number && r.live.Looks(p.ID) })
}

func (r *Reader) readPosition(n fusion.Number) *person {
	desk, err := r.view.Position(n)
	switch exists := r.found(err); {
	case r.foreign(n): // only its own site knows
		return &person{name: desk.Name}
	case !exists:
		return &person{obstacle: Deleted}
	case desk.Occupant == "":
		return &person{name: desk.Name, obstacle: Vacant, reachedVia: append(desk.Phones, desk.DutyPhone)}
	}
	occupant := r.unitOf(desk.Occupant)
	return &person{name: desk.Name, obstacle: r.person(occupant).obstacle, reachedVia: []fusion.Number{occupant}}
}

// takesOnlyText reports whether somebody has only a radio, a handset or a field terminal.
func (r *Reader) takesOnlyText(n fusion.Number) bool {
	return r.person(n).obstacle == Offline && r.contactOf(n).reason == OnlyRadio
}

// contactInfo says how somebody can be reached without a connected page.
type contactInfo struct {
	mobile    string
	extension bool
	reason    Reason // more exact than Offline
}

// contactOf takes several queries, so it is called only for the people who are named.
func (r *Reader) contactOf(n fusion.Number) contactInfo {
	c, known := r.contacts[n]
	if !known {
		c = r.readContact(n)
		r.contacts[n] = c
	}
	return c
}

func (r *Reader) readContact(n fusion.Number) (c contactInfo) {
	u, err := r.view.Unit(n)
	if !r.found(err) {
		return contactInfo{reason: Offline}
	}
	if u.IsPartners() {
		return contactInfo{reason: PartnerAway}
	}
	if contact, err := r.view.Contact(n); r.found(err) && len(contact.Mobiles) > 0 {
		c.mobile = contact.Mobiles[0]
	}
	devices, err := r.view.Devices(u)
	r.keepError(err)
	via := r.live.Presence(n).Via
	if via == "radio" || presence.IsHandset(via) || slices.Contains(r.live.Handsets, n) {
		devices |= state.HasRadio
	}
	c.extension, c.reason = devices.Has(state.HasExtension), reasonFor(devices)
	return c
}

// NeedTextOrCall returns those of this site's units that have no connected page, and may be reached otherwise. If
// there are any, it adds the people without any device, so that the call list doesn't seem to reach everybody.
func (r *Reader) NeedTextOrCall(units []fusion.Number) (out []fusion.Number, _ error) {
	reachable := false
	for _, n := range units {
		if r.person(n).obstacle != Offline {
			continue
		}
		if c := r.contactOf(n); c.mobile != "" || c.extension || c.reason == OnlyRadio || c.reason == PartnerAway {
			out, reachable = append(out, n), true
		} else if c.reason == NoDevice {
			out = append(out, n)
		}
	}
	if !reachable {
		return nil, r.firstErr
	}
	return out, r.firstErr
}
