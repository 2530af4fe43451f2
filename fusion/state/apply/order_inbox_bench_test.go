package apply_test

import (
	"context"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/inboxtest"
)

// benchInbox is a person with one order, at a site that forgets what they confirm.
type benchInbox struct {
	site    *site
	service *inbox.Service
	order   state.RollCall
}

const benchPerson fusion.Number = 10900

func (x *benchInbox) View(f func(*state.View) error) error { return f(x.site.view()) }

func (x *benchInbox) ProposeOrHold(_ context.Context, cmd command.Command) (state.Result, bool, error) {
	res, _, err := x.site.machine.Apply(forgetful{x.site.mem}, cmd, x.site.commandCount)
	return res, false, err
}

func inboxAmongOrders(b *testing.B, open, ended int) *benchInbox {
	const group = benchPerson + 1
	s, _ := siteWithOrders(b, open, ended)
	s.do(command.UnitSet, state.Unit{Number: benchPerson, Name: "护林员", Kind: state.PersonUnit})
	s.do(command.GroupSet, state.Group{Number: group, Name: "护林", Kind: state.TalkGroup})
	s.do(command.MemberSet, state.Member{Group: group, Unit: benchPerson})
	x := &benchInbox{site: s, order: s.orderTo(group, "上山", benchPerson)}
	x.service = inboxtest.New(x)
	return x
}

func (x *benchInbox) open(b *testing.B) {
	items, err := x.service.OpenFor(x.site.view(), benchPerson, inbox.Device{Backlog: 10}, state.Millis(x.site.now))
	if err != nil || len(items) != 1 {
		b.Fatalf("the inbox has %d items: %v", len(items), err)
	}
}

func (x *benchInbox) say(b *testing.B) {
	box := x.service.Attach(x.service.Carrier(benchPerson, "sms"), inbox.Device{Proof: inbox.ByReply})
	o, err := box.Say(b.Context(), inbox.Incoming{Text: "收到", Sent: []inbox.Sent{{ID: x.order.Message}}})
	if err != nil || o.Confirmed != x.order.Message {
		b.Fatalf("the word confirms nothing: %+v, %v", o, err)
	}
}

// BenchmarkInboxAmongManyOrders compares 2,000 open and 100,000 ended orders of other people with 20 open ones.
func BenchmarkInboxAmongManyOrders(b *testing.B) {
	small, large := inboxAmongOrders(b, 20, 0), inboxAmongOrders(b, 2000, 100_000)
	for name, use := range map[string]func(*benchInbox, *testing.B){"open": (*benchInbox).open, "say": (*benchInbox).say} {
		b.Run(name, func(b *testing.B) {
			cost := func(x *benchInbox) float64 {
				began := time.Now()
				use(x, b)
				return float64(time.Since(began))
			}
			var few, many float64
			for b.Loop() {
				few, many = few+cost(small), many+cost(large)
			}
			b.ReportMetric(few/float64(b.N), "ns/few")
			b.ReportMetric(many/float64(b.N), "ns/many")
			b.ReportMetric(many/few, "ratio")
		})
	}
}
