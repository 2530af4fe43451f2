package notices

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// When an exercise ends, this file stops its notices here, and cancels its warnings at the other sites.

// stopNoticesOf stops an exercise's open notices, so that nobody is called for them any more.
func stopNoticesOf(c *apply.Change, x state.Exercise) {
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		if n, _ := kv.Get[state.Notice](c, state.NoticeKey(k.LastID())); n.Exercise == x.Name && c.Roomy() {
			StopNotices(c, []fusion.ID{n.ID})
		}
	}
}

// cancelWarningsOf cancels an exercise's warnings. The function that it returns lists the people who don't get the
// cancellation; that comes last, since a long list may reach the command's write limit.
func cancelWarningsOf(c *apply.Change, x state.Exercise) (last func()) {
	cancelled := cancelExerciseWarnings(c, x)
	return func() {
		for _, l := range cancelled {
			listUnreached(c, l)
		}
	}
}

// cancelledWarning is a warning that an exercise's end has cancelled.
type cancelledWarning struct{ warning, cancellation fusion.ID }

// cancelExerciseWarnings cancels an exercise's warnings at the other sites that have them. It uses ordinary
// cancellations, since those wait for a cut link, may overtake their warning, and are known to every release.
func cancelExerciseWarnings(c *apply.Change, x state.Exercise) (cancelled []cancelledWarning) {
	var inForce []state.Notice
	kv.Scan(c, table.NoticeTime.Key(), nil, kv.Descending, func(k kv.Key, _ []byte) bool {
		n, _ := kv.Get[state.Notice](c, state.NoticeKey(k.LastID()))
		if n.Exercise == x.Name && apply.InForceElsewhere(n) && n.Warning.Status == warning.Exercise {
			inForce = append(inForce, n)
		}
		// A clock that was set during the exercise may have dated a warning before its beginning.
		return n.At >= x.Began-state.MaxExercise*1000
	})
	for _, n := range inForce {
		if c.Roomy() && !kv.Has(c, state.NoticeKey(n.ID.Derive(apply.CancellationIDLabel))) {
			cancelled = append(cancelled, cancelElsewhere(c, n))
		}
	}
	return cancelled
}

// cancelElsewhere sends the cancellation of a warning to other sites. Nobody here gets it: the exercise's
// gateways are closed.
func cancelElsewhere(c *apply.Change, old state.Notice) cancelledWarning {
	w := warning.Warning{ID: state.OwnWarningID(c.Self().Number, old.ID.Derive(apply.CancellationIDLabel)),
		Kind:   warning.Cancel,
		Status: warning.Exercise, Scope: old.Warning.Scope, Audience: old.Warning.Audience,
		Refers: []warning.ID{old.Warning.ID}, Note: state.EndedWithExercise}
	w.ID.Sent = time.Unix(int64(c.At())/1000, 0).UTC()
	if w.ID.Sent.Before(old.Warning.ID.Sent) {
		w.ID.Sent = old.Warning.ID.Sent
	}
	n := state.Notice{Warning: &state.StoredWarning{Warning: w}, Exercise: old.Exercise,
		Audience: state.Audience{NamedOnly: true}}
	fillFromWarning(&n)
	BeginNotice(c, n, state.Notice{})
	c.TryKeepingAuditTarget(func() error { return endNotice(c, state.NoticeEnding{ID: n.ID, Cause: state.NoticeDone}) })
	return cancelledWarning{warning: old.ID, cancellation: n.ID}
}

// listUnreached lists the people who got a warning by text or call as not reached by its cancellation.
// Otherwise the cancellation would count only other sites, and look complete.
func listUnreached(c *apply.Change, x cancelledWarning) {
	n, err := FindNotice(c, x.cancellation)
	if err != nil {
		return
	}
	site := c.Self().Number
	var unreached []state.Recipient
	kv.Each(c, state.ListKey(x.warning, state.RecipientTag).Site(site), nil, kv.Ascending,
		func(_ kv.Key, r state.Recipient) bool {
			gotTextOrCall := r.Sent.At != 0 && ((r.Sent.Means != state.ByPage && r.Sent.Means != state.ByApp) ||
				r.Texts+r.Calls > 0)
			if gotTextOrCall {
				unreached = append(unreached, state.Recipient{Site: site, Unit: r.Unit, Name: r.Name, Duty: r.Duty,
					Division: r.Division, Why: state.GotEarlier, Listed: c.At(), Unreachable: state.GatewaysShut})
			}
			return len(unreached) < state.MaxListed
		})
	l := openList(c, n)
	for _, r := range unreached {
		if c.Roomy() { // the command may still write more
			l.put(state.Recipient{}, r)
		}
	}
	l.close()
}
