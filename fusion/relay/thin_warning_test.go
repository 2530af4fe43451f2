package relay_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestARedWarningCrossesBeidouAndItsTallyComesBack(t *testing.T) {
	const people = 40
	texts := new(relay.Texts)
	bubble.Test(t, func(t *testing.T) {
		p := startThin(t, texts)
		county, city := p.records[0], p.records[1]
		city.do(t, command.SitePlaceSet, state.SitePlace{Code: "330300"})
		county.do(t, command.SitePlaceSet, state.SitePlace{Code: "330324", Parent: 2})
		p.connectThin(beidou, nil)
		time.Sleep(15 * time.Minute)
		city.do(t, command.SiteAdopt, state.PeerKey{Site: 1})
		n, err := state.Look(city, func(v *state.View) (state.Notice, error) {
			draft := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Issuer: "温州市气象台", Place: "永嘉县", Divisions: []string{"330324"}}
			return notify.Writer{View: v, ID: fusion.ID{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16}, Now: time.Now()}.Issue(draft)
		})
		if err != nil {
			t.Fatal(err)
		}
		city.do(t, command.NoticeAdd, n)
		began := time.Now()
		await := func(what string, done func() bool) {
			t.Helper()
			for ; !done(); time.Sleep(30 * time.Second) {
				if time.Since(began) > time.Hour {
					t.Fatalf("%s did not come", what)
				}
			}
			t.Logf("%s after %v", what, time.Since(began))
		}
		await("the warning", func() bool {
			got, there := state.Find(county, (*state.View).Notice, n.ID)
			return there && got.Open() && got.Colour == warning.Red && got.Part(0).Text().Description == n.Warning.Parts[0].Text().Description
		})

		list := state.NoticeListing{Notice: n.ID, Rules: []state.CallRule{{Confirm: true, Rounds: 1}}, Complete: true}
		for i := range fusion.Number(people) {
			list.Recipients = append(list.Recipients, state.Recipient{Unit: fusion.FirstInBook + i, Name: "村民", Why: state.InArea, Rule: 1})
		}
		county.do(t, command.NoticeList, list)
		// People confirm faster than a tally crosses, so each new tally could displace the one that is on its way.
		confirmed := 0
		confirmNext := func() state.Tally {
			if confirmed < people {
				f := state.Finding{Notice: n.ID, Unit: list.Recipients[confirmed].Unit, What: state.FoundConfirmed, Means: state.ByOperator, Via: "zhang"}
				county.do(t, command.NoticeFind, state.Findings{Items: []state.Finding{f}})
				confirmed++
			}
			county.do(t, command.NoticeReport, state.IDKey{ID: n.ID})
			tally, _ := state.Find(city, (*state.View).NoticeTally, n.ID)
			return tally
		}
		await("the first tally", func() bool { return confirmNext().Listed == people })
		if confirmed == people {
			t.Error("no tally came while people were confirming")
		}
		await("the last tally", func() bool { return confirmNext().Confirmed == people })
	})
}
