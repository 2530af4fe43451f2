package timeline_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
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
