package enrolment

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
)

// Devices lists the devices by which a person can be reached.
type Devices struct {
	Handsets  func() map[fusion.Number][]wire.Device
	Presence  *presence.Board
	Connected *gossip.Phones
	Apps      *Apps
	Now       func() time.Time
}

// Of lists a unit's devices of all kinds, and which of them are online.
func (ds *Devices) Of(v *state.View, u state.Unit) ([]wire.Device, error) {
	pages, err1 := ds.pagesOf(v, u.Number)
	equipment, err2 := equipmentOf(v, u)
	seen, err3 := v.SeenOf(u.Number)
	contact, err4 := v.Contact(u.Number)
	if err := cmp.Or(err1, err2, err3, err4); err != nil {
		return nil, err
	}
	list := slices.Concat(pages, equipment, ds.Handsets()[u.Number])
	for _, r := range contact.Radios {
		d := wire.Device{Kind: "radio", Label: string(r)}
		if system, number := r.Parts(); system == state.BeidouSystem {
			d = wire.Device{Kind: "beidou", Label: number}
		}
		if !slices.Contains(list, d) {
			list = append(list, d)
		}
	}
	now := ds.Presence.Of(u.Number)
	// A radio, or a handset in another node's configuration, is known only by having been heard.
	for _, kind := range slices.Concat(now.Ways, []string{now.Via, seen.Via}) {
		heard := kind == "radio" || presence.IsHandset(kind)
		if heard && !slices.ContainsFunc(list, func(d wire.Device) bool { return d.Kind == kind }) {
			list = append(list, wire.Device{Kind: kind})
		}
	}
	for i, d := range list {
		if d.Kind != presence.Mobile {
			list[i].Online = slices.Contains(now.Ways, d.Kind)
		}
	}
	list, err1 = ds.Apps.withMumble(v, u.Number, list)
	list, err2 = ds.Apps.withTAK(v, u.Number, list)
	return list, cmp.Or(err1, err2)
}

// pagesOf lists a unit's console, if somebody can log in as it, and its enrolled phones.
func (ds *Devices) pagesOf(v *state.View, unit fusion.Number) (list []wire.Device, _ error) {
	users, err := v.UsersOf(unit)
	hasConsole := ds.Presence.There(unit, "console")
	for _, user := range dispatch.Filter(users, func(u state.User) bool { return !u.Disabled }) {
		phones, err := v.PhonesOf(user.Name)
		if err != nil {
			return nil, err
		}
		_, noPassword := v.UserSecret(user.Name) // a user that was made for a phone has none
		hasConsole = hasConsole || noPassword == nil
		for _, p := range phones {
			if p.Ended(state.MillisOf(ds.Now())) == 0 {
				list = append(list, ds.deviceOfPhone(p))
			}
		}
	}
	if hasConsole {
		list = slices.Insert(list, 0, wire.Device{Kind: "console"})
	}
	return list, err
}

func (ds *Devices) deviceOfPhone(p state.EnrolledPhone) wire.Device {
	now := ds.Connected.Of(p.ID)
	d := wire.Device{Kind: presence.Mobile, Label: p.Name, Online: now.Connections > 0}
	if b := now.Battery; b.At != 0 {
		d.Battery, d.Charging, d.BatteryAt = &b.Percent, b.Charging, state.Millis(b.At)
	}
	return d
}

// equipmentOf lists a unit's extension and its field terminal.
func equipmentOf(v *state.View, u state.Unit) (list []wire.Device, _ error) {
	if e, err := v.Extension(u.Number); err == nil {
		list = append(list, wire.Device{Kind: "phone", Label: e.Username})
	} else if fusion.FaultOf(err) != fusion.NotFound {
		return nil, err
	}
	hasTerminal, err := v.HasTerminal(u)
	if hasTerminal {
		list = append(list, wire.Device{Kind: "terminal"})
	}
	return list, err
}
