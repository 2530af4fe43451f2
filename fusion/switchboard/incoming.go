package switchboard

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Dialling and answering may block, so they run in the background, without the lock. A call's phase increases
// whenever it is rerouted; background work that then finds another phase drops its result.

// Incoming implements switchboard.Incoming: it decides where a new call goes.
func (s *Switchboard) Incoming(line Line, digits string) {
	s.locked(func() {
		from := line.Caller()
		if s.isFull(digits) || s.closed {
			s.refuse(line, Overloaded)
			s.recordMissed(from, digits, string(Overloaded))
			return
		}
		c := s.newCall(from, StatusRinging)
		c.calling = s.addLine(c, line)
		if from.Site != 0 {
			s.handleTie(c, digits)
			return
		}
		if fromOutside := from.Unit == 0; fromOutside {
			s.handleOutside(c, digits)
			return
		}
		s.handleInside(c, digits)
	})
}

// isFull reports whether there is no room for another call. Emergency calls may exceed the limit by a tenth.
// Calls taken over from another node don't count, so that its failure doesn't fill this one.
func (s *Switchboard) isFull(dialled string) bool {
	own := 0
	for _, c := range s.calls {
		if !c.adopted {
			own++
		}
	}
	if own < s.cfg.Calls {
		return false
	}
	emergencyLimit := s.cfg.Calls + s.cfg.Calls/10
	return own >= emergencyLimit || !s.isEmergency(dialled)
}

func (s *Switchboard) refuse(line Line, cause Cause) {
	s.background(func(context.Context) { line.Hang(cause) })
}

// handleOutside handles a call from an unauthenticated caller. It goes only to a position's queue.
func (s *Switchboard) handleOutside(c *liveCall, digits string) {
	pos, ok := s.deps.Directory.TrunkEntry(c.From.Trunk, digits)
	if !ok {
		s.finish(c, NotFound)
		return
	}
	if s.isEmergency(digits) { // this site answers the emergency number
		c.Emergency = s.destination(digits).digits
		s.enqueue(c, pos)
		return
	}
	s.enqueueIfRoom(c, pos)
}

// handleInside handles a call from one of our extensions.
func (s *Switchboard) handleInside(c *liveCall, digits string) {
	d := s.destination(digits)
	switch d.kind {
	case ToEmergency:
		prefix, _ := s.deps.Directory.Class(c.From.Unit).match(digits)
		s.callEmergency(c, d, prefix.Trunk)
	case ToGroup:
		s.toGroup(c, d.number)
	case ToPosition:
		s.enqueueIfRoom(c, d.number)
	case ToUnit:
		s.toUnit(c, d.number)
	case ToSite:
		s.toSite(c, d.number)
	default:
		if number, ok := s.pickUpCode(c.From.Unit, digits); ok {
			c.Digits = digits
			s.pickUp(c, number)
			return
		}
		_, leadsOutside := s.deps.Directory.Class(c.From.Unit).match(digits)
		if far := s.farNumber(digits); far != 0 && !leadsOutside {
			s.toSite(c, far)
			return
		}
		s.callOutside(c, digits)
	}
}

