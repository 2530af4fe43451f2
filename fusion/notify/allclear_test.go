package notify_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func hasAllClear(outputs []output) bool {
	return slices.ContainsFunc(outputs, func(d output) bool { return strings.Contains(d.text, "解除") })
}

func TestALateAllClearIsNotTextedToSomebodyUnderANewerWarning(t *testing.T) {
	const warnedAgain, outside fusion.Number = 10001, 10002
	// Only a new warning of the same hazard, 11B03, overtakes the all-clear.
	for hazard, overtakes := range map[warning.Hazard]bool{"11B03": true, "11B17": false} {
		bubble.Test(t, func(t *testing.T) {
			s := newCounty(t)
			s.addPerson(state.Contact{Unit: warnedAgain, Division: "331124101000"})
			s.addPerson(state.Contact{Unit: outside, Division: "331124102000"})
			s.onText = func(string, notify.Text) error {
				if age := time.Since(s.began); age > time.Minute && age < 4*time.Minute {
					return errors.New("余额不足")
				}
				return nil
			}
			s.start("a", "sms")
			first := s.warn(warning.Blue)
			s.runUntil(2 * time.Minute)
			allClear := s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(first, "可以回家") })
			s.runUntil(3 * time.Minute)
			s.write(func(w notify.Writer) (state.Notice, error) {
				return w.Issue(notify.WarningDraft{Hazard: hazard, Colour: warning.Blue, Divisions: []string{"331124101000"}})
			})
			s.runUntil(3*time.Minute + 3*time.Second)
			if tally := s.tally(allClear); (tally.Withheld == 1) != overtakes || tally.Unreachable != 2 {
				t.Errorf("just after a warning of %s: %+v", hazard, tally)
			}
			s.runUntil(time.Hour)
			r := s.recipient(allClear, warnedAgain)
			if (r.Sent.At == 0) != overtakes || (r.Unreachable == state.WarnedAgain) != overtakes {
				t.Errorf("after a warning of %s: %+v", hazard, r)
			}
			if r := s.recipient(allClear, outside); r.Sent.At == 0 {
				t.Errorf("outside the new area: %+v", r)
			}
		})
	}
}

func TestAnAllClearThatComesWithANewerWarningIsNeitherTextedNorSpoken(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.cfg.Announce = []fusion.Number{11001}
		s.addPerson(state.Contact{Unit: 10001})
		s.start("a", "sms")
		first := s.warn(warning.Red)
		s.runUntil(2 * time.Minute)
		var allClear state.Notice
		s.must(s.View(func(v *state.View) (err error) {
			allClear, err = notify.Writer{View: v, ID: s.newID(), Now: s.now()}.Cancel(first, "可以回家")
			return err
		}))
		s.runUntil(3 * time.Minute)
		s.warn(warning.Red) // a link that returns may bring the newer one first
		s.write(func(notify.Writer) (state.Notice, error) { return allClear, nil })
		s.runUntil(time.Hour)
		if texts, spoken := s.sent("sms", ""), s.sent("radio", ""); len(texts) != 2 || len(spoken) != 2 || hasAllClear(texts) || hasAllClear(spoken) {
			t.Errorf("texts %+v\nspoken %+v", texts, spoken)
		}
	})
}

func TestNoAllClearIsTextedWhileAnEquallyGraveWarningStaysInForce(t *testing.T) {
	for stays, wantAllClear := range map[warning.Colour]bool{warning.Red: false, warning.Orange: false, warning.Blue: true} {
		bubble.Test(t, func(t *testing.T) {
			s := newCounty(t)
			s.addPerson(state.Contact{Unit: 10001})
			s.start("a", "sms")
			lifted := s.warn(warning.Orange)
			s.runUntil(time.Minute)
			s.warn(stays)
			s.runUntil(2 * time.Minute)
			s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(lifted, "") })
			s.runUntil(10 * time.Minute)
			if texts := s.sent("sms", ""); hasAllClear(texts) != wantAllClear {
				t.Errorf("with %v in force, the texts are %+v", stays, texts)
			}
		})
	}
}

