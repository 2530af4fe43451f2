package state

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// IncarnationHearing says that an incarnation of another site is alive.
type IncarnationHearing struct {
	Site         fusion.Site `json:"site"`
	Incarnation  uint64      `json:"incarnation"`
	AlsoFollowed bool        `json:"also_followed,omitempty"` // the followed one is alive too
	Address      string      `json:"address,omitempty"`
}

func (c *change) hearIncarnation(h IncarnationHearing) error {
	if !c.peerOf(h.Site).live() || h.Site.Terminal() {
		return missing("peer_unknown", "site %d is not enrolled", h.Site)
	}
	if err := checkLabel("address", h.Address); err != nil {
		return err
	}
	c.hear(h)
	return nil
}

// hear carries out the verdict on an incarnation.
func (c *change) hear(h IncarnationHearing) {
	l := lineageOf(c, h.Site)
	was, action := l.Followed, "peer.rival"
	// Nobody at a terminal could decide, so it keeps no rivals and goes with the incarnation that it hears.
	standing := Rival
	if c.terminal() {
		standing = Replaced
	}
	switch l.Judge(h.Incarnation, h.AlsoFollowed, c.at()) {
	case Accept, Refuse:
		return
	case Contest:
		l.note(OtherIncarnation{Incarnation: h.Incarnation, Standing: standing, At: c.at(), Address: h.Address})
	case Return:
		c.follow(h.Site, &l, h.Incarnation, standing)
		c.probe(h.Site)
	case ChangeOver:
		action = "peer.incarnation"
		original := l.onlyOutnumbered(h.Incarnation, c.at())
		c.follow(h.Site, &l, h.Incarnation, Replaced)
		l.Original = original
		if recovers(h.Incarnation, was) {
			l.dismissOthers(c.at())
		}
	}
	c.saveLineage(h.Site, l)
	if was != 0 {
		detail := fmt.Sprintf("heard %s beside or after %s; follows %s",
			IncarnationText(h.Incarnation), IncarnationText(was), IncarnationText(l.Followed))
		c.chain(Audit{By: "system", Action: action, Target: siteName(h.Site), Result: "ok", From: h.Address, Detail: detail})
	}
}

// follow changes over to an incarnation, and gives the previous one a standing. The caller saves the lineage.
func (c *change) follow(s fusion.Site, l *Lineage, incarnation uint64, previous Standing) {
	l.forget(incarnation)
	if l.Followed != 0 {
		l.note(OtherIncarnation{Incarnation: l.Followed, Standing: previous, At: c.at()})
		c.notePeerIncarnation(s, incarnation)
	}
	l.Followed, l.Since, l.Mark, l.Original = incarnation, c.at(), c.lastOp(s), false
}

func (c *change) notePeerIncarnation(s fusion.Site, incarnation uint64) {
	if p := c.peerOf(s); p.Incarnation != incarnation {
		p.Incarnation = incarnation
		c.savePeer(p)
	}
}

func (c *change) lastOp(s fusion.Site) Described {
	own := c.self().Incarnation
	return Described{Incarnation: own, Seq: ledger.LastNumber(c, s, own)}
}

// probe sends a site an op that every release knows. Its acknowledgement shows which incarnation is alive, and
// what that one lacks.
func (c *change) probe(s fusion.Site) {
	if !c.terminal() {
		c.tellSite([]fusion.Site{s})
	}
}

// meetOp notes the incarnation of an op. A site also sends ops of its earlier incarnations, so those prove nothing.
func (c *change) meetOp(s fusion.Site, incarnation uint64) {
	l := lineageOf(c, s)
	if !l.knows(incarnation) && !ledger.Newer(l.Followed, incarnation) {
		c.hear(IncarnationHearing{Site: s, Incarnation: incarnation})
	}
	if lineageOf(c, s).Followed == incarnation {
		c.notePeerIncarnation(s, incarnation)
	}
}

// ackMeaning is what an acknowledgement says about its author's incarnation.
type ackMeaning uint8

const (
	ackFollowed ackMeaning = iota // it is of the followed incarnation
	ackAlive                      // it is of another one, which is alive
	ackDoubtful                   // it is of an earlier one, and may have been on its way for long
	ackIgnored
)

func meaningOf(r kv.Source, a *op.Ack) ackMeaning {
	l := lineageOf(r, a.By)
	self, _ := kv.Get[Site](r, tSite.Key())
	fresh := a.Incarnation == self.Incarnation && len(a.Numbers) > 0 &&
		(a.Incarnation != l.Mark.Incarnation || a.Numbers.Highest() > l.Mark.Seq)
	switch standing := l.Standing(a.ByIncarnation); {
	case a.ByIncarnation == l.Followed:
		return ackFollowed
	case standing == "" && ledger.Newer(l.Followed, a.ByIncarnation):
		return ackDoubtful
	case standing == "" || standing == Replaced && fresh:
		return ackAlive
	case standing == Replaced && !self.Number.Terminal() && !ledger.Waits(r, a.By, siteRef):
		return ackDoubtful
	}
	return ackIgnored
}

// meetAck notes the incarnation of an acknowledgement, and reports whether the acknowledgement counts. After a
// change of incarnation, everything that the followed one lacks is sent again.
func (c *change) meetAck(a *op.Ack) bool {
	switch l := lineageOf(c, a.By); meaningOf(c, a) {
	case ackAlive:
		// A letter can't tell whether the followed one lives, so a settled successor isn't given up for it.
		also := l.knows(a.ByIncarnation) && !c.terminal()
		c.hear(IncarnationHearing{Site: a.By, Incarnation: a.ByIncarnation, AlsoFollowed: also})
	case ackDoubtful:
		if !l.knows(a.ByIncarnation) {
			l.note(OtherIncarnation{Incarnation: a.ByIncarnation, Standing: Replaced, At: c.at()})
			l.Mark = c.lastOp(a.By)
			c.saveLineage(a.By, l)
		}
		c.probe(a.By)
	}
	if lineageOf(c, a.By).Followed != a.ByIncarnation {
		return false
	}
	c.ledger().Follow(a)
	return true
}

// supersedes reports whether an op is of a later incarnation than the one that defined something here.
func (c *change) supersedes(o *op.Op, was uint64) bool {
	return ledger.Newer(o.Incarnation, was) ||
		o.Incarnation != was && choosesAmong(c, o.Origin) && lineageOf(c, o.Origin).Followed == o.Incarnation
}

// fromCopy reports whether an op is of a rival or a dismissed incarnation, which defines nothing here.
func (c *change) fromCopy(o *op.Op) bool {
	l, _ := kv.Get[Lineage](c, lineageKey(o.Origin))
	standing := l.Standing(o.Incarnation)
	return standing == Rival || standing == Dismissed
}

// follows reports whether an op comes after the one that last described something.
func (c *change) follows(o *op.Op, seq uint64, last Described) bool {
	later := c.supersedes(o, last.Incarnation) || !ledger.Newer(last.Incarnation, o.Incarnation) && last.Seq <= seq
	return later && !c.fromCopy(o)
}

// AckIsNews reports whether an acknowledgement would change the record.
func (v *View) AckIsNews(a *op.Ack) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		chooses := choosesAmong(r, a.By)
		if chooses {
			if meaning := meaningOf(r, a); meaning != ackFollowed {
				return meaning != ackIgnored
			}
		}
		return ledger.AckIsNews(r, a, chooses)
	})
}
