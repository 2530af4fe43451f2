package spoken

import (
	"cmp"
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion/talk"
)

const (
	keyWait    = 5 * time.Second
	holdWait   = 30 * time.Second // how long a call may be on hold, since others wait for the line
	maxRepeats = 5                // extra readings that a person may ask for
)

// callSounds are the sounds that differ from call to call.
type callSounds struct {
	speech  []int16
	closing []int16 // the answer to the key that confirms
	talker  string  // empty: callerName
}

// converse speaks in a call that was answered, until it is confirmed or over. It calls heard, if not nil,
// after the first complete reading.
func (c *Caller) converse(ctx context.Context, r *robot, sounds callSounds, heard func()) error {
	seat, err := c.deps.Talks.Join(ctx, r.snapshot().call.Talk, r,
		talk.JoinOptions{Name: cmp.Or(sounds.talker, callerName), Via: "console", MayTalk: true,
			Mark: new(r.snapshot().call.Exercise)})
	if err != nil {
		if r.snapshot().over() {
			return nil
		}
		return err
	}
	defer seat.Leave()
	sender, err := newSoundSender(seat, r.Format())
	if err != nil {
		return err
	}
	defer sender.close()
	s := script{soundSender: sender, robot: r, ctx: ctx}
	s.play(chime(), never)
	extra := 0 // readings that the person has asked for
	readsAgain := func(round int) bool { return round < c.cfg.Readings+extra && !r.snapshot().confirmed }
	for round := 0; round == 0 || readsAgain(round); round++ {
		repeatsBefore := r.snapshot().repeats
		keyPressed := func(p progress) bool { return p.confirmed || p.repeats > repeatsBefore }
		if round == 0 {
			// An early key counts, but the person still hears the whole warning once.
			if finished := s.playWhole(sounds.speech); !finished {
				return s.err
			}
			if heard != nil {
				heard()
			}
		} else {
			s.play(sounds.speech, func(p progress) bool { return p.confirmed })
		}
		s.play(c.deps.Voice.prompts.keys(), keyPressed)
		s.play(silence(keyWait), keyPressed)
		s.readBack(c.deps.Voice)
		if r.snapshot().repeats > repeatsBefore && extra < maxRepeats {
			extra++
		}
	}
	if r.snapshot().confirmed {
		s.play(sounds.closing, never)
		s.askAnswers(c.deps.Voice, sounds.speech)
	}
	return s.err
}

// script plays one sound after another. Once the call is over or a sound has failed, it plays nothing more.
type script struct {
	*soundSender
	robot *robot
	ctx   context.Context
	err   error

	readUpTo int // how many of the answers the person has heard again
}

// play plays a sound until it ends or skip returns true, and reports whether it reached the end.
func (s *script) play(pcm []int16, skip func(progress) bool) (finished bool) {
	if s.err == nil {
		finished, s.err = s.send(pcm, func() bool {
			p := s.robot.reportKeys()
			return p.over() || s.ctx.Err() != nil || skip(p)
		})
	}
	return finished
}

// playWhole plays a sound, and begins again if the person has put the call on hold meanwhile.
func (s *script) playWhole(pcm []int16) (finished bool) {
	for range maxRepeats {
		if s.play(pcm, func(p progress) bool { return p.held }) {
			return true
		}
		if s.robot.snapshot().over() {
			break
		}
		if stillHeld := s.play(silence(holdWait), func(p progress) bool { return !p.held }); stillHeld {
			break
		}
	}
	return false
}

func never(progress) bool { return false }
