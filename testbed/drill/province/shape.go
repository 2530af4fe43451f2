package province

import (
	"fmt"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// The whole province.
const (
	fullSites    = 1402
	fullCities   = 11
	fullCounties = 90
	fullPeople   = 100_000
)

const (
	minSites = 7 // two townships whose way to each other leads through the centre

	centre    fusion.Site   = 1
	everybody fusion.Number = 10700 // the centre's open group of all sites
)

// shape is a tree on four levels. Its sites are numbered level by level.
type shape struct {
	all, cities, counties, townships []fusion.Site

	parent map[fusion.Site]fusion.Site
	code   map[fusion.Site]string // of its division
}

// newShape scales the province. The branching shrinks at all levels alike.
func newShape(sites int) shape {
	scale := math.Log(float64(sites)) / math.Log(fullSites)
	cities := int(math.Round(math.Pow(fullCities, scale)))
	counties := min(int(math.Round(math.Pow(fullCounties, scale))), (sites-1-cities)/2)
	return shapeOf(cities, counties, sites-1-cities-counties)
}

func shapeOf(cities, counties, townships int) shape {
	s := shape{all: []fusion.Site{centre}, parent: make(map[fusion.Site]fusion.Site),
		code: map[fusion.Site]string{centre: "330000"}}
	s.cities = s.addLevel(s.all, cities, "%.2s%02d00")
	s.counties = s.addLevel(s.cities, counties, "%.4s%02d")
	s.townships = s.addLevel(s.counties, townships, "%s%03d")
	return s
}

// addLevel spreads new sites evenly below some parents. codeFormat takes the parent's code and the
// child's rank.
func (s *shape) addLevel(parents []fusion.Site, count int, codeFormat string) (level []fusion.Site) {
	children := make(map[fusion.Site]int)
	for i := range count {
		n, parent := fusion.Site(len(s.all)+1), parents[i*len(parents)/count]
		children[parent]++
		s.parent[n], s.code[n] = parent, fmt.Sprintf(codeFormat, s.code[parent], children[parent])
		s.all, level = append(s.all, n), append(level, n)
	}
	return level
}

// author returns the township that writes and talks.
func (s shape) author() fusion.Site { return s.townships[0] }

// farTownship returns a township in another city than the author's.
func (s shape) farTownship() fusion.Site { return s.townships[len(s.townships)-1] }

func (s shape) children(of fusion.Site) []fusion.Site {
	return slices.DeleteFunc(slices.Clone(s.all), func(n fusion.Site) bool { return s.parent[n] != of })
}

func (s shape) String() string {
	return fmt.Sprintf("%d sites: the centre, %d cities, %d counties and %d townships",
		len(s.all), len(s.cities), len(s.counties), len(s.townships))
}

func siteName(n fusion.Site) string { return fmt.Sprint("站点", n) }

func groupOfAll() state.Group {
	return state.Group{Number: everybody, Name: "全省", Kind: state.TalkGroup, Open: true, Priority: 3,
		Precedence: fusion.Routine}
}
