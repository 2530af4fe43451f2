package order

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// Store keeps orders and roll-calls in the site's record. Its methods are for Deps.
type Store struct {
	Record interface {
		state.Record
		WriteAs(ctx context.Context, t command.Type, id fusion.ID, by, from string, payload any) error
	}
	NewID func() fusion.ID
	Log   *slog.Logger
}

// Joined returns the groups that are patched with a group, including itself.
func (s Store) Joined(group fusion.Number) []fusion.Number {
	patches, _ := state.Look(s.Record, (*state.View).Patches)
	return joined(patches, group)
}

func joined(patches []state.Patch, group fusion.Number) []fusion.Number {
	for _, p := range patches {
		if slices.Contains(p.Groups, group) {
			return p.Groups
		}
	}
	return []fusion.Number{group}
}

// Write posts an order as a flash message that must be signed for, to its groups and to the people on its list who are
// in none of them. Addresses beyond state.MaxRecipients go into copies of the message.
func (s Store) Write(
	ctx context.Context, id fusion.ID, by switchboard.User, groups []fusion.Number, r state.RollCall,
) error {
	if by.Unit == 0 { // an order taken over from another node has only the user's name
		u, _ := state.Find(s.Record, (*state.View).User, by.Name)
		by.Unit = u.Unit
	}
	m := messageOf(by, r)
	if r.Unwritten { // an earlier try failed. Date the message back, so that orders keep their sequence
		m.At, m.HLC = r.Start, uint64(clock.At(int64(r.Start)))
	}
	ids := append([]fusion.ID{id}, state.OrderMessageIDs(r.ID)[1:]...)
	recipients := slices.Collect(slices.Chunk(slices.Concat(groups, s.outsiders(r, groups)), state.MaxRecipients))
	for i := range min(len(ids), len(recipients)) {
		m.To = recipients[i]
		if err := s.Record.WriteAs(ctx, command.MessagePost, ids[i], by.Name, "", m); err != nil {
			return err
		}
	}
	return nil
}

func messageOf(by switchboard.User, r state.RollCall) state.Message {
	return state.Message{From: by.Unit, Position: by.Position, Text: r.Order, Sign: true, Precedence: fusion.Flash, Order: r.ID}
}

// Draft returns the commands by which an order would go to other sites, for an estimate of its wait. They aren't meant
// to be committed: the list has only the giver. r needs its ID, Start, Groups and Order.
func Draft(v *state.View, by switchboard.User, r state.RollCall, also []fusion.Number) ([]command.Command, error) {
	patches, err := v.Patches()
	m := messageOf(by, r)
	for _, group := range r.Groups {
		m.To = append(m.To, joined(patches, group)...)
	}
	m.To = slices.Concat(slices.Compact(slices.Sorted(slices.Values(m.To))), also)
	m.To = m.To[:min(len(m.To), state.MaxRecipients)]
	r.Message, r.Lines, r.Called = state.OrderMessageID(r.ID), 1, []state.RollEntry{{Unit: by.Unit, State: state.RollWaiting}}
	at := int64(r.Start)
	post, postErr := command.New(command.MessagePost, r.Message, uint64(clock.At(at)), at, by.Name, m)
	list, listErr := command.New(command.RollCallSet, r.ID, uint64(clock.At(at)), at, by.Name, r)
	return []command.Command{post, list}, cmp.Or(err, postErr, listErr)
}

// outsiders returns the people on a list who can be written to, and get the order by none of the groups.
func (s Store) outsiders(r state.RollCall, groups []fusion.Number) (units []fusion.Number) {
	member := make(map[fusion.Number]bool)
	for _, group := range groups {
		leftOut := s.LeftOut(group)
		for _, unit := range s.Members(group) {
			member[unit] = member[unit] || !slices.Contains(leftOut, unit)
		}
	}
	for _, e := range r.Called {
		// Skip those who hear the order in a group, radio nets, mere address-book entries, and members.
		if !e.Absent || e.Net != "" || e.Unit.InBook() || member[e.Unit] {
			continue
		}
		if u, known := state.Find(s.Record, (*state.View).Unit, e.Unit); known && !u.Revoked {
			units = append(units, e.Unit)
		}
	}
	return units
}

// Members returns a group's members whose units aren't revoked.
func (s Store) Members(group fusion.Number) []fusion.Number {
	units, err := state.Look(s.Record, func(v *state.View) (list []fusion.Number, _ error) {
		members, err := v.Members(group)
		for _, m := range members {
			// If in doubt, list the unit: nobody may be forgotten.
			if u, err := v.Unit(m.Unit); err != nil || !u.Revoked {
				list = append(list, m.Unit)
			}
		}
		return list, err
	})
	if err != nil {
		s.Log.Error("who belongs to a group cannot be read: who is absent is missing from an order's list", "group", group.String())
	}
	return units
}

// LeftOut implements Deps.LeftOut.
func (s Store) LeftOut(group fusion.Number) []fusion.Number {
	units, _ := state.Find(s.Record, (*state.View).LeftOut, group)
	return units
}

// Partners implements Deps.Partners.
func (s Store) Partners(groups []fusion.Number, exercise string, now time.Time) []state.RollEntry {
	list, err := state.Look(s.Record, func(v *state.View) ([]state.RollEntry, error) {
		return partner.Ordered(v, groups, exercise, now)
	})
	if err != nil {
		s.Log.Error("partners may be missing from an order's list", "error", err)
	}
	return list
}

// HasAccount reports whether somebody can log in as a unit.
func (s Store) HasAccount(unit fusion.Number) bool {
	users, _ := state.Find(s.Record, (*state.View).UsersOf, unit)
	return len(users) > 0
}

// Past implements Deps.Past. Its cost doesn't depend on how many lists have ended.
func (s Store) Past() ([]state.RollCall, error) {
	return state.Look(s.Record, func(v *state.View) ([]state.RollCall, error) {
		lists, listsErr := state.Collect(v.OpenRollCalls())
		notices, err := v.OpenNotices()
		for _, id := range notices {
			n, _ := v.Notice(id) // the next round tries again
			if r, open, _ := v.OpenOrderOf(n); r.IsOrder() && !open {
				lists = append(lists, r)
			}
		}
		return lists, cmp.Or(listsErr, err)
	})
}

// Find returns one roll-call.
func (s Store) Find(id fusion.ID) (r state.RollCall, found bool, err error) {
	return state.Get(s.Record, (*state.View).RollCall, id)
}

// Save records a roll-call. first says that it is new.
func (s Store) Save(ctx context.Context, r state.RollCall, first bool) error {
	id := s.NewID()
	if first {
		id = r.ID
	}
	return s.Record.WriteAs(ctx, command.RollCallSet, id, r.By, "", r.AsPayload())
}

// UnitOf returns a user's unit, or 0 if the user is unknown.
func (s Store) UnitOf(user string) fusion.Number {
	u, _ := state.Find(s.Record, (*state.View).User, user)
	return u.Unit
}
