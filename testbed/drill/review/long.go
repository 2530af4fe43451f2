package review

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

const (
	week    = 7 * 24 * time.Hour
	tracked = 44 * time.Hour // the record thins older tracks, which would be work beside what is measured
	walkers = 200
)

// openLongTimeline fills a site with a week of items, and opens the week and its last hour in Chromium.
func openLongTimeline(ctx context.Context, d *harness.Drill, items int) error {
	s, admin, err := d.StartServer(ctx, peer.ServerConfig{Data: filepath.Join(d.Dir, "long")})
	if err != nil {
		return err
	}
	account, err := harness.AddUser(ctx, s, admin, "chief", harness.Local(101), fusion.Dispatcher)
	for i := 0; i < walkers && err == nil; i++ {
		unit := state.Unit{Name: fmt.Sprint("队员", i+1), Kind: state.PersonUnit}
		err = admin.Call(ctx, http.MethodPut, "/units/"+walker(i).String(), unit, nil)
	}
	end := time.Now()
	if err := errors.Join(err, s.Stop(harness.StopGrace)); err != nil {
		return err
	}
	if err := errors.Join(fill(ctx, d, s.Data(), items, end), d.Launch(ctx, s)); err != nil {
		return err
	}
	api, _, err := s.API().Login(ctx, account.User, account.Password)
	spans := make(map[string]state.Timeline)
	for name, length := range map[string]time.Duration{"week": week, "hour": time.Hour} {
		var t state.Timeline
		request := wire.TimelineRequest{Title: name, From: state.MillisOf(end.Add(-length)), To: state.MillisOf(end)}
		if err == nil {
			err = api.Call(ctx, http.MethodPost, "/timelines", request, &t)
		}
		spans[name] = t
	}
	if err != nil {
		return err
	}
	p, err := openConsole(ctx, d, s, account)
	if err != nil {
		return err
	}
	harness.Sleep(ctx, 10*time.Second) // the start's work ends
	return p.measure(ctx, s, spans["week"], spans["hour"])
}

func walker(i int) fusion.Number { return harness.Local(uint16(3000 + i)) }

// fill writes into the record of a stopped server: a third of the items are messages, and the rest positions.
func fill(ctx context.Context, d *harness.Drill, data string, items int, end time.Time) error {
	n, err := cluster.Open(ctx, cluster.Config{Dir: filepath.Join(data, "record"), NodeID: "node-1",
		WriteDeadline: time.Minute})
	if err != nil {
		return err
	}
	const writers = 512 // so that many share an fsync
	var next atomic.Int64
	g, ctx := errgroup.WithContext(ctx)
	for range writers {
		g.Go(func() (err error) {
			for i := int(next.Add(1)) - 1; i < items && err == nil; i = int(next.Add(1)) - 1 {
				if i%250_000 == 0 {
					d.Say("%d of %d items are written", i, items)
				}
				t, payload := item(i, items, end)
				err = n.WriteAs(ctx, t, fusion.ID{}, "chief", "", payload)
			}
			return err
		})
	}
	d.Figure("long_items", float64(items))
	return errors.Join(g.Wait(), n.Close())
}

// item returns the command that writes one item. Everybody has a position when the week begins.
func item(i, items int, end time.Time) (command.Type, any) {
	left := 1 - float64(i)/float64(items)
	before := func(span time.Duration) state.Millis {
		return state.MillisOf(end.Add(-time.Duration(left * float64(span))))
	}
	who := i % walkers
	if i%3 == 0 && i >= walkers {
		at := before(week)
		return command.MessagePost, state.Message{From: walker(who), To: []fusion.Number{harness.Local(1)}, At: at,
			HLC: uint64(clock.At(int64(at))), Text: fmt.Sprintf("水位 %d 厘米，道路可以通行", i%900), Precedence: fusion.Routine}
	}
	fix := state.Fix{Unit: walker(who), Lat: 28.3 + float64(who/20)*0.03 + left*0.1, Lon: 119.2 + float64(who%20)*0.03,
		At: before(tracked)}
	if i < walkers {
		fix.At = state.MillisOf(end.Add(-week - time.Minute))
	}
	return command.FixSet, fix
}

func (p page) measure(ctx context.Context, s *peer.Server, long, short state.Timeline) error {
	d := p.drill
	more, stop := watchMemory(ctx, s)
	defer stop()
	first, err := p.choose(ctx, long)
	if err != nil {
		return err
	}
	d.AtMost("first_picture_ms", first, 2000)
	seek, err := call[float64](ctx, p, "seek", long.To-12*3600e3)
	if err != nil {
		return err
	}
	d.AtMost("seek_ms", seek, 2000)
	speed, err := call[float64](ctx, p, "race", 10_000)
	if err != nil {
		return err
	}
	d.Figure("speed_reached_of_60", speed)
	p.shoot(ctx, "week")
	d.AtMost("server_more_mb", more(), 100)
	began := time.Now()
	if _, err := call[string](ctx, p, "report"); err != nil {
		return err
	}
	d.Figure("report_s", time.Since(began).Seconds())
	d.Figure("server_more_mb_with_report", more())
	first, err = p.choose(ctx, short)
	d.Figure("first_picture_of_an_hour_ms", first)
	return err
}

// watchMemory returns a function that gives the highest rise of a server's resident memory so far, in MB.
func watchMemory(ctx context.Context, s *peer.Server) (more func() float64, stop func()) {
	ctx, stop = context.WithCancel(ctx)
	start, _ := s.Usage() // a server that has ended fails the next request
	var peak atomic.Int64
	go func() {
		for range jobs.Every(ctx, 20*time.Millisecond) {
			if u, err := s.Usage(); err == nil {
				peak.Store(max(peak.Load(), u.RSS-start.RSS))
			}
		}
	}()
	return func() float64 { return float64(peak.Load()) / 1e6 }, stop
}
