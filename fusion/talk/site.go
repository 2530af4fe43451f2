package talk

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/voice"
)

// Another site that shares a group takes part in it as a leg, at the node that has the link: it hears what is
// said here, and speaks what is said there. Late entry, recording and other nodes work as for any leg. Only
// the floor treats it differently (floor.Meet).

// SiteLeg represents another site in one group. OnAir, like Indicate, must not block and must not call back.
type SiteLeg interface {
	Leg
	// OnAir announces the burst that this node now has on the air in the group. If info.Burst is zero, nobody
	// talks, and cause says why the last burst ended. The same call may be repeated.
	OnAir(info voice.Info, cause string)
}

// Speaker describes a talker at another site, in a burst that this site did not grant.
type Speaker struct {
	Burst      fusion.ID
	Unit       fusion.Number
	Name       string
	Precedence fusion.Precedence
	Emergency  bool
	Yields     bool // see JoinOptions
	Exercise   string
	Net        string      // the radio net that the talker uses there
	Site       fusion.Site // the talker's site if the neighbour only passes the burst on, else 0
	Hops       uint8       // how many links it has crossed
}

// SiteSeat is the seat of a SiteLeg. Its packets are heard while the floor here has granted its burst.
type SiteSeat interface {
	// Meet announces a talker at the other site. The answer is an Indication, Granted or Denied. A repeated
	// call may be granted once the floor here is free.
	Meet(Speaker)
	// Over reports that a burst has ended at the other site.
	Over(burstID fusion.ID, why floor.EndCause)
	// Hearing sets the number of listeners at the other site.
	Hearing(n int)
	// Push sends one packet of the burst that Meet named.
	Push(*voice.Packet)
	// Reformat says that the leg now takes another format (voice.Sink.Format).
	Reformat()
	// LeaveFor ends the seat. If it has a burst, that ends with the given cause.
	LeaveFor(why floor.EndCause)
}

// JoinSite lets another site take part in a group that it shares. Participants don't see it listed.
func (x *Exchange) JoinSite(ctx context.Context, group fusion.Number, site fusion.Site, name string, leg SiteLeg) (SiteSeat, error) {
	s, err := x.Join(ctx, fusion.GroupTalk(group), leg, JoinOptions{Name: name, Via: "site", Monitor: true, Site: site})
	if err != nil {
		return nil, err
	}
	return s.(*seat), nil
}

// representsSite reports whether the seat is that of a SiteLeg.
func (s *seat) representsSite() bool { return s.opt.Site != 0 }

// unit gives the present talker's unit. For a seat that represents a site the room's lock is held.
func (s *seat) unit() fusion.Number {
	if s.representsSite() {
		return s.speaker.Unit
	}
	return s.leg.Unit()
}

// Meet implements SiteSeat.
func (s *seat) Meet(p Speaker) {
	r := s.lockRoom()
	defer r.mu.Unlock()
	if !s.left && r.conference != nil && s.representsSite() {
		r.admitSiteTurn(s, p)
	}
	if s.left || r.floor == nil || !s.representsSite() {
		return
	}
	s.speaker, s.opt.Name, s.opt.Net, s.opt.Yields = p, p.Name, p.Net, p.Yields
	in := floor.Input{Kind: floor.Meet, Seat: s.id, Unit: p.Unit, Burst: p.Burst, Precedence: p.Precedence,
		Emergency: p.Emergency, Site: p.Site}
	info := s.describe()
	// Keep the request until it is answered, in case the arbiter changes.
	s.pending = &floorRequest{Kind: in.Kind, Seat: s.id, Talk: s.talk, Info: &info, Unit: p.Unit, Burst: p.Burst,
		Precedence: p.Precedence, Emergency: p.Emergency, Site: p.Site}
	r.handle(in)
}

// Over implements SiteSeat.
func (s *seat) Over(burstID fusion.ID, why floor.EndCause) {
	r := s.lockRoom()
	defer r.mu.Unlock()
	if r.conference != nil && s.speaker.Burst == burstID {
		s.speaker = Speaker{}
	}
	inConference := !s.left && r.conference != nil
	if burst := s.outgoing.Load(); inConference && burst != nil && burst.info.Burst == burstID {
		r.endStream(s, why.String())
		r.publishSoon()
	}
	if s.left || r.floor == nil {
		return
	}
	s.pending = nil
	if burst := s.outgoing.Load(); burst != nil && burst.info.Burst != burstID {
		return // the next burst has begun
	}
	r.handle(floor.Input{Kind: floor.Release, Seat: s.id, Burst: burstID, Ended: why})
	r.publishSoon()
}

// Hearing implements SiteSeat.
func (s *seat) Hearing(n int) {
	r := s.lockRoom()
	defer r.mu.Unlock()
	if s.left || s.siteListeners == n {
		return
	}
	s.siteListeners = n
	if r.follows { // another node is the arbiter; a repeated Join updates what it knows of the seat
		info := s.describe()
		r.toArbiter(floorRequest{Kind: floor.Join, Seat: s.id, Talk: s.talk, Info: &info})
	}
	r.publishSoon()
}

// Reformat implements SiteSeat.
func (s *seat) Reformat() { s.exchange.deps.Switch.Reformat(s.sink()) }

// LeaveFor implements SiteSeat.
func (s *seat) LeaveFor(why floor.EndCause) {
	r := s.lockRoom()
	s.endCause = why
	r.mu.Unlock()
	s.leave()
}

// noEndCause is the cause for notifySiteLegs when no burst has just ended.
const noEndCause = ""

// notifySiteLegs tells the legs of other sites what is on the air. r.mu is held.
func (r *room) notifySiteLegs(cause string) {
	for _, s := range r.joined {
		siteLeg, ok := s.leg.(SiteLeg)
		switch {
		case !ok:
		case r.onAir != nil:
			siteLeg.OnAir(r.onAir.info, "")
		default:
			siteLeg.OnAir(voice.Info{}, cause)
		}
	}
}
