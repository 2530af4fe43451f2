package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// The other sites of a tree still have much of what a restored site has lost, and return it. See "After a restore" in
// fusion/relay/tree/DESIGN.md.

func restoreEventKey() kv.Key  { return tTree.Named("b") } // the last event in our backup
func backupNumbersKey() kv.Key { return tTree.Named("B") } // BackupNumbers
func returnsKey() kv.Key       { return tTree.Named("w") } // ID → pendingReturn
func revivedKey() kv.Key       { return tTree.Named("n") } // number → the incarnation in which it came back
func returnedTagsKey() kv.Key  { return tTree.Named("m") } // the same for a member's addition or removal

// maxReturned limits the members or recipients in one op.
const maxReturned = 200

// pendingReturn is a group or a notice's list that a restored site is still to get back.
type pendingReturn struct {
	To     fusion.Site   `cbor:"1,keyasint"`
	Group  fusion.Number `cbor:"2,keyasint,omitempty"`
	Notice fusion.ID     `cbor:"3,keyasint,omitzero"`
	Next   fusion.Number `cbor:"4,keyasint,omitempty"` // the first unit that is left
}

// lastRestore returns the restore or recovery that began this incarnation, or the zero value.
func (c *change) lastRestore() Recovery {
	r, _ := kv.Get[Recovery](c, tRecovery.Seq(c.self().Incarnation))
	return r
}

// awaitsReturns reports whether a site of the tree may still return groups and people to this one.
func (c *change) awaitsReturns(from fusion.Site) bool {
	return c.mayReturn(from) && kv.Has(c, restoreEventKey())
}

// BackupNumbers are the dialled numbers of a site's own people and lasting groups in its backup.
type BackupNumbers struct {
	People []fusion.Number `cbor:"1,keyasint,omitempty"`
	Groups []fusion.Number `cbor:"2,keyasint,omitempty"`
}

// BackupNumbers returns those of the latest restore, if the site was restored as a member of a tree.
func (v *View) BackupNumbers() (BackupNumbers, bool, error) {
	return kv.Find[BackupNumbers](v.r, backupNumbersKey())
}

// noteBackup remembers where the backup ends, since later edits hide that.
func (c *change) noteBackup() {
	var numbers BackupNumbers
	self := c.self().Number
	kv.Each(c, tUnit.Key(), nil, ascending, func(_ kv.Key, u Unit) bool {
		if u.Kind == PersonUnit && u.Number.Site() == self && u.Number.Valid() {
			numbers.People = append(numbers.People, u.Number)
		}
		return true
	})
	for _, g := range kv.List[Group](c, tGroup.Key()) {
		if g.Kind != TemporaryGroup && g.Number.Site() == self {
			numbers.Groups = append(numbers.Groups, g.Number)
		}
	}
	c.Save(backupNumbersKey(), numbers)
	c.Save(skippedIDsKey(), highestUndialled(c)+skippedIDs)
	c.Save(restoreEventKey(), c.counters.Event)
}

// catchUpRestored makes later commands send a site what it has lost since its backup.
func (c *change) catchUpRestored(s fusion.Site, backup Millis) {
	c.returnAlerts(s)
	c.repeatCirculars(tree.SetOf(s), backup-backupMargin, false)
	self := c.self().Number
	for _, x := range sharings(c) {
		ours := x.Group.Site() == self && slices.Contains(x.Sites, s)
		if ours {
			c.reshareLater(x.Group, tree.SetOf(s))
		}
		if (ours || x.Group.Site() == s) && !kv.Has(c, tConferenceOf.Of(x.Group)) {
			c.returnLater(pendingReturn{To: s, Group: x.Group})
		}
	}
	if oneSided(c).Has(s) {
		c.sendOpenOrders(tree.SetOf(s), 0)
		c.resendMessages(s, backup-backupMargin, true)
	}
	if rollOf(c, s).Parent.Site == self { // the tree may still have it where it moved after its backup
		for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), noLimit) {
			c.returnLater(pendingReturn{To: s, Notice: k.LastID()})
		}
	}
}

func (c *change) returnLater(x pendingReturn) {
	c.Save(returnsKey().ID(c.opID(string(c.Encode(x)))), x)
}

// continueReturns sends one op of the first pending return.
func (c *change) continueReturns() {
	keys := kv.Keys(c, returnsKey(), 1)
	if len(keys) == 0 || !c.Roomy() {
		return
	}
	x, _ := kv.Get[pendingReturn](c, keys[0])
	if x.Group != 0 {
		x.Next = c.returnGroup(x)
	} else {
		x.Next = c.returnEvidence(x)
	}
	if x.Next == 0 {
		c.Delete(keys[0])
	} else {
		c.Save(keys[0], x)
	}
}

