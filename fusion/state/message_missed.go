package state

import (
	"maps"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Only somebody with an account can be shown a message. This file says which devices a unit has, and which recipients
// at other sites have missed a message for that reason.

// Devices is the set of device kinds by which a unit can be reached.
type Devices uint8

// The kinds of device. Only an account shows messages.
const (
	HasAccount Devices = 1 << iota
	HasRadio           // the unit is a gateway's channel, or is or has a field terminal
	HasExtension
	HasMobile
)

// Has reports whether the set includes a kind of device.
func (d Devices) Has(device Devices) bool { return d&device != 0 }

// DevicesOf returns the kinds of device that a unit has.
func DevicesOf(r kv.Source, u Unit) (d Devices) {
	if len(kv.Keys(r, table.UserOfUnit.Of(u.Number), 1)) > 0 {
		d |= HasAccount
	}
	if u.Kind == GatewayUnit || HasTerminal(r, u) {
		d |= HasRadio
	}
	if kv.Has(r, table.Extension.Of(u.Number)) {
		d |= HasExtension
	}
	x, _ := kv.Get[Contact](r, table.Contact.Of(u.Number))
	if len(x.Mobiles) > 0 {
		d |= HasMobile
	}
	if len(x.Radios) > 0 {
		d |= HasRadio
	}
	return d
}

// HasTerminal reports whether a unit is a field terminal, or a person for whom one is enrolled.
func HasTerminal(r kv.Source, u Unit) bool {
	if u.Kind == TerminalUnit || !u.Number.Valid() {
		return u.Kind == TerminalUnit
	}
	p, _ := kv.Get[Peer](r, table.Peer.OfSite(u.Number.Terminal()))
	return p.Enrolled()
}

// HasTerminal reports whether a unit is a field terminal, or has one.
func (v *View) HasTerminal(u Unit) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return HasTerminal(r, u) })
}

// Devices returns the devices of one of this site's units.
func (v *View) Devices(u Unit) (Devices, error) {
	return kv.Ask(v.r, func(r kv.Source) Devices { return DevicesOf(r, u) })
}

// Missed lists the people to whom their own site can't show a message, with the devices that they have.
type Missed map[fusion.Number]Devices

// Missed returns the people at other sites who aren't shown one of our messages, as far as those sites have said.
func (v *View) Missed(message fusion.ID) (Missed, error) {
	return kv.Ask(v.r, func(r kv.Source) Missed {
		all := Missed{}
		for _, some := range kv.List[Missed](r, table.Missed.OfID(message)) {
			maps.Copy(all, some)
		}
		return all
	})
}
