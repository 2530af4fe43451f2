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
	// OnAir says what this node has on the air in the group from now on. An Info without a Burst means
	// nothing; cause is then why the last burst ended. It may repeat itself.
	OnAir(info voice.Info, cause string)
}

// Speaker describes a talker at another site, in a burst that this site did not grant.
type Speaker struct {
	Burst      fusion.ID
	Unit       fusion.Number
	Name       string
	Precedence fusion.Precedence
	Emergency  bool
	Exercise   string
	Net        string      // the radio net that the talker uses there
	Site       fusion.Site // the talker's site, if the neighbour passes the burst on; 0: the neighbour itself
}

// SiteSeat is the seat of a SiteLeg. What it pushes is heard while the floor here has granted its burst.
type SiteSeat interface {
	// Meet says who talks there. The answer is an Indication: Granted, perhaps only after a repeated call
	// when the floor here is free, or Denied.
	Meet(Speaker)
	// Over says that a burst has ended there, and why.
	Over(burstID fusion.ID, why floor.EndCause)
	// Hearing says how many hear there.
	Hearing(n int)
	// Push sends one packet of the burst that Meet named.
	Push(*voice.Packet)
	// Reformat says that the leg now takes another format (voice.Sink.Format).
	Reformat()
	// LeaveFor ends the seat; why becomes the cause of the burst that it speaks.
	LeaveFor(why floor.EndCause)
}

// JoinSite lets another site take part in a group that it shares. Participants don't see it listed.
func (x *Exchange) JoinSite(ctx context.Context, group fusion.Number, of fusion.Site, name string, leg SiteLeg) (SiteSeat, error) {
	s, err := x.Join(ctx, fusion.GroupTalk(group), leg, JoinOptions{Name: name, Via: "site", Monitor: true, Site: of})
	if err != nil {
		return nil, err
	}
	return s.(*seat), nil
}

// unit gives the present talker's unit. For a seat that represents a site the room's lock is held.
func (s *seat) unit() fusion.Number {
	if s.opt.Site != 0 {
		return s.speaker.Unit
	}
	return s.leg.Unit()
}

// Meet implements SiteSeat.
func (s *seat) Meet(p Speaker) {
	r := s.lock()
	defer r.mu.Unlock()
	if !s.left && r.conference != nil && s.opt.Site != 0 {
		r.admitSiteTurn(s, p)
	}
	if s.left || r.floor == nil || s.opt.Site == 0 {
		return
	}
	s.speaker, s.opt.Name, s.opt.Net = p, p.Name, p.Net
	in := floor.Input{Kind: floor.Meet, Seat: s.id, Unit: p.Unit, Burst: p.Burst, Precedence: p.Precedence, Emergency: p.Emergency, Site: p.Site}
	info := s.describe()
	s.pending = &floorRequest{Kind: in.Kind, Seat: s.id, Talk: s.talk, Info: &info, Unit: p.Unit, Burst: p.Burst,
		Precedence: p.Precedence, Emergency: p.Emergency, Site: p.Site}
	r.handle(in)
}

// Over implements SiteSeat.
func (s *seat) Over(burstID fusion.ID, why floor.EndCause) {
	r := s.lock()
	defer r.mu.Unlock()
	if r.conference != nil && s.speaker.Burst == burstID {
		s.speaker = Speaker{}
	}
	if burst := s.out.Load(); !s.left && r.conference != nil && burst != nil && burst.info.Burst == burstID {
		r.endStream(s, why.String())
		r.changed()
	}
	if s.left || r.floor == nil {
		return
	}
	s.pending = nil
	if burst := s.out.Load(); burst != nil && burst.info.Burst != burstID {
		return // the next burst has begun
	}
	r.handle(floor.Input{Kind: floor.Release, Seat: s.id, Burst: burstID, Ended: why})
	r.changed()
}

// Hearing implements SiteSeat.
func (s *seat) Hearing(n int) {
	r := s.lock()
	defer r.mu.Unlock()
	if s.left || s.siteListeners == n {
		return
	}
	s.siteListeners = n
	if r.follows {
		info := s.describe()
		r.toArbiter(floorRequest{Kind: floor.Join, Seat: s.id, Talk: s.talk, Info: &info})
	}
	r.changed()
}

// Reformat implements SiteSeat.
func (s *seat) Reformat() { s.exchange.deps.Switch.Reformat(s.sink()) }

// LeaveFor implements SiteSeat.
func (s *seat) LeaveFor(why floor.EndCause) {
	r := s.lock()
	s.ended = why
	r.mu.Unlock()
	s.leave()
}

// notifySiteLegs tells the legs of other sites what is on the air. r.mu is held.
func (r *room) notifySiteLegs(cause string) {
	for _, s := range r.joined {
		w, ok := s.leg.(SiteLeg)
		switch {
		case !ok:
		case r.onAir != nil:
			w.OnAir(r.onAir.info, "")
		default:
			w.OnAir(voice.Info{}, cause)
		}
	}
}
