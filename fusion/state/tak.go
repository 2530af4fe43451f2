package state

import (
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// takSubject declares the devices that speak Cursor on Target.
func takSubject() subject {
	return subject{
		commands: commands{
			command.TAKAdd: onCommand[TAKDevice]{run: (*change).addTAKDevice, audit: "tak.add"},
			command.TAKDraw: onCommand[TAKDrawing]{
				run: (*change).drawByTAK, audit: "tak.draw", usesNew: TAKDrawing.usesNew, class: Holdable,
			},
			command.TAKTell: onCommand[ToldDrawing]{run: (*change).noteToldDrawing, class: FollowUp},
			command.TAKShow: onCommand[TAKItemsChange]{
				run: (*change).changeTAKItems, class: FollowUp,
			},
			command.TAKRevoke: onCommand[IDKey]{
				run: (*change).revokeTAKDevice, audit: "tak.revoke", reserve: reserveShare,
			},
		},
		events: events{"tak_device": eventOf[TAKDevice]},
	}
}

// TAKDevice is an app or a program whose certificate names this ID. It belongs to a user or a partner, or is a feed.
// Apply sets ID, Unit, By and At.
type TAKDevice struct {
	ID      fusion.ID     `json:"id"`
	Name    string        `json:"name"`             // the device's name
	User    string        `json:"user,omitempty"`   // the user that it belongs to
	Partner fusion.ID     `json:"partner,omitzero"` // the partner that it belongs to
	Feed    bool          `json:"feed,omitempty"`   // it reports what others track, such as aircraft, and sees nothing
	Unit    fusion.Number `json:"unit,omitempty"`   // a partner's device is a unit of its own
	By      string        `json:"by"`               // the user who added it
	At      Millis        `json:"at"`               // when it was added

	Drawings []fusion.ID   `json:"-" cbor:"drawings,omitempty"` // the annotations that it has made
	Sent     []SentDrawing `json:"-" cbor:"sent,omitempty"`     // those of them that it has sent to groups
	Added    []GroupSince  `json:"-" cbor:"added,omitempty"`    // a partner's device's groups; some may have ended
	// Originals keeps its repetitions from undoing what dispatchers have corrected.
	Originals []OriginalDrawing `json:"-" cbor:"originals,omitempty"`
	// Hash is the SHA-256 of the secret with which a partner's device logs in by Mumble.
	Hash []byte `json:"-" cbor:"hash,omitempty"`
}

// Limits of TAK devices.
const (
	MaxTAKDevices = 2000
	MaxTAKFeeds   = 8
)

func (c *change) addTAKDevice(x TAKDevice) error {
	d := TAKDevice{ID: c.cmd.ID, Name: x.Name, User: x.User, Partner: x.Partner, Feed: x.Feed, By: c.cmd.By, At: c.at()}
	c.target = d.Name
	if err := c.checkTAKDevice(d); err != nil {
		return err
	}
	c.detail = d.User
	if !d.Partner.IsZero() {
		p, err := c.partner(d.Partner)
		if err != nil {
			return err
		}
		if p.Kind != PartnerAccount {
			return bad("bad_tak_device", "a partner's site has its own devices")
		}
		d.Unit = c.highestFreeNumber()
		name := fusion.Shorten(p.Name, MaxName/2) + " " + fusion.Shorten(d.Name, MaxName/2-1)
		if err := c.storeUnit(Unit{Number: d.Unit, Name: name, Kind: GatewayUnit, Org: PartnerOrg}); err != nil {
			return err
		}
		if len(x.Hash) == sha256.Size && !kv.Has(c, mumbleSecretKey(x.Hash)) {
			d.Hash = x.Hash
			c.Save(mumbleSecretKey(d.Hash), d.ID)
		}
		c.detail = p.Name
	}
	c.target, c.madeObject = d.Name, true
	c.Save(tTAK.OfID(d.ID), d)
	d.Hash = nil
	c.emit("tak_device", d.ID.String(), d)
	return nil
}

func (c *change) checkTAKDevice(d TAKDevice) error {
	hasUser, hasPartner := d.User != "", !d.Partner.IsZero()
	if (hasUser && hasPartner) || d.Feed == (hasUser || hasPartner) {
		return bad("bad_tak_device", "a device belongs to a user or to a partner, or is a feed")
	}
	if hasUser {
		if u, err := c.user(d.User); err != nil {
			return err
		} else if u.Disabled {
			return conflict("user_disabled", "user %s is disabled", d.User)
		}
	}
	all := kv.List[TAKDevice](c, tTAK.Key())
	total := len(all)
	siblings := slices.DeleteFunc(all, func(o TAKDevice) bool { return o.User != d.User || o.Partner != d.Partner })
	switch {
	case total >= MaxTAKDevices, d.Feed && len(siblings) >= MaxTAKFeeds:
		return conflict("too_many_tak_devices", "a site has at most %d devices and %d feeds", MaxTAKDevices, MaxTAKFeeds)
	case slices.ContainsFunc(siblings, func(o TAKDevice) bool { return o.Name == d.Name }):
		return conflict("tak_name_taken", "its owner has another device of this name")
	}
	return checkName("device's name", d.Name)
}

func (c *change) takDevice(id fusion.ID) (TAKDevice, error) {
	d, there := kv.Get[TAKDevice](c, tTAK.OfID(id))
	if !there {
		return d, missing("tak_device_unknown", "there is no such device")
	}
	return d, nil
}

func (c *change) revokeTAKDevice(k IDKey) error {
	d, err := c.takDevice(k.ID)
	if err == nil {
		c.dropTAKDevice(d)
		c.target = d.Name
	}
	return err
}

// dropTAKDevice keeps a device's unit, revoked, so that its messages and its track keep their name.
func (c *change) dropTAKDevice(d TAKDevice) {
	if u, there := kv.Get[Unit](c, tUnit.Of(d.Unit)); there && u.Org == PartnerOrg {
		target := c.target
		u.Revoked = true
		_ = c.storeUnit(u) // a revocation must not fail, and without its device nothing speaks for the unit
		c.placeOpenAlerts(u.Number)
		c.dropFix(u.Number)
		c.target = target
	}
	if d.Hash != nil {
		c.endMumbleSecret(d.Hash)
	}
	c.keepAsFormer(d)
	c.Delete(tTAK.OfID(d.ID), toldDrawingsKey(d.ID), takItemsKey(d.ID))
	c.emitDeleted("tak_device", d.ID.String())
	c.leaveTombstone(d.ID)
}

func (c *change) dropTAKDevices(ends func(TAKDevice) bool) {
	for _, d := range kv.List[TAKDevice](c, tTAK.Key()) {
		if ends(d) {
			c.dropTAKDevice(d)
		}
	}
}

// TAKDevices lists all devices.
func (v *View) TAKDevices() ([]TAKDevice, error) { return all[TAKDevice](v, tTAK.Key()) }

// TAKDevice returns a device.
func (v *View) TAKDevice(id fusion.ID) (TAKDevice, error) {
	return one[TAKDevice](v, tTAK.OfID(id), "tak_device_unknown", "device")
}

func formerDevicesKey() kv.Key { return tAnnotation.Named("d") }

// keepAsFormer lets an ending device's drawings stay with their groups, and its alert with its own team. It forgets
// the former devices of which nothing is left.
func (c *change) keepAsFormer(d TAKDevice) {
	alerts := openAlerts(c)
	isShown := func(sent SentDrawing) bool {
		stored, _ := kv.Get[storedAnnotation](c, annotationKey(sent.Annotation))
		return stored.Latest.Annotation.shown()
	}
	leavesSomething := func(d TAKDevice) bool {
		return slices.ContainsFunc(d.Sent, isShown) ||
			slices.ContainsFunc(alerts, func(a Alert) bool { return a.Unit == d.Unit })
	}
	for _, former := range kv.List[TAKDevice](c, formerDevicesKey()) {
		if !leavesSomething(former) {
			c.Delete(formerDevicesKey().ID(former.ID))
		}
	}
	if u, _ := kv.Get[Unit](c, tUnit.Of(d.Unit)); leavesSomething(d) {
		c.Save(formerDevicesKey().ID(d.ID),
			TAKDevice{ID: d.ID, Name: u.Name, Partner: d.Partner, Unit: d.Unit, Sent: d.Sent, Originals: d.Originals})
	}
}

// FormerTAKDevices lists the ended devices that have left drawings or an alert. Each has the name of its unit.
func (v *View) FormerTAKDevices() ([]TAKDevice, error) { return all[TAKDevice](v, formerDevicesKey()) }

// TAKItem is an alert or a drawing that a device was sent. ATAK keeps it until it is told to delete it, so any node
// must be able to do that.
type TAKItem struct {
	UID  string `json:"uid"`
	Type string `json:"type"`           // of its event
	Zone bool   `json:"zone,omitempty"` // it is a danger zone
}

// TAKItemsChange changes the list of a device's items.
type TAKItemsChange struct {
	Device  fusion.ID `json:"device"`
	Sent    []TAKItem `json:"sent,omitempty"`
	Deleted []string  `json:"deleted,omitempty"` // uids
}

// Limits of a device's items. The oldest are forgotten.
const (
	MaxTAKItemsChanged = 500
	maxTAKItems        = 2 * MaxAnnotations
)

func takItemsKey(device fusion.ID) kv.Key { return tAnnotation.Named("s").ID(device) }

func (c *change) changeTAKItems(x TAKItemsChange) error {
	if _, err := c.takDevice(x.Device); err != nil {
		return err
	}
	if len(x.Sent) > MaxTAKItemsChanged || len(x.Deleted) > MaxTAKItemsChanged {
		return bad("bad_tak_items", "at most %d items are changed at once", MaxTAKItemsChanged)
	}
	changed := make(map[string]bool)
	for _, uid := range x.Deleted {
		changed[uid] = true
	}
	for _, item := range x.Sent {
		if len(item.UID)+len(item.Type) > 2*MaxName {
			return bad("bad_tak_items", "an item's uid is too long")
		}
		changed[item.UID] = true
	}
	items, _ := kv.Get[[]TAKItem](c, takItemsKey(x.Device))
	items = append(slices.DeleteFunc(slices.Clone(items), func(old TAKItem) bool { return changed[old.UID] }), x.Sent...)
	c.Save(takItemsKey(x.Device), items[max(0, len(items)-maxTAKItems):])
	return nil
}

// TAKItems lists the items that a device may have.
func (v *View) TAKItems(device fusion.ID) ([]TAKItem, error) {
	items, _, err := kv.Find[[]TAKItem](v.r, takItemsKey(device))
	return items, err
}
