package scene

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/transports/vsat"
)

const (
	rainRate    = 192_000 // bit/s
	rainSeconds = 28      // the fade takes 17 of them
)

func (l *levels) openTalker(ctx context.Context, at fusion.Site) (*harness.Console, error) {
	account, err := l.addUser(ctx, at, 121, fusion.UnitRole)
	if err != nil {
		return nil, err
	}
	c, err := l.OpenConsoleAt(ctx, l.node(at), everybody, account)
	if err == nil {
		l.AtEnd(c.Close)
	}
	return c, err
}

func (l *levels) setSky(rate int64) { l.Links[satellite].Reshape(satelliteAt(rate), satelliteAt(rate)) }

func (l *levels) fade(ctx context.Context) error {
	for rate := float64(harness.ClearSkyRate); rate > rainRate && ctx.Err() == nil; harness.Sleep(ctx, time.Second) {
		rate = max(rate*harness.RainFade, rainRate)
		l.setSky(int64(rate))
	}
	return ctx.Err()
}

// rain weakens the satellite link while the township talks to the province, which watches.
func (f *flight) rain(ctx context.Context) error {
	packets, known, err := f.Packets(rainSeconds)
	talker, talkerErr := f.openTalker(ctx, township)
	listener, listenerErr := f.openTalker(ctx, province)
	_, watchErr := f.viewers[0].watch(ctx, f.source)
	if err = errors.Join(err, talkerErr, listenerErr, watchErr, harness.Pause(ctx, 5*time.Second)); err != nil {
		return err
	}
	listener.ListenFor(known)
	if _, _, err := talker.Ask(ctx, sdk.Press{}, 10*time.Second, talk.Granted); err != nil {
		return err
	}
	var weather errgroup.Group
	weather.Go(func() error { return f.fade(ctx) })
	sent := talker.Speak(packets, len(packets), nil)
	if err := errors.Join(weather.Wait(), talker.Roamer.Release(ctx), harness.Pause(ctx, 2*time.Second)); err != nil {
		return err
	}
	late, missing := listener.Lateness(sent)
	f.AtLeast("rain_speech_heard_share", 1-float64(missing)/float64(len(sent)), 0.99)
	f.Figure("rain_speech_late_ms_p95", harness.P95(late))
	step := f.viewers[0].look().step
	f.Check("what the province sees in rain", "stills", step, step == "stills")
	f.setSky(harness.ClearSkyRate)
	took, err := await(ctx, "moving pictures", func() bool { return f.viewers[0].look().step == "moving" })
	f.Figure("moving_after_rain_s", took.Seconds())
	return err
}

func (f *flight) killCounty(ctx context.Context) error {
	if err := f.connect(ctx, extraLink, city, vsat.Name); err != nil {
		return err
	}
	extra, _ := f.Links[extraLink].Stats()
	f.Figure("extra_link_octets_before", float64(extra.Octets))
	f.node(county).Kill()
	killed := time.Now()
	err := f.viewers[0].awaitPicture(ctx, killed.Add(time.Second)) // later than those that were on their way
	f.AtMost("video_back_s", time.Since(killed).Seconds(), 5)
	f.viewers[0].look()
	err = errors.Join(err, harness.Pause(ctx, watchFor))
	f.AtLeast("pictures_a_second_by_extra_link", float64(len(f.viewers[0].look().pictures))/watchFor.Seconds(), 12) // of 15
	return err
}
