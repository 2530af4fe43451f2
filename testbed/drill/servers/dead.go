package servers

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/linear"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// death is one way in which a server dies, or seems to die.
type death struct {
	what       string
	leader     bool // the victim is the leader, otherwise a follower
	talker     bool // the talker's console is at the victim
	silent     bool // connections aren't reset, so peers must notice by themselves
	link       bool // only the link from the talker's node to the victim fails
	disk       bool // the victim's disk hangs
	namespaces bool // needs network namespaces
	election   bool // the site needs a new leader before it accepts anything
}

func deaths() []death {
	return []death{
		{what: "kill -9 of the leader", leader: true, election: true},
		{what: "kill -9 of a follower"},
		{what: "kill -9 of the talker's node", talker: true},
		{what: "kill -9 of the leader, where the talker is", leader: true, talker: true, election: true},
		{what: "SIGSTOP of the leader", leader: true, silent: true, election: true},
		{what: "SIGSTOP of the talker's node", talker: true, silent: true},
		{what: "a cut link", link: true, namespaces: true},
		{what: "a hung disk of the leader", leader: true, disk: true, namespaces: true, election: true},
	}
}

// gaps are the interruptions that the deaths caused, in ms.
type gaps struct {
	other     []float64 // in speech, when neither the talker's nor the listener's node failed
	own       []float64 // in speech, when the listener's node died
	ownTalker []float64 // in speech, when the talker's node died
	silent    []float64 // in speech, when the talker's or the listener's node froze
	link      []float64 // in speech, when a link was cut
	disk      []float64 // in speech, when a disk hung
	commit    []float64 // until the next commit
	phone     []float64 // until a telephone heard speech again, in s
	redialled int       // telephones that had to call again
	continued int       // bursts that continued after their node died
	died      int       // bursts whose node died
}

// RunDeadServer kills servers while people talk and write: first with consoles that use the Go client, then
// with pages in browsers.
func RunDeadServer(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	nodes := fs.Int("nodes", 3, "of the site")
	rounds := fs.Int("rounds", 3, "of all deaths")
	return func(ctx context.Context) error {
		t, err := killServers(ctx, d, *nodes, *rounds)
		if err != nil {
			return err
		}
		if err := t.testPageFailover(ctx); err != nil {
			return fmt.Errorf("pages in browsers: %w", err)
		}
		t.report()
		return nil
	}
}

// killServers plays every death at one site.
func killServers(ctx context.Context, d *harness.Drill, nodes, rounds int) (*deathDrill, error) {
	defer d.Part()() // on return, stops all that this function has started
	c := harness.SiteConfig()
	c.Nodes = nodes
	s, err := d.StartSite(ctx, c)
	if err != nil {
		return nil, err
	}
	t, err := newDeathDrill(ctx, d, s)
	if err != nil {
		return nil, err
	}
	w := startWriters(ctx, d, s, 6)
	defer w.stopAndWait()
	all := deaths()
	if !site.Unshared() {
		d.Check("a cut link and a hung disk", "run as root", "not root: not run", false)
		all = slices.DeleteFunc(all, func(x death) bool { return x.namespaces })
	}
	for round := range rounds {
		for _, x := range all {
			if err := t.play(ctx, x); err != nil {
				return nil, fmt.Errorf("round %d: %s: %w", round+1, x.what, err)
			}
		}
	}
	w.stopAndWait()
	return t, reportAudit(ctx, d, w)
}

// deathDrill is a site with the users and telephones that observe the deaths.
type deathDrill struct {
	drill       *harness.Drill
	site        *site.Site
	frames      [][]byte                // the talker's speech as Opus packets
	packetIndex map[string]int          // each packet's index in frames, by its content
	users       map[string]peer.Account // talker, rival, listener
	phones      []peer.Account
	floor       linear.Lock // the history of who held the floor, checked for double grants
	grants      int
	gaps        gaps
}

// speechTime is how long the talker speaks in each death.
const speechTime = 6.0 // s

