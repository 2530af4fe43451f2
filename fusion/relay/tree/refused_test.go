package tree_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (p *province) wantCarriage(from fusion.Site, id fusion.ID, want state.CarriageState) {
	p.t.Helper()
	if c, err := p.Sites[from].State().Carriages(id); err != nil || len(c) != 1 || c[0].State != want {
		p.t.Errorf("%+v, want %s: %v", c, want, err)
	}
}

func TestTheAuthorLearnsThatItsRecipientIsGone(t *testing.T) {
	for _, from := range firstIfShort(county, centre) {
		p := newProvince(t, 2, 2, 2)
		person := p.enrol(everybody, township, 101)
		p.run(10 * time.Second)
		p.Sites[township].Isolate()
		p.Sites[township].Do(command.UnitDelete, state.NumberKey{Number: person})
		id := p.Sites[from].Do(command.MessagePost, state.Message{From: fusion.NewNumber(from, 1),
			To: []fusion.Number{person}, Text: "转移"})
		p.Sites[township].Connect(p.Sites[county])
		p.run(5 * time.Minute)
		p.wantCarriage(from, id, state.RefusedThere)
	}
}

func TestTheAuthorLearnsThatItsGroupHasEndedOnTheWay(t *testing.T) {
	for _, from := range []fusion.Site{centre, city} {
		p := newProvince(t, 1)
		p.Sites[city].Isolate()
		id := p.Sites[from].Do(command.MessagePost, state.Message{From: fusion.NewNumber(from, 1),
			To: []fusion.Number{everybody}, Text: "收队", Precedence: fusion.Routine})
		p.run(time.Second)
		p.Sites[centre].Do(command.GroupShare, state.GroupSharing{Group: everybody})
		p.Sites[city].Connect(p.Sites[centre])
		p.run(5 * time.Minute)
		p.wantEverywhere(id, centre+city-from)
		p.wantCarriage(from, id, state.RefusedThere)
	}
}

func TestTheDutyRoomGetsACallForHelpWhoseGroupHasEnded(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	const desk fusion.Number = 10901
	p.Sites[centre].Do(command.PositionSet, state.Position{Number: desk, Name: "值班席"})
	p.Sites[township].Isolate()
	id := p.flash(township)
	p.Sites[centre].Do(command.GroupDelete, state.NumberKey{Number: everybody})
	p.run(time.Minute)
	p.Sites[township].Connect(p.Sites[county])
	p.run(time.Minute)
	if m, err := p.Sites[centre].State().Message(id); m.Plea == nil || !slices.Equal(m.To, []fusion.Number{desk}) {
		t.Errorf("%+v, %v", m, err)
	}
	carried, _ := p.Sites[township].State().Carriages(id)
	carried = slices.DeleteFunc(carried, func(c state.Carriage) bool { return c.State == state.RefusedThere })
	if len(carried) != 1 || carried[0].Site != centre || carried[0].State != state.Arrived {
		t.Errorf("all but the centre should have refused it: %+v", carried)
	}
}

func TestAMemberWhoseSiteLacksTheGroupIsWrittenToByNumber(t *testing.T) {
	p := newProvince(t, 1)
	person, top := p.enrol(everybody, city, 101), p.Sites[centre]
	p.run(10 * time.Second)
	const unshared fusion.Number = 10101
	top.Do(command.GroupSet, state.Group{Number: unshared, Name: "抢险", Kind: state.TalkGroup})
	top.Do(command.MemberSet, state.Member{Group: unshared, Unit: person})
	for group, want := range map[fusion.Number][]fusion.Number{unshared: {person}, everybody: nil} {
		if got, err := top.State().LeftOut(group); !slices.Equal(got, want) {
			t.Errorf("group %s: %v, %v", group, got, err)
		}
	}
}

func TestASiteThatHasLostItsShareIsRefusedByAll(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[township].Isolate()
	p.Sites[centre].Do(command.GroupShare, state.GroupSharing{Group: everybody, Below: []fusion.Site{otherCity}})
	p.run(time.Minute)
	id := p.flash(township)
	p.Sites[township].Connect(p.Sites[county])
	p.run(time.Minute)
	carried, _ := p.Sites[township].State().Carriages(id)
	if len(carried) == 0 || slices.ContainsFunc(carried, func(c state.Carriage) bool { return c.State != state.RefusedThere }) {
		t.Errorf("%+v", carried)
	}
}
