package state

import (
	"crypto/sha256"
	"slices"
	"sort"
	"strings"

	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file hashes and searches the audit log, in which each entry includes the hash of the previous one. Entries are
// only roughly in order of time: a node that was cut off adds its own later. Searches allow for these late entries.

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
		from = table.Audit.Seq(f.Before - 1)
	}
	scanned := 0
	found, err = kv.Ask(v.r, func(r kv.Source) (found []Audit) {
		kv.Each(r, table.Audit.Key(), from, kv.Descending, func(_ kv.Key, a Audit) bool {
			if f.matches(a) {
				found = append(found, a)
			}
			scanned++
			if len(found) == clampLimit(f.Limit) || scanned == maxAuditScan {
				next = a.Seq
				return false
			}
			return a.At >= f.Since-auditSkew // an old entry may only be a late one, with newer entries before it
		})
		return found
	})
	return found, next, err
}

// auditSkew is how much older an entry may be than the entries before it: 31 days.
const auditSkew = Millis(31 * 24 * 60 * 60 * 1000)

// maxLateEntries is how many late entries may follow one another.
const maxLateEntries = 8192

// AuditBetween visits the entries with a time in [from, to), in the order of the log, until visit returns an
// error.
func (v *View) AuditBetween(from, to Millis, visit func(Audit) error) error {
	return v.try(func(r kv.Source) {
		auditWhile(r, auditSince(r, from), kv.Ascending, func(a Audit) (bool, error) {
			if a.At < from || a.At >= to {
				return a.At < to, nil
			}
			return true, visit(a)
		})
	})
}

// auditSince returns the sequence number of the first entry that isn't older than from. The binary search may end after
// late entries, so the entries before its result are checked too.
func auditSince(r kv.Source, from Millis) uint64 {
	n, _ := kv.Get[Counters](r, table.Counters.Key())
	oldest := max(n.Oldest, 1)
	first := oldest + uint64(sort.Search(int(n.Audit+1-oldest), func(i int) bool {
		a, _ := kv.Get[Audit](r, table.Audit.Seq(oldest+uint64(i)))
		return a.At >= from
	}))
	auditWhile(r, first, kv.Descending, func(a Audit) (bool, error) {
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
	kv.Each(r, table.Audit.Key(), table.Audit.Seq(seq), reverse, func(_ kv.Key, a Audit) bool {
		ok, err := wanted(a)
		r.Fail(err)
		unwanted++
		if ok {
			unwanted = 0
		}
		return err == nil && unwanted < maxLateEntries
	})
}
