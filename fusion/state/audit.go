package state

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// auditSubject declares the audit chain.
func auditSubject() subject {
	return subject{
		commands: commands{
			command.AuditAdd: onCommand[Audit]{run: (*change).addAudit, class: Holdable},
		},
		retention: retainBy(auditAge, (*change).trimAudit, auditBefore),
	}
}

// AuditAlg names the hash algorithm of the audit chain. Another one, such as SM3, would get its own name.
const AuditAlg = "sha256"

// Digest computes the hash of the entry: over its canonical CBOR with Alg and Prev, without Hash.
func (a Audit) Digest() ([]byte, error) {
	a.Hash = nil
	data, err := command.Marshal(a)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(data)
	return sum[:], nil
}

// audit writes the entry of the current command, even if it was refused. Commands that change a right, a
// definition or the record are audited; messages, receipts, bursts and calls are in the journal instead.
func (c *change) audit(res Result) {
	action := c.rules.commands[c.cmd.Type].audit
	if action == "" {
		return
	}
	outcome := "ok"
	if res.Reason != "" {
		outcome = res.Reason
	}
	c.appendAudit(Audit{By: c.cmd.By, Action: action, Target: c.target, Result: outcome, From: c.cmd.From,
		Detail: c.detail})
}

// addAudit writes the entry of something that isn't a command: a log-in, a break-in, an export.
func (c *change) addAudit(a Audit) error {
	for _, label := range []string{a.By, a.Action, a.Target, a.Result, a.From} {
		if !printable(label, 256) {
			return bad("bad_audit", "an audit entry's fields are printable and at most 256 octets")
		}
	}
	if err := checkText(a.Detail); err != nil {
		return err
	}
	if a.Action == "" || a.Action == trimAction {
		return bad("bad_audit", "an audit entry names an action of its own")
	}
	a.By = cmp.Or(a.By, c.cmd.By)
	a.From = cmp.Or(a.From, c.cmd.From)
	c.appendAudit(a)
	return nil
}

// appendAudit appends an entry to the audit chain.
func (c *change) appendAudit(a Audit) {
	c.counters.Audit++
	a.Seq, a.Alg, a.Prev = c.counters.Audit, AuditAlg, c.counters.Head
	a.At = cmp.Or(a.At, c.at())
	var err error
	a.Hash, err = a.Digest()
	c.Fail(err)
	c.counters.Head = a.Hash
	c.counters.Oldest = cmp.Or(c.counters.Oldest, 1)
	c.Save(tAudit.Seq(a.Seq), a)
	c.noteHandOut(a)
}

// trimAction marks the entry that says up to which entry retention has deleted the chain, with the hash of
// that entry.
const trimAction = "audit.trim"

// trimAudit deletes entries that are older than until. It writes this into the chain, so that an auditor can
// tell retention from manipulation.
func (c *change) trimAudit(until Millis, limit *int) {
	var last Audit
	kv.Each(c, tAudit.Key(), nil, ascending, func(_ kv.Key, a Audit) bool {
		if a.At >= until || *limit == 0 || a.Seq == c.counters.Audit {
			return false
		}
		last = a
		*limit--
		return true
	})
	if last.Seq == 0 {
		return
	}
	for seq := c.counters.Oldest; seq <= last.Seq; seq++ {
		c.Delete(tAudit.Seq(seq))
	}
	c.counters.Oldest = last.Seq + 1
	c.appendAudit(Audit{By: "system", Action: trimAction, Target: strconv.FormatUint(last.Seq, 10), Result: "ok", Detail: hex.EncodeToString(last.Hash)})
}

// auditBefore returns the oldest entry if it is older than until. The last one always stays.
func auditBefore(r kv.Source, until Millis, _ int) []Audit {
	n, _ := kv.Get[counters](r, tCounters.Key())
	if a, there := kv.Get[Audit](r, tAudit.Seq(n.Oldest)); there && n.Oldest < n.Audit && a.At < until {
		return []Audit{a}
	}
	return nil
}

