package onesite

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/crowd"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

// crowdIdleTime covers two heartbeats of each phone.
const crowdIdleTime = 10 * time.Second

func (r *crowdRun) idle(ctx context.Context) error {
	harness.Sleep(ctx, idleBeforeMeasuring)
	cpu, took, err := r.measure(ctx, "idle", func() error { return harness.Pause(ctx, crowdIdleTime) })
	if err != nil {
		return err
	}
	r.cost("idle_millicores", cpu.Seconds()/took.Seconds()*1000, 100)
	return r.resident("resident_mib")
}

func (r *crowdRun) resident(figure string) error {
	most := 0.0
	for _, s := range r.servers {
		usage, err := s.Usage()
		if err != nil {
			return err
		}
		most = max(most, float64(usage.RSS)/(1<<20))
	}
	r.cost(figure, most, 700)
	return nil
}

// confirm issues a red warning, which every phone reports as delivered, read and confirmed.
func (r *crowdRun) confirm(ctx context.Context) error {
	if err := r.awaitCalm(ctx); err != nil {
		return err
	}
	draft := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Place: "全境", Issuer: "气象台",
		Headline: "暴雨红色预警", Short: "暴雨，请转移", Spoken: "暴雨，请转移", Actual: true}
	id := sdk.NewID()
	cpu, took, err := r.measure(ctx, "confirm", func() error {
		if err := r.admin.CallAs(ctx, id, http.MethodPost, "/warnings", draft, nil); err != nil {
			return err
		}
		defer harness.Sleep(ctx, aftermath)
		if err := r.callForHelp(ctx, "confirm", 4, (*crowd.Phone).Ready); err != nil {
			return err
		}
		return awaitAll(ctx, r.phones, func(p *crowd.Phone) bool { return p.Confirmed.Load() > 0 })
	})
	if err != nil {
		return err
	}
	r.cost("confirm_cpu_s", cpu.Seconds(), 8)
	r.drill.Figure(r.named("confirm_s"), (took - aftermath).Seconds())
	var notice wire.NoticeInfo
	if err := r.admin.Call(ctx, http.MethodGet, "/notices/"+id.String(), nil, &notice); err != nil {
		return err
	}
	r.drill.AtLeast(r.named("confirmed"), float64(notice.Tally.Confirmed), float64(len(r.phones)))
	return nil
}

// restart stops the server, and measures the new process from its launch until all phones are back.
func (r *crowdRun) restart(ctx context.Context) error {
	word, err := spokenFrames(0.2, load.OpusFrames)
	if err := errors.Join(err, r.awaitCalm(ctx), r.server.Stop(harness.StopGrace)); err != nil {
		return err
	}
	launched := time.Now()
	if err := r.server.Launch(r.drill.Life); err != nil {
		return err
	}
	_, _, err = r.measure(ctx, "restart", func() error {
		isAway := func(p *crowd.Phone) bool { return !p.Ready() }
		unheard := errors.Join(r.dispatcherReturns(ctx, word, launched), r.callForHelp(ctx, "restart", 10, isAway))
		if err := awaitAll(ctx, r.phones, (*crowd.Phone).Ready); err != nil {
			return errors.Join(unheard, err)
		}
		r.drill.Figure(r.named("restart_all_back_s"), time.Since(launched).Seconds())
		harness.Sleep(ctx, aftermath)
		usage, err := r.server.Usage()
		if err == nil {
			r.cost("restart_cpu_s", usage.CPU.Seconds(), 15)
		}
		return errors.Join(unheard, err)
	})
	return err
}

// dispatcherReturns has the dispatcher repeat a word until the colleague has heard it.
func (r *crowdRun) dispatcherReturns(ctx context.Context, word [][]byte, launched time.Time) error {
	r.colleague.Packets.Store(0)
	var refused error
	_, heard, err := harness.PollFor(ctx, stallTime, 20*time.Millisecond, func() (bool, error) {
		if r.dispatcher.Ready() && r.colleague.Ready() {
			_, refused = r.dispatcher.Talk(harness.Local(deskGroup), word)
		}
		return r.colleague.Packets.Load() > 0, nil
	})
	if !heard {
		return errors.Join(errors.New("the dispatcher wasn't heard again"), refused, err)
	}
	r.goal("restart_dispatcher_s", time.Since(launched).Seconds(), 3)
	return nil
}

// callForHelp has some phones raise an SOS, one after the other, while the storm lasts.
func (r *crowdRun) callForHelp(ctx context.Context, storm string, calls int, mayCall func(*crowd.Phone) bool) error {
	var slowest time.Duration
	for range calls {
		i := slices.IndexFunc(r.phones, mayCall)
		if i < 0 {
			break
		}
		pressed := time.Now()
		if !r.phones[i].CallForHelp(ctx) {
			return errors.New("an SOS was refused")
		}
		slowest = max(slowest, time.Since(pressed))
		harness.Sleep(ctx, time.Second)
	}
	r.drill.Figure(r.named(storm+"_sos_s_max"), slowest.Seconds())
	return nil
}
