package presence

import (
	"crypto/rand"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

func TestAPositionIsFreeSecondsAfterItsPageHasGoneAndKeptOverAShortBreak(t *testing.T) {
	now, absent := time.Unix(1e9, 0), absences{}
	away := map[string]bool{}
	positions := []state.Position{{Number: 10901, Occupant: "li"}, {Number: 10902, Occupant: "wang"}, {Number: 10903}}
	overdueAfter := func(d time.Duration) int {
		now = now.Add(d)
		return len(absent.overdue(now, positions, func(user string) bool { return !away[user] }))
	}
	away["li"] = true
	if overdueAfter(0) != 0 || overdueAfter(vacateAfter-time.Second) != 0 {
		t.Error("a page that reloads loses its position")
	}
	away["li"] = false
	overdueAfter(time.Second)
	away["li"] = true
	if overdueAfter(0) != 0 || overdueAfter(vacateAfter-time.Second) != 0 {
		t.Error("two short breaks count as a long one")
	}
	positions[0].Occupant = "zhao" // zhao takes over, and loses the page at once
	away["zhao"] = true
	if overdueAfter(time.Second) != 0 {
		t.Error("the absence of one dispatcher counts for the next")
	}
	if overdueAfter(vacateAfter) != 1 {
		t.Error("the position of a page that is gone stays taken")
	}
}

func TestAPageThatComesBackWhileItsPositionIsFreedKeepsIt(t *testing.T) {
	r, err := memstate.New()
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		command.Type
		payload any
	}{
		{command.UnitSet, state.Unit{Number: 10001, Name: "李强", Kind: state.PersonUnit}},
		{command.UserSet, state.UserChange{User: state.User{Name: "li", Unit: 10001, Roles: []fusion.Role{fusion.Dispatcher}}, Secret: &state.UserSecret{Password: "$argon2id$v=19$m=8,t=1,p=1$c2FsdA$aGFzaA"}}},
		{command.PositionSet, state.Position{Number: 10901, Name: "值班席"}},
		{command.PositionTake, state.HandoverChange{Position: 10901, To: "li"}},
	} {
		if err := r.Do(x.Type, x.payload); err != nil {
			t.Fatal(err)
		}
	}
	online := false
	s := Positions{Record: leader{r}, There: func(fusion.Number) bool { return online }, NewID: func() (id fusion.ID) { _, _ = rand.Read(id[:]); return id }}
	for _, pageOpen := range []bool{true, false} {
		online = pageOpen
		p, _ := state.Find(r, (*state.View).Position, 10901)
		if err := s.free(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		if p, _ = state.Find(r, (*state.View).Position, 10901); (p.Occupant == "li") != pageOpen {
			t.Errorf("li's page is open: %v, but the occupant is %q", pageOpen, p.Occupant)
		}
	}
}

type leader struct{ *memstate.Record }

func (leader) Leads() bool { return true }
