package fleet

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/state"
)

// Verb is something that a dispatcher does with one radio.
type Verb string

// The verbs.
const (
	Call   Verb = "call"   // 单呼
	Check  Verb = "check"  // 在线检测
	Locate Verb = "locate" // 位置上拉
	Stun   Verb = "stun"   // 遥晕
	Revive Verb = "revive" // 复活
)

// Radio is one radio of one system.
type Radio struct {
	System     string        `json:"system"`               // the gateway's name
	Number     string        `json:"number"`               // the radio's own
	Entry      state.Radio   `json:"entry"`                // how the address book writes it
	Unit       fusion.Number `json:"unit,omitempty"`       // its owner; 0: it has none
	Registered *bool         `json:"registered,omitempty"` // it is switched on and in range; missing: that isn't known
	Stunned    bool          `json:"stunned,omitempty"`    // it has confirmed that it is stunned
	StunOwed   bool          `json:"stun_owed,omitempty"`  // it is stunned as soon as it can be reached
	Heard      state.Millis  `json:"heard,omitempty"`      // when it was last heard, to the minute
	Place      *Place        `json:"place,omitempty"`      // where it was last, if it may be lost
	Can        []Verb        `json:"can,omitempty"`        // call, check, locate, stun, revive: what works with it now
}

// Place is where a radio was, which says nothing about its owner.
type Place struct {
	Lat float64      `json:"lat"` // WGS 84
	Lon float64      `json:"lon"` // WGS 84
	At  state.Millis `json:"at"`  // when
}

// IsOn reports whether its system has said that it is on and in range.
func (r Radio) IsOn() bool { return r.Registered != nil && *r.Registered }

// IsOff reports whether its system has said that it has left.
func (r Radio) IsOff() bool { return r.Registered != nil && !*r.Registered }

// MayBeLost reports whether a stranger may have the radio.
func (r Radio) MayBeLost() bool { return r.Stunned || r.StunOwed }

func (r Radio) with(stun state.StunStage) Radio {
	r.Stunned, r.StunOwed = stun == state.StunDone || stun == state.StunTold, stun == state.StunOwed
	if !r.MayBeLost() {
		r.Place = nil
	}
	return r
}

// Fleet has the radios of all nodes. A nil Fleet keeps and shows nothing.
type Fleet struct {
	record  Record
	log     *slog.Logger
	enter   func(fusion.Number) (leave func())
	radios  *gossip.Table[Radio]  // by Radio.key
	systems *gossip.Table[[]Verb] // those that work, by name

	mu    sync.Mutex
	rolls map[string]*Roll // this node's, by name
}

// New starts sharing rolls between nodes. enter marks the owner of a registered radio as present.
func New(record Record, open gossip.Open, enter func(fusion.Number) (leave func()), log *slog.Logger) *Fleet {
	return &Fleet{record: record, log: log, enter: enter, rolls: make(map[string]*Roll),
		radios:  gossip.NewTable[Radio](gossip.TableConfig{Open: open, Name: "radios", Limit: 100_000, Log: log}),
		systems: gossip.NewTable[[]Verb](gossip.TableConfig{Open: open, Name: "radio systems", Limit: 1000, Log: log})}
}

func (r Radio) key() string { return string(state.RadioIn(r.System, r.Number).Key()) }

func (f *Fleet) roll(system string) *Roll {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.rolls[system]
}

// Node returns the other node at which a system works. It is empty if that is this node, or none.
func (f *Fleet) Node(system string) string {
	node, _, _ := f.where(system)
	return node
}

func (f *Fleet) where(system string) (node string, can []Verb, works bool) {
	if can, works = f.roll(system).abilities(); works || f == nil {
		return "", can, works
	}
	f.systems.Each(system, func(other string, theirs []Verb, up bool) {
		if up {
			node, can, works = other, theirs, true
		}
	})
	return node, can, works
}

// Of lists a unit's radios. For the unit 0, those are the radios that were heard and have no owner.
func (f *Fleet) Of(unit fusion.Number) []Radio {
	if f == nil {
		return nil
	}
	type report struct {
		Radio
		node string
	}
	var reports []report
	f.radios.All(func(node, _ string, r Radio, up bool) {
		if up && r.Unit == unit {
			reports = append(reports, report{r, node})
		}
	})
	f.mu.Lock()
	rolls := slices.Collect(maps.Values(f.rolls))
	f.mu.Unlock()
	for _, roll := range rolls {
		for _, r := range roll.of(unit) {
			reports = append(reports, report{Radio: r})
		}
	}
	best := make(map[string]Radio)
	for _, x := range reports { // several nodes may list a radio, and the one with the system knows best
		node, can, works := f.where(x.System)
		old, known := best[x.key()]
		heard := max(x.Heard, old.Heard)
		if known && (!works || node != x.node) {
			x.Radio = old
		}
		x.Heard = heard
		// A place is stored as the owner's.
		x.Can = slices.DeleteFunc(slices.Clone(can), func(v Verb) bool { return v == Locate && unit == 0 && !x.MayBeLost() })
		best[x.key()] = x.Radio
	}
	return slices.SortedFunc(maps.Values(best), func(a, b Radio) int {
		return cmp.Or(cmp.Compare(b.Heard, a.Heard), cmp.Compare(a.key(), b.key()))
	})
}

// Check refuses a verb that a system can't do now.
func (f *Fleet) Check(system string, verb Verb) error {
	switch _, can, works := f.where(system); {
	case !works && f.roll(system) == nil:
		return fusion.E(fusion.NotFound, "gateway_unknown", "there is no such radio system")
	case !works:
		return fusion.E(fusion.CutOff, "gateway_down", "%s is down", system)
	case !slices.Contains(can, verb):
		return fusion.E(fusion.Conflict, "radio_cannot", "%s doesn't offer %q", system, verb)
	}
	return nil
}

// Command has a system of this node check, locate, stun or revive a radio. It returns nil once that has answered.
func (f *Fleet) Command(ctx context.Context, system, number string, verb Verb) error {
	if err := cmp.Or(state.RadioIn(system, number).Check(), f.Check(system, verb)); err != nil {
		return err
	}
	roll := f.roll(system)
	if _, works := roll.abilities(); !works {
		return fusion.E(fusion.CutOff, "gateway_down", "%s has just moved to another node", system)
	}
	if verb == Locate && roll.system.Owners.Unit(number) == 0 && !roll.Of(number).MayBeLost() {
		return fusion.E(fusion.Conflict, "radio_cannot", "a place is stored as the owner's, and this radio has none")
	}
	switch stage := roll.stuns.of(number); {
	case verb == Stun && stage != state.StunDone:
		roll.oweStun(number)
	case verb == Revive && stage == state.StunOwed:
		roll.stuns.set(number, state.NotStunned)
	case verb == Revive && stage == state.StunDone: // the radio may obey without being heard
		roll.stuns.set(number, state.StunTold)
	}
	roll.stuns.save(ctx)
	defer roll.stuns.save(ctx)
	return roll.system.Command(ctx, verb, roll.Of(number).Number)
}

// Named returns the system that a name means in either case, or "".
func (f *Fleet) Named(name string) string {
	systems := f.Systems()
	if i := slices.IndexFunc(systems, func(s string) bool { return strings.EqualFold(s, name) }); i >= 0 {
		return systems[i]
	}
	return ""
}

// Systems lists the names of this node's systems, and of those that work at others.
func (f *Fleet) Systems() (names []string) {
	if f == nil {
		return nil
	}
	f.systems.All(func(_, name string, _ []Verb, _ bool) { names = append(names, name) })
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(names, maps.Keys(f.rolls)))))
}
