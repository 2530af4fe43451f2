package notify

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/bulletin"
)

// A message lowers or ends a warning without a dispatcher only if each clause is understood, and is about the whole
// warning. Package bulletin parses the clauses into a Reading; this file compares that with the known warning, k.

const doubtNote = "these words aren't understood, so the warning stands: "

// read parses a message's texts. In a lifting it skips those of the lifted warning, which many issuers repeat.
func (s *screening) read(w warning.Warning) bulletin.Reading {
	c := bulletin.Context{Sent: w.ID.Sent}
	for name := range s.places {
		c.Places = append(c.Places, name)
	}
	var repeated []string
	for _, k := range s.known {
		for _, p := range k.Parts {
			if t := p.Text(); w.Replaces(k.Warning) {
				c.Office, c.Places = cmp.Or(c.Office, t.Issuer), append(c.Places, placeNames(t)...)
				repeated = append(repeated, t.Headline, t.Description, t.Instruction)
			}
		}
	}
	if len(w.Parts) > 0 {
		c.Office = cmp.Or(c.Office, w.Parts[0].Text().Issuer)
	}
	r := bulletin.NewReader(c)
	isNew := func(text string) bool { return !w.Lifts() || !slices.Contains(repeated, text) }
	r.Read(w.Note)
	for _, p := range w.Parts {
		t := p.Text()
		texts := []string{t.Headline, t.Description}
		for _, x := range t.Wordings {
			texts = append(texts, x.Text)
		}
		for _, text := range texts {
			if isNew(text) {
				r.Read(text)
			}
		}
		if isNew(t.Instruction) {
			r.ReadAdvice(t.Instruction)
		}
	}
	return r.Reading
}

func placeNames(t warning.Text) []string {
	return strings.FieldsFunc(t.Place(), func(r rune) bool { return strings.ContainsRune("、，,；; ", r) })
}

// readPlaces notes the names of our divisions, also without their endings: 东岭 for 东岭镇.
func (s *screening) readPlaces() error {
	known, err := s.namedDivisions()
	s.places = make(map[string]warning.Division)
	for _, d := range known {
		if m := townshipStem.FindStringSubmatch(d.Name); m != nil {
			s.places[m[1]] = d.Code
		}
		s.places[d.Name] = d.Code
	}
	return err
}

// namesAllOf reports whether the named places make up a warning's whole area. An empty list means the whole area.
func (s *screening) namesAllOf(k warning.Warning, names []string) bool {
	return len(names) == 0 || !slices.ContainsFunc(k.Parts, func(p warning.Part) bool {
		unnamed := func(place string) bool { return !slices.Contains(names, place) }
		outside := func(d warning.Division) bool {
			return !slices.ContainsFunc(names, func(n string) bool { return s.places[n] != "" && s.places[n].Contains(d) })
		}
		own := placeNames(p.Text())
		byName := len(own) > 0 && !slices.ContainsFunc(own, unnamed)
		return !byName && (lacksDivisions(p) || slices.ContainsFunc(p.Area.Divisions(), outside))
	})
}

// statesPlainly reports whether all that a message says about warnings is understood, and concerns the whole of one.
func (s *screening) statesPlainly(r bulletin.Reading, k warning.Warning) bool {
	return r.DoubtOnWarnings == "" && s.namesAllOf(k, r.Places)
}

// endsWholly reports whether a lifting or a downgrade is understood to end all of a warning, and no more than it says.
func (s *screening) endsWholly(w warning.Warning, r bulletin.Reading, k warning.Warning) bool {
	easesEverywhere := r.Everywhere || s.namesAllOf(k, r.Eased)
	if r.Doubt != "" || !s.statesPlainly(r, k) || !easesEverywhere || (w.Lifts() && r.Foresees) {
		return false
	}
	unmeant := func(p warning.Part) bool { // none of the signals that the text ends fits this part
		return !r.EndsOne(func(x bulletin.Signal) bool { return x.Outranks(p) })
	}
	// A cancellation may still have the headline with which its warning was issued.
	own := w.Parts
	if w.Lifts() {
		own = k.Parts
	}
	further := func(x bulletin.Signal) bool { // the text issues a warning besides the expected one
		return !slices.ContainsFunc(own, x.Means) || (w.Lifts() && !keepsItsHeadline(w))
	}
	return (len(r.Ends) == 0 || !slices.ContainsFunc(k.Parts, unmeant)) && !slices.ContainsFunc(r.Issues, further)
}

