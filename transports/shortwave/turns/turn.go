package turns

import "time"

// turn is a run of our frames.
type turn struct {
	from       *peer // who has handed over to us; may be nil
	frames     int   // at most
	sent       int
	opening    bool // nobody has given us this turn, so it may collide
	polled     bool // from stays in control
	inSlot     bool // other stations answer the same poll
	urgentOnly bool
	draft      *frame // between Load and Frame
}

// Load fills the next frame, once Due is true. It returns the packets that go for the first time. Their senders may
// add the next ones before Load is called again, so that those share the frame or the turn.
func (s *Station) Load(now time.Time) (taken []*Packet) {
	if s.turn.draft == nil {
		s.beginFrame(now)
	}
	if !s.turn.polled && !s.alone(now) {
		s.roll.beforeBroadcast(now, s.outbox.unsentFor(nil))
	}
	f := s.turn.draft
	for p := s.nextPacket(now); p != nil; p = s.nextPacket(now) {
		if f.size()+packetHead+len(p.Data) > s.cfg.Frame {
			break
		}
		if p.transmissions == 0 {
			taken = append(taken, p)
		}
		f.packets = append(f.packets, s.outbox.take(now, p, s.peers))
	}
	return taken
}

func (s *Station) beginFrame(now time.Time) {
	if s.phase == listening {
		s.noteIdleTime(now)
		s.control(now, nil, usualTurn)
		s.turn.opening, s.spare = true, 0
	}
	s.turn.draft = &frame{index: s.turn.sent, opening: s.turn.opening}
	for _, p := range s.peers {
		p.inbox.expire(now.Add(-s.cfg.frames(lifetime)))
		p.inbox.confirm(s.turn.draft, s.cfg.Frame, p.address, 1)
	}
}

// nextPacket returns the most urgent packet that belongs in this turn, or nil.
func (s *Station) nextPacket(now time.Time) *Packet {
	claimed := s.claimed(now)
	return s.outbox.next(func(p *Packet) bool {
		switch {
		case p.receiver != nil && p.receiver.rests(now):
			return false
		case s.turn.polled:
			return urgent(p.Level) || !s.turn.urgentOnly
		case p.receiver != nil && p.receiver.unheard >= giveUpAfter-1: // it may hear us after all, so it gets one frame
			return s.turn.sent == 0 && p.Level <= claimed
		case p.To == All && s.roll.leads(now):
			return p.Level < claimed
		case s.turn.opening:
			return s.fitsOpening(now, p)
		}
		return p.Level <= claimed
	})
}

// fitsOpening keeps a call short, so that a collision costs little. Packets for all go at once on a free
// frequency, since no single station could clear it for them.
func (s *Station) fitsOpening(now time.Time, p *Packet) bool {
	free := !now.Before(s.access.free)
	if p.To == All && (free || len(s.queue(now)) == 0) {
		return true
	}
	size, limit := s.turn.draft.size()+packetHead+len(p.Data), s.cfg.calls(1)
	if free && s.access.failures == 0 {
		limit += limit / 2
	}
	return size <= s.cfg.Frame && s.cfg.AirTime(size) <= limit
}

// Frame returns the loaded frame, to be transmitted at once, and about how long the modem will take for it.
func (s *Station) Frame(now time.Time) ([]byte, time.Duration) {
	f, to := s.turn.draft, s.turn.from
	s.turn.sent++
	f.wants = levelOf(s.outbox.next(func(p *Packet) bool { return p.receiver == nil || !p.receiver.rests(now) }))
	if s.turn.sent < s.turn.frames && s.nextPacket(now) != nil {
		f.handover, f.grant = more, s.turn.frames-s.turn.sent
	} else {
		to = s.handOver(now, f)
	}
	if to != nil {
		f.peer, f.heardPeer = to.address, to.heardSince
		if f.handover != more {
			to.inbox.confirm(f, s.cfg.Frame, to.address, maxReceipts)
			s.addressed(now, to)
		}
	}
	if !s.turn.opening {
		s.sayHearing(now, f)
	}
	f.markRelease()
	s.turn.draft = nil
	octets := f.encode()
	length := s.cfg.usual(len(octets))
	s.afterFrame(now.Add(length), f)
	return octets, length
}
