package county

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/demo/terrain"
)

// Text is something that the page says, in both languages.
type Text struct {
	ZH string `json:"zh"`
	EN string `json:"en"`
}

// with puts a name in place of %s.
func (t Text) with(name Text) Text {
	return Text{fmt.Sprintf(t.ZH, name.ZH), fmt.Sprintf(t.EN, name.EN)}
}

// The IDs of the places. Every link has the county at one end.
const (
	cityID       = "city"
	countyID     = "county"
	rivermouthID = "rivermouth"
	hilltopID    = "hilltop"
	terminalID   = "terminal"
	handsetID    = "handset"
)

// The bearers, as the page calls them.
const (
	fibre     = "fibre"
	mobile    = "mobile"
	satellite = "satellite"
	shortwave = "shortwave"
	beidou    = "beidou"
	stick     = "stick"
)

const cityNumber, countyNumber fusion.Site = 1, 2

// Local numbers. The first start of a site makes the three groups, the administrator and the position.
const (
	commandGroup, rescueGroup, evacuationGroup = 1, 2, 3

	adminUnit, visitorUnit, firstPerson  = 100, 101, 201
	terminalUnit, handsetUnit, radioUnit = 811, 812, 871
	dutyPosition                         = 901
)

func inCounty(local uint16) fusion.Number { return fusion.NewNumber(countyNumber, local) }

// sitePlan describes a site.
type sitePlan struct {
	id             string
	name           Text
	number, parent fusion.Site
	division       string // GB/T 2260 has no city 3399
	nodeCount      int
	district       terrain.District
	bearers        []string // to the county
}

func sitePlans() []sitePlan {
	return []sitePlan{
		{id: cityID, name: Text{"演示市", "Demo City"}, number: cityNumber, division: "339900", nodeCount: 1,
			bearers: []string{fibre, satellite}},
		{id: countyID, name: Text{"演示县", "Demo County"}, number: countyNumber, parent: cityNumber,
			division: "339921", nodeCount: 3, district: terrain.Seat()},
		{id: rivermouthID, name: Text{"河口镇", "Rivermouth"}, number: 3, parent: countyNumber,
			division: "339921101", nodeCount: 1, district: terrain.Rivermouth(),
			bearers: []string{fibre, satellite, shortwave, beidou, stick}},
		{id: hilltopID, name: Text{"山顶乡", "Hilltop"}, number: 4, parent: countyNumber,
			division: "339921201", nodeCount: 1, district: terrain.Hilltop(), bearers: []string{fibre, beidou, stick}},
	}
}

func (p sitePlan) local(n uint16) fusion.Number { return fusion.NewNumber(p.number, n) }

func (p sitePlan) isTownship() bool { return p.parent == countyNumber }

// liaisonGroup is the group that the county shares with this site alone.
func (p sitePlan) liaisonGroup() fusion.Number { return inCounty(10 + uint16(p.number)) }

// villageGroup has a site's villagers. A township's is the county's too, which therefore sees them on its map.
func (p sitePlan) villageGroup() fusion.Number {
	if p.isTownship() {
		return inCounty(50 + uint16(p.number))
	}
	return p.local(evacuationGroup)
}
