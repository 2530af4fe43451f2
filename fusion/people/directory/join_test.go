package directory

import (
	"context"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// Users can join a group that they have just created, before the directory has heard of it.
func TestAGroupIsThereForWhoeverMadeIt(t *testing.T) {
	r, err := memstate.New()
	if err != nil {
		t.Fatal(err)
	}
	d, err := New(Config{Site: 1}, r, nil)
	if err != nil {
		t.Fatal(err)
	}
	group := fusion.NewNumber(1, 9001)
	if _, err := d.Join(t.Context(), liveTalks{d}, fusion.GroupTalk(group), nil, talk.JoinOptions{}); fusion.ReasonOf(err) != "group_unknown" {
		t.Errorf("joining an unknown group: got %v, want group_unknown", err)
	}
	if err := r.Do(command.GroupSet, state.Group{Number: group, Name: "专项组", Kind: state.TemporaryGroup, Ends: 1 << 50}); err != nil {
		t.Fatal(err)
	}
	if _, err := d.Join(t.Context(), liveTalks{d}, fusion.GroupTalk(group), nil, talk.JoinOptions{}); err != nil {
		t.Error(err)
	}
}

// liveTalks knows only the groups that the directory knows.
type liveTalks struct{ directory *Directory }

func (l liveTalks) Join(_ context.Context, t fusion.Talk, _ talk.Leg, _ talk.JoinOptions) (talk.Seat, error) {
	if _, ok := l.directory.Group(t.Group); !ok {
		return nil, fusion.E(fusion.NotFound, "group_unknown", "no such group: %s", t)
	}
	return nil, nil
}
