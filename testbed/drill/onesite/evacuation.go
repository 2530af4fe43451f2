package onesite

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// evacuation orders 30 people, telephones and radio systems to evacuate. The radios have their own groups,
// patched to the others' group, RadioDrill.Command.
type evacuation struct {
	*harness.RadioDrill
	officer       *harness.Station // a dispatcher's console in Chromium
	chief         *peer.API
	people        []*evacuee
	order         state.RollCall
	began         time.Time
	displayChecks int      // how often a console's display was checked
	wrong         []string // consoles whose display was wrong
}

const orderText = "全体立即撤离，撤到集合点报数" // "all evacuate now, and count off at the assembly point"

func RunEvacuation(ctx context.Context, d *harness.Drill) error {
	v := &evacuation{RadioDrill: harness.NewRadioDrill(d, harness.Local(21))}
	return harness.InTurnWith(ctx, d, v.assemble, v.giveOrder, v.confirmAtOnce, v.everyPage, v.comeLate, v.confirmLate,
		v.end, v.judgeRecord)
}

// giveOrder gives the order, checks who sees and hears it, and has the chief speak after the signal.
func (v *evacuation) giveOrder(ctx context.Context, d *harness.Drill) error {
	if err := (pageDisplay{v.officer.Page}).watch(ctx); err != nil {
		return err
	}
	v.began = time.Now()
	if err := v.chief.Call(ctx, http.MethodPost, "/orders", map[string]any{"group": v.Command, "text": orderText},
		&v.order); err != nil {
		return err
	}
	d.Check("called", "30 on the order's list", fmt.Sprint(len(v.order.Called)),
		len(v.order.Called) == len(v.people) && len(v.people) == 30)
	harness.Sleep(ctx, 4*time.Second) // the signal takes 3 s
	if err := v.judgeSignal(ctx, d); err != nil {
		return err
	}
	chief, listeners := v.All[0], v.All[1:] // the chief "speaks" in beeps of his own pitch, which each ear counts
	const emergency = false
	since := time.Now()
	if err := errors.Join(chief.Say(ctx, harness.BeepsSaid, emergency),
		harness.Pause(ctx, 1500*time.Millisecond)); err != nil {
		return err
	}
	d.AtMost("chief_press_to_grant_ms", float64(v.Post.Granted.Load()), 500)
	var deaf []string
	for _, p := range listeners {
		if n, _ := p.Ear.Count(chief.Pitch, since); n < harness.BeepsSaid {
			deaf = append(deaf, fmt.Sprintf("%s hears %d of %d", p.Name, n, harness.BeepsSaid))
		}
	}
	d.Check("order_heard", "every word of the chief, on every system", harness.OrNone(deaf), len(deaf) == 0)
	return v.checkDisplays(ctx)
}

// judgeSignal measures when each person saw the order or heard its signal.
func (v *evacuation) judgeSignal(ctx context.Context, d *harness.Drill) error {
	var seen, heard []float64
	var deaf []string
	for _, p := range v.people {
		if p.display != nil && p.online {
			at, err := p.display.firstShownAt(ctx)
			if err != nil {
				return fmt.Errorf("%s: %w", p.name, err)
			}
			if !at.IsZero() {
				p.reached = true
				seen = append(seen, float64(at.Sub(v.began).Milliseconds()))
			}
		}
		if p.ear == nil || !p.online {
			continue
		}
		n, first := p.ear.Count(harness.SignalPitch, v.began)
		if n < 4 {
			deaf = append(deaf, fmt.Sprintf("%s hears %d of 6 tones", p.name, n))
			continue
		}
		p.reached = true
		heard = append(heard, float64(first.Sub(v.began).Milliseconds()))
	}
	d.Check("signal_heard", "on every telephone, radio and console with sound", harness.OrNone(deaf), len(deaf) == 0)
	d.AtMost("order_to_seen_ms_p95", harness.P95(seen), 2000)
	d.Figure("order_to_seen_ms_p50", harness.P50(seen))
	d.AtMost("order_to_heard_ms_p95", harness.P95(heard), 1000)
	return nil
}

