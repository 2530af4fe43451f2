package state

import "github.com/guantong-net/guantong/fusion/state/kv"

// WrittenSince is the cluster version since which a message or a report may say when it was written.
const WrittenSince = 10

// lateNote ends a text that was written during an exercise and arrived after its end. It says: "Please
// verify: sent during the exercise, received only after its end".
const lateNote = "（请核实：演练期间发出，演练结束后才收到）"

// writtenAt returns when a message was written, or 0 if it didn't wait for a link.
func (c *change) writtenAt(m Message) Millis {
	// From cluster version GatherSince on, the time that a field terminal gave its message counts instead.
	if m.Written == 0 && c.clusterReached(GatherSince) && c.isOurTerminal(m.From) {
		return m.At
	}
	return m.Written
}

// pressedAt returns when an alert's key was pressed, or 0 if the alert didn't wait for a link.
func (c *change) pressedAt(a Alert) Millis {
	if !c.clusterReached(GatherSince) || a.Came == 0 {
		return 0
	}
	return a.Raised
}

// beforeExercise reports whether a time is known, and lies before the beginning of the present exercise. A
// text that was written then is real.
func (c *change) beforeExercise(at Millis) bool {
	if at == 0 {
		return false
	}
	x, _ := currentExercise(c)
	return at < x.Began
}

// withLateNote adds lateNote to a text that needs it. The text gets no mark: its writer may be in real danger,
// and nobody looks at an exercise that has ended.
func (c *change) withLateNote(text, mark string, written Millis) string {
	if mark != "" || written == 0 || len(text)+len(lateNote) > MaxText || !c.inEndedExercise(written) {
		return text
	}
	return text + lateNote
}

func (c *change) inEndedExercise(at Millis) (within bool) {
	kv.Scan(c, tExerciseTime.Key(), nil, descending, func(k kv.Key, _ []byte) bool {
		x, _ := kv.Get[Exercise](c, exerciseKey(k.LastID()))
		within = x.Began <= at && at < x.Ended
		return at < x.Began
	})
	return within
}
