package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Orders pass between us and a partner, another organisation to which some of our groups are disclosed.
//
// Our order to such a group lists the partner among those who must confirm. A partner can't confirm by itself, so it
// is listed like a radio net, for which a dispatcher confirms. A partner's own order arrives as a message. Our orders
// are stored as RollCalls ("lists"), so that message gets an empty one too, and stands until it is called off.

// PartnerNet begins the name of the radio net that stands for a partner or its device.
const PartnerNet = "partner/"

// PartnerDeviceNet begins the net of one of a partner's devices.
const PartnerDeviceNet = PartnerNet + "device/"

// PartnersOrdered returns a line of the order's list for each partner that may read an order to these groups.
func PartnersOrdered(r kv.Source, groups []fusion.Number, exercise string, now Moment) (list []RollEntry) {
	isOrdered := func(n fusion.Number) bool { return slices.Contains(groups, n) }
	for _, d := range kv.List[Disclosure](r, table.Disclosure.Key()) {
		reads := d.InForce(now.AsOf(d.At)) && d.Has(DisclosedMessages) && (exercise == "" || d.Exercises)
		if !reads || !slices.ContainsFunc(d.Groups, isOrdered) {
			continue
		}
		p, _ := kv.Get[Partner](r, table.Partner.OfID(d.Partner))
		e := RollEntry{Unit: p.Unit, Name: p.Name, Net: PartnerNet + p.ID.String(), State: RollWaiting, Absent: true}
		if !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	return list
}

// PartnersOrdered returns the entries of the partners that belong on the list of an order to some groups.
func (v *View) PartnersOrdered(groups []fusion.Number, exercise string, now Millis) ([]RollEntry, error) {
	return kv.Ask(v.r, func(r kv.Source) []RollEntry { return PartnersOrdered(r, groups, exercise, v.moment(now)) })
}

// deviceReads reports whether an order is disclosed to the partner of a device's unit. After an error it is false.
func (v *View) deviceReads(unit fusion.Number, order Message) bool {
	devices, _ := v.TAKDevices()
	readers, _ := v.PartnersOrdered(order.To, order.Exercise, order.At)
	return slices.ContainsFunc(devices, func(d TAKDevice) bool {
		isItsPartner := func(e RollEntry) bool { return e.Net == PartnerNet+d.Partner.String() }
		return d.Unit == unit && slices.ContainsFunc(readers, isItsPartner)
	})
}

// IsPartners reports whether an entry stands for a partner or its device, for which only a dispatcher can confirm.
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

// lastingPartnersOrders lists the partners' orders to some groups that stand until they are called off, without
// those of exercises. An order that release 0.4 stored has no list; it stands while its disclosure is in force.
func lastingPartnersOrders(r kv.Source, groups []fusion.Number, now Moment) (orders []Message) {
	for _, g := range groups {
		for _, k := range RollCallKeysUnder(r, table.StandingOrder.Of(g)) {
			if m, there := kv.Get[Message](r, table.Message.OfID(kv.IDAt(r, PartnersOrderKey(k.LastID())))); there {
				orders = append(orders, m)
			}
		}
	}
	// Orders without a list are sought among the messages of the groups in which a partner may write.
	for _, d := range OpenDisclosures(r) {
		for _, g := range d.Groups {
			if !d.Write || !d.InForce(now.AsOf(d.At)) || !slices.Contains(groups, g) {
				continue
			}
			p, _ := kv.Get[Partner](r, table.Partner.OfID(d.Partner))
			isOther := func(m Message) bool {
				return m.From != p.Unit || m.Exercise != "" || kv.Has(r, PartnersOrderKey(PartnersListID(m.ID)))
			}
			orders = append(orders, slices.DeleteFunc(partnersOrdersSince(r, g, d.At), isOther)...)
		}
	}
	return orders
}

// LastingPartnersOrders lists the partners' orders to some groups that stand however old they are. Any other order of
// a partner stands for OrderLapsesAfter.
func (v *View) LastingPartnersOrders(groups []fusion.Number, now Millis) ([]Message, error) {
	return kv.Ask(v.r, func(r kv.Source) []Message { return lastingPartnersOrders(r, groups, v.moment(now)) })
}

// PartnersListID returns the ID of the empty list that is stored with a partner's order.
func PartnersListID(message fusion.ID) fusion.ID { return message.Derive("standing") }

// PartnersCallOffID returns the ID of the message that calls a partner's order off. Other sites recognise the
// call-off by this ID.
func PartnersCallOffID(order fusion.ID) fusion.ID { return CallOffID(PartnersListID(order), 0) }

// IsPartners reports whether the list stands for a partner's order, and so has nobody on it.
func (r RollCall) IsPartners() bool { return len(r.Called) == 0 && r.ID == PartnersListID(r.Message) }

// PartnersOrderKey leads from a list to its message, so that nobody has to read the long lists of other orders.
func PartnersOrderKey(list fusion.ID) kv.Key { return table.RollIndex.Named("P").ID(list) }
