package apply_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func TestARecoveryBeginsAnIncarnationOfOneNodeAndVoidsWhatTheOthersHold(t *testing.T) {
	s := sampleSite(t)
	before := must[state.Site](t)(s.view().Site()).Incarnation
	for _, id := range []string{"node-1", "node-2", "node-3"} {
		s.do(command.NodeSet, state.Node{ID: id, Address: id + ":7400", Role: state.NodeVoter})
	}
	s.do(command.NodeWish, state.NodeWishChange{Node: "node-2", Wish: state.WishDrain})
	s.do(command.TokenAdd, state.JoinToken{Hash: token(1), Expires: state.Millis(s.now + 60_000)})
	next := state.NextIncarnation(before, 0xdeadbeef)
	r := state.Recovery{Incarnation: next, Before: before, Kind: state.Recovered, Node: "node-2", Index: 77, Term: 5}
	for reason, f := range map[string]func(*state.Recovery){
		"other_incarnation": func(r *state.Recovery) { r.Before++ },
		"bad_recovery":      func(r *state.Recovery) { r.Kind = "by magic" },
		"bad_name":          func(r *state.Recovery) { r.Node = "" },
	} {
		bad := r
		f(&bad)
		s.refused(reason, command.SiteRecover, bad)
	}
	skipped := r
	skipped.Incarnation = state.NextIncarnation(next, 1)
	s.refused("other_incarnation", command.SiteRecover, skipped)
	s.do(command.SiteRecover, r)
	s.refused("other_incarnation", command.SiteRecover, r)
	if got := must[state.Site](t)(s.view().Site()).Incarnation; got != next {
		t.Errorf("incarnation %x", got)
	}
	nodes := must[[]state.Node](t)(s.view().Nodes())
	roles := []state.NodeRole{nodes[0].Role, nodes[1].Role, nodes[2].Role}
	if !slices.Equal(roles, []state.NodeRole{state.NodeRemoved, state.NodeVoter, state.NodeRemoved}) || nodes[1].Wish != state.WishServe {
		t.Errorf("%+v", nodes)
	}
	s.refused("token_unknown", command.TokenUse, state.TokenUse{Hash: token(1), Node: "node-4", Address: "d:7400"})
	s.do(command.TokenAdd, state.JoinToken{Hash: token(2), Expires: state.Millis(s.now + 60_000)})
	// A removed node joins again with a new token.
	s.do(command.TokenUse, state.TokenUse{Hash: token(2), Node: "node-1", Address: "node-1:7400"})
	if got := must[state.Recovery](t)(s.view().Recovery(next)); got.Index != 77 || got.At == 0 {
		t.Errorf("%+v", got)
	}
	i := slices.IndexFunc(must[[]state.Audit](t)(s.view().Audit(1, 1000)), func(a state.Audit) bool {
		return a.Action == "site.recover" && a.Result == "ok" && strings.Contains(a.Target, "-deadbeef after ")
	})
	if i < 0 {
		t.Error("the recovery isn't audited")
	}
}

func TestTheClusterVersionOnlyRisesAndGatesWhatCameWithIt(t *testing.T) {
	s := sampleSiteAt(t, state.PreviousVersion)
	s.refused("version_lower", command.VersionRaise, state.VersionChange{Version: state.PreviousVersion})
	s.raiseTo(state.ClusterVersion)
	s.refused("version_lower", command.VersionRaise, state.VersionChange{Version: state.PreviousVersion})
	if v := must[uint32](t)(s.view().ClusterVersion()); v != state.ClusterVersion {
		t.Fatal(v)
	}
	// A command type that came with a later version needs that version, also inside a batch.
	const newType, next = 900, state.ClusterVersion + 1
	m := rulebook.Current.Extended(next, newType)
	later := s.command(newType, state.Audit{Action: "later"})
	batch := s.command(command.Batch, state.BatchChange{Commands: []command.Command{s.command(command.GroupDelete, state.NumberKey{}), later}})
	if m.Since(later) != next || m.Since(batch) != next ||
		m.Since(s.command(command.GroupDelete, state.NumberKey{})) != 0 || !m.Knows(newType) || rulebook.Current.Knows(newType) {
		t.Error("the new command type isn't gated by its version")
	}
}

func TestEachFileIsVisitedOnce(t *testing.T) {
	s := sampleSite(t)
	s.do(command.FileStored, sampleFile())
	m := messageTo(10002)
	m.Attachments = []state.Attachment{sampleFile()}
	s.do(command.MessagePost, m)
	s.do(command.BurstIndex, burst(state.Millis(startTime), 10100))
	s.do(command.BurstIndex, burst(state.Millis(startTime+7000), 10100))
	var got []string
	if err := s.view().EachFile(func(hash string) error { got = append(got, hash); return nil }); err != nil {
		t.Fatal(err)
	}
	want := []string{sampleFile().Hash}
	if other := burst(state.Millis(startTime), 10100).File; other != sampleFile().Hash {
		want = append(want, other)
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
