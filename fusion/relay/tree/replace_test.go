package tree_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func (p *province) replaceCounty() {
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(time.Minute)
	p.add(county).Join(p.Sites[city], "")
	p.run(time.Minute)
}

func TestARestoredCityLearnsOfItsOwnCutInAQuietTree(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	restore := p.Sites[city].Backup()
	stolen, _ := p.Sites[city].State().Peer(county)
	id := p.flash(farTownship)
	p.replaceCounty()
	restore()
	p.run(time.Minute)
	v := p.Sites[city].State()
	if now, _ := v.Peer(county); now.Cut == 0 && bytes.Equal(now.Key, stolen.Key) {
		t.Error("the city trusts the stolen server")
	}
	if h, err := v.TreeHealth(); !h.LacksChild {
		t.Errorf("nobody is told that the new server must join again: %v", err)
	}
	if _, err := v.Message(id); err != nil {
		t.Error(err)
	}
}

func TestANewServerGetsOpenOrdersForItsPeopleButNoOldMessages(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	old := p.flash(centre)
	p.order(centre)
	p.run(10 * time.Second)
	p.replaceCounty()
	p.wantEverywhere(old, county)
	person := p.enrol(everybody, county, 101)
	if r := p.lastOrder(county); len(r.Called) != 1 || r.Called[0].Unit != person {
		t.Errorf("%+v", r.Called)
	}
}

func TestTheIssuersWarningNamesACountyThatWasCutOut(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(time.Minute)
	id := p.warn()
	p.run(time.Second)
	p.list(id, 0, fusion.NewNumber(city, 1))
	v := p.Sites[centre].State()
	n, _ := v.Notice(id)
	silent, err := v.SilentSites(n)
	if !slices.ContainsFunc(silent, func(s state.SentSite) bool { return s.Site == county }) {
		t.Errorf("%+v, %v", silent, err)
	}
}

func TestASiteThatWasCutOutContestsNoNumber(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: township})
	p.run(time.Minute)
	p.add(township).Join(p.Sites[nextCounty], "")
	p.run(time.Minute)
	p.add(newcomer).Join(p.Sites[centre], "") // it hears both claims at once
	p.run(time.Minute)
	for n, s := range p.Sites {
		if got, _ := s.State().Tree(); !got.Contested.Empty() || got.Parents.Get(township) != nextCounty {
			t.Errorf("site %d: contested %v, parent %d", n, got.Contested.List(), got.Parents.Get(township))
		}
	}
}

func TestASiteRestoredToBeforeItsMoveStillWorksWithThatParent(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.enrol(everybody, township, 101)
	p.run(10 * time.Second)
	restore := p.Sites[township].Backup()
	p.Sites[township].Join(p.Sites[city], "")
	p.run(time.Minute)
	p.Sites[township].Disconnect(p.Sites[city])
	restore()
	p.run(time.Minute)
	p.order(city)
	id := p.flash(township)
	p.run(10 * time.Second)
	p.wantConfirmed(township, id)
	if r := p.lastOrder(township); r.Site != city {
		t.Errorf("%+v", r)
	}
}

func TestARestoreLeavesTheCountsOfALiftedWarning(t *testing.T) {
	p := newProvince(t, 1)
	restore, id := p.Sites[city].Backup(), p.warn()
	p.run(time.Second)
	p.list(id, 1, fusion.NewNumber(city, 1))
	p.follow(centre, id, warning.Cancel, "330000")
	p.run(time.Minute)
	restore()
	p.run(time.Minute)
	p.Sites[city].Do(command.NoticeReport, state.IDKey{ID: id})
	p.run(time.Minute)
	p.wantEvidence(id, 1, 1)
}

