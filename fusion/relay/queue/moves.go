package queue

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// Move is a dispatcher's change to a letter's place on thin links: it goes first, or it waits for a fast link.
type Move struct {
	Key Key
	To  string // state.MoveForward or state.MoveLater
}

// Moves is the input that lists all moves in force, the oldest first.
type Moves []Move

func (in Moves) apply(m *Machine) {
	before := m.budget.moves
	m.budget.moves = in
	m.rankMoved(slices.Concat(before, in))
}

func (q *Letters) readMoves(v *state.View) ([]Input, error) {
	list, err := v.ThinMoves()
	var moves Moves
	for _, x := range list {
		moves = append(moves, Move{q.opKey(stream{x.Move.Site, x.Incarnation}, x.Seq), x.Move.To})
	}
	if err != nil || slices.Equal(moves, q.machine.budget.moves) {
		return nil, err
	}
	return []Input{moves}, nil
}

func (e *queuedLetter) isAboutHelp() bool {
	return e.claim != nil && (e.claim.Class == op.Help || e.claim.Vital)
}

func (e *queuedLetter) isMovable() bool {
	return e.claim != nil && (e.claim.Sketch || (e.claim.Class == op.Words && !e.claim.Vital && e.claim.Defines == ""))
}

// moveOf returns a letter's move and its index. The move is empty if there is none.
func (m *Machine) moveOf(e *queuedLetter) (to string, index int) {
	i := slices.IndexFunc(m.budget.moves, func(x Move) bool { return x.Key == e.Key })
	if i < 0 || !e.isMovable() {
		return "", 0
	}
	return m.budget.moves[i].To, i
}

// movedRank returns a letter's rank after its move, if any. Letters that are moved forward go in the order of their
// moves, right behind those about calls for help.
func (m *Machine) movedRank(e *queuedLetter) rank {
	r := e.ownRank
	switch to, i := m.moveOf(e); to {
	case state.MoveLater:
		r.class, r.lane = op.Later, lastLane
	case state.MoveForward:
		if e.claim.Sketch { // it takes many packets, so it passes only words below immediate
			r.class, r.lane, r.lift = op.Words, plainLane, int(r.precedence)
			r.turn, r.anyBearer = time.Time{}.Add(time.Duration(i)), !m.isUrgentEnough(e, e.ownRank)
			break
		}
		first := m.behindHelp()
		// Allow every bearer only if none would take the letter. Otherwise it might leave a working link for an untried
		// one.
		r.anyBearer = !m.isUrgentEnough(e, r)
		r.lane, r.turn = flashLane, first.turn.Add(time.Duration(i+1))
		r.lift = int(r.precedence) - first.standing()
		r = e.ownRank.raisedTo(r)
	}
	return r
}

// behindHelp returns the rank after which moved letters go: the head of the flash lane, or the last letter there
// that is about a call for help and hasn't left.
func (m *Machine) behindHelp() rank {
	r := rank{lane: flashLane, class: op.Words, precedence: fusion.FlashOverride}
	for _, e := range m.letters {
		if e.isAboutHelp() && e.left.at.IsZero() && e.rank.lane == flashLane && e.rank.compare(r) > 0 {
			r = e.rank
		}
	}
	return r
}

// rankMoved ranks the letters of some moves anew, with the definitions that they need.
func (m *Machine) rankMoved(moves Moves) {
	for _, x := range moves {
		e := m.letters[x.Key]
		if e == nil || !e.isMovable() {
			continue
		}
		if r := m.movedRank(e); r != e.rank {
			m.setRank(e, r)
			m.releaseDefinitions(e)
			m.pullDefinitions(e)
			if r.class == op.Later {
				m.recall(e)
			}
		}
	}
}

// recall takes a letter back from the devices that have begun it. A nearly sent letter still arrives.
func (m *Machine) recall(e *queuedLetter) {
	for _, l := range e.activeOn {
		for _, t := range l.sent {
			t.recalled = t.recalled || t.letter == e
		}
	}
	e.piecesLeft = 0
	m.cancelThinTransfers(e)
}

// departure says when and how a letter left.
type departure struct {
	at        time.Time
	bearer    string
	neighbour fusion.Site
}

// depart notes that a letter has left a thin link, and now waits for its acknowledgement.
func (m *Machine) depart(l *link, e *queuedLetter) {
	if !e.withdrawn { // even a dead link reports withdrawn letters as left, so they are no progress
		e.left, l.leftAt = departure{m.now, l.profile.Name, l.neighbour}, m.now
		m.noteProgress(l)
		if e.rank.class == op.Sum {
			m.budget.sumLeft(topic{e.Dest, e.claim.Subject}, m.now, m.sumPause(l))
		}
	}
	m.sentUnconfirmed(l, e)
}
