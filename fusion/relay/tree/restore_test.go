package tree_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
	"github.com/guantong-net/guantong/fusion/warning"
)

// enrol makes a person a member of a group, at the person's site.
func (p *province) enrol(group fusion.Number, at fusion.Site, local uint16) fusion.Number {
	n := fusion.NewNumber(at, local)
	p.Sites[at].Do(command.UnitSet, state.Unit{Number: n, Name: fmt.Sprint("队员", n), Kind: state.PersonUnit})
	p.Sites[at].Do(command.MemberSet, state.Member{Group: group, Unit: n, Talk: true})
	return n
}

func (p *province) wantMembers(group fusion.Number, want ...fusion.Number) {
	p.t.Helper()
	for n, s := range p.Sites {
		members, err := s.State().Members(group)
		var got []fusion.Number
		for _, m := range members {
			got = append(got, m.Unit)
		}
		if err != nil || !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			p.t.Errorf("site %d has the members %v, want %v: %v", n, got, want, err)
		}
	}
}

func TestARestoredSiteGetsItsGroupsMembersBack(t *testing.T) {
	for _, restored := range firstIfShort(centre, county, township) {
		p := newProvince(t, 2, 2, 2)
		stays, left, leaves := p.enrol(everybody, cousin, 101), p.enrol(everybody, sibling, 101), p.enrol(everybody, city, 101)
		p.run(10 * time.Second)
		p.Sites[sibling].Isolate() // it will return an outdated list
		p.Sites[centre].Do(command.MemberDelete, state.Member{Group: everybody, Unit: left})
		p.run(10 * time.Second)
		restore := p.Sites[restored].Backup()
		own, far := p.enrol(everybody, restored, 101), p.enrol(everybody, farTownship, 101)
		p.Sites[city].Do(command.MemberDelete, state.Member{Group: everybody, Unit: leaves})
		p.run(time.Minute)
		restore()
		if free, err := roster.NewFreeNumbers(p.Sites[restored].State(), emergency.Plan{}, "unit"); err != nil || free.Next() <= own {
			t.Errorf("site %d gives a lost person's number away: %v", restored, err)
		}
		p.Sites[sibling].Connect(p.Sites[county])
		p.run(5 * time.Minute)
		p.wantMembers(everybody, stays, own, far)
	}
}

func TestASiteThatIsCutOffForWeeksStillReturnsWhatARestoreHasLost(t *testing.T) {
	p := newProvince(t, 1)
	restore := p.Sites[centre].Backup()
	lost := p.enrol(everybody, centre, 101)
	p.run(time.Minute)
	p.Sites[city].Isolate()
	restore()
	p.run(20 * 24 * time.Hour)
	p.Sites[city].Connect(p.Sites[centre])
	p.run(5 * time.Minute)
	p.wantMembers(everybody, lost)
}

func TestALongListComesBackInParts(t *testing.T) {
	p := newProvince(t, 1)
	restore := p.Sites[centre].Backup()
	var members []fusion.Number
	for i := range uint16(250) {
		members = append(members, p.enrol(everybody, centre, 101+i))
	}
	p.run(time.Minute)
	restore()
	p.run(time.Minute)
	p.wantMembers(everybody, members...)
}

func TestALostGroupComesBackButNoSiteLetsItselfIn(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	const later, closed fusion.Number = 10101, 10102
	top := p.Sites[centre]
	top.Do(command.GroupSet, state.Group{Number: closed, Name: "指挥", Kind: state.TalkGroup})
	restore := top.Backup()
	top.Do(command.GroupSet, state.Group{Number: later, Name: "抢险", Kind: state.TalkGroup})
	top.Do(command.GroupShare, state.GroupSharing{Group: later, Below: []fusion.Site{centre}})
	top.Do(command.GroupShare, state.GroupSharing{Group: closed, Sites: []fusion.Site{city}})
	p.run(10 * time.Second)
	member := p.enrol(later, township, 101)
	id := p.Sites[township].Do(command.MessagePost, state.Message{From: member, To: []fusion.Number{later}, Text: "到场"})
	p.run(time.Minute)
	restore()
	p.run(time.Minute)
	p.wantMembers(later, member)
	p.wantConfirmed(township, id)
	if _, err := p.Sites[city].State().Group(closed); err == nil {
		t.Error("the city still has a group that its home no longer shares")
	}
}

