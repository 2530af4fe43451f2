package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A site that is restored from a backup has lost all that came later. The other sites of the tree still have much of
// it, and send it back in ops that we call returns. This file has both sides: the queue of returns that we owe, and how
// long a restored site accepts them. See "After a restore" in fusion/relay/tree/DESIGN.md.

// MaxReturned limits the members or recipients in one op.
const MaxReturned = 200

// PendingReturn is a group or a notice's list that a restored site is still to get back.
type PendingReturn struct {
	To     fusion.Site   `cbor:"1,keyasint"`
	Group  fusion.Number `cbor:"2,keyasint,omitempty"`
	Notice fusion.ID     `cbor:"3,keyasint,omitzero"`
	Next   fusion.Number `cbor:"4,keyasint,omitempty"` // the first unit that is left
}

// LastRestore returns the restore or recovery that began this incarnation, or the zero value.
func (c *Change) LastRestore() state.Recovery {
	r, _ := kv.Get[state.Recovery](c, table.Recovery.Seq(c.Self().Incarnation))
	return r
}

// AwaitsReturns reports whether a site of the tree may still return groups and people to this one.
func (c *Change) AwaitsReturns(from fusion.Site) bool {
	return c.MayReturn(from) && kv.Has(c, restoreEventKey())
}

// noteBackup notes which people, groups and events the backup had, before later commands add to them.
func (c *Change) noteBackup() {
	var numbers state.BackupNumbers
	self := c.Self().Number
	kv.Each(c, table.Unit.Key(), nil, kv.Ascending, func(_ kv.Key, u state.Unit) bool {
		if u.Kind == state.PersonUnit && u.Number.Site() == self && u.Number.Valid() {
			numbers.People = append(numbers.People, u.Number)
		}
		return true
	})
	for _, g := range kv.List[state.Group](c, table.Group.Key()) {
		if g.Kind != state.TemporaryGroup && g.Number.Site() == self {
			numbers.Groups = append(numbers.Groups, g.Number)
		}
	}
	c.Save(state.BackupNumbersKey(), numbers)
	c.Save(state.SkippedIDsKey(), state.HighestUndialled(c)+skippedIDs)
	c.Save(restoreEventKey(), c.Counters.Event)
}

// catchUpRestored makes later commands send a site what it has lost since its backup.
func (c *Change) catchUpRestored(s fusion.Site, backup state.Millis) {
	c.returnAlerts(s)
	c.repeatCirculars(tree.SetOf(s), backup-backupMargin, false)
	self := c.Self().Number
	for _, x := range state.Sharings(c) {
		ours := x.Group.Site() == self && slices.Contains(x.Sites, s)
		if ours {
			c.reshareLater(x.Group, tree.SetOf(s))
		}
		if (ours || x.Group.Site() == s) && !kv.Has(c, table.ConferenceOf.Of(x.Group)) {
			c.returnLater(PendingReturn{To: s, Group: x.Group})
		}
	}
	if state.OneSided(c).Has(s) {
		c.sendOpenOrders(tree.SetOf(s), 0)
		c.resendMessages(s, backup-backupMargin, true)
	}
	if state.RollOf(c, s).Parent.Site == self { // the tree may still have it where it moved after its backup
		for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
			c.returnLater(PendingReturn{To: s, Notice: k.LastID()})
		}
	}
}

func (c *Change) returnLater(x PendingReturn) {
	c.Save(state.ReturnsKey().ID(c.OpID(string(c.Encode(x)))), x)
}

// continueReturns sends one op of the first pending return.
func (c *Change) continueReturns() {
	keys := kv.Keys(c, state.ReturnsKey(), 1)
	if len(keys) == 0 || !c.Roomy() {
		return
	}
	x, _ := kv.Get[PendingReturn](c, keys[0])
	if x.Group != 0 {
		x.Next = c.returnGroup(x)
	} else {
		x.Next = c.Rules.On.ReturnEvidence(c, x)
	}
	if x.Next == 0 {
		c.Delete(keys[0])
	} else {
		c.Save(keys[0], x)
	}
}

// SendReturn sends a restored site one op with what it has lost.
func (c *Change) SendReturn(t op.Type, payload any, to fusion.Site) {
	o := op.Op{ID: c.OwnOpID("returned", to), Type: t, Precedence: uint8(fusion.Priority)}
	c.Send(ledger.Letter{Op: o}, payload, []fusion.Site{to})
}

// CheckReturn refuses a return with too many people, and makes it wait until the tree lists its sender.
func (c *Change) CheckReturn(from fusion.Site, people int) error {
	switch {
	case people > MaxReturned:
		return refuse.Bad("bad_payload", "an op returns at most %d people", MaxReturned)
	case !state.TreeOf(c).Listed.Has(from):
		return state.ErrWaits{Ref: state.MemberRef + state.SiteName(from)}
	}
	return nil
}

func restoreEventKey() kv.Key { return table.Tree.Named("b") } // the last event in our backup
func revivedKey() kv.Key      { return table.Tree.Named("n") } // number → the incarnation in which it came back
func returnedTagsKey() kv.Key { return table.Tree.Named("m") } // the same, for the ID of a member's addition or removal

// Returns are accepted for seven days only, or a site that is stolen years later could return what it likes. But a site
// that is cut off still owes us what it has, so for each site only the days count on which it can reach us.

const (
	returnDays = 7
	returnDay  = state.Millis(24 * 3600e3)
)

func returnDaysKey() kv.Key { return table.Tree.Named("y") } // returnDaysLeft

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

// count uses up one day of each reached site, unless that site was already counted on this day.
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

// MayReturn reports whether a site may still return what a restore or a recovery has cost this one.
func (c *Change) MayReturn(from fusion.Site) bool {
	r := c.LastRestore()
	if r.Incarnation == 0 {
		return false
	}
	left, _ := kv.Get[returnDaysLeft](c, returnDaysKey())
	return c.At()-r.At < returnDays*returnDay || left.sites().Has(from)
}

// beginReturnDays gives each known site all its days.
func (c *Change) beginReturnDays() {
	known := state.TreeOf(c).Listed
	for _, p := range state.Neighbours(c) {
		known = known.Or(tree.SetOf(p.Site))
	}
	if known = known.Minus(tree.SetOf(c.Self().Number)); state.IsUpgraded(c) && !known.Empty() {
		var left returnDaysLeft
		left.Sites[returnDays-1] = known
		c.Save(returnDaysKey(), left)
	}
}

// countReturnDay uses up today for a site that was just heard, and for all sites that fast links reach.
func (c *Change) countReturnDay(heard fusion.Site) {
	left, counting := kv.Get[returnDaysLeft](c, returnDaysKey())
	if !counting {
		return
	}
	left.count(int64(c.At()/returnDay), state.RoutesOf(c).Fast.Or(tree.SetOf(heard)))
	if !left.sites().Empty() {
		c.Save(returnDaysKey(), left)
	} else {
		c.Delete(returnDaysKey())
	}
}

// noteOneSided notes whether a neighbour that we have enrolled doesn't have us enrolled, as after its restore.
func (a *adoption) noteOneSided(roll tree.Roll) {
	s, before := roll.Self.Site, state.OneSided(a)
	sites := before.Minus(tree.SetOf(s))
	if !roll.Enrolled.Empty() && !roll.Enrolled.Has(a.site) && a.neighbour(s).Enrolled() {
		sites.Add(s)
	}
	if sites != before {
		a.Save(state.OneSidedKey(), sites)
	}
}
