package notify

import (
	"cmp"
	"context"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A division is an administrative area with a national code, from a province down to a village.

// KnownDivision is a division that a site knows from its address book or from its sites.
type KnownDivision struct {
	Code   warning.Division `json:"code"`             // the division's code
	Name   string           `json:"name,omitempty"`   // its name
	Own    bool             `json:"own,omitempty"`    // it is this site's
	People int              `json:"people"`           // of this site, in it and below it
	Centre *warning.Point   `json:"centre,omitempty"` // the mean of their last locations
}

// divisionNames find a division's name in that of an organisation: 青山镇 (Qingshan town) in 青山镇人民政府
// (its government), 河口村 (Hekou village) in 河口村委会 (its committee). We take the names from people's
// organisations because no table of townships and villages stays right for long.
var divisionNames = map[warning.Level]*regexp.Regexp{
	warning.Township: regexp.MustCompile(`^(.+(?:街道|镇|乡|苏木))(?:人民政府|政府|办事处)?$`),
	warning.Village:  regexp.MustCompile(`^(.+?(?:村|社区|嘎查))(?:委会|村民委员会|民委员会|居委会|居民委员会)?$`),
}

// divisionStats counts the people of one division, with their locations and the names of their organisations.
type divisionStats struct {
	people, located int
	sum             warning.Point
	names           map[string]int
	overruled       []string           // names among its people that belong to another code
	site            string             // the name of the site that has this division
	told            state.DivisionName // the stored name and centre, which a site below may have reported
}

// add counts a person of the division d. Their organisation doesn't name d if it is filed elsewhere.
func (s *divisionStats) add(d warning.Division, p resident, filed []warning.Division) {
	s.people++
	if p.fix.At != 0 {
		s.located++
		s.sum.Lat, s.sum.Lon = s.sum.Lat+p.fix.Lat, s.sum.Lon+p.fix.Lon
	}
	pattern, overruled := divisionNames[d.Level()], len(filed) > 0 && !slices.ContainsFunc(filed, d.Contains)
	if pattern != nil {
		for segment := range strings.SplitSeq(p.org, "/") {
			if m := pattern.FindStringSubmatch(segment); m != nil && overruled {
				s.overruled = append(s.overruled, m[1])
			} else if m != nil {
				s.names[m[1]]++
			}
		}
	}
}

// result names the division by the most frequent name among its people, or else after its site.
func (s *divisionStats) result(code warning.Division) KnownDivision {
	d, maxCount := KnownDivision{Code: code, Name: s.site, People: s.people}, 0
	for _, name := range slices.Sorted(maps.Keys(s.names)) {
		if s.names[name] > maxCount {
			d.Name, maxCount = name, s.names[name]
		}
	}
	if n := float64(s.located); n > 0 {
		d.Centre = &warning.Point{Lat: s.sum.Lat / n, Lon: s.sum.Lon / n}
	}
	if !slices.Contains(s.overruled, s.told.Name) { // it may have been stored before the other people were entered
		d.completeFrom(s.told)
	}
	return d
}

// enrolledOrBelow lists the enrolled sites, and those at any depth below this one.
func enrolledOrBelow(v *state.View) ([]state.Peer, error) {
	sites, err1 := v.Peers()
	self, err2 := v.Site()
	province, err3 := v.Tree()
	entries, err4 := v.TreeSites()
	for _, e := range entries {
		if e.Site != self.Number && province.Within(e.Site, self.Number) {
			sites = append(sites, state.Peer{Site: e.Site, Name: e.Name, Code: e.Code})
		}
	}
	return sites, cmp.Or(err1, err2, err3, err4)
}

// Divisions lists the divisions of the site, of its people, and of the sites that are enrolled or below, and all that
// contain them.
func Divisions(v *state.View) ([]KnownDivision, error) {
	people, err1 := residents(v)
	place, err2 := v.Place()
	peers, err3 := enrolledOrBelow(v)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	found := make(map[warning.Division]*divisionStats)
	eachAncestor := func(d warning.Division, visit func(warning.Division, *divisionStats)) {
		for level := d.Level(); level >= warning.Province; level-- {
			if at := d.At(level); at.Level() == level { // a city may have no counties
				if found[at] == nil {
					found[at] = &divisionStats{names: make(map[string]int)}
				}
				visit(at, found[at])
			}
		}
	}
	filing := filingOf(people, state.DivisionOf(place.Code))
	for _, p := range people {
		filed := filing.places(p.org, p.Division)
		eachAncestor(p.Division, func(d warning.Division, s *divisionStats) { s.add(d, p, filed) })
	}
	for _, p := range append(peers, state.Peer{Code: place.Code}) { // the other sites and this one
		eachAncestor(state.DivisionOf(p.Code), func(d warning.Division, s *divisionStats) {
			if d == state.DivisionOf(p.Code) {
				s.site = cmp.Or(s.site, p.Name)
			}
		})
	}
	told, err := v.DivisionNames()
	for _, name := range told {
		eachAncestor(name.Code, func(d warning.Division, s *divisionStats) {
			if d == name.Code {
				s.told = name
			}
		})
	}
	var list []KnownDivision
	for _, code := range slices.Sorted(maps.Keys(found)) {
		d := found[code].result(code)
		d.Own = code == state.DivisionOf(place.Code)
		list = append(list, d)
	}
	return list, err
}

const stepsPerDegree = 100 // of a state.DivisionName's centre

// storeDivisionNames records the changed names of this site's townships and villages, which then go up with the
// evidence.
func (s *Sender) storeDivisionNames(ctx context.Context) error {
	names, err := state.Look(s.deps.Record, changedDivisionNames)
	for some := range slices.Chunk(names, state.MaxDivisionNames) {
		err = cmp.Or(err, s.write(ctx, command.DivisionName, state.DivisionNaming{Names: some}))
	}
	return err
}

func changedDivisionNames(v *state.View) (changed []state.DivisionName, _ error) {
	known, err1 := Divisions(v)
	stored, err2 := v.DivisionNames()
	for _, d := range known {
		x := state.DivisionName{Code: d.Code, Name: Label(d.Name)}
		if c := d.Centre; c != nil {
			x.Lat, x.Lon = int16(math.Round(c.Lat*stepsPerDegree)), int16(math.Round(c.Lon*stepsPerDegree))
		}
		if d.People > 0 && d.Name != "" && d.Code.Level() >= warning.Township && !slices.Contains(stored, x) {
			changed = append(changed, x)
		}
	}
	return changed, cmp.Or(err1, err2)
}

// completeFrom fills in what only a site below knows of a division.
func (d *KnownDivision) completeFrom(told state.DivisionName) {
	d.Name = cmp.Or(d.Name, told.Name)
	if d.Centre == nil && (told.Lat != 0 || told.Lon != 0) {
		d.Centre = &warning.Point{Lat: float64(told.Lat) / stepsPerDegree, Lon: float64(told.Lon) / stepsPerDegree}
	}
}
