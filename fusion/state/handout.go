package state

import (
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A hand-out is an audit entry by which an approved administrator gave somebody access. It waits until the audit
// administrator has checked who really got that access, also if the change is undone or its author deleted.

// MaxHandOuts limits the hand-outs that are listed or checked at once.
const MaxHandOuts = 500

// supervisedFor is a day: an import may go on long after its approval has ended.
const supervisedFor Millis = 24 * 3600 * 1000

// HandOutCheck says that hand-outs have reached the right people.
type HandOutCheck struct {
	Entries []uint64 `json:"entries"` // their numbers in the audit
}

func handOutKey(seq uint64) kv.Key { return tHandOut.Seq(seq) }

// access says what a command changes about an account or a group.
type access struct {
	widened     bool // somebody may get in who couldn't before
	newPassword bool
}

// passwordUse is the action of the only hand-out that gives no access: the owner has replaced a handed-out password.
const passwordUse = "user.secret"

func (c *change) givesAccess(action string) bool {
	switch action {
	case "user.set", "group.set":
		return c.access.widened
	case "member.set", "member.move", "unit.merge", "extension.set", "contact.set", "position.set", "phone.invite",
		"mumble.add", "tak.add", "situation.link", "key.add", "import", "import.sheets":
		return true
	}
	return false
}

// noteHandOut keeps a new audit entry if it is a hand-out, or the one use of a password that was handed out.
func (c *change) noteHandOut(a Audit) {
	switch {
	case a.Result != "ok":
	case a.Action == "user.reset": // root has replaced whatever an administrator knew
		if l, there := kv.Get[Login](c, tLogin.Named(a.Target)); there {
			l.Unchecked, l.HandedPassword = 0, false
			c.Save(tLogin.Named(a.Target), l)
		}
	case a.Action == passwordUse && c.access.newPassword:
		if l, _ := kv.Get[Login](c, tLogin.Named(a.Target)); l.HandedPassword {
			c.keepHandOut(a)
		}
	case c.givesAccess(a.Action):
		if l, _ := kv.Get[Login](c, tLogin.Named(a.By)); l.SupervisedUntil != 0 && c.moment().until(l.SupervisedUntil) > 0 {
			c.keepHandOut(a)
		}
	}
}

func (c *change) keepHandOut(a Audit) {
	c.Save(handOutKey(a.Seq), a)
	if !strings.HasPrefix(a.Action, "user.") {
		return
	}
	l, _ := kv.Get[Login](c, tLogin.Named(a.Target))
	l.User, l.Unchecked = a.Target, a.Seq
	l.HandedPassword = a.Action == "user.set" && (l.HandedPassword || c.access.newPassword)
	c.Save(tLogin.Named(a.Target), l)
}

// checkSecondPerson refuses an audit administrator whose account may be in another administrator's hands.
func (c *change) checkSecondPerson() error {
	if l, _ := kv.Get[Login](c, tLogin.Named(c.cmd.By)); l.Unchecked != 0 {
		return conflict("approver_unchecked",
			"another audit administrator must check your account first, or root must run: guantong user reset")
	}
	return nil
}

func (c *change) checkHandOuts(x HandOutCheck) error {
	if len(x.Entries) == 0 || len(x.Entries) > MaxHandOuts {
		return bad("bad_audit", "name 1 to %d entries", MaxHandOuts)
	}
	if err := c.checkSecondPerson(); err != nil {
		return err
	}
	c.detail = strings.Trim(fmt.Sprint(x.Entries), "[]")
	for _, seq := range x.Entries {
		a, there := kv.Get[Audit](c, handOutKey(seq))
		if !there {
			continue
		}
		if a.By == c.cmd.By && a.Action != passwordUse {
			return conflict("approver_unchecked", "another audit administrator must check your own hand-outs")
		}
		c.Delete(handOutKey(seq))
		if l, _ := kv.Get[Login](c, tLogin.Named(a.Target)); l.Unchecked == seq {
			l.Unchecked = 0
			c.Save(tLogin.Named(a.Target), l)
		}
	}
	return nil
}

// HandOuts lists the oldest hand-outs that nobody has checked.
func (v *View) HandOuts() ([]Audit, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []Audit) {
		for _, key := range kv.Keys(r, tHandOut.Key(), MaxHandOuts) {
			a, _ := kv.Get[Audit](r, key)
			list = append(list, a)
		}
		return list
	})
}
