package broadcast

import (
	"sync"
	"time"
)

// messagesPerDay is what the last four digits of a message's ID can count.
const messagesPerDay = 10_000

const beijingOffset, secondsPerDay = 8 * 3600, 24 * 3600 // seconds

// dayOf returns a time on the day for which a number was made.
func dayOf(number uint64) time.Time { return time.Unix(int64(number/messagesPerDay)*secondsPerDay, 0) }

// playable reports whether a number may be a message's. A platform need not play one whose ID ends in 0000
// (GD/J 082-2018, table 2).
func playable(number uint64) bool { return number%messagesPerDay != 0 }

// Numbers gives the packets of one node their numbers. A platform drops a packet whose ID it has seen, so no
// number may come twice. A node must also get numbers while it has no quorum.
//
// Numbers follow the time of day, which survives the loss of a disk. The last one is stored, which survives a
// clock that goes back. Each node of a site has a lane: the numbers with one remainder modulo the node count.
type Numbers struct {
	Lane func() (own, of int) // this node's index, and the number of the site's nodes
	Load func() (uint64, error)
	Save func(uint64) error
	// Restored returns when the site was last restored, or the zero time. It may be nil.
	Restored func() time.Time

	mu         sync.Mutex
	last       uint64
	lastAnswer uint64
}

// next returns the number for a message. An error of the disk comes with a number that is still good to use.
func (n *Numbers) next(now time.Time) (uint64, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	var loadErr error
	if n.last == 0 { // the first number since the start
		n.last, loadErr = n.Load()
		n.last = max(n.last, n.usedBeforeRestore(now))
	}
	n.last = n.inLane(max(n.last+1, numberAt(now)))
	for !playable(n.last) {
		n.last = n.inLane(n.last + 1)
	}
	if err := n.Save(n.last); err != nil {
		return n.last, err
	}
	return n.last, loadErr
}

// numberAt returns the number that belongs to a time. It grows by messagesPerDay each day, in Beijing time.
func numberAt(t time.Time) uint64 {
	return uint64(t.Unix()+beijingOffset) * messagesPerDay / secondsPerDay
}

// usedBeforeRestore returns the highest number that a lost disk is assumed to have held. Many messages in
// quick succession use up numbers ahead of the time of day.
func (n *Numbers) usedBeforeRestore(now time.Time) uint64 {
	const longestBurst = 500 // numbers: 72 minutes of the day
	if n.Restored == nil {
		return 0
	}
	at := n.Restored()
	if at.IsZero() {
		return 0
	}
	return min(numberAt(at), numberAt(now)) + longestBurst
}

// nextAnswer returns the number for an answer. These are far above those of messages, and don't use them up.
func (n *Numbers) nextAnswer(now time.Time) uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.lastAnswer = n.inLane(max(n.lastAnswer+1, uint64(now.UnixMicro())))
	return n.lastAnswer
}

// inLane rounds a number up to this node's lane.
func (n *Numbers) inLane(least uint64) uint64 {
	lane, lanes := n.Lane()
	for least%uint64(lanes) != uint64(lane) {
		least++
	}
	return least
}
