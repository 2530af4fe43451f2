package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Returning must end, or a site that is stolen years later could return what it likes. But a site that is cut off still
// owes us what it has, so only the days count on which it can reach us.

const (
	// returnDaysSince is the cluster version from which those days are counted.
	returnDaysSince = 12
	returnDays      = 7
	returnDay       = Millis(24 * 3600e3)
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
	if known = known.Minus(tree.SetOf(c.self().Number)); c.clusterReached(returnDaysSince) && !known.Empty() {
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
