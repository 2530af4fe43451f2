package order

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// A radio net can miss a sound, which is an order's signal or one of its reminders. Its entry on the order's list is
// then marked Absent, so that a press of the key there confirms nothing until the net has heard a reminder.

// reportDelay is how long after a sound's end a gateway may report that a radio was transmitting meanwhile.
const reportDelay = 2 * time.Second

// noteTalkedOver is for a radio that transmitted during a sound, and so heard nothing. The signal is repeated, as
// a reminder, in the next pause.
func (o *order) noteTalkedOver(net string, at time.Time) {
	if o.noteMissed(net, at) {
		o.talkedOver.Add(1)
	}
}

// noteDeafNets is for nets whose gateways can't transmit. A failure shows only once the sound has begun.
func (g *Giver) noteDeafNets(o *order, groups []fusion.Number) {
	hears := make(map[string]bool)
	for _, n := range groups {
		st, _ := g.deps.Talks.State(fusion.GroupTalk(n))
		for _, s := range st.Seats {
			if s.Net != "" {
				hears[s.Net] = hears[s.Net] || !missesSignal(st, s)
			}
		}
	}
	for net, ok := range hears {
		if !ok {
			o.noteMissed(net, g.deps.Now())
		}
	}
}

// noteMissed handles a radio net that heard nothing at the given time. If its only sound so far was playing then, the
// net is marked Absent, and missed is true.
func (o *order) noteMissed(net string, at time.Time) (missed bool) {
	// answersFrom is reactionTime after a sound began. The window opens a little before the sound, and closes
	// when the gateway has had time to report.
	during := func(answersFrom time.Time) bool {
		return at.After(answersFrom.Add(-2*reactionTime)) && at.Before(answersFrom.Add(signalLength+reportDelay))
	}
	who := listener{net: net}
	o.mu.Lock()
	defer o.mu.Unlock()
	for i, e := range o.roll.Called {
		if e.Net != net || e.State == state.RollAnswered {
			continue
		}
		missedSignal := during(o.answersFrom)
		missedFirstReminder := e.Absent && during(o.reminded[who])
		if !missedSignal && !missedFirstReminder {
			continue
		}
		missed = true
		delete(o.reminded, who)
		if !e.Absent {
			o.roll.Called[i].Absent = true
			jobs.Poke(o.changed)
		}
	}
	return missed
}
