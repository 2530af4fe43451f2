package tree_test

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestEveryMemberHostsATerminalUntilItIsRevoked(t *testing.T) {
	p, unit := newProvince(t, 2, 2, 2), fusion.NewNumber(township, 811)
	terminal := card(unit.Terminal(), keyOf(77), false)
	terminal.Box = bytes.Repeat([]byte{7}, 32)
	p.Sites[township].Do(command.UnitSet, state.Unit{Number: unit, Name: "山顶哨所", Kind: state.TerminalUnit})
	p.Sites[township].Do(command.PeerSet, terminal)
	p.run(time.Minute)

	terminal.Uninvited = true
	forged := card(unit.Terminal(), keyOf(78), true)
	for _, host := range []fusion.Site{county, centre, farTownship} {
		if _, err := p.Sites[host].Try(command.PeerSet, forged); !errors.Is(err, state.ErrNoMember) {
			t.Errorf("site %d answers another key with %v", host, err)
		}
		p.Sites[host].Do(command.PeerSet, terminal)
	}
	p.Sites[township].Do(command.PeerCut, state.PeerKey{Site: terminal.Site})
	p.run(time.Minute)
	for _, host := range []fusion.Site{county, centre, farTownship} {
		guest, _ := p.Sites[host].State().Peer(terminal.Site)
		terminal.Revision = guest.Revision
		if _, err := p.Sites[host].Try(command.PeerSet, terminal); guest.Cut == 0 || !errors.Is(err, state.ErrNoMember) {
			t.Errorf("site %d keeps %+v, and answers its next visit with %v", host, guest, err)
		}
	}
}

func TestATerminalTellsAMemberFromAStranger(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	known, err1 := p.Sites[township].State().Outlook()
	rolls, err2 := p.Sites[farTownship].State().RollsAbove()
	member, err3 := p.Sites[centre].State().TreeMember(farTownship)
	if err := errors.Join(err1, err2, err3); err != nil || !known.Proves(member, rolls) {
		t.Fatalf("a member isn't recognised: %v", err)
	}
	if known.Proves(tree.Identity{Site: farTownship, Key: known.Root.Key}, rolls) || known.Proves(member, rolls[1:]) {
		t.Error("another key, or rolls without the root's, are accepted")
	}
	if known.Revoked = append(known.Revoked, rolls[1].By); known.Proves(member, rolls) {
		t.Error("a site that was cut out vouches for another")
	}
}
