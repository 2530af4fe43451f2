package apply

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// Two incarnations of a site can be alive at once, for example when a backup was restored as a copy beside the running
// site. We "follow" one of them, that is, treat it as the site. Each other one has a standing: replaced, rival or
// dismissed. The list of them all is the site's lineage.

// LineageSubject declares the incarnations of other sites.
func LineageSubject() Subject {
	return Subject{
		Commands: Commands{
			command.PeerHeard: OnCommand[state.IncarnationHearing]{
				Run: (*Change).hearIncarnation, Reserve: UseWholeReserve,
			},
			command.PeerFollow: OnCommand[state.IncarnationChoice]{
				Run: (*Change).chooseIncarnation, Audit: "peer.follow", Reserve: UseWholeReserve,
			},
		},
		Ops: Ops{
			op.RivalsHeard:       OnOp[rivalsOp]{Thin: op.State, FromSite: (*Change).takeRivals, Vital: true},
			op.IncarnationChosen: OnOp[choiceOp]{Thin: op.State, FromSite: (*Change).takeChoice, Vital: true},
		},
		Again: Resenders{
			rivalsRef: func(c *Change, dest fusion.Site, _ string) { c.tellRivals(dest) },
		},
	}
}

func (c *Change) hearIncarnation(h state.IncarnationHearing) error {
	if !c.neighbour(h.Site).Enrolled() || h.Site.Terminal() {
		return refuse.Missing("peer_unknown", "site %d is not enrolled", h.Site)
	}
	if err := state.CheckLabel("address", h.Address); err != nil {
		return err
	}
	c.applyHearing(h)
	return nil
}

// applyHearing updates a site's lineage after one of its incarnations was heard, as state.Lineage.Judge decides.
func (c *Change) applyHearing(h state.IncarnationHearing) {
	l := state.LineageOf(c, h.Site)
	previous, action := l.Followed, "peer.rival"
	// Nobody at a terminal could decide, so it keeps no rivals and goes with the incarnation that it hears.
	loserStanding := state.Rival
	if c.IsTerminal() {
		loserStanding = state.Replaced
	}
	switch l.Judge(h.Incarnation, h.AlsoFollowed, c.At()) {
	case state.Accept, state.Refuse:
		return
	case state.Contest:
		l.Note(state.OtherIncarnation{Incarnation: h.Incarnation, Standing: loserStanding, At: c.At(), Address: h.Address})
	case state.Return:
		c.follow(h.Site, &l, h.Incarnation, loserStanding)
		c.probe(h.Site)
	case state.ChangeOver:
		action = "peer.incarnation"
		// If the heard incarnation had lost only to a higher number, it is the original, and the previous one a copy.
		original := l.LostOnlyByNumber(h.Incarnation, c.At())
		c.follow(h.Site, &l, h.Incarnation, state.Replaced)
		l.Original = original
		if state.Recovers(h.Incarnation, previous) { // an administrator has recovered the site
			dismissOthers(&l, c.At())
		}
	}
	c.SaveLineage(h.Site, l)
	if previous != 0 { // a site's first incarnation isn't audited
		detail := fmt.Sprintf("heard %s beside or after %s; follows %s",
			state.IncarnationText(h.Incarnation), state.IncarnationText(previous), state.IncarnationText(l.Followed))
		c.AppendAudit(state.Audit{By: "system", Action: action, Target: state.SiteName(h.Site), Result: "ok",
			From: h.Address, Detail: detail})
	}
}

// follow changes over to an incarnation, and gives the previous one a standing. The caller saves the lineage.
func (c *Change) follow(s fusion.Site, l *state.Lineage, incarnation uint64, previousStanding state.Standing) {
	l.Forget(incarnation)
	if l.Followed != 0 {
		l.Note(state.OtherIncarnation{Incarnation: l.Followed, Standing: previousStanding, At: c.At()})
		c.notePeerIncarnation(s, incarnation)
	}
	l.Followed, l.Since = incarnation, c.At()
	l.Mark, l.Original = c.LastOp(s), false
}

