package relay_test

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAnAttachmentCrossesEachLinkOfWholeBundles(t *testing.T) {
	for name, c := range map[string]struct {
		hub    *hub
		octets int
		within time.Duration
	}{
		"between two sites":                      {&hub{direct: true, slow: true}, 1_000_000, 20 * time.Second},
		"through a node of others":               {&hub{slow: true}, 1_000_000, 20 * time.Second},
		"in fragments":                           {&hub{slow: true, fragmentSize: 1200}, 300_000, 10 * time.Second},
		"where nobody says what comes":           {&hub{slow: true, oneWay: true, loseEvery: never}, 300_000, 10 * time.Second},
		"where a tenth is lost, and nobody says": {&hub{slow: true, oneWay: true, loseEvery: 10}, 1_000_000, 2 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				row := startRow(t, 2)
				c.hub.connect(row.relays...)
				_, name := row.sendPhoto(c.octets, fusion.Priority)
				time.Sleep(c.within)
				if _, ok := row.disks[1].Has(name); !ok || !row.referenced(1, name) {
					x, _ := row.content(1, name)
					t.Errorf("%d octets of %d after %s", x.Have, c.octets, c.within)
				}
			})
		})
	}
}

// leaderLink is the leading node's link to a hub. Incoming bundles are diverted to another node of the site.
type leaderLink struct {
	*hubEnd
	diverted chan bearer.Bundle
}

func (s leaderLink) ReceiveBundle(ctx context.Context) (bearer.Bundle, error) {
	for {
		p, err := s.hubEnd.ReceiveBundle(ctx)
		if err != nil || p.Answer != bearer.NoAnswer {
			return p, err
		}
		s.diverted <- p
	}
}

// followerLink is that other node's link, which only receives.
type followerLink struct{ leaderLink }

func (followerLink) Carries() []fusion.Site { return nil }

func (r followerLink) ReceiveBundle(ctx context.Context) (bearer.Bundle, error) {
	select {
	case p := <-r.diverted:
		return p, nil
	case <-r.done:
		return bearer.Bundle{}, errors.New("over")
	case <-ctx.Done():
		return bearer.Bundle{}, ctx.Err()
	}
}

// A foreign node may send to any node of a site, while only the one that leads sends.
func TestAttachmentPassesAnyNodeOfASite(t *testing.T) {
	for i, name := range []string{"of the sender", "of the receiver"} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				row, h := startRow(t, 2), &hub{slow: true}
				self := fusion.Site(i + 1)
				other := relay.New(relay.Config{Self: self, Key: siteKey(self), Texts: &row.texts, Record: row.records[i], Files: row.disks[i], Pass: row.relays[i].Passed})
				ctx, stop := context.WithCancel(t.Context())
				done := make(chan error)
				go func() { done <- other.Run(ctx, func(context.Context) {}) }()
				synctest.Wait()
				h.open()
				leader := leaderLink{h.ends[i], make(chan bearer.Bundle, 4096)}
				row.relays[1-i].UpBundles(h.ends[1-i])
				row.relays[i].UpBundles(leader)
				other.UpBundles(followerLink{leader})
				_, photo := row.sendPhoto(1_000_000, fusion.Priority)
				time.Sleep(30 * time.Second)
				if _, ok := row.disks[1].Has(photo); !ok || !row.referenced(1, photo) {
					x, _ := row.content(1, photo)
					t.Errorf("%d octets have come", x.Have)
				}
				stop()
				<-done
			})
		})
	}
}

func TestFlashOvertakesAnAttachmentInBundles(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row, h := startRow(t, 2), &hub{slow: true}
		h.connect(row.relays...)
		row.sendPhoto(1_000_000, fusion.Priority)
		time.Sleep(4 * time.Second)
		flash := row.records[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "撤离", Precedence: fusion.Flash})
		time.Sleep(500 * time.Millisecond)
		if got := row.records[1].texts(t); got[flash] == "" {
			t.Error("flash waits for a photo")
		}
	})
}

func TestAnAttachmentInBundlesGoesOnAfterAnOutage(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const size = 1_000_000
		row, h := startRow(t, 2), &hub{slow: true}
		h.connect(row.relays...)
		_, name := row.sendPhoto(size, fusion.Priority)
		time.Sleep(5 * time.Second)
		before := h.bundlesSeen()
		for _, e := range h.ends {
			e.Close("test")
		}
		time.Sleep(3 * time.Minute)
		again := &hub{slow: true}
		again.connect(row.relays...)
		time.Sleep(10 * time.Second)
		if _, ok := row.disks[1].Has(name); !ok {
			t.Error("the photo did not arrive")
		}
		if n := (before + again.bundlesSeen()) * 32 << 10; n > 2*size { // up to 32 KiB a bundle
			t.Errorf("about %d octets were sent for %d", n, size)
		}
	})
}

func TestAnAttachmentPassesFromALinkOfBundlesToOneOfFrames(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row, h := startRow(t, 3), &hub{direct: true, slow: true}
		h.connect(row.relays[:2]...)
		row.connect(1)
		_, name := row.sendPhoto(300_000, fusion.Routine)
		time.Sleep(time.Minute)
		if _, ok := row.disks[2].Has(name); !ok || !row.referenced(2, name) {
			t.Error("the photo did not arrive")
		}
	})
}

func TestWhoIsNoSiteGetsNoContents(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t, hubBorder(queue.Border{})), &hub{}
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		const fileService = 3
		raw, err := bundle.New(bundle.Primary{Destination: bundle.IPN(1, fileService), Source: bundle.IPN(2, fileService),
			Lifetime: 1000}, bytes.Repeat([]byte{1}, 100)).Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		h.mu.Lock()
		err = h.ends[0].deliver(raw)
		h.mu.Unlock()
		time.Sleep(time.Second)
		if rejected, _ := p.relays[0].Rejected(); err != nil || rejected["content_malformed"] != 1 {
			t.Errorf("%v, %v", rejected, err)
		}
	})
}
