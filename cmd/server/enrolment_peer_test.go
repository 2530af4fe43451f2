package server

import (
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestASiteIsEnrolledAlsoWhenItsLinkChangesItMeanwhile(t *testing.T) {
	n, err := cluster.Open(t.Context(), cluster.Config{Dir: t.TempDir(), Reserve: 1 << 20, WriteDeadline: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	county := state.Site{Number: 7, Name: "县指挥中心", Realm: "guantong", Incarnation: 1}
	if err := n.Write(t.Context(), command.SiteSet, newID(), county); err != nil {
		t.Fatal(err)
	}
	setCity := func(name string, key byte, revision uint64) error {
		p := state.Peer{Site: 1, Name: name, CA: []byte{1}, Key: make([]byte, ed25519.PublicKeySize), Revision: revision}
		p.Key[0] = key
		return n.Write(t.Context(), command.PeerSet, newID(), p)
	}

	// The link first makes the peer, and then changes it.
	interruptions := 2
	err = changePeer(n, 1, func(old state.Peer) error {
		if interruptions--; interruptions >= 0 {
			if err := setCity("旧名", 1, old.Revision); err != nil {
				t.Fatal(err)
			}
		}
		return setCity("市指挥中心", 1, old.Revision)
	})
	if city, _ := state.Find(n, (*state.View).Peer, 1); err != nil || city.Name != "市指挥中心" {
		t.Fatalf("the city is %+v: %v", city, err)
	}

	err = changePeer(n, 1, func(old state.Peer) error { return setCity("冒名", 2, old.Revision) })
	if fusion.ReasonOf(err) != "peer_key_fixed" {
		t.Fatalf("another key for an enrolled site: %v", err)
	}
}
