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
	seat, err := c.d.Talks.Join(ctx, r.now().call.Talk, r, talk.JoinOptions{Name: callerName, Via: "console", MayTalk: true, Mark: new(r.now().call.Exercise)})
	if err != nil {
		if r.now().over() {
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
	s := script{mouth: m, robot: r, ctx: ctx}
	s.play(chime(), never)
	for round, extra := 0, 0; round == 0 || round < c.cfg.Readings+extra && !r.now().confirmed; round++ {
		asked := r.now().repeats
		keyed := func(p progress) bool { return p.confirmed || p.repeats > asked }
		if round == 0 {
			// An early key counts, but the person still hears the whole warning once.
			if whole := s.play(sounds.speech, never); whole && heard != nil {
				heard()
			}
		} else {
			s.play(sounds.speech, func(p progress) bool { return p.confirmed })
		}
		s.play(c.d.Voice.prompts.keys, keyed)
		s.play(silence(keyWait), keyed)
		if r.now().repeats > asked && extra < maxRepeats {
			extra++
		}
	}
	if r.now().confirmed {
		s.play(sounds.closing, never)
	}
	return s.err
}

// script plays one sound after another. Once the call is over or a sound has failed, it plays nothing more.
type script struct {
	*mouth
	robot *robot
	ctx   context.Context
	err   error
}

func (s *script) play(pcm []int16, skip func(progress) bool) (whole bool) {
	if s.err == nil {
		whole, s.err = s.say(pcm, func() bool {
			p := s.robot.now()
			return p.over() || s.ctx.Err() != nil || skip(p)
		})
	}
	return whole
}

func never(progress) bool { return false }
