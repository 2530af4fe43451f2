package notify

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/warning"
)

var (
	// townshipStem finds 东岭 in 东岭镇. Forecasters list townships without their endings: 东岭、西溪等乡镇.
	townshipStem = regexp.MustCompile(`^(.{2,}?)(?:(?:.族)?(?:镇|乡)|街道|苏木)$`)
	townshipList = regexp.MustCompile(`(?:镇|乡|街道)[、和及]\p{Han}{1,6}(?:镇|乡|街道)|等(?:乡镇|镇街|街道)`)
)

// addNamedTownships enlarges an area by the townships and villages of the same county that its text names. The weather
// service gives the code of only the first one.
func (s *screening) addNamedTownships() error {
	for i, p := range s.Warning.Parts {
		coded := slices.DeleteFunc(p.Area.Divisions(), isCountyOrMore)
		// A lifting's text may name the townships that stay warned.
		keepsItsCodes := s.Warning.Lifts() && (len(s.Warning.Refers) > 0 || s.liftsSomePlaces())
		if len(coded) == 0 || bySite(s.Warning) || keepsItsCodes {
			continue
		}
		known, err := s.namedDivisions()
		if err != nil {
			return err
		}
		var added []KnownDivision
		for _, d := range known {
			inCounty := d.Code.Level() > warning.County &&
				slices.ContainsFunc(coded, d.Code.At(warning.County).Contains)
			if inCounty && !s.hasOwnPart(d.Code, p) && namedIn(p.Text(), d) {
				added = append(added, d)
			}
		}
		s.enlarge(&s.Warning.Parts[i], added, namedNote)
	}
	return nil
}

// namedDivisions is Divisions with the site's name for its own division, if its people give none.
func (s *screening) namedDivisions() ([]KnownDivision, error) {
	known, err1 := Divisions(s.view)
	site, err2 := s.view.Site()
	for i, d := range known {
		if d.Own {
			known[i].Name = cmp.Or(d.Name, site.Name)
		}
	}
	return known, cmp.Or(err1, err2)
}

// hasOwnPart reports whether the codes already give a division its colour for a part's hazard.
func (s *screening) hasOwnPart(d warning.Division, p warning.Part) bool {
	return slices.ContainsFunc(s.Warning.Parts, func(q warning.Part) bool {
		return q.Hazard == p.Hazard && q.Area.CoversDivision(d) >= warning.Partly
	})
}

// namedIn reports whether a text names a division. A township whose name we don't know may be in any list of them.
func namedIn(t warning.Text, d KnownDivision) bool {
	text := strings.Join(append([]string{t.Headline, t.Description, t.For(warning.SMS)}, t.Places...), "\n")
	if m := townshipStem.FindStringSubmatch(d.Name); m != nil {
		// The stem may also be the county's name.
		text = strings.NewReplacer(m[1]+"县", "", m[1]+"市", "", m[1]+"区气象", "").Replace(text)
		return strings.Contains(text, m[1])
	}
	return (d.Name != "" && strings.Contains(text, d.Name)) ||
		(d.Code.Level() == warning.Township && townshipList.MatchString(text))
}
