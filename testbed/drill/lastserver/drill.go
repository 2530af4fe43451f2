package lastserver

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// drill is the three sites, and the sums of all rounds.
type drill struct {
	*harness.Drill
	people                 int
	city, county, township place
	pageUsers              []peer.Account
	witness                witness

	helpLost, lost, doubled, textedTwice int
	warnedShare                          float64
	sosAbove, sosAboveWithQuorum         float64 // seconds
}

// outage is what happens to the county in a round. last is the node at which people work.
type outage struct {
	name, hazard string
	lastLeads    bool
	begin, end   func(ctx context.Context, last *site.Node, others []*site.Node) error
}

// outages lists the rounds. The first shows what a quorum does. Each warns of another hazard, since a repeated
// warning reaches nobody again.
func (d *drill) outages() []outage {
	nothing := func(context.Context, *site.Node, []*site.Node) error { return nil }
	return []outage{
		{name: "quorum", hazard: "暴雨", begin: nothing, end: nothing},
		{name: "dead", hazard: "台风", begin: kill, end: startAgain},
		{name: "parted", hazard: "大风", begin: d.part, end: d.heal},
		{name: "parted-leader", hazard: "雷电", lastLeads: true, begin: d.part, end: d.heal},
		{name: "recover", hazard: "冰雹", lastLeads: true, begin: kill, end: recoverAndRejoin},
	}
}

// Prepare prepares the drill.
func Prepare(h *harness.Drill, fs *flag.FlagSet) harness.Run {
	d := &drill{Drill: h, warnedShare: 1}
	fs.IntVar(&d.people, "people", 500, "who are warned in each round")
	only := fs.String("rounds", "", "play only these, such as dead,parted")
	return func(ctx context.Context) error {
		if err := harness.InTurn(ctx, d.start, d.staff, d.populate); err != nil {
			return err
		}
		for _, o := range d.outages() {
			if *only != "" && !slices.Contains(strings.Split(*only, ","), o.name) {
				continue
			}
			if err := d.play(ctx, o); err != nil {
				return fmt.Errorf("round %s: %w", o.name, err)
			}
		}
		d.AtMost("help_lost", float64(d.helpLost), 0)
		d.AtLeast("warned_share", d.warnedShare, 0.99)
		d.AtMost("lost", float64(d.lost), 0)
		d.AtMost("doubled", float64(d.doubled), 0)
		d.Figure("texted_twice", float64(d.textedTwice))
		if d.sosAboveWithQuorum > 0 {
			d.Figure("sos_above_with_quorum_s", d.sosAboveWithQuorum)
			d.AtMost("sos_above_s", d.sosAbove, d.sosAboveWithQuorum+10)
		}
		return nil
	}
}

func kill(_ context.Context, _ *site.Node, others []*site.Node) error {
	for _, n := range others {
		n.Kill()
	}
	return nil
}

func startAgain(ctx context.Context, _ *site.Node, others []*site.Node) error {
	return errors.Join(others[0].Up(ctx), others[1].Up(ctx))
}

func (d *drill) part(ctx context.Context, last *site.Node, others []*site.Node) error {
	return errors.Join(d.county.Cut(ctx, last, others[0]), d.county.Cut(ctx, last, others[1]))
}

func (d *drill) heal(ctx context.Context, last *site.Node, others []*site.Node) error {
	return errors.Join(d.county.Heal(ctx, last, others[0]), d.county.Heal(ctx, last, others[1]))
}

// recoverAndRejoin does what the manual says for servers that are lost for good, and then come back after all.
func recoverAndRejoin(ctx context.Context, last *site.Node, others []*site.Node) error {
	if err := last.Stop(harness.StopGrace); err != nil {
		return err
	}
	if _, err := last.Tool(ctx, "recover", "-force"); err != nil {
		return err
	}
	err := last.Up(ctx)
	for _, n := range others {
		var token string
		if err == nil {
			token, err = last.Command(ctx, "token 3600")
		}
		if err == nil {
			_, err = n.Tool(ctx, "rejoin", "-join", token)
		}
		if err == nil {
			err = n.Up(ctx)
		}
	}
	return err
}
