package apply_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// pressAt is a press of unit 10001's phone at a latitude.
func pressAt(lat float64) state.Alert {
	return state.Alert{Unit: 10001, Group: 10100, Device: "phone", Lat: &lat, Lon: new(120.0)}
}

func (s *site) openAlerts() []state.Alert { return must[[]state.Alert](s.t)(s.view().OpenAlerts()) }

func (s *site) onlyAlert() state.Alert {
	s.t.Helper()
	open := s.openAlerts()
	if len(open) != 1 {
		s.t.Fatalf("site %d has the open alerts %+v", s.number(), open)
	}
	return open[0]
}

func TestAnAlertIsAcceptedWhateverBecameOfItsGroupAndUnit(t *testing.T) {
	s := federated(t, 1)
	broken := state.Alert{Unit: 10077, Group: 10999, Lat: new(95.0), Text: "救\x00命" + strings.Repeat("啊", state.MaxText)}
	a := alertOf(s, s.do(command.AlertRaise, broken))
	if a.State != state.AlertRaised || a.Unit != 10077 || a.Group != 0 || a.Lat != nil || !strings.HasPrefix(a.Text, "救命啊") {
		t.Errorf("%.200v", a)
	}
}

func TestManyPressesOfOneDeviceAreOneAlertThatSounds(t *testing.T) {
	s := federated(t, 1)
	first, last := s.do(command.AlertRaise, pressAt(20)), fusion.ID{}
	for i := range 199 {
		press := pressAt(28)
		press.Text = fmt.Sprint(strings.Repeat("水", 100), i, "。")
		last = s.do(command.AlertRaise, press)
	}
	a := s.onlyAlert()
	if a.ID != first || a.Presses != 200 || a.Pressed != state.Millis(s.now) || *a.Lat != 28 || a.Stage != 1 ||
		!strings.HasSuffix(a.Text, "198。") || len(a.Text) > state.MaxText {
		t.Errorf("%.200v", a)
	}
	if got := must[state.Alert](t)(s.view().AlertOfRequest(last)); got.ID != first {
		t.Errorf("the last press is in %s", got.ID)
	}
	// A delayed press doesn't replace the newer location.
	delayed := pressAt(21)
	delayed.Raised = a.Raised
	s.do(command.AlertRaise, delayed)
	if got := s.onlyAlert(); *got.Lat != 28 || got.Pressed != a.Pressed {
		t.Errorf("a delayed press moved it to %v at %d", *got.Lat, got.Pressed)
	}
	// Another device, and a press in an exercise, each open an alert of their own.
	other, drill := pressAt(28), pressAt(28)
	other.Device, drill.Exercise = "radio", "防汛演练"
	s.do(command.AlertRaise, other)
	s.do(command.AlertRaise, drill)
	if open := s.openAlerts(); len(open) != 3 {
		t.Errorf("with another device and an exercise there are %d alerts", len(open))
	}
}

func TestAPressAfterTheAlertWasTakenSoundsAgainAtEverySite(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	first := a.do(command.AlertRaise, pressAt(27))
	exchange(a, b)
	a.do(command.AlertRaise, pressAt(28))
	exchange(a, b)
	if got := b.onlyAlert(); got.ID != first || *got.Lat != 28 {
		t.Errorf("the other site has it at %v", *got.Lat)
	}
	a.do(command.AlertAck, state.AlertChange{ID: first})
	third := a.do(command.AlertRaise, pressAt(29))
	exchange(a, b)
	for _, s := range []*site{a, b} {
		if got := s.onlyAlert(); got.ID != third || got.State != state.AlertRaised || *got.Lat != 29 {
			t.Errorf("site %d: %+v", s.number(), got)
		}
	}
	if got := a.onlyAlert(); got.Presses != 3 || got.Stage != 1 || alertOf(a, first).Into != third {
		t.Errorf("%+v after %+v", got, alertOf(a, first))
	}
}

func TestAnAlertKeepsTheTimeOfTheFirstPressHoweverOftenItIsTaken(t *testing.T) {
	a := federated(t, 1, 2)
	for _, at := range []state.Millis{1000, 2000, 3000} {
		press := pressAt(28)
		press.Raised = at
		a.do(command.AlertAck, state.AlertChange{ID: a.do(command.AlertRaise, press)})
	}
	if got := a.onlyAlert(); got.First != 1000 || got.Raised != 3000 || got.Presses != 3 {
		t.Errorf("%+v", got)
	}
}

func TestAClearAtAnotherSiteDoesNotEndALaterPress(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	first := a.do(command.AlertRaise, pressAt(27))
	exchange(a, b)
	b.do(command.AlertClear, state.AlertChange{ID: first})
	a.now = b.now + 5000
	a.do(command.AlertRaise, pressAt(28))
	exchange(a, b)
	for _, s := range []*site{a, b} {
		if got := s.onlyAlert(); got.ID == first || got.State != state.AlertRaised || *got.Lat != 28 {
			t.Errorf("site %d: %+v", s.number(), got)
		}
	}
}

// A node that was cut off has seen other presses than the record has when its end is applied there.
func TestAnEndIsRefusedWhereThePressesAreNotThoseThatItsAuthorSaw(t *testing.T) {
	s := federated(t, 1)
	first, elsewhere := s.do(command.AlertRaise, pressAt(27)), s.do(command.AlertRaise, pressAt(28))
	s.refused("alert_pressed_again", command.AlertClear, state.AlertChange{ID: first, Press: fusion.ID{9}, Presses: 2})
	last := s.do(command.AlertRaise, pressAt(29))
	s.refused("alert_pressed_again", command.AlertClear, state.AlertChange{ID: first, Press: elsewhere})
	s.refused("alert_pressed_again", command.AlertClear, state.AlertChange{ID: first, Press: last, Presses: 2})
	s.do(command.AlertClear, state.AlertChange{ID: first, Press: last, Presses: 3})
	if open := s.openAlerts(); len(open) != 0 {
		t.Errorf("still open: %+v", open)
	}
}

