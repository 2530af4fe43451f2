package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// PhoneSubscription is where a phone gets push messages (RFC 8030). It is in no event, since whoever knows it can
// send some.
type PhoneSubscription struct {
	Phone    fusion.ID `json:"phone"`
	Endpoint string    `json:"endpoint"` // empty: none any more
	Key      []byte    `json:"key"`      // P-256, public
	Auth     []byte    `json:"auth"`
}

// Sizes of a subscription's fields, in octets.
const (
	maxPushEndpoint = 1024
	pushKeySize     = 65 // an uncompressed P-256 point
	pushAuthSize    = 16
)

func phonePushKey(id fusion.ID) kv.Key { return tPhone.Named("w").ID(id) }

func (c *change) subscribePhone(x PhoneSubscription) error {
	if p, there := kv.Get[EnrolledPhone](c, phoneKey(x.Phone)); !there || p.Ended(c.at()) != 0 {
		return missing("phone_unknown", "there is no such phone")
	}
	if x.Endpoint == "" {
		c.Delete(phonePushKey(x.Phone))
		return nil
	}
	if len(x.Endpoint) > maxPushEndpoint || !printable(x.Endpoint, maxPushEndpoint) ||
		len(x.Key) != pushKeySize || len(x.Auth) != pushAuthSize {
		return bad("bad_push_address", "a subscription has an address of at most 1024 octets and two keys")
	}
	c.Save(phonePushKey(x.Phone), x)
	return nil
}

// activeUnitOf returns the unit of a phone's user, or 0 if the phone, the user or the unit is no longer valid.
func activeUnitOf(r kv.Source, p EnrolledPhone, now Millis) fusion.Number {
	u, _ := kv.Get[User](r, tUser.Named(p.User))
	unit, there := kv.Get[Unit](r, tUnit.Of(u.Unit))
	if p.Ended(now) != 0 || u.Disabled || !there || unit.Revoked {
		return 0
	}
	return u.Unit
}

// PhoneUnits returns the units whose users have a valid phone.
func (v *View) PhoneUnits(now Millis) (map[fusion.Number]bool, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Number]bool {
		out := make(map[fusion.Number]bool)
		for _, p := range kv.List[EnrolledPhone](r, tPhone.Named(phoneTag)) {
			if n := activeUnitOf(r, p, now); n != 0 {
				out[n] = true
			}
		}
		return out
	})
}

// PhoneSubscriptions lists where the valid phones of a unit get push messages.
func (v *View) PhoneSubscriptions(unit fusion.Number, now Millis) ([]PhoneSubscription, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []PhoneSubscription) {
		for _, p := range kv.List[EnrolledPhone](r, tPhone.Named(phoneTag)) {
			if s, there := kv.Get[PhoneSubscription](r, phonePushKey(p.ID)); there && activeUnitOf(r, p, now) == unit {
				out = append(out, s)
			}
		}
		return out
	})
}
