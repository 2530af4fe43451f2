package follow

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/order"
	"github.com/guantong-net/guantong/fusion/people/directory"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/conference"
)

// Record is the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	// Follow calls begin once, and then f with each event from now on.
	Follow(ctx context.Context, begin func() error, f func(state.Event)) error
}

// Follower passes the record's changes on to the parts of the server that handle live traffic.
type Follower struct {
	Site      fusion.Site
	Record    Record
	Directory *directory.Directory
	Board     *switchboard.Switchboard
	Talks     *talk.Exchange
	House     *conference.Keeper
	Orders    *order.Giver
	Requested func() // called when somebody has requested pictures
	Shown     func() // called when the cameras that a conference shows to other sites may have changed
	Log       *slog.Logger

	// Owners may be nil. Reowned is called when it has changed.
	Owners  *owners.Book
	Reowned func()

	// Recheck shuts out a unit's telephones if their account is gone or has a new password. Unit 0 stands for all.
	// It may be nil.
	Recheck func(unit fusion.Number)
}

// Run follows the record until ctx ends. It returns an error after it has missed events.
func (s *Follower) Run(ctx context.Context) error {
	return s.Record.Follow(ctx, s.loadCurrent, s.applyEvent)
}

// loadCurrent sets up the patches and conferences that exist when the server starts.
func (s *Follower) loadCurrent() error {
	if err := s.Directory.Refresh(); err != nil {
		return err
	}
	if s.Owners != nil {
		if err := s.Owners.Load(); err != nil {
			return err
		}
		s.Reowned()
	}
	if err := LoadConferences(s.Record, s.House); err != nil {
		return err
	}
	s.recheck(0) // all units, since events may have been missed
	patches, _ := state.Look(s.Record, (*state.View).Patches)
	for _, p := range patches {
		if err := s.Talks.Patch(p.ID, p.Groups); err != nil {
			s.Log.Error("patch not set up", "patch", p.ID.String(), "error", err)
		}
	}
	return nil
}

// applyEvent applies one event.
func (s *Follower) applyEvent(e state.Event) {
	switch e.Type {
	case "group", "site", "peer", "tree":
		if err := s.Directory.Refresh(); err != nil {
			s.Log.Error("groups not read", "error", err)
		}
		if n, err := fusion.ParseAddress(e.Key, s.Site); err == nil && e.Gone && e.Type == "group" {
			s.Board.CloseGroup(n)
			s.Talks.CloseGroup(n)
		} else if err == nil && e.Type == "group" {
			s.Talks.Regroup(n)
		}
	case "patch":
		s.followPatch(e)
	case "contact":
		s.followOwner(e)
	case "unit":
		s.followOwner(e)
		u, _ := e.Data.(state.Unit)
		if n, err := fusion.ParseAddress(e.Key, s.Site); err == nil && (u.Revoked || e.Gone) {
			s.Board.Revoke(n, 0) // 0 and the zero Talk stand for all conversations
			s.Talks.Revoke(n, fusion.Talk{}, "revoked")
			s.recheck(n)
		}
	case "extension":
		if n, err := fusion.ParseAddress(e.Key, s.Site); err == nil {
			s.recheck(n)
		}
	case "conference", "attendee":
		s.followConference(e)
	case "picture":
		s.Requested()
	case "member":
		s.followMember(e)
	case "receipt":
		if r, ok := e.Data.(state.Receipt); ok {
			s.Orders.Signed(s.signedBy(r))
		}
	case "roll_call":
		if r, ok := e.Data.(state.RollCall); ok {
			s.Orders.Changed(r)
		}
	case "alert":
		if a, ok := e.Data.(state.Alert); ok {
			s.followAlert(a)
		}
	}
}

func (s *Follower) followOwner(e state.Event) {
	unit, err := strconv.ParseUint(e.Key, 10, 32)
	if err != nil || s.Owners == nil {
		return
	}
	if concerned, err := s.Owners.Follow(fusion.Number(unit), e.Data); err != nil {
		s.Log.Error("a radio's owner not read", "unit", e.Key, "error", err)
	} else if concerned {
		s.Reowned()
	}
}

func (s *Follower) recheck(unit fusion.Number) {
	if s.Recheck != nil {
		s.Recheck(unit)
	}
}

// signedBy replaces a position by the person who signed there, because orders are confirmed by people.
func (s *Follower) signedBy(r state.Receipt) state.Receipt {
	if len(r.Steps) == 0 {
		return r
	}
	person, err := state.Look(s.Record, func(v *state.View) (fusion.Number, error) {
		if _, err := v.Position(r.Recipient); err != nil {
			return r.Recipient, nil // it is a person already
		}
		u, err := v.User(r.Steps[len(r.Steps)-1].By)
		return u.Unit, err
	})
	if err == nil {
		r.Recipient = person
	}
	return r
}

// followAlert ends a unit's emergency call when its last alert in the group is cleared. Otherwise the unit
// would pre-empt everybody forever.
func (s *Follower) followAlert(a state.Alert) {
	if a.State != state.AlertCleared {
		return
	}
	open, err := state.Look(s.Record, (*state.View).OpenAlerts)
	if err != nil {
		return
	}
	for _, group := range s.emergenciesOf(a) {
		if slices.ContainsFunc(open, func(o state.Alert) bool { return o.Unit == a.Unit && o.Group == group }) {
			continue
		}
		err := s.Talks.EndEmergency(fusion.GroupTalk(group), a.Unit, a.ClearedBy)
		if err != nil && fusion.FaultOf(err) != fusion.NotFound {
			s.Log.Error("emergency not ended", "unit", a.Unit.String(), "error", err)
		}
	}
}

// emergenciesOf lists the groups in which an alert's unit may have an emergency call. An alert has lost its
// group if the unit was taken out of it meanwhile.
func (s *Follower) emergenciesOf(a state.Alert) (list []fusion.Number) {
	if a.Group != 0 {
		return []fusion.Number{a.Group}
	}
	groups, _ := state.Look(s.Record, (*state.View).Groups) // empty after an error
	for _, g := range groups {
		if st, _ := s.Talks.State(fusion.GroupTalk(g.Number)); slices.Contains(st.Alarms, a.Unit) {
			list = append(list, g.Number)
		}
	}
	return list
}

func (s *Follower) followPatch(e state.Event) {
	id, err := fusion.ParseID(e.Key)
	if err == nil && e.Gone {
		err = s.Talks.Part(id) // ends the patch
	} else if p, ok := state.Find(s.Record, (*state.View).Patch, id); ok && err == nil {
		err = s.Talks.Patch(p.ID, p.Groups)
	}
	if err != nil {
		s.Log.Error("patch not followed", "patch", e.Key, "error", err)
	}
}

// followMember removes a unit from a group that it may no longer be in. A unit that may join every group
// (Everywhere) needs no membership.
func (s *Follower) followMember(e state.Event) {
	group, unit, _ := strings.Cut(e.Key, "/")
	g, err1 := fusion.ParseAddress(group, s.Site)
	u, err2 := fusion.ParseAddress(unit, s.Site)
	if err := errors.Join(err1, err2); err != nil {
		s.Log.Error("member not followed", "key", e.Key, "error", err)
		return
	}
	if _, err := s.Directory.Membership(u, g); err != nil && !s.Directory.Everywhere(u) {
		s.Board.Revoke(u, g)
		s.Talks.Revoke(u, fusion.GroupTalk(g), "not_a_member")
	}
}
