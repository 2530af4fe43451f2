package servers

import (
	"context"
	"flag"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

const (
	rollingWriters = 8
	rejoinLimit    = time.Minute // limit until all nodes are one site again
	maxLag         = 64          // log entries that a node may be behind and still count as caught up
)

// RunRolling restarts the nodes one by one under load, like an upgrade. Then it cuts the power of all at once,
// several times. Last, two nodes die, an operator recovers the site from the third, and the two rejoin. No
// acknowledged message may be lost.
func RunRolling(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	r := &rollingDrill{Drill: d}
	fs.IntVar(&r.nodes, "nodes", 3, "of the site")
	fs.IntVar(&r.rounds, "rounds", 2, "of restarts of all nodes")
	fs.IntVar(&r.blackouts, "blackouts", 3, "power cuts of all nodes at once")
	fs.StringVar(&r.oldBinary, "from", "",
		"an earlier release's guantong: the nodes begin with it, and their first restarts are the upgrade")
	return r.play
}

// rollingDrill is the drill of restarts, with its results.
type rollingDrill struct {
	*harness.Drill
	nodes, rounds, blackouts int
	oldBinary                string

	gaps          []float64 // ms without a replicated message, at each restart of a node
	worstBlackout float64   // s from the return of power to the first acknowledgement
}

func (d *rollingDrill) play(ctx context.Context) error {
	c := harness.SiteConfig()
	c.Nodes = d.nodes
	c.Binary = d.oldBinary
	c.Earlier = d.oldBinary != ""
	s, err := d.StartSite(ctx, c)
	if err != nil {
		return err
	}
	oldVersion := s.Nodes[0].Status().Record.Version
	w := startWriters(ctx, d.Drill, s, rollingWriters)
	defer w.stopAndWait()
	harness.Sleep(ctx, 2*time.Second)
	for round := range d.rounds {
		for _, n := range s.Nodes {
			if err := d.restart(ctx, s, w, n); err != nil {
				return fmt.Errorf("round %d: %s: %w", round+1, n.ID, err)
			}
		}
	}
	if d.oldBinary != "" {
		err := s.Await(ctx, "the site to use what all its nodes know now", func() bool {
			r := s.Nodes[0].Status().Record
			return r.Version == r.Knows // the cluster version in use is the newest that this binary knows
		})
		version := s.Nodes[0].Status().Record.Version
		d.Check("the site is upgraded", fmt.Sprintf("a later cluster version than %d", oldVersion), fmt.Sprint(version),
			err == nil && version > oldVersion)
	}
	d.AtMost("restart_gap_ms_max", hearing.Percentile(d.gaps, 100), 2000)
	for round := range d.blackouts {
		if err := d.blackout(ctx, s, w); err != nil {
			return fmt.Errorf("blackout %d: %w", round+1, err)
		}
	}
	d.Figure("blackouts", float64(d.blackouts))
	d.Figure("blackout_back_s_max", d.worstBlackout)
	before := w.ledger.Count(delivery.Message)
	if err := d.recoverSite(ctx, s, w); err != nil {
		return err
	}
	harness.Sleep(ctx, 2*time.Second)
	w.stopAndWait()
	d.Figure("messages_after_recovery_began", float64(w.ledger.Count(delivery.Message)-before))
	d.Figure("node_restarts", float64(d.rounds*len(s.Nodes)))
	return reportAudit(ctx, d.Drill, w)
}

// blackout cuts the power of all nodes at once at a random moment, and starts them again. If they have their
// own disks, unsynced data is lost.
func (d *rollingDrill) blackout(ctx context.Context, s *site.Site, w *messageWriters) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	harness.Sleep(ctx, time.Duration(500+d.Rand.IntN(1500))*time.Millisecond)
	w.resetMaxGap()
	if err := s.Blackout(); err != nil {
		return err
	}
	begun := time.Now()
	if err := s.PowerOn(ctx); err != nil {
		return err
	}
	ackedSincePowerOn := func() bool { return w.sinceReplicated() < time.Since(begun) }
	if err := s.Await(ctx, "something to be acknowledged", ackedSincePowerOn); err != nil {
		return err
	}
	firstAck := time.Since(begun)
	if err := s.Even(ctx, maxLag); err != nil { // waits until all nodes have caught up
		return err
	}
	d.worstBlackout = max(d.worstBlackout, firstAck.Seconds())
	d.Say("all nodes lost power at once; the first acknowledgement came %.1f s after it was back",
		firstAck.Seconds())
	return nil
}

// restart stops one node gracefully and starts it again. It records how long nothing was replicated.
func (d *rollingDrill) restart(ctx context.Context, s *site.Site, w *messageWriters, n *site.Node) error {
	leads := s.Leader() == n
	w.resetMaxGap()
	if err := n.Stop(harness.StopGrace); err != nil {
		return err
	}
	if d.oldBinary != "" {
		binary, err := d.Binary(ctx)
		if err != nil {
			return err
		}
		if err := n.Replace(binary); err != nil {
			return err
		}
		n.Trust = nil // an upgrade may issue the certificate anew, so it is pinned again at the start
	}
	ctx, cancel := context.WithTimeout(ctx, rejoinLimit)
	defer cancel()
	// Even starts the stopped node again, and waits until it has caught up.
	if err := s.Even(ctx, maxLag); err != nil {
		return err
	}
	gap := w.resetMaxGap() // returns the longest gap since the reset above
	d.gaps = append(d.gaps, gap.Seconds()*1000)
	d.Say("%s (leader: %v) is back after %.0f ms; at most %v in which nothing was replicated", n.ID, leads, n.StartMS,
		gap.Round(time.Millisecond))
	return nil
}

// recoverSite kills the leader and another node, and follows the manual's steps to recover the site from the
// third.
func (d *rollingDrill) recoverSite(ctx context.Context, s *site.Site, w *messageWriters) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	leader := s.Leader()
	if leader == nil {
		return fmt.Errorf("no leader")
	}
	survivor := s.Others(leader)[0]
	lost := s.Others(survivor)
	for _, n := range lost {
		n.Kill()
	}
	begun := time.Now()
	w.resetMaxGap()
	harness.Sleep(ctx, time.Second)
	if err := survivor.Stop(harness.StopGrace); err != nil {
		return err
	}
	output, err := survivor.Tool(ctx, "recover", "-force")
	if err != nil {
		return err
	}
	d.Say("%s: %.120q", survivor.ID, output)
	if err := survivor.Up(ctx); err != nil {
		return err
	}
	if err := s.Await(ctx, "the site of one to acknowledge", func() bool { return w.sinceReplicated() < time.Second }); err != nil {
		return err
	}
	d.Figure("recovered_s", time.Since(begun).Seconds())
	for _, n := range lost {
		token, err := survivor.Command(ctx, "token 3600")
		if err != nil {
			return err
		}
		if output, err = n.Tool(ctx, "rejoin", "-join", token); err != nil {
			return err
		}
		d.Say("%s: %.200q", n.ID, output)
		if err := n.Up(ctx); err != nil {
			return err
		}
	}
	if err := s.Await(ctx, "three voters", func() bool { return s.Voters() == len(s.Nodes) }); err != nil {
		return err
	}
	d.Figure("whole_again_s", time.Since(begun).Seconds())
	return nil
}