// toGroup lets an extension into a group if its unit may join it.
func (s *Switchboard) toGroup(c *liveCall, group fusion.Number) {
	c.To = group
	opt, err := s.deps.Directory.Membership(c.From.Unit, group)
	if err != nil {
		s.finish(c, NotAllowed)
		return
	}
	opt.Via = "phone"
	s.planVideo(c) // the answer accepts or refuses the caller's video
	p, phase := c.calling, c.phase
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
func (s *Switchboard) intoGroup(c *liveCall, p *party, group fusion.Number, opt talk.JoinOptions) {
	if p.gone || c.Status == StatusEnded {
		return
	}
	tone, keying, duplex := GroupJoined, keyingOf(p.line), s.deps.Directory.Duplex(group)
	switch {
	case duplex:
		tone, keying = ConferenceJoined, OwnKey
	case keying == Yielding:
		tone, opt.Yields = Silence, true // the prompt would tell a whole conference to press *
	}
	if c.emergency == nil {
		opt.Gateway = p.line.Caller().Trunk // keeps an exercise's speech off a trunk that takes no part
	}
	if err := s.seat(p, fusion.GroupTalk(group), opt, duplex); err != nil {
		s.turnAway(c, p, err)
		return
	}
	s.nextPhase(c)
	p.answered = true
	c.Group, c.Keying = group, keying
	c.returnTo = 0
	if c.Answered.IsZero() {
		c.Answered = time.Now()
	}
	p.line.Play(tone)
	s.setStatus(c, StatusInGroup)
}

// toUnit rings a unit's telephone, its console, or both.
func (s *Switchboard) toUnit(c *liveCall, unit fusion.Number) {
	c.To = unit
	if unit == c.From.Unit {
		s.finish(c, BusyHere)
		return
	}
	hasTelephone := s.deps.Directory.Extension(unit) && s.deps.Dialler.Registered(unit)
	if !hasTelephone && !s.hasPage(unit) {
		s.finish(c, NoAnswer)
		return
	}
	c.calling.line.Ringing()
	s.setStatus(c, StatusRinging)
	s.setTimeout(c, s.cfg.Unanswered, func() { s.handleUnanswered(c, NoAnswer) })
	if hasTelephone {
		s.ring(c, Target{Unit: unit, From: s.callerID(c)}, func(p *party) { c.called = p })
	}
}

// callerID returns the caller ID that the called person sees.
func (s *Switchboard) callerID(c *liveCall) string {
	switch {
	case c.From.Unit != 0:
		return c.From.Unit.String()
	// An emergency service must be able to find the caller and call back.
	case c.From.Withheld && c.emergency == nil:
		return "anonymous"
	}
	return c.From.Digits
}

// ring dials a target in the background, and passes the new line to onLine. If the call was rerouted or has
// ended meanwhile, it hangs the line up instead.
func (s *Switchboard) ring(c *liveCall, to Target, onLine func(*party)) {
	c.trunk = to.Trunk
	c.foundNoLine = false
	to.Automatic = to.Trunk != "" && c.isAutomatic()
	to.Video = c.Video.State == VideoOffered && c.calling == nil && c.allowsVideo()
	phase := c.phase
	freed, err := false, s.checkFence(to.Trunk, c.Exercise) // the trunk may be closed to this exercise
	if err == nil {
		freed, err = s.findLine(c)
	}
	trunk := ""
	if err == nil {
		trunk = to.Trunk
	}
	c.dialling = append(c.dialling, trunk)
	s.dialing++
	s.background(func(ctx context.Context) {
		var line Line
		if err == nil {
			line, err = s.dial(ctx, to, freed)
		}
		s.locked(func() {
			i := slices.Index(c.dialling, trunk)
			c.dialling = slices.Delete(c.dialling, i, i+1)
			early := s.finishDial(line)
			switch {
			case c.phase != phase || c.Status == StatusEnded:
				if err == nil && !early.ended {
					s.refuse(line, c.lateDialCause())
				}
			case err != nil:
				s.deps.Log.Info("call not put through", "call", c.ID.String(), "error", err)
				if c.robot != nil {
					c.robot.NotDialled(err)
				}
				c.foundNoLine = fusion.ReasonOf(err) == "calls_full"
				s.handleRingFailure(c, causeOf(err))
			default:
				p := s.addLine(c, line)
				p.trunk = trunk
				onLine(p)
				s.replayEarlyEvents(p, early)
			}
		})
	})
}

// lateDialCause returns the cause for hanging up a line that is no longer needed when Dial returns it. With
// Elsewhere the telephone lists no missed call.
func (c *liveCall) lateDialCause() Cause {
	switch c.Status {
	case StatusAnswered, StatusHeld, StatusInGroup:
		return Elsewhere
	}
	return Normal
}

// finishDial notes that a Dial has returned, and returns the events that its line has had so far. Unclaimed
// events are dropped once no Dial is running.
func (s *Switchboard) finishDial(line Line) (early earlyEvents) {
	if e := s.early[line]; e != nil {
		early = *e
		delete(s.early, line)
	}
	s.dialing--
	if s.dialing == 0 {
		clear(s.early)
	}
	for _, retry := range s.afterDial {
		s.background(retry)
	}
	s.afterDial = nil
	return early
}

// replayEarlyEvents handles what a line did before Dial returned it: a telephone may answer that fast.
func (s *Switchboard) replayEarlyEvents(p *party, early earlyEvents) {
	switch {
	case early.ended:
		s.handleLineEnded(p, early.cause)
	case early.answered:
		p.answered = true
		s.connect(p)
	case early.rang:
		s.handleRinging(p)
	}
}

// earlyEventsOf returns where to note the events of an unknown line, which Dial may be about to return.
func (s *Switchboard) earlyEventsOf(line Line) *earlyEvents {
	if s.dialing == 0 {
		return &earlyEvents{}
	}
	e := s.early[line]
	if e == nil {
		e = &earlyEvents{}
		s.early[line] = e
	}
	return e
}

// handleRingFailure handles a dialled line that has failed. An emergency call tries its next trunk. Any
// other call counts as unanswered, unless it can still be answered elsewhere.
func (s *Switchboard) handleRingFailure(c *liveCall, cause Cause) {
	switch {
	case c.emergency != nil && c.waits():
		if c.foundNoLine || cause == Overloaded {
			s.preempt(c) // frees a line of the full trunk by ending an automatic call
		}
		s.nextTrunk(c)
	case c.rollCall && c.foundNoLine: // "busy" would blame the person
		s.finish(c, Overloaded)
	case c.Status != StatusRinging && c.Status != StatusDialling: // e.g. a queued call goes on waiting
	case c.To != 0 && s.ringsAtPage(c.To, c.By) && cause != Refused && c.robot == nil: // its page still rings
	default:
		s.handleUnanswered(c, cause)
	}
}

// handleUnanswered ends a call that nobody took. A transferred call returns to where it came from.
func (s *Switchboard) handleUnanswered(c *liveCall, cause Cause) {
	if s.returnToReferrer(c, cause) { // to the telephone that transferred it
		return
	}
	if c.returnTo == 0 { // no position to return to
		if cause != NoWay || !s.offerVoicemail(c) {
			s.finish(c, cause)
		}
		return
	}
	for _, p := range c.parties() {
		if p != c.calling {
			s.drop(p, cause)
		}
	}
	c.called, c.ringing = nil, nil
	pos := c.returnTo
	c.returnTo = 0
	s.enqueue(c, pos)
}

func causeOf(err error) Cause {
	if errors.Is(err, ErrNoWay) {
		return NoWay
	}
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

// enqueueIfRoom puts a new call into a position's queue (席位), unless too many wait there.
func (s *Switchboard) enqueueIfRoom(c *liveCall, pos fusion.Number) {
	if s.queueLength(pos) >= s.cfg.Queue {
		c.Position = pos
		s.finish(c, BusyHere)
		return
	}
	s.enqueue(c, pos)
}

func (s *Switchboard) queueLength(pos fusion.Number) (n int) {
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
func (s *Switchboard) enqueue(c *liveCall, pos fusion.Number) {
	s.nextPhase(c)
	pos = s.attendedPosition(pos)
	c.Position = pos
	s.setStatus(c, StatusQueued)
	if c.calling != nil && c.calling.answered {
		s.greet(c)
	} else {
		s.ringBack(c)
		s.greetLater(c)
	}
	phones := s.deps.Directory.Phones(pos)
	if !slices.Contains(s.deps.Directory.Staffed(), pos) {
		phones = append(phones, s.deps.Directory.DutyPhone(pos))
	}
	s.ringAll(c, phones)
	s.watchQueuedCall(c, s.cfg.DutyAfter) // calls escalate after that time
}

// ringAll rings telephones for a waiting call. Those that ring already continue.
func (s *Switchboard) ringAll(c *liveCall, units []fusion.Number) {
	for _, n := range units {
		if n == 0 || n == c.From.Unit || c.isRinging(n) || !s.deps.Dialler.Registered(n) {
			continue
		}
		s.ring(c, Target{Unit: n, From: s.callerID(c)}, func(p *party) {
			if c.isRinging(n) { // it was dialled twice
				s.drop(p, Elsewhere)
				return
			}
			c.ringing = append(c.ringing, p)
		})
	}
}

// escalate rings the duty phone too, again and again until somebody answers. Later the call moves to the
// overflow position. If there is none, it goes on waiting, because nobody who calls for help is cut off.
func (s *Switchboard) escalate(c *liveCall) {
	overflowAfter := s.cfg.DutyAfter + s.cfg.Overflow
	next := s.deps.Directory.Overflow(c.Position)
	if next != 0 && next != c.Position && time.Since(c.Since) >= overflowAfter {
		s.moveToPosition(c, next)
		return
	}
	c.forwardCount = 0 // telephones may be forwarded again in each round
	s.ringAll(c, append(s.deps.Directory.Phones(c.Position), s.deps.Directory.DutyPhone(c.Position)))
	wait := s.cfg.DutyAfter
	if left := overflowAfter - time.Since(c.Since); left > 0 {
		wait = min(wait, left)
	}
	s.watchQueuedCall(c, wait)
}

// callOutside calls outside for an extension, by a trunk, if its class of service allows it.
func (s *Switchboard) callOutside(c *liveCall, digits string) {
	c.Digits = digits
	class := s.deps.Directory.Class(c.From.Unit)
	prefix, ok := class.match(digits)
	// With the outside-line prefix 10, 110 is dialled as 10110, which could also be a unit's full number. By now
	// we know that there is no such unit.
	rest := digits[prefix.Strip:]
	if d := s.destination(rest); d.kind == ToEmergency && d.digits == rest {
		s.callEmergency(c, d, prefix.Trunk)
		return
	}
	if !ok {
		s.finish(c, NotAllowed)
		return
	}
	const intoGroup = false
	lineKept := c.forwardCount == 0 && s.keepsLastLine(prefix.Trunk, intoGroup)
	if s.outgoingByClass[class.Name] >= class.maxCalls() || lineKept {
		s.finish(c, BusyHere)
		return
	}
	s.outgoingByClass[class.Name]++
	c.class = class.Name
	c.calling.line.Ringing()
	s.setStatus(c, StatusDialling)
	s.setTimeout(c, s.cfg.Unanswered, func() { s.finish(c, NoAnswer) })
	s.ring(c, Target{Digits: rest, Trunk: prefix.Trunk, From: s.callerID(c)}, func(p *party) { c.called = p })
}

// Answered implements LineEvents. With onlyRinging set, the line only rings so far.
func (s *Switchboard) Answered(line Line, onlyRinging bool) {
	s.locked(func() {
		p := s.lines[line]
		switch {
		case p == nil && onlyRinging:
			s.earlyEventsOf(line).rang = true
		case p == nil:
			s.earlyEventsOf(line).answered = true
		case onlyRinging:
			s.handleRinging(p)
		case !p.answered:
			p.answered = true
			s.connect(p)
		}
	})
}

// connect joins an answered outgoing line with the party it was dialled for.
func (s *Switchboard) connect(p *party) {
	c := p.call
	if p == c.calling { // we answered this line ourselves
		return
	}
	for _, o := range append([]*party{c.called}, c.ringing...) {
		if o != nil && o != p {
			s.drop(o, Elsewhere)
		}
	}
	c.called, c.ringing = p, nil
	const gotThrough = true
	s.leaveEmergencyQueue(c, gotThrough)
	if c.To == 0 {
		c.To = p.dialledUnit() // the telephone that answered a waiting call
	}
	if c.Group != 0 { // a dispatcher is calling it into a group
		s.intoGroup(c, p, c.Group, s.callOptions(p))
		return
	}
	s.bridge(c)
}

// bridge connects a call's lines, and the console that serves it, in one conversation.
func (s *Switchboard) bridge(c *liveCall) { s.bridgeAs(c, StatusAnswered) }

func (s *Switchboard) bridgeAs(c *liveCall, status Status) {
	s.nextPhase(c)
	s.releaseReferrer(c)
	c.returnTo = 0
	if c.Talk.IsZero() {
		for _, p := range c.parties() {
			if _, needsKey := p.line.(HalfDuplexLine); needsKey && c.ByUnit != 0 && len(c.parties()) == 1 {
				c.Floor = true
			}
		}
		c.Talk = s.deps.Talks.OpenCall(c.ID, c.Floor)
	}
	if c.Answered.IsZero() {
		c.Answered = time.Now()
	}
	s.setStatus(c, status)
	for _, p := range c.parties() {
		s.answerAndSeat(c, p)
	}
	s.limitDuration(c)
	s.watchConsole(c)
}

// limitDuration ends a call with an outside line after the time that its class of service allows. Emergency
// calls have no limit.
func (s *Switchboard) limitDuration(c *liveCall) {
	if c.class != "" && c.emergency == nil {
		class := s.deps.Directory.Class(c.From.Unit)
		s.setTimeout(c, class.maxDuration(), func() { s.finish(c, Normal) })
	}
}

// answerAndSeat answers a line of a call if necessary, and seats it.
func (s *Switchboard) answerAndSeat(c *liveCall, p *party) {
	if p.answered {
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
				s.handleLineEnded(p, Normal)
			default:
				p.answered = true
				s.seatInCall(c, p)
			}
		})
	})
}

