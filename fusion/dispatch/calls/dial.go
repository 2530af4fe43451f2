package calls

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// Dialling decides who may call whom.
type Dialling struct {
	Emergency func() emergency.Plan
	Record    state.Record
}

// Placing is a call to be made: to a unit (单呼) or a position, or to outside digits by a trunk.
type Placing struct {
	To     fusion.Number // the unit or position to call
	Digits string        // the outside number to dial
	Trunk  string        // the trunk for Digits
	Group  fusion.Number // joins this group when answered
	Floor  bool          // half-duplex: a key is pressed to talk
	// Notice is the warning or call list that the call is about. A call about a real notice is never marked as
	// part of an exercise.
	Notice fusion.ID
	// Real says that the call is no part of a running exercise, so it isn't marked and may use every trunk.
	// It needs the right talk_anywhere.
	Real bool
	// Video offers H.264 to the called party. It needs the right talk_anywhere, like watching any source.
	Video bool
}

// Digits removes the blanks and dashes of a number such as 138 0013 8000. Other text stays, since an
// exchange may know names.
func (d *Dialling) Digits(typed string) string {
	if d.Emergency().Emergency(typed) != "" { // the switchboard reads these itself
		return typed
	}
	return cmp.Or(input.Telephone(typed), typed)
}

// MayPlace refuses a call that is malformed, or for which the actor lacks a right.
func (d *Dialling) MayPlace(by *dispatch.Actor, p Placing) error {
	switch {
	case (p.To == 0) == (p.Digits == ""): // neither or both
		return fusion.E(fusion.BadRequest, "bad_call", "a call goes to a number or to digits")
	case len(p.Digits) > 32 && state.Radio(p.Digits).Check() != nil:
		return fusion.E(fusion.BadRequest, "bad_call", "at most 32 digits are dialled")
	}
	if p.Digits != "" && d.Emergency().Emergency(p.Digits) == "" { // anybody may dial an emergency number
		if err := by.Need(identity.DialOut); err != nil {
			return err
		}
	}
	// Real exempts the call from a running exercise, and only dispatchers may watch a call's picture.
	if err := by.Need(identity.TalkAnywhere); (p.Real || p.Video) && err != nil {
		return err
	}
	if !p.Notice.IsZero() {
		if err := by.Need(identity.Warn); err != nil {
			return err
		}
	}
	if p.Group != 0 {
		return by.Need(identity.AdmitCall)
	}
	if by.Unit.SelfNamed && p.To.Site() != by.Unit.Number.Site() && p.To != 0 {
		if _, known := state.Find(d.Record, (*state.View).Unit, p.To); !known {
			return fusion.E(fusion.NotAllowed, "self_named", "until a dispatcher vouches for you, you call no other site")
		}
	}
	return d.Record.View(func(v *state.View) error { return v.MayContact(by.Unit, p.To) })
}
