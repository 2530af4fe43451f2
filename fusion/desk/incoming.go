package desk

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Incoming implements desk.Incoming: it decides where a new call goes.
func (s *Switchboard) Incoming(line Line, digits string) {
	s.locked(func() {
		from := line.Caller()
		if s.full(digits) || s.closed {
			s.refuse(line, Overloaded)
			if from.Unit == 0 {
				s.miss(from, digits, string(Overloaded))
			}
			return
		}
		c := s.begin(from, StatusRinging)
		c.a = s.enlist(c, line)
		if from.Unit == 0 {
			s.outside(c, digits)
			return
		}
		s.inside(c, digits)
	})
}

// full reports whether there is no room for another call. Emergency calls may use a tenth more. Calls that were
// taken over don't count, so that a node isn't full just when another one is gone.
func (s *Switchboard) full(dialled string) bool {
	own := 0
	for _, c := range s.calls {
		if !c.adopted {
			own++
		}
	}
	return own >= s.cfg.Calls && (own >= s.cfg.Calls+s.cfg.Calls/10 || !s.emergency(dialled))
}

func (s *Switchboard) refuse(line Line, cause Cause) {
	s.background(func(context.Context) { line.Hang(cause) })
}

// outside handles a call from an unauthenticated caller. It goes only to a position's queue.
func (s *Switchboard) outside(c *live, digits string) {
	pos, ok := s.d.Directory.TrunkEntry(c.From.Trunk, digits)
	if !ok {
		s.finish(c, NotFound)
		return
	}
	if s.emergency(digits) { // this site answers the emergency number
		s.enqueue(c, pos)
		return
	}
	s.admitTo(c, pos)
}

// inside handles a call from one of our extensions.
func (s *Switchboard) inside(c *live, digits string) {
	d := s.destination(digits)
	switch d.kind {
	case ToEmergency:
		prefix, _ := s.d.Directory.Class(c.From.Unit).match(digits)
		s.callEmergency(c, d, prefix.Trunk)
	case ToGroup:
		s.toGroup(c, d.number)
	case ToPosition:
		s.admitTo(c, d.number)
	case ToUnit:
		s.toUnit(c, d.number)
	default:
		if number, ok := s.pickUpCode(c.From.Unit, digits); ok {
			c.Digits = digits
			s.pickUp(c, number)
			return
		}
		s.outgoing(c, digits)
	}
}

// toGroup lets an extension into a group if its unit may join it.
func (s *Switchboard) toGroup(c *live, group fusion.Number) {
	c.To = group
	opt, err := s.d.Directory.Membership(c.From.Unit, group)
	if err != nil {
		s.finish(c, NotAllowed)
		return
	}
	opt.Via = "phone"
	p, phase := c.a, c.phase
	s.background(func(ctx context.Context) {
		if p.line.Answer(ctx) != nil {
			s.Ended(p.line, Normal)
			return
		}
		s.locked(func() {
			if c.phase == phase {
				s.intoGroup(c, p, group, opt)
			}
		})
	})
}

// intoGroup seats an answered line in a group.
func (s *Switchboard) intoGroup(c *live, p *party, group fusion.Number, opt talk.JoinOptions) {
	if p.gone || c.Status == StatusEnded {
		return
	}
	tone, duplex := GroupJoined, s.d.Directory.Duplex(group)
	if duplex {
		tone = ConferenceJoined
	}
	if c.emergency == nil {
		opt.Gateway = p.line.Caller().Trunk
	}
	if err := s.sit(p, fusion.GroupTalk(group), opt, duplex); err != nil {
		s.turnAway(c, p, err)
		return
	}
	s.quiet(c)
	p.up, c.Group, c.back = true, group, 0
	if c.Answered.IsZero() {
		c.Answered = time.Now()
	}
	p.line.Play(tone)
	s.set(c, StatusInGroup)
}

// toUnit rings a unit's telephone, its console, or both.
func (s *Switchboard) toUnit(c *live, unit fusion.Number) {
	c.To = unit
	if unit == c.From.Unit {
		s.finish(c, BusyHere)
		return
	}
	phone := s.d.Directory.Extension(unit) && s.d.Dialler.Registered(unit)
	if !phone && !s.d.Directory.Online(unit) {
		s.finish(c, NoAnswer)
		return
	}
	c.a.line.Ringing()
	s.set(c, StatusRinging)
	s.after(c, s.cfg.Unanswered, func() { s.unreached(c, NoAnswer) })
	if phone {
		s.ring(c, Target{Unit: unit, From: s.shownAs(c)}, func(p *party) { c.b = p })
	}
}

