package province

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// The sites of "run thin" below the centre and its city. The dark township loses its fibre.
const thinCounty, darkTownship, otherTownship, newcomer fusion.Site = 3, 4, 5, 6

// thinTree is a tree of real servers with one Beidou link.
type thinTree struct {
	*realTree
	sky    *peer.BeidouSky
	period time.Duration
	phones []*peer.API // at the dark township
	texts  []fusion.ID // that all sites must have in the end
}

// RunThin prepares "run thin".
func RunThin(h *harness.Drill, fs *flag.FlagSet) harness.Run {
	t := &thinTree{}
	fs.DurationVar(&t.period, "period", 2*time.Second, "time between two short messages of a card; a usual one has 1m")
	return func(ctx context.Context) error {
		if t.period < time.Second {
			return errors.New("-period is 1s or more")
		}
		if err := t.start(ctx, &drill{Drill: h}); err != nil {
			return err
		}
		return harness.InTurn(ctx, t.addPeople, t.cutFibre, t.housekeeping, t.provinceFlash, t.threeAlerts, t.warning,
			t.plea, t.mendFibre)
	}
}

func beidouNumber(s fusion.Site) uint32 { return 900000 + uint32(s) }

func (t *thinTree) start(ctx context.Context, d *drill) (err error) {
	s := shapeOf(1, 1, 3)
	t.sky = peer.NewBeidouSky(peer.BeidouSkyConfig{DelayMin: t.period / 20, DelayMax: t.period / 10, Seed: d.Seed})
	d.devices = make(map[fusion.Site]string)
	for at, to := range map[fusion.Site]fusion.Site{thinCounty: darkTownship, darkTownship: thinCounty} {
		card := peer.BeidouCard{Number: beidouNumber(at), Generation: 2, Period: t.period, Level: 3, Bits: 628}
		port, err := t.sky.Terminal(card).ServePTY(ctx)
		if err != nil {
			return err
		}
		d.devices[at] = fmt.Sprintf("beidou: [{name: 北斗, port: %q, peers: [{site: %d, card: %d}]}]\n",
			port, to, beidouNumber(to)) + "log: {level: debug}\n" // -keep then shows what has crossed
	}
	if t.realTree, err = d.startServers(ctx, "thin", s, s.all[:newcomer-1]); err != nil {
		return err
	}
	return t.share(ctx, groupOfAll())
}

func (t *thinTree) cutFibre(ctx context.Context) error {
	if err := t.settle(ctx); err != nil {
		return err
	}
	t.uplinks[darkTownship].Cut()
	for at, to := range map[fusion.Site]fusion.Site{thinCounty: darkTownship, darkTownship: thinCounty} {
		if err := awaitAt(ctx, t, at, "/sites", func(s wire.SiteState) bool {
			up := slices.DeleteFunc(slices.Clone(s.Links), func(l wire.SiteLink) bool { return l.Down != 0 })
			return s.Site == to && len(up) == 1 && up[0].Bearer == "beidou"
		}); err != nil {
			return err
		}
	}
	return t.awaitSilence(ctx)
}

// sent counts the short messages of a site's card since a time.
func (t *thinTree) sent(by fusion.Site, since time.Time) (n float64) {
	for _, x := range t.sky.Log() {
		if x.From == beidouNumber(by) && x.Reason == 0 && x.At.After(since) {
			n++
		}
	}
	return n
}

// awaitSilence waits longer than an acknowledgement or a sum pauses.
func (t *thinTree) awaitSilence(ctx context.Context) error {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, 300*t.period)
	defer cancel()
	return harness.Poll(ctx, pollEvery, func() (bool, error) {
		since := time.Now().Add(-11 * t.period)
		return since.After(began) && t.sent(thinCounty, since)+t.sent(darkTownship, since) == 0, nil
	})
}

// count checks the short messages that a card sends during a scene, and adds those of both cards until they rest.
func (t *thinTree) count(ctx context.Context, name string, by fusion.Site, limit float64, scene func() error) error {
	// A busy card's next slot mustn't come while the scene's request is still on its way to the queue.
	harness.Await(ctx, func() bool {
		return t.sent(by, time.Now().Add(-t.period/4)) > 0 || t.sent(by, time.Now().Add(-2*t.period)) == 0
	})
	began := time.Now()
	if err := scene(); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	t.d.AtMost(name+"_sm", t.sent(by, began), limit)
	err := t.awaitSilence(ctx)
	t.d.Figure(name+"_in_all_sm", t.sent(thinCounty, began)+t.sent(darkTownship, began))
	return err
}

func awaitAt[T any](ctx context.Context, t *thinTree, at fusion.Site, path string, match func(T) bool) error {
	ctx, cancel := context.WithTimeout(ctx, 100*t.period)
	defer cancel()
	_, err := harness.AwaitItem(ctx, t.nodes[at].Admin(), path, match)
	return err
}
