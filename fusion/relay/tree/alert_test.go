package tree_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// climbedAlert lets a township's alert climb to the centre, and then kills the county.
func climbedAlert(t *testing.T) (p *province, id fusion.ID, press state.Alert) {
	p = newProvince(t, 2, 2, 2)
	p.Sites[township].Enrol(p.Sites[cousin])
	press = state.Alert{Unit: fusion.NewNumber(township, 1), Device: "phone"}
	id = p.Sites[township].Do(command.AlertRaise, press)
	for _, s := range []fusion.Site{township, county, city} {
		p.Sites[s].Do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3})
		p.run(5 * time.Second)
	}
	p.Sites[county].Isolate()
	press.Text = "水到胸口了"
	return p, id, press
}

// wantRaised checks the open alerts of the township and of the living sites above it.
func (p *province) wantRaised(texts ...string) {
	p.t.Helper()
	p.run(30 * time.Second)
	for _, s := range []fusion.Site{township, city, centre} {
		open, err := p.Sites[s].State().OpenAlerts()
		same := func(a state.Alert, text string) bool { return a.Text == text && a.State == state.AlertRaised }
		if err != nil || !slices.EqualFunc(open, texts, same) {
			p.t.Errorf("site %d has %+v, want %q: %v", s, open, texts, err)
		}
	}
}

func TestAPressAndAnEndGoRoundADeadCounty(t *testing.T) {
	p, id, press := climbedAlert(t)
	p.Sites[township].Do(command.AlertRaise, press)
	p.wantRaised(press.Text)
	if a, _ := p.Sites[centre].State().Alert(id); len(a.Calls) != 3 {
		t.Errorf("the news counts as a call: %+v", a.Calls)
	}
	p.Sites[township].Do(command.AlertClear, state.AlertChange{ID: id, Presses: 2})
	p.wantRaised()
}

func TestASuccessorGoesRoundADeadCounty(t *testing.T) {
	p, id, press := climbedAlert(t)
	p.Sites[township].Do(command.AlertAck, state.AlertChange{ID: id})
	p.Sites[township].Do(command.AlertRaise, press)
	p.wantRaised(press.Text)
}

func TestAnEndDoesNotCloseAPressThatWasOnItsWay(t *testing.T) {
	p, id, press := climbedAlert(t)
	p.Sites[township].Isolate()
	p.Sites[township].Do(command.AlertRaise, press)
	p.run(time.Minute)
	p.Sites[centre].Do(command.AlertClear, state.AlertChange{ID: id})
	p.Sites[township].Connect(p.Sites[cousin])
	p.wantRaised(press.Text)
}

func TestAnEndReachesACountyWithoutTheCityAndTheTownship(t *testing.T) {
	p, id, _ := climbedAlert(t)
	p.Sites[township].Isolate()
	p.Sites[county].Enrol(p.Sites[centre])
	p.Sites[city].Isolate()
	p.Sites[centre].Do(command.AlertClear, state.AlertChange{ID: id})
	p.run(time.Minute)
	if a, _ := p.Sites[county].State().Alert(id); a.State != state.AlertCleared {
		t.Errorf("%+v", a)
	}
}

func TestARestoredSiteGetsItsOpenAlertsBackFromAbove(t *testing.T) {
	for _, restored := range firstIfShort(township, county) {
		p := newProvince(t, 2, 2, 2)
		restore := p.Sites[restored].Backup()
		id := p.Sites[township].Do(command.AlertRaise, state.Alert{Unit: fusion.NewNumber(township, 1)})
		for _, s := range []fusion.Site{township, county, city} {
			p.Sites[s].Do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3})
			p.run(5 * time.Second)
		}
		if restored == county {
			p.Sites[township].Isolate()
		}
		restore()
		p.run(time.Minute)
		if open, err := p.Sites[restored].State().OpenAlerts(); len(open) != 1 || len(open[0].Calls) != 3 {
			t.Errorf("site %d has %+v: %v", restored, open, err)
		}
	}
}