func TestAnEndThatNamesNoPressSucceedsAndAPressThatHasJustComeSoundsAnew(t *testing.T) {
	for name, c := range map[string]struct {
		again, taken bool
		after        int64
		open         int
	}{
		"one press":               {after: 5000},
		"pressed again":           {again: true, after: 5000, open: 1},
		"pressed again long ago":  {again: true, after: 61_000},
		"pressed again and taken": {again: true, taken: true, after: 5000},
	} {
		s := federated(t, 1)
		s.now += 3600_000
		first := s.do(command.AlertRaise, pressAt(27))
		if c.again {
			delayed := pressAt(28)
			delayed.Raised = 1000 // it counts from its arrival
			s.do(command.AlertRaise, delayed)
		}
		if c.taken {
			s.do(command.AlertAck, state.AlertChange{ID: first})
		}
		s.now += c.after
		s.do(command.AlertClear, state.AlertChange{ID: first})
		open := s.openAlerts()
		if len(open) != c.open {
			t.Fatalf("%s: %+v", name, open)
		}
		for _, a := range open {
			if a.ID == first || a.State != state.AlertRaised || a.Presses != 2 {
				t.Errorf("%s: %+v", name, a)
			}
			if s.do(command.AlertClear, state.AlertChange{ID: a.ID}); len(s.openAlerts()) != 0 {
				t.Errorf("%s: the new alert doesn't end", name)
			}
		}
	}
}

func TestAnEndAtAnotherSiteClearsNoPressThatItsAuthorHasNotSeen(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	first := a.do(command.AlertRaise, pressAt(27))
	exchange(a, b)
	a.do(command.AlertRaise, pressAt(28))
	exchange(a, b)
	b.refused("alert_pressed_again", command.AlertClear, state.AlertChange{ID: first, Presses: 1})

	a.do(command.AlertRaise, pressAt(28)) // without news, so the other site isn't told
	b.now = a.now + 5000
	b.do(command.AlertClear, state.AlertChange{ID: first, Presses: 2})
	exchange(a, b)
	next := b.onlyAlert()
	if next.ID == first || a.onlyAlert().ID != next.ID {
		t.Errorf("%+v", next)
	}
	b.do(command.AlertClear, state.AlertChange{ID: next.ID, Presses: 1})
	if exchange(a, b); len(a.openAlerts())+len(b.openAlerts()) != 0 {
		t.Errorf("still open: %+v", a.openAlerts())
	}
}

func TestAnAlertInAGroupThatHasEndedAtItsHomeSiteIsShownThere(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	exchange(a, b)
	a.do(command.GroupDelete, state.NumberKey{Number: 10100})
	id := b.do(command.AlertRaise, state.Alert{Unit: 20001, Group: 10100})
	exchange(a, b)
	if got := a.onlyAlert(); got.ID != id || got.Group != 0 {
		t.Errorf("%+v", got)
	}
}

func TestAnAlertWithoutAKnownUnitClimbs(t *testing.T) {
	city, county := federated(t, 1, 2), federated(t, 2, 1)
	county.do(command.SitePlaceSet, state.SitePlace{Code: "510181", Parent: 1})
	exchangeAll(city, county)
	for _, unit := range []fusion.Number{20077, 0} {
		id := county.do(command.AlertRaise, state.Alert{Unit: unit, Text: "电台 2001"})
		county.do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3})
		exchangeAll(city, county)
		if got := alertOf(city, id); got.State != state.AlertRaised || got.Unit != max(unit, 20000) {
			t.Errorf("%+v", got)
		}
	}
}

func TestASiteWithManyOpenAlertsStillGetsAUnitsFirstOneThrough(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	for range 201 { // one more than a site may open here
		a.do(command.AlertRaise, state.Alert{Unit: 10001, Group: 10100})
		b.take(1, a.owed(2)...)
		a.take(2, b.owed(1)...)
	}
	id := a.do(command.AlertRaise, state.Alert{Unit: 10002, Group: 10100})
	exchange(a, b)
	if open := b.openAlerts(); len(open) != 201 || alertOf(b, id).State != state.AlertRaised {
		t.Errorf("%d are open", len(open))
	}
}

func TestATerminalHearsTheOutcomeOfEachGatheredPress(t *testing.T) {
	home, terminal := withTerminal(t)
	home.do(command.GroupDelete, state.NumberKey{Number: 10100})
	for range 3 {
		terminal.do(command.AlertRaise, state.Alert{Unit: fieldUnit, Group: 10100})
	}
	exchange(home, terminal)
	a := home.onlyAlert()
	if a.Presses != 3 || a.Group != 0 {
		t.Errorf("%+v", a)
	}
	home.do(command.AlertClear, state.AlertChange{ID: a.ID})
	exchange(home, terminal)
	if open := terminal.openAlerts(); len(open) != 0 {
		t.Errorf("the terminal still has %+v", open)
	}
}

func TestHelpersStayWithACallerOfAnotherSiteWhoPressesAgain(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	first := a.do(command.AlertRaise, pressAt(27))
	exchange(a, b)
	b.do(command.GroupSet, state.Group{Number: 28001, Name: "支援", Kind: state.TalkGroup, Alert: first})
	b.do(command.AlertAck, state.AlertChange{ID: first})
	exchange(a, b)
	second := a.do(command.AlertRaise, pressAt(28))
	exchange(a, b)
	if g := must[state.Group](t)(b.view().HelpersOf(second)); g.Number != 28001 {
		t.Errorf("the new alert's helpers are %+v", g)
	}
}
