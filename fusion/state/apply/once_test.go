package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// yearAhead is how far ahead a clock once was, in ms. It is right again, but its node's stamps stay ahead.
const yearAhead = 365 * 24 * 3600 * 1000

// doStampedAhead applies a command of the node whose clock was wrong.
func (s *site) doStampedAhead(typ command.Type, payload any) {
	s.t.Helper()
	cmd := s.command(typ, payload)
	cmd.HLC += yearAhead << 16
	if err := s.apply(cmd).Err(); err != nil {
		s.t.Fatal(err)
	}
}

func TestAClockThatWasWrongOnceCostsNoHeldMessage(t *testing.T) {
	s := sampleSite(t)
	m := s.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10002}, Text: "撤离"})
	s.doStampedAhead(command.AuditAdd, state.Audit{Action: "login", Target: "zhang", Result: "ok"})
	held := s.command(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10002}, Text: "水位上涨"})
	s.do(command.ReceiptAdd, state.ReceiptChange{Message: m, Recipient: 10002, State: state.Read})
	x := state.ExpireChange{Now: state.Millis(s.now)}
	if must[bool](t)(s.view().ExpireDue(x)) {
		t.Error("request IDs count as expired because a stamp is ahead")
	}
	s.doStampedAhead(command.Expire, x)
	if res := s.apply(held); res.Reason != "" {
		t.Errorf("the held message was refused: %+v", res)
	}
}