// confirmAtOnce has several people confirm at the same moment.
func (v *evacuation) confirmAtOnce(ctx context.Context, _ *harness.Drill) error {
	return errors.Join(v.confirm(ctx, atOnce), v.checkDisplays(ctx))
}

// comeLate has a person log in who was away when the order was given. The person must see it.
func (v *evacuation) comeLate(ctx context.Context, d *harness.Drill) error {
	for _, p := range v.people {
		if p.logIn == nil || p.phase != late {
			continue
		}
		if err := p.logIn(ctx); err != nil {
			return fmt.Errorf("%s comes late: %w", p.name, err)
		}
		p.online = true
		shown, err := harness.Eventually(ctx, func() (bool, error) { return p.display.showsOrder(ctx) })
		if err != nil {
			return err
		}
		p.reached = shown
		d.Say("%s comes in after %.0f s, and sees the order: %t", p.name, time.Since(v.began).Seconds(), shown)
	}
	return v.checkDisplays(ctx)
}

// confirmLate waits until the list names those who haven't confirmed within a minute. Then some of them
// confirm.
func (v *evacuation) confirmLate(ctx context.Context, d *harness.Drill) error {
	want := 0
	for _, p := range v.people {
		if p.confirmBegan.IsZero() { // the person hasn't confirmed
			want++
		}
	}
	r, err := harness.AwaitSilent(ctx, v.Admin, v.order.ID, v.began)
	if err != nil {
		return err
	}
	v.order = r
	silent := 0
	for _, e := range r.Called {
		if e.State == state.RollSilent {
			silent++
		}
	}
	d.Check("unconfirmed_after_a_minute", fmt.Sprint(want), fmt.Sprint(silent), silent == want)
	v.judgeReminder(d)
	return errors.Join(v.confirm(ctx, late), v.checkDisplays(ctx))
}

// judgeReminder checks that telephones and radios, which show no text, hear the signal again until they
// confirm.
func (v *evacuation) judgeReminder(d *harness.Drill) {
	var deaf []string
	for _, p := range v.people {
		if p.display != nil || !p.confirmBegan.IsZero() {
			continue
		}
		// The first 10 s hold the order's own signal, and don't count.
		if n, _ := p.ear.Count(harness.SignalPitch, v.began.Add(10*time.Second)); n < 3 {
			deaf = append(deaf, fmt.Sprintf("%s hears %d of 4 tones", p.name, n))
		}
	}
	d.Check("reminded", "the signal again on each telephone and radio that hasn't confirmed", harness.OrNone(deaf),
		len(deaf) == 0)
}

// end ends the order. A person who logs in only afterwards still sees it. The officer, who has confirmed,
// doesn't see it again after a reload.
func (v *evacuation) end(ctx context.Context, d *harness.Drill) error {
	if err := v.chief.Call(ctx, http.MethodPost, "/roll-calls/"+v.order.ID.String()+"/stop", nil, nil); err != nil {
		return err
	}
	for _, p := range v.people {
		if p.online || p.logIn == nil {
			continue
		}
		if err := p.logIn(ctx); err != nil {
			return fmt.Errorf("%s comes after the end: %w", p.name, err)
		}
		p.online = true
		shown, err := p.display.showsOrder(ctx)
		if err != nil {
			return err
		}
		p.reached = shown
	}
	if err := errors.Join(v.reload(ctx), v.checkDisplays(ctx)); err != nil {
		return err
	}
	var unreached []string
	for _, p := range v.people {
		if !p.reached {
			unreached = append(unreached, p.name)
		}
	}
	d.Check("reached", fmt.Sprintf("%d of %[1]d", len(v.people)),
		fmt.Sprintf("%d of %d; not: %s", len(v.people)-len(unreached), len(v.people), harness.OrNone(unreached)), len(unreached) == 0)
	d.Check("shown_until_confirmed", "on each console until then, and no longer",
		fmt.Sprintf("%d looks; wrong: %s", v.displayChecks, harness.OrNone(v.wrong)), len(v.wrong) == 0 && v.displayChecks > 0)
	return nil
}
