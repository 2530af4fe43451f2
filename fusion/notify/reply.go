package notify

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// confirming matches the replies that confirm, such as 1, 好的 (OK) or 收到,马上转移 (received, leaving now).
// Automatic replies don't, nor do 1人被困 (1 person trapped) and 确认不了 (can't confirm). In doubt the person
// is called.
var confirming = regexp.MustCompile(`^((1|ok|好|好的|明白|知道了)[.。!,~]*$|` +
	`(好的?[.。!,]?)?已?(收到|收悉|确认){1,2}了?($|[.。!,~;:、]|已|谢|马上|立即|正在))`)

// acknowledging matches the replies that say "received" and nothing else, such as 收到,谢谢 (received,
// thanks). A reply that is just as short may say more: 收到,救命 (received, help).
var acknowledging = regexp.MustCompile(`^(1|ok|好的?|明白了?|知道了|谢谢|已?(收到|收悉|确认)了?)` +
	`(ok|好的?|明白了?|知道了|谢谢|已?(收到|收悉|确认)了?|[.。!,~;:、])*$`)

// agreeingSigns add nothing to a reply. Others may: 🆘.
var agreeingSigns = regexp.MustCompile(`[👌👍🤝✅][🏻-🏿]?`)

func plainReply(text string) string {
	return agreeingSigns.ReplaceAllString(strings.ToLower(input.Compact(text)), "!")
}

// Confirms reports whether a reply confirms what it answers.
func Confirms(text string) bool { return confirming.MatchString(plainReply(text)) }

// OnlyAcknowledges reports whether a text tells dispatchers no more than that something was received.
func OnlyAcknowledges(text string) bool {
	return acknowledging.MatchString(plainReply(text))
}

// Owners returns the units that have the given telephone number, including revoked ones. It returns none if
// the address book can't be read.
func (s *Sender) Owners(number string) []fusion.Number {
	units, _ := state.Look(s.deps.Record, func(v *state.View) ([]fusion.Number, error) {
		return s.numbers.find(v, s.texters(), number)
	})
	return units
}

// Replied takes a text from a number, and reports whether it confirmed a notice. People who share a number confirm
// together, and the evidence says so. It also records the answers in the text.
func (s *Sender) Replied(ctx context.Context, number, text string) (confirmed bool, err error) {
	return s.RepliedAfter(ctx, number, text, time.Time{})
}

// RepliedAfter is Replied for a number that got another text, such as a dispatcher's, at the given time. The reply
// may be about that other text. So it confirms an earlier notice only if the notice's text was delivered and
// the reply begins with "1", the answer that such texts ask for.
func (s *Sender) RepliedAfter(ctx context.Context, number, text string, otherText time.Time) (confirmed bool, err error) {
	said, answerErr := s.answerByText(ctx, number, text)
	hasActed := (said.AtPost != nil && *said.AtPost) || (said.AtPost == nil && said.Moved != nil)
	r := reply{text, hasActed, state.MillisOf(otherText)}
	if !r.mayConfirm() {
		return false, answerErr
	}
	found, err := state.Look(s.deps.Record, func(v *state.View) ([]state.Finding, error) {
		units, err := s.numbers.find(v, s.texters(), number)
		if err != nil {
			return nil, err
		}
		found, err := confirmations(v, units, r)
		for i, f := range found {
			found[i].Note = Label(sharedNote(v, f.Unit, found) + text)
		}
		return found, err
	})
	for i := 0; i < len(found) && err == nil; i++ {
		err = s.findings.Add(ctx, found[i])
	}
	return len(found) > 0 && err == nil, cmp.Or(err, answerErr)
}

// sharedNote warns that somebody else with the same number may have written a reply.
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
