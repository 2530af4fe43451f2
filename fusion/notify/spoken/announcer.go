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
	floorWithin      = 90 * time.Second // longer than a request stays in a floor's queue
	maxInterruptions = 2
	// Speech that is longer than a group's talk limit takes several bursts. Each ends a little early, the
	// next repeats its last words, and people may talk in between.
	limitMargin = 2 * time.Second
	overlap     = time.Second
	burstPause  = 2500 * time.Millisecond
)

// Announcer implements notify.Announcer. It asks for the floor with the warning's precedence, so it
// interrupts only what the floor's rules allow, and never an emergency call.
type Announcer struct {
	Talks      Talks
	Voice      *Voice
	Conference func(group fusion.Number) bool // the group has no floor
	NewID      func() fusion.ID
}

// Announce implements notify.Announcer. The units that it returns were there from the beginning to the end.
func (a Announcer) Announce(ctx context.Context, _ fusion.ID, group fusion.Number, s notify.Speech) ([]fusion.Number, error) {
	if a.Conference(group) {
		return nil, fusion.E(fusion.NotAllowed, "conference", "%s is a conference, which gets no announcements", group)
	}
	speech, err := a.Voice.sound(ctx, s)
	if err != nil {
		return nil, err
	}
	x := announcement{Announcer: a, talk: fusion.GroupTalk(group), level: s.Level,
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
	talk  fusion.Talk
	level fusion.Precedence
	leg   *floorLeg
	seat  talk.Seat
}

// speak begins again after an interruption, since half a warning may mislead.
func (x announcement) speak(ctx context.Context, speech []int16) (heard []fusion.Number, err error) {
	for at, interruptions := 0, 0; ; {
		limit, err := x.floor(ctx)
		if err != nil {
			return nil, err
		}
		if at == 0 {
			heard = x.listeners()
		}
		end := len(speech)
		if limit > 0 {
			end = min(end, at+samples(max(limit-limitMargin, 2*overlap)))
		}
		whole, err := x.burst(ctx, speech[at:end])
		present := x.listeners()
		heard = slices.DeleteFunc(heard, func(unit fusion.Number) bool { return !slices.Contains(present, unit) })
		switch {
		case err != nil:
			return nil, err
		case whole && end == len(speech):
			return heard, nil
		case whole:
			at = end - samples(overlap)
		case interruptions == maxInterruptions:
			return nil, fusion.E(fusion.Busy, "interrupted", "more urgent talk interrupted the announcement again and again")
		default:
			at, interruptions = 0, interruptions+1
		}
		if !jobs.Pause(ctx, burstPause) {
			return nil, errNoFloor
		}
	}
}

var errNoFloor = fusion.E(fusion.Busy, "no_floor", "the announcement did not get the floor in time")

// floor waits for the floor, and returns how long it may be held; 0 is no limit.
func (x announcement) floor(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, floorWithin)
	defer cancel()
	x.leg.lost() // forgets what was said about the last burst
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

func (x announcement) burst(ctx context.Context, pcm []int16) (whole bool, err error) {
	defer x.seat.Release()
	m, err := newMouth(x.seat, codec.Params{ID: codec.Opus, Bitrate: 24_000})
	if err != nil {
		return false, err
	}
	defer m.close()
	return m.send(pcm, func() bool { return ctx.Err() != nil || x.leg.lost() })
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

// lost reads the waiting messages, and reports whether one of them takes the floor away.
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
