package province

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

// patience limits each wait for real servers.
const patience = 3 * time.Minute

// realTree is a province of real servers, one for each site.
type realTree struct {
	shape
	d        *drill
	nodes    map[fusion.Site]*site.Node
	uplinks  map[fusion.Site]*link.Link // from each site to its parent
	commands int                        // that were typed to join the sites
	sent     []sentFlash
}

func (d *drill) realForm(ctx context.Context) error {
	s := newShape(d.servers)
	d.Say("with real servers, %v", s)
	t, err := d.startServers(ctx, "tree", s, s.all)
	if err != nil {
		return err
	}
	if err := t.share(ctx, groupOfAll()); err != nil {
		return err
	}
	d.AtMost("real_commands_per_site", float64(t.commands)/float64(len(t.all)-1), 2)
	return errors.Join(d.play(ctx, "idle", t.idleScene), d.play(ctx, "flash", t.flashScene),
		d.play(ctx, "cut", t.cutScene), d.play(ctx, "speech", t.speechScene),
		d.play(ctx, "positions", t.positionsScene))
}

// startServers starts some sites of a shape, and joins each to its parent.
func (d *drill) startServers(ctx context.Context, folder string, s shape, sites []fusion.Site) (*realTree, error) {
	t, err := d.startUnjoined(ctx, folder, s, sites, "")
	if err != nil {
		return nil, err
	}
	for _, n := range sites {
		if err := t.join(ctx, n); err != nil {
			return nil, fmt.Errorf("site %d joins: %w", n, err)
		}
	}
	return t, nil
}

// startUnjoined starts servers of an earlier program, or else of the present one. All announce an address that never
// answers, as if behind NAT, so that they meet only through the drill's links.
func (d *drill) startUnjoined(ctx context.Context, folder string, s shape, sites []fusion.Site,
	earlier string) (*realTree, error) {
	silent, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	d.CloseAtEnd(silent)
	t := &realTree{shape: s, d: d, nodes: make(map[fusion.Site]*site.Node), uplinks: make(map[fusion.Site]*link.Link)}
	for _, n := range sites {
		started, err := d.StartSite(ctx, site.Config{Dir: fmt.Sprint(folder, "-", n), Nodes: 1,
			Binary: earlier, Earlier: earlier != "",
			Announce: silent.LocalAddr().String(),
			More:     fmt.Sprintf("site: {number: %d, name: %s}\n", n, siteName(n)) + d.devices[n]})
		if err != nil {
			return nil, err
		}
		t.nodes[n] = started.Nodes[0]
	}
	return t, nil
}

func (t *realTree) join(ctx context.Context, n fusion.Site) error {
	node, parent := t.nodes[n], t.nodes[t.parent[n]]
	if n == centre {
		_, err := node.Command(ctx, "site place "+t.code[n])
		return err
	}
	up, err := t.d.openLink(parent.Port())
	if err != nil {
		return err
	}
	t.uplinks[n] = up
	invitation, err := t.countedCommand(ctx, parent, fmt.Sprint("site invite ", n))
	if err != nil {
		return err
	}
	token, _, _ := strings.Cut(invitation, "@")
	_, err = t.countedCommand(ctx, node, fmt.Sprintf("site join %s@%s %s", token, up.Address(), t.code[n]))
	return err
}

// openLink opens a way to a node's port. Sites enrol by TCP, and then use UDP at the same address.
func (d *drill) openLink(to string) (*link.Link, error) {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return nil, err
	}
	enrolment, err := link.NewStream(ports[0], to, virtual.Delay)
	if err != nil {
		return nil, err
	}
	d.CloseAtEnd(enrolment)
	delay := link.Shape{Delay: virtual.Delay}
	l, err := link.New(link.Config{Port: ports[0], To: to, Up: delay, Down: delay, Seed: d.Seed})
	if err == nil {
		d.CloseAtEnd(l)
	}
	return l, err
}

func (t *realTree) countedCommand(ctx context.Context, at *site.Node, line string) (string, error) {
	t.commands++
	return at.Command(ctx, line)
}

// share makes a group of the whole tree, and waits until all servers have it.
func (t *realTree) share(ctx context.Context, g state.Group) error {
	ctx, cancel := context.WithTimeout(ctx, 2*patience)
	defer cancel()
	home := t.nodes[centre]
	if err := home.Admin().Call(ctx, http.MethodPut, "/groups/"+g.Number.String(), g, nil); err != nil {
		return err
	}
	line := fmt.Sprintf("site share %d below=%d", g.Number.Local(), centre)
	if err := federation.Insist(ctx, home.Site(), line); err != nil {
		return err
	}
	isShared := func(x state.Group) bool { return x.Number == g.Number }
	for n, node := range t.nodes {
		if _, err := harness.AwaitItem(ctx, node.Admin(), "/groups", isShared); err != nil {
			return fmt.Errorf("site %d: %w", n, err)
		}
	}
	return t.settle(ctx)
}

// settle waits until each server has been seen with nothing to send.
func (t *realTree) settle(ctx context.Context) error {
	for n, node := range t.nodes {
		if err := await(ctx, fmt.Sprint("the letters of site ", n), func() (bool, error) {
			others, err := harness.FirstPage[wire.SiteState](ctx, node.Admin(), "/sites")
			return !slices.ContainsFunc(others, func(s wire.SiteState) bool { return s.Waiting > 0 }), err
		}); err != nil {
			return err
		}
	}
	return harness.Pause(ctx, flashPause) // for the last acknowledgements
}

const pollEvery = 500 * time.Millisecond

func await(ctx context.Context, what string, done func() (bool, error)) error {
	return awaitEvery(ctx, pollEvery, what, done)
}

func awaitEvery(ctx context.Context, every time.Duration, what string, done func() (bool, error)) error {
	_, ok, err := harness.PollFor(ctx, patience, every, done)
	if err == nil && !ok {
		err = fmt.Errorf("waited %v in vain for %s", patience, what)
	}
	return err
}
