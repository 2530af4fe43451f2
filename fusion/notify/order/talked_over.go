package order

import (
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

// reportDelay is how long after a sound's end a gateway may report that a radio was transmitting meanwhile.
const reportDelay = 2 * time.Second

// noteTalkedOver counts a radio net as absent if somebody transmitted there during the only sound that it got.
// A radio hears nothing while it transmits. The signal is then repeated, as a reminder, in the next pause.
func (o *order) noteTalkedOver(net string, at time.Time) {
	// answersFrom is reactionTime after a sound began. The window opens a little before the sound, and closes
	// when the gateway has had time to report.
	during := func(answersFrom time.Time) bool {
		return at.After(answersFrom.Add(-2*reactionTime)) && at.Before(answersFrom.Add(signalLength+reportDelay))
	}
	who := listener{net: net}
	o.update(func(r *state.RollCall) {
		for i, e := range r.Called {
			if e.Net != net || e.State == state.RollAnswered {
				continue
			}
			missedSignal := during(o.answersFrom)
			missedFirstReminder := e.Absent && during(o.reminded[who])
			if missedSignal || missedFirstReminder {
				r.Called[i].Absent = true
				delete(o.reminded, who)
				o.talkedOver.Add(1)
			}
		}
	})
}
