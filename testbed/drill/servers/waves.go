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
	waveTimes   = 5
	wavePause   = 8 * time.Second
	waveUsers   = 100 // including the shelters
	steadyTime  = 10 * time.Second
	returnLimit = time.Minute
)

// wavesDrill is a thousand telephones with one console each, which share a hundred users.
type wavesDrill struct {
	d       *harness.Drill
	s       *site.Site
	net     *cells.Network
	trust   *tls.Config
	tokens  []string // sessions of the users; the shelters come first
	chief   string   // session of the person who warns the shelters
	mobiles []*mobile
	life    context.Context // context of the telephones
	roaming sync.WaitGroup
}

// mobile is one of these telephones.
type mobile struct {
	phone  *cells.Phone
	client *sdk.Client
	roamer *sdk.Roamer

	mu      sync.Mutex
	counted time.Time // the latest loss of a cell that was counted
	back    []float64 // s from the loss of its cell until it was connected again
	moved   []float64 // s from the end of its node until it was at another one
}

// RunWaves lets cells fail in waves while shelters are warned. Then the command node's battery runs out.
func RunWaves(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	count := fs.Int("telephones", 1000, "that are at the site")
	return func(ctx context.Context) error {
		ups := filepath.Join(d.Dir, "ups")
		if err := os.MkdirAll(ups, 0o700); err != nil {
			return err
		}
		nut, err := peer.StartNUT(d.Life, ups, "OL CHRG")
		if err != nil {
			return err
		}
		s, err := d.StartSite(ctx,
			site.Config{Nodes: 3, First: fmt.Sprintf("power: {ups: %q, notice: 1s, settle: 2s}\n", nut.UPS())})
		if err != nil {
			return err
		}
		t, err := newDeathDrill(ctx, d, s)
		if err != nil {
			return err
		}
		m, err := assemble(ctx, d, s, *count)
		if err != nil {
			return err
		}
		steady, err := m.busiest(ctx, func() error { return harness.Pause(ctx, steadyTime) })
		if err != nil {
			return err
		}
		warned := make(chan error, 1)
		go func() { warned <- m.warn(ctx) }()
		dials := m.net.Dials()
		worst, err := m.busiest(ctx, func() error { return m.darken(ctx) })
		if err != nil {
			return err
		}
		m.report(steady, worst, m.net.Dials()-dials)
		w := startWriters(ctx, d, s, 4) // only now, since its load would hide a rush of reconnecting telephones
		defer w.stopAndWait()
		if err := m.batteryEnds(ctx, t, w, nut); err != nil {
			return err
		}
		if err := <-warned; err != nil {
			return fmt.Errorf("the warning: %w", err)
		}
		if err := m.mainsReturns(ctx, nut); err != nil {
			return err
		}
		w.stopAndWait()
		return account(ctx, d, w)
	}
}

