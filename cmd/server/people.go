package server

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/setup"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/people/directory"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// people knows the users and units: who may talk where, and who is online.
type people struct {
	*core

	hasher         *identity.Hasher
	presence       *presence.Board
	lastSeen       *presence.LastSeen
	enrolledPhones *gossip.Phones
	directory      *directory.Directory
	owners         *owners.Book
}

func (s *people) open() (err error) {
	s.presence = presence.New(time.Now)
	s.lastSeen = s.newLastSeen()
	s.directory, err = directory.New(s.cfg.Directory(), s.node, s.hasConsole)
	s.owners = owners.NewBook(s.node)
	return cmp.Or(err, s.owners.Load())
}

// newLastSeen creates the keeper that records when units were last present. It must be created before this
// node writes anything, because it reads when the record was last written.
func (s *people) newLastSeen() *presence.LastSeen {
	const hlcCounterBits = 16 // in a hybrid logical clock (HLC), the bits above these are Unix milliseconds
	lastHLC, _ := state.Look(s.node, (*state.View).LastHLC)
	return presence.NewLastSeen(presence.LastSeenDeps{
		Known: s.presence.Known, Leads: s.node.Leads,
		Before: min(state.Millis(lastHLC>>hlcCounterBits), state.Millis(time.Now().UnixMilli())), Now: time.Now,
		Log:  s.log,
		Kept: func() ([]state.Seen, error) { return state.Look(s.node, (*state.View).Seen) },
		Record: func(ctx context.Context, x state.UnitsSeen) error {
			return s.node.Write(ctx, command.UnitsSeen, newID(), x)
		},
	})
}

// atConsole reports whether a unit has a console or a phone's page open at any node.
func (s *people) atConsole(unit fusion.Number) bool { return s.presence.Of(unit).HasPage() }

// hasConsole reports whether a unit has a console open. A phone's page doesn't count: it staffs no position.
func (s *people) hasConsole(unit fusion.Number) bool { return s.presence.There(unit, "console") }

// hasApp reports whether a unit has a Mumble or TAK app connected at any node.
func (s *people) hasApp(unit fusion.Number) bool { return s.presence.Of(unit).HasApp() }

// getsTexts reports whether a unit has a page or an app connected at any node.
func (s *people) getsTexts(unit fusion.Number) bool { return s.presence.Of(unit).GetsTexts() }

// vacatePositions frees the positions of people who have left their console.
func (s *people) vacatePositions(ctx context.Context) error {
	return presence.Positions{Record: s.node, There: s.atConsole, NewID: newID, Log: s.log}.Run(ctx)
}

// unknownNumbers serves "guantong config check". It returns the given numbers that aren't in the record.
func (s *people) unknownNumbers(_ context.Context, words []string) (string, error) {
	var out []string
	err := s.node.View(func(v *state.View) error {
		for _, w := range words[1:] {
			n, err := fusion.ParseNumber(w, s.cfg.Site.Number)
			if err != nil {
				return err
			}
			_, unitErr := v.Unit(n)
			_, groupErr := v.Group(n)
			_, positionErr := v.Position(n)
			if unitErr != nil && groupErr != nil && positionErr != nil {
				out = append(out, w)
			}
		}
		return nil
	})
	return strings.Join(out, " "), err
}

func (s *people) answerSetup(ctx context.Context, words []string) (string, error) {
	return setup.Answer(ctx, s.data, s.hasher, words)
}
