package townshipbook

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// Record is the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	Leads() bool
	Command(t command.Type, id fusion.ID, by string, payload any) (command.Command, error)
	Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

const (
	lookEvery = 5 * time.Second
	// compareEvery finds what no event announces, such as a township that was restored.
	compareEvery = 10 * time.Minute
)

// Keeper tells a county's townships what has changed, and takes over what a township was told. The leader does both.
type Keeper struct {
	Record      Record
	Emergencies emergency.Plan // no new person gets one of its numbers
	Log         *slog.Logger

	changed atomic.Bool // the address book or the sites have
}

// Follow takes an event of the record. It doesn't block.
func (k *Keeper) Follow(e state.Event) {
	if e.Type == "unit" || e.Type == "contact" || e.Type == "peer" {
		k.changed.Store(true)
	}
}

// Run works until ctx ends.
func (k *Keeper) Run(ctx context.Context) error {
	var compared time.Time
	var taken uint64
	var failed, reached bool
	for now := range jobs.Every(ctx, lookEvery) {
		if !k.Record.Leads() {
			compared, taken = time.Time{}, 0
			continue
		}
		var tellErr error
		given, takeErr := state.Look(k.Record, (*state.View).BookGiven)
		if takeErr == nil && (given != taken || (failed && given != 0)) {
			taken = given
			takeErr = cmp.Or(Take(ctx, k.Record, k.Emergencies), enterOffers(ctx, k.Record, k.Emergencies))
			k.changed.Store(true) // a correction may have come too late, and is then made again
		}
		reaches, _ := state.Look(k.Record, reachesCounty) // tell reports an error
		if k.changed.Swap(false) || now.Sub(compared) > compareEvery || failed || (reaches && !reached) {
			compared, tellErr = now, k.tell(ctx)
		}
		reached = reaches
		err := cmp.Or(tellErr, takeErr)
		if err != nil && !failed && ctx.Err() == nil {
			k.Log.WarnContext(ctx, "a township's address book lags behind the county's", "error", err)
		}
		failed = err != nil
	}
	return nil
}

func (k *Keeper) tell(ctx context.Context) error {
	changes, err := state.Look(k.Record, untold)
	for _, x := range changes {
		err = cmp.Or(err, k.Record.Write(ctx, command.BookTell, fusion.ID{}, x))
	}
	corrected, lookErr := state.Look(k.Record, corrections)
	for _, x := range corrected {
		err = cmp.Or(err, k.Record.Write(ctx, command.BookCorrect, fusion.ID{}, x))
	}
	added, addedErr := state.Look(k.Record, unoffered)
	for people := range slices.Chunk(added, state.MaxBookChange) {
		err = cmp.Or(err, k.Record.Write(ctx, command.BookOffer, fusion.ID{}, state.BookChange{People: people}))
	}
	return cmp.Or(err, lookErr, addedErr)
}

// corrections returns the telephone numbers that this township has changed, and not told its county.
func corrections(v *state.View) (list []state.BookCorrection, _ error) {
	place, err1 := v.Place()
	links, err2 := v.BookLinks(place.Parent)
	for _, l := range links {
		if !l.Joins() || l.Waits() {
			continue
		}
		own, err := v.Contact(v.CurrentNumber(l.Unit))
		if err != nil {
			return nil, err
		}
		before := l.Given.Contact.Mobiles
		isSent := len(l.Corrected) > 0 && slices.Equal(own.Mobiles, l.Corrected[len(l.Corrected)-1])
		if len(own.Mobiles) > 0 && !slices.Equal(own.Mobiles, before) && !isSent {
			list = append(list, state.BookCorrection{Entry: l.Entry, Before: before, Now: own.Mobiles})
		}
	}
	return list, cmp.Or(err1, err2)
}

// untold returns the entries that the townships lack.
func untold(v *state.View) (changes []state.BookChange, _ error) {
	followers, err := v.BookFollowers()
	if len(followers) == 0 || err != nil {
		return nil, err
	}
	site, err1 := v.Site()
	book, err2 := v.BookEntries()
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	for _, f := range followers {
		p, _ := v.Peer(f.Site) // one that is gone isn't enrolled
		if !p.Enrolled() || p.Parent != site.Number || p.Code == "" {
			continue
		}
		known, err := v.ToldTo(f.Site)
		if err != nil {
			return nil, err
		}
		var people []state.BookEntry
		township, count := state.Township{Name: p.Name, Code: p.Code}, 0
		for _, e := range book {
			if !township.Has(e.Contact.Division, e.Org) && !known[e.Contact.Unit] { // it must learn who has moved away
				continue
			}
			delete(known, e.Contact.Unit)
			if count++; count > state.MaxTownshipPeople {
				continue
			}
			if told, err := v.IsTold(f, e); err != nil {
				return nil, err
			} else if !told && e.Check() == nil { // an old entry may break a newer rule
				people = append(people, e)
			}
		}
		// The gone entries come first, since a person with a new number is among both.
		for gone := range slices.Chunk(slices.Sorted(maps.Keys(known)), state.MaxBookChange) {
			changes = append(changes, state.BookChange{Site: f.Site, Gone: gone})
		}
		for some := range slices.Chunk(people, state.MaxBookChange) {
			changes = append(changes, state.BookChange{Site: f.Site, People: some})
		}
	}
	return changes, nil
}
