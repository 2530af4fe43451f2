package apply_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// editGroup changes the group of the first site, at any site.
func (s *site) editGroup(name string, limit int) {
	s.t.Helper()
	g := s.group()
	g.Name, g.TalkLimit = name, limit
	s.do(command.GroupSet, g)
}

func (s *site) group() state.Group { return must[state.Group](s.t)(s.view().Group(10100)) }

func (s *site) requests() []state.GroupRequest {
	return must[[]state.GroupRequest](s.t)(s.view().GroupRequests())
}

func (s *site) answer(r state.GroupRequest, accept bool) {
	s.t.Helper()
	s.do(command.EditAnswer, state.RequestAnswer{Site: r.Site, Group: r.Group, ID: r.ID, Accept: accept, Note: "已核"})
}

func (s *site) overlay() state.EditState {
	o, err := s.view().Overlay(10100)
	if err != nil {
		return ""
	}
	return o.State
}

func TestAnEditOfACopyHoldsHereAndIsARequestThere(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	exchange(a, b)
	b.editGroup("县指挥", 30)
	if b.group().Name != "县指挥" || b.overlay() != state.EditPending {
		t.Fatalf("the edit doesn't apply at its own site: %+v, %s", b.group(), b.overlay())
	}
	b.editGroup("县指挥", 40) // while it is cut off
	exchange(a, b)
	r := a.requests()
	if len(r) != 1 || r[0].State != state.EditPending || r[0].Wanted.TalkLimit != 40 || r[0].Seen.Name != "指挥" || r[0].By != "zhang@2" || a.group().Name != "指挥" {
		t.Fatalf("%+v, group %+v", r, a.group())
	}
	a.refused("request_changed", command.EditAnswer, state.RequestAnswer{Site: 2, Group: 10100, ID: fusion.ID{9}, Accept: true})
	a.answer(r[0], true)
	a.refused("request_answered", command.EditAnswer, state.RequestAnswer{Site: 2, Group: 10100, ID: r[0].ID})
	exchange(a, b)
	if a.group().Name != "县指挥" || b.group().TalkLimit != 40 || b.overlay() != state.EditAccepted {
		t.Fatalf("%+v, %+v, %s", a.group(), b.group(), b.overlay())
	}
	b.do(command.EditEnd, state.OverlayEnd{Group: 10100})
	if b.overlay() != "" || b.group().Name != "县指挥" {
		t.Fatalf("the answered edit should be gone, and its result stay: %s, %+v", b.overlay(), b.group())
	}
}

func TestARefusedEditEndsWithANotice(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	exchange(a, b)
	b.editGroup("县指挥", 30)
	exchange(a, b)
	a.answer(a.requests()[0], false)
	exchange(a, b)
	o := must[state.Overlay](t)(b.view().Overlay(10100))
	if b.group().Name != "指挥" || o.State != state.EditRefused || o.Note != "已核" || o.Answered != "zhang@1" {
		t.Fatalf("%+v, %+v", b.group(), o)
	}
}

func TestTheHomeSiteWinsAndTheEditStaysARequest(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	exchange(a, b)
	b.editGroup("县指挥", 30)
	a.editGroup("省指挥", 50)
	exchange(a, b)
	o := must[state.Overlay](t)(b.view().Overlay(10100))
	if b.group().Name != "省指挥" || o.State != state.EditPending || !o.Overtaken || len(a.requests()) != 1 {
		t.Fatalf("%+v, %+v", b.group(), o)
	}
	b.do(command.EditEnd, state.OverlayEnd{Group: 10100})
	exchange(a, b)
	if a.requests()[0].State != state.EditWithdrawn || b.overlay() != "" || b.group().Name != "省指挥" {
		t.Fatalf("%+v, %+v", a.requests(), b.group())
	}
}

func TestOnlyWhoSharesAGroupMayAskForAChangeOfIt(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	exchange(a, b)
	b.editGroup("县指挥", 30)
	share(a) // the group is no longer shared with site 2
	exchange(a, b)
	if len(a.requests()) != 0 {
		t.Fatalf("%+v", a.requests())
	}
	if _, err := b.view().Group(10100); err == nil || b.overlay() != "" {
		t.Fatal("the group is still there")
	}
}

// exchangeAll exchanges letters between all sites until nobody owes anything.
func exchangeAll(sites ...*site) {
	for range 6 {
		for _, a := range sites {
			for _, b := range sites {
				if a != b {
					b.take(a.number(), a.owed(b.number())...)
				}
			}
		}
	}
}

// deliverSome delivers some of the letters, in any order; they may come again later.
func deliverSome(rt *rapid.T, from, to *site) {
	letters := from.owed(to.number())
	if len(letters) == 0 {
		return
	}
	index := make([]int, len(letters))
	for i := range index {
		index[i] = i
	}
	index = rapid.Permutation(index).Draw(rt, "order")
	var out [][]byte
	for _, i := range index[:rapid.IntRange(0, min(len(index), 100)).Draw(rt, "letters")] {
		out = append(out, letters[i])
	}
	to.take(from.number(), out...)
}

func TestEditsOnAllSidesConverge(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		sites := []*site{federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)}
		a := sites[0]
		share(a, 2, 3)
		exchangeAll(sites...)
		pick := func(name string) *site { return sites[rapid.IntRange(0, 2).Draw(rt, name)] }
		for i := range rapid.IntRange(1, 40).Draw(rt, "steps") {
			s := pick("at")
			switch rapid.IntRange(0, 5).Draw(rt, "what") {
			case 0, 1:
				s.editGroup(fmt.Sprint("组", s.number(), "/", i), rapid.IntRange(0, 9).Draw(rt, "limit"))
			case 2:
				for _, r := range a.requests() {
					if r.State == state.EditPending {
						a.answer(r, rapid.Bool().Draw(rt, "accept"))
						break
					}
				}
			case 3:
				if s != a && s.overlay() != "" {
					s.do(command.EditEnd, state.OverlayEnd{Group: 10100})
				}
			default:
				if to := pick("to"); to != s {
					deliverSome(rt, s, to)
				}
			}
		}
		exchangeAll(sites...)
		for _, r := range a.requests() {
			if r.State == state.EditPending {
				a.answer(r, rapid.Bool().Draw(rt, "last"))
			}
		}
		exchangeAll(sites...)
		want := a.group()
		want.Revision = 0
		for _, s := range sites[1:] {
			got := s.group()
			got.Revision = 0
			if got != want || s.overlay() == state.EditPending {
				rt.Fatalf("site %d has %+v (%s), its home %+v", s.number(), got, s.overlay(), want)
			}
			if n := must[int](t)(s.view().Blocked(1)); n != 0 {
				rt.Fatalf("%d ops wait at site %d", n, s.number())
			}
		}
		if slices.ContainsFunc(a.requests(), func(r state.GroupRequest) bool { return r.State == state.EditPending }) {
			rt.Fatalf("%+v", a.requests())
		}
	})
}
