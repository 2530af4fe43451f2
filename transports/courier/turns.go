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

	now            time.Time
	sendGathered   bool      // the gathered letters go now, too
	lastGatheredAt time.Time // when the gathered letters were last written
	letters        map[queue.Key]writeHistory
	contents       map[queue.Hash]writeHistory // attachments and recordings
	missingList    writeHistory                // the list of contents that this site lacks
	onWritten      []func()                    // updates of the histories, which Written applies
	seen           map[queue.Key]bool          // the letters that were offered in this selection
	prunedAt       time.Time
}

// writeHistory says how often an item was written, and when last.
type writeHistory struct {
	mark  uint64 // the item's version
	count int
	last  time.Time
}

// Begin begins a selection.
func (t *Turns) Begin(now time.Time) {
	if t.letters == nil {
		t.letters, t.contents = make(map[queue.Key]writeHistory), make(map[queue.Hash]writeHistory)
	}
	t.now = now
	clockSetBack := now.Before(t.lastGatheredAt)
	t.sendGathered = now.Sub(t.lastGatheredAt) >= t.Gather || clockSetBack
	t.onWritten, t.seen = nil, make(map[queue.Key]bool)
}

// due reports whether to write a letter now. A new mark makes it a new letter.
func (t *Turns) due(x writeHistory, mark uint64) bool {
	if x.count == 0 || x.mark != mark {
		return true
	}
	return x.count <= t.Times && t.now.Sub(x.last) >= t.Again<<min(x.count-1, 16)
}

func (t *Turns) next(x writeHistory, mark uint64) writeHistory {
	if x.mark != mark {
		x.count = 0
	}
	return writeHistory{mark: mark, count: x.count + 1, last: t.now}
}

// Letter implements relay.Selection. It reports whether to write a letter now.
func (t *Turns) Letter(x queue.Letter) bool {
	t.seen[x.Key] = true
	was := t.letters[x.Key]
	if x.Kind == op.AckLetter && x.Mark == 0 { // acknowledges nothing: only a sign of life
		return false
	}
	urgent := x.Precedence <= fusion.Immediate // a smaller value is more urgent
	stillGathering := !urgent && !t.sendGathered
	if !t.due(was, x.Mark) || stillGathering {
		return false
	}
	t.onWritten = append(t.onWritten, func() { t.letters[x.Key] = t.next(was, x.Mark) })
	return true
}

// Content implements relay.Selection. It reports whether to write an attachment or a recording now.
func (t *Turns) Content(hash queue.Hash, _ int64) bool {
	was := t.contents[hash]
	const onlyVersion = 0 // a content never changes
	if !t.due(was, onlyVersion) {
		return false
	}
	t.onWritten = append(t.onWritten, func() { t.contents[hash] = t.next(was, onlyVersion) })
	return true
}

// Lacks implements relay.Selection. It reports whether to write the list of the contents that we lack. mark
// is the list's version, and 0 for an empty list.
func (t *Turns) Lacks(mark uint64, _ int) bool {
	was := t.missingList
	unchanged, empty := was.mark == mark, mark == 0
	nothingToSay := unchanged && (empty || !t.due(was, mark))
	if nothingToSay || !t.sendGathered { // the list goes only with the gathered letters
		return false
	}
	t.onWritten = append(t.onWritten, func() { t.missingList = t.next(was, mark) })
	return true
}

// contentMemory is how long Turns remembers a content after writing it.
const contentMemory = 30 * 24 * time.Hour

// Written confirms a selection whose files are in place.
func (t *Turns) Written() {
	for _, f := range t.onWritten {
		f()
	}
	if t.sendGathered {
		t.lastGatheredAt = t.now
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
	maps.DeleteFunc(t.contents, func(_ queue.Hash, x writeHistory) bool { return t.now.Sub(x.last) > contentMemory })
}

// Count returns how often a letter was written, and when it was last written.
func (t *Turns) Count(k queue.Key) (times int, last time.Time) {
	x := t.letters[k]
	return x.count, x.last
}
