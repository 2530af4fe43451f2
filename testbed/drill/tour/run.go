package tour

import (
	"context"
	"flag"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// Prepare defines the drill's flags.
func Prepare(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	short := fs.Bool("short", false, "only the desk, the phone, the stick and the bad night, without figures of time")
	return func(ctx context.Context) error {
		demo, err := d.StartDemo(ctx)
		if err != nil {
			return err
		}
		p := &program{demo}
		ctx, cancel := context.WithTimeout(ctx, 8*time.Minute)
		defer cancel()
		v, err := newVisitor(ctx, d, p.URL)
		if err != nil {
			return err
		}
		if *short {
			err = glance(ctx, v)
		} else {
			err = wholeTour(ctx, v, p)
		}
		if err != nil {
			return err
		}
		return p.interrupt(ctx, d)
	}
}

func wholeTour(ctx context.Context, v *visitor, p *program) error {
	v.AtMost("ready_s", p.Startup.Seconds(), 30)
	if err := p.measureIdle(ctx, v.Drill); err != nil {
		return err
	}
	began := time.Now()
	for i, tasks := range [][]task{
		{v.talkToRadio},
		{v.killLeader},
		{v.sendBy("fibre"), v.sendBy("satellite")},
		{v.sendBy("shortwave"), v.sendBy("beidou")},
		{v.sendBy("stick")},
	} {
		if err := harness.InTurn(ctx, append([]task{v.goToStep(i + 1)}, tasks...)...); err != nil {
			return err
		}
		if err := v.shoot(ctx, fmt.Sprint("step-", i+1)); err != nil {
			return err
		}
	}
	if err := v.do(ctx, "repair"); err != nil {
		return err
	}
	v.AtMost("tour_s", (time.Since(began) - v.shooting).Seconds(), 180)
	shootNight := func(ctx context.Context) error { return v.shoot(ctx, "night") }
	return harness.InTurn(ctx, v.countMessages, v.watchFromCity, v.open("top-county"), v.playNight, shootNight, v.open("top-township"), v.open("open-phone"))
}

func glance(ctx context.Context, v *visitor) error {
	return harness.InTurn(ctx, v.open("open-phone"), v.watchFromCity, v.open("top-county"), v.checkNoProgramIsMissed,
		v.goToStep(5), v.sendBy("stick"), v.countMessages, v.playNight)
}
