package queue

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// definition is a unit or a group on the way to one neighbour, with the letters that need it there or beyond.
type definition struct {
	letters []*queuedLetter // the newest that bring it to each site
	needers []*queuedLetter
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

func (e *queuedLetter) serves(needer *queuedLetter) bool {
	return !e.withdrawn && (e.Dest.Terminal() || !e.claim.For.And(needer.claim.For).Empty())
}

// define notes a letter that brings the definition, and ranks it.
func (d *definition) define(e *queuedLetter) {
	if !slices.ContainsFunc(d.letters, func(x *queuedLetter) bool { return !x.withdrawn || x.givenUp }) {
		d.needers = slices.DeleteFunc(d.needers, isWithdrawn) // they have had an earlier one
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
			r = r.raisedTo(needer.rank)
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
				m.setRank(x, x.rank.raisedTo(e.rank))
			}
		}
	}
}

// releaseDefinitions undoes that for a letter that was given up.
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

func (m *Machine) setRank(e *queuedLetter, r rank) {
	if r == e.rank {
		return
	}
	unsent := len(e.queuedOn) > 0 || (len(e.activeOn) == 0 && e.retryAt.IsZero())
	// If a card has lost it, a call for help mustn't wait for the repetition of something routine.
	hurries := e.onlyThin() && !e.flashOrAbove() && r.precedence.Above(fusion.Immediate)
	m.unqueue(e)
	if e.rank = r; unsent || hurries {
		m.enqueue(e)
	}
}
