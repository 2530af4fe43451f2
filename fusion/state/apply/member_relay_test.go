package apply_test

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *site) members() string {
	return fmt.Sprint(must[[]state.Member](s.t)(s.view().Members(10100)))
}

func (s *site) member(unit fusion.Number) (state.Member, bool) {
	m, err := s.view().Member(10100, unit)
	return m, err == nil
}

func TestMembersFromBeforeTheGroupWasSharedAndUnitsOfAllSitesAreMembersEverywhere(t *testing.T) {
	a, b, c := federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)
	a.do(command.MemberSet, state.Member{Group: 10100, Unit: 10001, Talk: true})
	share(a, 2)
	exchangeAll(a, b, c)
	b.do(command.MemberSet, state.Member{Group: 10100, Unit: 20001, Talk: true, Priority: 5})
	exchangeAll(a, b, c)
	share(a, 2, 3) // the third site joins later, and learns of all members
	exchangeAll(a, b, c)
	c.do(command.MemberSet, state.Member{Group: 10100, Unit: 30002})
	exchangeAll(a, b, c)
	for _, s := range []*site{a, b, c} {
		for _, u := range []fusion.Number{10001, 20001, 30002} {
			if _, ok := s.member(u); !ok {
				t.Errorf("unit %s is no member at site %d: %s", u, s.number(), s.members())
			}
		}
	}
	c.do(command.MemberDelete, state.Member{Group: 10100, Unit: 20001})
	exchangeAll(a, b, c)
	if _, ok := b.member(20001); ok || a.members() != b.members() || b.members() != c.members() {
		t.Fatalf("%s\n%s\n%s", a.members(), b.members(), c.members())
	}
	share(a, 3) // site 2 leaves: its units are no longer members
	exchangeAll(a, b, c)
	if _, err := b.view().Group(10100); err == nil {
		t.Fatal("the group is still there")
	}
	if a.members() != c.members() {
		t.Fatalf("%s\n%s", a.members(), c.members())
	}
}

func TestAddWinsOverARemovalThatDidNotSeeIt(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	a.do(command.MemberSet, state.Member{Group: 10100, Unit: 10001, Talk: true})
	exchange(a, b)
	a.do(command.MemberDelete, state.Member{Group: 10100, Unit: 10001})
	// While they are cut off.
	b.do(command.MemberSet, state.Member{Group: 10100, Unit: 10001, Talk: false, Priority: 3})
	exchange(a, b)
	for _, s := range []*site{a, b} {
		if m, ok := s.member(10001); !ok || m.Priority != 3 {
			t.Fatalf("site %d: %s", s.number(), s.members())
		}
	}
	b.do(command.MemberDelete, state.Member{Group: 10100, Unit: 10001})
	exchange(a, b)
	if _, ok := a.member(10001); ok {
		t.Fatalf("a removal that saw all additions had no effect: %s", a.members())
	}
}

func TestMembersOfAllSitesConverge(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		sites := []*site{federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)}
		a := sites[0]
		share(a, 2)
		exchangeAll(sites...)
		pick := func(name string) *site { return sites[rapid.IntRange(0, 2).Draw(rt, name)] }
		for range rapid.IntRange(1, 60).Draw(rt, "steps") {
			s := pick("at")
			unit := fusion.NewNumber(pick("unit").number(), uint16(rapid.IntRange(1, 2).Draw(rt, "local")))
			_, groupErr := s.view().Group(10100)
			_, unitErr := s.view().Unit(unit)
			switch what := rapid.IntRange(0, 7).Draw(rt, "what"); {
			case what < 2 && groupErr == nil && unitErr == nil:
				s.do(command.MemberSet, state.Member{Group: 10100, Unit: unit, Talk: rapid.Bool().Draw(rt, "talk"), Priority: uint8(rapid.IntRange(0, 3).Draw(rt, "priority"))})
			case what == 2:
				if _, ok := s.member(unit); ok {
					s.do(command.MemberDelete, state.Member{Group: 10100, Unit: unit})
				}
			case what == 3:
				share(a, rapid.SampledFrom([][]fusion.Site{{2}, {3}, {2, 3}, {2, 3}}).Draw(rt, "with")...)
			default:
				if to := pick("to"); to != s {
					deliverSome(rt, s, to)
				}
			}
		}
		share(a, 2, 3)
		exchangeAll(sites...)
		for _, s := range sites[1:] {
			if s.members() != a.members() {
				rt.Fatalf("site %d has %s, its home %s", s.number(), s.members(), a.members())
			}
			if n := must[int](t)(s.view().Blocked(1)); n != 0 {
				rt.Fatalf("%d ops wait at site %d", n, s.number())
			}
		}
	})
}
