package tree_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

func has(s *virtual.Site, message fusion.ID) bool {
	_, err := s.State().Message(message)
	return err == nil
}

// wantQuiet checks that each site has so many messages, owes nothing, and suspects no site of being a copy.
func (p *province) wantQuiet(messages int) {
	p.t.Helper()
	for n, s := range p.Sites {
		if list, err := s.State().Messages(state.MessageFilter{}); len(list) != messages {
			p.t.Errorf("site %d has %+v, want %d messages: %v", n, list, messages, err)
		}
		peers, _ := s.State().Peers()
		for _, peer := range peers {
			if l, err := s.State().Lineage(peer.Site); err != nil || len(l.Others) > 0 {
				p.t.Errorf("site %d knows other incarnations of site %d: %+v, %v", n, peer.Site, l, err)
			}
			for _, waiting := range s.Letters().Machine().Waiting(peer.Site) {
				if waiting.Count > 0 {
					p.t.Errorf("site %d still has %d letters for site %d", n, waiting.Count, peer.Site)
				}
			}
		}
	}
}

func callForHelp(s *virtual.Site, from fusion.Site) fusion.ID {
	id := s.Do(command.AlertRaise, state.Alert{Unit: fusion.NewNumber(from, 1), Device: "phone", Text: "被困"})
	s.Do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3})
	return id
}

func TestACountyWithoutAQuorumCarriesEverythingBothWays(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	reunite := p.Sites[county].GoAlone()
	up, down, own, warning := p.flash(township), p.flash(centre), p.flash(county), p.warn()
	alert := callForHelp(p.Sites[township], township)
	p.run(15 * time.Second)
	p.Sites[county].Do(command.AlertEscalate, state.AlertChange{ID: alert, Stage: 3})
	p.run(5 * time.Second)
	p.Sites[city].Do(command.AlertAck, state.AlertChange{ID: alert})
	p.run(time.Minute)
	check := func() {
		t.Helper()
		p.wantConfirmed(township, up)
		p.wantConfirmed(centre, down)
		p.wantConfirmed(county, own)
		for _, s := range []fusion.Site{township, county, city} {
			open, _ := p.Sites[s].State().OpenAlerts()
			if _, err := p.Sites[s].State().Notice(warning); err != nil || len(open) != 1 || open[0].AckedAt == 0 {
				t.Errorf("site %d has the alerts %+v, and the warning: %v", s, open, err)
			}
		}
		p.wantQuiet(3)
	}
	check()
	for _, l := range p.Sites[city].Letters().Machine().Links() {
		if l.Alone != (l.Neighbour == county) {
			t.Errorf("the city takes site %d for alone: %t", l.Neighbour, l.Alone)
		}
	}
	reunite()
	p.run(30 * time.Second)
	check()
}

func TestBothSidesOfAPartedCountyAreTold(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	majority := p.Sites[county]
	node, reunite := majority.Part()
	// The node's link displaces the majority's for a moment.
	majority.Disconnect(p.Sites[city])
	node.Connect(p.Sites[city])
	early := p.flash(centre)
	p.run(3 * time.Second)
	majority.Connect(p.Sites[city])
	p.run(time.Second)
	late, ofMajority := p.flash(centre), p.flash(county)
	alert := callForHelp(node, county)
	ofNode := node.Do(command.MessagePost, state.Message{From: fusion.NewNumber(county, 1), To: []fusion.Number{everybody},
		Text: "请签收", Precedence: fusion.Flash, Sign: true})
	p.run(5 * time.Second)
	for _, id := range []fusion.ID{early, late} {
		if !has(node, id) || !has(majority, id) {
			t.Errorf("a message is at the node: %t, and at the majority: %t", has(node, id), has(majority, id))
		}
	}
	if _, err := p.Sites[city].State().Alert(alert); err != nil {
		t.Errorf("the node's call for help at the city: %v", err)
	}
	// The city answers what the majority doesn't know.
	p.Sites[city].Do(command.AlertAck, state.AlertChange{ID: alert})
	reader := fusion.NewNumber(city, 1)
	p.Sites[city].Do(command.ReceiptAdd, state.ReceiptChange{Message: ofNode, Recipient: reader, State: state.Signed})
	p.run(5 * time.Second)
	reunite()
	p.run(time.Minute)
	p.wantConfirmed(centre, early)
	p.wantConfirmed(county, ofMajority)
	for _, s := range []fusion.Site{city, county} {
		if open, _ := p.Sites[s].State().OpenAlerts(); len(open) != 1 || open[0].AckedAt == 0 {
			t.Errorf("site %d has %+v", s, open)
		}
	}
	if r, err := majority.State().Receipt(ofNode, reader); r.State != state.Signed {
		t.Errorf("the city's signature at the county: %+v, %v", r, err)
	}
	p.wantQuiet(4)
}

