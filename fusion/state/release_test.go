package state_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// withOlderSite returns a county of this release, and a township below it that is at an earlier cluster version.
func withOlderSite(t *testing.T, version uint32) (county, town *site) {
	county, town = federated(t, 1, 2), federatedV1(t, 2, 1)
	town.do(command.VersionRaise, state.VersionChange{Version: version})
	county.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	county.do(command.SitePlaceSet, state.SitePlace{Code: "331124"})
	town.do(command.SitePlaceSet, state.SitePlace{Code: "331124100", Parent: 1})
	exchange(county, town)
	return county, town
}

func (s *site) upgrade() {
	s.do(command.VersionRaise, state.VersionChange{Version: state.ClusterVersion})
	s.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
}

func (s *site) allMessages() []state.Message {
	return must[[]state.Message](s.t)(s.view().Messages(state.MessageFilter{Limit: 100}))
}

func TestAnOlderSiteGetsAWarningItsUpdateAndItsLiftingAsFlashMessages(t *testing.T) {
	county, town := withOlderSite(t, 4)
	for i, step := range []struct {
		notice state.Notice
		begins string
	}{
		{rainstorm(warning.Alert, "a", 0), "【红色预警】"},
		{rainstorm(warning.Update, "b", 1, "a"), "【红色预警更新】"},
		{rainstorm(warning.Cancel, "c", 2, "b"), "【预警解除】"},
	} {
		id := county.warn(step.notice)
		exchange(county, town)
		got := town.allMessages()
		if len(got) != i+1 || got[0].Precedence != fusion.Flash || !strings.HasPrefix(got[0].Text, step.begins) {
			t.Fatalf("want %s: %+v", step.begins, got)
		}
		town.do(command.MemberSet, state.Member{Group: got[0].To[0], Unit: fusion.Number(20001 + i)})
		town.do(command.ReceiptAdd, state.ReceiptChange{Message: got[0].ID, Recipient: fusion.Number(20001 + i), State: state.Read})
		exchange(county, town)
		if f, _, err := county.view().NoticeFlash(id, 2); err != nil || f.Receipt != state.Read {
			t.Errorf("the receipt: %+v, %v", f, err)
		}
	}
	if n := must[state.Unshown](t)(county.view().Unshown(2)); n.Warnings != 3 || len(county.allMessages()) != 0 {
		t.Errorf("unshown %+v; messages at the county %+v", n, county.allMessages())
	}
	// The township can answer in the group of the flash messages.
	answer := town.do(command.MessagePost, state.Message{From: 20001, To: town.allMessages()[0].To, Text: "已转告",
		Precedence: fusion.Routine})
	exchange(county, town)
	must[state.Message](t)(county.view().Message(answer))
}

func TestASiteGetsNoMoreFlashMessagesOnceItHasAnsweredAWarning(t *testing.T) {
	county, town := withOlderSite(t, 9)
	county.warn(rainstorm(warning.Alert, "a", 0))
	spreadEvidence(county, town)
	town.notice(county.warnAndSpread(town, rainstorm(warning.Update, "b", 1, "a")))
	if r := must[state.Release](t)(county.view().Release(2)); r.Version != 9 || len(town.allMessages()) != 1 {
		t.Errorf("release %+v, messages %+v", r, town.allMessages())
	}
	if n := must[state.Unshown](t)(county.view().Unshown(2)); n != (state.Unshown{}) {
		t.Errorf("%+v", n)
	}
}

func (s *site) warnAndSpread(to *site, n state.Notice) fusion.ID {
	id := s.warn(n)
	spreadEvidence(s, to)
	return id
}

func TestASiteThatHasToldItsReleaseGetsOnlyTheWarning(t *testing.T) {
	county, town := withOlderSite(t, 9)
	town.upgrade()
	exchange(county, town)
	town.notice(county.warnAndSpread(town, rainstorm(warning.Alert, "a", 0)))
	if r := must[state.Release](t)(town.view().Release(1)); r.Name != "v2" || len(town.allMessages()) != 0 {
		t.Errorf("release %+v, messages %+v", r, town.allMessages())
	}
}

func TestALongTextHasArrivedAtAnOlderSiteOnlyAfterItsUpgrade(t *testing.T) {
	county, town := withOlderSite(t, 4)
	share(county, 2)
	long := county.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100},
		Text: strings.Repeat("雨", 4000), Precedence: fusion.Routine})
	want := func(carriage state.CarriageState, unshown int) {
		t.Helper()
		exchange(county, town)
		got, n := must[[]state.Carriage](t)(county.view().Carriages(long)), must[state.Unshown](t)(county.view().Unshown(2))
		if got[0].State != carriage || n.Messages != unshown || len(town.allMessages()) != 1-unshown {
			t.Errorf("want %s: %+v, %+v", carriage, got, n)
		}
	}
	want(state.Unreadable, 1)
	town.upgrade()
	want(state.Arrived, 0)
}

func TestMoreOlderSitesThanShareOneGroupAllGetTheFlashMessage(t *testing.T) {
	county := federated(t, 1)
	county.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	const last = 80
	for s := fusion.Site(2); s <= last; s++ {
		p := peer(s)
		p.Parent = 1
		county.do(command.PeerSet, p)
	}
	id := county.warn(rainstorm(warning.Alert, "a", 0))
	for _, s := range []fusion.Site{2, last} {
		town := federatedV1(t, s, 1)
		exchange(county, town)
		if _, sent, _ := county.view().NoticeFlash(id, s); !sent || len(town.allMessages()) != 1 {
			t.Errorf("site %d: sent %v, messages %+v", s, sent, town.allMessages())
		}
	}
}

func TestAnOlderSitesWordThatADeputyCoversSomebodyIsNotBelieved(t *testing.T) {
	for version, believed := range map[uint32]bool{9: false, state.ClusterVersion: true} {
		county, town := withOlderSite(t, 9)
		if version > 9 {
			town.upgrade()
		}
		id := county.warn(rainstorm(warning.Alert, "a", 0))
		exchange(county, town)
		town.listPeople(id, 1)
		town.addFindings(state.Finding{Notice: id, Unit: fusion.FirstInBook, What: state.FoundCovered})
		spreadEvidence(county, town)
		if r := county.evidence(id)[0]; (r.Covered != 0) != believed {
			t.Errorf("from version %d: %+v", version, r)
		}
	}
}
