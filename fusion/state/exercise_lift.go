package state

import (
	"time"

	"github.com/guantong-net/guantong/fusion/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// liftPlayed cancels an exercise's warnings at the other sites that have them. An ordinary cancellation waits for a
// cut link, may overtake its warning, and is understood by every release.
func (c *change) liftPlayed(x Exercise) {
	var played []Notice
	kv.Scan(c, tNoticeTime.Key(), nil, true, func(k kv.Key, _ []byte) bool {
		n, _ := kv.Get[Notice](c, noticeKey(k.LastID()))
		if n.Exercise == x.Name && n.inForceElsewhere() && n.Warning.Status == warning.Exercise {
			played = append(played, n)
		}
		// A clock that was set during the exercise may have dated a warning before its beginning.
		return n.At >= x.Began-MaxExercise*1000
	})
	for _, n := range played {
		if c.Roomy() && !kv.Has(c, noticeKey(n.ID.Derive(liftedWithExercise))) {
			c.lift(n)
		}
	}
}

const liftedWithExercise = "exercise over"

// inForceElsewhere reports whether a warning began here, and may still apply at another site. A stop is local.
func (n Notice) inForceElsewhere() bool {
	return n.Kind.Warns() && len(n.Above) == 0 && n.Watched == 0 && (len(n.Below) > 0 || n.Escalated) &&
		(n.Open() || n.Cause == NoticeStopped)
}

// lift sends the cancellation of a warning to other sites. Nobody here gets it: the exercise's gateways are closed.
func (c *change) lift(old Notice) {
	w := warning.Warning{ID: OwnWarningID(c.self().Number, old.ID.Derive(liftedWithExercise)), Kind: warning.Cancel,
		Status: warning.Exercise, Scope: old.Warning.Scope, Audience: old.Warning.Audience,
		Refers: []warning.ID{old.Warning.ID}, Note: EndedWithExercise}
	w.ID.Sent = time.Unix(int64(c.at())/1000, 0).UTC()
	if w.ID.Sent.Before(old.Warning.ID.Sent) {
		w.ID.Sent = old.Warning.ID.Sent
	}
	n := Notice{Warning: &StoredWarning{w}, Exercise: old.Exercise, Audience: Audience{NamedOnly: true}}
	n.describe()
	c.beginNotice(n, Notice{})
	c.inPassing(func() error { return c.endNotice(NoticeEnding{ID: n.ID, Cause: NoticeDone}) })
}
