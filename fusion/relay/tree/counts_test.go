package tree_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestAnOlderSiteIsNamedAsNotReachedAndGetsOpenOrdersLater(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	older := card(newcomer, p.add(newcomer).Key, false) // it makes no roll before it joins
	older.Parent = county
	p.Sites[county].Do(command.PeerSet, older)
	p.run(20 * time.Second)
	for _, from := range []fusion.Site{centre, county, farTownship} {
		id := p.flash(from)
		list, err := delivery.Carriages(p.Sites[from].State(), id, fusion.NewNumber(from, 1),
			[]fusion.Number{everybody}, state.MillisOf(p.Now))
		named := func(c state.Carriage) bool { return c.Site == newcomer && c.State == state.NotEnrolled }
		if err != nil || !slices.ContainsFunc(list, named) {
			t.Errorf("site %d lists %+v: %v", from, list, err)
		}
	}
	orders := []fusion.ID{p.order(centre), p.order(county), p.order(farTownship)}
	p.Sites[newcomer].Join(p.Sites[county], "")
	p.run(20 * time.Second)
	for _, id := range orders {
		p.wantEverywhere(id)
	}
}

// order gives an order to all, and returns the ID of its message.
func (p *province) order(from fusion.Site) fusion.ID {
	s, giver := p.Sites[from], fusion.NewNumber(from, 1)
	r := state.RollCall{ID: fusion.ID{byte(from)}.Derive(p.Now.String()), Group: everybody, Lines: 1, Node: "a", Start: state.MillisOf(p.Now),
		Order: "撤离", Called: []state.RollEntry{{Unit: giver, State: state.RollWaiting}}}
	r.Message = state.OrderMessageID(r.ID)
	s.DoAs(r.Message, command.MessagePost, state.Message{From: giver, To: []fusion.Number{everybody}, Text: r.Order,
		Precedence: fusion.Flash, Sign: true})
	s.DoAs(r.ID, command.RollCallSet, r)
	return r.Message
}

func TestAMessageIsConfirmedOnlyWhereItCanBeRead(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	const desks fusion.Number = 10101
	flash := func(from fusion.Site) fusion.ID {
		return p.Sites[from].Do(command.MessagePost, state.Message{From: fusion.NewNumber(from, 1),
			To: []fusion.Number{desks}, Text: "转移", Precedence: fusion.Flash})
	}
	p.Sites[centre].Do(command.GroupSet, state.Group{Number: desks, Name: "各站", Kind: state.TalkGroup})
	p.Sites[centre].Do(command.GroupShare, state.GroupSharing{Group: desks, Below: []fusion.Site{centre}})
	overtaking := flash(centre)
	p.run(10 * time.Second)
	p.wantConfirmed(centre, overtaking)
	p.Sites[city].Enrol(p.Sites[otherCity])
	p.Sites[centre].Isolate()
	p.Sites[centre].Do(command.GroupDelete, state.NumberKey{Number: desks})
	id := flash(city)
	p.run(time.Minute)
	p.Sites[centre].Connect(p.Sites[city])
	p.run(time.Minute)
	p.wantConfirmed(city, id, centre)
}

func TestALeafNamesTheSitesThatStaySilent(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[county].Disconnect(p.Sites[city])
	id := p.flash(farTownship)
	p.run(time.Minute)
	v := p.Sites[farTownship].State()
	m, _ := v.Message(id)
	live := delivery.Live{Now: state.MillisOf(p.Now)}
	if s, err := delivery.NewReader(v, live).Message(m); err != nil || s.Sites.Unreachable != 3 {
		t.Errorf("%+v, %v", s, err)
	}
}

// warn has the centre warn the whole province.
func (p *province) warn() fusion.ID { return p.warnFrom(centre) }

func (p *province) warnFrom(issuer fusion.Site) fusion.ID {
	w := warning.Warning{
		ID:   warning.ID{Sender: "省气象台", Identifier: fmt.Sprint(p.Now.UnixMilli()), Sent: p.Now},
		Kind: warning.Alert, Status: warning.Actual, Scope: warning.Public,
		Parts: []warning.Part{{
			Hazard: "11B03", Colour: warning.Red, Period: warning.Period{Effective: p.Now, Expires: p.Now.Add(time.Hour)},
			Area:  warning.Area{{Divisions: []warning.Division{state.DivisionOf("330000")}}},
			Texts: []warning.Text{{Language: "zh-CN", Headline: "暴雨红色预警"}},
		}},
	}
	p.Sites[issuer].Do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}})
	return state.NoticeID(w)
}