func TestARestoredSiteGivesTheAllClearInTheAreaOfAWarningWhoseListItLost(t *testing.T) {
	const inside, outside fusion.Number = 10001, 10002
	bubble.Test(t, func(t *testing.T) {
		lost, restored := newCounty(t), newCounty(t)
		red := lost.warn(warning.Red, "331124101000")
		lost.runUntil(time.Minute)
		allClear := lost.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(red, "") })

		restored.addPerson(state.Contact{Unit: inside, Division: "331124101000"})
		restored.addPerson(state.Contact{Unit: outside, Division: "331124102000"})
		restored.do(command.SiteRecover,
			state.Recovery{Incarnation: state.NextIncarnation(1, 7), Before: 1, Kind: state.Restored, Node: "a"})
		restored.start("a", "sms")
		for _, id := range []fusion.ID{allClear, red} {
			restored.do(command.NoticeAdd, state.Notice{Warning: lost.notice(id).Warning})
			time.Sleep(time.Minute)
		}
		if texts := restored.sent("sms", ""); len(texts) != 1 || texts[0].to != mobile(inside) || !hasAllClear(texts) {
			t.Errorf("the texts are %+v", texts)
		}
	})
}

func TestAfterARestoreTheAllClearIsAlsoForThoseWithoutAReceipt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.do(command.UnitSet, state.Unit{Number: 10001, Name: "网格员", Kind: state.PersonUnit})
		s.start("a", "sms")
		red := s.warn(warning.Red)
		s.runUntil(time.Minute)
		s.do(command.SiteRecover,
			state.Recovery{Incarnation: state.NextIncarnation(1, 7), Before: 1, Kind: state.Restored, Node: "a"})
		allClear := s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(red, "") })
		s.runUntil(2 * time.Minute)
		if r := s.recipient(allClear, 10001); r.Why == "" {
			t.Errorf("not listed: %+v", r)
		}
	})
}

func TestAnAllClearIsNotAnnouncedAfterALaterOrderToItsGroup(t *testing.T) {
	const group, other fusion.Number = 11001, 11002
	for ordered, want := range map[fusion.Number]string{group: "order_followed", other: ""} {
		bubble.Test(t, func(t *testing.T) {
			s := newCounty(t)
			s.addPerson(state.Contact{Unit: 10001})
			s.do(command.GroupSet, state.Group{Number: other, Name: "二组", Kind: state.TalkGroup})
			s.cfg.Announce, s.floorWait = []fusion.Number{group}, 10*time.Second
			s.start("a")
			first := s.warn(warning.Red)
			s.runUntil(time.Minute)
			allClear := s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(first, "") })
			s.runUntil(65 * time.Second)
			order := state.RollCall{ID: fusion.ID{9}, Group: ordered, Lines: 1, Start: state.MillisOf(s.now()),
				Order: "撤离", Called: []state.RollEntry{{Unit: 10001}}}
			err := s.apply(command.RollCallSet, order.ID, order)
			s.runUntil(5 * time.Minute)
			outlets, _ := state.Find(s, (*state.View).NoticeOutlets, allClear)
			outlets = slices.DeleteFunc(outlets, func(o state.NoticeOutlet) bool { return o.Means != state.ByRadio })
			if err != nil || len(outlets) != 1 || outlets[0].Reason != want {
				t.Errorf("after an order to %s: %+v, %v", ordered, outlets, err)
			}
		})
	}
}

func TestSomebodyWhoAnsweredWithoutAReceiptGetsTheAllClear(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.do(command.UnitSet, state.Unit{Number: 10001, Name: "网格员", Kind: state.PersonUnit})
		s.start("a")
		red := s.warn(warning.Red)
		s.runUntil(time.Minute)
		s.do(command.NoticeAnswer,
			state.Answering{Notice: red, Unit: 10001, Said: state.Statement{AtPost: new(true)}, Means: state.ByPage})
		allClear := s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(red, "") })
		s.runUntil(2 * time.Minute)
		if r := s.recipient(allClear, 10001); r.Why != state.GotEarlier {
			t.Errorf("not listed: %+v", r)
		}
	})
}

func TestATAKDeviceGetsTheAllClearWithoutAReceipt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, secret := newCounty(t), make([]byte, 32)
		s.do(command.PartnerAdd, state.Partner{Name: "武警", Kind: state.PartnerAccount, Salt: secret, Hash: secret})
		partners, _ := state.Look(s, (*state.View).Partners)
		s.do(command.TAKAdd, state.TAKDevice{Name: "一班", Partner: partners[0].ID})
		devices, _ := state.Look(s, (*state.View).TAKDevices)
		device := devices[0].Unit
		s.do(command.FixSet, state.Fix{Unit: device, Lat: 28, Lon: 120})
		s.start("a")
		red := s.warn(warning.Red)
		s.runUntil(time.Minute)
		allClear := s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(red, "") })
		s.runUntil(2 * time.Minute)
		if r := s.recipient(allClear, device); r.Why != state.GotEarlier {
			t.Errorf("not listed: %+v", r)
		}
	})
}
