package tak

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
)

// sentDrawing is a marker or a shape as a device has sent it.
type sentDrawing struct {
	state.TAKDrawing
	place, remarks string
	isCasevac      bool
	hasPhoto       bool
	unknown        []string // the names that fit no contact, or several
	toDutyRoom     bool
	toContacts     bool // it is addressed to others than groups and the duty room

	drawn    Drawn
	isMarked bool  // it belongs to an exercise
	refusal  error // why the map doesn't have it
}

// takeDrawing handles a marker, a shape, or the deletion of one.
func (s *session) takeDrawing(e cot.Event) {
	shape, isDrawing := shapeOf(e)
	change := state.TAKDrawing{Device: s.id, UID: e.UID, Shape: shape}
	if e.Type == cot.Delete { // its shape is empty
		change.UID, isDrawing = e.Detail.Child("link").Attr("uid"), true
	}
	switch {
	case !isDrawing:
		s.takeUnknown(e)
	case !s.device.drawings.Allow() && e.Type != casevac:
		s.refuse(OverLimit)
	case strings.HasPrefix(change.UID, uidPrefix):
		s.enqueue(func(context.Context) { s.say(textNotYours) })
	case e.Type == cot.Delete:
		s.enqueue(func(ctx context.Context) { s.erase(ctx, change) })
	default:
		x := sentDrawing{TAKDrawing: change, place: placeInWords(e, shape), remarks: remarksOf(e),
			isCasevac: e.Type == casevac, hasPhoto: e.Type == cot.Photo}
		x.Real = state.Message{Text: shape.Text + " " + x.remarks}.DeniesExercise()
		x.address(e.Detail.Child("marti").Children, s.picture.Load(), s.chats.contacts())
		s.enqueue(func(ctx context.Context) { s.draw(ctx, x) })
	}
}

func (x sentDrawing) name() string { return cmp.Or(x.Shape.Text, nameDrawing) }

// address finds the groups and the people to whom the user has sent a drawing.
func (x *sentDrawing) address(dests []cot.Element, p *Picture, writers []contact) {
	x.Addressed = len(dests) > 0
	if !x.Addressed {
		return
	}
	contacts := p.contacts(writers)
	for _, dest := range dests {
		uid, found := addressee(dest, contacts)
		switch i := slices.IndexFunc(p.Groups, func(g Group) bool { return uidPrefix+g.Key == uid }); {
		case !found:
			x.unknown = append(x.unknown, "“"+cmp.Or(dest.Attr("callsign"), nameChosen)+"”")
		case uid == uidDutyRoom:
			x.toDutyRoom = true
		case i < 0:
			x.toContacts = true
			if n, ours := numberOf(uid); ours && !p.Guest {
				x.People = append(x.People, n)
			}
		case !slices.Contains(x.Groups, p.Groups[i].Number):
			x.Groups = append(x.Groups, p.Groups[i].Number)
		}
	}
}

// draw puts a drawing on the map. Its words go out even if that fails.
func (s *session) draw(ctx context.Context, x sentDrawing) {
	p := s.picture.Load()
	if x.refusal = x.Shape.Check(); x.refusal == nil {
		x.drawn, x.refusal = s.changeMap(ctx, x.TAKDrawing)
	}
	x.isMarked = s.belongsToExercise(x)
	if x.refusal != nil {
		s.say(fmt.Sprintf(textNotDrawn, x.name(), x.whyRefused()))
	} else if x.drawn.Restored {
		s.say(fmt.Sprintf(textDrawnAgain, x.name()))
	} else if x.drawn.New && x.drawn.ForAll {
		s.say(fmt.Sprintf(textDrawn, x.name()))
	} else if x.drawn.New {
		s.say(fmt.Sprintf(textDrawnForSome, x.name()))
	} else if x.drawn.Narrowed {
		s.say(fmt.Sprintf(textNarrowed, x.name()))
	}
	if x.hasPhoto && x.drawn.New {
		s.say(textNoPhoto)
	}
	x.toDutyRoom = x.toDutyRoom || x.drawn.Restored || (p.Calling && x.Addressed) // it may say where a caller is
	s.tellOfDrawing(ctx, x)
	s.sayOf(x.unknown, textNoSuchContact)
	if x.toContacts && p.Guest {
		s.say(textNoRemarksToPeople)
	} else if x.toContacts {
		s.say(textOnlyByGroup)
	}
}

// belongsToExercise goes by the earlier messages if the map has refused the drawing, so that a real one stays real.
func (s *session) belongsToExercise(x sentDrawing) bool {
	switch p := s.picture.Load(); {
	case x.drawn.Real, x.Real:
		return false
	case x.refusal == nil:
		return true
	case p.Exercise == "", p.InDanger:
		return false
	}
	return !slices.ContainsFunc(s.told(x.TAKDrawing).Readers, func(r reader) bool { return !r.Marked })
}

func (s *session) erase(ctx context.Context, x state.TAKDrawing) {
	drawn, err := s.changeMap(ctx, x)
	if err != nil && fusion.ReasonOf(err) != "annotation_unknown" {
		s.say(fmt.Sprintf(textNotDeleted, reasonInWords(err)))
	}
	if !drawn.Zone {
		s.tellOfDeletion(ctx, x, err != nil && !drawn.New)
	}
}

// changeMap gives up early, so that without a quorum the drawing's messages still have time.
func (s *session) changeMap(ctx context.Context, x state.TAKDrawing) (Drawn, error) {
	ctx, cancel := context.WithTimeout(ctx, commitTime/3)
	defer cancel()
	return s.account.Draw(ctx, x)
}

func (x sentDrawing) whyRefused() string {
	if x.Shape.Check() != nil {
		return whyBadShape
	}
	return reasonInWords(x.refusal)
}

func reasonInWords(refusal error) string {
	switch {
	case fusion.ReasonOf(refusal) == "not_yours":
		return whyTakenOver
	case fusion.ReasonOf(refusal) == "too_many_annotations":
		return whyCrowded
	case errors.Is(refusal, partner.ErrNotDisclosed):
		return whyReadOnly
	}
	return whyNotStored
}
