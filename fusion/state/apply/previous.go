package apply

import (
	"cmp"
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

// This file has what only the upgrade from release 0.4, and working with sites of older releases, need. It is deleted
// after the next release: see "Cluster versions" in ../DESIGN.md.

// MayRun04 reports whether a site is served as one of release 0.4 or earlier.
func MayRun04(r kv.Source, s fusion.Site) bool {
	return state.AssumedRelease(r, s).Version <= state.PreviousVersion
}

// listedPast03 returns those of the sites that run release 0.4 or later, according to their entries in the tree.
func listedPast03(r kv.Source, sites tree.Set) tree.Set {
	t := state.TreeOf(r)
	var parents, able tree.Set
	for s := range sites.All() {
		parents.Add(t.Parents.Get(s))
	}
	entries := []tree.Entry{state.EntryOf(r, t, t.Root.Site)}
	for s := range parents.All() {
		entries = append(entries, state.RollOf(r, s).Children...)
	}
	for _, e := range entries {
		if e.Version > state.Version03 {
			able.Add(e.Site)
		}
	}
	return sites.And(able)
}

// askAgainIfGoneBack resends our untaken alerts in full to a site above that was downgraded to 0.3 or earlier. Such a
// site keeps no quiet copies of alerts, so it would acknowledge a request that refers to one, but leave it unread.
func (c *Change) askAgainIfGoneBack(s fusion.Site) {
	knewCopies := func(x state.Release) bool { return x.Version > state.Version03 }
	if !state.MayRun03(c, s) || !slices.ContainsFunc(kv.List[state.Release](c, state.ReleasesKey(s)), knewCopies) {
		return
	}
	for _, a := range state.OpenAlerts(c) {
		if a.State == state.AlertRaised && a.Unit.Site() == c.Self().Number && a.CallsInvolve(s) && c.Roomy() {
			c.sendToAsked(a, s)
		}
	}
}

// inferRelease learns from an op that its site has at least the version that such ops need.
func (c *Change) inferRelease(o *op.Op) {
	var version uint32
	switch o.Type {
	case op.NoticeSent, op.EvidenceSent, op.ReportBriefed, op.ReportSent, op.ReportAnswered:
		version = state.Version02
	case op.ReceiptMade:
		if x, err := state.OpPayload[receiptOp](o); err == nil && kv.Has(c, longTextsKey(o.Origin).ID(x.Message)) {
			version = state.VersionOfLongTexts
		}
	}
	if version == 0 || state.IsUpgraded(c) {
		return
	}
	if old, _ := kv.Get[state.Release](c, state.ReleaseKey(o.Origin, o.Incarnation)); old.Version < version {
		c.saveRelease(o.Origin, state.Release{Version: version, Incarnation: o.Incarnation})
	}
}

// countUnshown notes an op for the sites that may acknowledge it without showing it.
func (c *Change) countUnshown(o op.Op, payload any, to []fusion.Site) {
	m, _ := payload.(state.MessageOp)
	everyReleaseShows := !m.Long && o.Type != op.ReportSent && o.Type != op.NoticeSent
	if everyReleaseShows || !c.TracksReleases() {
		return
	}
	for _, s := range to {
		release := state.AssumedRelease(c, s)
		if release.ShowsWarnings() || (m.Long && release.ShowsLongTexts()) {
			continue
		}
		n, _ := kv.Get[state.Unshown](c, state.UnshownKey(s))
		switch o.Type {
		case op.ReportSent:
			n.Reports++
		case op.NoticeSent:
			n.Warnings++
		default:
			n.Messages++
			c.Set(longTextsKey(s).ID(o.ID), kv.Present)
		}
		c.Save(state.UnshownKey(s), n)
	}
}

// longTextsKey is the prefix of the long messages that a site has got, but that its release may not show.
func longTextsKey(s fusion.Site) kv.Key { return table.Release.Named("m").Site(s) }

// mayHide reports whether a site may keep a message without showing it.
func (c *Change) mayHide(s fusion.Site, message fusion.ID) bool {
	return kv.Has(c, longTextsKey(s).ID(message)) && !state.AssumedRelease(c, s).ShowsLongTexts()
}

// markLongTextsShown notes that an upgraded site shows the long texts that it has kept.
func (c *Change) markLongTextsShown(s fusion.Site) {
	if !state.AssumedRelease(c, s).ShowsLongTexts() {
		return
	}
	for _, k := range kv.Keys(c, longTextsKey(s), MaxExpire) {
		if !c.Roomy() {
			return
		}
		c.Delete(k)
		if was, _ := kv.Get[state.Carriage](c, table.Carriage.OfID(k.LastID()).Site(s)); was.State == state.Unreadable {
			host{c}.Carry(was.Message, s, ledger.Arrived)
		}
	}
}

func settledKey(s fusion.Site, incarnation uint64) kv.Key {
	return table.Lineage.Named("s").Site(s).U64(incarnation)
}

// settleGap applies a command that only a node of 0.4 proposes. Nothing else reads what it stores.
func (c *Change) settleGap(k state.PeerKey) error {
	c.Target = state.SiteName(k.Site)
	if !c.neighbour(k.Site).Enrolled() {
		return refuse.Missing("peer_unknown", "site %d is not enrolled", k.Site)
	}
	incarnation := state.LineageOf(c, k.Site).Followed
	c.Save(settledKey(k.Site, incarnation), ledger.Taken(c, k.Site, incarnation).Highest())
	return nil
}

// markAsPlay is markAlert as release 0.4 has it.
func (c *Change) markAsPlay(a *state.Alert, takesPart bool) {
	if takesPart {
		a.Exercise = cmp.Or(a.Exercise, c.Self().Exercise)
	}
	a.Text = c.WithLateNote(a.Text, a.Exercise, c.pressedAt(*a))
	// The sender may not know of the exercise: radios and cameras show no mark, and over a thin link a
	// terminal shows it late.
	if a.Exercise != "" && a.IsFrom(state.TerminalDevice, state.RadioPrefix, state.CameraAlarm, state.AnswerDevice) {
		a.Text = c.WithMayBeRealNote(a.Text)
	}
}

// oldUrgentLife is the longest lifetime of flash and above in release 0.4, in seconds.
const oldUrgentLife = 72 * 3600

// UrgentLife returns the lifetime of an urgent message or op whose writer has set none.
func (c *Change) UrgentLife() uint32 {
	if state.IsUpgraded(c) {
		return 0
	}
	return oldUrgentLife
}

// opLifetime leaves out a lifetime for which a site or terminal of release 0.4 would refuse the message.
func opLifetime(m state.Message) uint32 {
	if m.Precedence.Above(fusion.Immediate) && m.Lifetime > oldUrgentLife {
		return 0
	}
	return uint32(m.Lifetime)
}

// NoticeFlash says that a site got a warning as a flash message too, because its release may not show warnings.
type NoticeFlash struct {
	At      state.Millis       `cbor:"1,keyasint"`
	Receipt state.ReceiptState `cbor:"2,keyasint,omitempty"` // the furthest receipt of anybody there; 0: none
}

// FlashRouteKey is the key of a route: the unit and the group by which such flash messages are sent.
func FlashRouteKey(i int) kv.Key { return table.Release.Named("f").U64(uint64(i)) }

func FlashKey(notice fusion.ID, s fusion.Site) kv.Key { return state.ListKey(notice, "F").Site(s) }

// FlashID turns a notice's ID into that of its flash message on one of the routes, and back. Sites that
// pass the same warning on get the same ID, so the older site shows it once.
func FlashID(id fusion.ID, route int) fusion.ID {
	id[len(id)-1] ^= 0xFF - byte(route)
	return id
}

// takeFlashReceipt notes a receipt for a warning's flash message. It returns false if it is for another message.
func (c *Change) takeFlashReceipt(message fusion.ID, from fusion.Site, reached state.ReceiptState) bool {
	for i := 0; kv.Has(c, FlashRouteKey(i)); i++ {
		n, _ := kv.Get[state.Notice](c, state.NoticeKey(FlashID(message, i)))
		if f, there := kv.Get[NoticeFlash](c, FlashKey(n.ID, from)); there {
			f.Receipt = max(f.Receipt, reached)
			c.Save(FlashKey(n.ID, from), f)
			c.Emit("notice", n.ID.String(), n)
			return true
		}
	}
	return false
}