func TestANewCountyGetsItsTownshipsGroups(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	s, sharings := p.Sites[township], []state.GroupSharing{
		{Group: 80011, Sites: []fusion.Site{county}}, {Group: 80012, Below: []fusion.Site{county}},
	}
	for i, x := range sharings {
		s.Do(command.GroupSet, state.Group{Number: x.Group, Name: x.Group.String(), Kind: state.TalkGroup})
		s.Do(command.GroupShare, x)
		p.enrol(x.Group, township, uint16(101+i))
	}
	p.run(10 * time.Second)
	p.Sites[county].Isolate()
	p.replaceCounty()
	s.Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(10 * time.Second)
	s.Join(p.Sites[county], "")
	p.run(time.Minute)
	for _, x := range sharings {
		if members, err := p.Sites[county].State().Members(x.Group); len(members) != 1 {
			t.Errorf("group %s: %+v, %v", x.Group, members, err)
		}
	}
}

func TestAnOrderThatEndedDuringACutEndsWhenThatIsUndone(t *testing.T) {
	for _, giver := range firstIfShort(centre, county) {
		p := newProvince(t, 2, 2, 2)
		p.enrol(everybody, township, 101)
		p.order(giver)
		p.run(10 * time.Second)
		p.Sites[county].Do(command.PeerCut, state.PeerKey{Site: township})
		p.run(time.Minute)
		p.endOrder(giver)
		p.Sites[township].Enrol(p.Sites[county])
		if p.run(time.Minute); p.lastOrder(township).End == 0 {
			t.Errorf("the order of site %d is still open", giver)
		}
	}
}

func TestAMessageReachesAPersonWhoReturnsAfterARestore(t *testing.T) {
	p := newProvince(t, 1)
	restore := p.Sites[city].Backup()
	person := p.enrol(everybody, city, 101)
	p.run(10 * time.Second)
	restore()
	id := p.Sites[centre].Do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{person}, Text: "转移"})
	p.run(2 * time.Minute)
	p.wantConfirmed(centre, id)
}

func TestAWarningNamesAChildThatMustJoinAgain(t *testing.T) {
	p := newProvince(t, 1)
	restore := p.Sites[city].Backup()
	p.add(newcomer).Join(p.Sites[city], "")
	p.run(time.Minute)
	p.Sites[newcomer].Isolate()
	restore()
	p.run(time.Minute)
	id := p.warn()
	p.run(time.Second)
	p.list(id, 0, fusion.NewNumber(city, 1))
	v := p.Sites[centre].State()
	n, _ := v.Notice(id)
	if silent, err := v.SilentSites(n); len(silent) != 1 || silent[0].Site != newcomer {
		t.Errorf("%+v, %v", silent, err)
	}
	p.Sites[newcomer].Join(p.Sites[city], "")
	p.run(time.Minute)
	if _, err := p.Sites[newcomer].State().Notice(id); err != nil {
		t.Error(err)
	}
}

func TestAMessageToASubtreeNamesASiteThatWasCutOut(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[county].Do(command.PeerCut, state.PeerKey{Site: township})
	want := func(named bool) {
		t.Helper()
		for _, author := range []fusion.Site{centre, county, farTownship} {
			p.run(time.Minute)
			id := p.flash(author)
			p.run(time.Minute)
			v := p.Sites[author].State()
			m, _ := v.Message(id)
			s, err := delivery.NewReader(v, delivery.Live{Now: m.At}).Message(m)
			isCutOut := func(x delivery.Unreached) bool { return x.Site == township && x.Reason == delivery.CutOut }
			if err != nil || slices.ContainsFunc(s.Unreached, isCutOut) != named || s.Done == named {
				t.Errorf("at site %d: %+v, %v", author, s, err)
			}
		}
	}
	want(true)
	p.add(township).Join(p.Sites[county], "")
	want(false)
}

