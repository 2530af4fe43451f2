package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// A site that is upgraded from release 0.4 keeps that release's rules until the upgrade is confirmed, since nodes of
// both releases apply the same log. The files previous*.go have what that needs. Delete them with the next release:
// the compiler then names each place that asks them.

// The cluster versions of the releases.
const (
	version02 = 9
	version03 = 10
	// PreviousVersion is that of release 0.4, and the oldest whose rules this program has.
	PreviousVersion = 11

	versionOfLongTexts = 6
)

// isUpgraded reports whether the site has left the previous release's rules behind.
func isUpgraded(r kv.Source) bool { return clusterVersion(r) > PreviousVersion }

// Upgraded reports whether the commands and fields that this release has added may be proposed.
func (v *View) Upgraded() (bool, error) { return kv.Ask(v.r, isUpgraded) }

// Upgraded is View.Upgraded, and false for a record that can't be read.
func Upgraded(r Record) bool {
	upgraded, _ := Look(r, (*View).Upgraded)
	return upgraded
}

// assumedRelease is releaseOf for a rule that depends on it. A site that hasn't told its release counts as current,
// but 0.4 took it for the oldest. Field terminals and their sites never tell, and use only the oldest ops.
func assumedRelease(r kv.Source, s fusion.Site) Release {
	x := releaseOf(r, s)
	if x.Version >= version03 || s.Terminal() || !isUpgraded(r) {
		return x
	}
	if self, _ := kv.Get[Site](r, tSite.Key()); !self.Number.Terminal() {
		x.Version = ClusterVersion
	}
	return x
}

// AssumedRelease returns the release for which another site is served.
func (v *View) AssumedRelease(s fusion.Site) (Release, error) {
	return kv.Ask(v.r, func(r kv.Source) Release { return assumedRelease(r, s) })
}

// These report whether a site is served as one of that release, or of an earlier one.
func mayRun02(r kv.Source, s fusion.Site) bool { return assumedRelease(r, s).Version <= version02 }
func mayRun03(r kv.Source, s fusion.Site) bool { return assumedRelease(r, s).Version <= version03 }
func mayRun04(r kv.Source, s fusion.Site) bool {
	return assumedRelease(r, s).Version <= PreviousVersion
}

func unshownKey(s fusion.Site) kv.Key   { return tRelease.Named("u").Site(s) }
func longTextsKey(s fusion.Site) kv.Key { return tRelease.Named("m").Site(s) }

// listedPast03 returns those of some sites that their parents list with release 0.4 or later.
func listedPast03(r kv.Source, sites tree.Set) tree.Set {
	t := treeOf(r)
	var parents, able tree.Set
	for s := range sites.All() {
		parents.Add(t.Parents.Get(s))
	}
	entries := []tree.Entry{entryOf(r, t, t.Root.Site)}
	for s := range parents.All() {
		entries = append(entries, rollOf(r, s).Children...)
	}
	for _, e := range entries {
		if e.Version > version03 {
			able.Add(e.Site)
		}
	}
	return sites.And(able)
}

// askAgainIfGoneBack sends our untaken alerts whole to a site above that has gone back to a release without copies.
// That site acknowledges a call that names a copy, but keeps it unread.
func (c *change) askAgainIfGoneBack(s fusion.Site) {
	knewCopies := func(x Release) bool { return x.Version > version03 }
	if !mayRun03(c, s) || !slices.ContainsFunc(kv.List[Release](c, releasesKey(s)), knewCopies) {
		return
	}
	for _, a := range openAlerts(c) {
		if a.State == AlertRaised && a.Unit.Site() == c.self().Number && a.callsInvolve(s) && c.Roomy() {
			c.sendToAsked(a, s)
		}
	}
}

// Unshown counts what was sent to a site whose release may keep it without showing it.
type Unshown struct {
	Messages int `json:"messages,omitempty"` // with a long text
	Reports  int `json:"reports,omitempty"`  // incident reports
	Warnings int `json:"warnings,omitempty"` // messages of warnings
}

// ShowsLongTexts reports whether the site is known to show texts of more than MaxText octets.
func (r Release) ShowsLongTexts() bool { return r.Version >= versionOfLongTexts }

// ShowsWarnings reports whether the site is known to show warnings and incident reports.
func (r Release) ShowsWarnings() bool { return r.Version >= version02 }

