package spoken

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion/notify"
)

// askAnswers offers the keys for answers, until the person lets the offer pass.
func (s *script) askAnswers(v *Voice, speech []int16) {
	defer s.readBack(v)
	for range maxAnswers {
		s.readBack(v)
		before := s.robot.snapshot()
		if !before.keypad.asks {
			return
		}
		answered := func(p progress) bool { return p.keypad.entering || len(p.keypad.said) > s.readUpTo }
		pressed := func(p progress) bool { return answered(p) || p.repeats > before.repeats }
		s.play(v.prompts.menu(), pressed)
		s.play(silence(keyWait), pressed)
		switch p := s.robot.snapshot(); {
		case !pressed(p):
			return
		case p.keypad.entering:
			s.awaitNumber(v)
		case !answered(p):
			s.play(speech, answered)
		}
	}
}

// awaitNumber waits while digits come. Silence ends the number too, since the person then hears it read back.
func (s *script) awaitNumber(v *Voice) {
	digits := ""
	typed := func(p progress) bool { return !p.keypad.entering || p.keypad.digits != digits }
	s.play(v.prompts.number(), typed)
	for {
		s.play(silence(2*keyWait), typed)
		p := s.robot.snapshot()
		if !p.keypad.entering || p.over() || s.ctx.Err() != nil || s.err != nil {
			return
		}
		if !typed(p) {
			s.robot.update(func(p *progress) { p.press(enterKey) })
			return
		}
		digits = p.keypad.digits
	}
}

// readBack says the new answers, so that the person can correct a wrong key.
func (s *script) readBack(v *Voice) {
	p := s.robot.reportKeys()
	for _, said := range p.keypad.said[s.readUpTo:] {
		s.readUpTo++
		switch {
		case p.over():
		case said.NeedsHelp():
			s.play(v.prompts.help(), never)
		case said.Moved != nil:
			pcm, err := v.Sound(s.ctx, notify.Speech{Text: fmt.Sprintf("已转移%d人", *said.Moved)}) // "%d people moved"
			if err != nil {
				pcm = v.prompts.confirmed()
			}
			s.play(pcm, never)
		case *said.AtPost:
			s.play(v.prompts.atPost(), never)
		default:
			s.play(v.prompts.away(), never)
		}
	}
}
