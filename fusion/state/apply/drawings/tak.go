package drawings

import (
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/apply/apps"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file adds and revokes TAK devices: map apps such as ATAK, and programs that speak their protocol. A device
// belongs to a user or to a partner, or is a feed, which only reports what others track, such as aircraft.

// addTAKDevice adds a device. A partner's device has no user, so it gets a unit of its own.
func addTAKDevice(c *apply.Change, x state.TAKDevice) error {
	d := state.TAKDevice{ID: c.Cmd.ID, Name: x.Name, User: x.User, Partner: x.Partner, Feed: x.Feed, By: c.Cmd.By, At: c.At()}
	c.Target = d.Name
	if err := checkTAKDevice(c, d); err != nil {
		return err
	}
	c.Detail = d.User
	if !d.Partner.IsZero() {
		p, err := c.Partner(d.Partner)
		if err != nil {
			return err
		}
		if p.Kind != state.PartnerAccount {
			return refuse.Bad("bad_tak_device", "a partner's site has its own devices")
		}
		d.Unit = c.HighestFreeNumber()
		name := fusion.Shorten(p.Name, state.MaxName/2) + " " + fusion.Shorten(d.Name, state.MaxName/2-1)
		if err := c.StoreUnit(state.Unit{Number: d.Unit, Name: name, Kind: state.GatewayUnit,
			Org: state.PartnerOrg}); err != nil {
			return err
		}
		// The device may also get a secret, with which it logs in to Mumble.
		if len(x.Hash) == sha256.Size && !kv.Has(c, state.MumbleSecretKey(x.Hash)) {
			d.Hash = x.Hash
			c.Save(state.MumbleSecretKey(d.Hash), d.ID)
		}
		c.Detail = p.Name
	}
	c.Target, c.MadeObject = d.Name, true
	c.Save(table.TAK.OfID(d.ID), d)
	d.Hash = nil
	c.Emit("tak_device", d.ID.String(), d)
	return nil
}

func checkTAKDevice(c *apply.Change, d state.TAKDevice) error {
	hasUser, hasPartner := d.User != "", !d.Partner.IsZero()
	hasOwner := hasUser || hasPartner
	if (hasUser && hasPartner) || (d.Feed && hasOwner) || (!d.Feed && !hasOwner) {
		return refuse.Bad("bad_tak_device", "a device belongs to a user or to a partner, or is a feed")
	}
	if hasUser {
		if u, err := c.User(d.User); err != nil {
			return err
		} else if u.Disabled {
			return refuse.Conflict("user_disabled", "user %s is disabled", d.User)
		}
	}
	all := kv.List[state.TAKDevice](c, table.TAK.Key())
	total := len(all)
	siblings := slices.DeleteFunc(all, func(o state.TAKDevice) bool { return o.User != d.User || o.Partner != d.Partner })
	switch {
	case total >= state.MaxTAKDevices, d.Feed && len(siblings) >= state.MaxTAKFeeds:
		return refuse.Conflict("too_many_tak_devices", "a site has at most %d devices and %d feeds",
			state.MaxTAKDevices, state.MaxTAKFeeds)
	case slices.ContainsFunc(siblings, func(o state.TAKDevice) bool { return o.Name == d.Name }):
		return refuse.Conflict("tak_name_taken", "its owner has another device of this name")
	}
	return state.CheckName("device's name", d.Name)
}

func takDevice(c *apply.Change, id fusion.ID) (state.TAKDevice, error) {
	d, there := kv.Get[state.TAKDevice](c, table.TAK.OfID(id))
	if !there {
		return d, refuse.Missing("tak_device_unknown", "there is no such device")
	}
	return d, nil
}

func revokeTAKDevice(c *apply.Change, k state.IDKey) error {
	d, err := takDevice(c, k.ID)
	if err == nil {
		dropTAKDevice(c, d)
		c.Target = d.Name
	}
	return err
}

// dropTAKDevice deletes a device. Its unit stays, revoked, so that its messages and its track keep their name.
func dropTAKDevice(c *apply.Change, d state.TAKDevice) {
	if u, there := kv.Get[state.Unit](c, table.Unit.Of(d.Unit)); there && u.Org == state.PartnerOrg {
		target := c.Target
		u.Revoked = true
		_ = c.StoreUnit(u) // a revocation must not fail, and without its device nothing speaks for the unit
		c.PlaceOpenAlerts(u.Number)
		c.DropFix(u.Number)
		c.Target = target
	}
	if d.Hash != nil {
		apps.EndMumbleSecret(c, d.Hash)
	}
	keepAsFormer(c, d)
	c.Delete(table.TAK.OfID(d.ID), state.ToldDrawingsKey(d.ID), state.TAKItemsKey(d.ID))
	c.EmitDeleted("tak_device", d.ID.String())
	c.LeaveTombstone(d.ID)
}

// DropTAKDevices deletes the devices for which ends returns true.
func DropTAKDevices(c *apply.Change, ends func(state.TAKDevice) bool) {
	for _, d := range kv.List[state.TAKDevice](c, table.TAK.Key()) {
		if ends(d) {
			dropTAKDevice(c, d)
		}
	}
}

// keepAsFormer remembers a deleted device while it has a drawing on the map or an open alert, so that the same
// people go on seeing those. It forgets the former devices that have neither.
func keepAsFormer(c *apply.Change, d state.TAKDevice) {
	alerts := state.OpenAlerts(c)
	isShown := func(sent state.SentDrawing) bool {
		stored, _ := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(sent.Annotation))
		return stored.Latest.Annotation.Shown()
	}
	leavesSomething := func(d state.TAKDevice) bool {
		return slices.ContainsFunc(d.Sent, isShown) ||
			slices.ContainsFunc(alerts, func(a state.Alert) bool { return a.Unit == d.Unit })
	}
	for _, former := range kv.List[state.TAKDevice](c, state.FormerDevicesKey()) {
		if !leavesSomething(former) {
			c.Delete(state.FormerDevicesKey().ID(former.ID))
		}
	}
	if u, _ := kv.Get[state.Unit](c, table.Unit.Of(d.Unit)); leavesSomething(d) {
		c.Save(state.FormerDevicesKey().ID(d.ID),
			state.TAKDevice{ID: d.ID, Name: u.Name, Partner: d.Partner, Unit: d.Unit, Sent: d.Sent, Originals: d.Originals})
	}
}