// inferRelease learns from an op that its site has at least the version that such ops need.
func (c *change) inferRelease(o *op.Op) {
	var version uint32
	switch o.Type {
	case op.NoticeSent, op.EvidenceSent, op.ReportBriefed, op.ReportSent, op.ReportAnswered:
		version = version02
	case op.ReceiptMade:
		if x, err := opPayload[receiptOp](o); err == nil && kv.Has(c, longTextsKey(o.Origin).ID(x.Message)) {
			version = versionOfLongTexts
		}
	}
	if version == 0 || isUpgraded(c) {
		return
	}
	if old, _ := kv.Get[Release](c, releaseKey(o.Origin, o.Incarnation)); old.Version < version {
		c.saveRelease(o.Origin, Release{Version: version, Incarnation: o.Incarnation})
	}
}

// countUnshown notes an op for the sites that may acknowledge it without showing it.
func (c *change) countUnshown(o op.Op, payload any, to []fusion.Site) {
	m, _ := payload.(messageOp)
	everyReleaseShows := !m.Long && o.Type != op.ReportSent && o.Type != op.NoticeSent
	if everyReleaseShows || !c.tracksReleases() {
		return
	}
	for _, s := range to {
		release := assumedRelease(c, s)
		if release.ShowsWarnings() || (m.Long && release.ShowsLongTexts()) {
			continue
		}
		n, _ := kv.Get[Unshown](c, unshownKey(s))
		switch o.Type {
		case op.ReportSent:
			n.Reports++
		case op.NoticeSent:
			n.Warnings++
		default:
			n.Messages++
			c.Set(longTextsKey(s).ID(o.ID), kv.Present)
		}
		c.Save(unshownKey(s), n)
	}
}

// mayHide reports whether a site may keep a message without showing it.
func (c *change) mayHide(s fusion.Site, message fusion.ID) bool {
	return kv.Has(c, longTextsKey(s).ID(message)) && !assumedRelease(c, s).ShowsLongTexts()
}

// Unshown counts what a site was sent and isn't known to show.
func (v *View) Unshown(s fusion.Site) (Unshown, error) {
	n, _, err := kv.Find[Unshown](v.r, unshownKey(s))
	release, err2 := v.AssumedRelease(s)
	if release.ShowsLongTexts() {
		n.Messages = 0
	}
	if release.ShowsWarnings() {
		n.Reports, n.Warnings = 0, 0
	}
	return n, cmp.Or(err, err2)
}

// markLongTextsShown notes that an upgraded site shows the long texts that it has kept.
func (c *change) markLongTextsShown(s fusion.Site) {
	if !assumedRelease(c, s).ShowsLongTexts() {
		return
	}
	for _, k := range kv.Keys(c, longTextsKey(s), maxExpire) {
		if !c.Roomy() {
			return
		}
		c.Delete(k)
		if was, _ := kv.Get[Carriage](c, tCarriage.OfID(k.LastID()).Site(s)); was.State == Unreadable {
			host{c}.Carry(was.Message, s, ledger.Arrived)
		}
	}
}

func settledKey(s fusion.Site, incarnation uint64) kv.Key {
	return tLineage.Named("s").Site(s).U64(incarnation)
}

// settleGap applies a command that only a node of 0.4 proposes. Nothing else reads what it stores.
func (c *change) settleGap(k PeerKey) error {
	c.target = siteName(k.Site)
	if !c.neighbour(k.Site).enrolled() {
		return missing("peer_unknown", "site %d is not enrolled", k.Site)
	}
	incarnation := lineageOf(c, k.Site).Followed
	c.Save(settledKey(k.Site, incarnation), ledger.Taken(c, k.Site, incarnation).Highest())
	return nil
}

// markAsPlay is markAlert as release 0.4 has it.
func (c *change) markAsPlay(a *Alert, takesPart bool) {
	if takesPart {
		a.Exercise = cmp.Or(a.Exercise, c.self().Exercise)
	}
	a.Text = c.withLateNote(a.Text, a.Exercise, c.pressedAt(*a))
	// The sender may not know of the exercise: radios and cameras show no mark, and over a thin link a
	// terminal shows it late.
	if a.Exercise != "" && a.isFrom(terminalDevice, radioPrefix, CameraAlarm, answerDevice) {
		a.Text = withMayBeRealNote(a.Text)
	}
}

// oldUrgentLife is the longest lifetime of flash and above in release 0.4, in seconds.
const oldUrgentLife = 72 * 3600

// urgentLife returns the lifetime of an urgent message or op whose writer has set none.
func (c *change) urgentLife() uint32 {
	if isUpgraded(c) {
		return 0
	}
	return oldUrgentLife
}

// opLifetime leaves out a lifetime for which a site or terminal of release 0.4 would refuse the message.
func (m Message) opLifetime() uint32 {
	if m.Precedence.Above(fusion.Immediate) && m.Lifetime > oldUrgentLife {
		return 0
	}
	return uint32(m.Lifetime)
}
