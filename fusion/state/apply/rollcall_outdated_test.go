package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

func TestAnOutdatedListTakesNoConfirmationBack(t *testing.T) {
	b := addressBooks{virtual.New(), t}
	s := b.Add(1, "松阳县")
	s.Do(command.GroupSet, state.Group{Number: 10900, Name: "救援队", Kind: state.TalkGroup})
	var people []state.RollEntry
	for n := fusion.Number(10001); n <= 10004; n++ {
		b.enter(1, n, n.String(), "", "队员")
		s.Do(command.MemberSet, state.Member{Group: 10900, Unit: n, Talk: true})
		people = append(people, state.RollEntry{Unit: n, State: state.RollWaiting})
	}
	outdated := state.RollCall{ID: fusion.ID{9}, Group: 10900, Lines: 1, Node: "a", Start: state.MillisOf(b.Now),
		Order: "撤离", Called: people[:3]}
	s.DoAs(outdated.ID, command.RollCallSet, outdated)

	later := outdated
	later.Node, later.Called = "b", slices.Clone(people)
	later.Called[0].State, later.Called[3].State = state.RollAnswered, state.RollAnswered
	later.Message = s.Do(command.MessagePost,
		state.Message{From: 10001, To: []fusion.Number{10900}, Text: "撤离", Precedence: fusion.Flash, Sign: true})
	s.Do(command.RollCallSet, later)
	s.Do(command.ReceiptAdd, state.ReceiptChange{Message: later.Message, Recipient: 10002, State: state.Signed})

	s.Do(command.RollCallSet, outdated)
	if r, _, err := s.State().RollCall(outdated.ID); r.Answered() != 3 || r.Called[2].State != state.RollWaiting {
		t.Errorf("%+v, %v", r, err)
	}
}
