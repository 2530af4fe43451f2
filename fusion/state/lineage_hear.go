package state

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Of a site's incarnations we follow one: we treat it as the site. When another is heard, Lineage.Judge
// decides whether to change over to it, return to it, or contest it as a rival that lives beside the followed
// one. The standing of any other incarnation is Replaced (it may return), Rival, Dismissed, or "" if unknown.

// IncarnationHearing says that an incarnation of another site is alive.
type IncarnationHearing struct {
	Site         fusion.Site `json:"site"`
	Incarnation  uint64      `json:"incarnation"`
	AlsoFollowed bool        `json:"also_followed,omitempty"` // the followed one is alive too
	Address      string      `json:"address,omitempty"`
}

func (c *change) hearIncarnation(h IncarnationHearing) error {
	if !c.neighbour(h.Site).enrolled() || h.Site.Terminal() {
		return missing("peer_unknown", "site %d is not enrolled", h.Site)
	}
	if err := checkLabel("address", h.Address); err != nil {
		return err
	}
	c.applyHearing(h)
	return nil
}

// applyHearing carries out the verdict on an incarnation.
func (c *change) applyHearing(h IncarnationHearing) {
	l := lineageOf(c, h.Site)
	previous, action := l.Followed, "peer.rival"
	// Nobody at a terminal could decide, so it keeps no rivals and goes with the incarnation that it hears.
	loserStanding := Rival
	if c.isTerminal() {
		loserStanding = Replaced
	}
	switch l.Judge(h.Incarnation, h.AlsoFollowed, c.at()) {
	case Accept, Refuse:
		return
	case Contest:
		l.note(OtherIncarnation{Incarnation: h.Incarnation, Standing: loserStanding, At: c.at(), Address: h.Address})
	case Return:
		c.follow(h.Site, &l, h.Incarnation, loserStanding)
		c.probe(h.Site)
	case ChangeOver:
		action = "peer.incarnation"
		// If it was displaced only by a higher number, it is the original, and the previous one a copy.
		original := l.lostOnlyByNumber(h.Incarnation, c.at())
		c.follow(h.Site, &l, h.Incarnation, Replaced)
		l.Original = original
		if recovers(h.Incarnation, previous) { // an administrator has recovered the site
			l.dismissOthers(c.at())
		}
	}
	c.saveLineage(h.Site, l)
	if previous != 0 { // a site's first incarnation isn't audited
		detail := fmt.Sprintf("heard %s beside or after %s; follows %s",
			IncarnationText(h.Incarnation), IncarnationText(previous), IncarnationText(l.Followed))
		c.appendAudit(Audit{By: "system", Action: action, Target: siteName(h.Site), Result: "ok", From: h.Address, Detail: detail})
	}
}

// follow changes over to an incarnation, and gives the previous one a standing. The caller saves the lineage.
func (c *change) follow(s fusion.Site, l *Lineage, incarnation uint64, previousStanding Standing) {
	l.forget(incarnation)
	if l.Followed != 0 {
		l.note(OtherIncarnation{Incarnation: l.Followed, Standing: previousStanding, At: c.at()})
		c.notePeerIncarnation(s, incarnation)
	}
	l.Followed, l.Since = incarnation, c.at()
	l.Mark, l.Original = c.lastOp(s), false
}

func (c *change) notePeerIncarnation(s fusion.Site, incarnation uint64) {
	if p := c.neighbour(s); p.Incarnation != incarnation {
		p.Incarnation = incarnation
		c.savePeer(p)
	}
}

// lastOp identifies the last op that we have written for a site.
func (c *change) lastOp(s fusion.Site) Described {
	own := c.self().Incarnation
	return Described{Incarnation: own, Seq: ledger.LastNumber(c, s, own)}
}

// probe sends a site an op that every release knows. Its acknowledgement shows which incarnation is alive, and
// which ops that incarnation lacks. The op just says our site's name and place.
func (c *change) probe(s fusion.Site) {
	if !c.isTerminal() {
		c.tellSite([]fusion.Site{s})
	}
}

