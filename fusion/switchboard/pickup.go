package switchboard

import (
	"context"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
)

// Telephones can pick up (代接) a colleague's call. They dial a code, Config.PickUp. The code alone takes
// the call that has rung longest, and the code with a number takes the one that rings there.
// The console's PickUp is in dispatch.go.

// pickUpCode reports whether an extension has dialled the code, and returns the number after it. If its class
// of service has a prefix for these digits, they are for the telephone exchange.
func (s *Switchboard) pickUpCode(extension fusion.Number, dialled string) (number string, ok bool) {
	if prefix, _ := s.deps.Directory.Class(extension).match(dialled); s.cfg.PickUp == "" || prefix.Digits != "" {
		return "", false
	}
	digits := strings.TrimRight(input.Telephone(input.Plain(dialled)), "#")
	return strings.CutPrefix(digits, s.cfg.PickUp)
}

// pickUp gives an extension the call that rings at a number, or at any colleague's if there is no number.
func (s *Switchboard) pickUp(c *liveCall, number string) {
	var ringingAt fusion.Number
	if number != "" {
		d := s.destination(number)
		switch d.kind {
		case ToEmergency:
			s.callEmergency(c, d, "")
			return
		case ToUnit, ToPosition:
			ringingAt = d.number
		default:
			s.finish(c, NotFound)
			return
		}
	}
	s.answerPickup(c, func() *liveCall { return s.longestRinging(c.From.Unit, ringingAt) })
}

// answerPickup answers a line and then gives it the call that find returns. Until the line is up, the call
// goes on ringing, because a colleague may answer first, or this caller may hang up.
func (s *Switchboard) answerPickup(c *liveCall, find func() *liveCall) {
	if find() == nil {
		s.finish(c, NotFound)
		return
	}
	p := c.calling
	c.pickup = true
	s.background(func(ctx context.Context) {
		err := p.line.Answer(ctx)
		s.locked(func() {
			switch ringing := find(); {
			case p.gone || c.Status == StatusEnded:
			case err != nil:
				s.handleLineEnded(p, Normal)
			case ringing == nil:
				p.answered = true
				s.finish(c, NotFound)
			default:
				p.answered = true
				s.connectPickup(ringing, p)
			}
		})
	})
}

// connectPickup connects an answered line with a ringing call. The call with which the line came is removed.
func (s *Switchboard) connectPickup(c *liveCall, p *party) {
	pickupCall := p.call
	s.nextPhase(pickupCall)
	pickupCall.calling, pickupCall.Status = nil, StatusEnded
	delete(s.calls, pickupCall.ID)
	for _, o := range append([]*party{c.called}, c.ringing...) {
		if o != nil {
			s.drop(o, Elsewhere)
		}
	}
	c.To = p.line.Unit()
	c.called, c.ringing = p, nil
	p.call = c
	s.bridge(c)
}

// longestRinging returns the call that has rung longest at a number, or anywhere if it is 0, among those that
// the extension may pick up.
func (s *Switchboard) longestRinging(extension, ringingAt fusion.Number) (first *liveCall) {
	for _, c := range s.calls {
		if (first == nil || c.Since.Before(first.Since)) && s.mayPickUp(extension, ringingAt, c) {
			first = c
		}
	}
	return first
}

func (s *Switchboard) mayPickUp(extension, ringingAt fusion.Number, c *liveCall) bool {
	return c.From.Unit != extension && slices.ContainsFunc(c.ringsAt(), func(n fusion.Number) bool {
		return (ringingAt == 0 || ringingAt == n) && s.deps.Directory.Colleagues(extension, n)
	})
}

// ringsAt lists the units and the position where a call rings, if others may answer it.
func (c *liveCall) ringsAt() (list []fusion.Number) {
	telephoneCallsUnit := c.Status == StatusRinging && c.calling != nil
	consoleCallsUnit := c.Status == StatusDialling && c.Digits == ""
	switch {
	case c.emergency != nil || c.Group != 0 || c.robot != nil: // no telephone may pick these up
	case c.Status == StatusQueued:
		list = append(list, c.Position)
		for _, p := range c.ringing {
			list = append(list, p.dialledUnit())
		}
	case telephoneCallsUnit, consoleCallsUnit:
		list = append(list, c.To)
	}
	return slices.DeleteFunc(list, func(n fusion.Number) bool { return n == 0 })
}