// maxTAKItems limits the items that are remembered for a device. The oldest are forgotten.
const maxTAKItems = 2 * state.MaxAnnotations

// changeTAKItems notes which items (alerts and drawings) a device was sent, so that any node can later tell the
// device to delete them.
func changeTAKItems(c *apply.Change, x state.TAKItemsChange) error {
	if _, err := takDevice(c, x.Device); err != nil {
		return err
	}
	if len(x.Sent) > state.MaxTAKItemsChanged || len(x.Deleted) > state.MaxTAKItemsChanged {
		return refuse.Bad("bad_tak_items", "at most %d items are changed at once", state.MaxTAKItemsChanged)
	}
	changed := make(map[string]bool)
	for _, uid := range x.Deleted {
		changed[uid] = true
	}
	for _, item := range x.Sent {
		if len(item.UID)+len(item.Type) > 2*state.MaxName {
			return refuse.Bad("bad_tak_items", "an item's uid is too long")
		}
		changed[item.UID] = true
	}
	items, _ := kv.Get[[]state.TAKItem](c, state.TAKItemsKey(x.Device))
	items = append(slices.DeleteFunc(slices.Clone(items), func(old state.TAKItem) bool { return changed[old.UID] }),
		x.Sent...)
	c.Save(state.TAKItemsKey(x.Device), items[max(0, len(items)-maxTAKItems):])
	return nil
}

// dropTAKDevicesOf ends a user's TAK apps.
func dropTAKDevicesOf(c *apply.Change, user string) {
	DropTAKDevices(c, func(d state.TAKDevice) bool { return d.User == user })
}
