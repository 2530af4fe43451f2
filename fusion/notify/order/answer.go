package order

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// People confirm an order by signing for its message, or by pressing the talk key. A press counts only if the
// person can have known of the order: they heard its signal or a reminder, or their page showed it.

// answer may confirm an order: a press of the key in a group, or a signed message.
type answer struct {
	at      time.Time // by this node's clock, since another one's may be wrong
	group   fusion.Number
	unit    fusion.Number
	net     string // the radio net, if a radio was keyed
	message fusion.ID
	shown   fusion.ID // the only order that a press confirms; zero: all
	atPage  bool      // the unit has a console or a phone's page open
	// exerciseSignal is when a telephone or a radio last heard the signal of an exercise; zero: never.
	exerciseSignal state.Millis
	// emergency is set for a call for help. The caller may be unable to obey the order, so it confirms nothing.
	emergency bool
	// byApp is set for a Mumble app. Its gateway knows what was read out, and signs for that.
	byApp bool
	// transmitting is set for a radio that was on the air during the speech of somebody else, and heard nothing.
	transmitting bool
}

// pressKey identifies floor events that say the same, so that only the latest of them needs to stay queued.
type pressKey struct {
	unit, group          fusion.Number
	net, name            string
	kind                 talk.Kind
	emergency, continued bool
	signal               fusion.ID // each signal is an order's own
}

// Pressed records a press of the key at any node, even if it got no floor. It doesn't block.
func (g *Giver) Pressed(e talk.FloorEvent) {
	switch talk.Kind(e.Kind) {
	case talk.Granted, talk.Denied, talk.Queued, talk.Revoked, ended:
		key := pressKey{unit: e.Unit, group: e.Talk.Group, net: e.Net, name: e.Name, kind: talk.Kind(e.Kind),
			emergency: e.Emergency, continued: e.Continued}
		if e.Unit == 0 && e.Name == signalName {
			key.signal = e.Burst
		}
		g.presses.Put(key, e)
	}
}

// ended is the kind of a floor event at the end of a burst.
const ended talk.Kind = "ended"

func (g *Giver) pressed(e talk.FloorEvent) {
	switch {
	case e.Unit == 0 && e.Name == signalName:
		g.signalled(e)
	case e.Unit == 0 && e.Name == reminderName, talk.Kind(e.Kind) == ended: // neither is a press
	case e.Continued, talk.Kind(e.Kind) == talk.Revoked: // no new press: the key was down already
		if e.Net != "" {
			g.answered(answer{at: g.deps.Now(), group: e.Talk.Group, net: e.Net, transmitting: true})
		}
	case e.Stranger: // it says nothing of the net's own people
	default:
		g.noteSignalOnAir(e.Talk.Group)
		a := answer{at: g.deps.Now(), group: e.Talk.Group, unit: e.Unit, net: e.Net, emergency: e.Emergency, byApp: e.App}
		a.atPage = a.net == "" && g.deps.AtPage != nil && g.deps.AtPage(a.unit)
		if a.atPage {
			a.shown = g.onScreen(a.unit, a.group, a.at)
		} else {
			a.exerciseSignal = g.lastExerciseSignal(a.group, a.at)
		}
		g.answered(a)
		g.pressedLate(a)
	}
}

// signalled records the signal of an order, given by any node or by another site.
func (g *Giver) signalled(e talk.FloorEvent) {
	switch talk.Kind(e.Kind) {
	case talk.Granted:
		g.noteSignal(e.Burst, e.Talk.Group, g.deps.Now())
		g.speeches.replace([]fusion.Number{e.Talk.Group}, nil)
	case ended:
		// If the signal's start was missed, date it back so that presses count from now on.
		over := g.noteSignal(e.Burst, e.Talk.Group, g.deps.Now().Add(-reactionTime)).done
		select {
		case <-over:
		default:
			close(over)
		}
	}
}

// Signed records that somebody has signed for a message. It doesn't block.
func (g *Giver) Signed(r state.Receipt) {
	if r.State >= state.Signed {
		g.answered(answer{at: g.deps.Now(), unit: r.Recipient, message: r.Message})
	}
}

func (g *Giver) answered(a answer) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for len(g.answers) > 0 && a.at.Sub(g.answers[0].at) > g.cfg.Open { // no list is open for longer
		g.answers = g.answers[1:]
	}
	g.answers = append(g.answers, a)
	if !a.message.IsZero() {
		if o := g.signedBy[a.message]; o != nil {
			o.applyAnswer(a)
		}
		return
	}
	for _, o := range g.orders {
		o.applyAnswer(a)
	}
}

// applyAnswer confirms the order for the people that an answer stands for.
func (o *order) applyAnswer(a answer) {
	switch {
	case !a.message.IsZero():
		if slices.Contains(o.messages, a.message) {
			o.confirm(a.at, func(x state.RollEntry) bool { return x.Unit == a.unit }, state.RollBySignature)
		}
	case !slices.Contains(o.groups, a.group):
	case a.transmitting:
		o.noteTalkedOver(a.net, a.at)
	case !a.at.Before(o.answersFrom):
		o.interruptReminder(a.group, a.at)
		// A page shows one order at a time, and none that the record lacks.
		showedAnother := !a.shown.IsZero() && a.shown != o.roll.ID
		unseen := a.atPage && (!o.isRecorded() || showedAnother)
		// One talker says nothing of a partner's other people, so a dispatcher ticks a partner off.
		if a.emergency || a.byApp || unseen || o.answersExercise(a) || partner.IsNet(a.net) {
			return
		}
		// A press confirms for a whole radio net, or else for one unit. An absent one must have heard a reminder.
		heardReminder := o.heardReminder(listenerOf(a.unit, a.net), a.at)
		byTelephone := !a.atPage && a.net == ""
		if !heardReminder && byTelephone && o.cameLate(a.unit) { // it joined after the signal
			return
		}
		o.confirm(a.at, func(x state.RollEntry) bool {
			sameNet := x.Net != "" && x.Net == a.net
			sameUnit := x.Net == "" && x.Unit != 0 && x.Unit == a.unit
			return (!x.Absent || heardReminder) && (sameNet || sameUnit)
		}, state.RollByKey)
	}
}
