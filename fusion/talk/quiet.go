package talk

import (
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
)

// PowerLow is the cause that people are told when they may not talk because their node saves its battery.
const PowerLow = "power_low"

// Warn tells the talkers at this node how soon Quiet will cut them off.
func (x *Exchange) Warn(left time.Duration) {
	for _, s := range x.ordinaryTalkers() {
		s.leg.Indicate(Indication{Talk: s.talk, Kind: Expiring, Limit: int(left / time.Second)})
	}
}

// Quiet stops ordinary talking at this node to save its battery, or allows it again. Talkers are stopped, calls end and
// requests are refused. Emergency calls still go through, and people still hear the other nodes.
func (x *Exchange) Quiet(on bool) {
	wasOn := x.emergencyOnly.Swap(on)
	if !on || wasOn {
		return
	}
	for _, s := range x.ordinaryTalkers() {
		s.Release()
		s.leg.Indicate(Indication{Talk: s.talk, Kind: Revoked, Cause: PowerLow, Revoked: floor.NoResourcesLeft})
	}
	for _, r := range x.allRooms() {
		r.mu.Lock()
		talks := r.talks
		r.mu.Unlock()
		for _, t := range talks {
			x.CloseCall(t, PowerLow) // does nothing for a group
		}
	}
}

// ordinaryTalkers lists this node's seats that hold a floor, except for an emergency call.
func (x *Exchange) ordinaryTalkers() (list []*seat) {
	x.mu.Lock()
	all := slices.Collect(maps.Values(x.seats))
	x.mu.Unlock()
	for _, s := range all {
		burst := s.outgoing.Load()
		if burst == nil || burst.duplex || !s.isLocal() {
			continue
		}
		r := s.lockRoom()
		if !s.isEmergency(burst.info.Burst) {
			list = append(list, s)
		}
		r.mu.Unlock()
	}
	return list
}

// isLocal reports whether the seat belongs to a person at this node, and not to another node or site.
func (s *seat) isLocal() bool {
	return s.node == thisNode && (!s.representsSite() || s.opt.Site == s.exchange.deps.Site)
}

// isEmergency reports whether a burst is an emergency call. The room's lock is held.
func (s *seat) isEmergency(burstID fusion.ID) bool {
	for _, q := range s.requests {
		if q.ID == burstID {
			return q.Emergency
		}
	}
	return false
}
