package order

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// A telephone or a radio shows no text, so an order's words are read out in its groups, and so is its call-off. A group
// hears only the latest: a newer signal or speech ends the one before.

// freshCallOff is how old a call-off may be when a node learns of it, and still be read out.
const freshCallOff = time.Minute

// speeches tracks the orders and call-offs that this node reads out.
type speeches struct {
	mu        sync.Mutex
	stop      map[fusion.Number]context.CancelFunc // by group
	calledOff map[fusion.ID]state.Millis           // the recent call-offs that were read out
}

// replace ends the speech in some groups, and notes how to end the next. stop may be nil.
func (s *speeches) replace(groups []fusion.Number, stop context.CancelFunc) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stop == nil {
		s.stop = make(map[fusion.Number]context.CancelFunc)
	}
	for _, n := range groups {
		if old := s.stop[n]; old != nil {
			old()
		}
		s.stop[n] = stop
	}
}

// isNewCallOff remembers an order's call-off, and reports whether it was new. It forgets old call-offs.
func (s *speeches) isNewCallOff(r state.RollCall) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, seen := s.calledOff[r.ID]; seen {
		return false
	}
	recent := map[fusion.ID]state.Millis{r.ID: r.CalledOff}
	for id, at := range s.calledOff {
		if r.CalledOff-at < state.Millis(2*freshCallOff.Milliseconds()) {
			recent[id] = at
		}
	}
	s.calledOff = recent
	return true
}

func showsNoText(s talk.SeatState) bool { return s.Via != "console" }

// needsSpeech reports whether a telephone or a radio hears a group here, or may hear our order at another site.
func (g *Giver) needsSpeech(r state.RollCall, group fusion.Number) bool {
	if g.deps.Announcer == nil {
		return false
	}
	joined := g.deps.Joined(group)
	shared := r.GivenHere() && g.deps.Shared != nil && slices.ContainsFunc(joined, g.deps.Shared)
	return shared || slices.ContainsFunc(g.seats(joined), showsNoText)
}

// speak reads a text out in a group, and reports whether it was heard to its end.
func (g *Giver) speak(ctx context.Context, group fusion.Number, text, exercise string) bool {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	g.speeches.replace(g.deps.Joined(group), stop)
	x := notify.Speech{Text: text, Level: fusion.Flash, Exercise: exercise, GivesWay: true}
	if exercise != "" {
		x.Text, x.Level = "这是演练。"+text+"这是演练。", fusion.Routine // "This is an exercise."
	}
	_, err := g.deps.Announcer.Announce(ctx, g.deps.NewID(), group, x)
	if err != nil && ctx.Err() == nil {
		g.deps.Log.WarnContext(ctx, "an order or its call-off isn't read out", "group", group.String(), "error", err)
	}
	return err == nil
}

// speakOrder reads an order out after its signal or a reminder, unless all who are there have heard its words.
func (g *Giver) speakOrder(ctx context.Context, group fusion.Number, o *order) {
	r, joined := o.snapshot(), g.deps.Joined(group)
	if !g.needsSpeech(r, group) || g.isOvertaken(r, o.exercise, joined) {
		return
	}
	seats := slices.DeleteFunc(g.seats(joined), func(s talk.SeatState) bool { return !showsNoText(s) })
	if len(seats) > 0 && !slices.ContainsFunc(seats, o.lacksWords) {
		return
	}
	if g.speak(ctx, group, "撤离令。"+r.Order+"。", o.exercise) { // "Order to evacuate."
		o.noteWords(seats)
	}
}

// isOvertaken reports whether an order is called off, or a group has got a later one, which may say the opposite. An
// exercise's order never overtakes a real one.
func (g *Giver) isOvertaken(r state.RollCall, exercise string, groups []fusion.Number) bool {
	return slices.ContainsFunc(g.latestLists(g.deps.Now()), func(x state.RollCall) bool {
		if x.ID == r.ID {
			return x.CalledOff != 0
		}
		inGroup := slices.ContainsFunc(x.To(), func(n fusion.Number) bool { return slices.Contains(groups, n) })
		return x.IsOrder() && x.Start > r.Start && x.CalledOff == 0 && inGroup && (x.Exercise == "" || exercise != "")
	})
}

func (o *order) lacksWords(s talk.SeatState) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return !o.hasWords[listenerOf(s.Unit, s.Net)]
}

func (o *order) noteWords(seats []talk.SeatState) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, s := range seats {
		o.hasWords[listenerOf(s.Unit, s.Net)] = true
	}
}

// Changed takes a list as the record has stored it, and reads a new call-off out. It doesn't block.
func (g *Giver) Changed(r state.RollCall) {
	age := g.deps.Now().Sub(time.UnixMilli(int64(r.CalledOff)))
	if r.CalledOff == 0 || g.deps.CallOffWords == nil || age > freshCallOff || !g.speeches.isNewCallOff(r) {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if ctx := g.ctx; ctx != nil {
		g.running.Go(func() { g.speakCallOff(ctx, r) })
	}
}

// speakCallOff speaks only at the node that keeps the list, or that takes over from it. A call-off without a user comes
// from the end of an exercise, which has its own announcement.
func (g *Giver) speakCallOff(ctx context.Context, r state.RollCall) {
	if r.CalledOffBy == "" || (r.Node != g.cfg.Node && !g.deps.Orphan(r.Node)) {
		return
	}
	_, conversations := g.expandPatches(r.To())
	for _, group := range conversations {
		if text := g.deps.CallOffWords(r, group); text != "" && g.needsSpeech(r, group) {
			g.running.Go(func() { g.speak(ctx, group, text, r.Exercise) })
		}
	}
}

// Shared implements Deps.Shared.
func (s Store) Shared(group fusion.Number) bool {
	sites, _ := state.Find(s.Record, (*state.View).Sharers, group)
	return len(sites) > 0
}

// liveCallOff is the delay, in ms, below which a call-off came over a working fast link. Our groups then hear the
// giver's site read it out, so we don't repeat it.
const liveCallOff = state.Millis(10_000)

// CallOffWords implements Deps.CallOffWords. Without the record nothing is said, since another order may stand.
func (s Store) CallOffWords(r state.RollCall, group fusion.Number) string {
	text, _ := state.Look(s.Record, func(v *state.View) (string, error) {
		m, _ := v.Message(state.CallOffID(r.ID, 0))
		routes, _ := v.Routes()
		if !r.GivenHere() && m.From.Site() == r.Site && routes.Fast.Has(r.Site) && r.CalledOff-m.At < liveCallOff {
			return "", nil
		}
		switch under, err := v.UnderOrder(group, r.Exercise, r.CalledOff); {
		case err != nil:
			return "", err
		case under:
			return notify.CallOffText(r) + notify.OrderStands, nil
		}
		return notify.CallOffText(r), nil
	})
	return text
}
