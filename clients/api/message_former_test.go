package api_test

import (
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAFormerMemberGetsOnlyTheUrgentMessagesFromBeforeTheyLeft(t *testing.T) {
	const group, aliceUnit, bobUnit fusion.Number = 11001, 12001, 12002
	h := apitest.New(t, apitest.Options{})
	post := func(text string, p fusion.Precedence) {
		h.Do(command.MessagePost, state.Message{From: bobUnit, To: []fusion.Number{group}, Text: text, Precedence: p})
	}
	post("立即转移", fusion.Flash)
	post("开饭了", fusion.Routine)
	h.Do(command.MemberDelete, state.Member{Group: group, Unit: aliceUnit})
	post("改走东线", fusion.Flash)

	alice := login(t, h, "alice")
	list := must[[]state.Message](t)(alice.Messages(t.Context(), 0, 10))
	if len(list) != 1 || list[0].Text != "立即转移" {
		t.Fatalf("she gets %+v", list)
	}
	if _, err := alice.AddReceipt(t.Context(), list[0].ID, aliceUnit, state.Signed); err != nil {
		t.Errorf("she can't sign: %v", err)
	}
}
