package townshipbook

import (
	"cmp"
	"context"
	"slices"

	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// A township often has no SMS operator, so the people whom it adds get a text only if its county knows them.

// reachesCounty reports whether this site follows a county's address book, and has a fast link to it. Offers wait for
// that, so that a person who is added and deleted during a cut never goes up.
func reachesCounty(v *state.View) (bool, error) {
	place, err1 := v.Place()
	routes, err2 := v.Routes()
	given, err3 := v.BookGiven()
	followers, err4 := v.BookFollowers()
	return given != 0 && len(followers) == 0 && routes.Fast.Has(place.Parent), cmp.Or(err1, err2, err3, err4)
}

// unoffered returns this township's people with a mobile whom its county doesn't know yet.
func unoffered(v *state.View) (people []state.BookEntry, _ error) {
	if reaches, err := reachesCounty(v); !reaches || err != nil {
		return nil, err
	}
	place, err1 := v.Place()
	links, err2 := v.BookLinks(place.Parent)
	offers, err3 := v.Offered(place.Parent)
	book, err4 := v.BookEntries()
	isKnown := make(map[fusion.Number]bool)
	for _, l := range links {
		isKnown[v.CurrentNumber(l.Unit)] = true
	}
	for _, x := range offers {
		isKnown[v.CurrentNumber(x.Unit)] = true
	}
	for _, e := range book {
		if c := e.Contact; !isKnown[c.Unit] && len(c.Mobiles) > 0 && e.Check() == nil {
			e.Contact = state.Contact{Unit: c.Unit, Mobiles: c.Mobiles, Duty: c.Duty, Division: c.Division}
			people = append(people, e)
		}
	}
	return people, cmp.Or(err1, err2, err3, err4)
}

// enterOffers adds the people whom this county's townships have offered, unless it has them.
func enterOffers(ctx context.Context, r Record, emergencies emergency.Plan) error {
	followers, err := state.Look(r, (*state.View).BookFollowers)
	for _, f := range followers {
		var people [][]change
		lookErr := r.View(func(v *state.View) (err error) {
			people, err = entering(v, f.Site, emergencies)
			return err
		})
		err = cmp.Or(err, lookErr, commitEach(ctx, r, people, func(_ *state.View, changes []change) ([]change, error) {
			return changes, nil
		}))
	}
	return err
}

// entering returns the commands for each of a township's offers.
func entering(v *state.View, site fusion.Site, emergencies emergency.Plan) (people [][]change, _ error) {
	offers, err := v.BookOffers(site)
	if len(offers) == 0 || err != nil {
		return nil, err
	}
	p, err1 := v.Peer(site)
	book, err2 := v.PeopleOf(state.Township{Name: p.Name, Code: p.Code})
	free, err3 := roster.NewFreeNumbers(v, emergencies, "unit")
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	isEntered := make(map[uint64]bool, len(book))
	for _, e := range book {
		isEntered[e.Identity()] = true
	}
	for _, e := range offers[:min(len(offers), state.MaxTownshipPeople-len(book))] {
		changes := []change{{command.BookSettle, state.BookChange{Site: site,
			People: []state.BookEntry{{Contact: state.Contact{Unit: e.Contact.Unit}}}}}}
		if !isEntered[e.Identity()] {
			isEntered[e.Identity()] = true
			c := state.Contact{Unit: free.NextForContact(), Mobiles: e.Contact.Mobiles, Duty: e.Contact.Duty,
				Division: state.DivisionOf(p.Code)}
			if c.Division.Contains(e.Contact.Division) { // a township adds nobody to another one
				c.Division = e.Contact.Division
			}
			u := state.Unit{Number: c.Unit, Name: e.Name, Org: e.Org, Kind: state.PersonUnit}
			changes = slices.Concat([]change{{command.UnitSet, u}, {command.ContactSet, c}}, changes)
		}
		people = append(people, changes)
	}
	return people, nil
}
