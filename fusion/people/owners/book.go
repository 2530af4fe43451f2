package owners

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Book keeps the radios of the address book in memory. A nil Book has none.
type Book struct {
	record state.Record

	mu     sync.RWMutex
	people map[fusion.Number]owner
	units  map[state.Radio]fusion.Number // by state.Radio.Key
	listed map[fusion.Number]bool        // the units that a configuration names
}

type owner struct {
	name   string // empty: the unit is revoked or gone
	radios []state.Radio
}

// NewBook makes a Book, which is empty until Load.
func NewBook(r state.Record) *Book {
	return &Book{record: r, people: make(map[fusion.Number]owner), units: make(map[state.Radio]fusion.Number),
		listed: make(map[fusion.Number]bool)}
}

// Load reads all owners anew.
func (b *Book) Load() error {
	units, err := state.Look(b.record, (*state.View).RadioOwners)
	b.mu.RLock()
	for unit := range b.people {
		units = append(units, unit)
	}
	b.mu.RUnlock()
	return cmp.Or(err, b.read(units...))
}

// Follow takes a change of a unit or of its entry in the address book, and reports whether it concerns a radio.
func (b *Book) Follow(unit fusion.Number, now any) (concerned bool, _ error) {
	contact, _ := now.(state.Contact)
	b.mu.RLock()
	_, known := b.people[unit]
	b.mu.RUnlock()
	if !known && len(contact.Radios) == 0 {
		return false, nil
	}
	return true, b.read(unit)
}

func (b *Book) read(units ...fusion.Number) error {
	return b.record.View(func(v *state.View) error {
		for _, unit := range units {
			contact, err := v.Contact(unit)
			if err != nil {
				return err
			}
			x := owner{radios: contact.Radios}
			if u, err := v.Unit(unit); err == nil && !u.Revoked {
				x.name = u.Label()
			}
			b.set(unit, x)
		}
		return nil
	})
}

func (b *Book) set(unit fusion.Number, x owner) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, r := range b.people[unit].radios {
		if b.units[r.Key()] == unit {
			delete(b.units, r.Key())
		}
	}
	for _, r := range x.radios {
		b.units[r.Key()] = unit
	}
	if b.people[unit] = x; len(x.radios) == 0 && !b.listed[unit] {
		delete(b.people, unit)
	}
}

// keepNames follows the names of units that only a configuration gives a radio.
func (b *Book) keepNames(listed []Handset) {
	var units []fusion.Number
	b.mu.Lock()
	for _, x := range listed {
		if !b.listed[x.Unit] {
			b.listed[x.Unit], units = true, append(units, x.Unit)
			if _, known := b.people[x.Unit]; !known {
				b.people[x.Unit] = owner{}
			}
		}
	}
	b.mu.Unlock()
	_ = b.read(units...) // Load reads them again, and reports a failure
}

// numberIn returns a unit's first number in one of the systems. It needs b.mu.
func (b *Book) numberIn(systems []string, unit fusion.Number) string {
	for _, wanted := range systems {
		for _, r := range b.people[unit].radios {
			if system, number := r.Parts(); strings.EqualFold(system, wanted) && b.unitIn(systems, number) == unit {
				return number
			}
		}
	}
	return ""
}

// unitIn returns the owner of a number in the first of the systems that has one. It needs b.mu.
func (b *Book) unitIn(systems []string, number string) fusion.Number {
	for _, system := range systems {
		if unit := b.units[state.RadioIn(system, number).Key()]; unit != 0 {
			return unit
		}
	}
	return 0
}

func byUnit(list []Handset) []Handset {
	slices.SortFunc(list, func(a, b Handset) int { return cmp.Compare(a.Unit, b.Unit) })
	return list
}