func TestAWarningCountsTheSitesBehindACut(t *testing.T) {
	p := newProvince(t, 1, 2, 1)
	p.Sites[centre].Disconnect(p.Sites[city])
	id := p.warn()
	p.run(10 * time.Second)
	v := p.Sites[centre].State()
	n, _ := v.Notice(id)
	if silent, err := v.SilentSites(n); err != nil || len(silent) != 5 || silent[4].Behind != city {
		t.Errorf("%+v, %v", silent, err)
	}
	if h, err := v.TreeHealth(); err != nil || h != (state.TreeHealth{Sites: 6, Unreachable: 5, IsRoot: true}) {
		t.Errorf("%+v, %v", h, err)
	}
	p.follow(centre, id, warning.Cancel, "330000")
	n, _ = v.Notice(id)
	lifting, _ := v.Notice(n.ReplacedBy)
	if silent, err := v.SilentSites(lifting); err != nil || len(silent) != 5 {
		t.Errorf("the lifting names %+v: %v", silent, err)
	}
}

func TestACountysWarningNamesItsTownshipThatHasMoved(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[county].Do(command.SitePlaceSet, state.SitePlace{Parent: city, Code: "331124"})
	p.Sites[township].Join(p.Sites[city], "331124101")
	p.run(20 * time.Second)
	v := p.Sites[county].State()
	n, _ := v.Notice(p.warnFrom(county))
	if silent, err := v.SilentSites(n); err != nil || len(silent) != 2 || silent[0].Site != township {
		t.Errorf("%+v, %v", silent, err)
	}
	n.Above, n.Escalated = []fusion.Site{city}, true
	if silent, err := v.SilentSites(n); err != nil || len(silent) != 2 {
		t.Errorf("after an escalation to the city: %+v, %v", silent, err)
	}
}

func TestALookupNamesACutCountyAndItsTownships(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(20 * time.Second)
	id := p.Sites[centre].Do(command.LookupBegin, state.LookupText{Text: "镇长"})
	p.run(20 * time.Second)
	l, err := p.Sites[centre].State().Lookup(id, "zhiban")
	if err != nil || len(l.Unanswered) != 3 || l.Unanswered[0].Name != "站4" || l.Unanswered[1].Name != "站8" {
		t.Errorf("%+v, %v", l, err)
	}
}

// wantAnswersAddedUp has a township talk in a wide group, and all other sites but one record that.
func (p *province) wantAnswersAddedUp() {
	b := state.Burst{Groups: []fusion.Number{everybody}, Talker: fusion.NewNumber(township, 1), Name: "值班员",
		Start: state.MillisOf(p.Now), Duration: 900, Heard: 900, Codec: "opus", File: fmt.Sprintf("sha256:%064x", 1),
		Size: 4000, Precedence: fusion.Routine, EndCause: "released"}
	b.ID = p.Sites[township].Do(command.BurstIndex, b)
	for n := centre; p.Sites[n] != nil; n++ {
		if n != township && n != farTownship {
			p.Sites[n].DoAs(b.ID, command.BurstIndex, b)
		}
	}
	letters := 0
	p.Taken = func(_, at fusion.Site, _ state.RelayLetter) {
		if at == township {
			letters++
		}
	}
	p.run(20 * time.Second)
	list, err := p.Sites[township].State().Carriages(b.ID)
	unheard := slices.DeleteFunc(list, func(c state.Carriage) bool { return c.State == state.HeardLive })
	if err != nil || len(unheard) != 1 || unheard[0].Site != farTownship || letters > 25 {
		p.t.Errorf("%d letters came, and these sites haven't heard it: %+v, %v", letters, unheard, err)
	}
}

func TestTheGiverLearnsOfUnconfirmedPeopleInAPatchedGroup(t *testing.T) {
	p := newProvince(t, 1)
	const local fusion.Number = 20011
	p.Sites[city].Do(command.GroupSet, state.Group{Number: local, Name: "村", Kind: state.TalkGroup})
	p.enrol(everybody, city, 101)
	villager := p.enrol(local, city, 102)
	p.Sites[city].Do(command.PatchSet, state.Patch{Name: "派接", Groups: []fusion.Number{everybody, local}})
	id := p.order(centre)
	p.run(10 * time.Second)
	for confirmed, e := range []state.RollEntry{
		{Unit: villager, State: state.RollWaiting}, {Unit: villager, State: state.RollAnswered, How: state.RollBySignature},
	} {
		p.listInOrder(city, e)
		if c, err := p.Sites[centre].State().Carriages(id); len(c) != 1 || c[0].Patched != 1-confirmed {
			t.Errorf("%+v, %v", c, err)
		}
	}
}

func TestADeletedPersonsNumberIsNotOfferedAgain(t *testing.T) {
	p := newProvince(t, 1)
	gone := p.enrol(everybody, city, 101)
	p.Sites[city].Do(command.UnitDelete, state.NumberKey{Number: gone})
	if free, err := roster.NewFreeNumbers(p.Sites[city].State(), emergency.Plan{}, "unit"); err != nil || free.Next() != gone+1 {
		t.Errorf("a newcomer would inherit their confirmations: %v", err)
	}
}
