package tree_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestATownshipUnderItsCityKeepsItsCountysGroups(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	home := p.Sites[county]
	home.Do(command.SitePlaceSet, state.SitePlace{Parent: city, Code: "331124"})
	share := func(group fusion.Number) {
		home.Do(command.GroupSet, state.Group{Number: group, Name: group.String(), Kind: state.TalkGroup})
		home.Do(command.GroupShare, state.GroupSharing{Group: group, Below: []fusion.Site{county}})
		p.run(20 * time.Second)
	}
	const earlier, later fusion.Number = 40101, 40102
	share(earlier)
	head := p.enrol(earlier, township, 101)
	p.Sites[township].Join(p.Sites[city], "331124101")
	p.Sites[sibling].Join(p.Sites[city], "")         // a vehicle
	p.Sites[cousin].Join(p.Sites[city], "331124102") // it only claims to belong there
	p.run(time.Minute)
	share(later)
	for _, group := range []fusion.Number{earlier, later} {
		if sites, err := home.State().Sharers(group); !slices.Equal(sites, []fusion.Site{township}) {
			t.Errorf("group %s is shared with %v: %v", group, sites, err)
		}
	}
	if members, err := home.State().Members(earlier); len(members) != 1 || members[0].Unit != head {
		t.Errorf("%+v, %v", members, err)
	}
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: township})
	p.run(time.Minute)
	p.Sites[township].Enrol(p.Sites[city])
	p.run(time.Minute)
	if sites, err := home.State().Sharers(earlier); len(sites) != 1 {
		t.Errorf("after a cut was undone: %v, %v", sites, err)
	}
}

func TestATownshipUnderItsCityGetsItsCountysWarnings(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[county].Do(command.SitePlaceSet, state.SitePlace{Parent: city, Code: "331124"})
	p.run(20 * time.Second)
	p.Sites[township].Join(p.Sites[city], "331124101")
	p.Sites[cousin].Join(p.Sites[city], "331124102") // it never was the county's
	p.run(time.Minute)
	id := p.warnFrom(county)
	p.run(20 * time.Second)
	if n, err := p.Sites[township].State().Notice(id); err != nil || !n.Open() || n.Watched != 0 {
		t.Fatalf("at the township: %+v, %v", n, err)
	}
	p.Sites[township].Do(command.NoticeList, state.NoticeListing{Notice: id, Complete: true})
	p.Sites[township].Do(command.NoticeReport, state.IDKey{ID: id})
	p.run(20 * time.Second)
	v := p.Sites[county].State()
	n, _ := v.Notice(id)
	silent, err := v.SilentSites(n)
	isNamed := func(s fusion.Site) bool {
		return slices.ContainsFunc(silent, func(x state.SentSite) bool { return x.Site == s })
	}
	if err != nil || isNamed(township) || !isNamed(cousin) {
		t.Errorf("the county is told that it misses %+v: %v", silent, err)
	}
	p.follow(county, id, warning.Cancel, "330000")
	p.run(20 * time.Second)
	if n, _ := p.Sites[township].State().Notice(id); n.Cause != state.NoticeCancelled {
		t.Errorf("after the lifting: %+v", n)
	}
}

func (p *province) endOrder(giver fusion.Site) {
	r := p.lastOrder(giver)
	r.End, r.Cause = state.MillisOf(p.Now), state.RollStopped
	p.Sites[giver].Do(command.RollCallSet, r)
}

func TestAnOrderEndsAtASiteThatHasLeftItsGroup(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.enrol(everybody, township, 101)
	p.order(centre)
	p.run(10 * time.Second)
	p.Sites[centre].Do(command.GroupShare, state.GroupSharing{Group: everybody, Below: []fusion.Site{otherCity}})
	p.run(10 * time.Second)
	p.endOrder(centre)
	if p.run(10 * time.Second); p.lastOrder(township).End == 0 {
		t.Error("the order is still open")
	}
}

func TestAFormerParentGetsTheLaterReportsOfItsIncident(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	s := p.Sites[township]
	first, _ := s.State().Report(p.report(township))
	s.Join(p.Sites[city], "")
	p.run(time.Minute)
	id := s.Do(command.ReportDraft, state.ReportDrafting{Incident: first.Incident, Form: first.Form})
	draft, _ := s.State().Report(id)
	s.Do(command.ReportSign, state.ReportSigning{ID: id, Revision: draft.Revision})
	p.run(time.Minute)
	for _, at := range []fusion.Site{county, city} {
		if _, err := p.Sites[at].State().Report(id); err != nil {
			t.Errorf("site %d: %v", at, err)
		}
	}
}

func TestNewMembersAreKnownWhileTheGroupsHomeIsCutOff(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[city].Disconnect(p.Sites[centre])
	stays, leaves := p.enrol(everybody, township, 101), p.enrol(everybody, cousin, 101)
	p.run(90 * time.Second) // an idle virtual site looks once a minute
	if members, err := p.Sites[county].State().Members(everybody); len(members) != 2 {
		t.Errorf("%+v, %v", members, err)
	}
	p.Sites[county].Do(command.MemberDelete, state.Member{Group: everybody, Unit: leaves})
	p.Sites[city].Connect(p.Sites[centre])
	p.run(time.Minute)
	p.wantMembers(everybody, stays)
}

func TestACountyDoesNotWaitForATownshipThatAnswersTheCity(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	id := p.warn()
	p.run(time.Second)
	p.Sites[township].Join(p.Sites[city], "")
	p.run(time.Minute)
	v := p.Sites[county].State()
	n, _ := v.Notice(id)
	if silent, err := v.SilentSites(n); len(silent) != 1 || silent[0].Site != sibling {
		t.Errorf("%+v, %v", silent, err)
	}
}

func TestTheEvidenceOfALiftedWarningFollowsAMove(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	id := p.warn()
	p.run(time.Second)
	p.Sites[county].Isolate()
	p.list(id, 1, fusion.NewNumber(township, 1))
	p.follow(centre, id, warning.Cancel, "330000")
	p.run(time.Minute)
	p.Sites[township].Join(p.Sites[city], "")
	for _, s := range []fusion.Site{township, city} {
		p.run(time.Minute)
		p.Sites[s].Do(command.NoticeReport, state.IDKey{ID: id})
	}
	p.run(time.Second)
	p.wantEvidence(id, 1, 1)
}

func TestACountysSearchNamesItsTownshipUnderTheCity(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[county].Do(command.SitePlaceSet, state.SitePlace{Parent: city, Code: "331124"})
	p.run(20 * time.Second)
	p.Sites[township].Join(p.Sites[city], "331124101")
	p.run(time.Minute)
	id := p.Sites[county].Do(command.LookupBegin, state.LookupText{Text: "值班员"})
	p.run(5 * time.Second)
	x, err := p.Sites[county].State().Lookup(id, "zhiban")
	if len(x.Unanswered) != 1 || x.Unanswered[0].Site != township || x.Unanswered[0].Reason != "moved" {
		t.Errorf("%+v, %v", x, err)
	}
}
