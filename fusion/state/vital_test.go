package state_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAPasswordsResetMayUseTheReserveButANewUserMayNot(t *testing.T) {
	s := sampleSite(t)
	for revision, want := range map[uint64]state.ReserveUse{0: state.NoReserve, 7: state.WholeReserve} {
		change := state.UserChange{User: state.User{Name: "zhang", Revision: revision}, Secret: &state.UserSecret{}}
		if got := state.ReserveUseOf(s.command(command.UserSet, change)); got != want {
			t.Errorf("revision %d: use %d, want %d", revision, got, want)
		}
	}
}
