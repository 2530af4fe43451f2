package enrolment

import (
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// nameIndex finds units by name, so that an enrolment needn't read the whole address book. It is filled at
// its first use. It may name units that have been renamed since.
type nameIndex struct {
	mu    sync.Mutex
	seq   uint64 // the last event that it includes
	units map[string][]fusion.Number
}

// nameKey leaves out what doesn't make a name another one: blanks, punctuation, width and case.
func nameKey(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, input.Plain(name))
}

func (x *nameIndex) add(u state.Unit) {
	if key := nameKey(u.Name); !u.SelfNamed && !slices.Contains(x.units[key], u.Number) {
		x.units[key] = append(x.units[key], u.Number)
	}
}

func (x *nameIndex) apply(events []state.Event) {
	for _, e := range events {
		if x.units == nil || e.Seq != x.seq+1 {
			continue
		}
		if u, is := e.Data.(state.Unit); is {
			x.add(u)
		}
		x.seq = e.Seq
	}
}

// follow skips the events if the index is busy: find catches up by itself.
func (x *nameIndex) follow(events []state.Event) {
	if x.mu.TryLock() {
		defer x.mu.Unlock()
		x.apply(events)
	}
}

// maxNamesBehind is how many events the index may lack before it is cheaper to fill it anew.
const maxNamesBehind = 5000

func (x *nameIndex) catchUp(v *state.View) error {
	last, err := v.LastEvent()
	if state.IsProvisionalEvent(x.seq) && x.seq > last { // the node is back on the site's record
		x.units = nil
	}
	for err == nil && x.units != nil && x.seq < last {
		before := x.seq
		events, _ := v.Events(x.seq, state.MaxLimit) // they may be trimmed
		if x.apply(events); x.seq == before || last > x.seq+maxNamesBehind {
			x.units = nil
		}
	}
	if err == nil && x.units == nil {
		x.seq, x.units = last, make(map[string][]fusion.Number)
		if err = v.EachUnit(x.add); err != nil {
			x.units = nil
		}
	}
	return err
}

// find returns the units with a name, but for revoked and self-named ones.
func (x *nameIndex) find(v *state.View, name string) (units []state.Unit, _ error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	key, err := nameKey(name), x.catchUp(v)
	for _, n := range slices.Sorted(slices.Values(x.units[key])) {
		if u, err := v.Unit(n); err == nil && !u.Revoked && nameKey(u.Name) == key {
			units = append(units, u)
		}
	}
	return units, err
}
