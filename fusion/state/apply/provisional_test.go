package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func TestTheNightsWorkIsKeptAndRightsNeedAQuorum(t *testing.T) {
	for _, kind := range []command.Type{command.AlertAck, command.AlertEscalate, command.RollCallSet, command.NoticeAdd,
		command.NoticeClaim, command.ReportSign, command.RelayTake, command.FileStored, command.PlanStart,
		command.EnvelopePass, command.ReportTimes, command.PatchSet, command.BulletinSend} {
		if !rulebook.Current.ClassOf(command.Command{Type: kind}).IsKept() {
			t.Errorf("neither the outbox nor rejoin keeps commands of type %d", kind)
		}
	}
	for _, kind := range []command.Type{command.UserSet, command.MemberSet, command.GroupSet, command.PeerSet,
		command.PhoneEnrol, command.PersonErase, command.Expire} {
		if !rulebook.Current.ClassOf(command.Command{Type: kind}).NeedsQuorum() {
			t.Errorf("commands of type %d are taken without a quorum", kind)
		}
	}
}

func TestOnlyANewTemporaryGroupIsOpenedWithoutAQuorum(t *testing.T) {
	const standIn, usual fusion.Number = 19990, 19001
	of := func(kind command.Type, payload any) command.Command {
		return must[command.Command](t)(command.New(kind, fusion.ID{1}, 1, 1, "li", payload))
	}
	group := func(n fusion.Number, kind state.GroupKind, revision uint64) command.Command {
		return of(command.GroupSet, state.Group{Number: n, Kind: kind, Revision: revision})
	}
	member := func(n fusion.Number) command.Command { return of(command.MemberSet, state.Member{Group: n}) }
	opens := group(standIn, state.TemporaryGroup, 0)
	for name, c := range map[string]struct {
		batch []command.Command
		want  bool
	}{
		"with its members":        {[]command.Command{opens, member(standIn)}, true},
		"with another's member":   {[]command.Command{opens, member(usual)}, false},
		"taking from another":     {[]command.Command{opens, of(command.MembersMove, state.MembersMove{From: usual, To: standIn})}, false},
		"under the site's number": {[]command.Command{group(usual, state.TemporaryGroup, 0)}, false},
		"a standing group":        {[]command.Command{group(standIn, state.TalkGroup, 0)}, false},
		"a change":                {[]command.Command{group(standIn, state.TemporaryGroup, 7)}, false},
	} {
		if got := rulebook.Current.ClassOf(of(command.Batch, state.BatchChange{Commands: c.batch})).IsKept(); got != c.want {
			t.Errorf("%s: held %t", name, got)
		}
	}
}

func TestTheSidesOfAPartedSiteGiveGroupsDifferentNumbers(t *testing.T) {
	site, nodes := newSite(t).mem, []string{"node-1", "node-2", "node-3"}
	for i, id := range nodes {
		node := state.Node{ID: id, Address: id + ":7400", Role: state.NodeVoter}
		cmd := must[command.Command](t)(command.New(command.NodeSet, fusion.ID{byte(i + 1)}, uint64(i+1), 1, "system", node))
		if res, _, err := rulebook.Current.Apply(site, cmd, uint64(i+1)); err != nil || res.Err() != nil {
			t.Fatal(res.Err(), err)
		}
	}
	alone := site.Clone()
	if err := apply.BeginProvisional(alone, 1); err != nil {
		t.Fatal(err)
	}
	sides := []func(uint16) bool{must[func(uint16) bool](t)(rulebook.Current.View(site).TemporaryNumbers(nodes[0]))}
	for _, id := range nodes {
		sides = append(sides, must[func(uint16) bool](t)(rulebook.Current.View(alone).TemporaryNumbers(id)))
	}
	for n := uint16(state.FirstTemporary); n <= state.LastTemporary; n++ {
		givers := 0
		for _, may := range sides {
			if may(n) {
				givers++
			}
		}
		if givers != 1 {
			t.Fatalf("%d sides may give number %d", givers, n)
		}
	}
}
