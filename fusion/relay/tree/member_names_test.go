package tree_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// crowdedProvince has a group so large that the names of further members stay near.
func crowdedProvince(t *testing.T) (p *province, members []fusion.Number) {
	p = newProvince(t, 2, 2, 2)
	members = p.enrolMany(centre, 201)
	p.run(5 * time.Second)
	return p, members
}

// wantNamed checks at which sites a member's name is known. All sites must know the number.
func (p *province) wantNamed(member fusion.Number, want ...fusion.Site) {
	p.t.Helper()
	var named tree.Set
	for n, s := range p.Sites {
		u, err := s.State().Unit(member)
		if err != nil {
			p.t.Errorf("site %d: %v", n, err)
		}
		if u.Name == "队员"+member.String() {
			named.Add(n)
		}
	}
	if named != tree.SetOf(want...) {
		p.t.Errorf("sites %v know the name, want %v", named.List(), want)
	}
}

func (p *province) nearTownship(and ...fusion.Site) []fusion.Site {
	return append(and, centre, city, county, township, sibling)
}

func TestFarSitesKnowALargeGroupsMembersByNumberUntilTheyAsk(t *testing.T) {
	p, members := crowdedProvince(t)
	people := p.enrolMany(township, 50)
	p.run(5 * time.Second)
	p.wantMembers(everybody, append(members, people...)...)
	p.wantNamed(people[49], p.nearTownship()...)
	far := p.Sites[farTownship]
	if all, _ := far.State().UnitsWithUnnamed(); len(all) != 1+len(members)+len(people) {
		t.Errorf("%d units are listed", len(all))
	}
	if names, _ := far.State().NamesOf(everybody); !names.Lacking || !names.Ask {
		t.Errorf("before asking: %+v", names)
	}
	far.Do(command.NamesAsk, state.NumberKey{Number: everybody})
	p.run(5 * time.Second)
	p.wantNamed(people[49], p.nearTownship(farTownship)...)

	later, elsewhere := p.enrol(everybody, township, 901), p.enrol(everybody, cousin, 901)
	p.run(5 * time.Second)
	p.wantNamed(later, p.nearTownship(farTownship)...)
	if names, _ := far.State().NamesOf(everybody); names.Lacking || names.Ask {
		t.Errorf("after %s has joined at a site that wasn't asked: %+v", elsewhere, names)
	}
}

func TestACutOffSiteListsEveryMemberAndGetsTheNamesLater(t *testing.T) {
	p, members := crowdedProvince(t)
	people := p.enrolMany(township, 3)
	p.run(5 * time.Second)
	far := p.Sites[farTownship]
	neighbours := far.Isolate()
	far.Do(command.MessagePost, state.Message{From: fusion.NewNumber(farTownship, 1), To: []fusion.Number{everybody},
		Text: "立即撤离", Precedence: fusion.Flash, Sign: true})
	units, _, err := far.State().ReachableUnits(everybody, 0, 0)
	last := state.Unit{Number: people[2], Name: people[2].String(), Kind: state.PersonUnit}
	if err != nil || len(units) != len(members)+len(people) || units[len(units)-1] != last {
		t.Fatalf("%d units: %v", len(units), err)
	}
	far.Connect(neighbours[0])
	p.run(2 * time.Minute)
	p.wantNamed(people[2], p.nearTownship(farTownship)...)
}

func TestAMemberWhoIsKnownByNumberCanBeWrittenToChangedAndRemoved(t *testing.T) {
	p, members := crowdedProvince(t)
	person := p.enrol(everybody, township, 101)
	p.run(5 * time.Second)
	far := p.Sites[farTownship]
	id := far.Do(command.MessagePost, state.Message{From: fusion.NewNumber(farTownship, 1),
		To: []fusion.Number{person}, Text: "请回话"})
	far.Do(command.MemberSet, state.Member{Group: everybody, Unit: person, Talk: false})
	p.run(5 * time.Second)
	if _, err := p.Sites[township].State().Message(id); err != nil {
		t.Error(err)
	}
	if m, err := p.Sites[cousin].State().Member(everybody, person); err != nil || m.Talk {
		t.Errorf("%+v, %v", m, err)
	}
	far.Do(command.MemberDelete, state.Member{Group: everybody, Unit: person})
	p.run(5 * time.Second)
	p.wantMembers(everybody, members...)
}

