package delivery

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// person is a unit or a position.
type person struct {
	name     string
	obstacle Reason          // why a message doesn't get there now; empty: it does. See otherWays for Offline.
	standIns []fusion.Number // for a position: the person who sits there, or its telephones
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
	u, err := r.v.Unit(n)
	switch {
	case !r.found(err):
		return r.readPosition(n)
	case u.Revoked:
		return &person{name: u.Name, obstacle: Revoked}
	case r.foreign(n) || r.live.Presence(n).HasPage():
		return &person{name: u.Name}
	}
	return &person{name: u.Name, obstacle: Offline}
}

func (r *Reader) readPosition(n fusion.Number) *person {
	desk, err := r.v.Position(n)
	switch there := r.found(err); {
	case r.foreign(n): // only its own site knows
		return &person{name: desk.Name}
	case !there:
		return &person{obstacle: Deleted}
	case desk.Occupant == "":
		return &person{name: desk.Name, obstacle: Vacant, standIns: append(desk.Phones, desk.DutyPhone)}
	}
	occupant := r.unitOf(desk.Occupant)
	return &person{name: desk.Name, obstacle: r.person(occupant).obstacle, standIns: []fusion.Number{occupant}}
}

// ways is what somebody has besides a connected page.
type ways struct {
	mobile    string
	extension bool
	reason    Reason // more exact than Offline
}

// otherWays takes several queries, so it is asked only for the people who are named.
func (r *Reader) otherWays(n fusion.Number) ways {
	w, known := r.ways[n]
	if !known {
		w = r.readWays(n)
		r.ways[n] = w
	}
	return w
}

func (r *Reader) readWays(n fusion.Number) (w ways) {
	u, err := r.v.Unit(n)
	if !r.found(err) {
		return ways{reason: Offline}
	}
	if contact, err := r.v.Contact(n); r.found(err) && len(contact.Mobiles) > 0 {
		w.mobile = contact.Mobiles[0]
	}
	devices, err := r.v.Devices(u)
	r.found(err)
	if slices.Contains([]string{"radio", "beidou", "satellite"}, r.live.Presence(n).Via) {
		devices |= state.HasRadio
	}
	w.extension, w.reason = devices.Has(state.HasExtension), reasonFor(devices)
	return w
}

// NeedTextOrCall returns those of this site's units that have no connected page, and may be reached otherwise. If
// there are any, it adds the people without any device, so that the call list doesn't seem to reach everybody.
func (r *Reader) NeedTextOrCall(units []fusion.Number) (out []fusion.Number, _ error) {
	reachable := false
	for _, n := range units {
		if r.person(n).obstacle != Offline {
			continue
		}
		if w := r.otherWays(n); w.mobile != "" || w.extension || w.reason == OnlyRadio {
			out, reachable = append(out, n), true
		} else if w.reason == NoDevice {
			out = append(out, n)
		}
	}
	if !reachable {
		return nil, r.failed
	}
	return out, r.failed
}
