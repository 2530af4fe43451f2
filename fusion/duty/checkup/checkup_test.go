package checkup

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAMissedCheckupIsMadeUpByDay(t *testing.T) {
	at := func(day, hour int) time.Time { return time.Date(2027, 4, day, hour, 0, 0, 0, fusion.Beijing()) }
	ran := func(stopped string) state.Checkup {
		return state.Checkup{Began: state.MillisOf(at(1, 10)), Stopped: stopped}
	}
	for _, c := range []struct {
		now  time.Time
		last state.Checkup
		due  bool
	}{
		{now: at(1, 9)}, {now: at(1, 10), due: true}, {now: at(1, 23)}, {now: at(7, 11), due: true}, {now: at(8, 11)},
		{at(2, 10), ran(""), false}, {at(2, 10), ran(ByHand), false},
		{at(1, 11), ran(gaveWay), false}, {at(2, 10), ran(gaveWay), true},
	} {
		if (Settings{Days: []string{"04-01"}, At: "10:00"}).due(c.now, c.last) != c.due {
			t.Errorf("%+v", c)
		}
	}
}

func TestWrongSettingsAreNamed(t *testing.T) {
	s := Settings{Mobile: "119", Days: []string{"", "4-1", "04-*", "*-31"}, At: "25:00"}
	if errs := s.Check(); len(errs) != 6 {
		t.Error(errs)
	}
}

func TestOnlyTheOtherEndPassesALine(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, failure := Settings{Mobile: "13900000000", Wait: 5 * time.Second}, errors.New("no credit")
		text := func(err error, reports ...bool) Finding {
			return s.SendText(t.Context(), handset.Texter{Mobiles: true, Up: func() bool { return true },
				Offer: func(x handset.Text) (func(), error) {
					x.Done(err)
					for _, ok := range reports {
						x.Delivered(ok)
					}
					return func() {}, nil
				}}, "a", fusion.ID{})
		}
		// The channel has one state after the test was spoken, and another a moment later.
		onAir := func(spoken, later radio.State) Finding {
			now, began := radio.State{Up: true, Groups: []fusion.Number{10011}}, time.Now()
			return s.CallRadio(t.Context(), func() radio.State {
				if time.Since(began) > time.Second {
					return later
				}
				return now
			}, func(context.Context, fusion.Number) error { now = spoken; return nil })
		}
		backup := func(age time.Duration, err error) Finding {
			rehearse := func(context.Context) (time.Time, error) { return time.Now().Add(-age), err }
			return BackupProbe(Thing{}, rehearse).Send(t.Context())
		}
		talked := radio.State{Sent: 1, Bursts: 1}
		for reason, want := range map[string]string{"peer_busy": textRefused, "sms_rate": InUse} {
			if got := text(fusion.E(fusion.Busy, reason, "not now")); got.Cause != want {
				t.Errorf("%s: %+v, want %s", reason, got, want)
			}
		}
		for want, got := range map[string]Finding{
			delivered: text(nil, true), undelivered: text(nil, false), noReport: text(nil), textRefused: text(failure),
			radioAnswered: onAir(radio.State{Sent: 1}, talked), radioSilent: onAir(talked, talked),
			notKeyed: onAir(radio.State{}, radio.State{Failed: 1}),
			notOnAir: onAir(radio.State{}, radio.State{Bursts: 1}),
			restored: backup(time.Hour, nil), backupStale: backup(2*staleAfter, nil), notRestored: backup(0, failure),
			keyPressed: CallFinding(Trunk, notify.Confirmed, nil), noKey: CallFinding(Trunk, notify.Answered, nil),
			callFailed: CallFinding(Trunk, "", failure), deskUnanswered: CallFinding(DutyPhone, notify.NoAnswer, nil),
		} {
			if got.Cause != want || causes[want].result == "" {
				t.Errorf("%+v, want %s", got, want)
			}
		}
	})
}

func TestUseAndIdleTimeOutlastRestarts(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var file map[string]Use
		for i, step := range []struct {
			carries  bool
			problems int
		}{{false, 0}, {false, 1}, {true, 0}, {false, 0}} {
			u := NewUsage(time.Minute, UsageDeps{Open: gossip.Alone, Log: slog.New(slog.DiscardHandler),
				Things: func() map[Thing]bool { return map[Thing]bool{NewThing(Device, "北斗", 1): step.carries} },
				Load:   func() (map[string]Use, error) { return file, nil },
				Save:   func(m map[string]Use) error { file = maps.Clone(m); return nil }})
			stop := background(t, u.Run)
			time.Sleep(42 * time.Second)
			stop()
			if len(u.Problems()) != step.problems {
				t.Errorf("run %d: %+v", i, u.Problems())
			}
		}
	})
}

func TestATextLineSaysWhyItWaits(t *testing.T) {
	line := NewThing(Text, "sms").line("node-1")
	if row := Bearers(nil).rowOf(line); !strings.Contains(row.Found.Zh, "送达回执") || row.Do.En == "" {
		t.Errorf("while it waits: %+v", row)
	}
	if row := Bearers(nil).rowOf(Finding{Cause: delivered}.settle(line)); row.Found != causes[delivered].found {
		t.Errorf("after the report: %+v", row)
	}
}

func TestTheSheetNamesAKindOnce(t *testing.T) {
	for name, want := range map[string]string{
		"值班电话 10801": "值班电话 10801", "指挥席 10802": "值班电话 指挥席 10802", "": "值班电话",
	} {
		got := SheetOf(state.Checkup{Lines: []state.CheckupLine{{Kind: DutyPhone, Name: name}}}, nil).Rows[0].What
		if got.Zh != want || got.En != strings.TrimSpace("Duty telephone "+name) {
			t.Errorf("%q is shown as %q", name, got)
		}
	}
}
