package api

import (
	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// domain has the rules that routes call besides those of dispatch.Services. They know nothing of HTTP.
type domain struct {
	reach *dutyroom.Reach
	liveRules
	accountRules
	enrolmentRules
	dutyRoomRules
}

// newDomain joins the rules. Each part uses only those before it, except that reach asks for partners.
func newDomain(s *Server) (d domain) {
	d.reach = &dutyroom.Reach{Sites: s.deps.Sites, Now: s.deps.Now, Presence: s.deps.Presence, Thin: s.deps.Thin,
		Handsets: func() []fusion.Number { return s.lines().Handsets }, Texted: s.deps.Texted}
	d.liveRules = newLiveRules(s, d.reach)
	d.accountRules = newAccountRules(s)
	d.enrolmentRules = newEnrolmentRules(s)
	d.dutyRoomRules = newDutyRoomRules(s, d.liveRules, d.apps, d.reach)
	d.reach.Looks = d.partnerPresence.IsLooking
	return d
}

// The rules ask for these each time, since they change while the node runs.

func (s *Server) emergencyPlan() emergency.Plan                   { return s.lines().Emergency }
func (s *Server) trunkNames() []string                            { return s.lines().Trunks }
func (s *Server) handsetDevices() map[fusion.Number][]wire.Device { return s.lines().HandsetDevices }
func (s *Server) liveCalls() []wire.CallInfo                      { return s.deps.Desk.Calls() }
