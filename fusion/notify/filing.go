package notify

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/warning"
)

// Filing finds the code of the township or village that an organisation names: the code that most of its people have.
// A person whose own code says otherwise may have a mistyped one.
type Filing struct {
	site      warning.Division // may be empty
	names     map[string]orgPlaces
	townships map[string]map[string]codeCounts // by the township's name, then by the organisation above it
	villages  map[villageKey]codeCounts
}

// orgPlaces are the places that one organisation names. Each may be empty.
type orgPlaces struct{ above, township, village string }

// villageKey has the township, since many villages have a namesake in the next one.
type villageKey struct {
	township warning.Division
	name     string
}

// codeCounts says how many people have each code.
type codeCounts map[warning.Division]int

// NewFiling returns an empty Filing for the site with a division.
func NewFiling(site warning.Division) *Filing {
	return &Filing{site, map[string]orgPlaces{}, map[string]map[string]codeCounts{}, map[villageKey]codeCounts{}}
}

// Add counts a person.
func (f *Filing) Add(org string, code warning.Division) {
	names, township := f.namesIn(org), code.At(warning.Township)
	if names.township != "" && code.Level() >= warning.Township {
		if f.townships[names.township] == nil {
			f.townships[names.township] = map[string]codeCounts{}
		}
		countCode(f.townships[names.township], names.above, township)
	}
	if names.village != "" && code.Level() == warning.Village {
		countCode(f.villages, villageKey{township, names.village}, code)
	}
}

func countCode[K comparable](counts map[K]codeCounts, key K, code warning.Division) {
	if counts[key] == nil {
		counts[key] = codeCounts{}
	}
	counts[key][code]++
}

func (f *Filing) namesIn(org string) orgPlaces {
	names, known := f.names[org]
	if known {
		return names
	}
	previous := ""
	for segment := range strings.SplitSeq(org, "/") {
		if m := divisionNames[warning.Township].FindStringSubmatch(segment); m != nil {
			names = orgPlaces{above: previous, township: m[1]}
		} else if m := divisionNames[warning.Village].FindStringSubmatch(segment); m != nil {
			names.village = m[1]
		}
		previous = segment
	}
	f.names[org] = names
	return names
}

// places returns the smallest division that a person's organisation names, or several if their counts are tied.
func (f *Filing) places(org string, code warning.Division) (found []warning.Division) {
	names, counts := f.namesIn(org), codeCounts{}
	for above, some := range f.townships[names.township] {
		if above == names.above || above == "" || names.above == "" { // two counties may each have a 城关镇
			for township, n := range some {
				counts[township] += n
			}
		}
	}
	if len(counts) == 0 {
		return f.commonest(f.villages[villageKey{code.At(warning.Township), names.village}])
	}
	for _, township := range f.commonest(counts) {
		if villages := f.commonest(f.villages[villageKey{township, names.village}]); villages != nil {
			found = append(found, villages...)
		} else {
			found = append(found, township)
		}
	}
	return found
}

// commonest returns the codes that most people have, sorted. In a tie, a code inside the site beats one outside.
func (f *Filing) commonest(counts codeCounts) (best []warning.Division) {
	for code, n := range counts {
		order := 1
		if best != nil {
			order = cmp.Or(cmp.Compare(n, counts[best[0]]), firstIf(f.site.Contains(best[0]), f.site.Contains(code)))
		}
		if order > 0 {
			best = nil
		}
		if order >= 0 {
			best = append(best, code)
		}
	}
	slices.Sort(best)
	return best
}

// Elsewhere returns the divisions under which a person is filed although their code says otherwise.
func (f *Filing) Elsewhere(org string, code warning.Division) []warning.Division {
	return slices.DeleteFunc(f.places(org, code), func(d warning.Division) bool {
		return code == "" || d.Contains(code) || code.Contains(d)
	})
}

// filingOf counts a site's own people.
func filingOf(people []resident, site warning.Division) *Filing {
	f := NewFiling(site)
	for _, p := range people {
		if !p.guest && !p.unplaced {
			f.Add(p.org, p.Division)
		}
	}
	return f
}