func (c *change) sendReturn(t op.Type, payload any, to fusion.Site) {
	o := op.Op{ID: c.ownOpID("returned", to), Type: t, Precedence: uint8(fusion.Priority)}
	c.send(ledger.Letter{Op: o}, payload, []fusion.Site{to})
}

// checkReturn checks an op that returns so many people.
func (c *change) checkReturn(from fusion.Site, people int) error {
	switch {
	case people > maxReturned:
		return bad("bad_payload", "an op returns at most %d people", maxReturned)
	case !treeOf(c).Listed.Has(from):
		return errWaits{memberRef + siteName(from)}
	}
	return nil
}

// Returning must end, or a site that is stolen years later could return what it likes. But a site that is cut off still
// owes us what it has, so only the days count on which it can reach us.

const (
	returnDays = 7
	returnDay  = Millis(24 * 3600e3)
)

func returnDaysKey() kv.Key { return tTree.Named("y") } // returnDaysLeft

// returnDaysLeft has the sites that a restored site knew, and that haven't used up their days.
type returnDaysLeft struct {
	Sites   [returnDays]tree.Set `cbor:"1,keyasint"` // by the days that they have left, less one
	Day     int64                `cbor:"2,keyasint"` // since 1970
	Counted tree.Set             `cbor:"3,keyasint"` // those that have used up that day
}

// sites returns those that have a day left.
func (l *returnDaysLeft) sites() (all tree.Set) {
	for _, s := range l.Sites {
		all = all.Or(s)
	}
	return all
}

// count takes a day from some sites, once.
func (l *returnDaysLeft) count(day int64, reached tree.Set) {
	if day != l.Day {
		l.Day, l.Counted = day, tree.SetOf()
	}
	reached = reached.Minus(l.Counted)
	for i, sites := range l.Sites {
		if l.Sites[i] = sites.Minus(reached); i > 0 {
			l.Sites[i-1] = l.Sites[i-1].Or(sites.And(reached))
		}
	}
	l.Counted = l.Counted.Or(reached)
}

// mayReturn reports whether a site may still return what a restore or a recovery has cost this one.
func (c *change) mayReturn(from fusion.Site) bool {
	r := c.lastRestore()
	if r.Incarnation == 0 {
		return false
	}
	left, _ := kv.Get[returnDaysLeft](c, returnDaysKey())
	return c.at()-r.At < returnDays*returnDay || left.sites().Has(from)
}

// beginReturnDays gives each known site all its days.
func (c *change) beginReturnDays() {
	known := treeOf(c).Listed
	for _, p := range neighbours(c) {
		known = known.Or(tree.SetOf(p.Site))
	}
	if known = known.Minus(tree.SetOf(c.self().Number)); isUpgraded(c) && !known.Empty() {
		var left returnDaysLeft
		left.Sites[returnDays-1] = known
		c.Save(returnDaysKey(), left)
	}
}

// countReturnDay takes today from a site that was just heard, and from all that fast links reach.
func (c *change) countReturnDay(heard fusion.Site) {
	left, counting := kv.Get[returnDaysLeft](c, returnDaysKey())
	if !counting {
		return
	}
	left.count(int64(c.at()/returnDay), routesOf(c).Fast.Or(tree.SetOf(heard)))
	if !left.sites().Empty() {
		c.Save(returnDaysKey(), left)
	} else {
		c.Delete(returnDaysKey())
	}
}

// A restored site has lost the neighbours that it enrolled after its backup, and drops their plain ops. So these
// write to it like any other member, until it has enrolled them again.

func oneSidedKey() kv.Key { return tTree.Named("E") } // tree.Set

func oneSided(r kv.Source) tree.Set {
	sites, _ := kv.Get[tree.Set](r, oneSidedKey())
	return sites
}

func (a *adoption) noteOneSided(roll tree.Roll) {
	s, before := roll.Self.Site, oneSided(a)
	sites := before.Minus(tree.SetOf(s))
	if !roll.Enrolled.Empty() && !roll.Enrolled.Has(a.site) && a.neighbour(s).enrolled() {
		sites.Add(s)
	}
	if sites != before {
		a.Save(oneSidedKey(), sites)
	}
}

// HasForgotten reports whether a restored site lacks a neighbour that still has it enrolled.
func (v *View) HasForgotten(restored, neighbour fusion.Site) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		enrolled := rollOf(r, restored).Enrolled
		return !enrolled.Empty() && !enrolled.Has(neighbour)
	})
}
