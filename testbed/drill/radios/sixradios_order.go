package radios

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// evacuation has the chief order an evacuation. Every system must hear it within a second. Everybody confirms
// by their own device except the analogue radio, which the list must name after a minute. Meanwhile,
// the earlier recordings are checked.
func (b *sixRadioDrill) evacuation(ctx context.Context, d *harness.Drill) error {
	chief, deputy := b.Admin.With(b.Post.Client.Token()), b.Admin.With(b.Deputy.Client.Token())
	var order state.RollCall
	began := time.Now()
	if err := chief.Call(ctx, http.MethodPost, "/orders", map[string]any{"group": b.Command, "text": "全体立即撤离，撤到集合点报数"},
		&order); err != nil {
		return err
	}
	harness.Sleep(ctx, 4*time.Second) // the order's signal takes 3 s
	slowest, deaf := 0.0, []string(nil)
	for _, p := range b.All {
		n, first := p.Ear.Count(harness.SignalPitch, began)
		if n < 4 {
			deaf = append(deaf, fmt.Sprintf("%s hears %d of 6 tones", p.Name, n))
			continue
		}
		slowest = max(slowest, first.Sub(began).Seconds())
	}
	d.Check("the order is heard on every system", "no one is deaf", harness.OrNone(deaf), len(deaf) == 0)
	d.AtMost("evacuate_on_the_air_s", slowest, 1)
	if err := b.confirm(ctx, deputy, order.ID); err != nil {
		return err
	}
	if err := b.checkRecordings(ctx, d); err != nil {
		return err
	}
	return b.checkUnconfirmed(ctx, d, order.ID, began)
}

// confirm has the deputy sign the message and everybody else press once, except the analogue radio.
func (b *sixRadioDrill) confirm(ctx context.Context, deputy *peer.API, id fusion.ID) error {
	wait, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	order, err := harness.AwaitItem(wait, b.Admin, "/roll-calls", func(r state.RollCall) bool {
		return r.ID == id && !r.Message.IsZero()
	})
	if err != nil {
		return fmt.Errorf("the order does not come in writing: %w", err)
	}
	if err := deputy.Call(ctx, http.MethodPost, "/messages/"+order.Message.String()+"/receipts", map[string]any{"state": "signed"}, nil); err != nil {
		return fmt.Errorf("sign for the order: %w", err)
	}
	// b.All begins with the chief and the deputy, and ends with the analogue radio.
	const beeps, emergency = 1, false
	for _, p := range b.All[2 : len(b.All)-1] {
		if err := errors.Join(p.Say(ctx, beeps, emergency), harness.Pause(ctx, 500*time.Millisecond)); err != nil {
			return fmt.Errorf("%s confirms: %w", p.Name, err)
		}
	}
	return nil
}

// checkUnconfirmed waits until the list shows missing confirmations, and checks their names.
func (b *sixRadioDrill) checkUnconfirmed(ctx context.Context, d *harness.Drill, id fusion.ID, began time.Time) error {
	r, err := harness.AwaitSilent(ctx, b.Admin, id, began)
	if err != nil {
		return err
	}
	var missing, how []string
	for _, e := range r.Called {
		name := cmp.Or(e.Name, e.Unit.String())
		switch e.State {
		case state.RollSilent:
			missing = append(missing, name)
		case state.RollAnswered:
			how = append(how, fmt.Sprintf("%s by %s after %.1f s", name, e.How, float64(int64(e.At)-began.UnixMilli())/1000))
		}
	}
	d.Say("confirmed: %s", strings.Join(how, ", "))
	d.Check("the list of who has not confirmed", "analogue, and 5 have",
		fmt.Sprintf("%v, and %d have", missing, len(how)), slices.Equal(missing, []string{"analogue"}) && len(how) == 5)
	d.AtMost("unconfirmed_listed_s", time.Since(began).Seconds(), 62)
	return nil
}

// checkRecordings compares the recordings of all systems with what the deputy's console showed while they
// were spoken.
func (b *sixRadioDrill) checkRecordings(ctx context.Context, d *harness.Drill) error {
	bursts, err := harness.FirstPage[state.Burst](ctx, b.Admin, "/bursts?limit=500")
	if err != nil {
		return err
	}
	b.Deputy.Mu.Lock()
	defer b.Deputy.Mu.Unlock()
	worst, systems, last := 0.0, make(map[string]bool), time.Time{}
	slices.SortFunc(bursts, func(x, y state.Burst) int { return cmp.Compare(x.Start, y.Start) })
	outOfOrder := 0
	for _, x := range bursts {
		at, seen := b.Deputy.Taken[x.ID] // when the console announced the burst
		if !seen {
			continue // the deputy's own
		}
		if at.Before(last) {
			outOfOrder++
		}
		last = at
		worst = max(worst, math.Abs(float64(at.UnixMilli()-int64(x.Start))))
		systems[x.Codec+x.Name] = true
	}
	d.Check("the recordings are in the order in which people talked", "of 6 talkers and more, none out of order",
		fmt.Sprintf("%d talkers, %d out of order", len(systems), outOfOrder), outOfOrder == 0 && len(systems) >= 6)
	d.AtMost("replay_off_ms", worst, 50)
	return nil
}
