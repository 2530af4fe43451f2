package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the state of a user's log-in, such as refused attempts and locks, and the supervision of administrators
// who give others access.

// Login is kept beside a user. It is never served, since it has hashes of passwords.
type Login struct {
	User       string   `json:"user"`
	Refusals   int      `json:"refusals,omitempty"` // in a row
	RefusedAt  Millis   `json:"refused_at,omitempty"`
	LockedAt   Millis   `json:"locked_at,omitempty"`
	PasswordAt Millis   `json:"password_at,omitempty"` // 0: unknown
	Former     []string `json:"former,omitempty"`      // hashes of earlier passwords, the newest first
	ApprovedAt Millis   `json:"approved_at,omitempty"` // see Approval
	Consent    *Consent `json:"consent,omitempty"`

	SupervisedUntil Millis `json:"supervised_until,omitempty"` // this user's hand-outs are kept until then
	Unchecked       uint64 `json:"unchecked,omitempty"`        // the last hand-out of this account, until it is checked
	HandedPassword  bool   `json:"handed_password,omitempty"`  // an administrator knows the password
}

// MaxFormerPasswords limits Login.Former.
const MaxFormerPasswords = 5

// RefusalMemory is how long refused log-ins are counted after the last one: a day.
const RefusalMemory Millis = 24 * 3600 * 1000

// LoginRefusal notes a wrong password or one-time code.
type LoginRefusal struct {
	User  string `json:"user"`
	Tries int    `json:"tries,omitempty"` // so many in a row lock the user; 0: never
}

// Approval lets an administrator hand out access for a while, or ends that.
type Approval struct {
	User  string `json:"user"`  // the administrator
	Given bool   `json:"given"` // false ends the approval
}

// Consent is a user's answer to the notice on recordings and locations.
type Consent struct {
	Location bool   `json:"location"`     // the phone may send where it is
	At       Millis `json:"at,omitempty"` // set by the server
}

// Login returns the state of a user's log-in. It is empty if none is stored.
func (v *View) Login(user string) (Login, error) {
	l, _, err := kv.Find[Login](v.r, table.Login.Named(user))
	return asShown(v, l), err
}

// RefusedLogins lists the users whose last log-in was refused.
func (v *View) RefusedLogins() ([]Login, error) {
	list, err := all[Login](v, table.Login.Key())
	return slices.DeleteFunc(list, func(l Login) bool { return l.Refusals == 0 }), err
}

// A hand-out is an audit entry by which an approved administrator gave somebody access. It waits until the audit
// administrator has checked who really got that access, also if the change is undone or its author deleted.

// MaxHandOuts limits the hand-outs that are listed or checked at once.
const MaxHandOuts = 500

// HandOutCheck says that hand-outs have reached the right people.
type HandOutCheck struct {
	Entries []uint64 `json:"entries"` // their numbers in the audit
}

// HandOuts lists the oldest hand-outs that nobody has checked.
func (v *View) HandOuts() ([]Audit, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []Audit) {
		for _, key := range kv.Keys(r, table.HandOut.Key(), MaxHandOuts) {
			a, _ := kv.Get[Audit](r, key)
			list = append(list, a)
		}
		return list
	})
}
