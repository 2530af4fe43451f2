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
	remindEvery = 30 * time.Second
	remindFor   = 2 * time.Second
	pauseFor    = 3 * time.Second // silence before a reminder, so that it interrupts nobody
)

// remind repeats the signal in a group, in the pauses of speech, until ctx ends. Patches may change in the
// meantime: in each conversation, only the first group of the order's list plays it.
func (g *Giver) remind(ctx context.Context, group fusion.Number, o *order) {
	const look = 500 * time.Millisecond
	var quiet, since time.Duration
	for range jobs.Every(ctx, look) {
		joined := g.deps.Joined(group)
		if since += look; !o.first(group, joined) {
			since = 0
			continue
		}
		st, _ := g.deps.Talks.State(fusion.GroupTalk(group))
		if quiet += look; !st.Burst.IsZero() || len(st.Queue) > 0 {
			quiet = 0
		}
		if o.elsewhere && st.Talker == 0 && st.Name == reminder { // all sites of the group hear it, so one is enough
			o.setReminder(nil, nil, g.seats(joined), g.deps.Now().Add(reactionTime))
			since = 0
		}
		if since < remindEvery || quiet < pauseFor {
			continue
		}
		if seats := g.seats(joined); o.waitsFor(seats) {
			g.soundAgain(ctx, group, o, seats)
			since = 0
		}
	}
}

// seats lists everybody in some groups. Each group reports only its own, even while they are patched.
func (g *Giver) seats(groups []fusion.Number) (all []talk.SeatState) {
	for _, n := range groups {
		st, _ := g.deps.Talks.State(fusion.GroupTalk(n))
		all = append(all, st.Seats...)
	}
	return all
}

// soundAgain plays the reminder once. Unlike the signal it is no emergency, and stops as soon as somebody
// wants to talk.
func (g *Giver) soundAgain(ctx context.Context, group fusion.Number, o *order, seats []talk.SeatState) {
	m := &signalLeg{indications: make(chan talk.Indication, 16)}
	options := talk.JoinOptions{Name: reminder, Via: "console", MayTalk: true, Mark: &o.exercise}
	seat, err := g.deps.Talks.Join(ctx, fusion.GroupTalk(group), m, options)
	if err != nil {
		g.deps.Log.WarnContext(ctx, "an order isn't sounded again", "group", group.String(), "error", err)
		return
	}
	defer seat.Leave()
	id := g.deps.NewID()
	seat.Request(talk.Request{ID: id, Precedence: fusion.Routine})
	defer seat.Release()
	if !m.granted(ctx, id, time.Second) {
		return // somebody has begun to talk
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	all := g.deps.Joined(group)
	o.setReminder(all, stop, seats, g.deps.Now().Add(reactionTime))
	defer o.setReminder(all, nil, nil, time.Time{})
	if err := sound(ctx, seat, remindFor); err != nil && ctx.Err() == nil {
		g.deps.Log.ErrorContext(ctx, "an order isn't sounded again", "group", group.String(), "error", err)
	}
}

// first reports whether a group comes before the other groups of its conversation in the order's list.
func (o *order) first(group fusion.Number, joined []fusion.Number) bool {
	i := slices.IndexFunc(o.groups, func(n fusion.Number) bool { return n == group || slices.Contains(joined, n) })
	return o.groups[i] == group
}

// waitsFor reports whether somebody without a console is there and hasn't confirmed.
func (o *order) waitsFor(seats []talk.SeatState) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.roll.End == 0 && slices.ContainsFunc(seats, func(s talk.SeatState) bool {
		return s.Via != "console" && slices.ContainsFunc(o.roll.Called, func(e state.RollEntry) bool {
			return e.State != state.RollAnswered && e.Net == s.Net && (e.Net != "" || e.Unit != 0 && e.Unit == s.Unit)
		})
	})
}

// setReminder records which people hear the reminder, and how to stop it, or that it is over.
func (o *order) setReminder(groups []fusion.Number, stop context.CancelFunc, seats []talk.SeatState,
	answers time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, n := range groups {
		o.sounding[n] = stop
	}
	for _, s := range seats {
		if _, known := o.reminded[s.Unit]; !known && s.Unit != 0 {
			o.reminded[s.Unit] = answers
		}
	}
}

// giveWay stops the reminder in a group where somebody has pressed the key. A unit that heard only its
// beginning hasn't heard the order.
func (o *order) giveWay(group fusion.Number, at time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	stop := o.sounding[group]
	if stop == nil {
		return
	}
	stop()
	maps.DeleteFunc(o.reminded, func(_ fusion.Number, answers time.Time) bool { return at.Before(answers) })
}

// heardLater reports whether somebody who was absent when the order was given had heard a reminder by then.
func (o *order) heardLater(unit fusion.Number, at time.Time) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	answers, heard := o.reminded[unit]
	return heard && !at.Before(answers)
}
