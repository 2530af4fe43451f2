package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// townCountyAndCopy returns a township, its county, and a copy of the county that the township hasn't heard
// yet.
func townCountyAndCopy(t *testing.T) (town, county, clone *site) {
	town, county = federated(t, 1, 2), federated(t, 2, 1)
	share(town, 2)
	exchange(town, county)
	return town, county, county.backup().restored(county.now)
}

func (s *site) incarnation() uint64 { return must[state.Site](s.t)(s.view().Site()).Incarnation }

func (s *site) lineage(of fusion.Site) state.Lineage {
	return must[state.Lineage](s.t)(s.view().Lineage(of))
}

func (s *site) hears(other *site, alsoFollowed bool) {
	s.do(command.PeerHeard, state.IncarnationHearing{Site: other.number(), Incarnation: other.incarnation(), AlsoFollowed: alsoFollowed})
}

// callsForHelp writes a message and raises an alert. It returns a check that another site has both.
func (s *site) callsForHelp() (wantArrived func(at *site)) {
	message := s.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "决堤", Precedence: fusion.Flash})
	alert := s.do(command.AlertRaise, state.Alert{Unit: 10001, Group: 10100, Text: "救命"})
	return func(at *site) {
		s.t.Helper()
		must[state.Message](s.t)(at.view().Message(message))
		must[state.Alert](s.t)(at.view().Alert(alert))
		for _, st := range must[[]ledger.Stream](s.t)(s.view().Streams(at.number())) {
			if st.Count != 0 || len(st.Voids) != 0 {
				s.t.Errorf("still owed: %+v", st)
			}
		}
	}
}

func wantAlarms(t *testing.T, town, county *site, n int) {
	t.Helper()
	contested, reports := must[[]fusion.Site](t)(town.view().Contested()), must[[]state.RivalReport](t)(county.view().RivalReports())
	if len(contested) != n || len(reports) != n {
		t.Errorf("alarms at the township %v and at the county %v, want %d each", contested, reports, n)
	}
}

func TestWhatOnlyACopyAcknowledgedReachesTheLivingSiteByLettersAlone(t *testing.T) {
	town, county, clone := townCountyAndCopy(t)
	wantArrived := town.callsForHelp()
	exchange(town, clone)
	wantArrived(clone)
	exchange(town, county)
	wantArrived(county)
	wantAlarms(t, town, county, 1)
}

func TestTheAcknowledgementOfARivalDoesNotCount(t *testing.T) {
	town, county, clone := townCountyAndCopy(t)
	town.hears(clone, true)
	wantArrived := town.callsForHelp()
	exchange(town, clone)
	exchange(town, county)
	wantArrived(county)
	wantAlarms(t, town, county, 1)

	// Only the followed incarnation may decide which one is real.
	clone.do(command.PeerFollow, state.IncarnationChoice{Site: 2, Incarnation: clone.incarnation()})
	exchange(town, clone)
	if town.lineage(2).Followed != county.incarnation() {
		t.Fatal("the copy has chosen itself")
	}
	county.do(command.PeerFollow, state.IncarnationChoice{Site: 2, Incarnation: county.incarnation()})
	exchange(town, county)
	wantAlarms(t, town, county, 0)
	if got := town.lineage(2).Judge(clone.incarnation(), false, 0); got != state.Refuse {
		t.Errorf("verdict on the dismissed copy: %d", got)
	}
}

func TestTheChosenCopyGetsWhatOnlyTheEarlierIncarnationHad(t *testing.T) {
	town, county, clone := townCountyAndCopy(t)
	town.hears(clone, true)
	wantArrived := town.callsForHelp()
	exchange(town, county)
	town.do(command.PeerFollow, state.IncarnationChoice{Site: 2, Incarnation: clone.incarnation()})
	exchange(town, clone)
	wantArrived(clone)
	wantAlarms(t, town, clone, 0)
}

func TestALateAcknowledgementOfALostSiteRaisesNoAlarm(t *testing.T) {
	town, county, restored := townCountyAndCopy(t)
	wantArrived := town.callsForHelp()
	county.take(1, town.owed(2)...)
	late := county.owed(1)
	exchange(town, restored)
	town.take(2, late...)
	_, content, _ := op.Read(late[len(late)-1])
	if must[bool](t)(town.view().AckIsNews(content.(*op.Ack))) {
		t.Error("the relay would propose the late acknowledgement again and again")
	}
	exchange(town, restored)
	wantArrived(restored)
	wantAlarms(t, town, restored, 0)
}

