package handset

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/inboxtest"
)

func TestAnEmergencyKeyRaisesItsCarriersAlertAndNewWordsAreNoRepetition(t *testing.T) {
	alerts := map[string]state.Alert{}
	d := New(Config{By: "北斗", People: []Person{{Number: "242407", Unit: warden}}}, Deps{
		Log: slog.New(slog.DiscardHandler), Sent: &inboxtest.Memory{},
		Heard: func(fusion.Number, string) {},
		Raise: func(_, key string, alert func() state.Alert) { alerts[key] = alert() },
	})
	for _, text := range []string{"落水", "落水", "两人落水"} {
		d.CallForHelp("0242407", text, new(28.4), new(119.5))
	}
	if len(alerts) != 2 {
		t.Errorf("%d alerts, not 2", len(alerts))
	}
	for _, a := range alerts {
		if a.Unit != warden || *a.Lat != 28.4 || !strings.Contains(a.Text, "落水") || a.Device == "" {
			t.Errorf("the alert is %+v", a)
		}
	}
}

func TestAKnownPersonsTypedSOSRaisesAnAlertUnlessTheirWarningHas(t *testing.T) {
	for _, test := range []struct {
		from, text string
		warned     bool
		alerts     int
	}{
		{"known", "SOS 我在桥头", false, 1}, {"known", "SOS 我在桥头", true, 0},
		{"known", "桥头水深", false, 0}, {"stranger", "SOS", false, 0},
	} {
		c := newCounty(t)
		c.deps.RaisesHelp = func(_, _ string) bool { return test.warned }
		if err := c.TakeReply(t.Context(), test.from, test.text, "71"); err != nil || len(c.messages()) != 1 {
			t.Errorf("%+v: the messages are %+v, %v", test, c.messages(), err)
		}
		if len(c.alerts) != test.alerts || (test.alerts > 0 && c.alerts[0].Unit != warden) {
			t.Errorf("%+v: the alerts are %+v", test, c.alerts)
		}
	}
}

func TestAPleaThatCannotBeStoredRaisesOneAlertHoweverOftenItIsTried(t *testing.T) {
	c := newCounty(t)
	c.must(command.PositionDelete, state.NumberKey{Number: position})
	c.deps.Raise = func(_, _ string, alert func() state.Alert) {
		a := alert()
		c.alerts = append(c.alerts, a)
		if err := c.WriteOrHold(t.Context(), command.AlertRaise, a.ID, a); err != nil {
			t.Error(err)
		}
	}
	c.Later("known", "3人被困")
	for range 3 {
		if c.Flush(t.Context()) == nil {
			t.Fatal("the text was stored")
		}
	}
	if len(c.alerts) != 1 {
		t.Errorf("the alerts are %+v", c.alerts)
	}
}

func TestARepeatedCallForHelpIsOnePressAndSucceedsOnlyOnceStored(t *testing.T) {
	c := newCounty(t)
	c.deps.Raise = func(_, _ string, alert func() state.Alert) { // as escalation.Alarms, under the same ID
		c.alerts = append(c.alerts, alert())
		_ = c.WriteOrHold(t.Context(), command.AlertRaise, alert().ID, alert())
	}
	c.writeErr = fusion.E(fusion.Full, "disk_full", "")
	if err := c.TakeHelp(t.Context(), "242407", "落水", "7", nil, nil); err == nil || len(c.alerts) != 1 {
		t.Fatalf("with a full disk it returned %v, and sounded %d times", err, len(c.alerts))
	}
	c.writeErr = nil
	for _, id := range []string{"7", "7", "8", "7"} {
		if err := c.TakeHelp(t.Context(), "242407", "落水", id, new(28.4), new(119.5)); err != nil {
			t.Fatal(err)
		}
	}
	open, err := state.Look(c, (*state.View).OpenAlerts)
	if err != nil || len(open) != 1 || open[0].Presses != 2 {
		t.Errorf("two presses have left the alerts %+v, %v", open, err)
	}
}

func TestWithListedOnlyANumberFromTheAddressBookIsAStrangers(t *testing.T) {
	c := newCounty(t)
	c.cfg.ListedOnly = true
	if got := c.receive("known", "收到"); len(got) != 1 || got[0].From == warden {
		t.Errorf("the text has confirmed a warning, or was taken for the warden's: %+v", got)
	}
}

func TestAStrangersPleaSoundsAtASiteWithoutADispatcher(t *testing.T) {
	c := newCounty(t)
	c.must(command.PositionDelete, state.NumberKey{Number: position})
	for _, text := range []string{"一切正常", "3人被困"} {
		if c.TakeReply(t.Context(), "stranger", text, "71") == nil {
			t.Errorf("%s was stored", text)
		}
	}
	if len(c.alerts) != 1 || !strings.HasSuffix(c.alerts[0].Text, "stranger 未鉴权】3人被困") {
		t.Errorf("the alerts are %+v", c.alerts)
	}
}
