package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/kv"
)

// Again implements ledger.Host.
func (h host) Again(dest fusion.Site, ref string) { h.tellAgain(dest, ref) }

// tellAgain sends the current state of a subject to one site.
func (c *change) tellAgain(dest fusion.Site, ref string) {
	if dest.Terminal() {
		return // terminals have no backups: one that lost its storage is enrolled again
	}
	to := []fusion.Site{dest}
	kind, name, _ := strings.Cut(ref, " ")
	name, last, _ := strings.Cut(name, "/")
	id, noID := fusion.ParseID(name)
	if kind == "receipt" {
		name = last
	}
	n, noNumber := fusion.ParseNumber(name, dest)
	switch {
	case kind == "group" && noNumber == nil:
		c.groupAgain(n, dest)
	case kind == "unit" && noNumber == nil: // before anything that may refer to it
		again(c, tUnit.Of(n), func(u Unit) { c.sendUnit(u, uint8(fusion.Flash), to) })
	case kind == enrolmentRef:
		again(c, toldEnrolmentKey(dest), func(x enrolmentOp) { c.sendEnrolment(x, dest) })
	case kind == siteNamesRef:
		again(c, heardEnrolmentKey(dest), func(x heardEnrolment) { c.sendSiteNames(x, dest) })
	case kind == releaseRef:
		c.tellRelease(to)
	case kind == rivalsRef:
		c.tellRivals(dest)
	case noID != nil: // a subject that this version doesn't know
	case kind == "message":
		again(c, tMessage.OfID(id), func(m Message) {
			c.Delete(tCarriage.OfID(id).Site(dest))
			c.sendMessage(m, to)
		})
	case kind == "receipt" && noNumber == nil:
		again(c, tMessage.OfID(id), func(m Message) {
			again(c, receiptKey(id, n), func(r Receipt) { c.relayReceipt(m, r) })
		})
	case kind == "missed":
		again(c, tMessage.OfID(id), c.tellMissed)
	case kind == "order":
		if r, there := findRollCall(c, id); there {
			c.sendOrder(r, dest)
		}
	case kind == "alert":
		again(c, tAlert.OfID(id), func(a Alert) { c.alertAgain(a, dest) })
	case kind == "report":
		again(c, reportKey(id), c.sendReport)
	case kind == "reported":
		again(c, reportKey(id), c.sendReportReceipt)
	case kind == "calls":
		again(c, tAlert.OfID(id), func(a Alert) { c.tellCalls(a, 0) })
	case kind == "notice":
		again(c, noticeKey(id), func(n Notice) { c.noticeAgain(n, dest) })
	case kind == "flash":
		again(c, noticeKey(id), func(n Notice) { c.flashAgain(n, dest) })
	case kind == "evidence":
		again(c, noticeKey(id), func(n Notice) { c.evidenceAgain(n, dest) })
	case kind == "burst":
		again(c, tBurst.OfID(id), func(b Burst) {
			c.Delete(tCarriage.OfID(id).Site(dest))
			c.sendBurst(b, to)
		})
	case kind == "heard":
		again(c, tBurst.OfID(id), func(b Burst) {
			if b.Late && !b.OnItsWay() {
				c.sayHeard(b, HeardLate)
			} else if !b.Late {
				c.sayHeard(b, HeardLive)
			}
		})
	}
}

// alertAgain sends an alert again to a site that shares its group, or that was asked to take it.
func (c *change) alertAgain(a Alert, dest fusion.Site) {
	self := c.self().Number
	switch {
	case self.Terminal():
		c.sendAlert(a, a.ID, []fusion.Site{dest})
	case c.sharedWith(a.Group, dest):
		c.tellAlert(a, self, []fusion.Site{dest})
	case a.named(dest) || a.Unit.Site() == dest:
		c.called(a, dest)
	}
}

// again calls do with an object, unless that was deleted.
func again[T any](c *change, k kv.Key, do func(T)) {
	if x, there := kv.Get[T](c, k); there {
		do(x)
	}
}

func (c *change) groupAgain(n fusion.Number, dest fusion.Site) {
	g, there := kv.Get[Group](c, tGroup.Of(n))
	sharers := c.sharers(n)
	if !there || !slices.Contains(sharers, dest) {
		c.tellGroupGone(n, []fusion.Site{dest})
		return
	}
	c.sendGroup(g, sharers, []fusion.Site{dest})
}