func TestASecondRestoreOfOneBackupGetsWhatTheFirstAcknowledged(t *testing.T) {
	town, county, first := townCountyAndCopy(t)
	wantArrived := town.callsForHelp()
	exchange(town, first)
	second, before := county.backup(), county.incarnation()
	second.do(command.SiteRecover, state.Recovery{Incarnation: state.NextIncarnation(before, 8), Before: before,
		Kind: state.Restored, Node: "node-1"})
	exchange(town, second)
	wantArrived(second)
	wantAlarms(t, town, second, 0)
}

func TestTheLivingSiteDefinesItsGroupsAgainAfterACopyDid(t *testing.T) {
	town, county, clone := townCountyAndCopy(t)
	rename := func(s *site, name string) {
		g := must[state.Group](t)(s.view().Group(20100))
		g.Name = name
		s.do(command.GroupSet, g)
		exchange(town, s)
	}
	share(clone, 1)
	for range 5 {
		rename(clone, "副本")
	}
	town.hears(county, true)
	share(county, 1)
	rename(county, "真的")
	rename(clone, "又是副本")
	if g := must[state.Group](t)(town.view().Group(20100)); g.Name != "真的" {
		t.Errorf("the group is called %s", g.Name)
	}
}

func TestVerdictsOnIncarnations(t *testing.T) {
	const day = 24 * 3600 * 1000
	earlier, followed := state.NextIncarnation(0, 1), state.NextIncarnation(1<<32, 2)
	l := state.Lineage{Followed: followed, Since: day}
	l.Others = []state.OtherIncarnation{{Incarnation: earlier, Standing: state.Replaced}}
	for name, x := range map[string]struct {
		incarnation  uint64
		alsoFollowed bool
		now          state.Millis
		want         state.Verdict
	}{
		"a restore after a loss":                {state.NextIncarnation(followed, 3), false, 0, state.ChangeOver},
		"a restore of an older backup":          {state.NextIncarnation(0, 3), false, 0, state.ChangeOver},
		"a copy beside the living site":         {state.NextIncarnation(followed, 0xFFFFFFFF), true, 0, state.Contest},
		"a recovery beside its abandoned nodes": {state.RecoveredIncarnation(followed, 3), true, 0, state.ChangeOver},
		"the living site after a short cut":     {earlier, true, day - 1, state.Return},
		"the old server days after a restore":   {earlier, true, day, state.Contest},
		"the living site after a long cut":      {earlier, false, day, state.Return},
	} {
		if got := l.Judge(x.incarnation, x.alsoFollowed, l.Since+x.now); got != x.want {
			t.Errorf("%s: verdict %d, want %d", name, got, x.want)
		}
	}
}

func TestNodesFromBeforeARecoveryAreRefusedWithoutAnAlarm(t *testing.T) {
	town, county, _ := townCountyAndCopy(t)
	recovered := state.RecoveredIncarnation(county.incarnation(), 5)
	town.do(command.PeerHeard, state.IncarnationHearing{Site: 2, Incarnation: recovered, AlsoFollowed: true})
	town.hears(county, false)
	if l := town.lineage(2); l.Followed != recovered ||
		slices.ContainsFunc(l.Others, func(o state.OtherIncarnation) bool { return o.Standing != state.Dismissed }) {
		t.Errorf("%+v", l)
	}
}

func TestATerminalRepeatsItsAlertWhenItIsBackFromACopyOfItsSite(t *testing.T) {
	home, terminal := withTerminal(t)
	clone := home.backup().restored(home.now)
	terminal.hears(clone, false)
	alert := terminal.do(command.AlertRaise, state.Alert{Unit: fieldUnit, Group: 10100, Text: "救命"})
	message := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: "桥断了"})
	exchange(clone, terminal)
	must[state.Alert](t)(clone.view().Alert(alert))
	terminal.hears(home, false)
	exchange(home, terminal)
	must[state.Alert](t)(home.view().Alert(alert))
	must[state.Message](t)(home.view().Message(message))
	if rivals := terminal.lineage(1).Rivals(); len(rivals) != 0 {
		t.Errorf("nobody at a terminal can decide on %+v", rivals)
	}
}
