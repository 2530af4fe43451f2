package adapters

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/transports/adapter/examples"
)

const (
	radioGroup = 20 // local numbers
	firstUnit  = 700
	handsets   = 100 // each calls for help at most once, so that a doubled call shows as a second press
)

// bench is a county with adapters of all roles, and a township and a field terminal that only packets reach.
type bench struct {
	*harness.Drill
	rounds, bursts int
	systemOnly     bool

	sites                      *harness.SitePair
	terminal                   *harness.Terminal
	countyPort, terminalPort   int // the addresses of their packets
	packets                    [2]*program
	pager, pdt                 *program
	incoming, outgoing         string // the directories of the handsets' adapter
	reference, builtIn         *station
	byAdapter                  *station
	traffic                    traffic
	systemCounts               []count
	faults, unnoticed, unheard tally
}

// Prepare defines the drill's flags.
func Prepare(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	b := &bench{Drill: d}
	fs.IntVar(&b.rounds, "rounds", 3, "how often each adapter is killed, and how often stopped")
	fs.IntVar(&b.bursts, "bursts", 10, "bursts for each delay of speech; 0: don't measure that")
	fs.BoolVar(&b.systemOnly, "system", false, "only the radio system whose adapter connects to three nodes")
	return func(ctx context.Context) error {
		if b.systemOnly {
			defer func() { b.judgeCounts(b.systemCounts) }()
			return b.wholeSystem(ctx)
		}
		return harness.InTurn(ctx, b.wholeSystem, b.start, b.enrol, b.startTerminal, b.order, b.measureSpeech,
			b.strike, b.checkNoFibre, b.killServer, b.judge)
	}
}

func (b *bench) county() *peer.API { return b.sites.Sites[0].Nodes[0].Admin() }

func (b *bench) start(ctx context.Context) error {
	dir := filepath.Join(b.Dir, "adapters")
	ports, err := peer.FreePorts(4)
	if err = errors.Join(err, os.CopyFS(dir, examples.Files)); err != nil {
		return err
	}
	b.incoming, b.outgoing = filepath.Join(dir, "incoming"), filepath.Join(dir, "outgoing")
	radios, devicePort, err := b.openStations(dir, ports[2])
	if err != nil {
		return err
	}
	b.packets = [2]*program{{dir: dir, name: "data"}, {dir: dir, name: "data2", site: 1}}
	b.pager, b.pdt = &program{dir: dir, name: "pager"}, &program{dir: dir, name: "PDT"}
	b.countyPort, b.terminalPort = ports[0], ports[3]
	terminal := [2]string{fmt.Sprintf(`, {unit: %d, address: "%d"}`, harness.Local(terminalUnit), b.terminalPort), ""}
	link := func(i int) string {
		peers := fmt.Sprintf(`peers: [{site: %d, address: "%d"}%s]`, 2-i, ports[1-i], terminal[i])
		return b.packets[i].entry("packets", peers, ports[i])
	}
	county := radios + "adapters:\n" + link(0) +
		b.pager.entry("handsets", "handsets: ["+handsetList()+"]", b.incoming, b.outgoing) +
		b.pdt.entry("radio", fmt.Sprintf("groups: [%d], lead: %v, tail: %v", harness.Local(radioGroup), lead, tail),
			ports[2], devicePort)
	b.sites, err = b.StartSites(ctx, "sites", federation.Config{
		Places: []federation.Place{{Number: 1, Name: "县", Nodes: 1, More: county},
			{Number: 2, Name: "乡", Nodes: 1, More: "adapters:\n" + link(1)}},
		Ties: []federation.Tie{{Name: harness.TieName, From: 1, To: 2, Bearer: "internet"}},
	})
	return err
}

func numberOf(handset int) string      { return fmt.Sprint(242000 + handset%handsets) }
func unitOf(handset int) fusion.Number { return harness.Local(uint16(firstUnit + handset%handsets)) }

func handsetList() string {
	var list []string
	for i := range handsets {
		list = append(list, fmt.Sprintf("{number: %q, unit: %d}", numberOf(i), unitOf(i)))
	}
	return strings.Join(list, ", ")
}

// enrol ends with the fibre cut, so that only the adapters join the sites.
func (b *bench) enrol(ctx context.Context) error {
	for i := range handsets {
		u := state.Unit{Number: unitOf(i), Name: fmt.Sprint("网格员", i), Kind: state.PersonUnit}
		if err := federation.PutUnit(ctx, b.county(), u); err != nil {
			return err
		}
	}
	err := errors.Join(harness.AddGroup(ctx, b.county(), harness.Local(radioGroup), "电台"), b.sites.Settled(ctx))
	if err != nil {
		return err
	}
	b.sites.Wire.Cut()
	return nil
}
