package courier

import (
	"maps"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// Turns selects what goes into a one-way directory for one site. Urgent letters go at once, others are gathered
// to share files. Without an acknowledgement a letter is written again at intervals that double, and after a
// restart of the process. Turns implements relay.Selection. It must not be used concurrently.
type Turns struct {
	Gather time.Duration // how long letters of priority and routine precedence are gathered
	Again  time.Duration // time until the first repetition; the time doubles after each
	Times  int           // maximum number of repetitions

	now          time.Time
	sendGathered bool      // the gathered letters go now, too
	gathered     time.Time // when they last went
	letters      map[queue.Key]turn
	contents     map[queue.Hash]turn
	lacks        turn
	chosen       []func()
	seen         map[queue.Key]bool
	prunedAt     time.Time
}

type turn struct {
	mark  uint64
	count int
	last  time.Time
}

// Begin begins a selection.
func (t *Turns) Begin(now time.Time) {
	if t.letters == nil {
		t.letters, t.contents = make(map[queue.Key]turn), make(map[queue.Hash]turn)
	}
	t.now, t.sendGathered = now, now.Sub(t.gathered) >= t.Gather || now.Before(t.gathered)
	t.chosen, t.seen = nil, make(map[queue.Key]bool)
}

// due reports whether to write a letter now. A new mark makes it a new letter.
func (t *Turns) due(x turn, mark uint64) bool {
	if x.count == 0 || x.mark != mark {
		return true
	}
	return x.count <= t.Times && t.now.Sub(x.last) >= t.Again<<min(x.count-1, 16)
}

func (t *Turns) next(x turn, mark uint64) turn {
	if x.mark != mark {
		x.count = 0
	}
	return turn{mark: mark, count: x.count + 1, last: t.now}
}

// Letter implements relay.Selection.
func (t *Turns) Letter(x queue.Letter) bool {
	t.seen[x.Key] = true
	was := t.letters[x.Key]
	if x.Kind == op.AckLetter && x.Mark == 0 { // it only says that this site is there
		return false
	}
	if !t.due(was, x.Mark) || !t.sendGathered && x.Precedence > fusion.Immediate {
		return false
	}
	t.chosen = append(t.chosen, func() { t.letters[x.Key] = t.next(was, x.Mark) })
	return true
}

// Content implements relay.Selection.
func (t *Turns) Content(hash queue.Hash, _ int64) bool {
	was := t.contents[hash]
	if !t.due(was, 0) {
		return false
	}
	t.chosen = append(t.chosen, func() { t.contents[hash] = t.next(was, 0) })
	return true
}

// Lacks implements relay.Selection.
func (t *Turns) Lacks(mark uint64) bool {
	was := t.lacks
	if was.mark == mark && (mark == 0 || !t.due(was, mark)) || !t.sendGathered {
		return false
	}
	t.chosen = append(t.chosen, func() { t.lacks = t.next(was, mark) })
	return true
}

// forgetContents is how long Turns remembers a content after writing it.
const forgetContents = 30 * 24 * time.Hour

// Written confirms a selection whose files are in place.
func (t *Turns) Written() {
	for _, f := range t.chosen {
		f()
	}
	if t.sendGathered {
		t.gathered = t.now
	}
	for k := range t.letters {
		if !t.seen[k] { // acknowledged or expired
			delete(t.letters, k)
		}
	}
	if t.now.Sub(t.prunedAt) < time.Hour {
		return
	}
	t.prunedAt = t.now
	maps.DeleteFunc(t.contents, func(_ queue.Hash, x turn) bool { return t.now.Sub(x.last) > forgetContents })
}

// Count returns how often a letter was written, and when it was last written.
func (t *Turns) Count(k queue.Key) (times int, last time.Time) {
	x := t.letters[k]
	return x.count, x.last
}
