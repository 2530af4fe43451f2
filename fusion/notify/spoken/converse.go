package spoken

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion/talk"
)

const (
	keyWait    = 5 * time.Second
	maxRepeats = 5 // that a person may ask for
)

// callSounds are the sounds that differ from call to call.
type callSounds struct {
	speech  []int16
	closing []int16 // the answer to the key that confirms
}

// converse speaks in a call that was answered, until it is confirmed or over. heard may be nil.
func (c *Caller) converse(ctx context.Context, r *robot, sounds callSounds, heard func()) error {
	seat, err := c.deps.Talks.Join(ctx, r.snapshot().call.Talk, r,
		talk.JoinOptions{Name: callerName, Via: "console", MayTalk: true, Mark: new(r.snapshot().call.Exercise)})
	if err != nil {
		if r.snapshot().over() {
			return nil
		}
		return err
	}
	defer seat.Leave()
	m, err := newMouth(seat, r.Format())
	if err != nil {
		return err
	}
	defer m.close()
	s := script{soundSender: m, robot: r, ctx: ctx}
	s.play(chime(), never)
	for round, extra := 0, 0; round == 0 || round < c.cfg.Readings+extra && !r.snapshot().confirmed; round++ {
		asked := r.snapshot().repeats
		keyed := func(p progress) bool { return p.confirmed || p.repeats > asked }
		if round == 0 {
			// An early key counts, but the person still hears the whole warning once.
			if whole := s.play(sounds.speech, never); whole && heard != nil {
				heard()
			}
		} else {
			s.play(sounds.speech, func(p progress) bool { return p.confirmed })
		}
		s.play(c.deps.Voice.prompts.keys, keyed)
		s.play(silence(keyWait), keyed)
		if r.snapshot().repeats > asked && extra < maxRepeats {
			extra++
		}
	}
	if r.snapshot().confirmed {
		s.play(sounds.closing, never)
	}
	return s.err
}

// script plays one sound after another. Once the call is over or a sound has failed, it plays nothing more.
type script struct {
	*soundSender
	robot *robot
	ctx   context.Context
	err   error
}

func (s *script) play(pcm []int16, skip func(progress) bool) (whole bool) {
	if s.err == nil {
		whole, s.err = s.send(pcm, func() bool {
			p := s.robot.snapshot()
			return p.over() || s.ctx.Err() != nil || skip(p)
		})
	}
	return whole
}

func never(progress) bool { return false }