func TestANodeWithoutAQuorumIsHeardByBeidou(t *testing.T) {
	v := &valley{province: newProvince(t, 1, 1, 2)}
	v.Sites[dark].ConnectByCards(v.Sites[valleyCounty], textCoder)
	v.run(10 * time.Second)
	reunite := v.Sites[dark].GoAlone()
	v.Sites[dark].Disconnect(v.Sites[valleyCounty])
	v.run(10 * time.Second)
	alert := callForHelp(v.Sites[dark], dark)
	v.run(5 * time.Minute)
	if _, err := v.Sites[valleyCounty].State().Alert(alert); err != nil {
		t.Errorf("the call for help at the county: %v", err)
	}
	up := v.write(fusion.NewNumber(dark, 1), fusion.Flash, "桥断了")
	down := v.write(fusion.NewNumber(valleyCounty, 1), fusion.Flash, "已派人")
	v.wantShown(valleyCounty, up, 10)
	v.wantShown(dark, down, 0)
	reunite()
	v.mendFibre()
	v.wantQuiet(2)
}

func TestTheCitySeesTheWarningsOfACountyWithoutAQuorum(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	tell := func(s *virtual.Site) {
		if due, _ := s.State().DueBulletin(); due != nil {
			s.Do(command.BulletinSend, *due)
		}
		p.run(5 * time.Second)
	}
	wantInForce := func(n int) {
		t.Helper()
		if list, err := p.Sites[city].State().Bulletins(); len(list) != 1 || len(list[0].InForce.Items) != n {
			t.Errorf("the city has %+v, want %d warnings: %v", list, n, err)
		}
	}
	majority := p.Sites[county]
	p.warnFrom(county)
	tell(majority)
	node, reunite := majority.Part()
	node.Connect(p.Sites[city])
	p.run(time.Second)
	p.Sites[county] = node
	p.warnFrom(county)
	tell(node)
	wantInForce(2)

	p.Sites[county] = majority
	majority.Do(command.BulletinSend, state.Bulletin{})
	p.run(5 * time.Second)
	wantInForce(0)
	reunite()
	tell(majority)
	wantInForce(2)
}

// The last server has acknowledged what only its disk has, among it the names on which later words depend.
func TestTheOtherNodesGetWhatADeadLastServerTook(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	majority, newcomer := p.Sites[county], fusion.NewNumber(township, 2)
	node, reunite := majority.Part()
	neighbours := majority.Isolate()
	for _, s := range neighbours {
		node.Connect(s)
	}
	p.run(15 * time.Second)
	p.Sites[township].Do(command.UnitSet, state.Unit{Number: newcomer, Name: "村民", Kind: state.PersonUnit})
	alert := p.Sites[township].Do(command.AlertRaise, state.Alert{Unit: newcomer, Device: "phone", Text: "被困"})
	p.Sites[township].Do(command.AlertEscalate, state.AlertChange{ID: alert, Stage: 3})
	messages := []fusion.ID{p.flash(township), p.flash(city)}
	p.run(15 * time.Second)
	hasAll := func(s *virtual.Site) bool {
		_, err := s.State().Alert(alert)
		return err == nil && has(s, messages[0]) && has(s, messages[1])
	}
	if !hasAll(node) || hasAll(majority) {
		t.Fatalf("the last server has it all: %t; the others: %t", hasAll(node), hasAll(majority))
	}
	node.Isolate()
	for _, s := range neighbours {
		majority.Connect(s)
	}
	p.run(10 * time.Second)
	if !hasAll(majority) {
		t.Error("the other nodes lack what the dead one took")
	}
	reunite()
	p.run(time.Minute)
	p.wantQuiet(2)
	if open, err := majority.State().OpenAlerts(); len(open) != 1 {
		t.Errorf("the county has %+v: %v", open, err)
	}
}

