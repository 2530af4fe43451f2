package partner_test

import (
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnOrderIsForThePartnersThatReadItAndTheirDevicesAtWork(t *testing.T) {
	s := newSite(t)
	s.addPartner("蓝天")
	s.addDevice("备用机")
	boat := s.addDevice("一号艇")
	s.do(command.FixSet, state.Fix{Unit: boat.Unit, Lat: 30.25, Lon: 120})
	s.disclose(inRescue(), state.DisclosedMessages)
	for _, c := range []struct {
		group    fusion.Number
		exercise string
		want     []fusion.Number
	}{{rescue, "", []fusion.Number{s.see().Partner.Unit, boat.Unit}}, {rescue, "防汛", nil}, {staff, "", nil}} {
		list, err := state.Look(s, func(v *state.View) ([]state.RollEntry, error) {
			return partner.Ordered(v, []fusion.Number{c.group}, c.exercise, s.now)
		})
		var units []fusion.Number
		for _, e := range list {
			units = append(units, e.Unit)
		}
		if err != nil || fmt.Sprint(units) != fmt.Sprint(c.want) {
			t.Errorf("%+v: %+v, %v", c, list, err)
		}
	}
}