// list puts people on a warning's list at their site, confirms for the first ones, and reports that to the centre.
func (p *province) list(id fusion.ID, confirmed int, people ...fusion.Number) {
	at := people[0].Site()
	for i, n := range people {
		r := state.Recipient{Unit: n, Name: fmt.Sprint("队员", n), Why: state.InArea}
		p.Sites[at].Do(command.NoticeList, state.NoticeListing{Notice: id, Recipients: []state.Recipient{r}, Complete: true})
		if i < confirmed {
			f := state.Finding{Notice: id, Unit: n, What: state.FoundConfirmed, Means: state.ByPage}
			p.Sites[at].Do(command.NoticeFind, state.Findings{Items: []state.Finding{f}})
		}
	}
	for ; at != centre; at /= 2 {
		p.Sites[at].Do(command.NoticeReport, state.IDKey{ID: id})
		p.run(10 * time.Second)
	}
}

// wantEvidence checks that the centre's figures and names agree.
func (p *province) wantEvidence(id fusion.ID, listed, confirmed int) {
	p.t.Helper()
	var named state.Tally
	v := p.Sites[centre].State()
	err := v.EachRecipient(id, 0, 0, func(r state.Recipient) bool { named.Add(r.Tally(), 1); return true })
	if counted, _ := v.NoticeTally(id); err != nil || counted != named || named.Listed != listed || named.Confirmed != confirmed {
		p.t.Errorf("counted %+v, named %+v: %v", counted, named, err)
	}
}

func TestARestoreErasesNoEvidence(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	head, volunteer := p.enrol(everybody, township, 101), fusion.NewNumber(township, 102)
	restore := p.Sites[township].Backup()
	id := p.warn()
	p.run(time.Second)
	p.list(id, 1, head, volunteer)
	restore()
	p.run(time.Minute)
	p.list(id, 0, head)
	p.wantEvidence(id, 2, 1)
}

// listInOrder does what the node that keeps an order's list does for a new member.
func (p *province) listInOrder(at fusion.Site, e state.RollEntry) state.RollCall {
	r := p.lastOrder(at)
	r.Called = append(slices.DeleteFunc(r.Called, e.Same), e)
	p.Sites[at].Do(command.RollCallSet, r)
	p.run(10 * time.Second)
	return r
}

func (p *province) lastOrder(at fusion.Site) state.RollCall {
	p.t.Helper()
	list, err := p.Sites[at].State().RollCalls(1)
	if len(list) == 0 {
		p.t.Fatalf("site %d has no order: %v", at, err)
	}
	return list[0]
}

func TestNewMembersGetAnOpenOrderAndTheirConfirmationsCount(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.order(centre)
	p.run(10 * time.Second)
	first, second := p.enrol(everybody, township, 101), p.enrol(everybody, township, 102)
	p.listInOrder(centre, state.RollEntry{Unit: first, State: state.RollWaiting})
	p.listInOrder(township, state.RollEntry{Unit: second, State: state.RollAnswered, How: state.RollByKey})
	p.listInOrder(centre, state.RollEntry{Unit: second, State: state.RollWaiting})
	if r := p.lastOrder(centre); r.Answered() != 1 {
		t.Errorf("%+v", r.Called)
	}
}

