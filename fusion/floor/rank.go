package floor

import "github.com/guantong-net/guantong/fusion"

// rank is the effective priority of a request or a burst (TS 24.380 §4.1.1.4). Between equals the order of
// arrival decides, which is kept elsewhere.
type rank struct {
	emergency  bool
	yields     bool
	breakIn    bool
	precedence fusion.Precedence
	user       uint8
	group      uint8
}

// above reports whether a goes before b, and which criterion (Level) decided.
func (a rank) above(b rank) (Level, bool) {
	switch {
	case a.emergency != b.emergency:
		return ByEmergency, a.emergency
	case a.yields != b.yields:
		return ByBreakIn, b.yields
	case a.breakIn != b.breakIn:
		return ByBreakIn, a.breakIn
	case a.precedence != b.precedence:
		return ByPrecedence, a.precedence.Above(b.precedence)
	case a.user != b.user:
		return ByUser, a.user > b.user
	}
	return ByGroup, a.group > b.group
}

// displaces reports whether a request of rank a interrupts a talker of rank b at once, whatever the settings are.
func (a rank) displaces(b rank) bool { return !b.emergency && (a.emergency || (b.yields && !a.yields)) }

// preempts reports whether a request of rank a interrupts a talker of rank b.
func (c *Config) preempts(a, b rank) bool {
	level, above := a.above(b)
	switch {
	case !above:
		return false
	case a.displaces(b):
		return true
	case level > c.PreemptBy: // a greater level is a weaker criterion: this one only orders the queue
		return false
	case level == ByPrecedence:
		return a.precedence <= c.PreemptFrom // at least as urgent: smaller is more urgent
	}
	return true
}

// grantedElsewhere reports whether another site granted the burst.
func (h Holding) grantedElsewhere() bool { return h.Site != 0 }

// site gives the site that granted the floor.
func (h Holding) site() fusion.Site {
	if h.grantedElsewhere() {
		return h.Site
	}
	return h.Unit.Site()
}

// preempts reports whether a request of rank a interrupts the talker. Against a talker at another site, only
// the criteria that both sites use count. Otherwise that talker would win the floor back by Outranks.
func (m *Machine) preempts(a rank) bool {
	h := m.hold.rank
	if m.hold.grantedElsewhere() {
		a.breakIn, a.user, a.group = false, 0, 0
		h.breakIn, h.user, h.group = false, 0, 0
	}
	return m.cfg.preempts(a, h)
}

// Outranks decides between two bursts that were both granted, at two sites or in two groups that are being
// patched: emergency, then the one that doesn't yield, then precedence, then the group's home site, then the lower
// site number, then the lower burst ID. Everybody who knows both bursts comes to the same result. The loser is
// revoked; its recording is kept.
func Outranks(a, b Holding, home fusion.Site) bool {
	sa, sb := a.site(), b.site()
	switch {
	case a.Emergency != b.Emergency:
		return a.Emergency
	case a.Yields != b.Yields:
		return b.Yields
	case a.Precedence != b.Precedence:
		return a.Precedence.Above(b.Precedence)
	case (sa == home) != (sb == home):
		return sa == home
	case sa != sb:
		return sa < sb
	}
	return string(a.Burst[:]) < string(b.Burst[:])
}
