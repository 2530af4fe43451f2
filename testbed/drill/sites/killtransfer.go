package sites

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/transports/internet"
)

const (
	transferBatch  = 12 // messages at each site in each round
	transferOctets = 3000
	settleTimeout  = 60 * time.Second
	slowToSettle   = 8.0 // in s; slower rounds are explained in the log
)

// transfers is the exchange between two sites of which one or the other is killed.
type transfers struct {
	drill        *harness.Drill
	pair         *harness.SitePair
	rounds       int // number of kills to reach
	ledger       *delivery.Ledger
	settling     []float64 // in s
	kills        int       // during a transfer
	cuts         int
	messageCount int
}

// RunKillTransfer has two sites exchange messages and files over a thin link, and kills either end during the
// transfer until there were enough kills. Sometimes it cuts the link instead. Both must recover unattended.
func RunKillTransfer(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	rounds := fs.Int("rounds", 100, "kill -9 of either end in the middle of a transfer; a cut after each fourth")
	nodes := fs.Int("nodes", 1, "of each site")
	return func(ctx context.Context) error {
		shape := link.Shape{Rate: 1_000_000, Delay: 20 * time.Millisecond}
		pair, err := d.StartTwo(ctx, shape, shape, [2]int{*nodes, *nodes}, "site", internet.Name)
		if err != nil {
			return err
		}
		t := &transfers{drill: d, pair: pair, rounds: *rounds, ledger: delivery.New()}
		maxRounds := 2*t.rounds + 10
		for round := 1; t.kills < *rounds; round++ {
			if round > maxRounds {
				return fmt.Errorf("in %d rounds something was under way only %d times", round-1, t.kills)
			}
			if err := t.round(ctx); err != nil {
				return fmt.Errorf("round %d: %w", round, err)
			}
			if round%10 == 0 || round <= 3 {
				d.Say("%d rounds; %d kills in the middle of a transfer, %d cuts; the last one was settled after %.1f s",
					round, t.kills, t.cuts, t.settling[len(t.settling)-1])
			}
		}
		return t.audit(ctx)
	}
}

// round has both sites write, injects a fault, and waits until each site has everything.
func (t *transfers) round(ctx context.Context) error {
	d, pair := t.drill, t.pair
	for i := range pair.Sites {
		for range transferBatch {
			t.messageCount++
			text := delivery.Filler(fmt.Sprintf("%d-%d-%d", d.Seed, i+1, t.messageCount), d.Rand.IntN(2*transferOctets))
			if _, err := pair.Send(ctx, t.ledger, i, text, fusion.Precedence(d.Rand.IntN(5))); err != nil {
				return err
			}
		}
		photo := wire.MessageRequest{To: []fusion.Number{pair.Group}, Precedence: fusion.Precedence(d.Rand.IntN(5))}
		if _, err := t.ledger.SendFile(ctx, photo, "照片.bin", delivery.Noise(d.Rand, 20_000+d.Rand.IntN(80_000)),
			pair.Sites[i].Nodes[0].Admin); err != nil {
			return err
		}
	}
	harness.Sleep(ctx, time.Duration(d.Rand.IntN(600))*time.Millisecond)
	began := time.Now()
	what, err := t.injectFault(ctx)
	if err != nil {
		return err
	}
	wait, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	if err = pair.Settled(wait); err == nil {
		err = pair.ContentsArrived(wait)
	}
	if err != nil {
		pair.Explain(ctx, d)
		return err
	}
	took := time.Since(began).Seconds()
	t.settling = append(t.settling, took)
	if took > slowToSettle {
		d.Say("settled after %.1f s: %s", took, what)
		for _, s := range pair.Sites {
			d.Say("%s", s.Nodes[0].Log().Tail(1500))
		}
	}
	return nil
}

// injectFault kills one end and starts it again, as a service manager does. After each fourth kill it cuts
// the link for a while instead. If no transfer is running, it does nothing.
func (t *transfers) injectFault(ctx context.Context) (what string, err error) {
	d, pair := t.drill, t.pair
	if t.cuts < t.kills/4 {
		t.cuts++
		pair.Wire.Cut()
		err = harness.Pause(ctx, time.Duration(500+d.Rand.IntN(3000))*time.Millisecond)
		pair.Wire.Heal()
		return "the link was cut", err
	}
	s := pair.Sites[t.kills%2]
	n := s.Nodes[0]
	if l := s.Leader(); l != nil && len(s.Nodes) > 1 {
		n = l
	}
	unackedAtFirst, _ := pair.Waiting(ctx, 0)
	unackedAtSecond, _ := pair.Waiting(ctx, 1)
	if unackedAtFirst+unackedAtSecond == 0 {
		return "nothing was under way", nil
	}
	n.Kill()
	t.kills++
	return fmt.Sprintf("%s was killed", n.ID), n.Up(ctx)
}

// audit checks that each site has every message once and unaltered.
func (t *transfers) audit(ctx context.Context) error {
	d, pair := t.drill, t.pair
	lost, doubled, altered := 0, 0, 0
	missing := make(map[string]bool) // files
	for i := range pair.Sites {
		found, err := t.ledger.Audit(ctx, pair.Sites[i].Nodes[0].Admin(), delivery.Scope{})
		if err != nil {
			return err
		}
		doubled += len(found.Twice)
		for _, x := range found.Lost {
			d.Say("site %d: %s %s %s", i+1, x.Kind, x.ID, x.Why)
			switch {
			case x.Kind == delivery.File:
				missing[x.ID] = true
			case x.Altered:
				altered++
			default:
				lost++
			}
		}
	}
	files := t.ledger.Count(delivery.File)
	d.Figure("attachments_sent", float64(files))
	d.Figure("attachments_delivered", float64(files-len(missing)))
	d.AtMost("attachments_lost", float64(len(missing)), 0)
	d.Figure("messages", float64(t.ledger.Count(delivery.Message)))
	d.Figure("cuts", float64(t.cuts))
	d.AtLeast("kills_in_mid_transfer", float64(t.kills), float64(t.rounds))
	d.Figure("settled_s_p50", hearing.Quantile(t.settling, 0.5))
	d.Figure("settled_s_max", slices.Max(t.settling))
	d.AtMost("lost", float64(lost), 0)
	d.AtMost("doubled", float64(doubled), 0)
	d.AtMost("altered", float64(altered), 0)
	up, down := pair.Wire.Stats()
	d.Say("the link: %+v, back %+v", up, down)
	return nil
}
