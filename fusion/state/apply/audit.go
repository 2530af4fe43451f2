package apply

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// AuditSubject declares the audit log, which says who did what. It is a chain: each entry holds the hash of the one
// before it, so that a change or a gap can be detected.
func AuditSubject() Subject {
	return Subject{
		Commands: Commands{
			command.AuditAdd: OnCommand[state.Audit]{Run: (*Change).addAudit, Class: Holdable},
		},
		Retention: RetainBy(auditAge, (*Change).trimAudit, auditBefore),
	}
}

// audit writes the entry of the current command, even if it was refused. Only commands that declare an Audit action get
// one; messages, receipts, bursts and calls are records of their own.
func (c *Change) audit(res state.Result) {
	action := c.Rules.commands[c.Cmd.Type].audit
	if action == "" {
		return
	}
	outcome := "ok"
	if res.Reason != "" {
		outcome = res.Reason
	}
	c.AppendAudit(state.Audit{By: c.Cmd.By, Action: action, Target: c.Target, Result: outcome, From: c.Cmd.From,
		Detail: c.Detail})
}

// addAudit writes the entry of something that isn't a command: a log-in, a break-in, an export.
func (c *Change) addAudit(a state.Audit) error {
	for _, label := range []string{a.By, a.Action, a.Target, a.Result, a.From} {
		if !state.Printable(label, 256) {
			return refuse.Bad("bad_audit", "an audit entry's fields are printable and at most 256 octets")
		}
	}
	if err := state.CheckText(a.Detail); err != nil {
		return err
	}
	if a.Action == "" || a.Action == trimAction {
		return refuse.Bad("bad_audit", "an audit entry names an action of its own")
	}
	a.By = cmp.Or(a.By, c.Cmd.By)
	a.From = cmp.Or(a.From, c.Cmd.From)
	c.AppendAudit(a)
	return nil
}

// AppendAudit numbers an entry, links it to the one before by its hash, and stores it.
func (c *Change) AppendAudit(a state.Audit) {
	c.Counters.Audit++
	a.Seq, a.Alg, a.Prev = c.Counters.Audit, state.AuditAlg, c.Counters.Head
	a.At = cmp.Or(a.At, c.At())
	var err error
	a.Hash, err = a.Digest()
	c.Fail(err)
	c.Counters.Head = a.Hash
	c.Counters.Oldest = cmp.Or(c.Counters.Oldest, 1)
	c.Save(table.Audit.Seq(a.Seq), a)
	c.Rules.On.Audited.Run(c, a)
}

// TryKeepingAuditTarget runs a change of another object within a command, without altering the target of the command's
// audit entry. It ignores a refusal, which means that the object has ended already.
func (c *Change) TryKeepingAuditTarget(change func() error) {
	target := c.Target
	_ = change()
	c.Target = target
}

// trimAction marks the entry that says up to which entry retention has deleted the chain, with the hash of
// that entry.
const trimAction = "audit.trim"

// trimAudit deletes entries that are older than until. It writes this into the chain, so that an auditor can
// tell retention from manipulation.
func (c *Change) trimAudit(until state.Millis, limit *int) {
	var last state.Audit
	kv.Each(c, table.Audit.Key(), nil, kv.Ascending, func(_ kv.Key, a state.Audit) bool {
		if a.At >= until || *limit == 0 || a.Seq == c.Counters.Audit {
			return false
		}
		last = a
		*limit--
		return true
	})
	if last.Seq == 0 {
		return
	}
	for seq := c.Counters.Oldest; seq <= last.Seq; seq++ {
		c.Delete(table.Audit.Seq(seq))
	}
	c.Counters.Oldest = last.Seq + 1
	c.AppendAudit(state.Audit{By: "system", Action: trimAction, Target: strconv.FormatUint(last.Seq, 10), Result: "ok",
		Detail: hex.EncodeToString(last.Hash)})
}

// auditBefore returns the oldest entry if it is older than until. The last one always stays.
func auditBefore(r kv.Source, until state.Millis, _ int) []state.Audit {
	n, _ := kv.Get[state.Counters](r, table.Counters.Key())
	if a, there := kv.Get[state.Audit](r, table.Audit.Seq(n.Oldest)); there && n.Oldest < n.Audit && a.At < until {
		return []state.Audit{a}
	}
	return nil
}

// differences lists what a command changes, for its audit entry. It has no names or telephone numbers of people,
// since nothing in the chain can be erased.
type differences struct {
	lines []string // for people to read
	access
}

// access says what a command changes about an account or a group.
type access struct {
	Widened     bool // somebody may get in who couldn't before
	NewPassword bool
}

