package state

import (
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// RealMessageSince is the cluster version that added Message.Real.
const RealMessageSince = 10

// answerPeriod is how long the answers to a real text stay real in an exercise.
const answerPeriod = Millis(time.Hour / time.Millisecond)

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
	return len(m.To) == 1 && (c.inRealDanger(m.To[0]) || c.awaitsRealAnswer(m.To[0]))
}

func (c *change) isFromTerminal(m Message) bool {
	return c.gatheringEnabled() && m.From.Valid() && c.isOurTerminal(m.From)
}

// deniesExercise finds the words that a terminal's screen asks for. 是不是演练 is a question.
func deniesExercise(text string) bool {
	return strings.Contains(strings.ReplaceAll(text, "是不是演练", ""), "不是演练")
}

// awaitsRealAnswer reports whether a unit has lately written an unmarked call for help, or any text by a gateway
// that takes no part in the exercise. A marked answer wouldn't leave by that gateway.
func (c *change) awaitsRealAnswer(unit fusion.Number) (awaits bool) {
	if !c.gatheringEnabled() || kindOf(c, unit) != "unit" {
		return false
	}
	left := DefaultLimit
	kv.Scan(c, tMailbox.Of(unit), nil, true, func(_ kv.Key, id []byte) bool {
		m, _ := kv.Get[Message](c, tMessage.OfID(fusion.ID(id)))
		if m.From == unit && m.Exercise == "" && c.at()-m.At <= answerPeriod {
			awaits = m.Plea != nil || c.isFromTerminal(m) && deniesExercise(m.Text) || m.isRealText()
		}
		left--
		return !awaits && left > 0
	})
	return awaits
}

func (m Message) isRealText() bool {
	return m.Outside != nil && m.Precedence != fusion.Routine &&
		(m.HasHelpWords() || !strings.HasSuffix(m.Text, mayBeRealNote))
}

// doubtTerminalsMark asks dispatchers to check a terminal's marked call for help. Over a thin link the terminal may
// not have heard of the exercise yet.
func (c *change) doubtTerminalsMark(m *Message) {
	if m.Exercise != "" && c.isFromTerminal(*m) && pleaOf(*m) != nil && len(m.Text)+len(mayBeRealNote) <= MaxText {
		m.Text += mayBeRealNote
	}
}
