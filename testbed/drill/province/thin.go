package province

import (
	"cmp"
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

// thinTree is a tree of real servers with thin links.
type thinTree struct {
	*realTree
	sky    *peer.BeidouSky
	period time.Duration
	card   peer.BeidouCard // of each site, but for its number
	phones []*peer.API     // at the dark township
	texts  []fusion.ID     // that all sites must have in the end
}

const thinScenes = "card,media,net,datac3,dead-card,dead-stick,night"

// RunThin prepares "run thin".
func RunThin(h *harness.Drill, fs *flag.FlagSet) harness.Run {
	period := fs.Duration("period", 2*time.Second, "time between two short messages of a card; a usual one has 1m")
	scenes := fs.String("scenes", thinScenes, "those to play")
	nights := fs.Int("nights", 20, "seeds of the scene night; the first is -seed")
	photos := fs.String("photos", "", "folder of JPEG files for the scene media; default: a drawn picture")
	return func(ctx context.Context) error {
		d := &drill{Drill: h, nights: max(*nights, 1), confirming: 10 * time.Minute}
		if *period < time.Second {
			return errors.New("-period is 1s or more")
		}
		if err := d.chooseScenes(*scenes, thinScenes); err != nil {
			return err
		}
		fresh := func() *thinTree { return newThinTree(d, *period) }
		media := thinMedia{newThinTree(d, max(*period, minMediaPeriod)), *photos}
		return errors.Join(d.play(ctx, "card", fresh().cardScene), d.play(ctx, "media", media.play),
			d.play(ctx, "net", thinNet{thinTree: fresh()}.play),
			d.play(ctx, "datac3", thinNet{thinTree: fresh(), skyWave: true}.play),
			d.play(ctx, "dead-card", fresh().deadCountyByCard), d.play(ctx, "dead-stick", fresh().deadCountyByStick),
			d.play(ctx, "night", d.thinNights))
	}
}

func newThinTree(d *drill, period time.Duration) *thinTree {
	sky := peer.NewBeidouSky(peer.BeidouSkyConfig{DelayMin: period / 20, DelayMax: period / 10, Seed: d.Seed})
	return &thinTree{realTree: &realTree{d: d}, period: period, sky: sky,
		card: peer.BeidouCard{Generation: 2, Period: period, Level: 3, Bits: 628}}
}

func (t *thinTree) cardScene(ctx context.Context) error {
	devices, err := t.cards(ctx, thinCounty, darkTownship)
	if err == nil {
		err = t.start(ctx, "card", shapeOf(1, 1, 3), otherTownship, devices)
	}
	if err != nil {
		return err
	}
	return harness.InTurn(ctx, t.addPeople, t.cutFibre, t.housekeeping, t.provinceFlash, t.threeAlerts, t.warning,
		t.plea, t.mendFibre)
}

func beidouNumber(s fusion.Site) uint32 { return 900000 + uint32(s) }

// debugLog lets -keep show what has crossed.
const debugLog = "log: {level: debug}\n"

// cards returns the settings of two sites that know each other's cards.
func (t *thinTree) cards(ctx context.Context, a, b fusion.Site) (map[fusion.Site]string, error) {
	devices := make(map[fusion.Site]string)
	for at, to := range map[fusion.Site]fusion.Site{a: b, b: a} {
		card := t.card
		card.Number = beidouNumber(at)
		port, err := t.sky.Terminal(card).ServePTY(ctx)
		if err != nil {
			return nil, err
		}
		devices[at] = fmt.Sprintf("beidou: [{name: 北斗, port: %q, peers: [{site: %d, card: %d}]}]\n",
			port, to, beidouNumber(to)) + debugLog
	}
	return devices, nil
}

// start starts the sites of a shape up to the last one.
func (t *thinTree) start(ctx context.Context, folder string, s shape, last fusion.Site,
	devices map[fusion.Site]string) (err error) {
	t.d.devices = devices
	if t.realTree, err = t.d.startServers(ctx, folder, s, s.all[:last]); err != nil {
		return err
	}
	return t.share(ctx, groupOfAll())
}

func (t *thinTree) cutFibre(ctx context.Context) error {
	if err := t.settle(ctx); err != nil {
		return err
	}
	t.uplinks[darkTownship].Cut()
	return cmp.Or(t.awaitLinks(ctx, thinCounty, darkTownship, "beidou"),
		t.awaitLinks(ctx, darkTownship, thinCounty, "beidou"), t.awaitSilence(ctx))
}

// awaitLinks waits until exactly these bearers are up from one site to another.
func (t *thinTree) awaitLinks(ctx context.Context, at, to fusion.Site, bearers ...string) error {
	return awaitAt(ctx, t, at, "/sites", func(s wire.SiteState) bool {
		up := slices.DeleteFunc(slices.Clone(s.Links), func(l wire.SiteLink) bool { return l.Down != 0 })
		return s.Site == to && slices.EqualFunc(up, bearers, func(l wire.SiteLink, b string) bool { return l.Bearer == b })
	})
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
	ctx, cancel := context.WithTimeout(ctx, max(100*t.period, 2*patience))
	defer cancel()
	_, err := harness.AwaitItem(ctx, t.nodes[at].Admin(), path, match)
	return err
}
