package review

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/timeline"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/night"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Run is the drill.
func Run(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	actions := fs.Int("actions", 60, "about so many in the night; 0: no night")
	items := fs.Int("items", 1_000_000, "in the long timeline; 0: none")
	return func(ctx context.Context) error {
		binary, err := d.Binary(ctx)
		if err == nil && *actions > 0 {
			c := night.Config{Binary: binary, Dir: filepath.Join(d.Dir, "night"), Seed: d.Seed, Actions: *actions,
				Short: true, Say: d.Say}
			err = night.RunReview(ctx, c, func(ctx context.Context, m night.Morning) error { return reviewNight(ctx, d, m) })
		}
		if err == nil && *items > 0 {
			err = openLongTimeline(ctx, d, *items)
		}
		return err
	}
}

func reviewNight(ctx context.Context, d *harness.Drill, m night.Morning) error {
	api, _, err := m.City.API().Login(ctx, m.Dispatcher.User, m.Dispatcher.Password)
	if err != nil {
		return err
	}
	var t state.Timeline
	request := wire.TimelineRequest{Title: "台风之夜", From: state.MillisOf(m.Began), To: state.MillisOf(time.Now())}
	if err := api.Call(ctx, http.MethodPost, "/timelines", request, &t); err != nil {
		return err
	}
	if err := gather(ctx, d, api, t, m); err != nil {
		return err
	}
	closeConsole := d.Part()
	page, err := openConsole(ctx, d, m.City.Server, m.Dispatcher)
	if err != nil {
		return err
	}
	if _, err := page.choose(ctx, t); err != nil {
		return err
	}
	rows, err := page.rows(ctx)
	if err != nil {
		return err
	}
	compare(d, m, rows)
	if err := page.replay(ctx, m); err != nil {
		return err
	}
	closeConsole()
	return checkExport(ctx, d, api, t, m, len(rows))
}

func gather(ctx context.Context, d *harness.Drill, api *peer.API, t state.Timeline, m night.Morning) error {
	path := "/timelines/" + t.ID.String()
	request := wire.GatherRequest{Sites: m.Below, Media: true}
	if err := api.Call(ctx, http.MethodPost, path+"/gather", request, nil); err != nil {
		return err
	}
	var o timeline.Overview
	took, complete, err := harness.PollFor(ctx, 2*time.Minute, 250*time.Millisecond, func() (bool, error) {
		o = timeline.Overview{}
		err := api.Call(ctx, http.MethodGet, path, nil, &o)
		return !slices.ContainsFunc(o.Below, func(s timeline.Share) bool { return s.State != "complete" }), err
	})
	d.Check("the sites below have sent their timelines", "complete", fmt.Sprintf("%+v", o.Below), complete)
	d.Figure("gather_s", took.Seconds())
	var doubt state.Millis
	for _, s := range o.Below {
		doubt = max(doubt, s.Doubt)
	}
	d.Figure("clock_doubt_ms_max", float64(doubt))
	return err
}
