package apply_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// withOlderSite returns a county whose upgrade isn't confirmed, and a township below it that it serves as one of an
// earlier cluster version.
func withOlderSite(t *testing.T, version uint32) (county, town *site) {
	county, town = federatedAt(t, state.PreviousVersion, 1, 2), federatedAt(t, state.PreviousVersion, 2, 1)
	county.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	if err := noteRelease(county.mem, 2, town.incarnation(), version); err != nil {
		t.Fatal(err)
	}
	county.placeAbove(town)
	return county, town
}

// withUntoldSite returns a county, and a township below it that hasn't told its release.
func withUntoldSite(t *testing.T) (county, town *site) {
	county, town = federated(t, 1, 2), federated(t, 2, 1)
	county.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	county.placeAbove(town)
	return county, town
}

func (s *site) placeAbove(town *site) {
	s.do(command.SitePlaceSet, state.SitePlace{Code: "331124"})
	town.do(command.SitePlaceSet, state.SitePlace{Code: "331124100", Parent: s.number()})
	exchange(s, town)
}

func (s *site) upgrade() {
	s.raiseTo(state.ClusterVersion)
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
		county.warn(step.notice)
		exchange(county, town)
		got := town.allMessages()
		if len(got) != i+1 || got[0].Precedence != fusion.Flash || !strings.HasPrefix(got[0].Text, step.begins) {
			t.Fatalf("want %s: %+v", step.begins, got)
		}
	}
	if all := county.allMessages(); len(all) != 0 {
		t.Errorf("messages at the county: %+v", all)
	}
	// The township can answer in the group of the flash messages.
	answer := town.do(command.MessagePost, state.Message{From: 20001, To: town.allMessages()[0].To, Text: "已转告",
		Precedence: fusion.Routine})
	exchange(county, town)
	must[state.Message](t)(county.view().Message(answer))
}

func TestASiteGetsNoMoreFlashMessagesOnceItHasAnsweredAWarning(t *testing.T) {
	county, town := withOlderSite(t, 4)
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

func TestMoreOlderSitesThanShareOneGroupAllGetTheFlashMessage(t *testing.T) {
	county := federatedAt(t, state.PreviousVersion, 1)
	county.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	const last = 80
	for s := fusion.Site(2); s <= last; s++ {
		p := peer(s)
		p.Parent = 1
		county.do(command.PeerSet, p)
	}
	county.warn(rainstorm(warning.Alert, "a", 0))
	for _, s := range []fusion.Site{2, last} {
		town := federated(t, s, 1)
		exchange(county, town)
		if len(town.allMessages()) != 1 {
			t.Errorf("site %d: messages %+v", s, town.allMessages())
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

func TestASiteThatHasNotToldItsReleaseCountsAsCurrent(t *testing.T) {
	county, town := federated(t, 1), federated(t, 2, 1)
	county.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	child := peer(2)
	child.Parent = 1
	county.do(command.PeerSet, child)
	town.do(command.SitePlaceSet, state.SitePlace{Parent: 1})
	town.notice(county.warnAndSpread(town, rainstorm(warning.Alert, "a", 0)))
	if all := town.allMessages(); len(all) != 0 {
		t.Errorf("the warning also came as %+v", all)
	}
}