func TestAnIncidentThatBothSidesOfAPartedCountyReportIsOneAtTheCity(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	majority := p.Sites[county]
	incident := majority.Do(command.IncidentOpen, state.IncidentOpening{Title: "山洪"})
	node, reunite := majority.Part()
	node.Connect(p.Sites[city])
	var reports []fusion.ID
	for _, s := range []*virtual.Site{majority, node} {
		id := s.Do(command.ReportDraft, state.ReportDrafting{Incident: incident, Form: state.ReportForm{Kind: "11A01", Title: "山洪"}})
		draft, _ := s.State().Report(id)
		s.Do(command.ReportSign, state.ReportSigning{ID: id, Revision: draft.Revision})
		p.run(5 * time.Second)
		reports = append(reports, id)
	}
	reunite()
	p.run(time.Minute)
	v := p.Sites[city].State()
	first, _ := v.Report(reports[0])
	second, _ := v.Report(reports[1])
	if open, err := v.OpenIncidents(); len(open) != 1 || second.Incident != first.Incident || second.Stage == first.Stage {
		t.Errorf("the city has %+v, and the reports %+v and %+v: %v", open, first, second, err)
	}
}

func TestAFarSiteSendsAgainWhatADeadLastServerTook(t *testing.T) {
	for _, author := range []fusion.Site{centre, farTownship} {
		p := newProvince(t, 2, 2, 2)
		majority := p.Sites[county]
		node, _ := majority.Part()
		neighbours := majority.Isolate()
		for _, s := range neighbours {
			node.Connect(s)
		}
		p.run(15 * time.Second)
		id := p.flash(author)
		p.run(time.Minute)
		carried, _ := p.Sites[author].State().Carriages(id)
		hasArrived := func(c state.Carriage) bool { return c.Site == county && c.State == state.Arrived }
		if !has(node, id) || !slices.ContainsFunc(carried, hasArrived) {
			t.Errorf("site %d sees %+v", author, carried)
		}
		node.Isolate()
		for _, s := range neighbours {
			majority.Connect(s)
		}
		if p.run(3 * time.Minute); !has(majority, id) {
			t.Errorf("the other nodes lack the text of site %d", author)
		}
	}
}

func TestAFarSitesWordsDontWaitForANameThatADeadLastServerTook(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	majority, writer := p.Sites[city], fusion.NewNumber(township, 2)
	node, _ := majority.Part()
	neighbours := majority.Isolate()
	for _, s := range neighbours {
		node.Connect(s)
	}
	write := func() fusion.ID {
		defer p.run(15 * time.Second)
		return p.Sites[township].Do(command.MessagePost,
			state.Message{From: writer, To: []fusion.Number{everybody}, Text: "救命", Precedence: fusion.Flash})
	}
	p.run(15 * time.Second)
	p.Sites[township].Do(command.UnitSet, state.Unit{Number: writer, Name: "村民", Kind: state.PersonUnit})
	p.Sites[township].Do(command.MemberSet, state.Member{Group: everybody, Unit: writer, Talk: true})
	if !has(node, write()) {
		t.Fatal("the last server lacks the first text")
	}
	node.Isolate()
	for _, s := range neighbours {
		majority.Connect(s)
	}
	p.run(15 * time.Second)
	if !has(majority, write()) {
		t.Error("the other nodes don't show the second text")
	}
}

func TestAnOrderWaitsForAFarSiteAsLongAsItStands(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.enrol(everybody, township, 101)
	p.run(10 * time.Second)
	neighbours := p.Sites[township].Isolate()
	giver, id := p.Sites[centre], fusion.ID{7}
	giver.DoAs(state.OrderMessageID(id), command.MessagePost, state.Message{From: fusion.NewNumber(centre, 1),
		To: []fusion.Number{everybody}, Text: "撤离", Sign: true, Precedence: fusion.Flash})
	giver.DoAs(id, command.RollCallSet, state.RollCall{ID: id, Group: everybody, Lines: 1, Order: "撤离",
		Start: state.MillisOf(p.Now), Message: state.OrderMessageID(id),
		Called: []state.RollEntry{{Unit: fusion.NewNumber(township, 101), State: state.RollWaiting}}})
	text := p.flash(centre)
	p.run(time.Minute)
	p.Skip(40 * 24 * time.Hour)
	p.run(time.Minute)
	for _, s := range neighbours {
		p.Sites[township].Connect(s)
	}
	p.run(time.Minute)
	p.Skip(24 * time.Hour)
	p.run(time.Minute)
	if r, _, _ := p.Sites[township].State().RollCall(id); !r.Stands(state.MillisOf(p.Now)) {
		t.Error("the order doesn't stand at the township")
	}
	if has(p.Sites[township], text) {
		t.Error("a mere text has waited for 40 days")
	}
}
