package fleet

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	maxHeard   = 20_000 // radios of a system that are remembered; the one that has been silent longest goes first
	maxUnowned = 1000   // of these are shown
	shareEvery = time.Second
	stunEvery  = time.Minute // while a stun is owed, and the radio may be on
)

// System describes a gateway's radio system.
type System struct {
	Name   string
	Owners owners.System
	Prefix string // the system's name in the address book; empty: its bare numbers count
	// Command returns nil once the radio has answered. Only a system that can do something needs it.
	Command func(ctx context.Context, verb Verb, number string) error
}

// Roll lists the radios of one system at this node. Its methods don't block.
type Roll struct {
	fleet  *Fleet
	system System
	stuns  stuns

	mu    sync.Mutex
	heard *lru.LRU[string, Radio] // by number without leading zeros
	tried map[string]time.Time    // when an owed stun was last sent, by the same
	works bool
	can   []Verb
}

// NewRoll makes the roll of a system. Others see it while it runs.
func (f *Fleet) NewRoll(s System) *Roll {
	r := &Roll{fleet: f, system: s, tried: make(map[string]time.Time),
		stuns: stuns{system: s.Name, unsaved: make(map[state.Radio]state.Stun)}}
	if f != nil {
		r.stuns.record, r.stuns.log = f.record, f.log
	}
	r.heard, _ = lru.NewLRU[string, Radio](maxHeard, nil) // fails only for a size below 1
	return r
}

// Heard notes a sign of life.
func (r *Roll) Heard(number string) { r.note(number, func(*Radio) {}) }

// Register notes a radio that is switched on and in range.
func (r *Roll) Register(number string) {
	r.note(number, func(x *Radio) { x.Registered = new(true) })
}

// Leave notes a radio that is switched off or out of range.
func (r *Roll) Leave(number string) { r.note(number, func(x *Radio) { x.Registered = new(false) }) }

// Obeyed notes that a radio has confirmed a stun, or a revive.
func (r *Roll) Obeyed(number string, verb Verb) {
	r.Heard(number)
	if stage := r.stuns.of(number); verb == Stun && stage == state.NotStunned { // it was withdrawn meanwhile
		r.stuns.set(number, state.StunTold)
	} else if verb == Stun {
		r.stuns.set(number, state.StunDone)
	} else if stage != state.StunOwed {
		r.stuns.set(number, state.NotStunned)
	}
}

// Told notes what the system says of a radio. Only a dispatcher ends a dispatcher's stun, so that is owed anew.
func (r *Roll) Told(number string, stunned bool) {
	switch stage := r.stuns.of(number); {
	case stunned && stage == state.NotStunned:
		r.stuns.set(number, state.StunTold)
	case stunned && stage == state.StunOwed:
		r.stuns.set(number, state.StunDone)
	case !stunned && stage == state.StunTold:
		r.stuns.set(number, state.NotStunned)
	case !stunned && stage == state.StunDone:
		r.stuns.set(number, state.StunOwed)
	}
}

// Found notes the place of a radio that may be lost.
func (r *Roll) Found(number string, at Place) { r.note(number, func(x *Radio) { x.Place = &at }) }

func (r *Roll) oweStun(number string) {
	r.mu.Lock()
	r.tried[strings.TrimLeft(number, "0")] = time.Now()
	r.mu.Unlock()
	r.stuns.set(number, state.StunOwed)
}

// dueStuns lists the radios to which an owed stun is sent now.
func (r *Roll) dueStuns(radios map[string]Radio) (numbers []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	tried := make(map[string]time.Time)
	for _, x := range radios {
		if !x.StunOwed || x.IsOff() || !slices.Contains(r.can, Stun) {
			continue
		}
		key := strings.TrimLeft(x.Number, "0")
		if tried[key] = r.tried[key]; time.Since(tried[key]) >= stunEvery {
			tried[key], numbers = time.Now(), append(numbers, x.Number)
		}
	}
	r.tried = tried
	return numbers
}

// Of returns what has been heard of a radio. Its Number is as the system writes it, with or without leading zeros.
func (r *Roll) Of(number string) Radio {
	stun := r.stuns.of(number)
	r.mu.Lock()
	defer r.mu.Unlock()
	x, _ := r.heard.Peek(strings.TrimLeft(number, "0"))
	x.Number = cmp.Or(x.Number, number)
	return x.with(stun)
}