// noteOpIncarnation notes which incarnation wrote an op. A site also sends the ops of its earlier
// incarnations, so such an op doesn't prove that its author is alive.
func (c *change) noteOpIncarnation(s fusion.Site, incarnation uint64) {
	l := lineageOf(c, s)
	if !l.knows(incarnation) && !ledger.Newer(l.Followed, incarnation) {
		c.applyHearing(IncarnationHearing{Site: s, Incarnation: incarnation})
	}
	if lineageOf(c, s).Followed == incarnation {
		c.notePeerIncarnation(s, incarnation)
	}
}

// ackMeaning is what an acknowledgement says about its author's incarnation.
type ackMeaning uint8

const (
	ackFollowed ackMeaning = iota // from the followed incarnation
	ackAlive                      // from another one, which is alive
	ackDoubtful                   // from an earlier one; it may have been on its way for long
	ackIgnored                    // it changes nothing
)

// meaningOf judges an acknowledgement. Its author is incarnation a.ByIncarnation of site a.By; a.Incarnation
// is the incarnation of our site whose ops it acknowledges.
func meaningOf(r kv.Source, a *op.Ack) ackMeaning {
	l := lineageOf(r, a.By)
	self, _ := kv.Get[Site](r, tSite.Key())
	// l.Mark is our last op before an incarnation was replaced. An acknowledgement of a later op is fresh:
	// only a living incarnation can have seen that op.
	acksOurPresentOps := a.Incarnation == self.Incarnation && len(a.Numbers) > 0
	fresh := acksOurPresentOps && (a.Incarnation != l.Mark.Incarnation || a.Numbers.Highest() > l.Mark.Seq)
	switch standing := l.Standing(a.ByIncarnation); {
	case a.ByIncarnation == l.Followed:
		return ackFollowed
	case standing == "" && ledger.Newer(l.Followed, a.ByIncarnation): // unknown, and older than the followed one
		return ackDoubtful
	case standing == "" || (standing == Replaced && fresh):
		return ackAlive
	// A doubtful acknowledgement leads to a probe, which is an op about siteRef. So ignore the acknowledgement
	// if we are a terminal, which sends no probes, or if a probe is waiting already.
	case standing == Replaced && !self.Number.Terminal() && !ledger.Waits(r, a.By, siteRef):
		return ackDoubtful
	}
	return ackIgnored
}

// noteAckIncarnation notes which incarnation wrote an acknowledgement, and reports whether it counts. After a
// change of incarnation, everything that the followed one lacks is sent again.
func (c *change) noteAckIncarnation(a *op.Ack) bool {
	l := lineageOf(c, a.By)
	switch meaningOf(c, a) {
	case ackAlive:
		// An acknowledgement doesn't show whether the followed incarnation is alive too. If its author is a
		// known one, assume so: a successor that has served for long must not be displaced by a mere letter.
		alsoFollowed := l.knows(a.ByIncarnation) && !c.isTerminal()
		c.applyHearing(IncarnationHearing{Site: a.By, Incarnation: a.ByIncarnation, AlsoFollowed: alsoFollowed})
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

// supersedes reports whether an op's incarnation outranks the previous one: it is newer, or the followed one.
func (c *change) supersedes(o *op.Op, previous uint64) bool {
	return ledger.Newer(o.Incarnation, previous) ||
		(o.Incarnation != previous && tracksLineage(c, o.Origin) && lineageOf(c, o.Origin).Followed == o.Incarnation)
}

// fromCopy reports whether an op comes from a rival or a dismissed incarnation, which may define nothing here.
func (c *change) fromCopy(o *op.Op) bool {
	l, _ := kv.Get[Lineage](c, lineageKey(o.Origin))
	standing := l.Standing(o.Incarnation)
	return standing == Rival || standing == Dismissed
}

// isLaterOp reports whether an op comes after the one that last described something.
func (c *change) isLaterOp(o *op.Op, seq uint64, last Described) bool {
	laterInSequence := !ledger.Newer(last.Incarnation, o.Incarnation) && last.Seq <= seq
	later := c.supersedes(o, last.Incarnation) || laterInSequence
	return later && !c.fromCopy(o)
}

// AckIsNews reports whether an acknowledgement would change the record.
func (v *View) AckIsNews(a *op.Ack) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		tracked := tracksLineage(r, a.By)
		if tracked {
			if meaning := meaningOf(r, a); meaning != ackFollowed {
				return meaning != ackIgnored
			}
		}
		return ledger.AckIsNews(r, a, tracked) || needsProbe(r, a)
	})
}