// keepsItsHeadline reports whether a lifting's headline still says "issues".
func keepsItsHeadline(w warning.Warning) bool {
	return len(w.Parts) > 0 && warning.ReadHeadline(w.Parts[0].Text().Headline).Kind != warning.Cancel
}

// mayEndTooMuch reports whether a lifting or a downgrade may leave some of a warning in force. The record would end the
// whole warning.
func (s *screening) mayEndTooMuch(sort func(knownMessage) bool) bool {
	w, r := s.Warning, s.read(s.Warning)
	coded := len(w.Parts) > 0 && !s.areaAssumed && !slices.ContainsFunc(w.Parts, lacksDivisions)
	return !bySite(w) && s.ends(func(k knownMessage) bool {
		switch {
		case !sort(k) || k.Lifts() || bySite(k.Warning):
			return false
		case w.Lifts():
			return (coded && !covers(w, k.Warning, warning.Inside)) || !s.endsWholly(w, r, k.Warning)
		}
		return lowers(w, k.Warning) && !s.endsWholly(w, r, k.Warning)
	})
}

// lowers reports whether a message drops a hazard of the warning that it replaces, or gives it a milder colour.
func lowers(w, k warning.Warning) bool {
	return slices.ContainsFunc(k.Parts, func(old warning.Part) bool {
		keeps := func(p warning.Part) bool { return !p.AllClear && sameEvent(p, old) && !old.Colour.Above(p.Colour) }
		return !old.AllClear && !slices.ContainsFunc(w.Parts, keeps)
	})
}

// holdDoubted holds a message that may end too much, and tells the dispatcher which words to look at.
func (s *screening) holdDoubted() verdict {
	if doubt := s.read(s.Warning).Doubt; doubt != "" {
		s.Notes.Add("%s%.40s", doubtNote, doubt)
	}
	return heldAs(state.ArrivalPartial)
}

// mayKeepSome reports whether a message's words may leave some warning in force, whichever that is.
func (s *screening) mayKeepSome(w warning.Warning) bool {
	r := s.read(w)
	if w.Lifts() && (r.Doubt != "" || r.Foresees || (len(r.Issues) > 0 && !keepsItsHeadline(w))) {
		return true
	}
	return !s.statesPlainly(r, w)
}

// liftsSomePlaces reports whether a lifting's words may be about fewer places than its warning.
func (s *screening) liftsSomePlaces() bool {
	r := s.read(s.Warning)
	return s.Warning.Lifts() && (r.DoubtOnWarnings != "" || len(r.Places) > 0)
}

// followNamedSignals links a message to each warning of its office that it ends by name, as in
// 解除大风黄色及所有暴雨预警 ("lifts the yellow gale warning and all rainstorm warnings").
func (s *screening) followNamedSignals() {
	w, r := s.Warning, s.read(s.Warning)
	for _, k := range s.known {
		if k.inForce() && w.ID.Sent.After(k.ID.Sent) && sameOffice(w, k.Warning) && covers(w, k.Warning, warning.Inside) &&
			s.endsByName(r, k.Warning) {
			s.referTo(k.ID)
		}
	}
}

// endsByName reports whether the text names k, a warning of one part, as ended. 将红色预警降级为黄色 ("lowers the red
// warning to yellow") leaves out the hazard, which is then the message's own.
func (s *screening) endsByName(r bulletin.Reading, k warning.Warning) bool {
	return r.EndsOne(func(x bulletin.Signal) bool {
		if x.Hazard == "" && !x.All {
			x.Hazard = s.Warning.Parts[0].HazardName()
		}
		return x.Names(k.Parts[0])
	})
}
