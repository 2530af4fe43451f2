package tree_test

import (
	"crypto/ed25519"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnExtraLinkLeadsRoundACountyWithoutAQuorum(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[township].Enrol(p.Sites[cousin])
	p.run(20 * time.Second)
	regain := p.Sites[county].LoseQuorum()
	up, down := p.flash(township), p.flash(centre)
	p.run(2 * time.Minute)
	p.wantConfirmed(township, up, county, sibling)
	p.wantConfirmed(centre, down, county, sibling)
	regain()
	p.run(2 * time.Minute)
	p.wantConfirmed(township, up)
	p.wantConfirmed(centre, down)
	if routes, err := p.Sites[township].State().Routes(); err != nil || routes.Next.Get(centre) != county {
		t.Errorf("the way to the centre leads through site %d: %v", routes.Next.Get(centre), err)
	}
}

func (p *province) report(from fusion.Site) fusion.ID {
	s := p.Sites[from]
	id := s.Do(command.ReportDraft, state.ReportDrafting{Form: state.ReportForm{Kind: "11A01", Title: "山洪"}})
	draft, _ := s.State().Report(id)
	s.Do(command.ReportSign, state.ReportSigning{ID: id, Revision: draft.Revision})
	return id
}

func TestReportsSignedWithoutAParentGoToTheNextOne(t *testing.T) {
	p := newProvince(t, 1)
	s := p.add(newcomer)
	for range 400 { // more than one command has room for
		p.report(newcomer)
	}
	s.Join(p.Sites[city], "")
	p.run(time.Minute)
	if left, err := s.State().UnarrivedReports(); err != nil || len(left) > 0 {
		t.Errorf("%d reports haven't arrived: %v", len(left), err)
	}
}

func TestAReportFollowsItsSiteToANewParent(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	unread := p.report(township)
	p.run(5 * time.Second)
	s, neighbours := p.Sites[township], p.Sites[county].Isolate()
	id := p.report(township)
	s.Join(p.Sites[city], "")
	p.run(time.Minute)
	if _, err := p.Sites[city].State().Report(unread); err != nil {
		t.Errorf("a report that nobody at the county has read: %v", err)
	}
	for _, other := range neighbours {
		p.Sites[county].Connect(other)
	}
	p.run(time.Minute)
	for _, step := range []struct {
		by   fusion.Site
		want state.ReportState
	}{{county, state.ReportArrived}, {city, state.ReportReceived}} {
		p.Sites[step.by].Do(command.ReportReceive, state.ReportReceiving{ID: id})
		p.run(10 * time.Second)
		if r, err := s.State().Report(id); err != nil || r.To != city || r.State != step.want {
			t.Errorf("taken over by site %d, it is %s at site %d: %v", step.by, r.State, r.To, err)
		}
	}
	s.Join(p.Sites[county], "")
	p.run(10 * time.Second)
	if r, err := s.State().Report(unread); err != nil || r.To != county || r.State != state.ReportArrived {
		t.Errorf("after moving back, it is %s at site %d: %v", r.State, r.To, err)
	}
}

// reportOn signs a site's next report about the incident of a report that it has.
func (p *province) reportOn(at fusion.Site, earlier fusion.ID) {
	s := p.Sites[at]
	r, _ := s.State().Report(earlier)
	id := s.Do(command.ReportDraft, state.ReportDrafting{Incident: r.Incident, Form: r.Form})
	draft, _ := s.State().Report(id)
	s.Do(command.ReportSign, state.ReportSigning{ID: id, Revision: draft.Revision})
	p.run(time.Minute)
}

func TestAReportThatGoesRoundADeadCountyMakesOneIncident(t *testing.T) {
	for _, countyFirst := range []bool{false, true} {
		p := newProvince(t, 1, 1, 1)
		const city, county, township = 2, 3, 4
		p.Sites[township].Enrol(p.Sites[city])
		p.run(time.Minute)
		var first fusion.ID
		if countyFirst {
			first = p.report(township)
			p.run(time.Minute)
			p.reportOn(county, first)
		}
		neighbours := p.Sites[county].Isolate()
		p.run(5 * time.Minute)
		if countyFirst {
			p.reportOn(township, first)
		} else {
			first = p.report(township)
			p.run(time.Minute)
		}
		for _, other := range neighbours {
			p.Sites[county].Connect(other)
		}
		p.run(5 * time.Minute)
		p.reportOn(county, first)
		open, err := p.Sites[city].State().OpenIncidents()
		if err != nil || len(open) != 1 {
			t.Fatalf("county first %t: the city has %d incidents: %v", countyFirst, len(open), err)
		}
		reports, _ := p.Sites[city].State().Reports(open[0].ID)
		for _, from := range []fusion.Site{county, township} {
			if !slices.ContainsFunc(reports, func(r state.Report) bool { return r.Site == from }) {
				t.Errorf("county first %t: the incident has no report of site %d", countyFirst, from)
			}
		}
	}
}

func TestACountysNewServerGetsWhatIsStillOpen(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	notice, far, near, report := p.warn(), p.order(farTownship), p.order(city), p.report(township)
	p.run(5 * time.Second)
	p.Sites[county].Isolate()
	for _, at := range []fusion.Site{city, township} {
		p.Sites[at].Do(command.PeerCut, state.PeerKey{Site: county})
	}
	p.run(10 * time.Second)
	p.add(county).Join(p.Sites[city], "")
	p.Sites[township].Join(p.Sites[county], "")
	p.run(30 * time.Second)
	p.wantEverywhere(far)
	p.wantEverywhere(near)
	if _, err := p.Sites[county].State().Notice(notice); err != nil {
		t.Error(err)
	}
	if left, err := p.Sites[centre].State().Orphans(); err != nil || len(left) != 1 || left[0].Site != sibling {
		t.Errorf("still without a parent: %+v, %v", left, err)
	}
	if _, err := p.Sites[county].State().Report(report); err != nil {
		t.Error(err)
	}
}

func TestASiteCannotMoveWithoutAnInvitation(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	thief, host := p.Sites[township], p.Sites[otherCity]
	if _, err := host.Try(command.PeerSet, card(sibling, thief.Key, true)); fusion.ReasonOf(err) != "peer_unknown" {
		t.Errorf("under another site's number: %v", err)
	}
	host.Do(command.PeerSet, card(township, thief.Key, true))
	thief.Do(command.PeerSet, card(otherCity, host.Key, false))
	thief.Connect(host)
	thief.Do(command.SitePlaceSet, state.SitePlace{Parent: otherCity})
	p.run(time.Minute)
	p.Sites[county].Do(command.PeerCut, state.PeerKey{Site: township})
	p.run(time.Minute)
	if x, _ := host.State().Peer(township); x.Cut == 0 {
		t.Error("the site has escaped its parent's cut")
	}
}

func card(of fusion.Site, key op.Key, uninvited bool) state.Peer {
	return state.Peer{Site: of, Name: "站", CA: []byte{1}, Key: key[ed25519.SeedSize:], Uninvited: uninvited}
}

func TestAnUninvitedNeighbourCountsWhileTheTreeVouchesForIt(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	host := p.Sites[otherCity]
	p.flash(township)                                                     // makes its duty officer known
	host.Do(command.PeerSet, card(township, p.Sites[township].Key, true)) // the township never gets the answer
	wantReached := func() {
		t.Helper()
		p.run(time.Minute)
		id := host.Do(command.MessagePost, state.Message{From: fusion.NewNumber(otherCity, 1),
			To: []fusion.Number{fusion.NewNumber(township, 1)}, Text: "转移"})
		p.run(10 * time.Second)
		if c, err := host.State().Carriages(id); err != nil || len(c) != 1 || c[0].State != state.Arrived {
			t.Errorf("%+v, %v", c, err)
		}
	}
	wantReached()
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(time.Minute)
	if x, _ := host.State().Peer(township); x.Cut == 0 {
		t.Error("the child of a stolen site stays enrolled")
	}
	missed := p.flash(otherCity)
	p.run(5 * time.Minute)
	p.Sites[township].Join(p.Sites[city], "")
	wantReached()
	p.wantConfirmed(otherCity, missed, county, sibling)
}

func TestAnOutdatedRollDoesNotRepeatACut(t *testing.T) {
	p := newProvince(t, 1)
	top := p.Sites[centre]
	top.Do(command.PeerCut, state.PeerKey{Site: city})
	outdated, err := top.State().DueStatements(top.Key, tree.Links{})
	top.Enrol(p.Sites[city])
	top.Do(command.TreeState, outdated)
	p.run(time.Minute)
	if x, _ := top.State().Peer(city); err != nil || x.Cut != 0 {
		t.Errorf("%+v, %v", x, err)
	}
}
