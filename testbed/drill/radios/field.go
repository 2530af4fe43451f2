package radios

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// fieldDrill is one run of the drill field or field-talk. An Outpost is a field terminal (Field), its home
// site (Home) and the link between them (Wire).
type fieldDrill struct{ *harness.Outpost }

const (
	fieldBatch         = 6 // messages each way in each round
	fieldSettleTimeout = 60 * time.Second
	fieldMaxMemory     = 60 << 20 // octets
)

// RunField kills a field terminal at random moments, cuts its power, also while it writes, and cuts its
// link. No accepted message may be lost or appear twice.
func RunField(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	rounds := fs.Int("rounds", 50, "kill -9 of the terminal, power cuts of its disk (as root), and cuts of its link, at random moments")
	nodes := fs.Int("nodes", 1, "of its home site")
	return func(ctx context.Context) error {
		o, err := startOutpost(ctx, d, *nodes)
		if err != nil {
			return err
		}
		sent := make(map[fusion.ID]string)
		var settling []float64
		for round := range *rounds {
			began, err := o.round(ctx, d, round, sent)
			if err == nil {
				wait, cancel := context.WithTimeout(ctx, fieldSettleTimeout)
				err = o.awaitSettled(wait)
				cancel()
			}
			if err != nil {
				return fmt.Errorf("round %d: %w\n%s", round+1, err, o.Field.Process.Log().Tail(2000))
			}
			settling = append(settling, time.Since(began).Seconds())
			if round%10 == 9 || round < 3 {
				d.Say("%d rounds; the last one was settled after %.1f s", round+1, settling[len(settling)-1])
			}
		}
		d.Figure("settled_s_p50", hearing.Quantile(settling, 0.5))
		d.Figure("settled_s_max", slices.Max(settling))
		if err := o.exchangeByCourier(ctx, d, sent); err != nil {
			return err
		}
		return o.checkDelivery(ctx, d, sent)
	}
}

// exchangeByCourier cuts the link for good, and carries files both ways instead.
func (o *fieldDrill) exchangeByCourier(ctx context.Context, d *harness.Drill, sent map[fusion.ID]string) error {
	o.Wire.Cut()
	up, down := sdk.NewID(), sdk.NewID()
	sent[up], sent[down] = "由人送出 "+up.String(), "由人送来 "+down.String()
	m := wire.MessageRequest{To: []fusion.Number{o.Group}, Text: sent[down], Precedence: fusion.Routine}
	err := errors.Join(o.Field.Send(ctx, up, o.Group, sent[up], fusion.Routine),
		o.Home.Nodes[0].Admin().CallAs(ctx, down, http.MethodPost, "/messages", m, nil))
	if err != nil {
		return err
	}
	there, back := filepath.Join(d.Dir, "there.courier"), filepath.Join(d.Dir, "back.courier")
	for range 2 { // the second exchange brings nothing new except the receipt
		if err := o.Field.Operate(ctx, "courier export", there); err != nil {
			return err
		}
		if _, err := o.Home.Nodes[0].Command(ctx, "courier import "+there); err != nil {
			return err
		}
		if _, err := o.Home.Nodes[0].Command(ctx, fmt.Sprintf("courier export %s %s", back, o.Field.Unit)); err != nil {
			return err
		}
		if err := o.Field.Operate(ctx, "courier import", back); err != nil {
			return err
		}
	}
	n, err := o.Field.Waiting(ctx)
	d.Check("without a link, by files carried both ways, nothing is owed any more", "0", fmt.Sprint(n, err),
		n == 0 && err == nil)
	return nil
}

// startOutpost starts a site and a field terminal, whose unit is a member of the site's first group.
func startOutpost(ctx context.Context, d *harness.Drill, nodes int) (*fieldDrill, error) {
	home, err := d.StartSite(ctx, site.Config{Dir: "home", Nodes: nodes})
	if err != nil {
		return nil, err
	}
	o := &fieldDrill{&harness.Outpost{Home: home, Group: harness.Local(1)}}
	if o.Field, err = d.NewTerminal(ctx, "field", harness.Local(811)); err != nil {
		return nil, err
	}
	if os.Geteuid() == 0 { // only root can simulate power cuts
		if o.Field.Disk, err = d.NewDisk(ctx, o.Field.Dir, 1<<30); err != nil {
			return nil, err
		}
	}
	shape := link.Shape{Rate: 256_000, Delay: 100 * time.Millisecond}
	if o.Wire, err = link.New(link.Config{To: o.Home.Leader().Port(), Up: shape, Down: shape,
		Seed: d.Seed}); err != nil {
		return o, err
	}
	d.CloseAtEnd(o.Wire)
	return o, o.Admit(ctx, o.Field, "shankou", o.Wire.Address())
}

