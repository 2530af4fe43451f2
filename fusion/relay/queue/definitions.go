package queue

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// definition tracks the ops that make one unit or group known at one destination, and the ops that need it to be shown
// in full, as a text needs its sender's name. On a thin link a definition takes the rank of an op that needs it.
type definition struct {
	letters  []*queuedLetter // the newest letters that bring the definition to each site
	needers  []*queuedLetter // the letters that need the definition
	repeated bool            // a letter that repeats it has been acknowledged
}

type definitions map[topic]*definition

func (all definitions) of(e *queuedLetter, name string) *definition {
	t := topic{e.Dest, name}
	if all[t] == nil {
		all[t] = &definition{}
	}
	return all[t]
}

func isWithdrawn(e *queuedLetter) bool { return e.withdrawn }

// serves reports whether e still has to bring its definition to a site or a terminal that needer goes to.
func (e *queuedLetter) serves(needer *queuedLetter) bool {
	return !e.withdrawn && (e.Dest.Terminal() || !e.claim.For.And(needer.claim.For).Empty())
}

// define notes a letter that brings the definition, and ranks it.
func (d *definition) define(e *queuedLetter) {
	if !slices.ContainsFunc(d.letters, func(x *queuedLetter) bool { return !x.withdrawn || x.givenUp }) {
		d.needers = slices.DeleteFunc(d.needers, isWithdrawn) // an earlier definition has served those
	}
	replaced := func(x *queuedLetter) bool { return x.withdrawn || x.claim.For.Minus(e.claim.For).Empty() }
	d.letters = append(slices.DeleteFunc(d.letters, replaced), e)
	e.rank = d.rankOf(e)
}

// rankOf returns the rank of the most urgent letter that needs e. Acknowledged letters count too, since the
// receiver can't show them without e.
func (d *definition) rankOf(e *queuedLetter) rank {
	d.needers = slices.DeleteFunc(d.needers, func(x *queuedLetter) bool { return x.givenUp })
	r := e.ownRank
	for _, needer := range d.needers {
		if e.serves(needer) {
			r, e.claim.Readers = r.raisedTo(needer.rank), e.claim.Readers.Or(needer.claim.Readers)
		}
	}
	return r
}

func (r rank) raisedTo(s rank) rank {
	anyBearer := r.anyBearer || s.anyBearer
	if s.compare(r) < 0 {
		r = s
	}
	r.anyBearer = anyBearer
	return r
}

// known says which of the definitions that a letter repeats are no longer on their way to its destination.
func (all definitions) known(e *queuedLetter) op.Known {
	if e.claim == nil || len(e.claim.Names) == 0 {
		return op.Known{}
	}
	isOwed := func(name string) bool {
		d := all[topic{e.Dest, name}]
		return d != nil && !d.repeated && slices.ContainsFunc(d.letters, func(x *queuedLetter) bool { return x.serves(e) })
	}
	return op.Known{Sender: !isOwed(e.claim.Names[0]), Group: !slices.ContainsFunc(e.claim.Names[1:], isOwed)}
}

// noteArrived notes the definitions that an acknowledged letter has repeated.
func (all definitions) noteArrived(e *queuedLetter) {
	if e.claim == nil || e.left.at.IsZero() {
		return
	}
	for _, name := range e.claim.Names {
		if d := all[topic{e.Dest, name}]; d != nil {
			d.repeated = true
		}
	}
}

// forget drops withdrawn letters. Withdrawn needers stay while their definition is owed, since they set its rank.
func (all definitions) forget() {
	maps.DeleteFunc(all, func(_ topic, d *definition) bool {
		if d.letters = slices.DeleteFunc(d.letters, isWithdrawn); len(d.letters) > 0 {
			return false
		}
		d.needers = slices.DeleteFunc(d.needers, isWithdrawn)
		return len(d.needers) == 0
	})
}

// pullDefinitions moves the definitions that a new letter needs right behind it.
func (m *Machine) pullDefinitions(e *queuedLetter) {
	if e.rank.class == op.Later {
		return
	}
	for _, name := range e.claim.Needs {
		d := m.definitions.of(e, name)
		d.needers = append(d.needers, e)
		for _, x := range d.letters {
			if x.serves(e) {
				x.claim.Readers = x.claim.Readers.Or(e.claim.Readers) // they may know whose words they read
				m.setRank(x, x.rank.raisedTo(e.rank))
			}
		}
	}
}

// releaseDefinitions undoes pullDefinitions for a letter that was given up or moved.
func (m *Machine) releaseDefinitions(e *queuedLetter) {
	for _, name := range e.claim.Needs {
		d := m.definitions.of(e, name)
		for _, x := range d.letters {
			if x.serves(e) {
				m.setRank(x, d.rankOf(x))
			}
		}
	}
}

// setRank changes a letter's rank, and queues the letter again unless it was sent and can wait for its answer.
func (m *Machine) setRank(e *queuedLetter, r rank) {
	if r == e.rank {
		return
	}
	unsent := len(e.queuedOn) > 0 || (len(e.activeOn) == 0 && e.retryAt.IsZero())
	// A Beidou card may have lost the letter. Once it is as urgent as flash, it mustn't wait for a slow repetition.
	hurries := e.onlyThin() && !e.flashOrAbove() && r.precedence.Above(fusion.Immediate)
	m.unqueue(e)
	if e.rank = r; unsent || hurries {
		m.enqueue(e)
	}
}
