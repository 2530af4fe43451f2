package turns

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// This file handles the frames that we hear. Each has a handover, which says who transmits next: the sender (more), the
// addressed station for one turn (poll) or in control (pass), the station that polled (back), any caller (pause), or
// nobody (out). A "call" is an opening frame: one that is sent without having been given a turn. For polls that name
// several stations, see slots.go.

// Hear takes a frame of another station, and returns its new packets for us. They share the frame's memory.
// We keep quiet during the turns of a station that isn't in Config.Others, but don't answer it.
func (s *Station) Hear(now time.Time, from Address, octets []byte) (packets [][]byte, err error) {
	f, err := decode(octets)
	if err != nil {
		return nil, err
	}
	p := s.peer(from)
	if p == nil {
		s.stranger = now
	} else {
		packets = s.receive(now, p, f)
		s.learnHearing(now, p, f)
		s.learnWants(now, p, f)
		p.learnRelease(f)
	}
	if s.turn.draft == nil { // once our next frame is loaded, it goes out whatever we hear
		s.noteIdleTime(now)
		s.follow(now, p, f)
	}
	return packets, nil
}

func (s *Station) receive(now time.Time, p *peer, f *frame) (packets [][]byte) {
	hasReturned, pollsUs := p.misses > 0, f.addresses(s.cfg.Self) && f.handover == poll
	if hasReturned || pollsUs {
		p.restUntil = time.Time{} // we may try the station again at once
	}
	p.heard, p.heardSince, p.misses = now, true, 0
	p.inbox.expire(now.Add(-s.cfg.frames(lifetime)))
	for _, packet := range f.packets {
		if (packet.to == All || packet.to == s.cfg.Self) && p.inbox.add(now, packet) {
			packets = append(packets, packet.data)
		}
	}
	for _, r := range f.receipts {
		if r.sender != s.cfg.Self {
			continue
		}
		s.outbox.settle(p, func(packet *Packet) bool {
			confirmed := slices.Contains(r.numbers, packet.number)
			if confirmed {
				p.hearsUs(now)
			}
			return confirmed
		})
	}
	return packets
}

// learnWants notes whether the station needs another turn from us, and what it has missed.
func (s *Station) learnWants(now time.Time, p *peer, f *frame) {
	// p.frames counts the frames that we have heard of this turn. Only f.index frames came before this one, so a higher
	// count is left over from an earlier turn whose last frame we missed.
	heardBefore := min(p.frames, f.index)
	lostFrame := heardBefore < f.index
	p.frames = heardBefore + 1
	if f.handover != more { // the turn is over
		p.frames = 0
	}
	p.wants = nothing
	if f.wants == nothing {
		p.fullSlots = 0
	}
	if !f.addresses(s.cfg.Self) {
		return
	}
	if f.handover == more || f.handover == pass || f.handover == back { // otherwise it needs no turn from us
		p.wants = f.wants
	}
	if f.handover == more {
		return
	}
	s.outbox.repeatFor(p)
	if lostFrame && f.handover != poll { // a station that polls stays in control, and repeats by itself
		p.wants = min(p.wants, fusion.Flash) // the lost frame may have been urgent
	}
	if f.opening && f.handover == pass {
		s.roll.call(now, p, f)
		if s.slotted && len(f.packets) > 0 { // the call was as good as a slot, so other stations go first
			p.offered, p.served = now, now
		}
	}
}

// follow decides whose turn it is after a frame. p is nil for an unlisted sender.
func (s *Station) follow(now time.Time, p *peer, f *frame) {
	forUs := p != nil && f.peer == s.cfg.Self
	// The station that we gave the turn may have sent a call at the same time, without having heard us. That call
	// counts as its answer only if our own frame was a call too.
	crossedOurPoll := f.opening && !s.turn.opening
	answer := s.phase == awaiting && p != nil && p == s.asked && !crossedOurPoll
	s.access.overhear(now, f)
	switch {
	case s.inRound() && (f.handover == back || f.opening): // the slots go on, since not all stations have heard this
		s.hearInRound(now, p, f)
	case p != nil && slices.Contains(f.slots, s.cfg.Self):
		s.awaitSlot(now, p, f)
	case answer && f.handover == more: // wait for the rest of the answer
		s.until = now.Add(s.cfg.within(min(f.grant, shortTurn)))
	case forUs && f.handover == poll: // we have one turn, and then hand back
		s.phase = listening
		s.control(now.Add(answerAfter), p, f.grant)
		s.turn.polled, s.turn.urgentOnly, s.access.failures = true, f.urgentOnly, 0
	case forUs && (f.handover == pass || f.handover == back) && (answer || s.phase == listening): // we are in control
		if answer {
			p.served = now
			s.roll.answered(now, len(f.packets) > 0 || f.index > 0, 1)
		}
		s.control(now.Add(answerAfter), p, f.grant)
		s.spare, s.access.failures = min(s.spare+1, silentAfter), 0
	case f.peer == s.cfg.Self && !answer && s.phase != listening:
		// A caller has broken in. It gets its turn later, but its carrier may have delayed the awaited answer.
		if s.phase == awaiting && s.asked != nil && now.Sub(s.asked.offered) < s.cfg.within(usualTurn) {
			s.until = later(s.until, now.Add(s.cfg.within(1)))
		}
	case forUs && f.handover == out: // our partner has finished, so we may call before the others
		s.phase = listening
		s.access.failures = 0
		s.access.goFirst(now.Add(s.cfg.calls(2)))
	default: // another station is in control, or the frequency is free
		s.phase = listening
	}
}

// noteIdleTime accounts for the time in which we have only listened. It runs before a frame changes the phase.
func (s *Station) noteIdleTime(now time.Time) {
	if s.phase != listening {
		return
	}
	// We aren't in control, so our roll call (see roll.go) was broken off. It resumes only while callers still go first.
	if !s.roll.leads(now) {
		s.roll.credit = 0
	}
	// The frequency was free for as long as a pause. Callers have had their chance, so the next pause can wait.
	if now.Sub(s.access.free) > s.cfg.calls(pauseWindow+1) {
		s.busySince = now
	}
}
