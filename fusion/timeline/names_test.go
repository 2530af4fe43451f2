package timeline_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

func TestAnotherSitesOrderNamesItsGiverAndNotTheLogIn(t *testing.T) {
	p := newProvince(t)
	p.township.Do(command.MemberSet, state.Member{Group: shared, Unit: warden})
	p.run(time.Minute)
	p.began = p.now()
	order := state.RollCall{ID: fusion.ID{2}, Group: shared, Lines: 1, By: "zhiban", Start: p.now(), Order: "撤离",
		Called: []state.RollEntry{{Unit: warden, State: state.RollWaiting}}}
	p.county.DoAs(order.ID, command.RollCallSet, order)
	order.Message = state.OrderMessageID(order.ID)
	p.county.DoAs(order.Message, command.MessagePost,
		state.Message{From: chief, To: order.To(), Text: order.Order, Precedence: fusion.Flash, Sign: true})
	p.county.Do(command.RollCallSet, order)
	p.run(5 * time.Second)
	p.review(p.township).want(only(timeline.Order), "0 order order 松阳县 县长 撤离")
}

func TestADeletedPersonHasOneNameInAllRows(t *testing.T) {
	p := newProvince(t)
	p.write(warden, patrol, "水位上涨")
	p.township.Do(command.UnitDelete, state.NumberKey{Number: warden})
	p.review(p.township).want(only(timeline.Message), "0 message 网格员 水位上涨")
}

func (p *province) rename(n fusion.Number, name string) {
	u := must(p.township.State().Unit(n))
	u.Name = name
	p.township.Do(command.UnitSet, u)
}

func TestWordsKeepTheNameOfTheirTimeUntilAnErasure(t *testing.T) {
	p := newProvince(t)
	p.write(warden, shared, "水位上涨")
	p.run(10 * time.Second)
	p.rename(warden, "李强")
	p.run(10 * time.Second)
	p.write(warden, shared, "已转移")
	p.run(time.Minute)
	for _, s := range []*virtual.Site{p.township, p.county} {
		p.review(s).want(only(timeline.Message), "0 message 网格员 水位上涨", "21 message 李强 已转移")
	}
	p.township.Do(command.PersonErase, state.NumberKey{Number: warden})
	p.run(time.Minute)
	for _, s := range []*virtual.Site{p.township, p.county} {
		p.review(s).want(only(timeline.Message), "0 message 匿名 水位上涨", "21 message 匿名 已转移")
		if left := must(s.State().AllPastNames()); len(left) > 0 {
			t.Errorf("past names are left: %+v", left)
		}
	}
}
