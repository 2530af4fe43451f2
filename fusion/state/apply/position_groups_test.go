package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAPositionKeepsTheGroupsThatStillExist(t *testing.T) {
	s := sampleSite(t)
	s.do(command.GroupSet, state.Group{Number: 10190, Name: "北堤", Kind: state.TalkGroup, Precedence: fusion.Routine})
	s.do(command.PositionSet, state.Position{Number: 10900, Name: "指挥席"})
	set := func(groups ...fusion.Number) state.PositionGroups {
		return state.PositionGroups{Position: 10900, Groups: groups}
	}
	s.refused("group_twice", command.PositionGroups, set(10190, 10190))
	s.refused("group_unknown", command.PositionGroups, set(10199))
	s.refused("too_many_groups", command.PositionGroups, set(make([]fusion.Number, state.MostPositionGroups+1)...))
	s.refused("position_unknown", command.PositionGroups, state.PositionGroups{Position: 10901})
	s.do(command.PositionGroups, set(10190, 10100))
	groups := func() []fusion.Number { return must[state.PositionGroups](t)(s.view().PositionGroups(10900)).Groups }
	if got := groups(); !slices.Equal(got, []fusion.Number{10190, 10100}) {
		t.Errorf("%v", got)
	}
	s.do(command.GroupDelete, state.NumberKey{Number: 10190})
	if got := groups(); !slices.Equal(got, []fusion.Number{10100}) {
		t.Errorf("with a group deleted: %v", got)
	}
	s.do(command.GroupSet, state.Group{Number: 10190, Name: "南堤", Kind: state.TalkGroup, Precedence: fusion.Routine})
	if got := groups(); !slices.Equal(got, []fusion.Number{10100}) {
		t.Errorf("with another group of that number: %v", got)
	}
	s.do(command.PositionDelete, state.NumberKey{Number: 10900})
	s.do(command.PositionSet, state.Position{Number: 10900, Name: "指挥席"})
	if got := groups(); len(got) > 0 {
		t.Errorf("a new position of the same number has %v", got)
	}
}
