package notify

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// These notes say that a message's last zone isn't from its issuer's codes.
const (
	namedNote  = "the text names more places than the codes; added: "
	keptNote   = "places that were added to the earlier message stay: "
	chosenNote = "a dispatcher chose the area"
)

func hasAddedZone(p warning.Part, x state.IntakeChanges) bool {
	return (x.Enlarged && len(p.Area) > 1) || (x.Chosen && len(p.Area) > 0)
}

// enlarge adds divisions to a part's area, in a last zone of their own, so that later messages can tell them from
// the issuer's. It also adds their names to the text's places, so that their people see that they are meant.
func (s *screening) enlarge(p *warning.Part, added []KnownDivision, note string) {
	if len(added) == 0 {
		return
	}
	if p.Area = slices.Clone(p.Area); !hasAddedZone(*p, s.changes) {
		p.Area = append(p.Area, warning.Zone{})
	}
	zone := &p.Area[len(p.Area)-1]
	var labels, places []string
	for _, d := range added {
		zone.Divisions = append(slices.Clip(zone.Divisions), d.Code)
		labels = append(labels, cmp.Or(d.Name, string(d.Code)))
		if !strings.Contains(p.Text().Place(), d.Name) {
			places = append(places, d.Name)
		}
	}
	p.Texts = slices.Clone(p.Texts)
	for i, t := range p.Texts {
		if t.Place() != "" && len(places) > 0 { // alone, the new names would pass for the whole area
			p.Texts[i].Places = append(slices.Clone(t.Places), strings.Join(places, "、"))
		}
	}
	s.changes.Enlarged = true
	s.Notes.Add("%s%s", note, strings.Join(labels, "、"))
}

// keepAddedDivisions gives a message the divisions that a text or a dispatcher added to the one that it replaces.
// The issuer's codes never had them, so their absence doesn't say that the danger there is over.
func (s *screening) keepAddedDivisions() error {
	for i, p := range s.Warning.Parts {
		earlier := s.addedEarlier(p)
		if len(earlier) == 0 || len(p.Area) == 0 || s.liftsSomePlaces() {
			continue
		}
		known, err := s.namedDivisions()
		if err != nil {
			return err
		}
		s.enlarge(&s.Warning.Parts[i], slices.DeleteFunc(known, func(d KnownDivision) bool {
			coded := func(q warning.Part) bool { return q.Area.CoversDivision(d.Code) == warning.Inside }
			return !slices.Contains(earlier, d.Code) || slices.ContainsFunc(s.Warning.Parts, coded)
		}), keptNote)
	}
	return nil
}

func (s *screening) addedEarlier(p warning.Part) (added []warning.Division) {
	for _, k := range s.known {
		for _, q := range k.Parts {
			if q.Hazard == p.Hazard && hasAddedZone(q, k.changes) && s.Warning.Replaces(k.Warning) {
				added = append(added, q.Area[len(q.Area)-1].Divisions...)
			}
		}
	}
	return added
}
