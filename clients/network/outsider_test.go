package network_test

import (
	"crypto/ed25519"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAChildWhoseRollHasNotComeIsNotCalledOlder(t *testing.T) {
	t.Parallel()
	const child = 9
	p := newProvince(t, 1)
	p.Sites[city].Do(command.PeerSet,
		state.Peer{Site: child, Name: "山乡", Parent: city, CA: []byte{1}, Key: make([]byte, ed25519.PublicKeySize)})
	p.run(time.Minute)
	for _, thin := range []bool{true, false} {
		rows := must(network.Survey(p.Sites[city].State(), []wire.SiteState{{Site: child, State: "reachable", Thin: thin}})).Sites
		x := rows[len(rows)-1]
		if x.Site != child || x.Older || !slices.Contains(x.Problems, "outside_tree") {
			t.Errorf("thin %v: %+v", thin, x)
		}
	}
}
