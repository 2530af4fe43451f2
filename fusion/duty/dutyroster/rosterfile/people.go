package rosterfile

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// Person is somebody whom a cell may name.
type Person struct {
	Unit      fusion.Number
	Name, Org string
	Mobiles   []string
}

// People finds the people whom the cells of a table name.
type People struct {
	byUnit map[fusion.Number]Person
	byWord map[string][]fusion.Number // by name, number and telephone
}

// PeopleOf reads a site's own people. Those who typed their own name are left out, since anybody can do that.
func PeopleOf(v *state.View) (People, error) {
	all := People{map[fusion.Number]Person{}, map[string][]fusion.Number{}}
	site, err1 := v.Site()
	contacts, err2 := v.Contacts()
	mobiles := make(map[fusion.Number][]string)
	for _, c := range contacts {
		mobiles[c.Unit] = c.Mobiles
	}
	return all, cmp.Or(err1, err2, v.EachUnit(func(u state.Unit) {
		ours := u.Number.Site() == site.Number || u.Number.InBook()
		if ours && !u.Revoked && !u.SelfNamed && u.Kind != state.GatewayUnit {
			all.Add(Person{u.Number, u.Name, u.Org, mobiles[u.Number]})
		}
	}))
}

// nationalNumber drops China's country code.
func nationalNumber(digits string) string { return strings.TrimPrefix(digits, "+86") }

func (p Person) words() []string {
	words := []string{input.Compact(p.Name), p.Unit.String()}
	for _, number := range p.Mobiles {
		words = append(words, nationalNumber(number))
	}
	return slices.Compact(slices.Sorted(slices.Values(words)))
}

// Add adds a person, or replaces the one with that number.
func (all People) Add(p Person) {
	all.Remove(p.Unit)
	all.byUnit[p.Unit] = p
	for _, word := range p.words() {
		all.byWord[word] = append(all.byWord[word], p.Unit)
	}
}

// Remove removes a person.
func (all People) Remove(unit fusion.Number) {
	for _, word := range all.byUnit[unit].words() {
		all.byWord[word] = slices.DeleteFunc(all.byWord[word], func(n fusion.Number) bool { return n == unit })
	}
	delete(all.byUnit, unit)
}

// Person returns the person with a number, or the zero Person.
func (all People) Person(unit fusion.Number) Person { return all.byUnit[unit] }

// Find returns all whom a mention may mean. Namesakes are told apart by their number, then by the remark or the
// place in their organisation. The flag says that none of them has the written number.
func (all People) Find(m Mention, place string) (units []fusion.Number, otherNumber bool) {
	units = slices.Clone(all.byWord[cmp.Or(m.Name, m.Digits)])
	narrow := func(fits func(Person) bool) bool {
		rest := slices.DeleteFunc(slices.Clone(units), func(n fusion.Number) bool { return !fits(all.byUnit[n]) })
		if len(rest) > 0 {
			units = rest
		}
		return len(rest) > 0
	}
	otherNumber = m.Digits != "" && !narrow(func(p Person) bool { return slices.Contains(p.words(), m.Digits) })
	for _, word := range []string{m.Remark, place} {
		narrow(func(p Person) bool { return strings.Contains(input.Compact(p.Org), input.Compact(word)) })
	}
	return units, otherNumber
}