func TestAnAlertThatAStolenCountyHadTakenIsRaisedAnew(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	id := p.Sites[township].Do(command.AlertRaise, state.Alert{Unit: fusion.NewNumber(township, 1), Text: "被困"})
	p.Sites[township].Do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3})
	p.run(5 * time.Second)
	p.Sites[county].Do(command.AlertAck, state.AlertChange{ID: id})
	p.run(5 * time.Second)
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.Sites[township].Join(p.Sites[city], "")
	p.run(time.Minute)
	open, err := p.Sites[township].State().Climbs()
	if len(open) != 1 || open[0].State != state.AlertRaised || open[0].Text != "被困" || open[0].Next != city {
		t.Errorf("%+v, %v", open, err)
	}
	first, _ := p.Sites[township].State().Alert(id)
	p.Sites[township].Do(command.AlertEscalate, state.AlertChange{ID: open[0].ID, Stage: 3})
	p.run(5 * time.Second)
	if above, err := p.Sites[city].State().Alert(open[0].ID); above.First != first.Raised {
		t.Errorf("the city doesn't know how long the caller has waited: %+v, %v", above, err)
	}
	lookup := p.Sites[centre].Do(command.LookupBegin, state.LookupText{Text: "值班员"})
	p.run(5 * time.Second)
	if x, err := p.Sites[centre].State().Lookup(lookup, "zhiban"); x.Sites != len(p.Sites)-1 {
		t.Errorf("a search forgets the county: %+v, %v", x, err)
	}
}

func TestANewServersGroupReplacesTheOldOneOfThatNumber(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	group := fusion.NewNumber(county, 50)
	create := func(name string, local uint16) fusion.Number {
		p.Sites[county].Do(command.GroupSet, state.Group{Number: group, Name: name, Kind: state.TalkGroup})
		p.Sites[county].Do(command.GroupShare, state.GroupSharing{Group: group, Below: []fusion.Site{city}})
		defer p.run(10 * time.Second)
		return p.enrol(group, county, local)
	}
	for i := range uint16(30) { // the old server's revisions are higher
		p.enrol(everybody, county, 200+i)
	}
	create("旧", 101)
	p.enrol(group, township, 101)
	p.run(10 * time.Second)
	p.replaceCounty()
	p.Sites[township].Do(command.PeerCut, state.PeerKey{Site: county})
	p.Sites[township].Join(p.Sites[county], "")
	p.run(time.Minute)
	member := create("新", 102)
	for _, s := range []fusion.Site{city, township, cousin} {
		g, _ := p.Sites[s].State().Group(group)
		if got, err := p.Sites[s].State().MemberNumbers(group); g.Name != "新" || !slices.Equal(got, []fusion.Number{member}) {
			t.Errorf("site %d has %v in %s: %v", s, got, g.Name, err)
		}
	}
}

func TestANewCountyGetsWhatTheStolenOneTookFromItsTownship(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(time.Second)
	message := p.flash(township)
	alert := p.Sites[township].Do(command.AlertRaise, state.Alert{Unit: fusion.NewNumber(township, 1)})
	p.Sites[township].Do(command.AlertEscalate, state.AlertChange{ID: alert, Stage: 3})
	p.run(time.Minute)
	p.Sites[county].Isolate() // a virtual link doesn't check keys
	p.add(county).Join(p.Sites[city], "")
	p.run(time.Minute)
	p.Sites[township].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(time.Second)
	later := p.flash(township)
	p.Sites[township].Join(p.Sites[county], "")
	p.run(2 * time.Minute)
	_, messageErr := p.Sites[county].State().Message(message)
	_, laterErr := p.Sites[county].State().Message(later)
	if _, err := p.Sites[county].State().Alert(alert); errors.Join(err, messageErr, laterErr) != nil {
		t.Error(err, messageErr, laterErr)
	}
}

func TestARestoredCityGetsTheMessagesOfANeighbourThatItHasForgotten(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.flash(city) // makes its unit known
	restore := p.Sites[city].Backup()
	p.Sites[township].Enrol(p.Sites[city])
	p.run(time.Minute)
	id := p.Sites[township].Do(command.MessagePost, state.Message{From: fusion.NewNumber(township, 1),
		To: []fusion.Number{fusion.NewNumber(city, 1)}, Text: "水位", Precedence: fusion.Routine})
	p.run(time.Minute)
	restore()
	p.run(2 * time.Minute)
	if _, err := p.Sites[city].State().Message(id); err != nil {
		t.Error(err)
	}
}

