package order

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// A telephone or a radio shows no text, so the signal is repeated there until the order is confirmed.
const (
	remindEvery    = 30 * time.Second
	reminderLength = 2 * time.Second
	minSilence     = 3 * time.Second // silence before a reminder, so that it interrupts nobody
	greetingLength = 5 * time.Second // a telephone that joins is told its keys first
)

// remind repeats the signal in a group, in the pauses of speech, until ctx ends. Patches may change in the
// meantime: in each conversation, only the first group of the order's list plays it.
func (g *Giver) remind(ctx context.Context, group fusion.Number, o *order) {
	const pollInterval = 500 * time.Millisecond
	var quiet, sinceReminder time.Duration
	var talkedOver int64
	present := telephonesOf(g.seats(g.deps.Joined(group)))
	if o.previousNode != "" {
		clear(present) // we took the order over, and only the previous node knew who had heard the signal
	}
	for range jobs.Every(ctx, pollInterval) {
		joined := g.deps.Joined(group)
		sinceReminder += pollInterval
		if !o.playsReminder(group, joined) {
			sinceReminder = 0
			continue
		}
		g.noteDeafNets(o, joined)
		st, _ := g.deps.Talks.State(fusion.GroupTalk(group))
		quiet += pollInterval
		if !st.Burst.IsZero() || len(st.Queue) > 0 {
			quiet = 0
		}
		// Another site is playing the reminder. All sites of the group hear it, so ours isn't needed.
		if o.fromOtherSite && st.Talker == 0 && st.Name == reminderName && st.Exercise == o.exercise {
			o.setReminder(joined, nil, g.seats(joined), g.deps.Now().Add(reactionTime))
			sinceReminder = 0
		}
		// A radio net has missed a sound because it was transmitting, so a reminder is due at once.
		if n := o.talkedOver.Load(); n != talkedOver {
			talkedOver, sinceReminder = n, remindEvery
		}
		seats := g.seats(joined)
		if o.noteLatecomers(present, seats) { // remind a new telephone right after its greeting
			sinceReminder = max(sinceReminder, remindEvery-greetingLength)
		}
		if sinceReminder < remindEvery || quiet < minSilence {
			continue
		}
		if needsReminder(o.snapshot(), seats) {
			if !g.yieldsToRealOrder(o, group, seats) {
				g.playReminder(ctx, group, o, seats)
				g.speakOrder(ctx, group, o)
			}
			sinceReminder = 0
		}
	}
}

// seats lists those who hear some groups. Each group reports only its own, even while they are patched.
func (g *Giver) seats(groups []fusion.Number) (all []talk.SeatState) {
	for _, n := range groups {
		st, _ := g.deps.Talks.State(fusion.GroupTalk(n))
		for _, s := range st.Seats {
			if !missesSignal(st, s) {
				all = append(all, s)
			}
		}
	}
	return all
}

// playReminder plays the reminder once. Unlike the signal it is no emergency, and stops as soon as somebody
// wants to talk.
func (g *Giver) playReminder(ctx context.Context, group fusion.Number, o *order, seats []talk.SeatState) {
	leg := &signalLeg{indications: make(chan talk.Indication, 16)}
	options := talk.JoinOptions{Name: reminderName, Via: "console", MayTalk: true, Mark: &o.exercise}
	seat, err := g.deps.Talks.Join(ctx, fusion.GroupTalk(group), leg, options)
	if err != nil {
		g.deps.Log.WarnContext(ctx, "an order isn't sounded again", "group", group.String(), "error", err)
		return
	}
	defer seat.Leave()
	id := g.deps.NewID()
	seat.Request(talk.Request{ID: id, Precedence: fusion.Routine})
	defer seat.Release()
	if !leg.awaitGrant(ctx, id, time.Second) {
		return // somebody has begun to talk
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	all := g.deps.Joined(group)
	o.setReminder(all, stop, seats, g.deps.Now().Add(reactionTime))
	defer o.setReminder(all, nil, nil, time.Time{})
	if err := playPattern(ctx, seat, reminderLength, o.exercise); err != nil && ctx.Err() == nil {
		g.deps.Log.ErrorContext(ctx, "an order isn't sounded again", "group", group.String(), "error", err)
	}
}

// playsReminder reports whether a group comes before the others of its conversation in the order's list.
func (o *order) playsReminder(group fusion.Number, joined []fusion.Number) bool {
	i := slices.IndexFunc(o.groups, func(n fusion.Number) bool { return n == group || slices.Contains(joined, n) })
	return o.groups[i] == group
}

// needsReminder reports whether somebody without a console is there and hasn't confirmed.
func needsReminder(r state.RollCall, seats []talk.SeatState) bool {
	return r.End == 0 && slices.ContainsFunc(seats, func(s talk.SeatState) bool {
		return s.Via != "console" && slices.ContainsFunc(r.Called, func(e state.RollEntry) bool {
			sameUnit := e.Unit != 0 && e.Unit == s.Unit
			sameListener := e.Net == s.Net && (e.Net != "" || sameUnit) // a radio net counts as one
			return e.State != state.RollAnswered && sameListener
		})
	})
}

// listener is a unit, or a whole radio net.
type listener struct {
	unit fusion.Number
	net  string
}

func listenerOf(unit fusion.Number, net string) listener {
	if net != "" {
		return listener{net: net}
	}
	return listener{unit: unit}
}

// setReminder records how to stop the reminder in the groups (nil: it is over), and from when a press of
// the seats that hear it counts.
func (o *order) setReminder(groups []fusion.Number, stop context.CancelFunc, seats []talk.SeatState,
	answersFrom time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, n := range groups {
		o.stopReminder[n] = stop
		if len(seats) > 0 {
			o.lastReminder[n] = state.MillisOf(answersFrom)
		}
	}
	for _, s := range seats {
		who := listenerOf(s.Unit, s.Net)
		if _, known := o.reminded[who]; !known {
			o.reminded[who] = answersFrom
		}
	}
}

// interruptReminder stops the reminder in a group where somebody has pressed the key. A unit that heard only
// its beginning hasn't heard the order.
func (o *order) interruptReminder(group fusion.Number, at time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	stop := o.stopReminder[group]
	if stop == nil {
		return
	}
	stop()
	maps.DeleteFunc(o.reminded, func(_ listener, answersFrom time.Time) bool { return at.Before(answersFrom) })
}

// heardReminder reports whether somebody who was absent when the order was given had heard a reminder by then.
func (o *order) heardReminder(who listener, at time.Time) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	answersFrom, heard := o.reminded[who]
	return heard && !at.Before(answersFrom)
}
