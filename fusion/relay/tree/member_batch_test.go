package tree_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (p *province) enrolMany(at fusion.Site, count uint16) (people []fusion.Number) {
	for i := range count {
		people = append(people, p.enrol(everybody, at, 101+i))
	}
	return people
}

func TestManyNewMembersCrossEachLinkInAFewLetters(t *testing.T) {
	p, letters := newProvince(t, 2, 2, 2), 0
	p.Taken = func(_, _ fusion.Site, letter state.RelayLetter) {
		_, content, _ := op.Read(letter.Data)
		about := []op.Type{op.MembersChanged, op.UnitDefined, op.UnitsDefined}
		if o, is := content.(*op.Op); is && slices.Contains(about, o.Inside().Type) {
			letters++
		}
	}
	people := append(p.enrolMany(township, 100), p.enrolMany(centre, 50)...)
	p.run(time.Second)
	p.wantMembers(everybody, people...)
	const batches = 3 // each has names and additions, and the township's go to the group's home first
	if p.run(10 * time.Minute); letters > batches*(2*(len(p.Sites)-1)+3) {
		t.Errorf("%d letters for %d sites", letters, len(p.Sites))
	}
}

func TestABatchHasOnlyThoseWhoAreStillMembersWithTheirLatestRights(t *testing.T) {
	for _, at := range []fusion.Site{township, centre} {
		p := newProvince(t, 2, 2, 2)
		people := p.enrolMany(at, 4)
		p.Sites[at].Do(command.MemberDelete, state.Member{Group: everybody, Unit: people[0]})
		p.Sites[at].Do(command.MemberSet, state.Member{Group: everybody, Unit: people[1], Talk: false})
		p.run(time.Minute)
		p.wantMembers(everybody, people[1:]...)
		if m, err := p.Sites[farTownship].State().Member(everybody, people[1]); err != nil || m.Talk {
			t.Errorf("added at site %d: %+v, %v", at, m, err)
		}
	}
}

func TestARevocationHoldsWhetherItComesBeforeOrAfterTheBatch(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	neighbours := p.Sites[farTownship].Isolate() // the revocation is more urgent, and will reach it first
	people := p.enrolMany(township, 3)
	p.run(10 * time.Second)
	u, _ := p.Sites[township].State().Unit(people[0])
	u.Revoked = true
	p.Sites[township].Do(command.UnitSet, u)
	p.run(10 * time.Second)
	p.Sites[farTownship].Connect(neighbours[0])
	p.run(5 * time.Minute)
	p.wantMembers(everybody, people...)
	for n, s := range p.Sites {
		if got, err := s.State().Unit(u.Number); err != nil || !got.Revoked {
			t.Errorf("site %d: %+v, %v", n, got, err)
		}
	}
}

func TestARestoredSiteGetsABatchOfMembersAgain(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	restore := p.Sites[cousin].Backup()
	people := p.enrolMany(farTownship, 5)
	p.run(time.Minute)
	restore()
	p.run(5 * time.Minute)
	p.wantMembers(everybody, people...)
}

func TestANameThatWaitsInABatchStillFollowsItsTextOverAThinLink(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[township].ConnectByCards(p.Sites[county], textCoder)
	p.Sites[township].Disconnect(p.Sites[county])
	p.run(time.Minute)
	writer := p.enrolMany(farTownship, 20)[7]
	p.run(time.Minute)
	v := &valley{province: p}
	v.wantShown(township, v.write(writer, fusion.Routine, "已到现场"), 15)
	if u, err := p.Sites[township].State().Unit(writer); err != nil || u.Name != "队员"+writer.String() {
		t.Errorf("%+v, %v", u, err)
	}
}
