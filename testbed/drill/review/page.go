package review

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/night"
	"github.com/guantong-net/guantong/testbed/peer"
)

//go:embed page.js
var pageScript string

// page is a timeline in a browser. The functions that it calls are in page.js.
type page struct {
	*peer.Page
	drill *harness.Drill
	name  string
}

func silence() speech.Sound { return speech.Sound{Rate: 48000, Samples: make([]float64, 48000)} }

func startChromium(ctx context.Context, d *harness.Drill, name string, c peer.ChromiumConfig) (page, error) {
	c.Dir, c.Deaf, c.Microphone = filepath.Join(d.Dir, name), true, silence()
	b, err := peer.StartChromium(ctx, c)
	if err != nil {
		return page{}, err
	}
	d.AtEnd(b.Close)
	return page{b.Page, d, name}, nil
}

func openConsole(ctx context.Context, d *harness.Drill, s *peer.Server, a peer.Account) (page, error) {
	p, err := startChromium(ctx, d, "console-"+a.User, peer.ChromiumConfig{Trust: s.Trust})
	if err != nil {
		return p, err
	}
	return p, harness.InTurnWith(ctx, p.Page, harness.Open("https://"+s.HTTP+"/"), harness.TypeInto("login-user", a.User),
		harness.TypeInto("login-password", a.Password), harness.Click("login-submit"), harness.Appears("status-open"),
		harness.Evaluate(pageScript))
}

func call[T any](ctx context.Context, p page, function string, args ...any) (T, error) {
	list, _ := json.Marshal(append([]any{}, args...)) // they are strings and numbers
	x, err := peer.Eval[T](ctx, p.Page, fmt.Sprintf("window.review.%s(...%s)", function, list))
	if err != nil {
		p.shoot(ctx, "failure")
		err = fmt.Errorf("%s in %s: %w", function, p.name, err)
	}
	return x, err
}

// shoot leaves a picture in the drill's folder.
func (p page) shoot(ctx context.Context, what string) {
	if png, err := p.Screenshot(ctx); err == nil {
		_ = os.WriteFile(filepath.Join(p.drill.Dir, p.name+"-"+what+".png"), png, 0o600) // no figure depends on it
	}
}

// choose returns the milliseconds to the first picture.
func (p page) choose(ctx context.Context, t state.Timeline) (float64, error) {
	return call[float64](ctx, p, "choose", t.ID)
}

// row is a line of the list, as people read it.
type row struct {
	Kind, Text string
	At         state.Millis
}

func (p page) rows(ctx context.Context) ([]row, error) { return call[[]row](ctx, p, "rows") }

// skew plays the burst, and returns by how many milliseconds a move on the map missed its place in it at most.
func (p page) skew(ctx context.Context, s night.Speech) (float64, error) {
	from := state.MillisOf(s.Began.Add(-time.Second))
	heard, err := call[map[fusion.Number]float64](ctx, p, "listen", from, slices.Collect(maps.Keys(s.Moves)), s.Group)
	worst := 0.0
	for unit, at := range s.Moves {
		ms, moved := heard[unit]
		if !moved {
			ms = math.NaN()
		}
		worst = max(worst, math.Abs(ms-float64(at.Sub(s.Began).Milliseconds())))
	}
	p.shoot(ctx, "timeline")
	return worst, err
}

func (p page) replay(ctx context.Context, m night.Morning) error {
	d := p.drill
	skew, err := p.skew(ctx, m.Speech)
	if err != nil {
		return err
	}
	d.AtMost("skew_ms_max", skew, 100)
	cut := m.Log.Outages[len(m.Log.Outages)-1]
	shown, err := call[[]bool](ctx, p, "knew", state.MillisOf(cut.To.Add(-5*time.Second)), m.Late)
	if err != nil {
		return err
	}
	d.Check("a message from behind a cut had happened, and wasn't known", "[true false]", fmt.Sprint(shown),
		slices.Equal(shown, []bool{true, false}))
	report, err := call[string](ctx, p, "report")
	named := strings.Contains(report, " 通信中断") // after its span
	d.Check("the report names the cut", "true", fmt.Sprint(named), named)
	p.shoot(ctx, "report")
	return err
}
