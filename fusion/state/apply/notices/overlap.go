package notices

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// overlapLifetime is in seconds. A site tells its overlap anew when a link returns, so an old one needn't wait for that.
const overlapLifetime = 600

func checkOverlap(c *apply.Change, x state.Overlap, other fusion.Site) error {
	if len(x.People) > state.MaxTownshipPeople {
		return refuse.Bad("too_many_recipients", "at most %d recipients at once", state.MaxTownshipPeople)
	}
	if other == 0 || (other != c.Place().Parent && c.PeerOf(other).Parent != c.Self().Number) {
		return fusion.E(fusion.NotAllowed, "not_below", "site %d is neither the parent nor a child of this one", other)
	}
	return nil
}

// tellOverlap replaces an overlap that hasn't left yet.
func tellOverlap(c *apply.Change, x state.Overlap) error {
	n, err := FindNotice(c, x.Notice)
	if err != nil {
		return err
	}
	if err := checkOverlap(c, x, x.Site); err != nil || !n.Open() {
		return err
	}
	c.Save(state.TwinsToldKey(n.ID).Site(x.Site), len(x.People))
	sendOverlap(c, n, state.Overlap{Notice: n.ID, People: x.People}, x.Site)
	return nil
}

func sendOverlap(c *apply.Change, n state.Notice, x state.Overlap, to fusion.Site) {
	about := "overlap " + n.ID.String()
	o := op.Op{ID: c.OwnOpID(about, to), Type: op.OverlapTold, Precedence: uint8(fusion.Immediate), Exercise: n.Exercise}
	if !x.Stopped { // a stop is never told anew
		o.Lifetime = overlapLifetime
	}
	c.Send(ledger.Letter{Op: o, About: about, Fleeting: true, FastOnly: true}, x, []fusion.Site{to})
}

// tellStop makes the townships take over, since a stop counts only at its own site.
func tellStop(c *apply.Change, n state.Notice) {
	for _, k := range kv.Keys(c, state.TwinsToldKey(n.ID), kv.NoLimit) {
		if to := k.LastSite(); to != c.Place().Parent {
			c.Delete(k)
			sendOverlap(c, n, state.Overlap{Notice: n.ID, Stopped: true}, to)
		}
	}
}

func takeOverlap(c *apply.Change, x state.Overlap, o *op.Op, _ uint64) error {
	if !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	if err := checkOverlap(c, x, o.Origin); err != nil {
		return err
	}
	n, err := FindNotice(c, x.Notice)
	if err != nil {
		return state.ErrWaits{Ref: noticeRef(x.Notice)}
	}
	k := state.OverlapsKey(n.ID).Site(o.Origin)
	if old, _ := kv.Get[state.Overlap](c, k); o.HLC > old.Version {
		x.Site, x.Version = o.Origin, o.HLC
		state.SetIf(&x.People, old.People, x.Stopped)
		c.Save(k, x)
		announceOverlap(c, n)
	}
	return nil
}

// leaveToCounty keeps the rows, since senders and the sites above would never learn of a deleted one.
func leaveToCounty(c *apply.Change, x state.Leaving) error {
	n, err := FindNotice(c, x.Notice)
	if err != nil || !n.Open() {
		return err
	}
	if len(x.Units) > state.MaxListed {
		return refuse.Bad("too_many_recipients", "at most %d recipients at once", state.MaxListed)
	}
	l := openList(c, n)
	for _, unit := range x.Units {
		if old, there := l.get(unit); there && old.MayLeave() {
			l.put(old, state.Recipient{Site: old.Site, Unit: old.Unit, Name: old.Name, Division: old.Division,
				Why: state.MergedAway, Listed: old.Listed, Sent: state.Proof{At: c.At(), Means: state.BySite}})
		}
	}
	l.close()
	return nil
}

// announceOverlap wakes the lister.
func announceOverlap(c *apply.Change, n state.Notice) {
	p, _ := kv.Get[state.ListProgress](c, state.ProgressKey(n.ID))
	totals := state.WithForeignMembers(c, n, p.Total)
	c.Emit("notice_progress", n.ID.String(), state.NoticeProgress{Notice: n.ID, Tally: totals})
}

func listsTwins(x state.NoticeListing) bool {
	return slices.ContainsFunc(x.Recipients, func(r state.Recipient) bool { return r.CountedAt != 0 || r.Township != 0 })
}

// countTwin adds one of our rows, multiplied by times, to the people whom we share with another site.
func (l *recipientList) countTwin(r state.Recipient, times int) {
	if r.CountedAt != 0 {
		l.own.Twins.Add(r.Tally(), times)
	}
	if r.Township != 0 {
		l.changeSite(r.Township, func(p *state.SiteProgress) { p.Ours.Add(r.Tally(), times) })
	}
}

func (l *recipientList) applyTwinFinding(r *state.Recipient, f state.Finding) bool {
	county := l.change.Place().Parent
	switch {
	case !state.IsUpgraded(l.change):
		return false
	case f.What == state.FoundTwin:
		return state.SetIf(&r.CountedAt, county, r.CountedAt != county)
	case f.What == state.FoundNoTwin:
		return state.SetIf(&r.CountedAt, 0, r.CountedAt != 0)
	case f.Via == "":
		return state.SetIf(&r.Sent, state.Proof{}, r.IsOnlySentThere())
	case r.Sent.At != 0:
		return false
	}
	r.Sent, r.Unreachable = state.Proof{At: l.change.At(), Means: state.BySite, Via: f.Via}, ""
	return true
}
