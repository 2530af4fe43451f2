package province

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// maxDisagreement is by how much the virtual form's costs may differ from the real ones.
const maxDisagreement = 0.2

type sentFlash struct {
	id fusion.ID
	at time.Time
}

func (t *realTree) flashScene(ctx context.Context) error {
	desks, err := t.openDesks(ctx)
	if err != nil {
		return err
	}
	var idle cost
	if err := t.profiled(ctx, "idle", func() error { idle, err = t.d.idleCost(ctx, t); return err }); err != nil {
		return err
	}
	relayed, err := costOf(func() (cost, error) { return t.relayed(ctx) },
		func() error {
			return t.profiled(ctx, "flash", func() error { return t.d.measureMessages(ctx, "real", t, idle) })
		})
	if err != nil {
		return err
	}
	var delayMS []float64
	confirmed := 0
	for _, m := range t.sent {
		carriages, err := peer.List[state.Carriage](ctx, t.nodes[t.author()].Admin(),
			"/messages/"+m.id.String()+"/carriage")
		if err != nil {
			return err
		}
		confirmed += arrived(carriages).Len()
		delayMS = append(delayMS, desks.delays(m)...)
	}
	meant := float64(len(t.sent) * (len(t.all) - 1))
	t.d.AtLeast("real_reached_share", float64(len(delayMS))/meant, 1)
	t.d.AtLeast("real_confirmed_share", float64(confirmed)/meant, 1)
	t.d.AtMost("real_flash_ms_p95", harness.P95(delayMS), flashLimitMS)
	t.d.Spread("real_flash_ms", "ms", delayMS, flashLimitMS)
	return t.compareWithTwin(ctx, relayed.per(float64(len(t.sent))))
}

// relayed reads from the servers what the virtual form counts too.
func (t *realTree) relayed(ctx context.Context) (c cost, err error) {
	for _, node := range t.nodes {
		octets, err1 := harness.Metric(ctx, node.Admin(), "relay_sent_bytes_total")
		letters, err2 := harness.Metric(ctx, node.Admin(), "relay_taken_letters_total")
		c.octets, c.letters, err = c.octets+octets, c.letters+letters, cmp.Or(err, err1, err2)
	}
	return c, err
}

// compareWithTwin sends the same messages in a virtual tree of the same shape.
func (t *realTree) compareWithTwin(ctx context.Context, each cost) error {
	twin := t.d.newVirtualTree(len(t.all))
	if err := twin.build(ctx); err != nil {
		return err
	}
	f, err := twin.sendFlashes(ctx)
	if err != nil {
		return err
	}
	compare := func(what string, measured, simulated float64) {
		t.d.Figure("real_flash_"+what, measured)
		t.d.Figure("twin_flash_"+what, simulated)
		t.d.AtMost(what+"_disagreement", math.Abs(simulated-measured)/measured, maxDisagreement)
	}
	compare("octets", each.octets, f.each.octets)
	compare("letters", each.letters, f.each.letters)
	return nil
}

// desks is a console at each site but the author's.
type desks struct {
	mu    sync.Mutex
	shown map[string][]time.Time // by message: when each console first got it
}

func (t *realTree) openDesks(ctx context.Context) (*desks, error) {
	all := &desks{shown: make(map[string][]time.Time)}
	for n, node := range t.nodes {
		if n == t.author() {
			continue
		}
		const onlyNewEvents = -1
		socket, err := node.Admin().Dial(ctx, onlyNewEvents)
		if err != nil {
			return nil, err
		}
		t.d.AtEnd(socket.Close)
		go all.listen(ctx, socket)
	}
	return all, nil
}

func (d *desks) listen(ctx context.Context, socket *peer.Socket) {
	seen := make(map[string]bool)
	for {
		frame, err := socket.Next(ctx)
		if err != nil {
			return // if that is early, the site counts as not reached
		}
		var e struct{ Type, Key string }
		if frame.T == "event" && json.Unmarshal(frame.Raw, &e) == nil && e.Type == "message" && !seen[e.Key] {
			seen[e.Key] = true
			d.mu.Lock()
			d.shown[e.Key] = append(d.shown[e.Key], time.Now())
			d.mu.Unlock()
		}
	}
}

func (d *desks) delays(m sentFlash) (ms []float64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, at := range d.shown[m.id.String()] {
		ms = append(ms, milliseconds(at.Sub(m.at)))
	}
	return ms
}
