package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// noteHeard records that something from a site has arrived, in any way. Unlike the nodes' own knowledge, this
// survives their restart.
func (c *change) noteHeard(s fusion.Site) {
	k := tHeard.OfSite(s)
	at, _ := kv.Get[Millis](c, k)
	// Before cluster version cleanupSince, nothing changed unless the time advanced. All nodes must apply old
	// commands alike, so that rule stays for them.
	if at >= c.at() && !c.cleanupEnabled() {
		return
	}
	c.endLostOnContact(s)
	if firstToday := at/returnDay != c.at()/returnDay; firstToday {
		c.countReturnDay(s)
	}
	if at < c.at() || c.fromWrongClock(at) {
		c.Save(k, c.at())
	}
}

// Heard returns when something from another site last arrived in our record; 0: never.
func (v *View) Heard(s fusion.Site) (Millis, error) {
	at, _, err := kv.Find[Millis](v.r, tHeard.OfSite(s))
	return at, err
}
