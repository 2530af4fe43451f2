package tour

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/testbed/demo/county"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

type task = func(context.Context) error

func (v *visitor) goToStep(n int) task {
	return func(ctx context.Context) error { return v.page.Click(ctx, fmt.Sprint("step-", n)) }
}

func (v *visitor) open(link string) task {
	return func(ctx context.Context) error {
		v.Say("opening %s", link)
		return errors.Join(v.follow(ctx, link), v.atDesk(ctx, v.SaveScreenshot(link)))
	}
}

// checkNoProgramIsMissed looks for the faults that a visitor without optional programs would see first.
func (v *visitor) checkNoProgramIsMissed(ctx context.Context) error {
	state, err := peer.Eval[string](ctx, v.desk.Page,
		`Promise.all(['status', 'gateways'].map(x => fetch('/api/v1/' + x).then(r => r.text()))).then(String)`)
	for _, fault := range []string{`"no_codec2"`, `"kind":"speech"`} {
		shown := strings.Contains(state, fault)
		v.Check("the desk shows "+fault, "false", fmt.Sprint(shown), !shown)
	}
	return err
}

// watchFromCity shows the township's camera two levels higher.
func (v *visitor) watchFromCity(ctx context.Context) error {
	const camera = `document.querySelector('[data-testid^="source-"][data-online="true"]')`
	err := errors.Join(v.follow(ctx, "top-city"), v.atDesk(ctx, harness.Click("nav-video"), harness.TypeInto("source-find", "河口水位"),
		harness.Holds(camera), harness.Evaluate("!"+camera+".click()"),
		harness.Holds(`[...document.querySelectorAll('video')].some(v => v.videoWidth > 0)`), v.SaveScreenshot("city-video")))
	v.Check("the city sees the township's camera", "no error", fmt.Sprint(err), err == nil)
	return err
}

func radioIs(state string) harness.PageStep { return harness.AttributeIs("radio", "data-state", state) }

// hearsSpeech waits until the desk plays speech, and begins to time its gaps.
func hearsSpeech(ctx context.Context, p *peer.Page) error {
	return errors.Join(p.TimeSilence(ctx), p.Until(ctx, "window.__drill.hears()"), p.TimeSilence(ctx))
}

func (v *visitor) talkToRadio(ctx context.Context) error {
	if err := errors.Join(v.follow(ctx, "task-talk"), v.onPage(ctx, radioIs("quiet")),
		v.desk.SpaceDown(ctx, false), harness.Pause(ctx, 2*time.Second), v.desk.SpaceUp(ctx)); err != nil {
		return err
	}
	released := time.Now()
	err := v.atDesk(ctx, hearsSpeech)
	v.AtMost("radio_answer_s", time.Since(released).Seconds(), 5)
	return errors.Join(err, v.onPage(ctx, taskDone("talk")))
}

func (v *visitor) killLeader(ctx context.Context) error {
	if err := errors.Join(v.onPage(ctx, radioIs("quiet"), harness.Click("task-leader")), v.atDesk(ctx, hearsSpeech),
		v.onPage(ctx, taskDone("leader")), harness.Pause(ctx, time.Second)); err != nil {
		return err
	}
	gap, err := v.desk.Silence(ctx)
	v.AtMost("speech_gap_ms", gap, 1000)
	return err
}

func (v *visitor) sendBy(bearer string) task {
	return func(ctx context.Context) error {
		v.sent++
		if err := v.do(ctx, bearer); err != nil {
			return err
		}
		view, err := v.view(ctx)
		if err != nil {
			return err
		}
		newest := view.Journeys[0]
		v.Check("the bearer in the county's log", bearer, newest.By, newest.By == bearer)
		v.Figure(bearer+"_s", newest.Arrived.Sub(newest.Written).Seconds())
		return nil
	}
}

// countMessages looks for the township's numbered texts in the county's record.
func (v *visitor) countMessages(ctx context.Context) error {
	texts, err := peer.Eval[string](ctx, v.desk.Page,
		`fetch('/api/v1/messages').then(r => r.json()).then(page => page.items.map(m => m.text).join())`)
	lost, doubled := 0, 0
	for n := range v.sent {
		copies := strings.Count(texts, fmt.Sprintf("演示%d：", n+1))
		lost, doubled = lost+max(0, 1-copies), doubled+max(0, copies-1)
	}
	v.AtMost("lost", float64(lost), 0)
	v.AtMost("doubled", float64(doubled), 0)
	return err
}

func (v *visitor) playNight(ctx context.Context) error {
	v.Say("the bad night")
	if err := errors.Join(
		v.onPage(ctx, harness.Click("night"), harness.AttributeIs("machine-hilltop-1", "data-state", "off")),
		v.atDesk(ctx, harness.Holds(`document.body.innerText.includes('两人被困')`)),
	); err != nil {
		return err
	}
	view, err := v.view(ctx)
	failed := slices.DeleteFunc(view.Night, func(s county.SceneView) bool { return s.Failure == "" })
	v.Check("scenes that no server took", "none", fmt.Sprint(failed), len(failed) == 0)
	return err
}
