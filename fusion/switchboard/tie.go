package switchboard

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
)

// Ties are the lines to the other sites of the tree. Its methods don't block for long.
type Ties interface {
	// Has reports whether a site is another member of the tree.
	Has(fusion.Site) bool
	// Check says why a site can't be called now.
	Check(fusion.Site) error
	// Dial is Dialler.Dial for a number of such a site.
	Dial(to fusion.Number, from Caller) (Line, error)
}

// ErrNoWay refuses a call to a site that no live link reaches.
var ErrNoWay = fusion.E(fusion.CutOff, "no_live_way", "no link carries speech to that site now; leave a message")

// Away is why nobody hears at the other end of an answered line. It is empty while somebody does.
type Away string

// The reasons.
const (
	AwayHolding Away = "holding" // the other end holds or transfers the call
	AwaySilent  Away = "silent"  // nothing comes from the other end
)

// SetAway is what a line says of its other end.
func (s *Switchboard) SetAway(line Line, why Away) {
	s.locked(func() {
		if p := s.lines[line]; p != nil {
			p.away = why
			s.publish(p.call)
		}
	})
}

type noTies struct{}

func (noTies) Has(fusion.Site) bool                     { return false }
func (noTies) Check(fusion.Site) error                  { return ErrNoWay }
func (noTies) Dial(fusion.Number, Caller) (Line, error) { return nil, ErrNoWay }

// isDutyRoom reports whether a number stands for its site's dispatchers.
func isDutyRoom(n fusion.Number) bool { return n.Valid() && n.Local() == 0 }

// atOtherSite reports whether a number that is no group here must be called at its own site.
func (s *Switchboard) atOtherSite(n fusion.Number) bool {
	return n.Addressable() && s.deps.Ties.Has(n.Site()) && !s.deps.Dialler.Registered(n) && !s.hasPage(n)
}

// farNumber reads digits as a number of another site. It returns 0 if they can't be one.
func (s *Switchboard) farNumber(dialled string) fusion.Number {
	if n, err := fusion.ParseNumber(dialled, 0); err == nil && dialled[0] != '0' && s.atOtherSite(n) {
		return n
	}
	return 0
}

// toSite calls a number of another site for a telephone.
func (s *Switchboard) toSite(c *liveCall, n fusion.Number) {
	c.To = n
	c.calling.line.Ringing()
	s.setStatus(c, StatusDialling)
	s.ringTie(c)
}

// ringTie calls c.To at its site. A call waits in a duty room's queue as long as one from outside would.
func (s *Switchboard) ringTie(c *liveCall) {
	c.Floor = false // a tie line has no talk key
	if !isDutyRoom(c.To) || c.returnTo != 0 {
		s.setTimeout(c, s.cfg.Unanswered, func() { s.handleUnanswered(c, NoAnswer) })
	}
	from := c.From
	from.Exercise = c.Exercise
	if from.Unit != 0 {
		from.Name = cmp.Or(from.Name, s.deps.Directory.Name(from.Unit))
	}
	s.ring(c, Target{Unit: c.To, tieFrom: &from}, func(p *party) { c.called = p })
}

// handleTie handles a call from another site. It reaches this site's people and positions, and leads nowhere else.
func (s *Switchboard) handleTie(c *liveCall, digits string) {
	c.Exercise = c.From.Exercise
	kind, n, _ := s.deps.Directory.Resolve(digits)
	if dialled, _ := fusion.ParseNumber(digits, 0); isDutyRoom(dialled) && !s.deps.Ties.Has(dialled.Site()) {
		if entry, ok := s.deps.Directory.TrunkEntry("", ""); ok {
			kind, n = ToPosition, entry
		}
	}
	switch {
	case kind == ToPosition:
		s.enqueueIfRoom(c, n)
	case kind == ToUnit && !s.deps.Ties.Has(n.Site()):
		s.toUnit(c, n)
	default:
		s.finish(c, NotFound)
	}
}

// checkTieInGroup refuses a line to another site in a group where people need a key to talk.
func (s *Switchboard) checkTieInGroup(p *party, group fusion.Number) error {
	if p.line.Caller().Site != 0 && !s.deps.Directory.Duplex(group) {
		return fusion.E(fusion.BadRequest, "share_the_group", "a caller at another site has no talk key: share the group")
	}
	return nil
}
