package owners

import (
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Handset is a radio or a handset, with the unit that has it.
type Handset struct {
	Number string // may have leading zeros
	Unit   fusion.Number
}

// AnyRadio is the name of a system in which the address book's bare numbers count.
const AnyRadio = ""

// System has the owners of the radios behind one gateway. The zero System has none.
type System struct {
	book    *Book
	names   []string
	units   map[string]fusion.Number // the listed ones, by number without leading zeros
	numbers map[fusion.Number]string // the first of each listed unit
}

// System returns the owners that a configuration lists, and those that the address book has under one of the names.
func (b *Book) System(listed []Handset, names ...string) System {
	s := System{book: b, names: names, units: make(map[string]fusion.Number), numbers: make(map[fusion.Number]string)}
	for _, x := range listed {
		s.units[strings.TrimLeft(x.Number, "0")] = x.Unit
		if s.numbers[x.Unit] == "" {
			s.numbers[x.Unit] = x.Number
		}
	}
	if b != nil && len(listed) > 0 {
		b.keepNames(listed)
	}
	return s
}

// Unit returns the owner of a number, or 0.
func (s System) Unit(number string) fusion.Number {
	if unit := s.units[strings.TrimLeft(number, "0")]; unit != 0 || s.book == nil || strings.Contains(number, ":") {
		return unit
	}
	s.book.mu.RLock()
	defer s.book.mu.RUnlock()
	return s.book.unitIn(s.names, number)
}

// Name returns the name of a number's owner, or "". A revoked unit has none, since its radio may be in other hands.
func (s System) Name(number string) string {
	unit := s.Unit(number)
	if s.book == nil {
		return ""
	}
	s.book.mu.RLock()
	defer s.book.mu.RUnlock()
	return s.book.people[unit].name
}

// Number returns the number at which a unit gets texts, or "". That is the first, if it has several.
func (s System) Number(unit fusion.Number) string {
	if s.book != nil {
		s.book.mu.RLock()
		defer s.book.mu.RUnlock()
	}
	return s.number(unit)
}

// NumbersOf returns all numbers of a unit, beginning with Number.
func (s System) NumbersOf(unit fusion.Number) []string {
	first, radios := s.Number(unit), []state.Radio(nil)
	if first == "" {
		return nil
	} else if s.book != nil {
		s.book.mu.RLock()
		radios = s.book.people[unit].radios
		s.book.mu.RUnlock()
	}
	list := []string{first}
	for _, r := range radios {
		system, number := r.Parts()
		isHere := slices.ContainsFunc(s.names, func(name string) bool { return strings.EqualFold(name, system) })
		if isHere && number != first && s.Unit(number) == unit {
			list = append(list, number)
		}
	}
	return list
}

// number needs the book's lock.
func (s System) number(unit fusion.Number) string {
	if number := s.numbers[unit]; number != "" || s.book == nil {
		return number
	}
	number := s.book.numberIn(s.names, unit)
	if isAnothers := s.units[strings.TrimLeft(number, "0")] != 0; isAnothers {
		return ""
	}
	return number
}

// All lists the units that get texts, each with its Number.
func (s System) All() (list []Handset) {
	for unit, number := range s.numbers {
		list = append(list, Handset{number, unit})
	}
	if s.book == nil || len(s.names) == 0 {
		return byUnit(list)
	}
	s.book.mu.RLock()
	defer s.book.mu.RUnlock()
	for unit := range s.book.people {
		if number := s.number(unit); number != "" && s.numbers[unit] == "" {
			list = append(list, Handset{number, unit})
		}
	}
	return byUnit(list)
}

// Numbers lists every number that has an owner, some perhaps twice.
func (s System) Numbers() []string {
	list := slices.Collect(maps.Keys(s.units))
	if s.book == nil {
		return list
	}
	s.book.mu.RLock()
	defer s.book.mu.RUnlock()
	for _, x := range s.book.people {
		for _, r := range x.radios {
			system, number := r.Parts()
			if slices.ContainsFunc(s.names, func(name string) bool { return strings.EqualFold(name, system) }) {
				list = append(list, number)
			}
		}
	}
	return list
}
