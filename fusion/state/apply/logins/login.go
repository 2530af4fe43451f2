package logins

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file keeps each user's state.Login: failed log-ins and locks, former passwords, an administrator's approval,
// and the consent to send locations.

// refuseLogin counts a failed log-in, and locks the account after each x.Tries failures in a row.
func refuseLogin(c *apply.Change, x state.LoginRefusal) error {
	return editLogin(c, x.User, func(l *state.Login) {
		if c.Moment().Since(l.RefusedAt) > state.RefusalMemory {
			l.Refusals = 0
		}
		l.Refusals, l.RefusedAt = l.Refusals+1, c.At()
		if x.Tries > 0 && l.Refusals%x.Tries == 0 {
			l.LockedAt = c.At()
			c.AppendAudit(state.Audit{By: "system", Action: "user.lock", Target: x.User, Result: "ok", From: c.Cmd.From})
		}
	})
}

func unlockLogin(c *apply.Change, k state.NameKey) error {
	return editLogin(c, k.Name, func(l *state.Login) { l.Refusals, l.LockedAt = 0, 0 })
}

// approveAdmin lets an administrator hand out access for a while, or ends that. See handout.go for the checks that
// follow.
func approveAdmin(c *apply.Change, x state.Approval) error {
	if err := checkSecondPerson(c); err != nil {
		return err
	}
	c.Detail = fmt.Sprint("approved: ", x.Given)
	return editLogin(c, x.User, func(l *state.Login) {
		if l.ApprovedAt = 0; x.Given {
			l.ApprovedAt, l.SupervisedUntil = c.At(), c.At()+supervisedFor
		}
	})
}

func setConsent(c *apply.Change, x state.Consent) error {
	x.At, c.Detail = c.At(), fmt.Sprint("location: ", x.Location)
	return editLogin(c, c.Cmd.By, func(l *state.Login) { l.Consent = &x })
}

// notePassword remembers the password that s replaces, and ends a lock.
func notePassword(c *apply.Change, s state.UserSecret) {
	old, there := kv.Get[state.UserSecret](c, table.UserSecret.Named(s.Name))
	if !there || old.Password == s.Password {
		return
	}
	l, _ := kv.Get[state.Login](c, table.Login.Named(s.Name))
	l.User, l.PasswordAt, l.Refusals, l.LockedAt = s.Name, c.At(), 0, 0
	l.Former = append([]string{old.Password}, l.Former[:min(len(l.Former), state.MaxFormerPasswords-1)]...)
	c.Save(table.Login.Named(s.Name), l)
}

// dropLogin deletes a user's log-in state and API keys, so that a later user of the same name inherits nothing.
func dropLogin(c *apply.Change, user string) {
	if kv.Has(c, table.Login.Named(user)) {
		c.Delete(table.Login.Named(user))
	}
	for _, k := range kv.List[state.ProgramKey](c, table.ProgramKey.Key()) {
		if k.User == user {
			c.Delete(table.ProgramKey.Named(string(k.Hash)))
		}
	}
}

func editLogin(c *apply.Change, user string, edit func(*state.Login)) error {
	c.Target = user
	if _, err := c.User(user); err != nil {
		return err
	}
	l, _ := kv.Get[state.Login](c, table.Login.Named(user))
	l.User = user
	edit(&l)
	c.Save(table.Login.Named(user), l)
	return nil
}
