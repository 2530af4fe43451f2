package dispatch

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/mask"
	"github.com/guantong-net/guantong/fusion/state"
)

// Masks hides telephone numbers from those who needn't dial them, if the site asks for that.
type Masks struct {
	Rules identity.Rules
	Audit *Auditor
}

// maskNumber hides the four digits before the last four: 139****0001. A short number keeps only its end.
func maskNumber(number string) string {
	end := len(number) - min(4, len(number)/2)
	start := max(0, end-4)
	return number[:start] + strings.Repeat("*", end-start) + number[end:]
}

// MasksFor reports whether an actor gets masked numbers. Dispatchers never do: they may have to dial by hand.
func (s *Masks) MasksFor(by *Actor) bool {
	return s.Rules.MaskNumbers && !by.May(identity.TalkAnywhere)
}

// MasksTextsFor reports whether an actor reads others' messages and logs, but not the mobile numbers in them.
func (s *Masks) MasksTextsFor(by *Actor) bool {
	return s.MasksFor(by) && (by.May(identity.ReplayAll) || by.May(identity.Export))
}

// Readable returns a text as the actor gets it. A search looks only at that, or its hits would tell the hidden digits.
func (a *Actor) Readable(text string) string {
	if a.Masked {
		return mask.Text(text)
	}
	return text
}

// Masked returns an entry of the address book as an actor may see it.
func (s *Masks) Masked(by *Actor, x state.Contact) state.Contact {
	if s.MasksFor(by) && x.Unit != by.Unit.Number {
		x.Mobiles = slices.Clone(x.Mobiles)
		for i, number := range x.Mobiles {
			x.Mobiles[i] = maskNumber(number)
		}
	}
	return x
}

// MaskedEvent is Masked for an event, which stays as it is unless it has such an entry.
func (s *Masks) MaskedEvent(by *Actor, e state.Event) state.Event {
	if x, is := e.Data.(state.Contact); is {
		e.Data = s.Masked(by, x)
	}
	return e
}

// Unmasked puts the stored numbers back where a form returns their masks.
func Unmasked(written, stored []string) []string {
	for _, number := range stored {
		mask := maskNumber(number)
		if i := slices.IndexFunc(written, func(text string) bool { return strings.Contains(text, mask) }); i >= 0 {
			written[i] = strings.Replace(written[i], mask, number, 1)
		}
	}
	return written
}

// ShownNumber returns a number for the audit or an import's warning. Service numbers such as 110 are
// nobody's.
func (s *Masks) ShownNumber(digits string) string {
	if s.Rules.MaskNumbers && len(digits) >= 7 {
		return maskNumber(digits)
	}
	return digits
}

// AuditReading notes that an actor reads one entry of the address book, or all.
func (s *Masks) AuditReading(by *Actor, unit string) {
	if s.Rules.AuditReading && by.SeesContacts() {
		s.Audit.Action(by, "contacts.read", unit, "")
	}
}
