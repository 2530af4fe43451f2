package apply_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAUserKeepsWhatItHasArranged(t *testing.T) {
	s := newSite(t)
	s.do(command.UnitSet, state.Unit{Number: 10001, Name: "张", Kind: state.PersonUnit})
	s.refused("user_unknown", command.ArrangementSet, state.Arrangement{Name: "video", Text: "{}"})
	s.do(command.UserSet, state.UserChange{User: state.User{Name: "zhang", Unit: 10001, Roles: []fusion.Role{fusion.Dispatcher}}, Secret: &state.UserSecret{Password: passwordHash}})
	// User is ignored: zhang gives the command.
	s.do(command.ArrangementSet, state.Arrangement{User: "li", Name: "video", Text: "{}"})
	text := func(user string) string { return must[state.Arrangement](t)(s.view().Arrangement(user, "video")).Text }
	if text("zhang") != "{}" || text("li") != "" {
		t.Errorf("zhang has %q, li %q", text("zhang"), text("li"))
	}
	s.refused("arrangement_too_large", command.ArrangementSet, state.Arrangement{Name: "video", Text: strings.Repeat("x", state.MaxArrangementSize+1)})
	for i := range state.MaxArrangements - 1 {
		s.do(command.ArrangementSet, state.Arrangement{Name: fmt.Sprint(i), Text: "x"})
	}
	s.refused("too_many_arrangements", command.ArrangementSet, state.Arrangement{Name: "more", Text: "x"})
	s.do(command.ArrangementSet, state.Arrangement{Name: "video", Text: "again"})
	s.do(command.ArrangementSet, state.Arrangement{Name: "0"}) // an empty text deletes it
	s.do(command.ArrangementSet, state.Arrangement{Name: "more", Text: "x"})
	s.do(command.UserDelete, state.NameKey{Name: "zhang"})
	if text("zhang") != "" {
		t.Error("the arrangement outlives its user")
	}
}