// shownAs returns the caller ID that the called person sees.
func (s *Switchboard) shownAs(c *live) string {
	switch {
	case c.From.Unit != 0:
		return c.From.Unit.String()
	// An emergency service must be able to find the caller and call back.
	case c.From.Withheld && c.emergency == nil:
		return "anonymous"
	}
	return c.From.Digits
}

// ring dials a target for a call, and calls keep with its line, unless the call went elsewhere meanwhile. If
// somebody has taken the call by then, the telephone lists no missed one.
func (s *Switchboard) ring(c *live, to Target, keep func(*party)) {
	phase, err := c.phase, s.fenced(to.Trunk, c.Exercise)
	s.dialing++
	s.background(func(ctx context.Context) {
		var line Line
		if err == nil {
			line, err = s.d.Dialler.Dial(ctx, to)
		}
		s.locked(func() {
			was := s.dialed(line)
			switch {
			case c.phase != phase || c.Status == StatusEnded:
				if err == nil && !was.ended {
					s.refuse(line, c.tooLate())
				}
			case err != nil:
				s.d.Log.Info("call not put through", "call", c.ID.String(), "error", err)
				if c.robot != nil {
					c.robot.NotDialled(err)
				}
				s.missedRing(c, causeOf(err))
			default:
				p := s.enlist(c, line)
				keep(p)
				s.catchUp(p, was)
			}
		})
	})
}

// tooLate returns why a line isn't needed that was dialled for an earlier phase of the call.
func (c *live) tooLate() Cause {
	switch c.Status {
	case StatusAnswered, StatusHeld, StatusInGroup:
		return Elsewhere
	}
	return Normal
}

// dialed returns what a line did before Dial returned it. Such events are dropped once no Dial is running.
func (s *Switchboard) dialed(line Line) (was early) {
	if e := s.early[line]; e != nil {
		was = *e
		delete(s.early, line)
	}
	if s.dialing--; s.dialing == 0 {
		clear(s.early)
	}
	return was
}

// catchUp handles those events: a telephone may answer before Dial returns.
func (s *Switchboard) catchUp(p *party, was early) {
	switch {
	case was.ended:
		s.gone(p, was.cause)
	case was.answered:
		p.up = true
		s.connect(p)
	case was.rang:
		s.rang(p)
	}
}

// unknown returns the event record of a line that Dial may be about to return.
func (s *Switchboard) unknown(line Line) *early {
	if s.dialing == 0 {
		return &early{}
	}
	e := s.early[line]
	if e == nil {
		e = &early{}
		s.early[line] = e
	}
	return e
}

// missedRing ends a call if only the failed line could have answered it.
func (s *Switchboard) missedRing(c *live, cause Cause) {
	switch {
	case c.emergency != nil && c.waits():
		s.nextTrunk(c)
	case c.Status != StatusRinging && c.Status != StatusDialling:
	case c.To != 0 && s.d.Directory.Online(c.To) && cause != Refused && c.robot == nil: // its console still rings
	default:
		s.unreached(c, cause)
	}
}

// unreached ends a call that nobody took. A transferred call returns to where it came from.
func (s *Switchboard) unreached(c *live, cause Cause) {
	if s.comesBack(c, cause) {
		return
	}
	if c.back == 0 {
		s.finish(c, cause)
		return
	}
	for _, p := range c.parties() {
		if p != c.a {
			s.drop(p, cause)
		}
	}
	c.b, c.rings = nil, nil
	pos := c.back
	c.back = 0
	s.enqueue(c, pos)
}

func causeOf(err error) Cause {
	switch fusion.FaultOf(err) {
	case fusion.NotFound:
		return NotFound
	case fusion.NotAllowed:
		return NotAllowed
	case fusion.Busy:
		return BusyHere
	}
	return Failed
}

// admitTo puts a new call into a position's queue (席位), unless too many wait there.
func (s *Switchboard) admitTo(c *live, pos fusion.Number) {
	if s.waiting(pos) >= s.cfg.Queue {
		c.Position = pos
		s.finish(c, BusyHere)
		return
	}
	s.enqueue(c, pos)
}

