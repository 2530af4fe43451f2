package notify

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
)

// Owners returns the units that have the given telephone number, including revoked ones. It returns none if
// the address book can't be read.
func (s *Sender) Owners(number string) []fusion.Number {
	units, _ := state.Look(s.deps.Record, func(v *state.View) ([]fusion.Number, error) {
		return s.numbers.find(v, s.texters(), number)
	})
	return units
}

// Replied takes a text from a number, and reports whether it confirmed a notice. Only a text that is wholly understood
// does. People who share a number confirm together, and the evidence says so. It also records the text's answers.
// An answer that doesn't confirm, such as a call for help, still proves that its writer is reached.
func (s *Sender) Replied(ctx context.Context, number, text string) (confirmed bool, err error) {
	return s.RepliedAfter(ctx, number, text, time.Time{})
}

// RepliedAfter is Replied for a number that got another text, such as a dispatcher's, at the given time. The reply
// may be about that other text. So it confirms an earlier notice only if the notice's text was delivered and
// the reply begins with "1", the answer that such texts ask for.
func (s *Sender) RepliedAfter(ctx context.Context, number, text string, otherText time.Time) (confirmed bool, err error) {
	r := textReply{reply.Read(text), state.MillisOf(otherText)}
	answerErr := cmp.Or(s.answerByText(ctx, number, text, r.Meaning), s.answerTask(ctx, number, text, r))
	if !r.Confirms && !hasAnswer(r.Meaning) {
		return false, answerErr
	}
	found, err := state.Look(s.deps.Record, func(v *state.View) ([]state.Finding, error) {
		units, err := s.numbers.find(v, s.texters(), number)
		if err != nil {
			return nil, err
		}
		found, err := provenBy(v, units, r, s.deps.Now())
		for i, f := range found {
			found[i].Note = Label(sharedNote(v, f.Unit, found) + text)
		}
		return found, err
	})
	for i := 0; i < len(found) && err == nil; i++ {
		err = s.findings.Add(ctx, found[i])
	}
	return r.Confirms && len(found) > 0 && err == nil, cmp.Or(err, answerErr)
}

// sharedNote returns a caveat if the reply also confirmed for somebody else: "Shares a mobile with X, so may not have
// replied in person:".
func sharedNote(v *state.View, unit fusion.Number, confirmed []state.Finding) string {
	own, _ := v.Unit(unit)
	for _, f := range confirmed {
		if other, _ := v.Unit(f.Unit); other.Name != own.Name {
			return "与" + other.Name + "共用手机，未必是本人回复："
		}
	}
	return ""
}

// numberIndex finds people by the numbers under which texts reach them.
type numberIndex struct {
	mu    sync.Mutex
	units map[string][]fusion.Number
	stale atomic.Bool // the address book has changed
}

// numberKey strips prefixes such as +86 from a number, so that all its notations compare equal.
func numberKey(number string) string {
	const mobileDigits = 11
	digits := strings.TrimLeft(input.Telephone(number), "+0")
	return digits[max(0, len(digits)-mobileDigits):]
}

func (x *numberIndex) find(v *state.View, texters []Texter, number string) ([]fusion.Number, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.stale.Swap(false) || x.units == nil {
		x.units = make(map[string][]fusion.Number)
		contacts, err1 := v.Contacts()
		err2 := v.EachUnit(func(u state.Unit) {
			contact := byUnit(contacts, u.Number, func(c state.Contact) fusion.Number { return c.Unit })
			x.add(Person{Unit: u.Number, Name: u.Name, Mobiles: contact.Mobiles}, texters)
		})
		if err := cmp.Or(err1, err2); err != nil {
			x.units = nil
			return nil, err
		}
	}
	return x.units[numberKey(number)], nil
}

func (x *numberIndex) add(p Person, texters []Texter) {
	numbers := slices.Clone(p.Mobiles)
	for _, t := range texters {
		number, _ := t.Address(p, "") // outside any exercise
		numbers = append(numbers, number)
	}
	for _, number := range numbers {
		if key := numberKey(number); key != "" && !slices.Contains(x.units[key], p.Unit) {
			x.units[key] = append(x.units[key], p.Unit)
		}
	}
}
