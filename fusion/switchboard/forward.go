package switchboard

import "github.com/guantong-net/guantong/fusion"

// Forwarder is implemented by a Line whose far end can name another number instead of answering.
type Forwarder interface {
	// ForwardedTo returns that number, once the line has ended with the cause Forwarded.
	ForwardedTo() string
}

// maxForwards limits how often in a row a call is forwarded, because two telephones may be forwarded to each
// other.
const maxForwards = 5

// forward rings where a telephone is forwarded to (呼叫转移). It returns false if the call can't go there.
func (s *Switchboard) forward(c *liveCall, p *party) bool {
	f, ok := p.line.(Forwarder)
	if !ok || c.forwardCount >= maxForwards {
		return false
	}
	c.forwardCount++
	digits := f.ForwardedTo()
	d := s.destination(digits)
	oneOfSeveral := p != c.called // several lines ring for a call that waits at a position
	fromOutside := c.From.Unit == 0
	plainTelephoneCall := c.calling != nil && c.referrer == nil && c.Group == 0 // no transfer, not into a group
	switch {
	case d.kind == ToUnit && c.personal: // a colleague's answer would count as the called person's
		return false
	case d.kind == ToUnit && d.number != c.From.Unit && s.deps.Dialler.Registered(d.number):
		if oneOfSeveral {
			s.ringAll(c, []fusion.Number{d.number})
			return true
		}
		c.called, c.To = nil, d.number
		s.ringInstead(c, Target{Unit: d.number, From: s.callerID(c)})
		return true
	case d.kind == toUnknown && (oneOfSeveral || fromOutside): // no number of this site, so try outside
		return s.forwardOut(c, p, digits)
	case oneOfSeveral || !plainTelephoneCall:
		// The cases below act as if the caller had dialled the number. That needs a plain call from a telephone.
		return false
	case d.kind == ToPosition:
		c.called = nil
		s.enqueueIfRoom(c, d.number)
		return true
	case d.kind == toUnknown:
		if _, allowed := s.deps.Directory.Class(c.From.Unit).match(digits); allowed {
			c.called, c.To = nil, 0
			s.callOutside(c, digits)
			return true
		}
	}
	return false
}

// forwardOut calls an outside number for a caller without a class of service: one from outside, or one who
// waits at a position. The class of the forwarded telephone decides, but the call doesn't count against its
// limit.
func (s *Switchboard) forwardOut(c *liveCall, p *party, digits string) bool {
	prefix, allowed := s.deps.Directory.Class(p.line.Unit()).match(digits)
	if !allowed {
		return false
	}
	to := Target{Digits: digits[prefix.Strip:], Trunk: prefix.Trunk, From: s.callerID(c)}
	if p == c.called {
		c.called = nil
		s.ringInstead(c, to)
		return true
	}
	s.ring(c, to, func(l *party) {
		l.forwardedFrom = p.line.Unit()
		c.ringing = append(c.ringing, l)
	})
	return true
}

// ringInstead rings another line instead of the one that was called, for the usual time.
func (s *Switchboard) ringInstead(c *liveCall, to Target) {
	s.setTimeout(c, s.cfg.Unanswered, func() { s.handleUnanswered(c, NoAnswer) })
	s.ring(c, to, func(l *party) { c.called = l })
	s.publish(c)
}
