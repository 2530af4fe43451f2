package apply_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// try applies a person's command, which the site may refuse.
func (s *site) try(typ command.Type, payload any) fusion.ID {
	cmd := s.command(typ, payload)
	if s.apply(cmd).Err() != nil {
		return fusion.ID{}
	}
	return cmd.ID
}

// sharedState describes a site's view of the objects that all three share, in a form that is the same at each.
func (s *site) sharedState(all []*site) map[string]string {
	out := make(map[string]string)
	v, self := s.view(), s.number()
	qualified := func(name string) string {
		if name == "" || strings.Contains(name, "@") {
			return name
		}
		return fmt.Sprint(name, "@", self)
	}
	g := s.group()
	g.Revision = 0
	out["group"], out["members"] = fmt.Sprintf("%+v", g), s.members()
	for _, m := range must[[]state.Message](s.t)(v.Messages(state.MessageFilter{Limit: state.MaxLimit})) {
		out["message "+m.ID.String()] = fmt.Sprint(m.From, m.To, m.Text, m.Precedence, m.HLC, m.At, qualified(m.By))
	}
	for _, a := range must[[]state.Alert](s.t)(v.Alerts(state.AlertFilter{Limit: state.MaxLimit})) {
		out["alert "+a.ID.String()] = fmt.Sprint(a.Unit, a.Group, a.Text, a.Raised, a.State, a.AckedAt, qualified(a.AckedBy), a.ClearedAt, qualified(a.ClearedBy))
	}
	for _, o := range all {
		n := o.number()
		u := must[state.Unit](s.t)(v.Unit(fusion.NewNumber(n, 1)))
		out[fmt.Sprint("unit ", n)] = fmt.Sprint(u.Name, u.Kind, u.Org, u.Revoked)
		if n == self {
			out[fmt.Sprint("place ", n)] = must[state.SitePlace](s.t)(v.Place()).Code
		} else {
			out[fmt.Sprint("place ", n)] = must[state.Peer](s.t)(v.Peer(n)).Code
		}
	}
	return out
}

// actAtRandom applies one random action of a person at a site.
func (s *site) actAtRandom(rt *rapid.T, i int, home *site) {
	own := fusion.NewNumber(s.number(), 1)
	switch rapid.IntRange(0, 9).Draw(rt, "act") {
	case 0:
		s.editGroup(fmt.Sprint("组", s.number(), "/", i), i%10)
	case 1:
		for _, r := range home.requests() {
			if r.State == state.EditPending {
				home.answer(r, rapid.Bool().Draw(rt, "accept"))
				break
			}
		}
	case 2:
		s.try(command.MemberDelete, state.Member{Group: 10100, Unit: fusion.NewNumber(fusion.Site(i%3+1), 1)})
	case 3:
		s.do(command.MemberSet, state.Member{Group: 10100, Unit: own, Talk: true, Priority: uint8(i % 4)})
	case 4, 5:
		s.do(command.MessagePost, state.Message{From: own, To: []fusion.Number{10100}, Text: fmt.Sprint("第", i), Precedence: fusion.Precedence(i % 5)})
	case 6:
		s.do(command.AlertRaise, state.Alert{Unit: own, Group: 10100, Text: fmt.Sprint("告警", i)})
	case 7:
		for _, a := range must[[]state.Alert](s.t)(s.view().OpenAlerts()) {
			s.do(rapid.SampledFrom([]command.Type{command.AlertAck, command.AlertClear}).Draw(rt, "deed"), state.AlertChange{ID: a.ID})
		}
	case 8:
		u := must[state.Unit](s.t)(s.view().Unit(own))
		u.Name = fmt.Sprint("终端", i)
		s.do(command.UnitSet, u)
	case 9:
		for _, m := range must[[]state.Message](s.t)(s.view().Messages(state.MessageFilter{Limit: 3})) {
			s.try(command.ReceiptAdd, state.ReceiptChange{Message: m.ID, Recipient: own, State: rapid.SampledFrom([]state.ReceiptState{state.Delivered, state.Read}).Draw(rt, "receipt")})
		}
		s.do(command.SitePlaceSet, state.SitePlace{Code: rapid.SampledFrom([]string{"510000", "510100", "510181"}).Draw(rt, "code")})
	}
}

// Links between three sites fail and return, while people at each make every change that crosses between
// sites. Letters arrive in any order and repeatedly. Once all sites are connected again, they know the same.
func TestThreeSitesKnowTheSameHoweverTheyWereParted(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		sites := []*site{federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)}
		home := sites[0]
		share(home, 2, 3)
		exchangeAll(sites...)
		for _, s := range sites {
			s.do(command.MemberSet, state.Member{Group: 10100, Unit: fusion.NewNumber(s.number(), 1), Talk: true})
		}
		exchangeAll(sites...)
		// Whether the link between two sites is cut, by the index of the third site.
		parted := make(map[int]bool)
		for i := range rapid.IntRange(1, 40).Draw(rt, "steps") {
			s := rapid.IntRange(0, 2).Draw(rt, "at")
			switch rapid.IntRange(0, 4).Draw(rt, "what") {
			case 0, 1:
				sites[s].actAtRandom(rt, i, home)
			case 2:
				parted[s] = rapid.Bool().Draw(rt, "parted")
			default:
				if to := (s + rapid.IntRange(1, 2).Draw(rt, "to")) % 3; !parted[3-s-to] {
					deliverSome(rt, sites[s], sites[to])
				}
			}
		}
		exchangeAll(sites...)
		for _, r := range home.requests() {
			if r.State == state.EditPending {
				home.answer(r, rapid.Bool().Draw(rt, "last"))
			}
		}
		exchangeAll(sites...)
		want := home.sharedState(sites)
		for _, s := range sites {
			got := s.sharedState(sites)
			for k := range maps.Keys(got) {
				if _, there := want[k]; !there {
					rt.Fatalf("site %d knows of %s, its home does not", s.number(), k)
				}
			}
			for _, k := range slices.Sorted(maps.Keys(want)) {
				if got[k] != want[k] {
					rt.Fatalf("%s is %q at site %d, and %q at site 1", k, got[k], s.number(), want[k])
				}
			}
			s.receiptsAgree(rt, sites)
		}
	})
}

// receiptsAgree checks that the sender of each message knows its state at the site's own unit.
func (s *site) receiptsAgree(rt *rapid.T, sites []*site) {
	own := fusion.NewNumber(s.number(), 1)
	for _, m := range must[[]state.Message](s.t)(s.view().Messages(state.MessageFilter{Limit: state.MaxLimit})) {
		r, err := s.view().Receipt(m.ID, own)
		if err != nil || r.State < state.Delivered {
			continue
		}
		if atSender, err := sites[m.From.Site()-1].view().Receipt(m.ID, own); err != nil || atSender.State != r.State {
			rt.Fatalf("message %s is %v with %s, and its sender is told %v, %v", m.ID, r.State, own, atSender.State, err)
		}
	}
}
