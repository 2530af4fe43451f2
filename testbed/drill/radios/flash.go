package radios

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/link"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/thin"
)

// The flash drill runs in virtual time, with the real frames of the link layer.
const (
	thinRate        = 300             // bit/s
	flashSize       = 47              // octets
	routineSize     = 1350            // octets
	flashEvery      = 5 * time.Minute // mean of random intervals
	flashEveryDense = 30 * time.Second
	flashDuration   = 48 * time.Hour
)

// flashRun is the result of one run.
type flashRun struct {
	delays        []float64 // of each flash text from sender to receiver, in ms
	routineRate   float64   // delivered octets/s
	retransmitted uint64
}

// flashArrivals returns random times at which flash texts are sent.
func flashArrivals(seed uint64, every time.Duration) (at []time.Duration) {
	r := rand.New(rand.NewPCG(seed, 47))
	for t := time.Minute; ; {
		t += time.Duration(r.ExpFloat64() * float64(every))
		if t > flashDuration-time.Minute {
			return at
		}
		at = append(at, t)
	}
}

// RunFlash measures what pre-emption between fragments gains on a busy thin link, what it costs routine
// messages, and that an idle link is silent.
func RunFlash(ctx context.Context, d *harness.Drill) error {
	d.Say("seed %d; %d bit/s, virtual time: %v of a link that never lacks routine messages of %d octets, flash "+
		"texts of %d octets at random, every %v on average",
		d.Seed, thinRate, flashDuration, routineSize, flashSize, flashEvery)
	arrivals := flashArrivals(d.Seed, flashEvery)
	preempting, err := measureFlash(ctx, link.Config{}, 0, arrivals)
	if err != nil {
		return err
	}
	whole, err := measureFlash(ctx, link.Config{WholeMessages: true}, 0, arrivals)
	if err != nil {
		return err
	}
	d.Figure("virtual_hours", flashDuration.Hours())
	d.Figure("flash_texts", float64(len(preempting.delays)))
	d.Figure("flash_ms_p50", hearing.Quantile(preempting.delays, 0.5))
	d.AtMost("flash_ms_p99", hearing.Quantile(preempting.delays, 0.99), 2500)
	d.Figure("flash_ms_max", slices.Max(preempting.delays))
	d.Figure("whole_messages_flash_ms_p99", hearing.Quantile(whole.delays, 0.99))
	d.Figure("routine_octets_per_s", preempting.routineRate)
	d.Figure("whole_messages_routine_octets_per_s", whole.routineRate)
	// One message in the last minute makes a difference of 0.0003.
	d.AtLeast("routine_ratio", preempting.routineRate/whole.routineRate, 0.999)
	d.Figure("sent_again", float64(preempting.retransmitted))
	reference := flashReference(arrivals)
	d.Figure("reference_flash_ms_p99", hearing.Quantile(reference.delays, 0.99))
	d.Figure("reference_routine_octets_per_s", reference.routineRate)
	if err := flashOnHarderLinks(ctx, d, arrivals); err != nil {
		return err
	}
	return flashIdle(d)
}

// flashOnHarderLinks reports figures for harder links, without targets.
func flashOnHarderLinks(ctx context.Context, d *harness.Drill, arrivals []time.Duration) error {
	for _, c := range []struct {
		name     string
		cfg      link.Config
		loss     float64
		arrivals []time.Duration
	}{
		{"every_30_s", link.Config{}, 0, flashArrivals(d.Seed, flashEveryDense)},
		{"loss_10_percent", link.Config{}, 0.1, arrivals},
		{"half_duplex", link.Config{HalfDuplex: true}, 0, arrivals},
	} {
		r, err := measureFlash(ctx, c.cfg, c.loss, c.arrivals)
		if err != nil {
			return err
		}
		d.Figure(c.name+"_flash_ms_p99", hearing.Quantile(r.delays, 0.99))
		d.Figure(c.name+"_routine_octets_per_s", r.routineRate)
	}
	return nil
}

