package tree_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAStickForADeadCountyServesAtTheCity(t *testing.T) {
	v := &valley{province: newProvince(t, 1, 1, 2)}
	town, dead, above := v.Sites[dark], v.Sites[valleyCounty], v.Sites[city]
	neighbours := dead.Isolate()
	v.run(time.Minute)
	up, down, report := v.flash(dark), v.flash(centre), v.report(dark)
	town.CarryStick(dead, above)
	v.wantShown(centre, up, 1)
	above.CarryStick(town, town)
	v.wantShown(dark, down, 1)
	town.CarryStick(above, above)
	if _, err := above.State().Report(report); err != nil {
		t.Errorf("the report hasn't gone round the county: %v", err)
	}
	for _, s := range neighbours {
		dead.Connect(s)
	}
	v.run(10 * time.Minute)
	v.wantConfirmed(dark, up)
	v.wantConfirmed(centre, down)
	next, _ := town.State().Report(v.report(dark))
	if _, err := dead.State().Report(report); err != nil || next.To != valleyCounty {
		t.Errorf("the county is back, and reports go to site %d: %v", next.To, err)
	}
	for _, s := range v.Sites {
		if all, _ := s.State().Messages(state.MessageFilter{}); len(all) != 2 {
			t.Errorf("site %d has %d messages", s.Number, len(all))
		}
	}
}

