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
		"in fragments":                           {&hub{slow: true, cut: 1200}, 300_000, 10 * time.Second},
		"where nobody says what comes":           {&hub{slow: true, oneWay: true, every: 1 << 30}, 300_000, 10 * time.Second},
		"where a tenth is lost, and nobody says": {&hub{slow: true, oneWay: true, every: 10}, 1_000_000, 2 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				w := startRow(t, 2)
				c.hub.connect(w.d...)
				_, name := w.photo(c.octets, fusion.Priority)
				time.Sleep(c.within)
				if _, ok := w.f[1].Has(name); !ok || !w.named(1, name) {
					x, _ := w.content(1, name)
					t.Errorf("%d octets of %d after %s", x.Have, c.octets, c.within)
				}
			})
		})
	}
}

// sending is a link to a hub that sends its bundles to another node of the site.
type sending struct {
	*hubEnd
	to chan bearer.Bundle
}

func (s sending) ReceiveBundle(ctx context.Context) (bearer.Bundle, error) {
	for {
		p, err := s.hubEnd.ReceiveBundle(ctx)
		if err != nil || p.Answer != bearer.NoAnswer {
			return p, err
		}
		s.to <- p
	}
}

// receiving is that node's link.
type receiving struct{ sending }

func (receiving) Carries() []fusion.Site { return nil }

func (r receiving) ReceiveBundle(ctx context.Context) (bearer.Bundle, error) {
	select {
	case p := <-r.to:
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
				w, h := startRow(t, 2), &hub{slow: true}
				self := fusion.Site(i + 1)
				other := relay.New(relay.Config{Self: self, Key: siteKey(self), Texts: &w.texts, Record: w.r[i], Files: w.f[i], Pass: w.d[i].Passed})
				ctx, stop := context.WithCancel(t.Context())
				over := make(chan error)
				go func() { over <- other.Run(ctx, func(context.Context) {}) }()
				synctest.Wait()
				h.open()
				leads := sending{h.ends[i], make(chan bearer.Bundle, 4096)}
				w.d[1-i].UpBundles(h.ends[1-i])
				w.d[i].UpBundles(leads)
				other.UpBundles(receiving{leads})
				_, photo := w.photo(1_000_000, fusion.Priority)
				time.Sleep(30 * time.Second)
				if _, ok := w.f[1].Has(photo); !ok || !w.named(1, photo) {
					x, _ := w.content(1, photo)
					t.Errorf("%d octets have come", x.Have)
				}
				stop()
				<-over
			})
		})
	}
}

func TestFlashOvertakesAnAttachmentInBundles(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w, h := startRow(t, 2), &hub{slow: true}
		h.connect(w.d...)
		w.photo(1_000_000, fusion.Priority)
		time.Sleep(4 * time.Second)
		flash := w.r[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "撤离", Precedence: fusion.Flash})
		time.Sleep(500 * time.Millisecond)
		if got := w.r[1].texts(t); got[flash] == "" {
			t.Error("flash waits for a photo")
		}
	})
}

func TestAnAttachmentInBundlesGoesOnAfterAnOutage(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const size = 1_000_000
		w, h := startRow(t, 2), &hub{slow: true}
		h.connect(w.d...)
		_, name := w.photo(size, fusion.Priority)
		time.Sleep(5 * time.Second)
		before := h.taken()
		for _, e := range h.ends {
			e.Close("test")
		}
		time.Sleep(3 * time.Minute)
		again := &hub{slow: true}
		again.connect(w.d...)
		time.Sleep(10 * time.Second)
		if _, ok := w.f[1].Has(name); !ok {
			t.Error("it did not arrive")
		}
		if n := (before + again.taken()) * 32 << 10; n > 2*size {
			t.Errorf("about %d octets were sent for %d", n, size)
		}
	})
}

func TestAnAttachmentPassesFromALinkOfBundlesToOneOfFrames(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w, h := startRow(t, 3), &hub{direct: true, slow: true}
		h.connect(w.d[:2]...)
		w.connect(1)
		_, name := w.photo(300_000, fusion.Routine)
		time.Sleep(time.Minute)
		if _, ok := w.f[2].Has(name); !ok || !w.named(2, name) {
			t.Error("it did not arrive")
		}
	})
}

func TestWhoIsNoSiteGetsNoContents(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := start(t, atHub(queue.Border{})), &hub{}
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		raw, err := bundle.New(bundle.Primary{Destination: bundle.IPN(1, 3), Source: bundle.IPN(2, 3), Lifetime: 1000}, bytes.Repeat([]byte{1}, 100)).Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		h.mu.Lock()
		err = h.ends[0].deliver(raw)
		h.mu.Unlock()
		time.Sleep(time.Second)
		if rejected, _ := p.d[0].Rejected(); err != nil || rejected["content_malformed"] != 1 {
			t.Errorf("%v, %v", rejected, err)
		}
	})
}
