package timeline

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/people/mask"
)

// Filter selects items. Zero fields match all. The page of an export has the same rules in review/filter.ts.
type Filter struct {
	Kinds  []Kind
	Group  string      // part of a group's name
	Person string      // part of the name of a sender or a recipient, or a sender's number
	Words  string      // part of the text, or of a group's name
	Area   *[4]float64 // west, south, east, north
	Only   string      // real, exercise or filed
	Masked bool        // it doesn't look at the digits that a mask hides

	own    bool // only what happened at this site
	locate bool // give speech and messages their author's place
}

func (f *Filter) wants(kinds ...Kind) bool {
	return len(f.Kinds) == 0 || slices.ContainsFunc(kinds, func(k Kind) bool { return slices.Contains(f.Kinds, k) })
}

func contains(text, part string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(part))
}

func anyContains(list []string, part string) bool {
	return slices.ContainsFunc(list, func(s string) bool { return contains(s, part) })
}

// matches checks all but the area, since an item's place may take a search.
func (f *Filter) matches(x *Item) bool {
	if f.Masked && f.Group+f.Person+f.Words != "" {
		x = x.masked()
	}
	switch {
	case !f.wants(x.Kind),
		f.Group != "" && !anyContains(x.Groups, f.Group),
		f.Person != "" && !x.concerns(f.Person),
		f.Words != "" && !contains(x.Text, f.Words) && !anyContains(x.Groups, f.Words):
		return false
	case x.Kind == Link: // a broken link concerns everything
		return true
	}
	return (f.Only != "real" || x.Exercise == "") && (f.Only != "exercise" || x.Exercise != "") &&
		(f.Only != "filed" || x.Filed)
}

// masked returns a copy whose searched texts are masked.
func (x Item) masked() *Item {
	x.Text, x.Who, x.To, x.Groups = mask.Text(x.Text), mask.Text(x.Who), slices.Clone(x.To), slices.Clone(x.Groups)
	for _, names := range [][]string{x.To, x.Groups} {
		for i, name := range names {
			names[i] = mask.Text(name)
		}
	}
	return &x
}

func (f *Filter) inArea(p *Place) bool {
	a := f.Area
	return a == nil || (p != nil && p.Lon >= a[0] && p.Lat >= a[1] && p.Lon <= a[2] && p.Lat <= a[3])
}

// concerns also looks into an alert's text, which is where a danger zone's names its people.
func (x Item) concerns(person string) bool {
	return contains(x.Who, person) || anyContains(x.To, person) || x.Unit.String() == person ||
		(x.Kind == Alert && contains(x.Text, person))
}
