package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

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

// MumbleChannel notes the group that a device's push-to-talk key talks in, so that any node can put it there again.
type MumbleChannel struct {
	Device fusion.ID     `json:"device"`
	Group  fusion.Number `json:"group"`
}

// MaxMumbleDevices limits the devices of one user.
const MaxMumbleDevices = 16

// PhoneEnded reports whether the device came from an enrolled phone that has ended, or changed its user.
func (d MumbleDevice) PhoneEnded(r kv.Source, now Moment) bool {
	if d.Phone.IsZero() {
		return false
	}
	p, there := kv.Get[EnrolledPhone](r, PhoneKey(d.Phone))
	return !there || p.User != d.User || p.Ended(now.AsOf(p.At)) != 0
}

// MumbleDevicesOf lists all of a user's devices, including those whose phone has ended.
func MumbleDevicesOf(r kv.Source, user string) (list []MumbleDevice) {
	for _, k := range kv.Keys(r, MumbleUserKey(user), kv.NoLimit) {
		d, _ := kv.Get[MumbleDevice](r, MumbleKey(k.LastID()))
		list = append(list, d)
	}
	return list
}

// MumbleDevicesOf lists a user's devices, without those whose phone has ended.
func (v *View) MumbleDevicesOf(user string, now Millis) ([]MumbleDevice, error) {
	return kv.Ask(v.r, func(r kv.Source) []MumbleDevice {
		hasEnded := func(d MumbleDevice) bool { return d.PhoneEnded(r, v.moment(now)) }
		return slices.DeleteFunc(MumbleDevicesOf(r, user), hasEnded)
	})
}

// MumbleDevices lists all devices.
func (v *View) MumbleDevices() ([]MumbleDevice, error) {
	return all[MumbleDevice](v, table.Mumble.Named("d"))
}

// MumbleDevice returns a device, unless its phone has ended.
func (v *View) MumbleDevice(id fusion.ID, now Millis) (MumbleDevice, error) {
	d, err := one[MumbleDevice](v, MumbleKey(id), "mumble_device_unknown", "device")
	if err != nil {
		return d, err
	}
	ended, err := kv.Ask(v.r, func(r kv.Source) bool { return d.PhoneEnded(r, v.moment(now)) })
	if err == nil && ended {
		err = refuse.Missing("mumble_device_unknown", "the device has ended with its phone")
	}
	return d, err
}

// MumbleDeviceID returns the ID of the device whose secret has this hash. It may be a partner's TAKDevice, and it
// may have ended.
func (v *View) MumbleDeviceID(hash []byte) (fusion.ID, error) {
	return one[fusion.ID](v, MumbleSecretKey(hash), "mumble_device_unknown", "device")
}

func MumbleKey(id fusion.ID) kv.Key      { return table.Mumble.Named("d").ID(id) }
func MumbleSecretKey(hash []byte) kv.Key { return table.Mumble.Named("s").Text(string(hash)) }
func MumbleUserKey(user string) kv.Key   { return table.Mumble.Named("u").Text(user + "/") }