// thinPath returns two ends and a link without delay between them.
func thinPath(cfg link.Config, loss float64) (*thin.Path, [2]*link.Machine) {
	cfg.Rate, cfg.RoundTrip = thinRate, 50*time.Millisecond
	p := thin.New(thin.Config{Rate: thinRate, HalfDuplex: cfg.HalfDuplex, Loss: loss, Rand: rand.New(rand.NewPCG(1, 300))}, time.UnixMilli(0))
	var ends [2]*link.Machine
	for i := range ends {
		cfg.Caller, cfg.Epoch = i == 0, uint32(1+i)
		ends[i] = link.New(cfg)
		p.End[i] = ends[i]
	}
	return p, ends
}

// measureFlash sends flash texts over a link that is busy with routine messages.
func measureFlash(ctx context.Context, cfg link.Config, loss float64, arrivals []time.Duration) (r flashRun, err error) {
	p, ends := thinPath(cfg, loss)
	begun := p.Now
	var delivered int
	p.Delivered = func(_ int, now time.Time, m []byte) {
		if len(m) == routineSize {
			delivered++
			return
		}
		sentAt := time.Duration(binary.BigEndian.Uint64(m)) // a flash text begins with the time of its sending
		r.delays = append(r.delays, float64(now.Sub(begun)-sentAt)/1e6)
	}
	waiting := 0 // messages in the sender's queue, which is topped up so that the link is never idle
	for next := 0; p.Now.Sub(begun) < flashDuration && ctx.Err() == nil; {
		waiting -= len(ends[0].Done())
		for ; waiting < 12; waiting++ {
			if err := ends[0].Send(p.Now, 0, fusion.Routine, make([]byte, routineSize)); err != nil {
				return r, err
			}
		}
		until := p.Now.Add(10 * time.Second)
		if next < len(arrivals) && !begun.Add(arrivals[next]).After(until) {
			p.Run(begun.Add(arrivals[next]))
			text := binary.BigEndian.AppendUint64(nil, uint64(arrivals[next]))
			if err := ends[0].Send(p.Now, 0, fusion.Flash, append(text, make([]byte, flashSize-len(text))...)); err != nil {
				return r, err
			}
			waiting++
			next++
			continue
		}
		p.Run(until)
	}
	r.routineRate = float64(delivered*routineSize) / p.Now.Sub(begun).Seconds()
	r.retransmitted = ends[0].Stats().Again
	return r, ctx.Err()
}

// flashReference calculates strict priority between whole messages, without any framing, for the same
// arrivals.
func flashReference(arrivals []time.Duration) (r flashRun) {
	airtime := func(octets int) time.Duration { return time.Duration(octets) * 8 * time.Second / thinRate }
	var now time.Duration
	sent := 0
	for _, at := range arrivals {
		for now < at {
			now += airtime(routineSize)
			sent++
		}
		now += airtime(flashSize)
		r.delays = append(r.delays, float64(now-at)/1e6)
	}
	r.routineRate = float64(sent*routineSize) / now.Seconds()
	return r
}

// flashIdle measures the traffic of a link when there is nothing to send, and when one end receives nothing.
func flashIdle(d *harness.Drill) error {
	const hours = 24
	capacity := float64(hours * 3600 * thinRate / 8)
	worst := 0.0
	for _, halfDuplex := range []bool{false, true} {
		for _, deaf := range []bool{false, true} {
			p, ends := thinPath(link.Config{HalfDuplex: halfDuplex}, 0)
			if err := ends[0].Send(p.Now, 1, fusion.Routine, make([]byte, 200)); err != nil {
				return err
			}
			p.Run(p.Now.Add(time.Minute))
			before := p.Octets[0] + p.Octets[1]
			p.Down = deaf // every frame is lost
			if deaf {
				if err := ends[0].Send(p.Now, 2, fusion.Routine, make([]byte, 2000)); err != nil {
					return err
				}
			}
			p.Run(p.Now.Add(hours * time.Hour))
			share := float64(p.Octets[0]+p.Octets[1]-before) / capacity
			if !deaf {
				worst = max(worst, share)
				continue
			}
			name := "deaf_end_chatter_share"
			if halfDuplex {
				name += "_half_duplex"
			}
			d.AtMost(name, share, 0.10)
		}
	}
	d.AtMost("idle_chatter_share", worst, 0.10)
	return nil
}
