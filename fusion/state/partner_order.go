package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Orders pass between us and a partner, another organisation to which some of our groups are disclosed.
//
// Our order to such a group lists the partner among those who must confirm it. A partner can't confirm by itself, so it
// is entered like a radio on a net, which a dispatcher ticks off. A partner's own order to the group stands until the
// partner calls it off, or can no longer do so.

// PartnerNet begins the name of the radio net that stands for a partner or its device.
const PartnerNet = "partner/"

// partnersOrdered returns a line of the order's list for each partner that may read an order to these groups.
func partnersOrdered(r kv.Source, groups []fusion.Number, exercise string, now Millis) (list []RollEntry) {
	isOrdered := func(n fusion.Number) bool { return slices.Contains(groups, n) }
	for _, d := range kv.List[Disclosure](r, tDisclosure.Key()) {
		reads := d.InForce(now) && d.Has(DisclosedMessages) && (exercise == "" || d.Exercises)
		if !reads || !slices.ContainsFunc(d.Groups, isOrdered) {
			continue
		}
		p, _ := kv.Get[Partner](r, tPartner.OfID(d.Partner))
		e := RollEntry{Unit: p.Unit, Name: p.Name, Net: PartnerNet + p.ID.String(), State: RollWaiting, Absent: true}
		if !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	return list
}

// PartnersOrdered returns the entries of the partners that belong on the list of an order to some groups.
func (v *View) PartnersOrdered(groups []fusion.Number, exercise string, now Millis) ([]RollEntry, error) {
	return kv.Ask(v.r, func(r kv.Source) []RollEntry { return partnersOrdered(r, groups, exercise, now) })
}

// deviceReads reports whether an order is disclosed to the partner of a device's unit. In doubt it isn't.
func (v *View) deviceReads(unit fusion.Number, order Message) bool {
	devices, _ := v.TAKDevices()
	readers, _ := v.PartnersOrdered(order.To, order.Exercise, order.At)
	return slices.ContainsFunc(devices, func(d TAKDevice) bool {
		isItsPartner := func(e RollEntry) bool { return e.Net == PartnerNet+d.Partner.String() }
		return d.Unit == unit && slices.ContainsFunc(readers, isItsPartner)
	})
}

// IsPartners reports whether an entry stands for a partner or its device, which only a dispatcher ticks off.
func (e RollEntry) IsPartners() bool { return strings.HasPrefix(e.Net, PartnerNet) }

// partnersOrdersSince lists the partners' orders to a group that have come since a time, and aren't called off.
func partnersOrdersSince(r kv.Source, group fusion.Number, since Millis) (orders []Message) {
	for _, m := range heededSince(r, group, since) {
		if m.IsPartnersOrder() {
			orders = append(orders, m)
		}
		orders = slices.DeleteFunc(orders, func(order Message) bool { return order.ID == m.CallsOff })
	}
	return orders
}

// lastingPartnersOrders lists the real orders to some groups whose call-off can still come, since the disclosure by
// which they came is in force.
func lastingPartnersOrders(r kv.Source, groups []fusion.Number, now Millis) (orders []Message) {
	for _, d := range openDisclosures(r) {
		for _, g := range d.Groups {
			if !d.Write || !d.InForce(now) || !slices.Contains(groups, g) {
				continue
			}
			p, _ := kv.Get[Partner](r, tPartner.OfID(d.Partner))
			isOther := func(m Message) bool { return m.From != p.Unit || m.Exercise != "" }
			orders = append(orders, slices.DeleteFunc(partnersOrdersSince(r, g, d.At), isOther)...)
		}
	}
	return orders
}

// LastingPartnersOrders lists the partners' orders to some groups that stand however old they are. Any other order of
// a partner stands for OrderLapsesAfter.
func (v *View) LastingPartnersOrders(groups []fusion.Number, now Millis) ([]Message, error) {
	return kv.Ask(v.r, func(r kv.Source) []Message { return lastingPartnersOrders(r, groups, now) })
}
