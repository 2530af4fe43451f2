package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

const oneHour, oneDay = 3600_000, 24 * 3600_000 // ms

// after lets some ms pass at a site, and ends what is over by then.
func (s *site) after(ms int64) {
	s.now += ms
	s.tidy(0)
}

// jump sets a site's clock ahead, and ends what is over by then.
func (s *site) jump(ms int64) {
	s.jumps = append(s.jumps, clock.Jump{From: s.now, By: ms})
	s.after(ms)
}

func (s *site) hasExpired(id fusion.ID) bool {
	return must[state.Message](s.t)(s.view().Message(id)).Expired
}

func flashFor(lifetime int) state.Message {
	return state.Message{From: 10001, To: []fusion.Number{10100}, Text: "立即转移", Precedence: fusion.Flash,
		Lifetime: lifetime}
}

func TestALifetimeCountsFromTheArrivalIfTheWritersClockIsSlow(t *testing.T) {
	county, town := countyAndTownship(t)
	town.after(14 * oneDay)
	id := county.do(command.MessagePost, flashFor(3600))
	exchange(county, town)
	if town.after(oneHour - 60_000); town.hasExpired(id) {
		t.Error("it has expired within its hour")
	}
	if town.after(120_000); !town.hasExpired(id) {
		t.Error("it outlives its hour")
	}
}

func TestASitesOwnWrongYearEndsNothing(t *testing.T) {
	county, town := countyAndTownship(t)
	const group = 10150
	county.do(command.GroupSet, state.Group{Number: group, Name: "转移", Kind: state.TemporaryGroup,
		Ends: state.Millis(county.now + 2*oneHour)})
	id := county.do(command.MessagePost, flashFor(3600))
	county.jump(365 * oneDay)
	county.after(oneHour - 60_000)
	exchange(county, town)
	_, sent := town.view().Message(id)
	if _, kept := county.view().Group(group); sent != nil || kept != nil || county.hasExpired(id) {
		t.Errorf("the letter: %v; the group: %v; the message has expired: %t", sent, kept, county.hasExpired(id))
	}
	county.after(oneHour + 120_000)
	if _, err := county.view().Group(group); err == nil || !county.hasExpired(id) {
		t.Error("the group or the message outlives its time")
	}
}

func TestASiteOnTheWayKeepsALetterOverAJumpOfItsClock(t *testing.T) {
	city := federated(t, 3, 1, 2)
	o := op.Op{Type: op.MessageSent, Precedence: uint8(fusion.Flash), At: city.now, Lifetime: 3600}
	letter := rawLetter(t, 1, 2, 1, o, map[int]any{1: 10001, 3: []int{20001}, 4: "立即转移"})
	city.do(command.RelayTake, state.RelayTaking{From: 1, Letters: []state.RelayLetter{{Dest: 2, Data: letter}}})
	ends := city.now + oneHour
	city.jump(3 * oneDay)
	if list := must[[]ledger.Transit](t)(city.view().Transits(2, 10)); len(list) != 1 || list[0].Ends != ends+3*oneDay {
		t.Errorf("at %d it forwards %+v", city.now, list)
	}
}

func TestATerminalAndItsHomeCountALifetimeEachOnItsOwnClock(t *testing.T) {
	home, terminal := withTerminal(t)
	terminal.after(14 * oneDay)
	m := flashFor(3600)
	m.From = 10002
	down := home.do(command.MessagePost, m)
	exchange(home, terminal)
	if terminal.after(60_000); terminal.hasExpired(down) {
		t.Error("the home site's message has expired on arrival")
	}
	home.after(28 * oneDay)
	m.From = fieldUnit
	up := terminal.do(command.MessagePost, m)
	exchange(home, terminal)
	if home.after(60_000); home.hasExpired(up) {
		t.Error("the terminal's message has expired on arrival")
	}
}

func TestASiteOnTheWayCountsALifetimeOnItsOwnClock(t *testing.T) {
	city := federated(t, 3, 1, 2)
	o := op.Op{Type: op.MessageSent, Precedence: uint8(fusion.Flash), At: city.now - 14*oneDay, Lifetime: 3600}
	letter := rawLetter(t, 1, 2, 1, o, map[int]any{1: 10001, 3: []int{20001}, 4: "立即转移"})
	city.do(command.RelayTake, state.RelayTaking{From: 1, Letters: []state.RelayLetter{{Dest: 2, Data: letter}}})
	if list := must[[]ledger.Transit](t)(city.view().Transits(2, 10)); len(list) != 1 || list[0].Ends != city.now+oneHour {
		t.Errorf("at %d it forwards %+v", city.now, list)
	}
}