func (r *Roll) note(number string, change func(*Radio)) {
	if strings.Contains(number, ":") || state.Radio(number).Check() != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	key := strings.TrimLeft(number, "0")
	x, _ := r.heard.Get(key)
	x.Number, x.Heard = number, state.MillisOf(time.Now().Truncate(time.Minute))
	wasOn := x.IsOn()
	if x.Registered != nil { // it is back, though its system hasn't said so
		x.Registered = new(true)
	}
	if change(&x); x.IsOn() && !wasOn {
		delete(r.tried, key) // an owed stun goes at once
	}
	r.heard.Add(key, x)
}

// Up says that the system works, and what it can do.
func (r *Roll) Up(can []Verb) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.works, r.can = true, can; r.fleet != nil {
		r.fleet.systems.Set(r.system.Name, can)
	}
}

// Down says that the system has failed, so nobody knows any more which radios are on.
func (r *Roll) Down() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, key := range r.heard.Keys() {
		x, _ := r.heard.Peek(key)
		x.Registered = nil
		r.heard.Add(key, x)
	}
	if r.works, r.can = false, nil; r.fleet != nil {
		r.fleet.systems.Drop(r.system.Name)
	}
}

func (r *Roll) abilities() (can []Verb, works bool) {
	if r == nil {
		return nil, false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.can, r.works
}

// all lists the radios that have an owner or a stun, and the latest of the others, by Radio.key.
func (r *Roll) all() map[string]Radio {
	r.mu.Lock()
	oldestFirst := r.heard.Values()
	r.mu.Unlock()
	list, unowned, stuns := make(map[string]Radio), 0, r.stuns.all()
	add := func(x Radio) {
		x = x.with(stuns[strings.TrimLeft(x.Number, "0")].Stage)
		x.System, x.Entry = r.system.Name, state.RadioIn(r.system.Prefix, x.Number)
		if x.Unit = r.system.Owners.Unit(x.Number); x.Unit == 0 {
			unowned++
		}
		if _, listed := list[x.key()]; !listed && (x.Unit != 0 || x.MayBeLost() || unowned <= maxUnowned) {
			list[x.key()] = x
		}
	}
	for i := range oldestFirst {
		add(oldestFirst[len(oldestFirst)-1-i])
	}
	for _, number := range r.system.Owners.Numbers() {
		add(Radio{Number: number})
	}
	for _, x := range stuns {
		_, number := x.Radio.Parts()
		add(Radio{Number: number})
	}
	return list
}

func (r *Roll) of(unit fusion.Number) (list []Radio) {
	for _, x := range r.all() {
		if x.Unit == unit {
			list = append(list, x)
		}
	}
	return list
}

// Run shows the roll to all nodes, keeps the owners of registered radios present, and sends owed stuns, until ctx ends.
func (r *Roll) Run(ctx context.Context) {
	f := r.fleet
	if f == nil {
		return
	}
	f.mu.Lock()
	f.rolls[r.system.Name] = r
	f.mu.Unlock()
	shown := shown{fleet: f, present: make(map[fusion.Number]func())}
	var work sync.WaitGroup
	defer work.Wait()
	work.Go(func() {
		for range jobs.NowAndEvery(ctx, shareEvery) {
			r.stuns.save(ctx)
		}
	})
	for range jobs.NowAndEvery(ctx, shareEvery) {
		radios := r.all()
		shown.update(radios)
		for _, number := range r.dueStuns(radios) {
			work.Go(func() { _ = r.system.Command(ctx, Stun, number) }) // it stays owed if this fails
		}
	}
	shown.update(nil)
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.rolls, r.system.Name)
}

// shown is what the site has been told of a roll.
type shown struct {
	fleet   *Fleet
	radios  map[string]Radio
	present map[fusion.Number]func() // each ends its unit's presence
}

func (s *shown) update(now map[string]Radio) {
	on := make(map[fusion.Number]bool)
	for key, x := range now {
		if !reflect.DeepEqual(x, s.radios[key]) {
			s.fleet.radios.Set(key, x)
		}
		if x.Unit != 0 && x.IsOn() && !x.MayBeLost() {
			on[x.Unit] = true
		}
	}
	for key := range s.radios {
		if _, stays := now[key]; !stays {
			s.fleet.radios.Drop(key)
		}
	}
	s.radios = now
	for unit := range on {
		if s.present[unit] == nil {
			s.present[unit] = s.fleet.enter(unit)
		}
	}
	for unit, leave := range s.present {
		if !on[unit] {
			leave()
			delete(s.present, unit)
		}
	}
}
