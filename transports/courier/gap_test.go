package courier_test

import (
	"context"
	"crypto/ecdh"
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/transports/courier"
)

// LetterKey implements courier.Authority.
func (k keys) LetterKey() (ed25519.PrivateKey, error) { return k.sign, nil }

// BoxKey implements courier.Authority.
func (k keys) BoxKey() (*ecdh.PrivateKey, error) { return k.box, nil }

func TestAOneWayDirectoryBringsBundlesToTheOtherSite(t *testing.T) {
	dir, senderKeys, receiverKeys := t.TempDir(), newKeys(t), newKeys(t)
	got := make(chan string, 10)
	from, to := leaks.New(t), leaks.New(t)
	out := courier.NewGap(
		courier.Outlet{Dir: dir, From: 1, Largest: 1 << 20, Most: 1 << 20, Room: func(int64) error { return nil }, Now: time.Now}, nil,
		map[fusion.Site]*courier.Turns{2: {Again: time.Hour}},
		courier.GapDeps{
			Party: courier.Party{Self: 1, Authority: senderKeys}, Log: from.Log(), Box: func(fusion.Site) ([]byte, error) { return receiverKeys.box.PublicKey().Bytes(), nil },
			Export: func(_ context.Context, _ fusion.Site, _ relay.Selection, add func([]byte) error) error {
				return add([]byte("水位"))
			},
		})
	in := courier.NewGap(courier.Outlet{}, &courier.Inlet{Dir: dir}, nil, courier.GapDeps{Log: to.Log(), Party: courier.Party{
		Self: 2, Authority: receiverKeys, Key: func(fusion.Site) (ed25519.PublicKey, error) { return senderKeys.sign.Public().(ed25519.PublicKey), nil },
		Import: func(_ context.Context, from fusion.Site, bundles [][]byte) (relay.Imported, error) {
			if from == 1 && len(got) < cap(got) {
				got <- string(bundles[0])
			}
			return relay.Imported{Taken: len(bundles)}, nil
		},
	}})
	defer from.Run(out.Run)()
	defer to.Run(in.Run)()
	select {
	case bundle := <-got:
		if bundle != "水位" {
			t.Errorf("%q", bundle)
		}
	case <-time.After(time.Minute):
		t.Error("no bundle arrived")
	}
}
