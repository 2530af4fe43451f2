package dispatch

import (
	"net/netip"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// Actor is on whose behalf something is done, with the rights that apply at this moment.
type Actor struct {
	User     state.User
	Unit     state.Unit
	Position *state.Position // the position that the user has taken
	Rights   identity.Rights
	Phone    fusion.ID // the enrolled phone, or another device that has a phone's limits; zero at a console
	ByKey    bool      // a program acts, with an API key
	Key      fusion.ID // that key
	Address  string    // for the audit

	Restraint  *fusion.Error // why rights are withheld, or nil
	Separated  bool          // administrators' duties are separated (三员分立)
	Unapproved bool          // a separate administrator who may not hand out access now
	Masked     bool          // reads what others wrote, but not the mobile numbers in it
}

// May reports whether the actor has a right.
func (a *Actor) May(r identity.Right) bool { return a.Rights.Has(r) }

// Need refuses an actor who lacks a right.
func (a *Actor) Need(r identity.Right) error {
	if a.May(r) {
		return nil
	}
	if a.Restraint != nil && identity.RightsOf(a.User.Roles).Has(r) {
		return a.Restraint
	}
	return Lacks(r)
}

// Lacks returns the refusal for a missing right.
func Lacks(r identity.Right) error {
	return fusion.E(fusion.NotAllowed, "right_missing", "you lack the right %s", r)
}

// SeesAll reports whether the actor may see what is said in all groups.
func (a *Actor) SeesAll() bool { return a.May(identity.TalkAnywhere) || a.May(identity.ReplayAll) }

// NeedSeesAll refuses an actor who may not see everything that is said.
func (a *Actor) NeedSeesAll() error {
	if a.SeesAll() {
		return nil
	}
	return Lacks(identity.ReplayAll)
}

// SeesContacts reports whether the actor sees everybody's telephone numbers. The right to replay isn't
// enough.
func (a *Actor) SeesContacts() bool {
	return a.May(identity.TalkAnywhere) || a.May(identity.AdminObjects)
}

// Signs reports whether a request for a sign-off names the actor as a signer. An API key never signs.
func (a *Actor) Signs(x state.Signoff) bool {
	return !a.ByKey && slices.Contains(x.Signers, a.Unit.Number)
}

// IsStaff reports whether the actor sees anything by a right or a position.
func (a *Actor) IsStaff() bool { return len(a.Rights) > 0 || a.Position != nil }

// OnPhone reports whether the actor is an enrolled phone, or a device that counts as one.
func (a *Actor) OnPhone() bool { return !a.Phone.IsZero() }

// PositionNumber returns the actor's position, or 0.
func (a *Actor) PositionNumber() fusion.Number {
	if a.Position == nil {
		return 0
	}
	return a.Position.Number
}

// Person returns the actor's name in a conference.
func (a *Actor) Person() string { return state.Person(a.Unit.Number, a.User.Name) }

// AtSwitchboard returns the actor as the switchboard knows it.
func (a *Actor) AtSwitchboard() switchboard.User {
	return switchboard.User{Name: a.User.Name, Unit: a.Unit.Number, Position: a.PositionNumber()}
}

// Source returns the address range to which the actor's limits apply.
func (a *Actor) Source() string { return SourceOf(a.Address) }

// SourceOf gives the range that one client controls: an IPv4 address itself, or an IPv6 address's /64.
func SourceOf(address string) string {
	a, err := netip.ParseAddr(address)
	if err != nil {
		return address
	}
	return identity.Subscriber(a).String()
}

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
