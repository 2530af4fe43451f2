package queue

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// A claim (op.Claim) says how an op may use a thin link, which is a very slow one such as Beidou. It decides the rank
// of the op's letter: its place in that link's queues. See "The budget" in fusion/relay/THIN.md.

// readClaim reads an op's claim from the record and ranks its letter, and reports whether this call did so. It waits
// until a thin link could carry the letter, so that a site without such links doesn't read each op twice.
func (m *Machine) readClaim(e *queuedLetter) bool {
	if e.Kind != op.OpLetter || e.FastOnly || e.claim != nil || m.cfg.Claim == nil {
		return false
	}
	l := m.thinLinkTo(e.Dest)
	if l == nil {
		return false
	}
	claim, err := m.cfg.Claim(e.Key)
	if err != nil {
		return false // the letter keeps the class op.Words until it is queued again
	}
	m.countWaiting(-1, e)
	e.claim = &claim
	m.countWaiting(1, e)
	m.budget.admit(e, l, m.now)
	e.ownRank = e.rank
	if e.rank = m.movedRank(e); e.isAboutHelp() {
		m.rankMoved(m.budget.moves)
	}
	if claim.Defines != "" {
		m.definitions.of(e, claim.Defines).define(e)
	}
	return true
}

// reconsider is called when the routes to some sites stop being guesses. Parcels (ops that are routed along the tree)
// for them may have been left for a fast link, so their claims are dropped, to be read again.
func (m *Machine) reconsider(sites tree.Set) {
	for _, e := range m.letters {
		if c := e.claim; c != nil && c.Routed && c.Class == op.Later && c.Defines == "" && !c.For.And(sites).Empty() {
			if e.share != nil {
				e.share.waiting--
			}
			m.unqueue(e)
			m.countWaiting(-1, e)
			e.claim, e.share = nil, nil
			m.countWaiting(1, e)
		}
	}
}

// thinLinkTo returns the first thin link that leads towards a site, or nil.
func (m *Machine) thinLinkTo(dest fusion.Site) *link {
	for _, l := range m.links {
		if l.profile.isThin() && m.routes.leads(l.neighbour, dest) {
			return l
		}
	}
	return nil
}

// urgency is the precedence that status pages show. A letter that is left for a fast link counts as routine.
func (e *queuedLetter) urgency() fusion.Precedence {
	if e.FastOnly || (e.claim != nil && e.claim.Class == op.Later) {
		return fusion.Routine
	}
	return e.Precedence
}

// Foremost returns the key of the letter with the best rank, or the zero Key if none of the letters is known.
func (m *Machine) Foremost(keys []Key) Key {
	var first *queuedLetter
	for _, k := range keys {
		if e := m.letters[k]; e != nil && (first == nil || e.rank.compare(first.rank) < 0) {
			first = e
		}
	}
	if first == nil {
		return Key{}
	}
	return first.Key
}

// level returns a letter's queue on the link.
func (l *link) level(e *queuedLetter) fusion.Precedence {
	if l.profile.isThin() && e.yields {
		return lastLane
	}
	if l.profile.isThin() {
		return e.rank.lane
	}
	return e.Precedence
}

// claim implements Config.Claim.
func (q *Letters) claim(k Key) (op.Claim, error) {
	return state.Look(q.cfg.Record, func(v *state.View) (op.Claim, error) {
		o, err := q.opOf(v, k)
		if err != nil {
			return op.Claim{}, err
		}
		if q.cameDownByFile(v, k) {
			return op.Claim{Class: op.Later}, nil
		}
		return claimOf(v, o, k.Dest)
	})
}

// cameDownByFile reports whether a USB stick from a site above us brought a letter for a site above us. It isn't worth
// a thin link: the stick's writer is nearer to the destination, and gave the letter to every township.
func (q *Letters) cameDownByFile(v *state.View, k Key) bool {
	from := q.machine.letters[k].From
	if from == 0 || q.machine.hasLink(from) {
		return false
	}
	t, err := v.Tree()
	return err == nil && t.Within(q.cfg.Self, from) && t.Within(q.cfg.Self, k.Dest)
}

func claimOf(v *state.View, o *op.Op, dest fusion.Site) (op.Claim, error) {
	claim, err := v.Claim(o, dest)
	if err != nil {
		return claim, err
	}
	cargo, err := v.CargoOf(o)
	claim.Item, claim.Octets, claim.Copies = cargo.ID, recordOctets(o, cargo), len(o.Audience)
	return claim, err
}

func (q *Letters) opOf(v *state.View, k Key) (*op.Op, error) {
	if k.Author == q.cfg.Self {
		o, err := v.OpAt(k.Dest, k.Incarnation, k.Seq)
		return &o, err
	}
	letter, _, err := v.TransitLetter(q.transits[k])
	if err != nil {
		return nil, err
	}
	_, content, err := op.Read(letter)
	o, _ := content.(*op.Op) // the key is an op's
	return o, err
}

// ackLevel returns the precedence of a letter's acknowledgement: the letter's own, but at least immediate. A thin link
// sends only flash and above at once, so without a fast link it is raised for ops about a call for help.
func (q *Letters) ackLevel(c op.Content) fusion.Precedence {
	level := min(fusion.Precedence(levelOf(c)), fusion.Immediate)
	o, isOp := c.(*op.Op)
	if !isOp || level != fusion.Immediate || q.machine.hasOwnLink(o.Origin) {
		return level
	}
	claim, _ := state.Look(q.cfg.Record, func(v *state.View) (op.Claim, error) { return v.Claim(o, q.cfg.Self) })
	switch {
	case claim.Class == op.Help:
		return fusion.FlashOverride
	case claim.Vital:
		return fusion.Flash
	}
	return level
}
