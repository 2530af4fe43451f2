package turns

import "slices"

// Stations of release 0.4 know no slots. They stop reading before a poll's list, and keep off for its grant.

// release is what a station's frames have shown about its program.
type release uint8

const (
	unknownRelease release = iota
	release04
	laterRelease
)

// unusedSlots is how many turns a station of unknown release may leave unused before it is polled alone.
const unusedSlots = 2

// markRelease sets a bit that release 0.4 reads and sets only in polls.
func (f *frame) markRelease() { f.urgentOnly = f.urgentOnly || f.handover != poll }

func (p *peer) learnRelease(f *frame) {
	switch {
	case f.handover == poll:
	case f.urgentOnly:
		p.release = laterRelease
	default:
		p.release = release04
	}
}

// readsSlots judges a station of unknown release by the others, since each wrong guess wastes a slot.
func (s *Station) readsSlots(p *peer) bool {
	if p.release != unknownRelease {
		return p.release == laterRelease
	}
	heard := func(r release) bool {
		return slices.ContainsFunc(s.peers, func(other *peer) bool { return other.release == r })
	}
	return p.misses < unusedSlots && heard(laterRelease) && !heard(release04)
}