func TestRetentionKeepsAMessageThatHasJustComeWhateverItsDate(t *testing.T) {
	county, town := countyAndTownship(t)
	town.after(4000 * oneDay)
	id := county.do(command.MessagePost, flashFor(0))
	exchange(county, town)
	town.tidy(state.Millis(town.now - 30*oneDay))
	if _, err := town.view().Message(id); err != nil {
		t.Fatal(err)
	}
	town.tidy(state.Millis(town.now + 1))
	if _, err := town.view().Message(id); err == nil {
		t.Error("retention never deletes it")
	}
}

func TestUrgentThingsOutlastALongCut(t *testing.T) {
	county, town := countyAndTownship(t)
	order := county.giveOrder()
	exchange(county, town)
	flash, long := county.do(command.MessagePost, flashFor(0)), county.do(command.MessagePost, flashFor(90*24*3600))
	sos := county.do(command.AlertRaise, state.Alert{Unit: 10002, Group: 10100})
	county.callOff(order.ID)
	county.after(40 * oneDay)
	town.after(40 * oneDay)
	exchange(county, town)
	if town.after(oneDay); town.hasExpired(flash) || town.hasExpired(long) {
		t.Error("a flash message has expired")
	}
	if _, err := town.view().Alert(sos); err != nil {
		t.Errorf("the call for help: %v", err)
	}
	if r := town.order(order.ID); r.Stands(state.Millis(town.now)) {
		t.Errorf("the order stands after its call-off: %+v", r)
	}
}

// Release 0.4 refuses a flash message that is to live longer than 72 hours.
func TestASiteAtAnEarlierVersionTakesFlashMessagesOfAnyLifetime(t *testing.T) {
	county, town := federated(t, 1, 2), federatedAt(t, state.PreviousVersion, 2, 1)
	share(county, 2)
	for _, lifetime := range []int{0, 90 * 24 * 3600} {
		id := county.do(command.MessagePost, flashFor(lifetime))
		exchange(county, town)
		if m := must[state.Message](t)(town.view().Message(id)); m.Lifetime != 72*3600 || m.Came != 0 {
			t.Errorf("%+v", m)
		}
	}
}

func TestAnOrderOfASiteWithASlowClockCountsFromItsArrival(t *testing.T) {
	county, town := countyAndTownship(t)
	town.after(14 * oneDay)
	before := state.Millis(town.now)
	order := county.giveOrder()
	exchange(county, town)
	r := town.order(order.ID)
	town.do(command.RollCallSet, r.AsPayload())
	if r = town.order(order.ID); r.HereSince() < before {
		t.Errorf("its calling began %d ms before it came", before-r.HereSince())
	}
}

func TestATemporaryGroupOfASiteWithASlowClockLastsItsTime(t *testing.T) {
	county, town := countyAndTownship(t)
	town.after(14 * oneDay)
	const group = 19001
	county.do(command.GroupSet, state.Group{Number: group, Name: "抢险", Kind: state.TemporaryGroup,
		Ends: state.Millis(county.now + oneHour)})
	county.do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2}})
	exchange(county, town)
	town.after(oneHour - 60_000)
	if _, err := town.view().Group(group); err != nil {
		t.Fatal(err)
	}
	town.after(120_000)
	if _, err := town.view().Group(group); err == nil {
		t.Error("it outlives its hour")
	}
}

