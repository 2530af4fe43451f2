package tak

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// A drawing also travels as a message, for those who have no map. Its readers get another when it no longer
// holds, unless the user has chosen others for that change. Apps repeat their markers, which sends nothing.

type reader = state.DrawingReader

// maxMoves limits the messages about a marker that only moves, such as a drone's.
const maxMoves = 5

func numberOfReader(r reader) fusion.Number { return cmp.Or(r.Group, r.Person) }
func isDutyRoom(r reader) bool              { return numberOfReader(r) == 0 }

// chooses reports whether the user has sent this version to a reader by name.
func (x sentDrawing) chooses(r reader) bool {
	return slices.Contains(x.Groups, r.Group) || slices.Contains(x.People, r.Person) || (x.toDutyRoom && isDutyRoom(r))
}

// readers adds this version's new readers to the earlier ones. The duty room comes first.
func (x sentDrawing) readers(earlier []reader) []reader {
	all := slices.Clone(earlier)
	if x.toDutyRoom || x.remarks != "" || (x.drawn.Changed && (x.drawn.Zone || x.drawn.Corrected)) {
		all = append(all, reader{})
	}
	for _, n := range x.Groups {
		all = append(all, reader{Group: n})
	}
	for _, n := range x.People {
		all = append(all, reader{Person: n})
	}
	slices.SortStableFunc(all, func(a, b reader) int { return cmp.Compare(numberOfReader(a), numberOfReader(b)) })
	return slices.CompactFunc(all, func(a, b reader) bool { return numberOfReader(a) == numberOfReader(b) })
}

// newsFor returns a reader as they are once told of this version, and whether it is news to them.
func (x sentDrawing) newsFor(old reader) (next reader, isNews bool) {
	next = reader{Group: old.Group, Person: old.Person, Name: x.name(), Marked: x.isMarked,
		Words: x.Device.Derive(x.name() + "\n" + x.remarks),
		Place: x.Device.Derive(fmt.Sprintf("%.4f", x.Shape.Points))}
	if next.Words != old.Words || next.Marked != old.Marked || x.chooses(old) {
		return next, true
	}
	if !x.isCasevac && x.refusal == nil { // nobody can watch a refused change on the map
		next.Moves = old.Moves + 1
	}
	return next, next.Place != old.Place && next.Moves <= maxMoves
}

// inWords tells of this version, and of how it relates to the one that a reader has.
func (x sentDrawing) inWords(old, next reader) string {
	text := strings.TrimSuffix(fmt.Sprintf("“%s”（%s）：%s", x.name(), x.place, x.remarks), "：")
	switch {
	case x.drawn.Zone:
		return textZoneChanged + text
	case old.Marked && !next.Marked:
		text = textNowReal + text
	case old.Name != "" && old.Name != next.Name:
		text = textUpdate + fmt.Sprintf(textRenamed, old.Name) + text
	case old.Name != "":
		text = textUpdate + text
	case x.refusal == nil && !x.isCasevac:
		text = textDrawnForAll + text
	}
	switch {
	case x.refusal != nil:
		text += textNotOnMap
	case x.drawn.Corrected:
		text += textWasCorrected
	case x.drawn.Restored:
		text += textWasDeleted
	}
	if next.Moves == maxMoves {
		text += textKeepsMoving
	}
	return text
}

func (s *session) tellOfDrawing(ctx context.Context, x sentDrawing) {
	var (
		letters  letters
		outdated []reader
	)
	p, told := s.picture.Load(), s.told(x.TAKDrawing)
	for _, old := range x.readers(told.Readers) {
		isMeant := isDutyRoom(old) || x.chooses(old) || (!x.Addressed && !x.drawn.Zone)
		switch next, isNews := x.newsFor(old); {
		case !isNews:
		case isMeant && p.reaches(old):
			letters.add(next, x.inWords(old, next))
		default:
			outdated = append(outdated, old)
		}
	}
	got, stored := s.post(ctx, letters)
	if len(stored) > 0 {
		s.say(fmt.Sprintf(textRemarksSent, x.name(), p.namesOf(stored)) + x.advice(p, told.Readers))
	}
	if len(outdated) > 0 && (x.Addressed || x.drawn.Changed || len(letters) > 0) {
		s.say(fmt.Sprintf(textNotToEarlier, x.name(), p.namesOf(outdated)))
	}
	if len(got) > 0 {
		told.Casevac, told.Readers = x.isCasevac, append(got, without(told.Readers, got)...)
		s.noteTold(ctx, told, len(stored) < len(got))
	}
}

// advice says what the sender may not expect of a drawing's messages.
func (x sentDrawing) advice(p *Picture, earlier []reader) (text string) {
	mayWrite := slices.ContainsFunc(p.Groups, func(g Group) bool { return g.Member })
	if all := x.readers(earlier); mayWrite && !x.Addressed && len(all) == 1 && isDutyRoom(all[0]) {
		text += textToNoGroup
	}
	if x.drawn.Corrected && x.refusal == nil {
		text += textCorrectionStays
	}
	if wasMarked := slices.ContainsFunc(earlier, func(r reader) bool { return r.Marked }); wasMarked && !x.isMarked {
		text += textNoLongerMarked
	} else if !x.isMarked && p.Exercise != "" {
		text += textSentAsReal
	}
	return text
}

// tellOfDeletion calls the drawing by the name that each reader knows, since a later one may not be meant for them.
func (s *session) tellOfDeletion(ctx context.Context, x state.TAKDrawing, staysOnMap bool) {
	var letters letters
	p, told, format := s.picture.Load(), s.told(x), textDeleted
	if told.Casevac {
		format = textCasevacDeleted
	}
	if staysOnMap {
		format += textStaysOnMap
	}
	for _, r := range told.Readers {
		if endedWithExercise := r.Marked && p.Exercise == ""; !endedWithExercise && p.reaches(r) {
			letters.add(r, fmt.Sprintf(format, r.Name))
		}
	}
	got, stored := s.post(ctx, letters)
	if len(stored) > 0 {
		s.say(fmt.Sprintf(textDeletionSent, stored[0].Name, p.namesOf(stored)))
	}
	if len(told.Readers) > 0 {
		told.Readers = nil
		s.noteTold(ctx, told, len(stored) < len(got))
	}
}

func without(all, some []reader) []reader {
	return slices.DeleteFunc(all, func(a reader) bool {
		return slices.ContainsFunc(some, func(b reader) bool { return numberOfReader(a) == numberOfReader(b) })
	})
}

func (s *session) told(x state.TAKDrawing) state.ToldDrawing {
	id := x.Annotation()
	if told, there := s.unnoted[id]; there {
		return told
	}
	all, _ := s.account.Told() // in doubt the drawing is told of as a new one
	if i := slices.IndexFunc(all, func(told state.ToldDrawing) bool { return told.Annotation == id }); i >= 0 {
		return all[i]
	}
	return state.ToldDrawing{Annotation: id}
}

// noteTold falls back on the session, since messages also go out without a quorum.
func (s *session) noteTold(ctx context.Context, told state.ToldDrawing, noQuorum bool) {
	delete(s.unnoted, told.Annotation)
	if !noQuorum && s.account.NoteTold(ctx, told) == nil {
		return
	}
	if s.unnoted == nil || len(s.unnoted) >= maxQueued {
		s.unnoted = make(map[fusion.ID]state.ToldDrawing)
	}
	s.unnoted[told.Annotation] = told
}
