package logins

import (
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// supervisedFor is how long after an approval hand-outs are kept. It is a day, since an import may go on long after
// its approval has ended.
const supervisedFor state.Millis = 24 * 3600 * 1000

// passwordUse is the action of the only hand-out that gives no access: the owner has replaced a handed-out password.
const passwordUse = "user.secret"

// A hand-out is an administrator's action that gives somebody access, such as a new password or key. For a day
// after an administrator was approved (approveAdmin), the audit entries of their hand-outs are kept, until an audit
// administrator has checked them. An account with an unchecked hand-out can neither approve nor check, so that one
// person can't play both roles.

// noteHandOut sees each new audit entry. It keeps a hand-out, or the replacement of a handed-out password.
func noteHandOut(c *apply.Change, a state.Audit) {
	if a.Result != "ok" {
		return
	}
	switch {
	case a.Action == "user.reset": // root has reset the account, so no administrator knows its secrets
		if l, there := kv.Get[state.Login](c, table.Login.Named(a.Target)); there {
			l.Unchecked, l.HandedPassword = 0, false
			c.Save(table.Login.Named(a.Target), l)
		}
	case a.Action == passwordUse && c.Access.NewPassword:
		if l, _ := kv.Get[state.Login](c, table.Login.Named(a.Target)); l.HandedPassword {
			keepHandOut(c, a)
		}
	case givesAccess(c, a.Action):
		if l, _ := kv.Get[state.Login](c, table.Login.Named(a.By)); l.SupervisedUntil != 0 &&
			c.Moment().Until(l.SupervisedUntil) > 0 {
			keepHandOut(c, a)
		}
	}
}

// keepHandOut stores an entry for checking. If it concerns a user's account, that account becomes unchecked.
func keepHandOut(c *apply.Change, a state.Audit) {
	c.Save(handOutKey(a.Seq), a)
	if !strings.HasPrefix(a.Action, "user.") {
		return
	}
	l, _ := kv.Get[state.Login](c, table.Login.Named(a.Target))
	l.User, l.Unchecked = a.Target, a.Seq
	l.HandedPassword = a.Action == "user.set" && (l.HandedPassword || c.Access.NewPassword)
	c.Save(table.Login.Named(a.Target), l)
}

// checkHandOuts marks hand-outs as checked by the command's author, which deletes them.
func checkHandOuts(c *apply.Change, x state.HandOutCheck) error {
	if len(x.Entries) == 0 || len(x.Entries) > state.MaxHandOuts {
		return refuse.Bad("bad_audit", "name 1 to %d entries", state.MaxHandOuts)
	}
	if err := checkSecondPerson(c); err != nil {
		return err
	}
	c.Detail = strings.Trim(fmt.Sprint(x.Entries), "[]")
	for _, seq := range x.Entries {
		a, there := kv.Get[state.Audit](c, handOutKey(seq))
		if !there {
			continue
		}
		if a.By == c.Cmd.By && a.Action != passwordUse {
			return refuse.Conflict("approver_unchecked", "another audit administrator must check your own hand-outs")
		}
		c.Delete(handOutKey(seq))
		if l, _ := kv.Get[state.Login](c, table.Login.Named(a.Target)); l.Unchecked == seq {
			l.Unchecked = 0
			c.Save(table.Login.Named(a.Target), l)
		}
	}
	return nil
}

// checkSecondPerson refuses an audit administrator whose account may be in another administrator's hands.
func checkSecondPerson(c *apply.Change) error {
	if l, _ := kv.Get[state.Login](c, table.Login.Named(c.Cmd.By)); l.Unchecked != 0 {
		return refuse.Conflict("approver_unchecked",
			"another audit administrator must check your account first, or root must run: guantong user reset")
	}
	return nil
}

// givesAccess reports whether an audited action is a hand-out.
func givesAccess(c *apply.Change, action string) bool {
	switch action {
	case "user.set", "group.set":
		return c.Access.Widened
	case "member.set", "member.move", "unit.merge", "extension.set", "contact.set", "position.set", "phone.invite",
		"mumble.add", "tak.add", "situation.link", "key.add", "import", "import.sheets":
		return true
	}
	return false
}

func handOutKey(seq uint64) kv.Key { return table.HandOut.Seq(seq) }
