package tak

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/clients/tak/cot"
)

// isAutomatic holds for what an app sends by itself, even to an addressee: control, receipts, and a moving
// pointer.
func isAutomatic(e cot.Event) bool {
	return e.Is("t-x") || e.Is(cot.FileReceipt) || (e.Is(cot.Chat) && e.Type != cot.Chat) ||
		(e.Type == pointer && remarksOf(e) == "")
}

// takeUnknown passes on the words and the place of an event that has no other use here, or is broken. It does
// so only if a person has addressed it, written on it, or offered a file with it.
func (s *session) takeUnknown(e cot.Event) {
	var x sentDrawing
	x.address(e.Detail.Child("marti").Children, s.picture.Load(), s.chats.contacts())
	if isAutomatic(e) || (!x.Addressed && remarksOf(e) == "" && !e.Detail.Has("fileshare")) {
		return
	}
	// Apps repeat their items, but only a person sends one to an addressee.
	version := s.id.Derive(e.UID + "\n" + e.Callsign() + "\n" + remarksOf(e))
	isRepetition := func() bool { return !x.Addressed && s.device.passedOn.Contains(version) }
	if isRepetition() {
		return
	}
	if !s.device.drawings.Allow() {
		s.refuse(OverLimit)
		return
	}
	s.enqueue(func(ctx context.Context) {
		if !isRepetition() && s.passOn(ctx, x, unknownInWords(e)) {
			s.device.passedOn.Add(version, struct{}{})
		}
	})
}

// passOn writes to the duty room and to the addressees, and reports whether the duty room's message was
// accepted.
func (s *session) passOn(ctx context.Context, x sentDrawing, text string) bool {
	s.gateway.refusals.count(unknownKind)
	held, err := s.account.Tell(ctx, nil, text, false)
	if s.sayOutcome(text, held, err); err == nil && !held {
		s.say(textOnlyWords + excerpt(text))
	}
	if to := slices.Concat(x.Groups, x.People); len(to) > 0 {
		held, err := s.account.Tell(ctx, to, text, false)
		s.sayOutcome(text, held, err)
	}
	s.sayOf(x.unknown, textNoSuchContact)
	return err == nil
}

func unknownInWords(e cot.Event) string {
	const maxName = 60 // characters
	place := placeUnknown
	if e.Point != nil {
		place = degrees(e.Point.Lat, e.Point.Lon)
	}
	format, name := textUnknownKind, cmp.Or(e.Callsign(), e.Type)
	if file := e.Detail.Child("fileshare"); file.Name != "" {
		format, name = textFileOffered, cmp.Or(file.Attr("name"), file.Attr("filename"))
	}
	return fmt.Sprintf(format, oneLine(name, maxName), place) + printable(remarksOf(e))
}

// printable removes the control characters that a broken event may have, and a message may not.
func printable(text string) string { return oneLine(text, len(text)) }