// differences lists what a command changes, for its audit entry. It has no names or telephone numbers of people,
// since nothing in the chain can be erased.
type differences struct {
	lines []string // for people to read
	access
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

// described makes a command's audit entry say what it has changed.
func described[T any](run func(*change, T) error, find func(kv.Source, T) differences) func(*change, T) error {
	return func(c *change, x T) error {
		d := find(c, x)
		c.detail, c.access = strings.Join(d.lines, "; "), d.access
		return run(c, x)
	}
}

func userChanges(r kv.Source, x UserChange) (d differences) {
	old, there := kv.Get[User](r, tUser.Named(x.User.Name))
	words := func(roles []fusion.Role) string { return strings.Trim(fmt.Sprint(roles), "[]") }
	d.note(!there, "new")
	d.compare("roles", words(old.Roles), words(x.User.Roles))
	d.compare("unit", old.Unit, x.User.Unit)
	d.compare("disabled", old.Disabled, x.User.Disabled)
	d.note(there && x.Secret != nil, "password reset")
	d.note(old.TOTP && x.Secret != nil && len(x.Secret.TOTP) == 0, "second factor removed")
	onlyDisables := len(d.lines) == 1 && !old.Disabled && x.User.Disabled
	d.access = access{widened: len(d.lines) > 0 && !onlyDisables, newPassword: !there || x.Secret != nil}
	return d
}

func secretChanges(r kv.Source, x UserSecretChange) (d differences) {
	old, _ := kv.Get[UserSecret](r, tUserSecret.Named(x.Secret.Name))
	had, has := len(old.TOTP) > 0, len(x.Secret.TOTP) > 0
	d.newPassword = old.Password != x.Secret.Password
	d.note(d.newPassword, "password changed")
	d.note(len(x.Secret.PendingTOTP) > 0 && !slices.Equal(old.PendingTOTP, x.Secret.PendingTOTP), "second factor begun")
	d.note(has && !had, "second factor added")
	d.note(had && !has, "second factor removed")
	d.note(had && x.Secret.LastTOTPStep > old.LastTOTPStep, "code used")
	return d
}

func unitChanges(r kv.Source, x Unit) (d differences) {
	old, there := kv.Get[Unit](r, tUnit.Of(x.Number))
	if !there {
		return differences{lines: []string{"new"}}
	}
	d.note(old.Name != x.Name, "name")
	d.compare("kind", old.Kind, x.Kind)
	d.compare("organisation", old.Org, x.Org)
	d.compare("revoked", old.Revoked, x.Revoked)
	return d
}

func extensionChanges(r kv.Source, x ExtensionChange) (d differences) {
	old, there := kv.Get[Extension](r, tExtension.Of(x.Extension.Unit))
	d.note(!there, "new")
	d.compare("account", old.Username, x.Extension.Username)
	d.compare("class", old.Class, x.Extension.Class)
	d.note(there && x.Secret != nil, "password reset")
	return d
}

func contactChanges(r kv.Source, x Contact) (d differences) {
	old, _ := kv.Get[Contact](r, tContact.Of(x.Unit))
	d.note(!slices.Equal(old.Mobiles, x.Mobiles), "mobiles")
	d.note(old.Duty != x.Duty, "duty")
	d.note(old.Division != x.Division, "division")
	d.compare("deputy", old.Deputy, x.Deputy)
	d.compare("superior", old.Superior, x.Superior)
	return d
}

func groupChanges(r kv.Source, x Group) (d differences) {
	old, there := kv.Get[Group](r, tGroup.Of(x.Number))
	d.note(!there, "new")
	d.widened = x.Open && !old.Open
	d.compare("open", old.Open, x.Open)
	d.compare("dispatchers assign", old.DispatchersAssign, x.DispatchersAssign)
	if there {
		d.note(old.Name != x.Name, "name") // a rescue group is named after its person
		d.compare("kind", old.Kind, x.Kind)
		d.compare("priority", old.Priority, x.Priority)
	}
	return d
}

func memberChanges(r kv.Source, x Member) (d differences) {
	old, there := kv.Get[Member](r, memberKey(x.Group, x.Unit))
	d.note(!there, "new")
	d.compare("talk", old.Talk, x.Talk)
	d.compare("priority", old.Priority, x.Priority)
	return d
}

// AuditFilter selects audit entries. Zero fields match all.
type AuditFilter struct {
	By           func(user string) bool
	Actions      []string // whole actions, or their part before the dot: "user" matches user.set
	Since, Until Millis
	Before       uint64 // only entries with a lower sequence number
	Limit        int    // 0: DefaultLimit
}

func (f AuditFilter) matches(a Audit) bool {
	byUser := f.By == nil || f.By(a.By)
	inPeriod := (f.Until == 0 || a.At <= f.Until) && a.At >= f.Since
	namesAction := func(x string) bool { return a.Action == x || strings.HasPrefix(a.Action, x+".") }
	return byUser && inPeriod && (len(f.Actions) == 0 || slices.ContainsFunc(f.Actions, namesAction))
}

// maxAuditScan limits the entries that one search reads, so that a year's log doesn't keep a node busy.
const maxAuditScan = 20000

// FindAudit searches the audit entries, the newest first. If next isn't 0, the search can continue with it as
// Before; there may then be fewer entries than Limit, or none.
func (v *View) FindAudit(f AuditFilter) (found []Audit, next uint64, err error) {
	var from kv.Key
	if f.Before != 0 {
		from = tAudit.Seq(f.Before - 1)
	}
	scanned := 0
	found, err = kv.Ask(v.r, func(r kv.Source) (found []Audit) {
		kv.Each(r, tAudit.Key(), from, descending, func(_ kv.Key, a Audit) bool {
			if f.matches(a) {
				found = append(found, a)
			}
			scanned++
			if len(found) == clampLimit(f.Limit) || scanned == maxAuditScan {
				next = a.Seq
				return false
			}
			return a.At >= f.Since-auditSkew
		})
		return found
	})
	return found, next, err
}

// auditSkew is how much older an entry may be than the entries before it: a node that was cut off adds its
// own later.
const auditSkew = Millis(31 * 24 * 60 * 60 * 1000)

// maxLateEntries is how many such late entries may follow one another.
const maxLateEntries = 8192

// AuditBetween visits the entries with a time in [from, to), in the order of the log, until visit returns an
// error.
func (v *View) AuditBetween(from, to Millis, visit func(Audit) error) error {
	return v.try(func(r kv.Source) {
		auditWhile(r, auditSince(r, from), ascending, func(a Audit) (bool, error) {
			if a.At < from || a.At >= to {
				return a.At < to, nil
			}
			return true, visit(a)
		})
	})
}

// auditSince returns the sequence number of the first entry that isn't older than from. The binary search may
// end behind late entries, so the entries before its result are checked too.
func auditSince(r kv.Source, from Millis) uint64 {
	n, _ := kv.Get[counters](r, tCounters.Key())
	oldest := max(n.Oldest, 1)
	first := oldest + uint64(sort.Search(int(n.Audit+1-oldest), func(i int) bool {
		a, _ := kv.Get[Audit](r, tAudit.Seq(oldest+uint64(i)))
		return a.At >= from
	}))
	auditWhile(r, first, descending, func(a Audit) (bool, error) {
		if a.At >= from {
			first = min(first, a.Seq)
		}
		return a.At >= from, nil
	})
	return first
}

// auditWhile visits entries from seq on, forwards or back, until maxLateEntries entries in a row aren't
// wanted: no wanted one can follow then.
func auditWhile(r kv.Source, seq uint64, reverse bool, wanted func(Audit) (bool, error)) {
	unwanted := 0
	kv.Each(r, tAudit.Key(), tAudit.Seq(seq), reverse, func(_ kv.Key, a Audit) bool {
		ok, err := wanted(a)
		r.Fail(err)
		unwanted++
		if ok {
			unwanted = 0
		}
		return err == nil && unwanted < maxLateEntries
	})
}
