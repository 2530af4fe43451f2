package servers

import (
	"context"
	"crypto/tls"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/cells"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// The model is the flood of 余姚 in 2013, when half of the public network failed within forty minutes. Here a
// minute takes a second.
const (
	waveCells   = 25
	waveDark    = 13 // 52 % of the cells
	waveCount   = 5
	wavePause   = 8 * time.Second
	waveUsers   = 100 // including the shelters
	steadyTime  = 10 * time.Second
	returnLimit = time.Minute
)

// wavesDrill is a thousand phones with one console each, which share a hundred users. The first users are
// flood shelters, of which the last few are unreachable (waves_shelters.go).
type wavesDrill struct {
	drill   *harness.Drill
	site    *site.Site
	net     *cells.Network
	trust   *tls.Config
	tokens  []string // sessions of the users; the shelters come first
	chief   string   // session of the person who warns the shelters
	mobiles []*mobile
	life    context.Context // context of the phones
	roaming sync.WaitGroup
}

// mobile is one of these phones.
type mobile struct {
	phone  *cells.Phone
	client *sdk.Client
	roamer *sdk.Roamer

	mu      sync.Mutex
	counted time.Time // the latest loss of a cell that was counted
	back    []float64 // s from the loss of its cell until it was connected again
	moved   []float64 // s from the end of its node until it was at another one
}

// RunWaves lets mobile cells fail in waves while shelters are warned. Then the battery of the command node,
// the site's first node, runs out. Network UPS Tools (NUT) report that battery's state.
func RunWaves(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	count := fs.Int("telephones", 1000, "that are at the site")
	return func(ctx context.Context) error {
		ups := filepath.Join(d.Dir, "ups")
		if err := os.MkdirAll(ups, 0o700); err != nil {
			return err
		}
		nut, err := peer.StartNUT(d.Life, ups, "OL CHRG") // the UPS is on line and charging
		if err != nil {
			return err
		}
		s, err := d.StartSite(ctx,
			site.Config{Nodes: 3, First: fmt.Sprintf("power: {ups: %q, notice: 1s, settle: 2s}\n", nut.UPS())})
		if err != nil {
			return err
		}
		t, err := newDeathDrill(ctx, d, s) // only for its talker, its listener and their speech
		if err != nil {
			return err
		}
		m, err := startWaves(ctx, d, s, *count)
		if err != nil {
			return err
		}
		steady, err := m.peakCPU(ctx, func() error { return harness.Pause(ctx, steadyTime) })
		if err != nil {
			return err
		}
		warned := make(chan error, 1)
		go func() { warned <- m.warn(ctx) }()
		dials := m.net.Dials()
		worst, err := m.peakCPU(ctx, func() error { return m.darken(ctx) })
		if err != nil {
			return err
		}
		m.report(steady, worst, m.net.Dials()-dials)
		w := startWriters(ctx, d, s, 4) // only now, since its load would hide a rush of reconnecting phones
		defer w.stopAndWait()
		if err := m.drainBattery(ctx, t, w, nut); err != nil {
			return err
		}
		if err := <-warned; err != nil {
			return fmt.Errorf("the warning: %w", err)
		}
		if err := m.restoreMains(ctx, nut); err != nil {
			return err
		}
		w.stopAndWait()
		return reportAudit(ctx, d, w)
	}
}

// startWaves connects all phones to the site.
func startWaves(ctx context.Context, d *harness.Drill, s *site.Site, telephones int) (*wavesDrill, error) {
	trust, err := s.Trust()
	if err != nil {
		return nil, err
	}
	m := &wavesDrill{drill: d, site: s, trust: trust}
	if m.net, err = cells.New(cells.Config{Cells: waveCells, Search: [2]time.Duration{time.Second, 4 * time.Second},
		Seed: d.Seed}); err != nil {
		return nil, err
	}
	for i := range waveUsers {
		token, err := harness.AddSession(ctx, s.Nodes[0].Server, s.Nodes[0].Admin(), fmt.Sprintf("walker-%d", i),
			shelter(i), fusion.UnitRole)
		if err != nil {
			return nil, err
		}
		m.tokens = append(m.tokens, token)
	}
	if err := m.setUpShelters(ctx); err != nil {
		return nil, err
	}
	life, stop := context.WithCancel(d.Life)
	m.life = life
	d.AtEnd(m.net.Close, m.roaming.Wait, stop)
	began := time.Now()
	for i := range telephones {
		m.addMobile(i)
		harness.Sleep(ctx, 5*time.Millisecond)
	}
	if err := m.awaitConnected(ctx); err != nil {
		return nil, err
	}
	for _, w := range m.mobiles[:shelters-unreachable] {
		if _, err := w.roamer.Join(ctx, fusion.GroupTalk(shelterGroup()), false); err != nil {
			return nil, fmt.Errorf("a shelter joins its group: %w", err)
		}
	}
	d.Say("%d telephones in %d cells are at the site, after %.1f s", len(m.mobiles), waveCells,
		time.Since(began).Seconds())
	return m, nil
}

// shelter returns the unit of user i.
func shelter(i int) fusion.Number { return harness.Local(uint16(2000 + i)) }

// addMobile opens a console on one more phone.
func (m *wavesDrill) addMobile(i int) {
	w := &mobile{phone: m.net.Phone()}
	user := i % len(m.tokens)
	if user >= shelters-unreachable && user < shelters {
		user += unreachable // these shelters have no working phone
	}
	home := m.site.Nodes[i%len(m.site.Nodes)]
	w.client = sdk.New("https://"+home.HTTP, sdk.Options{TLS: m.trust, Dial: w.phone.Dial})
	w.client.SetToken(m.tokens[user])
	const newEventsOnly = -1
	w.roamer = w.client.Roam(sdk.RoamConfig{After: newEventsOnly, Moved: w.onMove, Handler: m.eventHandler(i, w)})
	m.mobiles = append(m.mobiles, w)
	m.roaming.Go(func() {
		if err := w.roamer.Run(m.life); m.life.Err() == nil {
			m.drill.Say("telephone %d gives up: %v", i, err)
		}
	})
}

// onMove records how long a phone was disconnected.
func (w *mobile) onMove(v sdk.Move) {
	if v.Why == nil {
		return // its first connection
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if lost := w.phone.Lost(); lost.After(w.counted) {
		w.counted = lost
		w.back = append(w.back, time.Since(lost).Seconds())
		return
	}
	w.moved = append(w.moved, v.Took.Seconds())
}

// awaitConnected waits until every phone is connected to a node through a working cell.
func (m *wavesDrill) awaitConnected(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, returnLimit)
	defer cancel()
	for {
		away := 0
		for _, w := range m.mobiles {
			w.mu.Lock()
			if w.roamer.Session() == nil || w.phone.Lost().After(w.counted) {
				away++
			}
			w.mu.Unlock()
		}
		if away == 0 {
			return nil
		}
		if err := harness.Pause(ctx, 50*time.Millisecond); err != nil {
			return fmt.Errorf("%d of %d telephones are not at the site: %w", away, len(m.mobiles), err)
		}
	}
}

// darken switches cells off, a few at a time.
func (m *wavesDrill) darken(ctx context.Context) error {
	for i := range waveCount {
		n := waveDark / waveCount
		if i < waveDark%waveCount { // the first waves share the remainder
			n++
		}
		m.drill.Say("wave %d: %d cells go dark", i+1, n)
		m.net.Darken(n)
		harness.Sleep(ctx, wavePause)
	}
	return m.awaitConnected(ctx)
}

// peakCPU runs action, and returns the highest CPU load of all nodes in any second meanwhile.
func (m *wavesDrill) peakCPU(ctx context.Context, action func() error) (peak float64, err error) {
	done := make(chan error, 1)
	go func() { done <- action() }()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	last, at := m.cpuTime(), time.Now()
	for {
		select {
		case err := <-done:
			return peak, err
		case <-ctx.Done():
			return peak, ctx.Err()
		case now := <-tick.C:
			spent := m.cpuTime()
			peak = max(peak, (spent-last).Seconds()/now.Sub(at).Seconds())
			last, at = spent, now
		}
	}
}

func (m *wavesDrill) cpuTime() (sum time.Duration) {
	for _, n := range m.site.Nodes {
		if u, err := n.Usage(); err == nil {
			sum += u.CPU
		}
	}
	return sum
}

// report checks the cost of the waves against the limits.
func (m *wavesDrill) report(steady, worst float64, dials int64) {
	back, _ := m.delays()
	d := m.drill
	d.Figure("telephones", float64(len(m.mobiles)))
	d.AtLeast("sessions_lost", float64(len(back)), float64(len(m.mobiles))/3)
	d.AtMost("back_s_p50", harness.P50(back), 10)
	d.AtMost("back_s_p95", harness.P95(back), 30)
	d.AtMost("connections_per_return", float64(dials)/float64(max(1, len(back))), 5)
	d.Figure("cpu_cores_steady", steady)
	d.Figure("cpu_cores_worst_second", worst)
	d.AtMost("worst_second_to_steady", worst/steady, 5)
}

// delays returns the delays of all phones: see the fields back and moved.
func (m *wavesDrill) delays() (back, moved []float64) {
	for _, w := range m.mobiles {
		w.mu.Lock()
		back, moved = append(back, w.back...), append(moved, w.moved...)
		w.mu.Unlock()
	}
	return back, moved
}

// drainBattery lets the leader's battery run out while somebody talks.
func (m *wavesDrill) drainBattery(ctx context.Context, t *deathDrill, w *messageWriters, nut *peer.NUT) error {
	commandNode, others := m.site.Nodes[0], m.site.Nodes[1:]
	leaderID := "nobody"
	if l := m.site.Leader(); l != nil {
		leaderID = l.ID
	}
	m.drill.Check("who leads when the battery ends", commandNode.ID, leaderID, leaderID == commandNode.ID)
	talker, err := m.drill.OpenConsoleAt(ctx, others[0], harness.Local(1), t.users["talker"])
	if err != nil {
		return err
	}
	defer talker.Close()
	listeners := make([]*harness.Console, 2)
	for i, n := range []*site.Node{commandNode, others[1]} {
		if listeners[i], err = m.drill.OpenConsoleAt(ctx, n, harness.Local(1), t.users["listener"]); err != nil {
			return err
		}
		defer listeners[i].Close()
		listeners[i].ListenFor(t.packetIndex)
	}
	if _, _, err := t.press(ctx, talker); err != nil {
		return err
	}
	w.resetMaxGap()
	began, handedOver := time.Now(), make(chan time.Duration, 1)
	t.speak(talker, func() { // the function runs in the middle of the speech
		began = time.Now()
		err = nut.Say("OB DISCHRG LB", 5, time.Minute) // on battery, discharging, battery low
		go func() {
			for m.site.Leader() == commandNode && ctx.Err() == nil && time.Since(began) < rejoinLimit {
				harness.Sleep(ctx, 20*time.Millisecond)
			}
			handedOver <- time.Since(began)
		}()
	})
	if err != nil {
		return err
	}
	var stopped atomic.Bool
	go func() {
		for serves(commandNode) && time.Since(began) < rejoinLimit && ctx.Err() == nil {
			harness.Sleep(ctx, 100*time.Millisecond)
		}
		stopped.Store(true)
	}()
	for more := true; more; { // until the node has stopped, and once more
		more = !stopped.Load()
		t.speak(talker, func() {})
	}
	ended := time.Now()
	m.drill.AtMost("leadership_moved_s", (<-handedOver).Seconds(), 5) // the node asks upsd every two seconds
	for i, c := range listeners {
		m.drill.Say("a listener at %s: %s", c.Home.ID, c.Events())
		m.drill.AtMost(fmt.Sprintf("speech_gap_ms_%s", []string{"at_the_dying_node", "elsewhere"}[i]),
			c.Silence(began, ended).Seconds()*1000, 1000)
	}
	if err := m.awaitConnected(ctx); err != nil {
		return err
	}
	m.drill.AtMost("record_gap_ms", w.resetMaxGap().Seconds()*1000, 3000)
	_, moved := m.delays()
	m.drill.AtMost("at_another_node_s_p95", harness.P95(moved), 10)
	return nil
}

// serves reports whether a node answers and knows a leader.
func serves(n *site.Node) bool { return n.Status().Record.Leader != "" }

// restoreMains restores the command node's power. It must serve again by itself.
func (m *wavesDrill) restoreMains(ctx context.Context, nut *peer.NUT) error {
	if err := nut.Say("OL CHRG", 20, 10*time.Minute); err != nil {
		return err
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, rejoinLimit)
	defer cancel()
	servesAgain := func() bool { return serves(m.site.Nodes[0]) }
	if err := m.site.Await(ctx, "the command node to serve again", servesAgain); err != nil {
		return err
	}
	m.drill.Figure("serves_again_s", time.Since(began).Seconds())
	return nil
}
