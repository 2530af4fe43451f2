package spoken

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// announcerName is what displays and the journal show as the talker.
const announcerName = "预警播报"

const (
	floorTimeout     = 90 * time.Second // longer than a request stays in a floor's queue
	maxInterruptions = 2
	// Speech that is longer than a group's talk limit takes several bursts. Each ends a little early, the
	// next repeats its last words, and people may talk in between.
	limitMargin = 2 * time.Second
	overlap     = time.Second
	burstPause  = 2500 * time.Millisecond
	lookEvery   = 100 * time.Millisecond // how often speech that gives way looks for a dispatcher
)

// Announcer implements notify.Announcer. It asks for the floor with the warning's precedence, so it
// interrupts only what the floor's rules allow, and never an emergency call.
type Announcer struct {
	Talks      Talks
	Voice      *Voice
	Conference func(group fusion.Number) bool // reports whether a group is a conference, which has no floor
	Dispatches func(unit fusion.Number) bool  // needed only for speech that gives way
	NewID      func() fusion.ID
}

// Announce implements notify.Announcer. It returns the units that listened from the beginning to the end.
func (a Announcer) Announce(ctx context.Context, _ fusion.ID, group fusion.Number, s notify.Speech) ([]fusion.Number, error) {
	if a.Conference(group) {
		return nil, fusion.E(fusion.NotAllowed, "conference", "%s is a conference, which gets no announcements", group)
	}
	speech, err := a.Voice.Sound(ctx, s)
	if err != nil {
		return nil, err
	}
	x := announcement{Announcer: a, talk: fusion.GroupTalk(group), level: s.Level, givesWay: s.GivesWay,
		leg: &floorLeg{indications: make(chan talk.Indication, 64)}}
	options := talk.JoinOptions{Name: announcerName, Via: "console", MayTalk: true, Dispatcher: true, Mark: &s.Exercise}
	if x.seat, err = a.Talks.Join(ctx, x.talk, x.leg, options); err != nil {
		return nil, err
	}
	defer x.seat.Leave()
	return x.speak(ctx, slices.Concat(chime(), speech))
}

// announcement is one announcement in one group.
type announcement struct {
	Announcer
	talk     fusion.Talk
	level    fusion.Precedence
	givesWay bool
	leg      *floorLeg
	seat     talk.Seat
}

// speak plays the speech in one or more bursts. It starts over after an interruption, since half a warning
// may mislead.
func (x announcement) speak(ctx context.Context, speech []int16) (heard []fusion.Number, err error) {
	for offset, interruptions := 0, 0; ; {
		limit, err := x.acquireFloor(ctx, interruptions > 0)
		if err != nil {
			return nil, err
		}
		if offset == 0 {
			heard = x.listeners()
		}
		end := len(speech)
		if limit > 0 {
			end = min(end, offset+samples(max(limit-limitMargin, 2*overlap)))
		}
		finished, err := x.sendBurst(ctx, speech[offset:end])
		present := x.listeners()
		heard = slices.DeleteFunc(heard, func(unit fusion.Number) bool { return !slices.Contains(present, unit) })
		switch {
		case err != nil:
			return nil, err
		case finished && end == len(speech):
			return heard, nil
		case finished:
			offset = end - samples(overlap)
		case interruptions == maxInterruptions:
			return nil, fusion.E(fusion.Busy, "interrupted", "more urgent talk interrupted the announcement again and again")
		default:
			offset, interruptions = 0, interruptions+1
		}
		if !jobs.Pause(ctx, burstPause) {
			return nil, errNoFloor
		}
	}
}

var errNoFloor = fusion.E(fusion.Busy, "no_floor", "the announcement did not get the floor in time")

// acquireFloor waits for the floor, and returns how long it may be held; 0 is no limit.
func (x announcement) acquireFloor(ctx context.Context, wasInterrupted bool) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, floorTimeout)
	defer cancel()
	if !x.awaitTurn(ctx, wasInterrupted) {
		return 0, errNoFloor
	}
	x.leg.lost() // discards the indications about the previous burst
	id := x.NewID()
	x.seat.Request(talk.Request{ID: id, Precedence: x.level})
	for {
		select {
		case <-ctx.Done():
			return 0, errNoFloor
		case i := <-x.leg.indications:
			switch {
			case i.Kind == talk.Granted && i.Request == id:
				return time.Duration(i.Limit) * time.Second, nil
			case i.Kind == talk.Denied, i.Kind == talk.Unqueued, i.Kind == talk.Ended:
				return 0, fusion.E(fusion.Busy, "no_floor", "the announcement did not get the floor: %s", i.Cause)
			}
		}
	}
}

func (x announcement) sendBurst(ctx context.Context, pcm []int16) (finished bool, err error) {
	defer x.seat.Release()
	sender, err := newSoundSender(x.seat, codec.Params{ID: codec.Opus, Bitrate: 24_000})
	if err != nil {
		return false, err
	}
	defer sender.close()
	look := time.NewTicker(lookEvery)
	defer look.Stop()
	return sender.send(pcm, func() bool {
		select {
		case <-look.C:
			return ctx.Err() != nil || x.leg.lost() || x.mustGiveWay()
		default:
			return ctx.Err() != nil || x.leg.lost()
		}
	})
}

// mustGiveWay reports whether the speech gives way, and a dispatcher talks or waits for the floor.
func (x announcement) mustGiveWay() bool {
	if !x.givesWay {
		return false
	}
	st, _ := x.Talks.State(x.talk)
	isDispatcher := func(s talk.SeatState) bool { return s.Unit != 0 && x.Dispatches(s.Unit) }
	return isDispatcher(talk.SeatState{Unit: st.Talker}) || slices.ContainsFunc(st.Queue, isDispatcher)
}

// awaitTurn waits for a pause once the speech has had to give way, so that it cuts off no answer to the dispatcher.
func (x announcement) awaitTurn(ctx context.Context, wasInterrupted bool) bool {
	if gaveWay := x.givesWay && wasInterrupted; !gaveWay && !x.mustGiveWay() {
		return true
	}
	for quiet := time.Duration(0); quiet < burstPause; {
		if !jobs.Pause(ctx, lookEvery) {
			return false
		}
		quiet += lookEvery
		if st, _ := x.Talks.State(x.talk); !st.Burst.IsZero() {
			quiet = 0
		}
	}
	return true
}

// listeners returns the units in the conversation that can hear now.
func (x announcement) listeners() (units []fusion.Number) {
	state, _ := x.Talks.State(x.talk)
	for _, s := range state.Seats {
		if s.Unit != 0 && !slices.Contains(state.Deaf, s.Name) {
			units = append(units, s.Unit)
		}
	}
	slices.Sort(units)
	return slices.Compact(units)
}

// floorLeg is a leg that keeps the floor's answers.
type floorLeg struct {
	deafLeg
	indications chan talk.Indication
}

// Indicate implements talk.Leg.
func (l *floorLeg) Indicate(i talk.Indication) {
	select {
	case l.indications <- i:
	default: // the announcer reads them at least every few seconds
	}
}

// lost drains the queued indications, and reports whether one of them takes the floor away.
func (l *floorLeg) lost() (lost bool) {
	for {
		select {
		case i := <-l.indications:
			lost = lost || slices.Contains([]talk.Kind{talk.Revoked, talk.Taken, talk.Idle, talk.Ended}, i.Kind)
		default:
			return lost
		}
	}
}