// assemble connects all telephones to the site.
func assemble(ctx context.Context, d *harness.Drill, s *site.Site, telephones int) (*wavesDrill, error) {
	trust, err := s.Trust()
	if err != nil {
		return nil, err
	}
	m := &wavesDrill{d: d, s: s, trust: trust}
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
	if err := m.invite(ctx); err != nil {
		return nil, err
	}
	life, stop := context.WithCancel(d.Life)
	m.life = life
	d.AtEnd(m.net.Close, m.roaming.Wait, stop)
	began := time.Now()
	for i := range telephones {
		m.come(i)
		harness.Sleep(ctx, 5*time.Millisecond)
	}
	if err := m.whole(ctx); err != nil {
		return nil, err
	}
	for _, w := range m.mobiles[:shelters-silenced] {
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

// come opens a console on one more telephone.
func (m *wavesDrill) come(i int) {
	w := &mobile{phone: m.net.Phone()}
	user := i % len(m.tokens)
	if user >= shelters-silenced && user < shelters {
		user += silenced // these shelters have no working telephone
	}
	home := m.s.Nodes[i%len(m.s.Nodes)]
	w.client = sdk.New("https://"+home.HTTP, sdk.Options{TLS: m.trust, Dial: w.phone.Dial})
	w.client.SetToken(m.tokens[user])
	w.roamer = w.client.Roam(sdk.RoamConfig{After: -1, Moved: w.moves, Handler: m.reader(i, w)})
	m.mobiles = append(m.mobiles, w)
	m.roaming.Go(func() {
		if err := w.roamer.Run(m.life); m.life.Err() == nil {
			m.d.Say("telephone %d gives up: %v", i, err)
		}
	})
}

// moves records how long a telephone was disconnected.
func (w *mobile) moves(v sdk.Move) {
	if v.Why == nil {
		return // its first connection
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if lost := w.phone.Lost(); lost.After(w.counted) {
		w.counted, w.back = lost, append(w.back, time.Since(lost).Seconds())
		return
	}
	w.moved = append(w.moved, v.Took.Seconds())
}

// whole waits until every telephone is connected to a node through a working cell.
func (m *wavesDrill) whole(ctx context.Context) error {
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
	for i := range waveTimes {
		n := waveDark/waveTimes + min(1, max(0, waveDark%waveTimes-i))
		m.d.Say("wave %d: %d cells go dark", i+1, n)
		m.net.Darken(n)
		harness.Sleep(ctx, wavePause)
	}
	return m.whole(ctx)
}

// busiest does something, and returns the highest CPU load of all nodes in any second meanwhile.
func (m *wavesDrill) busiest(ctx context.Context, do func() error) (most float64, err error) {
	done := make(chan error, 1)
	go func() { done <- do() }()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	last, at := m.spent(), time.Now()
	for {
		select {
		case err := <-done:
			return most, err
		case <-ctx.Done():
			return most, ctx.Err()
		case now := <-tick.C:
			spent := m.spent()
			most = max(most, (spent-last).Seconds()/now.Sub(at).Seconds())
			last, at = spent, now
		}
	}
}

func (m *wavesDrill) spent() (sum time.Duration) {
	for _, n := range m.s.Nodes {
		if u, err := n.Usage(); err == nil {
			sum += u.CPU
		}
	}
	return sum
}

// report checks the cost of the waves against the limits.
func (m *wavesDrill) report(steady, worst float64, dials int64) {
	back, _ := m.delays()
	d := m.d
	d.Figure("telephones", float64(len(m.mobiles)))
	d.AtLeast("sessions_lost", float64(len(back)), float64(len(m.mobiles))/3)
	d.AtMost("back_s_p50", harness.P50(back), 10)
	d.AtMost("back_s_p95", harness.P95(back), 30)
	d.AtMost("connections_per_return", float64(dials)/float64(max(1, len(back))), 5)
	d.Figure("cpu_cores_steady", steady)
	d.Figure("cpu_cores_worst_second", worst)
	d.AtMost("worst_second_to_steady", worst/steady, 5)
}

// delays returns the delays of all telephones: see the fields back and moved.
func (m *wavesDrill) delays() (back, moved []float64) {
	for _, w := range m.mobiles {
		w.mu.Lock()
		back, moved = append(back, w.back...), append(moved, w.moved...)
		w.mu.Unlock()
	}
	return back, moved
}

// batteryEnds lets the leader's battery run out while somebody talks.
func (m *wavesDrill) batteryEnds(ctx context.Context, t *deathDrill, w *messageWriters, nut *peer.NUT) error {
	command, others := m.s.Nodes[0], m.s.Nodes[1:]
	leads := "nobody"
	if l := m.s.Leader(); l != nil {
		leads = l.ID
	}
	m.d.Check("who leads when the battery ends", command.ID, leads, leads == command.ID)
	talker, err := m.d.OpenConsoleAt(ctx, others[0], harness.Local(1), t.users["talker"])
	if err != nil {
		return err
	}
	defer talker.Close()
	listeners := make([]*harness.Console, 2)
	for i, n := range []*site.Node{command, others[1]} {
		if listeners[i], err = m.d.OpenConsoleAt(ctx, n, harness.Local(1), t.users["listener"]); err != nil {
			return err
		}
		defer listeners[i].Close()
		listeners[i].ListenFor(t.known)
	}
	if _, _, err := t.press(ctx, talker); err != nil {
		return err
	}
	w.worst()
	began, led := time.Now(), make(chan time.Duration, 1)
	t.speak(talker, func() {
		began = time.Now()
		err = nut.Say("OB DISCHRG LB", 5, time.Minute)
		go func() {
			for m.s.Leader() == command && ctx.Err() == nil && time.Since(began) < rejoinLimit {
				harness.Sleep(ctx, 20*time.Millisecond)
			}
			led <- time.Since(began)
		}()
	})
	if err != nil {
		return err
	}
	var stopped atomic.Bool
	go func() {
		for command.Status().Record.Leader != "" && time.Since(began) < rejoinLimit && ctx.Err() == nil {
			harness.Sleep(ctx, 100*time.Millisecond)
		}
		stopped.Store(true)
	}()
	for more := true; more; { // until the node has stopped, and once more
		more = !stopped.Load()
		t.speak(talker, func() {})
	}
	ended := time.Now()
	m.d.AtMost("leadership_moved_s", (<-led).Seconds(), 5) // the node asks upsd every two seconds
	for i, c := range listeners {
		m.d.Say("a listener at %s: %s", c.Home.ID, c.Events())
		m.d.AtMost(fmt.Sprintf("speech_gap_ms_%s", []string{"at_the_dying_node", "elsewhere"}[i]),
			c.Silence(began, ended).Seconds()*1000, 1000)
	}
	if err := m.whole(ctx); err != nil {
		return err
	}
	m.d.AtMost("record_gap_ms", w.worst().Seconds()*1000, 3000)
	_, moved := m.delays()
	m.d.AtMost("at_another_node_s_p95", harness.P95(moved), 10)
	return nil
}

// mainsReturns restores the command node's power. It must serve again by itself.
func (m *wavesDrill) mainsReturns(ctx context.Context, nut *peer.NUT) error {
	if err := nut.Say("OL CHRG", 20, 10*time.Minute); err != nil {
		return err
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, rejoinLimit)
	defer cancel()
	if err := m.s.Await(ctx, "the command node to serve again", func() bool { return m.s.Nodes[0].Status().Record.Leader != "" }); err != nil {
		return err
	}
	m.d.Figure("serves_again_s", time.Since(began).Seconds())
	return nil
}