func newDeathDrill(ctx context.Context, d *harness.Drill, s *site.Site) (*deathDrill, error) {
	t := &deathDrill{drill: d, site: s, users: map[string]peer.Account{}, floor: linear.NewLock()}
	var err error
	if t.frames, t.packetIndex, err = d.Packets(speechTime); err != nil {
		return nil, err
	}
	for i, name := range []string{"talker", "rival", "listener"} {
		if t.users[name], err = harness.AddUser(ctx, s.Nodes[0].Server, s.Nodes[0].Admin(), name,
			harness.Local(uint16(121+i)), fusion.UnitRole); err != nil {
			return nil, err
		}
	}
	for i := range s.Nodes {
		a, err := harness.AddPhone(ctx, s.Nodes[0].Admin(), fmt.Sprintf("phone %d", i+1), harness.Local(uint16(811+i)))
		if err != nil {
			return nil, err
		}
		t.phones = append(t.phones, a)
	}
	return t, nil
}

// report checks all figures against their limits. A figure without a measurement fails.
func (t *deathDrill) report() {
	d, g := t.drill, t.gaps
	worst := func(v []float64) float64 { return hearing.Percentile(v, 100) }
	d.AtMost("gap_ms_other_node", worst(g.other), 0)
	d.AtMost("gap_ms_own_node_p95", harness.P95(append(g.own, g.ownTalker...)), 500)
	d.AtMost("gap_ms_silent_death_p95", harness.P95(g.silent), 1500)
	d.AtMost("gap_ms_cut_link", worst(g.link), 500)
	d.AtMost("first_commit_ms_p50", harness.P50(g.commit), 1000)
	d.AtMost("first_commit_ms_max", worst(g.commit), 2000)
	d.Figure("gap_ms_own_node_listener_p95", harness.P95(g.own))
	d.Figure("gap_ms_own_node_talker_p95", harness.P95(g.ownTalker))
	d.Figure("gap_ms_hung_disk_p95", harness.P95(g.disk))
	d.Figure("phone_back_s", harness.P95(g.phone))
	d.AtMost("phones_that_called_again", float64(g.redialled), 0)
	d.Figure("bursts_that_went_on", float64(g.continued))
	d.Figure("bursts_whose_node_died", float64(g.died))
	doubles := t.floor.Doubles()
	for _, x := range doubles {
		d.Say("two had the floor: %v", x)
	}
	d.Figure("floor_grants", float64(t.grants))
	d.AtMost("floor_double_grants", float64(len(doubles)), 0)
}

// injectFault harms the victim and returns the function that undoes it. from is the other end of a link that
// is cut. A kill needs no undoing, because awaitRecovery restarts the node.
func (t *deathDrill) injectFault(ctx context.Context, x death, victim,
	from *site.Node) (undo func(context.Context) error, err error) {
	noop := func(context.Context) error { return nil }
	switch {
	case x.link:
		return func(ctx context.Context) error { return t.site.Heal(ctx, from, victim) }, t.site.Cut(ctx, from, victim)
	case x.disk:
		return func(context.Context) error { return victim.Thaw() }, victim.Hang()
	case x.silent:
		return func(context.Context) error { return victim.Wake() }, victim.Freeze()
	}
	victim.Kill()
	return noop, nil
}

// awaitRecovery restarts dead nodes, waits until all have caught up, and returns the leader.
func (t *deathDrill) awaitRecovery(ctx context.Context) (*site.Node, error) {
	ctx, cancel := context.WithTimeout(ctx, rejoinLimit)
	defer cancel()
	if err := t.site.Even(ctx, maxLag); err != nil {
		return nil, err
	}
	// A node that was alone ends its sessions when it has handed in, and their consoles would move to the next victim.
	holds := func(n *site.Node) bool { return n.Status().Record.Held > 0 }
	if err := t.site.Await(ctx, "the hand-in", func() bool { return !slices.ContainsFunc(t.site.Nodes, holds) }); err != nil {
		return nil, err
	}
	if l := t.site.Leader(); l != nil {
		return l, nil
	}
	return nil, errors.New("no leader")
}
