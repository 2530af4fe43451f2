package province

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// idleCentre measures a real centre with real cities. The counties and townships are virtual sites that
// follow the real clock.
func (d *drill) idleCentre(ctx context.Context) error {
	s := newShape(slices.Max(d.sizes))
	d.Say("with real servers on two levels, %v", s)
	servers := s.all[:1+len(s.cities)]
	d.devices = make(map[fusion.Site]string)
	defer clear(d.devices)
	for _, n := range servers {
		d.devices[n] = cameraSettings()
	}
	t, err := d.startServers(ctx, "centre", s, servers)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	below := newCountryside(t)
	defer below.running.Wait()
	defer stop(nil)
	if err := below.join(ctx); err != nil {
		return err
	}
	below.running.Go(func() { stop(below.run(ctx)) })
	err = harness.InTurn(ctx, below.awaitTree, func(ctx context.Context) error { return t.share(ctx, groupOfAll()) },
		t.reachAll, t.settle)
	if err == nil {
		below.linksLost.Store(0)
		err = t.measureCentre(ctx)
		d.AtMost("centre_county_links_lost", float64(below.linksLost.Load()), 0) // or the centre wasn't idle
	}
	return cmp.Or(context.Cause(ctx), err)
}

// cameraSettings gives a site ten cameras in the group of all. Nobody watches, so nothing needs to answer for them.
func cameraSettings() string {
	settings := "cameras:\n  called:\n"
	for i := range 10 {
		settings += fmt.Sprintf("    - {name: 摄像机%d, address: 'rtsp://127.0.0.1:9/%[1]d', groups: [%d]}\n", i, everybody)
	}
	return settings
}

// reachAll proves that the centre carries the tree: all sites confirm a message.
func (t *realTree) reachAll(ctx context.Context) error {
	admin := t.nodes[centre].Admin()
	m, err := delivery.Post(ctx, admin, sdk.NewID(),
		wire.MessageRequest{To: []fusion.Number{everybody}, Text: flashText(0), Precedence: fusion.Flash})
	if err != nil {
		return err
	}
	var carriages []state.Carriage
	_, _, err = harness.PollFor(ctx, patience, pollEvery, func() (_ bool, err error) {
		carriages, err = peer.List[state.Carriage](ctx, admin, "/messages/"+m.ID.String()+"/carriage")
		return arrived(carriages).Len() == len(t.all)-1, err
	})
	t.d.AtLeast("centre_sites_below", float64(arrived(carriages).Len()), float64(len(t.all)-1))
	return err
}

func (t *realTree) measureCentre(ctx context.Context) error {
	before, err1 := t.nodes[centre].Usage()
	err2 := harness.Pause(ctx, t.d.window)
	after, err3 := t.nodes[centre].Usage()
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	t.d.AtMost("centre_idle_cpu_percent", 100*(after.CPU-before.CPU).Seconds()/t.d.window.Seconds(), 5)
	t.d.AtMost("centre_idle_mb", float64(max(before.RSS, after.RSS))/1e6, 400)
	if t.d.profile == "" {
		return nil
	}
	return harness.SaveProfile(ctx, t.nodes[centre].Server, t.d.profile, max(1, int(t.d.window.Seconds())))
}
