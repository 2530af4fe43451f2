package rejoin

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAChangeThatMustBeRepeatedIsNamedWithoutItsSecrets(t *testing.T) {
	described := func(kind command.Type, payload any) string {
		cmd, err := command.New(kind, fusion.ID{1}, 1, 1, "admin", payload)
		if err != nil {
			t.Fatal(err)
		}
		return describe(cmd)
	}
	got := described(command.UnitSet, state.Unit{Number: 10061, Name: "王芳", Revoked: true})
	if want := `unit.set number=10061 name="王芳" revoked=true by admin`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	got = described(command.UserSecretSet, state.UserSecret{Name: "duty", Password: "the-hash"})
	if !strings.Contains(got, `name="duty"`) || strings.Contains(got, "the-hash") {
		t.Error(got)
	}
}
