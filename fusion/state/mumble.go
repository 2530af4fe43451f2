package state

import (
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// mumbleSubject declares the devices that log in with a Mumble app.
func mumbleSubject() subject {
	return subject{
		commands: commands{
			command.MumbleAdd:   onCommand[MumbleDevice]{run: (*change).addMumbleDevice, audit: "mumble.add"},
			command.MumbleEnter: onCommand[MumbleChannel]{run: (*change).noteMumbleChannel},
			command.MumbleRevoke: onCommand[IDKey]{
				run: (*change).revokeMumbleDevice, audit: "mumble.revoke", reserve: reserveShare,
			},
		},
		events: events{"mumble_device": eventOf[MumbleDevice]},
	}
}

// MumbleDevice is a Mumble app that logs in as a user, with a secret of its own. Apply sets ID, By and At.
type MumbleDevice struct {
	ID    fusion.ID `json:"id"`
	Name  string    `json:"name"`           // the device's name
	User  string    `json:"user"`           // the user that it logs in as
	Phone fusion.ID `json:"phone,omitzero"` // the enrolled phone that asked for it, and with which it ends
	Hash  []byte    `json:"-" cbor:"hash"`  // SHA-256 of the secret
	By    string    `json:"by"`             // the user who added it
	At    Millis    `json:"at"`             // when it was added

	Channel fusion.Number `json:"channel,omitempty"` // the group that its key last talked in
}

// MumbleChannel notes the group that a device's key talks in, so that any node can put it there again.
type MumbleChannel struct {
	Device fusion.ID     `json:"device"`
	Group  fusion.Number `json:"group"`
}

func (c *change) noteMumbleChannel(x MumbleChannel) error {
	if d, there := kv.Get[MumbleDevice](c, mumbleKey(x.Device)); there {
		d.Channel = x.Group
		c.Save(mumbleKey(d.ID), d)
	}
	return nil
}

// MaxMumbleDevices limits the devices of one user.
const MaxMumbleDevices = 16

func mumbleKey(id fusion.ID) kv.Key      { return tMumble.Named("d").ID(id) }
func mumbleSecretKey(hash []byte) kv.Key { return tMumble.Named("s").Text(string(hash)) }
func mumbleUserKey(user string) kv.Key   { return tMumble.Named("u").Text(user + "/") }

// addMumbleDevice adds a device. A phone has only one, so its new device replaces the last.
func (c *change) addMumbleDevice(d MumbleDevice) error {
	c.target = d.User
	if err := checkName("device's name", d.Name); err != nil {
		return err
	}
	u, err := c.user(d.User)
	switch {
	case err != nil:
		return err
	case u.Disabled:
		return conflict("user_disabled", "user %s is disabled", d.User)
	case len(d.Hash) != sha256.Size:
		return bad("bad_token", "a secret is known by a hash of %d octets", sha256.Size)
	case kv.Has(c, mumbleSecretKey(d.Hash)):
		return conflict("token_known", "the secret was used before")
	case d.phoneEnded(c, c.moment()):
		return conflict("phone_revoked", "the phone's enrolment has ended")
	}
	for _, old := range mumbleDevicesOf(c, d.User) {
		if old.phoneEnded(c, c.moment()) || (!d.Phone.IsZero() && old.Phone == d.Phone) {
			c.dropMumbleDevice(old)
		}
	}
	if n := len(mumbleDevicesOf(c, d.User)); n >= MaxMumbleDevices {
		return conflict("too_many_mumble_devices", "user %s has %d Mumble devices: revoke one first", d.User, n)
	}
	d.ID, d.By, d.At = c.cmd.ID, c.cmd.By, c.at()
	c.madeObject = true
	c.saveMumbleDevice(d)
	return nil
}

func (c *change) saveMumbleDevice(d MumbleDevice) {
	c.Save(mumbleKey(d.ID), d)
	c.Save(mumbleSecretKey(d.Hash), d.ID)
	c.Set(mumbleUserKey(d.User).ID(d.ID), kv.Present)
	d.Hash = nil
	c.emit("mumble_device", d.ID.String(), d)
}

func (d MumbleDevice) phoneEnded(r kv.Source, now moment) bool {
	if d.Phone.IsZero() {
		return false
	}
	p, there := kv.Get[EnrolledPhone](r, phoneKey(d.Phone))
	return !there || p.User != d.User || p.Ended(now.asOf(p.At)) != 0
}

func (c *change) revokeMumbleDevice(x IDKey) error {
	d, there := kv.Get[MumbleDevice](c, mumbleKey(x.ID))
	if !there {
		return missing("mumble_device_unknown", "there is no such device")
	}
	c.target = d.User
	c.dropMumbleDevice(d)
	return nil
}

func (c *change) dropMumbleDevice(d MumbleDevice) {
	c.Delete(mumbleKey(d.ID), mumbleUserKey(d.User).ID(d.ID))
	c.endMumbleSecret(d.Hash)
	c.emitDeleted("mumble_device", d.ID.String())
	c.leaveTombstone(d.ID)
}

// maxEndedSecrets limits the secrets that are still known after their device has ended.
const maxEndedSecrets = 10_000

// endMumbleSecret keeps a secret known without its device, so that its app can still call for help. The oldest one
// makes room.
func (c *change) endMumbleSecret(hash []byte) {
	if !isUpgraded(c) {
		c.Delete(mumbleSecretKey(hash))
		return
	}
	count, _ := kv.Get[uint64](c, tMumble.Named("n"))
	place := tMumble.Named("e").U64(count % maxEndedSecrets)
	if oldest, there := kv.Get[[]byte](c, place); there {
		c.Delete(mumbleSecretKey(oldest))
	}
	c.Save(place, hash)
	c.Save(tMumble.Named("n"), count+1)
}

func (c *change) dropMumbleDevices(user string) {
	for _, d := range mumbleDevicesOf(c, user) {
		c.dropMumbleDevice(d)
	}
}

// moveMumbleDevices keeps a link working when its phone enrols anew.
func (c *change) moveMumbleDevices(old, fresh EnrolledPhone) {
	for _, d := range mumbleDevicesOf(c, old.User) {
		if d.Phone != old.ID {
			continue
		}
		c.Delete(mumbleUserKey(d.User).ID(d.ID))
		d.User, d.Phone = fresh.User, fresh.ID
		c.saveMumbleDevice(d)
	}
}

func mumbleDevicesOf(r kv.Source, user string) (list []MumbleDevice) {
	for _, k := range kv.Keys(r, mumbleUserKey(user), noLimit) {
		d, _ := kv.Get[MumbleDevice](r, mumbleKey(k.LastID()))
		list = append(list, d)
	}
	return list
}

// MumbleDevicesOf lists a user's devices, without those whose phone has ended.
func (v *View) MumbleDevicesOf(user string, now Millis) ([]MumbleDevice, error) {
	return kv.Ask(v.r, func(r kv.Source) []MumbleDevice {
		hasEnded := func(d MumbleDevice) bool { return d.phoneEnded(r, v.moment(now)) }
		return slices.DeleteFunc(mumbleDevicesOf(r, user), hasEnded)
	})
}

// MumbleDevices lists all devices.
func (v *View) MumbleDevices() ([]MumbleDevice, error) {
	return all[MumbleDevice](v, tMumble.Named("d"))
}

// MumbleDevice returns a device, unless its phone has ended.
func (v *View) MumbleDevice(id fusion.ID, now Millis) (MumbleDevice, error) {
	d, err := one[MumbleDevice](v, mumbleKey(id), "mumble_device_unknown", "device")
	if err != nil {
		return d, err
	}
	ended, err := kv.Ask(v.r, func(r kv.Source) bool { return d.phoneEnded(r, v.moment(now)) })
	if err == nil && ended {
		err = missing("mumble_device_unknown", "the device has ended with its phone")
	}
	return d, err
}

// MumbleDeviceID returns the ID of the device whose secret has this hash. It may be a partner's TAKDevice, and it
// may have ended.
func (v *View) MumbleDeviceID(hash []byte) (fusion.ID, error) {
	return one[fusion.ID](v, mumbleSecretKey(hash), "mumble_device_unknown", "device")
}
