package handset

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAHandsetGetsItsGroupsFlashMessagesUntilItIsRevoked(t *testing.T) {
	const group, ranger, chief fusion.Number = 10100, 10101, 10102
	c := newCounty(t)
	c.must(command.UnitSet, state.Unit{Number: ranger, Name: "护林员", Kind: state.PersonUnit})
	c.must(command.UnitSet, state.Unit{Number: chief, Name: "场长", Kind: state.PersonUnit})
	c.must(command.GroupSet, state.Group{Number: group, Name: "护林", Kind: state.TalkGroup, Precedence: fusion.Routine})
	c.must(command.MemberSet, state.Member{Group: group, Unit: ranger})
	for _, m := range []state.Message{
		{From: chief, To: []fusion.Number{group}, Text: "撤离", Precedence: fusion.Flash},
		{From: chief, To: []fusion.Number{group}, Text: "开饭", Precedence: fusion.Routine},
		{From: ranger, To: []fusion.Number{group}, Text: "起火", Precedence: fusion.Flash},
		{From: chief, To: []fusion.Number{ranger}, Text: "回话", Precedence: fusion.Routine},
	} {
		c.must(command.MessagePost, m)
	}
	var sent []string
	c.people = Config{People: []Person{{Unit: ranger, Number: "242407"}}}.Owners(nil)
	c.deps.Send = func(x Text) (func(), error) {
		sent = append(sent, x.Text)
		x.Done(nil)
		if fusion.Flash.Above(x.Level) {
			t.Errorf("%q goes as %s to somebody who has reported a fire", x.Text, x.Level)
		}
		return nil, nil
	}
	c.deps.Up = func() bool { return false }
	if c.offerUnsent(); len(sent) > 0 {
		t.Errorf("queued while the gateway is down: %q", sent)
	}
	c.deps.Up = func() bool { return true }
	c.offerUnsent()
	if !slices.Equal(sent, []string{"场长：【特急】撤离", "场长：回话"}) {
		t.Errorf("sent: %q", sent)
	}

	c.must(command.MessagePost, state.Message{From: chief, To: []fusion.Number{group}, Text: "集合", Precedence: fusion.Flash})
	unit, _ := state.Find(c.deps.Record, (*state.View).Unit, ranger)
	unit.Revoked = true
	c.must(command.UnitSet, unit)
	if c.offerUnsent(); len(sent) != 2 {
		t.Errorf("sent after the revocation: %q", sent[2:])
	}
}

func TestAnOpenGroupsFlashMessageIsOnlyForItsMembersUnlessItHasNone(t *testing.T) {
	const ranger, chief, team, everybody fusion.Number = 10101, 10102, 10501, 10502
	c := newCounty(t)
	c.must(command.UnitSet, state.Unit{Number: ranger, Name: "护林员", Kind: state.PersonUnit})
	c.must(command.UnitSet, state.Unit{Number: chief, Name: "场长", Kind: state.PersonUnit})
	var sent []string
	c.people = Config{People: []Person{{Unit: ranger, Number: "242407"}}}.Owners(nil)
	c.deps.Send = func(x Text) (func(), error) {
		sent = append(sent, x.Text)
		x.Done(nil)
		return nil, nil
	}
	for _, group := range []fusion.Number{team, everybody} {
		c.must(command.GroupSet, state.Group{Number: group, Name: group.String(), Kind: state.TalkGroup, Open: true})
		if group == team {
			c.must(command.MemberSet, state.Member{Group: team, Unit: chief})
		}
		c.must(command.MessagePost, state.Message{From: chief, To: []fusion.Number{group}, Text: group.String(), Precedence: fusion.Flash})
		c.offerUnsent()
	}
	if !slices.Equal(sent, []string{"场长：【特急】10502"}) {
		t.Errorf("sent: %q", sent)
	}
}
