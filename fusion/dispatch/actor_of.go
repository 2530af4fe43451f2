package dispatch

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// ErrDisabled refuses a disabled user, or a revoked unit.
var ErrDisabled = fusion.E(fusion.NotAllowed, "user_disabled", "this user is disabled")

// ForUser returns a user who acts without a session, with the rights of their roles and their position.
func ForUser(v *state.View, name string) (*Actor, error) {
	a, err := enabledUser(v, name)
	if err != nil {
		return nil, err
	}
	a.Rights = identity.RightsOf(a.User.Roles)
	a.Position, err = PositionOf(v, name)
	return a, err
}

// ErrKeyEnded refuses work that a program has started with an API key that is revoked or expired by now.
var ErrKeyEnded = fusion.E(fusion.NotAllowed, "key_ended", "the API key that started this is no longer valid")

// ForKey is ForUser for a program. It has only the rights of its key, and takes no position.
func ForKey(v *state.View, key fusion.ID, now state.Millis) (*Actor, error) {
	k, err := v.ProgramKeyByID(key)
	switch {
	case err != nil && fusion.FaultOf(err) != fusion.NotFound:
		return nil, err
	case err != nil, k.Expires != 0 && k.Expires <= now:
		return nil, ErrKeyEnded
	}
	a, err := enabledUser(v, k.User)
	if err != nil {
		return nil, err
	}
	a.ByKey, a.Key, a.Rights = true, key, identity.RightsOf(a.User.Roles).Only(k.Rights)
	return a, nil
}

// ForDevice returns a user's device. Like an enrolled phone, it has none of the user's rights, its writes are
// limited, and its repeated calls for help make one alert. The device's ID must not be zero.
func ForDevice(v *state.View, user string, device fusion.ID, address string) (*Actor, error) {
	a, err := enabledUser(v, user)
	if err != nil {
		return nil, err
	}
	a.Phone, a.Address = device, address
	return a, nil
}

// ForUnit is ForDevice for a unit without a user, such as a radio or a handset. The record and the audit name
// by as the author, which must not be the name of a user: the unit would see what that user has written.
func ForUnit(v *state.View, unit fusion.Number, by string, device fusion.ID, address string) (*Actor, error) {
	u, err := v.Unit(unit)
	switch {
	case err != nil:
		return nil, err
	case u.Revoked:
		return nil, ErrDisabled
	}
	return &Actor{User: state.User{Name: by}, Unit: u, Phone: device, Address: address}, nil
}

func enabledUser(v *state.View, name string) (*Actor, error) {
	u, unit, err := AccountOf(v, name)
	switch {
	case err != nil:
		return nil, err
	case u.Disabled || unit.Revoked:
		return nil, ErrDisabled
	}
	return &Actor{User: u, Unit: unit}, nil
}

// AccountOf reads a user and its unit.
func AccountOf(v *state.View, name string) (u state.User, unit state.Unit, err error) {
	if u, err = v.User(name); err == nil {
		unit, err = v.Unit(u.Unit)
	}
	return u, unit, err
}

// PositionOf gives the position that a user has taken, or nil.
func PositionOf(v *state.View, user string) (*state.Position, error) {
	positions, err := v.Positions()
	if err != nil {
		return nil, err
	}
	for _, p := range positions {
		if p.Occupant == user {
			return &p, nil
		}
	}
	return nil, nil
}
