package partner_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnAuthorGoesAheadOnlyAfterTheWaitAndWithAReason(t *testing.T) {
	s := newSite(t)
	s.addDispatcher()
	id := s.ask(inRescue(), state.DisclosedMessages)
	for _, x := range []struct {
		after        state.Millis
		note, reason string
	}{{0, "很急", "second_person_needed"}, {state.DisclosureWait, " ", "second_person_needed"},
		{state.DisclosureWait, "很急", ""}} {
		cmd, err := s.Command(command.DisclosureApprove, newID(), "system", state.DisclosureApproval{ID: id, Note: x.note})
		if err != nil {
			t.Fatal(err)
		}
		cmd.At += int64(x.after)
		res, _, err := s.ProposeOrHold(t.Context(), cmd)
		if refusal := res.Err(); err != nil || (refusal == nil) != (x.reason == "") ||
			(refusal != nil && fusion.ReasonOf(refusal) != x.reason) {
			t.Errorf("%+v: %v, %v", x, refusal, err)
		}
	}
	s.shows("救援组", "")
}
