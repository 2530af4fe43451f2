package scene

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

const (
	beidouUnit                             = 303
	terminalCard, townshipCard, countyCard = 242286, 4216930, 4216931

	cardPeriod = 2 * time.Second // a real card has 60 s
)

// plugInCards returns the settings for two Beidou cards. The township's is dead, like its server.
func plugInCards(d *harness.Drill) (atCounty, atTerminal string, err error) {
	sky := peer.NewBeidouSky(peer.BeidouSkyConfig{DelayMin: cardPeriod / 10, DelayMax: cardPeriod, Seed: d.Seed})
	small, err1 := sky.Terminal(peer.BeidouCard{Number: terminalCard, Generation: 2, Period: cardPeriod, Level: 3, Bits: 628}).ServePTY(d.Life)
	large, err2 := sky.Terminal(peer.BeidouCard{Number: countyCard, Generation: 2, Period: cardPeriod, Level: 3, Bits: 628}).ServePTY(d.Life)
	return fmt.Sprintf("beidou: [{name: beidou, port: %s, peers: [{unit: %d, card: %d}]}]\n", large, fusion.NewNumber(township, beidouUnit), terminalCard),
		fmt.Sprintf("beidou: {port: %s, home: %d, above: {%d: %d}}\n", small, townshipCard, county, countyCard), errors.Join(err1, err2)
}

// loseIP lets a terminal dial only from loopback, which leads to no site.
func loseIP(ctx context.Context, t *harness.Terminal) error {
	t.Kill()
	file := filepath.Join(t.Dir, "field.yaml")
	settings, err := os.ReadFile(file)
	return errors.Join(err, os.WriteFile(file, append(settings, "dial_from: 127.0.0.1\n"...), 0o600), t.Up(ctx))
}

func (v *village) carryStickBack(ctx context.Context) error {
	stick := filepath.Join(v.Dir, "stick-back")
	_, err := v.county.Command(ctx, fmt.Sprint("courier export ", stick, " ", v.byStick.Unit))
	return errors.Join(err, v.byStick.Operate(ctx, "courier import", stick))
}

func (v *village) callWithoutIP(ctx context.Context) error {
	stick := filepath.Join(v.Dir, "stick")
	began := time.Now()
	if err := errors.Join(raise(ctx, v.byBeidou), raise(ctx, v.byStick), v.byStick.Operate(ctx, "courier export", stick)); err != nil {
		return err
	}
	_, err := v.county.Command(ctx, "courier import "+stick)
	arrived := func(t *harness.Terminal) func() (bool, error) {
		return func() (bool, error) { return len(alertsOf(ctx, v.county, t)) > 0, nil }
	}
	if err = errors.Join(err, v.Soon(ctx, "the stick's SOS is at the county", 5*time.Second, arrived(v.byStick))); err != nil {
		return err
	}
	if err := v.take(ctx, v.byStick, "by stick", v.carryStickBack); err != nil {
		return err
	}
	if _, ok, err := harness.PollFor(ctx, 4*time.Minute, time.Second, arrived(v.byBeidou)); !ok {
		return errors.Join(err, fmt.Errorf("no SOS by Beidou; the terminal's log ends: %s", v.byBeidou.Process.Log().Tail(2000)))
	}
	v.Figure("sos_by_beidou_s", time.Since(began).Seconds())
	return v.take(ctx, v.byBeidou, "by Beidou")
}
