package talk

import (
	"cmp"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice"
)

// Between sites a conference has lanes. Each lane carries one turn at a time in each direction, with the
// messages and the budget of a talk group. So each speaker costs one stream to each neighbour, however many
// listen there.

// maxLanes is how many turns go to another site at once: the ordinary ones and the chair's.
const maxLanes = maxSpeakers + 1

// Laner is implemented by a SiteLeg that carries the turns of one lane of a conference.
type Laner interface {
	Lane() int // from 0, below Exchange.Lanes
}

// Lanes gives the number of legs that another site has in a group: one, or in a conference as many as may
// speak at once.
func (x *Exchange) Lanes(group fusion.Number) int {
	if g, ok := x.deps.Groups(group); ok && g.Duplex {
		return maxLanes
	}
	return 1
}

// lane gives the turn that a site's seat carries; nil: none.
func (r *room) lane(s *seat) *liveBurst {
	n := 0
	if l, ok := s.leg.(Laner); ok {
		n = l.Lane()
	}
	if n < 0 || n >= maxLanes {
		return nil
	}
	return r.conference.lanes[n]
}

// assignLane gives a turn a free lane. Without one, other sites don't hear it live and get its recording.
func (r *room) assignLane(burst *liveBurst) {
	for i, o := range r.conference.lanes {
		if o == nil {
			r.conference.lanes[i] = burst
			return
		}
	}
}

// freeLane frees the lane of a turn that is over, and tells the other sites.
func (r *room) freeLane(burst *liveBurst, cause string) {
	for i, o := range r.conference.lanes {
		if o != burst {
			continue
		}
		r.conference.lanes[i] = nil
		for _, s := range r.joined {
			if l, ok := s.leg.(Laner); ok && l.Lane() == i && s.opt.Site != 0 {
				s.leg.(SiteLeg).OnAir(voice.Info{}, cause)
			}
		}
	}
}

// attachTurn lets a seat hear a turn. Another site's seat hears only the turn in its lane.
func (r *room) attachTurn(burst *liveBurst, s *seat, fromStart bool) {
	if r.conference == nil || s.opt.Site == 0 {
		r.attach(burst, s, fromStart)
		return
	}
	w, ok := s.leg.(SiteLeg)
	if !ok || s.node != "" || r.lane(s) != burst {
		return
	}
	r.attach(burst, s, fromStart)
	w.OnAir(burst.info, "")
}

// maySpeak asks the house whether a speaker at another site may speak. That site checks, too, but may learn
// of a change seconds later.
func (r *room) maySpeak(group fusion.Number, p Speaker) bool {
	h := r.exchange.deps.House
	return h == nil || !h.Silent(group, p.Unit, p.Name) && fusion.ReasonOf(h.Enter(group, p.Unit, p.Name)) != "removed"
}

// applyMuteToSite applies changed rules to another site's seat: a muted speaker is not heard here, and one
// who may speak again is heard in the middle of the turn.
func (r *room) applyMuteToSite(s *seat) {
	burst, may := s.out.Load(), r.maySpeak(s.talk.Group, s.speaker)
	switch {
	case burst != nil && !may:
		r.endStream(s, "muted")
		s.leg.Indicate(Indication{Talk: s.talk, Kind: Denied, Burst: burst.info.Burst, Request: burst.info.Burst,
			Cause: "muted"})
	case burst == nil && may && !s.speaker.Burst.IsZero():
		r.admitSiteTurn(s, s.speaker)
	}
}

// admitSiteTurn handles a turn at another site. Without a floor to ask, it is heard if there is room and the
// house allows it. If the same turn is already heard another way, this one is refused until that ends.
func (r *room) admitSiteTurn(s *seat, p Speaker) {
	s.speaker = p
	if burst := s.out.Load(); burst != nil && burst.info.Burst != p.Burst {
		r.endStream(s, "superseded")
	}
	told := Indication{Talk: s.talk, Kind: Granted, Burst: p.Burst, Request: p.Burst, Prec: p.Precedence, Hearing: 1}
	if s.out.Load() == nil {
		all := r.duplexStreams()
		known := false
		for _, burst := range all {
			known = known || burst.info.Burst == p.Burst
		}
		if known || len(all) >= maxStreams || r.exchange.quiet.Load() || !r.maySpeak(s.talk.Group, p) {
			told.Kind = Denied
		} else {
			r.openTurn(s, voice.Info{
				Burst: p.Burst, Talk: s.talk, Talker: p.Unit, Name: p.Name, Precedence: p.Precedence, Emergency: p.Emergency, Exercise: p.Exercise,
				Site: cmp.Or(p.Site, s.opt.Site), Net: p.Net,
			}, s.leg.Format().ID, time.Now())
		}
	}
	s.leg.Indicate(told)
}
