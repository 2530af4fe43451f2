package power

import (
	"errors"
	"fmt"
	"time"
)

// Level is how much a node still does while it saves power.
type Level int

// The levels, from normal operation to none.
const (
	Everything Level = iota
	NoVideo
	TextOnly
	Stopped
)

func (l Level) String() string {
	return [...]string{"everything", "no_video", "text_only", "stopped"}[min(max(l, Everything), Stopped)]
}

// Ladder decides what a node on battery gives up, and announces each step before it takes it. On battery it
// never takes a step back, because the measured charge varies a little. It returns to Everything when mains has
// been back for a while. An unknown reading announces nothing new.
type Ladder struct {
	Video  int           `yaml:"video"`  // the charge in % at which NoVideo begins; 0: never
	Text   int           `yaml:"text"`   // the same for TextOnly
	Stop   int           `yaml:"stop"`   // the same for Stopped
	Notice time.Duration `yaml:"notice"` // how long a step is announced before it is taken
	Settle time.Duration `yaml:"settle"` // how long mains must be back

	level, next Level
	nextAt      time.Time // when next is taken
	mainsSince  time.Time // zero: on battery, or not known
}

// Step is the current position on a Ladder.
type Step struct {
	Level Level
	Next  Level     // the announced level; the same as Level if there is none
	At    time.Time // when Next is taken
}

// shortRuntime is the runtime below which a low battery stops the node, whatever its charge.
const shortRuntime = 2 * time.Minute

// levelFor returns the level that a reading calls for.
func (l *Ladder) levelFor(s State) Level {
	chargeKnown, runtimeKnown := s.Charge >= 0, s.Runtime >= 0
	below := func(limit int) bool { return limit > 0 && chargeKnown && s.Charge <= limit }
	littleRuntime := runtimeKnown && s.Runtime < shortRuntime
	nearlyEmpty := s.Low && (!chargeKnown || littleRuntime)
	aboutToFail := s.Forced || nearlyEmpty // Forced: the UPS is shutting down
	mayStop := l.Stop > 0
	switch {
	case below(l.Stop) || (aboutToFail && mayStop):
		return Stopped
	case below(l.Text):
		return TextOnly
	case below(l.Video):
		return NoVideo
	}
	return Everything
}

// Look takes in a reading of the UPS. It announces a step, or takes one whose time has come.
func (l *Ladder) Look(s State, now time.Time) Step {
	switch {
	case !s.Known:
		l.mainsSince = time.Time{}
	case s.OnBattery || s.Forced:
		l.mainsSince = time.Time{}
		if want := l.levelFor(s); want > max(l.level, l.next) {
			if l.next <= l.level { // no step is announced yet; otherwise its time stays
				l.nextAt = now.Add(l.Notice)
			}
			l.next = want
		}
	default: // on mains
		if l.mainsSince.IsZero() || now.Before(l.mainsSince) {
			l.mainsSince = now
		}
		l.next = l.level // an announced step isn't taken
		if now.Sub(l.mainsSince) >= l.Settle {
			l.level, l.next = Everything, Everything
		}
	}
	if l.next > l.level && !now.Before(l.nextAt) {
		l.level = l.next
	}
	return Step{Level: l.level, Next: max(l.next, l.level), At: l.nextAt}
}

// Check reports invalid battery thresholds.
func (l *Ladder) Check() (errs []error) {
	for name, v := range map[string]int{"video": l.Video, "text": l.Text, "stop": l.Stop} {
		if v < 0 || v > 100 {
			errs = append(errs, fmt.Errorf("power.%s: %d is not 0 to 100", name, v))
		}
	}
	textTooLow := l.Text > 0 && l.Stop >= l.Text
	videoTooLow := l.Video > 0 && max(l.Text, l.Stop) >= l.Video
	if textTooLow || videoTooLow {
		errs = append(errs, errors.New("power: video is given up first, then speech (text), then all (stop): each at less charge than the one before"))
	}
	if l.Notice < 0 || l.Settle < 0 || max(l.Notice, l.Settle) > 10*time.Minute {
		errs = append(errs, errors.New("power: notice and settle are 0s to 10m"))
	}
	return errs
}