func TestTheNextTownshipPassesAStickOn(t *testing.T) {
	p := newProvince(t, 1, 1, 2)
	p.Sites[dark].Isolate()
	p.run(time.Minute)
	report, id := p.report(dark), p.flash(dark)
	p.Sites[dark].CarryStick(p.Sites[valleyCounty], p.Sites[lit])
	p.run(time.Minute)
	p.Sites[lit].CarryStick(p.Sites[dark], p.Sites[dark])
	p.wantConfirmed(dark, id)
	if r, err := p.Sites[dark].State().Report(report); r.State != state.ReportArrived || r.To != valleyCounty {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestASiteBehindAOneWayGateJoinsWithOneStick(t *testing.T) {
	v := &valley{province: newProvince(t, 1)}
	above, s := v.Sites[city], v.add(newcomer)
	above.Do(command.SitePlaceSet, state.SitePlace{Code: "330100", Parent: centre})
	s.Enrol(above)
	s.Disconnect(above)
	s.Do(command.SitePlaceSet, state.SitePlace{Code: "330102", Parent: city})
	gate := func() (unplaced bool) {
		v.run(time.Minute)
		above.CarryStick(s, s)
		v.run(time.Minute)
		health, _ := above.State().TreeHealth()
		return health.HasUnplaced
	}
	if !gate() {
		t.Error("a site without a place is no problem")
	}
	if s.CarryStick(above, above); gate() {
		t.Error("its place hasn't come")
	}
	v.add(newcomer+1).Join(v.Sites[centre], "")
	v.run(time.Minute)
	id := v.flash(newcomer + 1) // its entry must follow, although nothing is acknowledged
	gate()
	v.wantShown(newcomer, id, 1)
}

func TestAParentLearnsOfANewDish(t *testing.T) {
	p, dishes := newProvince(t, 1), []string{"vsat://198.51.100.7:7401"}
	p.Sites[city].Do(command.ReachSet, state.Reach{Node: "node-2", Box: p.Sites[city].Box().PublicKey().Bytes(), Dishes: dishes})
	p.run(10 * time.Second)
	if got, err := p.Sites[centre].State().Dishes(city); !slices.Equal(got, dishes) {
		t.Errorf("%q, %v", got, err)
	}
}

func TestASiteThatWasCutOutCannotBeMet(t *testing.T) {
	p := newProvince(t, 1, 1, 2)
	p.Sites[city].Do(command.PeerMeet, state.Meeting{Site: dark})
	p.Sites[valleyCounty].Do(command.PeerCut, state.PeerKey{Site: dark})
	p.run(time.Minute)
	for _, at := range []fusion.Site{centre, city, lit} {
		if _, err := p.Sites[at].Try(command.PeerMeet, state.Meeting{Site: dark}); err == nil {
			t.Errorf("site %d meets it", at)
		}
	}
}

func TestAStickAlsoTakesWhatANeighbourHasTakenInVain(t *testing.T) {
	v := newValley(t)
	town, above := v.Sites[dark], v.Sites[city]
	town.ConnectByCards(v.Sites[lit], textCoder)
	v.mendFibre()
	v.Sites[valleyCounty].Isolate()
	deafen(true, v.up, v.down)
	id := v.flash(dark)
	v.wantShown(lit, id, 40)
	report := v.report(dark)
	town.CarryStick(above, above)
	v.wantShown(centre, id, 1)
	if _, err := above.State().Report(report); err != nil {
		t.Error(err)
	}
	answer := v.flash(centre)
	v.run(time.Minute)
	above.CarryStick(town, town)
	v.wantShown(lit, answer, 30)
}

func TestAnAlertIsOnTheVeryNextStick(t *testing.T) {
	for _, writtenFor := range []fusion.Site{valleyCounty, city} {
		v := &valley{province: newProvince(t, 1, 1, 2)}
		v.Sites[valleyCounty].Isolate()
		v.run(time.Minute)
		var alerts []fusion.ID
		for i := range 2 {
			alerts = append(alerts, v.Sites[dark].Do(command.AlertRaise, state.Alert{Unit: v.addPerson(dark, i)}))
		}
		v.Sites[dark].CarryStick(v.Sites[writtenFor], v.Sites[city])
		v.run(time.Second)
		for _, id := range alerts {
			if _, err := v.Sites[city].State().Alert(id); err != nil {
				t.Errorf("a stick for site %d: %v", writtenFor, err)
			}
		}
	}
}

func TestAStickPastAParentThatSeemsAliveTakesAlertsAndReports(t *testing.T) {
	v := newValley(t)
	v.wantShown(centre, v.flash(dark), 10)
	v.Sites[valleyCounty].Isolate()
	deafen(true, v.up, v.down)
	v.run(time.Minute)
	id := v.Sites[dark].Do(command.AlertRaise, state.Alert{Unit: v.addPerson(dark, 1)})
	report := v.report(dark)
	v.Sites[dark].CarryStick(v.Sites[city], v.Sites[city])
	v.run(time.Second)
	if _, err := v.Sites[city].State().Report(report); err != nil {
		t.Error(err)
	}
	if _, err := v.Sites[city].State().Alert(id); err != nil {
		t.Error(err)
	}
}

func TestSticksDoNotJamTheCardsOnceTheCountyIsBack(t *testing.T) {
	v := newValley(t)
	town, county, above, caller := v.Sites[dark], v.Sites[valleyCounty], v.Sites[city], v.addPerson(dark, 1)
	county.Isolate()
	deafen(true, v.up, v.down)
	v.run(time.Minute)
	town.Do(command.AlertRaise, state.Alert{Unit: caller})
	for i := range 10 {
		v.Sites[lit].Do(command.AlertRaise, state.Alert{Unit: v.addPerson(lit, i)})
	}
	town.CarryStick(above, above)
	v.Sites[lit].CarryStick(above, above)
	above.CarryStick(county, town)
	above.CarryStick(town, town)
	county.Connect(above)
	deafen(false, v.up, v.down)
	v.Taken = func(from, _ fusion.Site, letter state.RelayLetter) {
		if _, content, _ := op.Read(letter.Data); from == dark && op.Author(content) == lit {
			if o, is := content.(*op.Op); is {
				t.Errorf("the card carries the other township's op of type %d", o.Type)
			}
		}
	}
	v.run(5 * time.Minute)
	v.wantShown(valleyCounty, v.write(caller, fusion.Routine, "救命，卫生院进水"), 3)
	v.wantShown(dark, county.Do(command.MessagePost, state.Message{From: fusion.NewNumber(valleyCounty, 1),
		To: []fusion.Number{caller}, Text: "水库即将泄洪", Precedence: fusion.Flash}), 8)
}
