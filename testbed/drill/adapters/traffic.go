package adapters

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/peer"
)

// The kinds of traffic.
const (
	toTownship   = "to_township"
	toCounty     = "to_county"
	toHandset    = "to_handset"
	fromHandset  = "from_handset"
	toTerminal   = "to_terminal"
	fromTerminal = "from_terminal"
	sos          = "sos"
	redKey       = "red_key"
)

// traffic has the words of all that was sent. No two are alike, and none is part of another.
type traffic struct {
	keyedFor []float64 // seconds that the transmitter stayed on after each fault

	mu   sync.Mutex
	sent map[string][]string // by kind
}

// next returns new words, and their number within the kind.
func (t *traffic) next(kind string) (words string, n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.sent == nil {
		t.sent = make(map[string][]string)
	}
	n = len(t.sent[kind])
	words = fmt.Sprintf("巡查 %s %d 号", kind, n)
	if kind == redKey {
		words = fmt.Sprint(7_000_000 + n) // a radio's number
	}
	t.sent[kind] = append(t.sent[kind], words)
	return words, n
}

func (t *traffic) add(kind, words string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sent[kind] = append(t.sent[kind], words)
}

func (t *traffic) of(kind string) []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.sent[kind])
}

func (b *bench) startTraffic(ctx context.Context) (stop func() error) {
	flowing, cancel := context.WithCancel(ctx)
	var all errgroup.Group
	every := func(interval time.Duration, send func() error) {
		all.Go(func() error {
			for range jobs.Every(flowing, interval) {
				if err := send(); err != nil {
					return err
				}
			}
			return nil
		})
	}
	toGroup := func(int) fusion.Number { return b.sites.Group }
	every(time.Second, func() error { return b.post(ctx, b.county(), toTownship, toGroup) })
	every(time.Second, func() error { return b.post(ctx, b.sites.Sites[1].Nodes[0].Admin(), toCounty, toGroup) })
	every(500*time.Millisecond, func() error { return b.post(ctx, b.county(), toHandset, unitOf) })
	toItsUnit := func(int) fusion.Number { return b.terminal.Unit }
	every(2*time.Second, func() error { return b.post(ctx, b.county(), toTerminal, toItsUnit) })
	every(2*time.Second, func() error { return b.writeAtTerminal(ctx) })
	every(200*time.Millisecond, b.writeFromHandset)
	every(2*time.Second, func() (err error) {
		if len(b.traffic.of(sos)) < handsets-1 { // one is left for the flood
			_, err = b.callForHelp()
		}
		return err
	})
	return func() error {
		cancel()
		return all.Wait()
	}
}

func (b *bench) post(ctx context.Context, at *peer.API, kind string, to func(n int) fusion.Number) error {
	words, n := b.traffic.next(kind)
	m := wire.MessageRequest{To: []fusion.Number{to(n)}, Text: words, Precedence: fusion.Immediate}
	_, err := delivery.Post(ctx, at, sdk.NewID(), m)
	return err
}

func (b *bench) writeFromHandset() error {
	_, err := b.spool(fromHandset, "text")
	return err
}

func (b *bench) callForHelp() (words string, _ error) { return b.spool(sos, "sos") }

func (b *bench) spool(kind, lineType string) (words string, _ error) {
	words, n := b.traffic.next(kind)
	input := map[string]any{"type": lineType, "number": numberOf(n), "text": words}
	return words, b.spoolFile(fmt.Sprint(kind, "-", n), input)
}

// spoolFile hands an input to the handsets' adapter, as its device does.
func (b *bench) spoolFile(name string, input map[string]any) error {
	content, err := json.Marshal(input)
	draft := filepath.Join(b.incoming, name)
	return errors.Join(err, os.MkdirAll(b.incoming, 0o700), os.WriteFile(draft, content, 0o600),
		os.Rename(draft, draft+".json"))
}

func (b *bench) pressRedKey() {
	radio, _ := b.traffic.next(redKey)
	b.byAdapter.tell([]byte("R" + radio))
}
