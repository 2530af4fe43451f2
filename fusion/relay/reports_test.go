package relay_test

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func hubBorder(b queue.Border) map[fusion.Site]queue.Border {
	return map[fusion.Site]queue.Border{bearer.ForeignNeighbour("ipn:5001.0"): b}
}

func TestBundlesGoThroughANodeOfOthersSignedAndSealed(t *testing.T) {
	sign, seal := bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 32)
	for name, c := range map[string]struct {
		border queue.Border
		hub    *hub
	}{
		"signed": {queue.Border{Sign: sign}, &hub{}}, "sealed": {queue.Border{Seal: seal}, &hub{}},
		"signed, and altered as by ION": {queue.Border{Sign: sign}, &hub{altersLikeION: true}}, "sealed, and altered as by ION": {queue.Border{Seal: seal}, &hub{altersLikeION: true}},
		"both, and cut": {queue.Border{Sign: sign, Seal: seal, Reports: true}, &hub{fragmentSize: 250}},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				p := startPair(t, hubBorder(c.border))
				p.connectHub(c.hub)
				for i := range 10 {
					p.records[0].do(t, command.MessagePost, numberedMessage(i))
				}
				time.Sleep(20 * time.Second)
				p.wantAll(t, 10)
				c.hub.mu.Lock()
				defer c.hub.mu.Unlock()
				b, err := bundle.Decode(c.hub.last, bundle.Limits{})
				if err != nil || (b.First(bundle.IntegrityBlock) != nil) != (c.border.Sign != nil) || (b.First(bundle.ConfidentialityBlock) != nil) != (c.border.Seal != nil) {
					t.Errorf("blocks %+v, %v", b.Blocks, err)
				}
			})
		})
	}
}

func TestWhatIsNotSignedAsItsWayAsksForIsRefused(t *testing.T) {
	right, wrong := queue.Border{Sign: bytes.Repeat([]byte{1}, 32)}, queue.Border{Sign: bytes.Repeat([]byte{3}, 32)}
	for name, sender := range map[string]queue.Border{"security_missing": {}, "security_forged": wrong} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				p := startPair(t, hubBorder(sender), hubBorder(right))
				p.connectHub(&hub{})
				p.records[0].do(t, command.MessagePost, numberedMessage(1))
				time.Sleep(20 * time.Second)
				rejected, _ := p.relays[1].Rejected()
				if got := p.records[1].texts(t); len(got) != 0 || len(rejected) == 0 {
					t.Errorf("taken: %v, rejected: %v", got, rejected)
				}
				if rejected[name] == 0 {
					t.Errorf("rejected for %v", rejected)
				}
			})
		})
	}
}

func TestStatusReportsAreAskedForGivenAndShown(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t, hubBorder(queue.Border{Reports: true})), &hub{}
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		p.records[1].setNoQuorum(true) // Way describes a message only until it is acknowledged
		id := p.records[0].do(t, command.MessagePost, numberedMessage(1))
		time.Sleep(time.Second)
		h.mu.Lock()
		b, err := bundle.Decode(h.last, bundle.Limits{})
		h.mu.Unlock()
		if err != nil || !b.Primary.Is(bundle.ReportForwarding) || b.Primary.ReportTo != bundle.Site(1) {
			t.Fatalf("%+v, %v", b.Primary, err)
		}
		now := bundle.DTNTimeOf(time.Now())
		report := b.Report(bundle.WasForwarded, bundle.ReasonNone, bundle.IPN(5001, 0), bundle.Timestamp{Time: now}, now, 60_000)
		raw, err := report.Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		h.mu.Lock()
		for range 3 { // repeated reports count once
			err = h.ends[0].deliver(raw)
		}
		h.mu.Unlock()
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		w, ok, err := p.relays[0].Way(id, 2)
		if err != nil || !ok || len(w.Reports) != 1 || w.Reports[0].Node != "ipn:5001.0" || w.Reports[0].What != "forwarded" {
			t.Errorf("%+v, %v, %v", w, ok, err)
		}
		p.records[1].setNoQuorum(false)
		time.Sleep(5 * time.Minute)
		p.wantAll(t, 1)
	})
}

// TestNobodyIsFloodedWithReports has a foreign node request a report on each of many bundles.
func TestNobodyIsFloodedWithReports(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t, hubBorder(queue.Border{Reports: true})), &hub{}
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		h.mu.Lock()
		before, came := h.seen, 0
		for i := range 500 {
			b := bundle.New(bundle.Primary{Destination: bundle.IPN(1, 1), Source: bundle.IPN(5001, 7), ReportTo: bundle.IPN(6000, 0), Lifetime: 60_000, Created: bundle.Timestamp{Time: 1, Seq: uint64(i)},
				Flags: bundle.ReportReception | bundle.ReportForwarding | bundle.ReportDelivery | bundle.ReportDeletion}, []byte("x"))
			raw, err := b.Append(nil)
			if err != nil {
				t.Fatal(err)
			}
			came += len(raw)
			if err := h.ends[0].deliver(raw); err != nil {
				t.Fatal(err)
			}
		}
		h.mu.Unlock()
		time.Sleep(time.Second)
		h.mu.Lock()
		defer h.mu.Unlock()
		if n := h.seen - before; n > 20 || n == 0 {
			t.Errorf("%d reports in a second", n)
		}
		if !slices.ContainsFunc([][]byte{h.last}, func(raw []byte) bool {
			b, err := bundle.Decode(raw, bundle.Limits{})
			return err == nil && b.Primary.Is(bundle.AdminRecord) && b.Primary.Destination == bundle.IPN(6000, 0)
		}) {
			t.Error("the hub's last bundle isn't a status report")
		}
	})
}
