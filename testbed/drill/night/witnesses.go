package night

import (
	"fmt"
	"time"
)

// witnesses holds what the simulated devices saw. For an action and a fact, such as Received, it maps the
// name of each party (a person or a site) to the earliest time from which the fact counts as true.
type witnesses map[subject]map[string]time.Time

type subject struct {
	tag  string
	fact Fact
}

func witnessesOf(sightings []Sighting) witnesses {
	w := make(witnesses)
	for _, s := range sightings {
		w.add(s)
	}
	return w
}

func (w witnesses) add(s Sighting) {
	key, at := subject{s.Tag, s.Fact}, s.At
	if s.Passive {
		// A passive witness may notice a fact after the server does, so its time is moved back.
		at = at.Add(-witnessLag)
	}
	if w[key] == nil {
		w[key] = make(map[string]time.Time)
	}
	if earlier, found := w[key][s.Party]; !found || at.Before(earlier) {
		w[key][s.Party] = at
	}
}

// knows reports whether a fact was true by a time.
func (w witnesses) knows(tag, party string, f Fact, by time.Time) bool {
	at, found := w[subject{tag, f}][party]
	return found && !at.After(by)
}

// count returns at how many parties a fact was true by a time.
func (w witnesses) count(tag string, f Fact, by time.Time) (n int) {
	for party := range w[subject{tag, f}] {
		if w.knows(tag, party, f, by) {
			n++
		}
	}
	return n
}

// unreached returns the parties that were meant, and didn't have an action by a time.
func (w witnesses) unreached(a Action, by time.Time) (parties []Party) {
	for _, p := range a.Meant {
		if !w.knows(a.Tag, p.Name, Received, by) {
			parties = append(parties, p)
		}
	}
	return parties
}

// denial says in words that a fact wasn't true by a time.
func (w witnesses) denial(tag, party string, f Fact, by time.Time) string {
	event := map[Fact]string{
		Received:  "it arrive",
		Confirmed: "a confirmation",
		StoodIn:   "a deputy confirm who was told to stand in",
	}[f]
	if at, found := w[subject{tag, f}][party]; found {
		return fmt.Sprintf("the witness saw %s only %.1f s later", event, at.Sub(by).Seconds())
	}
	return "the witness never saw " + event
}
