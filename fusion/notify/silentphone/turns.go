package silentphone

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
)

// A team has more mobiles than a trunk has lines, so they take turns.
const (
	turnLength = 45 * time.Second // a silent mobile keeps its line this long, to hear an order's signal twice
	minPause   = 5 * time.Second  // the group must be quiet this long, so that no conversation is cut
	longTurn   = 2 * time.Minute  // after this silence any pause will do, or a busy group would hold the lines
)

// lastSpeech remembers when each unit has last spoken, and when somebody has in each group.
type lastSpeech struct {
	mu sync.Mutex
	at map[fusion.Number]time.Time
}

func (l *lastSpeech) of(n fusion.Number) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.at[n]
}

// NoteFloor takes a floor event of any node. It doesn't block.
func (w *Waker) NoteFloor(e talk.FloorEvent) {
	now := w.deps.Now()
	w.speech.mu.Lock()
	defer w.speech.mu.Unlock()
	w.speech.at[e.Unit], w.speech.at[e.Talk.Group] = now, now
}

// Waiting returns how many people wait for a line, except in an exercise. Safe for concurrent use.
func (w *Waker) Waiting() int { return int(w.waiting.Load()) }

// makeRoom hangs up mobiles that have had their turn: one for each person who waits, or one if a warning
// waits or the trunk is full.
func (w *Waker) makeRoom(waiting int, now time.Time) {
	for _, own := range w.rung {
		if _, spare := w.deps.Trunk(own.call); spare < 0 || w.deps.WarningWaits() {
			waiting = max(waiting, 1)
		}
	}
	for _, own := range w.rung {
		if waiting > 0 && w.turnIsOver(own, now) {
			w.hang(own)
			waiting--
		}
	}
}

func (w *Waker) turnIsOver(own *ownCall, now time.Time) bool {
	if !own.isOutside() || own.answered.IsZero() || w.deps.Talking(own.call.Group) {
		return false
	}
	silent := min(now.Sub(own.answered), now.Sub(w.speech.of(own.unit)))
	return silent >= longTurn || (silent >= turnLength && now.Sub(w.speech.of(own.call.Group)) >= minPause)
}