func (s *Switchboard) waiting(pos fusion.Number) (n int) {
	for _, c := range s.calls {
		if c.Position == pos && c.Status == StatusQueued {
			n++
		}
	}
	return n
}

// enqueue makes a call wait at a position, even a full one, because an accepted call is never cut off. The
// position's telephones ring at once, and the duty phone too if nobody is at the console. A position where
// nobody would hear the call is skipped.
func (s *Switchboard) enqueue(c *live, pos fusion.Number) {
	s.quiet(c)
	pos = s.staffed(pos)
	c.Position = pos
	s.set(c, StatusQueued)
	if c.a != nil && c.a.up {
		s.greet(c)
	} else {
		s.ringBack(c)
		s.greetLater(c)
	}
	phones := s.d.Directory.Phones(pos)
	if !slices.Contains(s.d.Directory.Staffed(), pos) {
		phones = append(phones, s.d.Directory.DutyPhone(pos))
	}
	s.ringAll(c, phones)
	s.attend(c, s.cfg.DutyAfter)
}

// ringAll rings telephones for a waiting call. Those that ring already continue.
func (s *Switchboard) ringAll(c *live, units []fusion.Number) {
	for _, n := range units {
		if n == 0 || n == c.From.Unit || c.rung(n) || !s.d.Dialler.Registered(n) {
			continue
		}
		s.ring(c, Target{Unit: n, From: s.shownAs(c)}, func(p *party) {
			if c.rung(n) { // it was dialled twice
				s.drop(p, Elsewhere)
				return
			}
			c.rings = append(c.rings, p)
		})
	}
}

// louder rings the duty phone too, again and again until somebody answers. Later the call moves to the
// overflow position. If there is none, it goes on waiting, because nobody who calls for help is cut off.
func (s *Switchboard) louder(c *live) {
	next := s.d.Directory.Overflow(c.Position)
	if next != 0 && next != c.Position && time.Since(c.Since) >= s.cfg.DutyAfter+s.cfg.Overflow {
		s.moveOn(c, next)
		return
	}
	c.forwarded = 0 // telephones may be forwarded again in each round
	s.ringAll(c, append(s.d.Directory.Phones(c.Position), s.d.Directory.DutyPhone(c.Position)))
	wait := s.cfg.DutyAfter
	if left := s.cfg.DutyAfter + s.cfg.Overflow - time.Since(c.Since); left > 0 {
		wait = min(wait, left)
	}
	s.attend(c, wait)
}

// outgoing calls outside for an extension, by a trunk, if its class of service allows it.
func (s *Switchboard) outgoing(c *live, digits string) {
	c.Digits = digits
	class := s.d.Directory.Class(c.From.Unit)
	prefix, ok := class.match(digits)
	// With the code 10, 110 is dialled as 10110, which could also be a colleague's full number. No such
	// colleague exists here.
	rest := digits[prefix.Strip:]
	if d := s.destination(rest); d.kind == ToEmergency && d.digits == rest {
		s.callEmergency(c, d, prefix.Trunk)
		return
	}
	if !ok {
		s.finish(c, NotAllowed)
		return
	}
	if s.out[class.Name] >= class.calls() {
		s.finish(c, BusyHere)
		return
	}
	s.out[class.Name]++
	c.class = class.Name
	c.a.line.Ringing()
	s.set(c, StatusDialling)
	s.after(c, s.cfg.Unanswered, func() { s.finish(c, NoAnswer) })
	s.ring(c, Target{Digits: rest, Trunk: prefix.Trunk, From: s.shownAs(c)}, func(p *party) { c.b = p })
}

// Answered implements LineEvents.
func (s *Switchboard) Answered(line Line, early bool) {
	s.locked(func() {
		p := s.lines[line]
		switch {
		case p == nil && early:
			s.unknown(line).rang = true
		case p == nil:
			s.unknown(line).answered = true
		case early:
			s.rang(p)
		case !p.up:
			p.up = true
			s.connect(p)
		}
	})
}

