package state

import "strings"

// RealMessageSince is the cluster version that added Message.Real.
const RealMessageSince = 10

// staysReal reports whether a message that is posted during an exercise gets no mark from it.
func (c *change) staysReal(m Message) bool {
	switch {
	case m.Outside != nil: // its gateway has marked it, if it belongs to the exercise
		return true
	case m.Real, c.beforeExercise(c.writtenAt(m)), c.inRealDanger(m.From):
		return true
	case c.isFromTerminal(m) && deniesExercise(m.Text):
		return true
	}
	// An answer that also goes to others may well belong to the exercise.
	return len(m.To) == 1 && c.inRealDanger(m.To[0])
}

func (c *change) isFromTerminal(m Message) bool {
	return c.gatheringEnabled() && m.From.Valid() && c.isOurTerminal(m.From)
}

// deniesExercise finds the words that a terminal's screen asks for. 是不是演练 is a question.
func deniesExercise(text string) bool {
	return strings.Contains(strings.ReplaceAll(text, "是不是演练", ""), "不是演练")
}

// doubtTerminalsMark asks dispatchers to check a terminal's marked call for help. Over a thin link the terminal may
// not have heard of the exercise yet.
func (c *change) doubtTerminalsMark(m *Message) {
	if m.Exercise != "" && c.isFromTerminal(*m) && pleaOf(*m) != nil && len(m.Text)+len(mayBeRealNote) <= MaxText {
		m.Text += mayBeRealNote
	}
}
