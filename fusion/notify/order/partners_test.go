package order_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAnOrderListsEachPartnerOnceWhetherOrNotItListens(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		disclose := func(unit fusion.Number) state.RollEntry {
			n.mu.Lock()
			defer n.mu.Unlock()
			e := state.RollEntry{Unit: unit, Net: partner.SiteNet(fusion.ID{byte(unit)}), State: state.RollWaiting,
				Absent: true}
			n.partners = append(n.partners, e)
			return e
		}
		listening, cutOff := disclose(10002), disclose(10003)
		n.join(t, group, talk.JoinOptions{Net: listening.Net}, listening.Unit)
		id, chief := fusion.ID{1}, switchboard.User{Name: "chief"}
		r, err := n.givers["a"].Give(t.Context(), id, chief, []fusion.Number{group}, "撤离")
		if err != nil || len(r.Called) != 2 || r.Called[0].Absent || r.Called[1] != cutOff {
			t.Fatalf("%+v, %v", r.Called, err)
		}
		later := disclose(10004)
		err = n.givers["a"].Reached(id, chief, cutOff)
		time.Sleep(10 * time.Second)
		if r = n.list(id); err != nil || len(r.Called) != 3 || r.Called[2] != later || r.Answered() != 1 {
			t.Errorf("%+v, %v", r.Called, err)
		}
	})
}
