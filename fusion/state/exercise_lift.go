package state

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// cancelExerciseWarnings cancels an exercise's warnings at the other sites that have them. It uses ordinary
// cancellations, since those wait for a cut link, may overtake their warning, and are known to every release.
func (c *change) cancelExerciseWarnings(x Exercise) (cancelled []cancelledWarning) {
	var inForce []Notice
	kv.Scan(c, tNoticeTime.Key(), nil, descending, func(k kv.Key, _ []byte) bool {
		n, _ := kv.Get[Notice](c, noticeKey(k.LastID()))
		if n.Exercise == x.Name && n.inForceElsewhere() && n.Warning.Status == warning.Exercise {
			inForce = append(inForce, n)
		}
		// A clock that was set during the exercise may have dated a warning before its beginning.
		return n.At >= x.Began-MaxExercise*1000
	})
	for _, n := range inForce {
		if c.Roomy() && !kv.Has(c, noticeKey(n.ID.Derive(cancellationIDLabel))) {
			cancelled = append(cancelled, c.cancelElsewhere(n))
		}
	}
	return cancelled
}

// cancellationIDLabel derives a cancellation's ID from its warning's, so that each warning is cancelled once.
const cancellationIDLabel = "exercise over"

// inForceElsewhere reports whether a warning began here, and may still apply at another site. Stopping a
// notice affects only this site.
func (n Notice) inForceElsewhere() bool {
	beganHere := len(n.Above) == 0 && n.Watched == 0
	sentToOtherSites := len(n.Below) > 0 || n.Escalated
	return n.Kind.Warns() && beganHere && sentToOtherSites && (n.Open() || n.Cause == NoticeStopped)
}

// cancelElsewhere sends the cancellation of a warning to other sites. Nobody here gets it: the exercise's
// gateways are closed.
func (c *change) cancelElsewhere(old Notice) cancelledWarning {
	w := warning.Warning{ID: OwnWarningID(c.self().Number, old.ID.Derive(cancellationIDLabel)), Kind: warning.Cancel,
		Status: warning.Exercise, Scope: old.Warning.Scope, Audience: old.Warning.Audience,
		Refers: []warning.ID{old.Warning.ID}, Note: EndedWithExercise}
	w.ID.Sent = time.Unix(int64(c.at())/1000, 0).UTC()
	if w.ID.Sent.Before(old.Warning.ID.Sent) {
		w.ID.Sent = old.Warning.ID.Sent
	}
	n := Notice{Warning: &StoredWarning{w}, Exercise: old.Exercise, Audience: Audience{NamedOnly: true}}
	n.fillFromWarning()
	c.beginNotice(n, Notice{})
	c.tryKeepingAuditTarget(func() error { return c.endNotice(NoticeEnding{ID: n.ID, Cause: NoticeDone}) })
	return cancelledWarning{warning: old.ID, cancellation: n.ID}
}

// cancelledWarning is a warning that an exercise's end has cancelled.
type cancelledWarning struct{ warning, cancellation fusion.ID }

// listUnreached lists the people who got a warning by text or call as not reached by its cancellation.
// Otherwise the cancellation would count only other sites, and look complete.
func (c *change) listUnreached(x cancelledWarning) {
	n, err := c.notice(x.cancellation)
	if err != nil {
		return
	}
	site := c.self().Number
	var unreached []Recipient
	kv.Each(c, listKey(x.warning, recipientTag).Site(site), nil, ascending, func(_ kv.Key, r Recipient) bool {
		gotTextOrCall := r.Sent.At != 0 && ((r.Sent.Means != ByPage && r.Sent.Means != ByApp) || r.Texts+r.Calls > 0)
		if gotTextOrCall {
			unreached = append(unreached, Recipient{Site: site, Unit: r.Unit, Name: r.Name, Duty: r.Duty,
				Division: r.Division, Why: GotEarlier, Listed: c.at(), Unreachable: GatewaysShut})
		}
		return len(unreached) < MaxListed
	})
	l := c.openList(n)
	for _, r := range unreached {
		if c.Roomy() { // the command may still write more
			l.put(Recipient{}, r)
		}
	}
	l.close()
}