func TestAnOrderWaitsForANewServerWhosePeopleAreNotBack(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.enrol(everybody, county, 101)
	p.enrol(everybody, cousin, 101)
	p.run(10 * time.Second)
	p.replaceCounty()
	id := p.Sites[centre].Do(command.MessagePost, state.Message{From: fusion.NewNumber(centre, 1),
		To: []fusion.Number{everybody}, Text: "撤离", Sign: true})
	for _, want := range []bool{true, false} {
		p.run(time.Minute)
		v := p.Sites[centre].State()
		m, _ := v.Message(id)
		offline := func(fusion.Number) presence.Entry { return presence.Entry{} }
		s, err := delivery.NewReader(v, delivery.Live{Now: m.At + 60_000, Presence: offline}).Message(m)
		unsigned := func(x delivery.Unreached) bool { return x.Site == county && x.Reason == delivery.NotSigned }
		if slices.ContainsFunc(s.Unreached, unsigned) != want {
			t.Errorf("%+v, %v", s, err)
		}
		if want {
			p.enrol(everybody, county, 101)
		}
	}
}

func TestANewCountyGetsWhatTheStolenOneTookFromATownshipThatHasMoved(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(time.Second)
	id := p.flash(township)
	p.run(time.Minute)
	p.Sites[county].Isolate()
	p.add(county).Join(p.Sites[city], "")
	p.run(time.Minute)
	p.Sites[township].Join(p.Sites[city], "")
	p.run(2 * time.Minute)
	if _, err := p.Sites[county].State().Message(id); err != nil {
		t.Error(err)
	}
}

func TestACutCountyAndItsOrphansAreNamedWithTheirReasons(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	id := p.warn()
	p.run(time.Second)
	p.list(id, 1, fusion.NewNumber(county, 1), fusion.NewNumber(county, 2))
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(time.Minute)
	flash := p.flash(centre)
	p.run(time.Minute)
	v := p.Sites[centre].State()
	n, _ := v.Notice(id)
	silent, err := v.SilentSites(n)
	if !slices.ContainsFunc(silent, func(s state.SentSite) bool { return s.Site == county }) {
		t.Errorf("the warning in force names %+v: %v", silent, err)
	}
	m, _ := v.Message(flash)
	s, err := delivery.NewReader(v, delivery.Live{Now: m.At}).Message(m)
	isOrphan := func(x delivery.Unreached) bool { return x.Site == township && x.Reason == delivery.Orphaned }
	if !slices.ContainsFunc(s.Unreached, isOrphan) {
		t.Errorf("%+v, %v", s, err)
	}
}

func TestADeletedPersonIsRevokedAtOtherSites(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	person := p.enrol(everybody, township, 101)
	want := func(revoked bool) {
		t.Helper()
		p.run(time.Minute)
		for _, s := range []fusion.Site{county, centre, farTownship} {
			if u, err := p.Sites[s].State().Unit(person); err != nil || u.Revoked != revoked {
				t.Errorf("at site %d: %+v, %v", s, u, err)
			}
		}
	}
	want(false)
	p.Sites[township].Do(command.UnitDelete, state.NumberKey{Number: person})
	want(true)
	p.enrol(everybody, township, 101)
	want(false)
}