func TestAnUnnamedMemberAlsoCountsInAGroupOfTwoOtherSites(t *testing.T) {
	p, _ := crowdedProvince(t)
	person := p.enrol(everybody, township, 101)
	p.run(5 * time.Second)
	home, small := p.Sites[farTownship], fusion.NewNumber(farTownship, 200)
	home.Do(command.GroupSet, state.Group{Number: small, Name: "抢险", Kind: state.TalkGroup})
	home.Do(command.MemberSet, state.Member{Group: small, Unit: person})
	home.Do(command.GroupShare, state.GroupSharing{Group: small, Sites: []fusion.Site{otherCity}})
	p.run(5 * time.Second)
	if _, err := p.Sites[otherCity].State().Member(small, person); err != nil {
		t.Error(err)
	}
}

func TestOnlyItsOwnSiteRevokesAnUnnamedMemberAndAllSitesLearnOfIt(t *testing.T) {
	p, _ := crowdedProvince(t)
	person := p.enrol(everybody, township, 101)
	p.run(5 * time.Second)
	for _, at := range []fusion.Site{farTownship, township} {
		u, _ := p.Sites[at].State().Unit(person)
		u.Revoked = true
		if _, err := p.Sites[at].Try(command.UnitSet, u); (fusion.ReasonOf(err) == "foreign_definition") != (at != township) {
			t.Errorf("at site %d: %v", at, err)
		}
	}
	revokedBefore := state.Unit{Number: person + 1, Name: "已离队", Kind: state.PersonUnit, Revoked: true}
	p.Sites[township].Do(command.UnitSet, revokedBefore)
	p.Sites[township].Do(command.MemberSet, state.Member{Group: everybody, Unit: revokedBefore.Number})
	p.run(5 * time.Second)
	for _, n := range []fusion.Number{person, revokedBefore.Number} {
		if u, err := p.Sites[farTownship].State().Unit(n); err != nil || !u.Revoked {
			t.Errorf("%+v, %v", u, err)
		}
	}
}

func TestARestoredSiteStillSendsNamesToThoseWhoHaveAsked(t *testing.T) {
	p, _ := crowdedProvince(t)
	p.enrol(everybody, township, 101)
	p.run(5 * time.Second)
	restore := p.Sites[township].Backup()
	p.Sites[farTownship].Do(command.NamesAsk, state.NumberKey{Number: everybody})
	p.run(time.Minute)
	restore()
	p.run(5 * time.Minute)
	later := p.enrol(everybody, township, 901)
	p.run(5 * time.Second)
	p.wantNamed(later, p.nearTownship(farTownship)...)
}

func TestASitesReceiptsTravelTogetherAndComeAgainAfterARestore(t *testing.T) {
	p, letters := newProvince(t, 2, 2, 2), 0
	people := p.enrolMany(township, 70)
	id := p.Sites[centre].Do(command.MessagePost, state.Message{From: fusion.NewNumber(centre, 1),
		To: []fusion.Number{everybody}, Text: "立即撤离", Precedence: fusion.Flash, Sign: true})
	p.run(5 * time.Second)
	restore := p.Sites[centre].Backup()
	p.Taken = func(_, at fusion.Site, letter state.RelayLetter) {
		_, content, _ := op.Read(letter.Data)
		about := []op.Type{op.ReceiptMade, op.ReceiptsMade}
		if o, is := content.(*op.Op); is && at == centre && slices.Contains(about, o.Inside().Type) {
			letters++
		}
	}
	for _, n := range people {
		p.Sites[township].Do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: n, State: state.Signed})
	}
	wantSigned := func() {
		t.Helper()
		receipts, err := p.Sites[centre].State().Receipts(id)
		signed := slices.DeleteFunc(receipts, func(r state.Receipt) bool { return r.State != state.Signed })
		if err != nil || len(signed) != len(people) {
			t.Errorf("%d have signed: %v", len(signed), err)
		}
	}
	p.run(time.Second)
	if wantSigned(); letters != 2 {
		t.Errorf("%d letters for %d receipts", letters, len(people))
	}
	restore()
	p.run(5 * time.Minute)
	wantSigned()
}
