package notify

import (
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file links a received message to the known ones: to its twin, which is the same message from another sender,
// and to the warnings that it replaces. A "signal" (预警信号) is an office's warning of one hazard.

// twinWithin is how far the services differ about the time of one message.
const twinWithin = 5 * time.Minute

// nationalKey returns a national identifier without the ending that only some sources give, or "".
func nationalKey(id warning.ID) string {
	const length = 29
	if _, ok := id.National(); !ok {
		return ""
	}
	return id.Identifier[:length]
}

// sameSignal reports whether two messages are about one hazard, and from one office.
func sameSignal(a, b warning.Warning) bool {
	return sameOffice(a, b) && sameEvent(a.Parts[0], b.Parts[0])
}

// sameOffice compares messages of one part. Some services put the province before the office's name.
func sameOffice(a, b warning.Warning) bool {
	if len(a.Parts) != 1 || len(b.Parts) != 1 || a.Status != b.Status || bySite(a) || bySite(b) {
		return false
	}
	x, y := a.Parts[0].Text().Issuer, b.Parts[0].Text().Issuer
	return x != "" && y != "" && (strings.HasSuffix(x, y) || strings.HasSuffix(y, x))
}

func sameEvent(p, q warning.Part) bool {
	return (p.Hazard != "" && p.Hazard == q.Hazard) || (p.Text().Event != "" && p.Text().Event == q.Text().Event)
}

// sameMessage reports whether two senders pass on the same message of an office.
func sameMessage(a, b warning.Warning) bool {
	alike := a.Status == b.Status && a.Scope == b.Scope && a.Lifts() == b.Lifts()
	if !alike || a.ID.Sender == b.ID.Sender {
		return false
	}
	if x, y := nationalKey(a.ID), nationalKey(b.ID); x != "" && y != "" {
		return x == y && (a.Lifts() || a.Colour() == b.Colour())
	}
	return sameSignal(a, b) && a.Colour() == b.Colour() && a.ID.Sent.Sub(b.ID.Sent).Abs() <= twinWithin
}

// covers reports whether a's area covers each of b's divisions to the degree least: partly, or wholly (Inside).
func covers(a, b warning.Warning, least warning.Cover) bool {
	for _, p := range b.Parts {
		for _, d := range p.Area.Divisions() {
			if !slices.ContainsFunc(a.Parts, func(q warning.Part) bool { return q.Area.CoversDivision(d) >= least }) {
				return false
			}
		}
	}
	return true
}

// twin finds the same message from another sender. A message that reaches further is no twin, unless its area is
// only assumed.
func (s *screening) twin(sort func(knownMessage) bool) (knownMessage, bool) {
	for _, k := range s.known {
		least := leastCover(k.Warning, s.Warning)
		if s.areaAssumed {
			least = warning.Partly
		}
		if !sort(k) || !sameMessage(s.Warning, k.Warning) ||
			(len(k.Parts) > 0 && !covers(k.Warning, s.Warning, least)) {
			continue
		}
		// A message that was sent after the other one's end is a new issue.
		if next, _ := s.view.Notice(k.replacedBy); next.Warning == nil || writtenBySite(next) ||
			!s.Warning.ID.Sent.After(next.Warning.ID.Sent) {
			return k, true
		}
	}
	return knownMessage{}, false
}

// duplicateOf makes the message refer to its twin, so that its own sender's updates and liftings find that one.
func (s *screening) duplicateOf(twin knownMessage) verdict {
	s.Warning.Refers = append(s.Warning.Refers, twin.ID)
	return closedAs(state.ArrivalDuplicate)
}

// succeeds reports whether a message seems to replace an earlier one by its headline. A milder first issue doesn't, since it
// may be for other townships.
func succeeds(later, w warning.Warning) bool {
	if w.Lifts() || !later.ID.Sent.After(w.ID.Sent) || !sameOffice(later, w) || !covers(later, w, warning.Inside) {
		return false
	}
	p, old := later.Parts[0], w.Parts[0]
	t := p.Text()
	switch {
	case warning.HeadlineLifts(t.Headline, old):
		return true
	case later.Lifts():
		// A lifting may name a place before the hazard, so that its hazard wasn't recognised.
		afterPlace := p.Hazard == "" && old.HazardName() != "" && strings.HasSuffix(t.Event, old.HazardName())
		return (sameEvent(p, old) || afterPlace) && (p.Colour == warning.NoColour || p.Colour == old.Colour)
	}
	saysUpdate := warning.ReadHeadline(t.Headline).Kind == warning.Update
	return sameEvent(p, old) && (saysUpdate || !w.Colour().Above(later.Colour()))
}

// referTo makes the message replace another one. A first issue (warning.Alert) can't, so it becomes an update.
func (s *screening) referTo(id warning.ID) {
	w := &s.Warning
	if w.Replaces(warning.Warning{ID: id, Kind: warning.Alert, Status: w.Status}) {
		return
	}
	if w.Refers = append(w.Refers, id); w.Kind == warning.Alert {
		w.Kind = warning.Update
	}
}

// followReferences extends the references through arrivals and other senders, to the notices that people have got.
func (s *screening) followReferences() {
	for _, k := range s.known {
		key := nationalKey(k.ID)
		if key != "" && s.Warning.Kind != warning.Alert &&
			slices.ContainsFunc(s.Warning.Refers, func(ref warning.ID) bool { return nationalKey(ref) == key }) {
			s.referTo(k.ID)
		}
		if !k.distributed() && s.Warning.Replaces(k.Warning) {
			for _, ref := range s.standsFor(k) {
				s.referTo(ref)
			}
		}
	}
}

// followHeadline adds the references that a message lacks, as entries of a weather service's list do: first by its
// headline, then by the other follow… rules. It sets s.ambiguous if it is unclear which warnings are meant.
func (s *screening) followHeadline() {
	var ended []warning.Warning
	linked := s.ends(knownMessage.inForce)
	for _, k := range s.known {
		last := k
		if s.Warning.Lifts() {
			last = s.lastLocalChange(k)
		}
		current := last.inForce() || last.cause == state.NoticeStopped || last.undecided()
		// No sender can refer to another's message.
		lacksReferences := s.Warning.Original.Listed || s.liftsByWords || k.ID.Sender != s.Warning.ID.Sender
		waitingCopy := k.undecided() && sameMessage(s.Warning, k.Warning)
		byHeadline := lacksReferences && !linked && !waitingCopy && succeeds(s.Warning, k.Warning) &&
			!s.outlasts(s.read(s.Warning), k)
		otherSender := k.ID.Sender != s.Warning.ID.Sender && s.Warning.Replaces(k.Warning)
		if current && (byHeadline || otherSender) {
			s.referTo(k.ID)
			s.referTo(last.ID)
		}
		copyOfIt := func(w warning.Warning) bool { return sameMessage(w, k.Warning) }
		if byHeadline && last.inForce() && !slices.ContainsFunc(ended, copyOfIt) {
			ended = append(ended, k.Warning)
		}
	}
	if s.ambiguous = len(ended) > 1; s.ambiguous {
		r := s.read(s.Warning)
		unnamed := func(w warning.Warning) bool { return !s.endsByName(r, w) }
		s.ambiguous = slices.ContainsFunc(ended, unnamed) || repeatsASignal(ended)
	}
	if s.Warning.Lifts() {
		s.followNamedSignals()
	}
	s.followSameMinute()
	s.followStatus()
	s.followTwins()
	s.followTheRest()
	s.followReferences()
}

// repeatsASignal reports whether two warnings have the same name. They are then for different places.
func repeatsASignal(list []warning.Warning) bool {
	names := make(map[string]bool)
	for _, w := range list {
		names[w.Parts[0].Name()] = true
	}
	return len(names) < len(list)
}

// lastLocalChange follows a message through the updates that dispatchers have made to it.
func (s *screening) lastLocalChange(k knownMessage) knownMessage {
	for i := 0; i < state.MaxEarlier && !k.replacedBy.IsZero(); i++ {
		n, err := s.view.Notice(k.replacedBy)
		if err != nil || n.Warning == nil || !writtenBySite(n) {
			break
		}
		k = knownMessage{Warning: n.Warning.Warning, cause: n.Cause, replacedBy: n.ReplacedBy}
	}
	return k
}