func TestASenderLearnsThatOnlyTheFormerServerGotAMessage(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	toSign := state.Message{From: fusion.NewNumber(centre, 1), To: []fusion.Number{everybody}, Text: "转移", Sign: true,
		Precedence: fusion.Flash}
	before := p.Sites[centre].Do(command.MessagePost, toSign)
	p.run(10 * time.Second)
	p.replaceCounty()
	after := p.Sites[centre].Do(command.MessagePost, toSign)
	p.run(time.Minute)
	v := p.Sites[centre].State()
	for id, want := range map[fusion.ID]delivery.Reason{before: delivery.NewServer, after: delivery.NotSigned} {
		m, _ := v.Message(id)
		s, err := delivery.NewReader(v, delivery.Live{Now: state.MillisOf(p.Now)}).Message(m)
		if !slices.ContainsFunc(s.Unreached, func(x delivery.Unreached) bool { return x.Site == county && x.Reason == want }) {
			t.Errorf("want %s: %+v, %v", want, s, err)
		}
	}
}

func TestATownshipRestoredUnderAReplacedCountyKnowsThatItIsOutOfTheTree(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[township].Enrol(p.Sites[city])
	p.run(time.Minute)
	restore := p.Sites[township].Backup()
	want := func(out bool) {
		t.Helper()
		p.run(time.Minute)
		if h, err := p.Sites[township].State().TreeHealth(); h.IsOrphan != out || err != nil {
			t.Errorf("%+v, %v", h, err)
		}
	}
	p.replaceCounty()
	want(true)
	p.Sites[township].Join(p.Sites[city], "")
	want(false)
	restore()
	want(true)
	p.Sites[township].Join(p.Sites[city], "")
	want(false)
}

func TestAnOrderNamesANewServerOnlyIfThatLacksIt(t *testing.T) {
	for _, restored := range []bool{false, true} { // an order from a backup isn't sent to newcomers
		p := newProvince(t, 2, 2, 2)
		p.order(centre)
		p.run(10 * time.Second)
		if restored {
			p.Sites[centre].Backup()()
			p.run(time.Minute)
		}
		p.replaceCounty()
		p.enrol(everybody, county, 101)
		p.run(time.Minute)
		live := delivery.Live{Now: state.MillisOf(p.Now), Presence: func(fusion.Number) (e presence.Entry) { return e }}
		s, err := delivery.NewReader(p.Sites[centre].State(), live).Order(p.lastOrder(centre))
		lacksIt := func(x delivery.Unreached) bool { return x.Site == county && x.Reason == delivery.NewServer }
		if slices.ContainsFunc(s.Unreached, lacksIt) != restored || err != nil {
			t.Errorf("restored %t: %+v, %v", restored, s, err)
		}
	}
}

func TestAnOrphansMessageGoesAsSoonAsItHasAParentAgain(t *testing.T) {
	for _, parent := range firstIfShort(county, city) {
		p := newProvince(t, 2, 2, 2)
		p.Sites[township].Enrol(p.Sites[cousin])
		p.run(time.Minute)
		p.Sites[township].Disconnect(p.Sites[cousin])
		p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
		p.run(time.Minute)
		id := p.flash(township)
		p.run(40 * time.Minute) // its next repetition is over 20 minutes away
		p.Sites[county].Isolate()
		p.add(county).Join(p.Sites[city], "")
		p.run(time.Minute)
		p.Sites[township].Do(command.PeerCut, state.PeerKey{Site: county})
		p.Sites[township].Join(p.Sites[parent], "")
		p.run(20 * time.Second)
		if _, err := p.Sites[farTownship].State().Message(id); err != nil {
			t.Errorf("under site %d: %v", parent, err)
		}
		p.run(time.Minute) // the cousin's own stream takes a detour, which may need the relay's first repetition
		p.wantEverywhere(id)
	}
}

func TestAMessageThatARestoredCountyHasLostDoesNotWaitForItsNextRepetition(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.flash(centre)
	p.run(time.Minute)
	p.Sites[township].Isolate()
	restore := p.Sites[county].Backup()
	id := p.flash(centre)
	p.run(40 * time.Minute)
	restore()
	p.run(time.Minute)
	p.Sites[township].Connect(p.Sites[county])
	p.run(20 * time.Second)
	p.wantEverywhere(id)
}
