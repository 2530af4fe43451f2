package locations_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

// The sites of newProvince(t, phones, 2, 2) are numbered level by level.
const (
	top, county, nextCounty   fusion.Site = 1, 2, 3
	township, sibling, cousin fusion.Site = 4, 5, 6 // the cousin is in the next county

	group fusion.Number = 19000
)

type province struct {
	*virtual.Network
	t      testing.TB
	phones []fusion.Number
}

// newProvince makes a tree in which each site of a level has so many children. The phones are dealt out to all
// sites, and are in one group.
func newProvince(t testing.TB, phones int, children ...int) *province {
	p := &province{Network: virtual.New(), t: t}
	level := []*virtual.Site{p.Add(top, "市")}
	for _, n := range children {
		var below []*virtual.Site
		for i := range n * len(level) {
			below = append(below, p.Add(fusion.Site(len(p.Sites)+1), fmt.Sprint("站", len(p.Sites)+1)))
			below[i].Join(level[i/n], "")
		}
		level = below
	}
	p.run(time.Minute)
	p.Sites[top].Do(command.GroupSet, state.Group{Number: group, Name: "防汛", Kind: state.TalkGroup})
	p.Sites[top].Do(command.GroupShare, state.GroupSharing{Group: group, Below: []fusion.Site{top}})
	p.run(20 * time.Second)
	for i := range phones {
		p.addPhone(i)
	}
	p.run(2 * time.Minute)
	return p
}

func (p *province) addPhone(i int) fusion.Number {
	unit := phoneOf(fusion.Site(i%len(p.Sites)+1)) + fusion.Number(i/len(p.Sites))
	p.Sites[unit.Site()].Do(command.UnitSet, state.Unit{Number: unit, Name: "网格员", Kind: state.PersonUnit})
	p.Sites[unit.Site()].Do(command.MemberSet, state.Member{Group: group, Unit: unit, Talk: true})
	p.phones = append(p.phones, unit)
	return unit
}

func smallProvince(t *testing.T) *province {
	t.Parallel()
	return newProvince(t, 7, 2, 2)
}

func phoneOf(s fusion.Site) fusion.Number { return fusion.NewNumber(s, 1) }

func (p *province) run(d time.Duration) {
	p.t.Helper()
	if err := p.Run(d); err != nil {
		p.t.Fatal(err)
	}
}

func (p *province) move(unit fusion.Number, lat float64) {
	p.Sites[unit.Site()].Do(command.FixSet, state.Fix{Unit: unit, Lat: lat, Lon: 120.654321, Accuracy: 12.3})
}

// wantAt checks that exactly some sites soon show the township's phone at a latitude.
func (p *province) wantAt(lat float64, want ...fusion.Site) {
	p.t.Helper()
	p.run(20 * time.Second)
	var got tree.Set
	for n, s := range p.Sites {
		if f, _ := s.State().Fix(phoneOf(township)); f.Lat == lat {
			got.Add(n)
		}
	}
	if got != tree.SetOf(want...) {
		p.t.Errorf("sites %v show latitude %v, want %v", got.List(), lat, want)
	}
}

// records counts what all sites store, except events.
func (p *province) records() (n int) {
	for _, s := range p.Sites {
		events, err := s.State().LastEvent()
		if err != nil {
			p.t.Fatal(err)
		}
		n += s.Record.Len() - int(events)
	}
	return n
}

// keepNoTracks lets a test count what the relay alone stores.
func (p *province) keepNoTracks() {
	for _, s := range p.Sites {
		s.Do(command.TrackPolicySet, state.TrackPolicy{Days: 0, Points: 3000})
	}
}