// connect joins an answered outgoing line with the party it was dialled for.
func (s *Switchboard) connect(p *party) {
	c := p.call
	if p == c.a { // we answered this line ourselves
		return
	}
	for _, o := range append([]*party{c.b}, c.rings...) {
		if o != nil && o != p {
			s.drop(o, Elsewhere)
		}
	}
	c.b, c.rings = p, nil
	s.leaveLineup(c, true)
	if c.To == 0 {
		c.To = p.of() // the telephone that answered a waiting call
	}
	if c.Group != 0 { // a dispatcher is calling it into a group
		s.intoGroup(c, p, c.Group, s.callOptions(p))
		return
	}
	s.bridge(c)
}

// bridge connects a call's lines, and the console that serves it, in one conversation.
func (s *Switchboard) bridge(c *live) {
	s.quiet(c)
	s.handedOver(c)
	c.back = 0
	if c.Talk.IsZero() {
		c.Talk = s.d.Talks.OpenCall(c.ID, c.Floor)
	}
	if c.Answered.IsZero() {
		c.Answered = time.Now()
	}
	s.set(c, StatusAnswered)
	for _, p := range c.parties() {
		s.take(c, p)
	}
	s.limit(c)
	s.watchOver(c)
}

// limit ends a call with an outside line after the time that its class of service allows. Emergency calls
// have no limit.
func (s *Switchboard) limit(c *live) {
	if c.class != "" && c.emergency == nil {
		class := s.d.Directory.Class(c.From.Unit)
		s.after(c, class.minutes(), func() { s.finish(c, Normal) })
	}
}

// take answers a line of a call if necessary, and seats it.
func (s *Switchboard) take(c *live, p *party) {
	if p.up {
		s.seatInCall(c, p)
		return
	}
	s.background(func(ctx context.Context) {
		err := p.line.Answer(ctx)
		s.locked(func() {
			switch {
			case p.gone || c.Status == StatusEnded:
			case err != nil: // the caller hung up before the answer
				c.Answered = time.Time{}
				s.gone(p, Normal)
			default:
				p.up = true
				s.seatInCall(c, p)
			}
		})
	})
}

// seatInCall seats a line in its call's conversation, unless the call went elsewhere meanwhile, by a transfer
// or into a group.
func (s *Switchboard) seatInCall(c *live, p *party) {
	if c.Talk.IsZero() || c.Status != StatusAnswered && c.Status != StatusHeld {
		return
	}
	if err := s.sit(p, c.Talk, s.callOptions(p), !c.Floor); err != nil {
		s.d.Log.Warn("a line could not be seated", "call", c.ID.String(), "error", err)
		s.finish(c, Failed)
		return
	}
	if c.Status == StatusHeld {
		s.park(p)
	}
}

// Held implements LineEvents. While the far end has us on hold, it hears nothing and loses the floor.
func (s *Switchboard) Held(line Line, held bool) {
	s.locked(func() {
		if p := s.lines[line]; p != nil && p.seat != nil {
			p.seat.Hold(held)
			s.show(p.call) // what another node needs for the line has changed too
		}
	})
}

// Ended implements LineEvents.
func (s *Switchboard) Ended(line Line, cause Cause) {
	s.locked(func() {
		if p := s.lines[line]; p != nil {
			s.gone(p, cause)
			return
		}
		e := s.unknown(line)
		e.ended, e.cause = true, cause
	})
}

// gone handles a line that has ended. Its call ends too, unless others still ring for it.
func (s *Switchboard) gone(p *party, cause Cause) {
	p.gone = true
	delete(s.lines, p.line)
	s.unseat(p)
	c := p.call
	for i, r := range c.rings {
		if r == p {
			c.rings = append(c.rings[:i:i], c.rings[i+1:]...)
			if cause == Forwarded {
				s.forward(c, p)
			}
			return // the call goes on waiting
		}
	}
	if p == c.referrer { // its transfer goes on
		c.referrer, c.recall = nil, p.line.Unit()
		return
	}
	if p == c.b && !p.up {
		if cause == Forwarded && s.forward(c, p) {
			return
		} else if cause == Forwarded {
			cause = NoAnswer
		}
		c.b = nil
		s.missedRing(c, cause)
		return
	}
	if p == c.a && !p.up && cause == Failed { // our answer didn't set the call up, so nobody has spoken
		c.Answered = time.Time{}
	}
	s.finish(c, cause)
}