// seatInCall seats a line in its call's conversation, unless the call went elsewhere meanwhile, by a transfer
// or into a group.
func (s *Switchboard) seatInCall(c *liveCall, p *party) {
	connected := c.Status == StatusAnswered || c.Status == StatusHeld
	if c.Talk.IsZero() || !connected {
		return
	}
	if err := s.seat(p, c.Talk, s.callOptions(p), !c.Floor); err != nil {
		s.deps.Log.Warn("a line could not be seated", "call", c.ID.String(), "error", err)
		s.finish(c, Failed)
		return
	}
	if c.Status == StatusHeld {
		s.holdLine(p)
	}
}

// Held implements LineEvents. While the far end has us on hold, it hears nothing and loses the floor.
func (s *Switchboard) Held(line Line, held bool) {
	s.locked(func() {
		p := s.lines[line]
		if p == nil {
			return
		}
		if p.holds = held; p.seat != nil {
			p.seat.Hold(held)
			if p.call.robot != nil {
				p.call.robot.Held(held)
			}
			s.publish(p.call) // what another node needs for the line has changed too
		}
	})
}

// Ended implements LineEvents.
func (s *Switchboard) Ended(line Line, cause Cause) {
	s.locked(func() {
		if p := s.lines[line]; p != nil {
			s.handleLineEnded(p, cause)
			return
		}
		e := s.earlyEventsOf(line)
		e.ended, e.cause = true, cause
	})
}

// handleLineEnded handles a line that has ended. Its call ends too, unless others still ring for it.
func (s *Switchboard) handleLineEnded(p *party, cause Cause) {
	p.gone = true
	delete(s.lines, p.line)
	s.unseat(p)
	c := p.call
	for i, r := range c.ringing {
		if r == p {
			c.ringing = append(c.ringing[:i:i], c.ringing[i+1:]...)
			if cause == Forwarded {
				s.forward(c, p)
			}
			return // the call goes on waiting
		}
	}
	if p == c.referrer { // the telephone that transferred the call has hung up; the transfer goes on
		c.referrer, c.recall = nil, p.line.Unit()
		return
	}
	if p == c.called && !p.answered {
		if cause == Forwarded {
			if ringsElsewhere := s.forward(c, p); ringsElsewhere {
				return
			}
			cause = NoAnswer
		}
		c.called = nil
		s.handleRingFailure(c, cause)
		return
	}
	if p == c.calling && !p.answered && cause == Failed { // our answer didn't set the call up, so nobody has spoken
		c.Answered = time.Time{}
	}
	// If the dispatcher's page had gone, the caller may not have been heard; the call's log entry shows that.
	c.consoleGone = s.lacksConsole(c)
	s.finish(c, cause)
}
