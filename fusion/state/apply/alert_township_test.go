package apply_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const villagersMobile = "13900000003"

func addVillager(county *site, n fusion.Number) {
	county.do(command.UnitSet, state.Unit{Number: n, Name: "张三", Kind: state.PersonUnit})
	county.do(command.ContactSet, state.Contact{Unit: n, Division: "331124100201", Mobiles: []string{villagersMobile}})
}

// chainWithVillager has a city (1), a county (2) and a township (3), where a person of the county's address book lives.
func chainWithVillager(t *testing.T, person fusion.Number) *siteChain {
	b := newSiteChain(t, 3)
	b.site(2).do(command.SitePlaceSet, state.SitePlace{Code: "331124", Parent: 1})
	b.site(3).do(command.SitePlaceSet, state.SitePlace{Code: "331124100", Parent: 2})
	addVillager(b.site(2), person)
	exchangeAll(b.sites...)
	for _, s := range b.sites {
		b.now = max(b.now, s.now)
	}
	return b
}

func textForHelp(county *site, person fusion.Number) fusion.ID {
	device := state.OutsideText + villagersMobile
	return county.do(command.AlertRaise, state.Alert{Unit: person, Device: device, Text: "救命"})
}

func (b *siteChain) textForHelp(person fusion.Number) fusion.ID {
	b.site(2).now = b.now - 1000
	return textForHelp(b.site(2), person)
}

func TestATownshipGetsTheSOSOfItsPersonAtOnceAndEitherSiteTakesIt(t *testing.T) {
	for person, taker := range map[fusion.Number]fusion.Site{20050: 3, 20051: 2, fusion.FirstInBook: 3} {
		b := chainWithVillager(t, person)
		id := b.textForHelp(person)
		b.advance(2 * time.Second)
		for _, s := range b.sites[1:] {
			x := alertOf(s, id)
			if x.Text != "救命\n求救人：张三 "+villagersMobile || x.Township() != 3 || !x.Calls[0].Had {
				t.Errorf("site %d: %+v", s.number(), x)
			}
		}
		b.ack(taker, id)
		b.advance(2 * time.Second)
		b.wantTakenBy(id, taker, 2, 3)

		again := b.textForHelp(person)
		b.advance(2 * time.Second)
		if x := alertOf(b.site(3), again); x.State != state.AlertRaised || x.Township() != 3 {
			t.Errorf("a further call doesn't sound at the township: %+v", x)
		}
		b.site(taker).do(command.AlertClear, state.AlertChange{ID: again})
		b.advance(2 * time.Second)
		for _, s := range b.sites {
			if open := must[[]state.Alert](t)(s.view().OpenAlerts()); len(open) > 0 {
				t.Errorf("site %d still has %+v", s.number(), open)
			}
		}
	}
}

func TestOnlyTheCountyEscalatesAnSOSThatItHasPassedDown(t *testing.T) {
	for _, cut := range []bool{false, true} {
		b := chainWithVillager(t, 20050)
		b.setCut(cut, 3, 1, 2)
		id := b.textForHelp(20050)
		b.advance(59 * time.Second)
		if copies := must[[]state.QuietCopy](t)(b.site(1).view().QuietCopies()); len(copies) != 1 || b.knows(1, id) {
			t.Fatalf("the city should have just a quiet copy: %+v", copies)
		}
		if b.advance(3 * time.Second); !b.knows(1, id) {
			t.Fatal("the city wasn't asked after a minute")
		}
		b.setCut(false, 3, 1, 2)
		b.advance(5 * time.Minute)
		if calls := callsOf(alertOf(b.site(2), id)); !slices.Equal(calls, []string{"2>3", "2>1"}) {
			t.Errorf("calls: %v", calls)
		}
		b.ack(3, id)
		b.advance(2 * time.Second)
		b.wantTakenBy(id, 3, 1, 2, 3)
	}
}

func TestAnSOSIsPassedDownAThinLinkButNotForOtherPeople(t *testing.T) {
	b := chainWithVillager(t, 20050)
	own, other := b.textForHelp(20050), b.textForHelp(20001)
	passThin(b.site(2), b.site(3))
	if !b.knows(3, own) || b.knows(3, other) {
		t.Errorf("the township has its person's SOS: %t, another's: %t", b.knows(3, own), b.knows(3, other))
	}
}

func TestATownshipOfThePreviousReleaseTakesAnSOSThatIsPassedDown(t *testing.T) {
	county, town := federated(t, 1, 2), federatedAt(t, state.PreviousVersion, 2, 1)
	town.do(command.SitePlaceSet, state.SitePlace{Code: "331124100", Parent: 1})
	addVillager(county, 10050)
	exchange(county, town)
	id := textForHelp(county, 10050)
	exchange(county, town)
	if x := alertOf(town, id); x.State != state.AlertRaised || len(x.Calls) > 0 {
		t.Fatalf("%+v", x)
	}
	town.do(command.AlertAck, state.AlertChange{ID: id})
	exchange(county, town)
	if x := alertOf(county, id); x.AckedBy != "zhang@2" {
		t.Errorf("%+v", x)
	}
}

func TestANewServerGivesNoIDThatItsPredecessorHasGiven(t *testing.T) {
	s := federated(t, 2)
	const unit, group, foreign = 20001, 20100, 30150 // these aren't retired
	numbers := []fusion.Number{unit, group, foreign, 20150, fusion.NewUndialled(2, 7)}
	s.do(command.NumbersRetire, state.Retiring{Numbers: numbers})
	retired := must[[]fusion.Number](t)(s.view().RetiredNumbers())
	next := must[fusion.Number](t)(s.view().NextUndialled(0))
	if !slices.Equal(retired, []fusion.Number{20150, fusion.NewUndialled(2, 7)}) || next != fusion.NewUndialled(2, 8) {
		t.Errorf("retired: %v; the next ID: %s", retired, next)
	}
}
