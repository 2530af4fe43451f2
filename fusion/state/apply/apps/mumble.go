package apps

import (
	"crypto/sha256"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A Mumble device is one app's log-in for a user. The record keeps only the hash of its secret.

// addMumbleDevice adds a device. An enrolled smartphone has only one device, so a new one replaces the old one.
func addMumbleDevice(c *apply.Change, d state.MumbleDevice) error {
	c.Target = d.User
	if err := state.CheckName("device's name", d.Name); err != nil {
		return err
	}
	u, err := c.User(d.User)
	switch {
	case err != nil:
		return err
	case u.Disabled:
		return refuse.Conflict("user_disabled", "user %s is disabled", d.User)
	case len(d.Hash) != sha256.Size:
		return refuse.Bad("bad_token", "a secret is known by a hash of %d octets", sha256.Size)
	case kv.Has(c, state.MumbleSecretKey(d.Hash)):
		return refuse.Conflict("token_known", "the secret was used before")
	case d.PhoneEnded(c, c.Moment()):
		return refuse.Conflict("phone_revoked", "the phone's enrolment has ended")
	}
	for _, old := range state.MumbleDevicesOf(c, d.User) {
		samePhone := !d.Phone.IsZero() && old.Phone == d.Phone
		if old.PhoneEnded(c, c.Moment()) || samePhone {
			dropMumbleDevice(c, old)
		}
	}
	if n := len(state.MumbleDevicesOf(c, d.User)); n >= state.MaxMumbleDevices {
		return refuse.Conflict("too_many_mumble_devices", "user %s has %d Mumble devices: revoke one first", d.User, n)
	}
	d.ID, d.By, d.At = c.Cmd.ID, c.Cmd.By, c.At()
	c.MadeObject = true
	saveMumbleDevice(c, d)
	return nil
}

// noteMumbleChannel remembers the group whose channel a device has entered.
func noteMumbleChannel(c *apply.Change, x state.MumbleChannel) error {
	if d, there := kv.Get[state.MumbleDevice](c, state.MumbleKey(x.Device)); there {
		d.Channel = x.Group
		c.Save(state.MumbleKey(d.ID), d)
	}
	return nil
}

func saveMumbleDevice(c *apply.Change, d state.MumbleDevice) {
	c.Save(state.MumbleKey(d.ID), d)
	c.Save(state.MumbleSecretKey(d.Hash), d.ID)
	c.Set(state.MumbleUserKey(d.User).ID(d.ID), kv.Present)
	d.Hash = nil
	c.Emit("mumble_device", d.ID.String(), d)
}

func revokeMumbleDevice(c *apply.Change, x state.IDKey) error {
	d, there := kv.Get[state.MumbleDevice](c, state.MumbleKey(x.ID))
	if !there {
		return refuse.Missing("mumble_device_unknown", "there is no such device")
	}
	c.Target = d.User
	dropMumbleDevice(c, d)
	return nil
}

func dropMumbleDevice(c *apply.Change, d state.MumbleDevice) {
	c.Delete(state.MumbleKey(d.ID), state.MumbleUserKey(d.User).ID(d.ID))
	EndMumbleSecret(c, d.Hash)
	c.EmitDeleted("mumble_device", d.ID.String())
	c.LeaveTombstone(d.ID)
}

// maxEndedSecrets limits the secrets that are still known after their device has ended.
const maxEndedSecrets = 10_000

// EndMumbleSecret keeps the hash of a deleted device's secret, so that its app can still call for help. The hashes
// form a ring, in which the newest replaces the oldest.
func EndMumbleSecret(c *apply.Change, hash []byte) {
	if !state.IsUpgraded(c) {
		c.Delete(state.MumbleSecretKey(hash))
		return
	}
	count, _ := kv.Get[uint64](c, table.Mumble.Named("n"))
	place := table.Mumble.Named("e").U64(count % maxEndedSecrets)
	if oldest, there := kv.Get[[]byte](c, place); there {
		c.Delete(state.MumbleSecretKey(oldest))
	}
	c.Save(place, hash)
	c.Save(table.Mumble.Named("n"), count+1)
}

func dropMumbleDevices(c *apply.Change, user string) {
	for _, d := range state.MumbleDevicesOf(c, user) {
		dropMumbleDevice(c, d)
	}
}

// moveMumbleDevices moves a smartphone's devices to its new enrolment, so that its app can still log in.
func moveMumbleDevices(c *apply.Change, old, fresh state.EnrolledPhone) {
	for _, d := range state.MumbleDevicesOf(c, old.User) {
		if d.Phone != old.ID {
			continue
		}
		c.Delete(state.MumbleUserKey(d.User).ID(d.ID))
		d.User, d.Phone = fresh.User, fresh.ID
		saveMumbleDevice(c, d)
	}
}