func TestANewServerInheritsNoConfirmations(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	person, id := p.enrol(everybody, township, 101), p.warn()
	p.order(centre)
	kept := p.listInOrder(centre, state.RollEntry{Unit: person, State: state.RollAnswered, At: state.MillisOf(p.Now)})
	p.list(id, 2, person, person+1)
	p.Sites[county].Do(command.PeerCut, state.PeerKey{Site: township})
	p.run(time.Minute)
	p.add(township).Join(p.Sites[county], "")
	p.run(time.Minute)
	p.list(id, 0, person)
	p.wantEvidence(id, 1, 0)
	p.Sites[centre].Do(command.RollCallSet, kept) // its node hasn't noticed yet
	if r := p.lastOrder(centre); r.Answered() != 0 {
		t.Errorf("%+v", r.Called)
	}
}

func TestEditsAfterARestoreFreeNoLostNumber(t *testing.T) {
	p := newProvince(t, 1)
	top := p.Sites[centre]
	highest := p.enrol(everybody, centre, 2000)
	top.Backup()()
	u, _ := top.State().Unit(highest)
	top.Do(command.UnitSet, u)
	free, err := roster.NewFreeNumbers(top.State(), emergency.Plan{}, "unit")
	if err != nil {
		t.Fatal(err)
	}
	if n := free.Next(); n != highest+501 {
		t.Errorf("the next number is %d", n)
	}
}

func TestAWarningEndsBelowARestoredCounty(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	restore := p.Sites[county].Backup()
	id := p.warn()
	p.run(time.Minute)
	p.Sites[township].Isolate()
	p.follow(centre, id, warning.Cancel, "330000")
	p.run(time.Minute)
	restore()
	p.Sites[township].Connect(p.Sites[county])
	p.run(2 * time.Minute)
	if n, err := p.Sites[township].State().Notice(id); err != nil || n.Open() {
		t.Errorf("the warning is still in force: %v", err)
	}
}

func TestAFormerServersListGoesEvenIfOneCommandCannotDeleteIt(t *testing.T) {
	p := newProvince(t, 1)
	id := p.warn()
	p.run(time.Second)
	people := make([]state.Recipient, kv.MaxWrites/3)
	for i := range people {
		people[i] = state.Recipient{Unit: fusion.NewNumber(city, uint16(1000+i)), Name: "村民", Why: state.InArea}
	}
	for some := range slices.Chunk(people, state.MaxReported) {
		p.Sites[city].Do(command.NoticeList, state.NoticeListing{Notice: id, Recipients: some})
		p.Sites[city].Do(command.NoticeReport, state.IDKey{ID: id})
		p.run(10 * time.Second)
	}
	p.wantEvidence(id, len(people), 0)
	p.Sites[centre].Do(command.PeerCut, state.PeerKey{Site: city})
	p.run(time.Minute)
	p.add(city).Join(p.Sites[centre], "")
	p.run(time.Minute)
	p.list(id, 0, fusion.NewNumber(city, 1))
	p.wantEvidence(id, 1, 0)
}

func TestATownshipRestoredFromBeforeItsMoveGetsTheCitysOrders(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.enrol(everybody, township, 101)
	restore := p.Sites[township].Backup()
	p.Sites[township].Join(p.Sites[city], "")
	p.run(time.Minute)
	p.Sites[township].Disconnect(p.Sites[city])
	restore()
	restored, _ := p.Sites[township].State().Site() // a real city sees this when it dials
	p.Sites[city].Do(command.PeerHeard, state.IncarnationHearing{Site: township, Incarnation: restored.Incarnation})
	p.run(time.Minute)
	message := p.order(city)
	p.run(time.Minute)
	if r := p.lastOrder(township); r.Message != message {
		t.Errorf("%+v", r)
	}
	all, err := network.Survey(p.Sites[city].State(), []wire.SiteState{{Site: township, State: "forwarded", Waiting: 22}})
	isMarked := func(x wire.NetworkSite) bool {
		return x.Site == township && x.Waiting == 0 && slices.Contains(x.Problems, "link_forgotten")
	}
	if !slices.ContainsFunc(all.Sites, isMarked) {
		t.Errorf("%+v, %v", all, err)
	}
}
