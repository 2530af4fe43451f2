package spoken

import (
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion/state"
)

// The keys for answers.
const (
	atPostKey = '3' // "I am at my post"
	awayKey   = '4' // "I am not at my post"
	movedKey  = '5' // the number of people moved to safety follows
	helpKey   = '9'
	enterKey  = '#'
	cancelKey = '*'
)

const (
	maxDigits  = 5  // as many as state.MaxMoved has
	maxAnswers = 10 // in one call, besides a call for help
)

// keypad turns the keys pressed in a warning's call into answers: 5 1 2 # says that 12 people were moved.
type keypad struct {
	takesHelp bool // helpKey works, at any time
	asks      bool // the other keys work, once the person has confirmed
	entering  bool // the keys are the digits of a number
	digits    string
	said      []state.Statement // only appended to, so copies stay valid
}

// press handles a key, and reports whether it belongs to an answer.
func (k *keypad) press(key byte, confirmed bool) (taken bool) {
	switch {
	case k.entering:
		k.enter(key)
	case key == helpKey && k.takesHelp:
		if !k.needsHelp() {
			k.said = append(k.said, state.Statement{Help: new(true)})
		}
	case !k.asks || !confirmed || len(k.said) >= maxAnswers:
		return false
	case key == atPostKey || key == awayKey:
		k.said = append(k.said, state.Statement{AtPost: new(key == atPostKey)})
	case key == movedKey:
		k.entering, k.digits = true, ""
	default:
		return false
	}
	return true
}

func (k *keypad) needsHelp() bool { return slices.ContainsFunc(k.said, state.Statement.NeedsHelp) }

// enter takes a key of a number. Only enterKey makes it count: a call that breaks off may have lost digits.
func (k *keypad) enter(key byte) {
	k.entering = key != enterKey && key != cancelKey
	if n, valid := k.number(); key == enterKey && valid {
		k.said = append(k.said, state.Statement{Moved: &n})
	}
	if len(k.digits) <= maxDigits {
		k.digits += string(rune(key))
	}
}

func (k *keypad) number() (n int, valid bool) {
	n, err := strconv.Atoi(k.digits)
	return n, err == nil && len(k.digits) <= maxDigits
}

// reportLastKeys is reportKeys for a call that has ended. It also reports a number that lacks its enterKey.
func (r *robot) reportLastKeys() {
	k := r.reportKeys().keypad
	if n, valid := k.number(); k.entering && valid && r.request.Unfinished != nil {
		r.request.Unfinished(n)
	}
}

// reportKeys passes new keys on to the call's callbacks, and returns the progress.
func (r *robot) reportKeys() progress {
	p := r.snapshot()
	if p.confirmed && !r.reported.confirmed && r.request.Confirmed != nil {
		r.request.Confirmed()
	}
	for _, said := range p.keypad.said[len(r.reported.keypad.said):] {
		r.request.Said(said)
	}
	r.reported = p
	return p
}