// dismissOthers ends the claims of all incarnations but the followed one.
func dismissOthers(l *state.Lineage, at state.Millis) {
	for i, o := range l.Others {
		if o.Standing != state.Dismissed {
			l.Others[i].Standing, l.Others[i].At = state.Dismissed, at
		}
	}
}

func (c *Change) notePeerIncarnation(s fusion.Site, incarnation uint64) {
	if p := c.neighbour(s); p.Incarnation != incarnation {
		p.Incarnation = incarnation
		c.savePeer(p)
	}
}

// LastOp identifies the last op that we have written for a site.
func (c *Change) LastOp(s fusion.Site) state.Described {
	own := c.Self().Incarnation
	return state.Described{Incarnation: own, Seq: ledger.LastNumber(c, s, own)}
}

// probe sends a site our name and place, an op that every release knows. Its acknowledgement shows which incarnation is
// alive, and which ops that incarnation lacks.
func (c *Change) probe(s fusion.Site) {
	if !c.IsTerminal() {
		c.tellSite([]fusion.Site{s})
	}
}

// noteOpIncarnation notes which incarnation wrote an op. A site also sends the ops of its earlier
// incarnations, so such an op doesn't prove that its author is alive.
func (c *Change) noteOpIncarnation(s fusion.Site, incarnation uint64) {
	l := state.LineageOf(c, s)
	if !l.Knows(incarnation) && !ledger.Newer(l.Followed, incarnation) {
		c.applyHearing(state.IncarnationHearing{Site: s, Incarnation: incarnation})
	}
	if state.LineageOf(c, s).Followed == incarnation {
		c.notePeerIncarnation(s, incarnation)
	}
}

// noteAckIncarnation notes which incarnation wrote an acknowledgement, and reports whether it counts. After a
// change of incarnation, everything that the followed one lacks is sent again.
func (c *Change) noteAckIncarnation(a *op.Ack) bool {
	l := state.LineageOf(c, a.By)
	switch state.MeaningOf(c, a) {
	case state.AckAlive:
		// An acknowledgement doesn't show whether the followed incarnation is alive too. Assume so if we know the
		// author already: a late letter from an old incarnation must not displace its successor.
		alsoFollowed := l.Knows(a.ByIncarnation) && !c.IsTerminal()
		c.applyHearing(state.IncarnationHearing{Site: a.By, Incarnation: a.ByIncarnation, AlsoFollowed: alsoFollowed})
	case state.AckDoubtful:
		if !l.Knows(a.ByIncarnation) {
			l.Note(state.OtherIncarnation{Incarnation: a.ByIncarnation, Standing: state.Replaced, At: c.At()})
			l.Mark = c.LastOp(a.By)
			c.SaveLineage(a.By, l)
		}
		c.probe(a.By)
	}
	if state.LineageOf(c, a.By).Followed != a.ByIncarnation {
		return false
	}
	c.Ledger().Follow(a)
	return true
}

// supersedes reports whether an op's incarnation outranks the previous one: it is newer, or the followed one.
func (c *Change) supersedes(o *op.Op, previous uint64) bool {
	return ledger.Newer(o.Incarnation, previous) ||
		(o.Incarnation != previous && state.TracksLineage(c, o.Origin) &&
			state.LineageOf(c, o.Origin).Followed == o.Incarnation)
}

// FromCopy reports whether an op comes from a rival or a dismissed incarnation, which may define nothing here.
func (c *Change) FromCopy(o *op.Op) bool {
	l, _ := kv.Get[state.Lineage](c, state.LineageKey(o.Origin))
	standing := l.Standing(o.Incarnation)
	return standing == state.Rival || standing == state.Dismissed
}

// IsLaterOp reports whether an op comes after the one that last described something.
func (c *Change) IsLaterOp(o *op.Op, seq uint64, last state.Described) bool {
	laterInSequence := !ledger.Newer(last.Incarnation, o.Incarnation) && last.Seq <= seq
	later := c.supersedes(o, last.Incarnation) || laterInSequence
	return later && !c.FromCopy(o)
}
