package state

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// loginSubject declares what the rules for log-ins need to know of each user.
func loginSubject() subject {
	return subject{
		commands: commands{
			command.LoginRefused: onCommand[LoginRefusal]{
				run: (*change).refuseLogin, class: Passing, reserve: reserveShare,
			},
			command.LoginUnlock: onCommand[NameKey]{
				run: (*change).unlockLogin, class: FollowUp, reserve: reserveShare,
			},
			command.AdminApprove: onCommand[Approval]{
				run: (*change).approveAdmin, audit: "user.approve", reserve: reserveShare,
			},
			command.HandOutCheck: onCommand[HandOutCheck]{
				run: (*change).checkHandOuts, audit: "user.check", reserve: reserveShare,
			},
			command.ConsentSet: onCommand[Consent]{
				run: (*change).setConsent, audit: "user.consent",
			},
		},
	}
}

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

// RefusalMemory is how long refusals count after the last one: a day.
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

func (c *change) editLogin(user string, edit func(*Login)) error {
	c.target = user
	if _, err := c.user(user); err != nil {
		return err
	}
	l, _ := kv.Get[Login](c, tLogin.Named(user))
	l.User = user
	edit(&l)
	c.Save(tLogin.Named(user), l)
	return nil
}

func (c *change) refuseLogin(x LoginRefusal) error {
	return c.editLogin(x.User, func(l *Login) {
		if c.moment().since(l.RefusedAt) > RefusalMemory {
			l.Refusals = 0
		}
		l.Refusals, l.RefusedAt = l.Refusals+1, c.at()
		if x.Tries > 0 && l.Refusals%x.Tries == 0 {
			l.LockedAt = c.at()
			c.appendAudit(Audit{By: "system", Action: "user.lock", Target: x.User, Result: "ok", From: c.cmd.From})
		}
	})
}

func (c *change) unlockLogin(k NameKey) error {
	return c.editLogin(k.Name, func(l *Login) { l.Refusals, l.LockedAt = 0, 0 })
}

func (c *change) approveAdmin(x Approval) error {
	if err := c.checkSecondPerson(); err != nil {
		return err
	}
	c.detail = fmt.Sprint("approved: ", x.Given)
	return c.editLogin(x.User, func(l *Login) {
		if l.ApprovedAt = 0; x.Given {
			l.ApprovedAt, l.SupervisedUntil = c.at(), c.at()+supervisedFor
		}
	})
}

func (c *change) setConsent(x Consent) error {
	x.At, c.detail = c.at(), fmt.Sprint("location: ", x.Location)
	return c.editLogin(c.cmd.By, func(l *Login) { l.Consent = &x })
}

// notePassword remembers the password that s replaces, and ends a lock.
func (c *change) notePassword(s UserSecret) {
	old, there := kv.Get[UserSecret](c, tUserSecret.Named(s.Name))
	if !there || old.Password == s.Password {
		return
	}
	l, _ := kv.Get[Login](c, tLogin.Named(s.Name))
	l.User, l.PasswordAt, l.Refusals, l.LockedAt = s.Name, c.at(), 0, 0
	l.Former = append([]string{old.Password}, l.Former[:min(len(l.Former), MaxFormerPasswords-1)]...)
	c.Save(tLogin.Named(s.Name), l)
}

// dropLogin leaves nothing to a later user of the same name.
func (c *change) dropLogin(user string) {
	if kv.Has(c, tLogin.Named(user)) {
		c.Delete(tLogin.Named(user))
	}
	for _, k := range kv.List[ProgramKey](c, tProgramKey.Key()) {
		if k.User == user {
			c.Delete(tProgramKey.Named(string(k.Hash)))
		}
	}
}

// Login returns what is kept beside a user. It is empty if there is nothing.
func (v *View) Login(user string) (Login, error) {
	l, _, err := kv.Find[Login](v.r, tLogin.Named(user))
	return asShown(v, l), err
}

// RefusedLogins lists the users whose last log-in was refused.
func (v *View) RefusedLogins() ([]Login, error) {
	list, err := all[Login](v, tLogin.Key())
	return slices.DeleteFunc(list, func(l Login) bool { return l.Refusals == 0 }), err
}
