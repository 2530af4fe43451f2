package state

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Radio (电台号) is the number of a radio or a handset, as the address book has it. A bare number, 7012345, counts in
// every radio system of the site. Behind a name and a colon, 北斗:242407, it counts only in that system.
type Radio string

// BeidouSystem is the system of Beidou cards.
const BeidouSystem = "北斗"

// MaxRadios limits the radios of a person.
const MaxRadios = 8

const (
	maxRadioDigits = 20
	maxRadioSystem = 32 // octets
)

// RadioIn returns a number of a system, whose name may be empty.
func RadioIn(system, number string) Radio {
	if system == "" {
		return Radio(number)
	}
	return Radio(system + ":" + number)
}

// Parts returns the system's name, which may be empty, and the number.
func (r Radio) Parts() (system, number string) {
	if i := strings.LastIndexByte(string(r), ':'); i >= 0 {
		return string(r[:i]), string(r[i+1:])
	}
	return "", string(r)
}

// Key is the same with and without leading zeros, which spreadsheets drop, and in either case.
func (r Radio) Key() Radio {
	system, number := r.Parts()
	return RadioIn(strings.ToLower(system), strings.TrimLeft(number, "0"))
}

// Check refuses a text that isn't a radio's number.
func (r Radio) Check() error {
	system, number := r.Parts()
	isNumber := len(number) <= maxRadioDigits && strings.Trim(number, "0") != "" && strings.Trim(number, "0123456789") == ""
	if !isNumber || len(system) > maxRadioSystem || RadioIn(system, number) != r || CheckLabel("system", system) != nil {
		return refuse.Bad("bad_radio", "%.60q is no radio's number: up to %d digits, perhaps behind a system's name and a colon",
			string(r), maxRadioDigits)
	}
	return nil
}

// RadioKey is the key of a radio's owner.
func RadioKey(r Radio) kv.Key { return table.RadioOwner.Named(string(r.Key())) }

// OwnerOf returns the unit that has a radio, or 0.
func (v *View) OwnerOf(r Radio) (fusion.Number, error) {
	unit, _, err := kv.Find[fusion.Number](v.r, RadioKey(r))
	return unit, err
}

// RadioOwners lists the owner of each radio.
func (v *View) RadioOwners() ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) []fusion.Number { return kv.List[fusion.Number](r, table.RadioOwner.Key()) })
}

// CheckRadiosKept refuses radios while the site may have nodes that would drop them.
func (v *View) CheckRadiosKept(x Contact) error {
	upgraded, err := v.Upgraded()
	if err == nil && !upgraded && len(x.Radios) > 0 {
		return refuse.Conflict("not_all_upgraded", "the address book takes radios once the upgrade is confirmed")
	}
	return err
}

// Stun (遥晕) records a radio that may be in a stranger's hands.
type Stun struct {
	Radio Radio     `json:"radio"` // with its system's name
	Stage StunStage `json:"stage"`
}

// StunStage says how far a stun has come.
type StunStage string

// The stages.
const (
	NotStunned StunStage = ""
	StunOwed   StunStage = "owed" // a dispatcher has ordered it, and the radio hasn't confirmed yet
	StunDone   StunStage = "done"
	StunTold   StunStage = "told" // the radio's system has done it, and may undo it
)

// StunKey is the key of a radio's stun.
func StunKey(r Radio) kv.Key { return table.Stun.Named(string(r.Key())) }

// StunOf returns how far a radio's stun has come.
func (v *View) StunOf(r Radio) (StunStage, error) {
	x, _, err := kv.Find[Stun](v.r, StunKey(r))
	return x.Stage, err
}

// Stuns lists the stuns of all systems.
func (v *View) Stuns() ([]Stun, error) { return all[Stun](v, table.Stun.Key()) }