// round writes messages at both ends. Meanwhile it kills the terminal, cuts its power or cuts its link.
func (o *fieldDrill) round(ctx context.Context, d *harness.Drill, round int,
	sent map[fusion.ID]string) (began time.Time, err error) {
	type job struct {
		id    fusion.ID
		text  string
		level fusion.Precedence
	}
	var jobs [2][]job // from the terminal, and from the home site
	for i := range jobs {
		for n := range fieldBatch {
			j := job{sdk.NewID(), delivery.Filler(fmt.Sprintf("%d-%d-%d-%d", d.Seed, i, round, n), d.Rand.IntN(1500)),
				fusion.Precedence(d.Rand.IntN(5))}
			jobs[i] = append(jobs[i], j)
			sent[j.id] = j.text
		}
	}
	wait, cancel := context.WithTimeout(ctx, fieldSettleTimeout)
	defer cancel()
	var writing sync.WaitGroup
	var failed [2]error
	writing.Go(func() {
		for _, j := range jobs[0] {
			failed[0] = errors.Join(failed[0], o.Field.Send(wait, j.id, o.Group, j.text, j.level))
		}
	})
	writing.Go(func() {
		for _, j := range jobs[1] {
			m := wire.MessageRequest{To: []fusion.Number{o.Group}, Text: j.text, Precedence: j.level}
			failed[1] = errors.Join(failed[1],
				o.Home.Nodes[0].Admin().CallAs(wait, j.id, http.MethodPost, "/messages", m, nil))
		}
	})
	harness.Sleep(ctx, time.Duration(d.Rand.IntN(600))*time.Millisecond)
	began = time.Now()
	// Of five rounds, two kill the terminal, two cut its power if it has its own disk, and one cuts its link.
	switch {
	case round%5 == 4:
		o.Wire.Cut()
		err = harness.Pause(ctx, time.Duration(500+d.Rand.IntN(1500))*time.Millisecond)
		o.Wire.Heal()
	case round%5 >= 2 && o.Field.Disk != nil:
		d.Report.Figures["plugs_pulled"]++
		o.Field.NotePeak() // its peak memory can't be read after its end
		if err = harness.CutPower(wait, o.Field.Disk, o.Field.Process); err == nil {
			err = o.Field.Up(wait)
		}
	default:
		o.Field.Kill()
		err = o.Field.Up(wait)
	}
	writing.Wait()
	return began, errors.Join(err, failed[0], failed[1])
}

// awaitSettled waits until nothing is left to send at either end.
func (o *fieldDrill) awaitSettled(ctx context.Context) error {
	return o.Home.Await(ctx, "both ends to owe nothing", func() bool {
		n, err := o.Field.Waiting(ctx)
		list, err2 := o.Home.Nodes[0].Command(ctx, "field list")
		var unit, wait int
		_, err3 := fmt.Sscanf(list, "terminal %d shankou: internet, %d wait", &unit, &wait)
		return errors.Join(err, err2, err3) == nil && n == 0 && wait == 0
	})
}

// checkDelivery compares what both ends have with what was accepted.
func (o *fieldDrill) checkDelivery(ctx context.Context, d *harness.Drill, sent map[fusion.ID]string) error {
	home, twice, err := delivery.Received(ctx, o.Home.Nodes[0].Admin(), 0) // 0: to any recipient
	if err != nil {
		return err
	}
	field, doubled, err := o.Field.All(ctx)
	if err != nil {
		return err
	}
	lost, undelivered := 0, 0
	for id, text := range sent {
		if home[id].Text != text || field[id].Text != text {
			lost++
		}
		if field[id].From == o.Field.Unit && field[id].Where != "accepted_at_home" {
			undelivered++
		}
		if field[id].From != o.Field.Unit {
			list, err := peer.List[state.Receipt](ctx, o.Home.Nodes[0].Admin(), "/messages/"+id.String()+"/receipts")
			if err != nil || len(list) == 0 || list[0].State < state.Delivered {
				undelivered++
			}
		}
	}
	o.Field.Kill()
	d.Figure("messages", float64(len(sent)))
	d.AtMost("lost", float64(lost), 0)
	surplus := max(len(home)-len(sent), 0) + max(len(field)-len(sent), 0)
	d.AtMost("doubled", float64(doubled+len(twice)+surplus), 0)
	d.AtMost("not_known_to_have_arrived", float64(undelivered), 0)
	d.AtMost("field_rss_peak_mb", float64(o.Field.Peak)/(1<<20), fieldMaxMemory/(1<<20))
	return nil
}