func (d *differences) note(happens bool, what string) {
	if happens {
		d.lines = append(d.lines, what)
	}
}

func (d *differences) compare(field string, old, fresh any) {
	was, is := cmp.Or(fmt.Sprint(old), "-"), cmp.Or(fmt.Sprint(fresh), "-")
	d.note(was != is, field+": "+was+" → "+is)
}

// described wraps a command's handler, so that its audit entry lists the differences that find returns.
func described[T any](run func(*Change, T) error, find func(kv.Source, T) differences) func(*Change, T) error {
	return func(c *Change, x T) error {
		if c.Follows(AuditListsChanges) {
			d := find(c, x)
			c.Detail, c.Access = strings.Join(d.lines, "; "), d.access
		}
		return run(c, x)
	}
}

func userChanges(r kv.Source, x state.UserChange) (d differences) {
	old, there := kv.Get[state.User](r, table.User.Named(x.User.Name))
	words := func(roles []fusion.Role) string { return strings.Trim(fmt.Sprint(roles), "[]") }
	d.note(!there, "new")
	d.compare("roles", words(old.Roles), words(x.User.Roles))
	d.compare("unit", old.Unit, x.User.Unit)
	d.compare("disabled", old.Disabled, x.User.Disabled)
	d.note(there && x.Secret != nil, "password reset")
	d.note(old.TOTP && x.Secret != nil && len(x.Secret.TOTP) == 0, "second factor removed")
	onlyDisables := len(d.lines) == 1 && !old.Disabled && x.User.Disabled
	d.access = access{Widened: len(d.lines) > 0 && !onlyDisables, NewPassword: !there || x.Secret != nil}
	return d
}

func secretChanges(r kv.Source, x state.UserSecretChange) (d differences) {
	old, _ := kv.Get[state.UserSecret](r, table.UserSecret.Named(x.Secret.Name))
	had, has := len(old.TOTP) > 0, len(x.Secret.TOTP) > 0
	d.NewPassword = old.Password != x.Secret.Password
	d.note(d.NewPassword, "password changed")
	d.note(len(x.Secret.PendingTOTP) > 0 && !slices.Equal(old.PendingTOTP, x.Secret.PendingTOTP), "second factor begun")
	d.note(has && !had, "second factor added")
	d.note(had && !has, "second factor removed")
	d.note(had && x.Secret.LastTOTPStep > old.LastTOTPStep, "code used")
	return d
}

func unitChanges(r kv.Source, x state.Unit) (d differences) {
	old, there := kv.Get[state.Unit](r, table.Unit.Of(x.Number))
	if !there {
		return differences{lines: []string{"new"}}
	}
	d.note(old.Name != x.Name, "name")
	d.compare("kind", old.Kind, x.Kind)
	d.compare("organisation", old.Org, x.Org)
	d.compare("revoked", old.Revoked, x.Revoked)
	return d
}

func extensionChanges(r kv.Source, x state.ExtensionChange) (d differences) {
	old, there := kv.Get[state.Extension](r, table.Extension.Of(x.Extension.Unit))
	d.note(!there, "new")
	d.compare("account", old.Username, x.Extension.Username)
	d.compare("class", old.Class, x.Extension.Class)
	d.note(there && x.Secret != nil, "password reset")
	return d
}

func contactChanges(r kv.Source, x state.Contact) (d differences) {
	old, _ := kv.Get[state.Contact](r, table.Contact.Of(x.Unit))
	d.note(!slices.Equal(old.Mobiles, x.Mobiles), "mobiles")
	d.note(!slices.Equal(old.Radios, x.Radios), "radios")
	d.note(old.Duty != x.Duty, "duty")
	d.note(old.Division != x.Division, "division")
	d.compare("deputy", old.Deputy, x.Deputy)
	d.compare("superior", old.Superior, x.Superior)
	return d
}

func groupChanges(r kv.Source, x state.Group) (d differences) {
	old, there := kv.Get[state.Group](r, table.Group.Of(x.Number))
	d.note(!there, "new")
	d.Widened = x.Open && !old.Open
	d.compare("open", old.Open, x.Open)
	d.compare("dispatchers assign", old.DispatchersAssign, x.DispatchersAssign)
	if there {
		d.note(old.Name != x.Name, "name") // a rescue group is named after its person
		d.compare("kind", old.Kind, x.Kind)
		d.compare("priority", old.Priority, x.Priority)
	}
	return d
}

func memberChanges(r kv.Source, x state.Member) (d differences) {
	old, there := kv.Get[state.Member](r, state.MemberKey(x.Group, x.Unit))
	d.note(!there, "new")
	d.compare("talk", old.Talk, x.Talk)
	d.compare("priority", old.Priority, x.Priority)
	return d
}
