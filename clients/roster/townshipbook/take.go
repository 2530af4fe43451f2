package townshipbook

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

const peopleInBatch = 50

var errNoNumber = errors.New("the site has no free number for a further person")

// change is a command of a batch.
type change struct {
	command command.Type
	payload any
}

// taker takes over the county's entries.
type taker struct {
	record Record
	links  []state.BookLink
	units  map[fusion.Number]fusion.Number // our numbers, by the county's
}

// Take writes what the county has given into this site's address book.
func Take(ctx context.Context, r Record, emergencies emergency.Plan) error {
	t := &taker{record: r, units: make(map[fusion.Number]fusion.Number)}
	if err := t.readLinks(); err != nil || !slices.ContainsFunc(t.links, state.BookLink.Waits) {
		return err
	}
	// All people get their numbers first, since an entry may name a later one as its deputy.
	addErr := t.addPeople(ctx, emergencies)
	if err := t.readLinks(); err != nil {
		return err
	}
	changed := slices.DeleteFunc(t.links, func(l state.BookLink) bool { return l.Unit == 0 || !l.Waits() })
	return cmp.Or(addErr, commitEach(ctx, r, changed, t.update))
}

func (t *taker) readLinks() error {
	return t.record.View(func(v *state.View) error {
		place, err1 := v.Place()
		links, err2 := v.BookLinks(place.Parent)
		for _, l := range links {
			if l.Unit != 0 && l.Joins() { // somebody whose entry is gone may return under another one
				t.units[l.Entry] = v.CurrentNumber(l.Unit)
			}
		}
		t.links = links
		return cmp.Or(err1, err2)
	})
}

// addPeople links each new entry to the person whom the township has entered already, or else to a new one.
func (t *taker) addPeople(ctx context.Context, emergencies emergency.Plan) error {
	fresh := slices.DeleteFunc(slices.Clone(t.links), func(l state.BookLink) bool { return l.Unit != 0 || !l.Waits() })
	if len(fresh) == 0 {
		return nil
	}
	free, err1 := state.Look(t.record, func(v *state.View) (*roster.FreeNumbers, error) {
		return roster.NewFreeNumbers(v, emergencies, "unit")
	})
	book, err2 := state.Look(t.record, (*state.View).BookEntries)
	offers, err3 := state.Look(t.record, func(v *state.View) ([]state.Offered, error) { return v.Offered(fresh[0].County) })
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	isLinked, unlinked := make(map[fusion.Number]bool), make(map[uint64]fusion.Number)
	for _, unit := range t.units {
		isLinked[unit] = true
	}
	for _, e := range book {
		if c := e.Contact; !isLinked[c.Unit] && (len(c.Mobiles) > 0 || c.Division != "") { // a name alone proves nothing
			unlinked[e.Identity()] = e.Contact.Unit
		}
	}
	isOffered := make(map[fusion.Number]bool)
	for _, x := range offers { // the person may have been changed or deleted since
		unlinked[x.Identity], isOffered[x.Unit] = x.Unit, true
	}
	for i, l := range fresh {
		if fresh[i].Unit = unlinked[l.Given.Identity()]; fresh[i].Unit == 0 {
			fresh[i].Unit = free.Next()
		}
		delete(unlinked, l.Given.Identity())
	}
	return commitEach(ctx, t.record, fresh, func(_ *state.View, l state.BookLink) ([]change, error) {
		if l.Unit == 0 {
			return nil, errNoNumber
		}
		if isOffered[l.Unit] {
			l.Taken = l.Given // it is our own entry
			return []change{{command.BookTake, taking(l)}}, nil
		}
		l.Taken = state.BookEntry{Name: l.Given.Name, Org: l.Given.Org}
		link := change{command.BookTake, taking(l)}
		if _, isEntered := slices.BinarySearchFunc(book, l.Unit, byUnit); isEntered {
			return []change{link}, nil
		}
		u := state.Unit{Number: l.Unit, Name: l.Given.Name, Org: l.Given.Org, Kind: state.PersonUnit}
		return []change{{command.UnitSet, u}, link}, nil
	})
}

func byUnit(e state.BookEntry, unit fusion.Number) int { return cmp.Compare(e.Contact.Unit, unit) }

func taking(l state.BookLink) state.BookLink {
	return state.BookLink{County: l.County, Entry: l.Entry, Unit: l.Unit, Taken: l.Taken}
}

// follow sets a field if the county has changed it, and reports whether that has changed ours.
func follow[T any](own *T, before, now T) bool {
	changes := !reflect.DeepEqual(before, now) && !reflect.DeepEqual(*own, now)
	if changes {
		*own = now
	}
	return changes
}

// update returns the commands that bring a person up to date. Deputies and superiors outside the township are left out.
func (t *taker) update(v *state.View, l state.BookLink) (changes []change, _ error) {
	u, err1 := v.Unit(v.CurrentNumber(l.Unit))
	c, err2 := v.Contact(u.Number)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	if renamed := follow(&u.Name, l.Taken.Name, l.Given.Name); follow(&u.Org, l.Taken.Org, l.Given.Org) || renamed {
		changes = append(changes, change{command.UnitSet, u})
	}
	ours := func(entry fusion.Number) fusion.Number {
		if t.units[entry] == u.Number { // the two were merged here
			return 0
		}
		return t.units[entry]
	}
	before, now := l.Taken.Contact, l.Given.Contact
	if slices.Contains([]bool{
		follow(&c.Mobiles, append([]string{}, before.Mobiles...), append([]string{}, now.Mobiles...)),
		follow(&c.Duty, before.Duty, now.Duty),
		follow(&c.Division, before.Division, now.Division),
		follow(&c.Radios, before.Radios, now.Radios),
		follow(&c.Deputy, ours(before.Deputy), ours(now.Deputy)),
		follow(&c.Superior, ours(before.Superior), ours(now.Superior)),
	}, true) {
		changes = append(changes, change{command.ContactSet, c})
	}
	l.Taken = l.Given
	return append(changes, change{command.BookTake, taking(l)}), nil
}

// commitEach commits people's changes in batches. The people of a refused batch are tried one by one, so that nobody
// holds up another.
func commitEach[P any](ctx context.Context, r Record, people []P, changesOf changesOf[P]) (err error) {
	for some := range slices.Chunk(people, peopleInBatch) {
		if commit(ctx, r, some, changesOf) == nil {
			continue
		}
		for one := range slices.Chunk(some, 1) {
			err = cmp.Or(commit(ctx, r, one, changesOf), err)
		}
		if fusion.FaultOf(err) == fusion.CutOff || ctx.Err() != nil {
			break
		}
	}
	return err
}

type changesOf[P any] func(*state.View, P) ([]change, error)

func commit[P any](ctx context.Context, r Record, people []P, changesOf changesOf[P]) error {
	all, err := state.Look(r, func(v *state.View) (all []change, _ error) {
		for _, p := range people {
			changes, err := changesOf(v, p)
			if err != nil {
				return nil, err
			}
			all = append(all, changes...)
		}
		return all, nil
	})
	batch := state.BatchChange{Commands: make([]command.Command, len(all))}
	for i := 0; i < len(all) && err == nil; i++ {
		batch.Commands[i], err = r.Command(all[i].command, fusion.ID{}, "system", all[i].payload)
	}
	if err != nil {
		return err
	}
	return r.Write(ctx, command.Batch, fusion.ID{}, batch)
}