func TestAJumpOfTheClockEndsNothingThatWasGivenForATime(t *testing.T) {
	s := sampleSite(t)
	in := func(ms int64) state.Millis { return state.Millis(s.now + ms) }
	s.invite(1, state.PhoneInvitation{User: "zhang", Uses: 2, Lasts: 100 * oneDay})
	phone := s.do(command.PhoneEnrol, enrolling(1, 1, "手机"))
	s.do(command.ProgramKeyAdd, state.ProgramKey{Name: "k", User: "zhang", Hash: secretHash(2), Expires: in(oneHour)})
	s.do(command.SituationLinkAdd, state.SituationLink{Name: "大屏", Hash: secretHash(3), Expires: in(oneHour)})
	s.do(command.TokenAdd, state.JoinToken{Hash: token(1), Expires: in(oneHour)})
	invited := s.do(command.PartnerAdd,
		state.Partner{Name: "部队", Kind: state.PartnerSite, Salt: secretHash(4), Hash: secretHash(5)})
	share := s.do(command.DisclosureAsk, state.Disclosure{DisclosureScope: state.DisclosureScope{Partner: invited,
		Kinds: []state.DisclosedKind{state.DisclosedWarnings}, Until: in(oneHour)}})
	s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "演练", Lasts: 3600})
	wantLeft := func(want bool) {
		t.Helper()
		v := s.view()
		for name, end := range map[string]state.Millis{
			"invitation": must[state.PhoneInvitation](t)(v.PhoneInvitation(secretHash(1))).Ends,
			"key":        must[state.ProgramKey](t)(v.ProgramKey(secretHash(2))).Expires,
			"link":       must[[]state.SituationLink](t)(v.SituationLinks())[0].Expires,
			"share":      must[state.Disclosure](t)(v.Disclosure(share)).Until,
			"exercise":   must[state.Exercise](t)(v.PresentExercise()).Until,
		} {
			if left := end - in(0); (left > 0) != want || max(left, -left) > oneHour {
				t.Errorf("the %s has %d ms left", name, left)
			}
		}
	}

	s.jump(366 * oneDay)
	wantLeft(true)
	s.do(command.PhoneEnrol, enrolling(1, 2, "平板"))
	s.do(command.TokenUse, state.TokenUse{Hash: token(1), Node: "b", Address: "10.0.0.2:7000"})
	s.do(command.PartnerBind, state.PartnerBinding{Partner: invited, KeyHash: secretHash(6), Site: "部队"})
	s.do(command.DisclosureApprove, state.DisclosureApproval{ID: share})
	s.do(command.TokenAdd, state.JoinToken{Hash: token(2), Expires: in(oneHour)})

	s.after(oneHour)
	wantLeft(false)
	s.refused("token_expired", command.TokenUse, state.TokenUse{Hash: token(2), Node: "c", Address: "10.0.0.3:7000"})
	for _, want := range []bool{true, false} {
		s.after(60 * oneDay)
		if p := must[state.EnrolledPhone](t)(s.view().EnrolledPhone(phone)); (p.Ended(in(0)) == 0) != want {
			t.Errorf("at %d the phone is %+v", s.now, p)
		}
	}
}

func TestAPartnersOrderStandsAtEachSiteUntilSomebodyCallsItOff(t *testing.T) {
	for _, by := range []string{"partner", "county", "township"} {
		county, town := countyAndTownship(t)
		id := county.do(command.PartnerAdd,
			state.Partner{Name: "部队", Kind: state.PartnerSite, Salt: secretHash(4), Hash: secretHash(5)})
		m := flashFor(0)
		m.From = must[state.Partner](t)(county.view().Partner(id)).Unit
		m.Order, m.Text = fusion.ID{8}, "连长：【撤离令：立即撤离】上山"
		county.doAs(m.Order, command.MessagePost, m)
		exchange(county, town)
		county.after(40 * oneDay)
		town.after(40 * oneDay)
		lists := town.listIDs(town.view().StandingOrders(state.Millis(town.now)))
		if !county.isUnderOrder(10002) || !town.isUnderOrder(20001) || len(lists) != 1 {
			t.Fatalf("the order has lapsed; the township's desk sees %d", len(lists))
		}
		switch by {
		case "partner":
			m.Order, m.CallsOff, m.Text = fusion.ID{}, m.Order, "已解除"
			county.doAs(state.PartnersCallOffID(m.CallsOff), command.MessagePost, m)
		case "county":
			county.callOff(lists[0])
		default:
			town.callOff(lists[0])
		}
		exchange(county, town)
		if county.isUnderOrder(10002) != (by == "township") || town.isUnderOrder(20001) {
			t.Errorf("called off by the %s, it stands at the county: %t, at the township: %t", by,
				county.isUnderOrder(10002), town.isUnderOrder(20001))
		}
		if told := town.callOffsTo(10100); len(told) != 1 || told[0].CallsOff != (fusion.ID{8}) {
			t.Errorf("called off by the %s, the township is told %+v", by, told)
		}
	}
}
