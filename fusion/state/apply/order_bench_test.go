package apply_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// forgetful drops its writes, so that one command is new each time.
type forgetful struct{ kv.Reader }

func (forgetful) Set(_, _ []byte) error { return nil }
func (forgetful) Delete([]byte) error   { return nil }

// siteWithOrders returns the commands to be measured too. They concern its oldest order.
func siteWithOrders(b *testing.B, open, ended int) (*site, map[string]command.Command) {
	s := sampleSite(b)
	first := s.orderTo(10100, "撤离", 10002)
	list := s.callListFor(first.ID, 10002)
	s.do(command.NoticeList, state.NoticeListing{Notice: list, Rules: []state.CallRule{{Confirm: true, Rounds: 1}},
		Recipients: []state.Recipient{{Unit: 10002, Name: "村民", Why: state.InArea, Rule: 1}}, Complete: true})
	for range open - 1 {
		s.orderTo(10100, "撤离", 10002)
	}
	if err := addPastOrders(s.mem, first, ended); err != nil {
		b.Fatal(err)
	}
	signature := state.ReceiptChange{Message: first.Message, Recipient: 10002, State: state.Signed}
	reply := state.Finding{Notice: list, Unit: 10002, What: state.FoundConfirmed, Means: state.ByPage}
	return s, map[string]command.Command{
		"signature": s.command(command.ReceiptAdd, signature),
		"reply":     s.command(command.NoticeFind, state.Findings{Items: []state.Finding{reply}}),
		"alert":     s.command(command.AlertRaise, state.Alert{Unit: 10002, Group: fusion.Number(10100)}),
	}
}

// BenchmarkAmongManyOrders compares 2,000 open and 100,000 ended orders with 20 open ones.
func BenchmarkAmongManyOrders(b *testing.B) {
	small, ofSmall := siteWithOrders(b, 20, 0)
	large, ofLarge := siteWithOrders(b, 2000, 100_000)
	for _, name := range []string{"signature", "reply", "alert"} {
		b.Run(name, func(b *testing.B) {
			cost := func(s *site, cmd command.Command) float64 {
				began := time.Now()
				res, events, err := s.machine.Apply(forgetful{s.mem}, cmd, s.commandCount)
				if err != nil || res.Err() != nil || len(events) == 0 {
					b.Fatalf("the command has no effect: %v, %v", err, res.Err())
				}
				return float64(time.Since(began))
			}
			var few, many float64
			for b.Loop() {
				few, many = few+cost(small, ofSmall[name]), many+cost(large, ofLarge[name])
			}
			b.ReportMetric(few/float64(b.N), "ns/few")
			b.ReportMetric(many/float64(b.N), "ns/many")
			b.ReportMetric(many/few, "ratio")
		})
	}
}
