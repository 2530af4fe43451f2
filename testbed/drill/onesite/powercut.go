package onesite

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

// writers is the number of clients that write messages and files. One telephone talks beside them.
const writers = 6

// crashDrill is a server under load, with a ledger of what it acknowledged.
type crashDrill struct {
	drill                 *harness.Drill
	server                *peer.Server
	ledger                *delivery.Ledger
	group                 fusion.Number
	phone                 peer.Account
	writers               []*peer.API
	verified              map[string]bool // files and recordings that were found complete
	startMS               []float64
	lost, twice, disorder []string // findings: entries lost or applied twice, events missing or out of order
}

// RunPowerCut kills the server at random moments under load. Then, as root, it cuts the power of its disk.
func RunPowerCut(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	rounds := fs.Int("rounds", 100, "kill -9 at random moments")
	diskRounds := fs.Int("disk-rounds", 20, "power cuts of an ext4 (root only)")
	return func(ctx context.Context) error {
		if err := runKills(ctx, d, *rounds); err != nil {
			return err
		}
		if *diskRounds == 0 {
			return nil
		}
		if os.Geteuid() != 0 {
			d.Check("power cuts of the disk", "run as root", "not root: not run", false)
			return nil
		}
		return runPowerCuts(ctx, d, *diskRounds)
	}
}

// runKills runs the rounds of kill -9, all on the same data.
func runKills(ctx context.Context, d *harness.Drill, rounds int) error {
	c, err := newCrashDrill(ctx, d, "kill", filepath.Join(d.Dir, "kill", "data"))
	if err != nil {
		return err
	}
	defer c.close()
	for round := range rounds {
		if err := c.round(ctx, func() error { c.server.Kill(); return nil }); err != nil {
			return fmt.Errorf("round %d: %w", round+1, err)
		}
		if (round+1)%10 == 0 {
			d.Say("%d kills: %d messages, %d files, %d bursts acknowledged; last start %.0f ms", round+1,
				c.ledger.Count(delivery.Message), c.ledger.Count(delivery.File), c.ledger.Count(delivery.Burst),
				c.server.StartMS)
		}
	}
	return c.report(ctx, "", rounds)
}

// runPowerCuts runs the rounds on a disk that loses unsynced data. The ledger is on another disk.
func runPowerCuts(ctx context.Context, d *harness.Drill, rounds int) error {
	disk, err := d.NewDisk(ctx, filepath.Join(d.Dir, "cut"), 1<<30)
	if err != nil {
		return err
	}
	c, err := newCrashDrill(ctx, d, "cut", filepath.Join(disk.Path(), "data"))
	if err != nil {
		return err
	}
	defer c.close()
	for round := range rounds {
		if err := c.round(ctx, func() error { return harness.CutPower(ctx, disk, c.server.Process) }); err != nil {
			return fmt.Errorf("power cut %d: %w", round+1, err)
		}
	}
	d.Say("%d power cuts: %d messages, %d files, %d bursts acknowledged", rounds, c.ledger.Count(delivery.Message),
		c.ledger.Count(delivery.File), c.ledger.Count(delivery.Burst))
	return errors.Join(c.report(ctx, "cut_", rounds), c.server.Stop(10*time.Second))
}

// newCrashDrill starts a server and prepares the load.
func newCrashDrill(ctx context.Context, d *harness.Drill, name, data string) (*crashDrill, error) {
	s, admin, err := d.StartServer(ctx, peer.ServerConfig{Dir: filepath.Join(d.Dir, name), Data: data})
	if err != nil {
		return nil, err
	}
	c := &crashDrill{drill: d, server: s, group: harness.Local(1), verified: map[string]bool{}}
	if len(s.Phones) == 0 {
		return nil, errors.New("the first start printed no telephone")
	}
	c.phone = s.Phones[0]
	a, err := harness.AddUser(ctx, s, admin, "writer", harness.Local(110), fusion.Dispatcher)
	if err != nil {
		return nil, err
	}
	if c.ledger, err = delivery.Open(filepath.Join(d.Dir, name+".ledger")); err != nil {
		return nil, err
	}
	for i := range writers {
		api, _, err := s.API().From(load.Address(501+i)).Login(ctx, a.User, a.Password)
		if err != nil {
			return nil, err
		}
		c.writers = append(c.writers, api)
	}
	return c, nil
}

func (c *crashDrill) close() {
	c.server.Kill()
	_ = c.ledger.Close() // each entry was synced
}

// round loads the server, ends it at a random moment, and starts it again unattended while the writers keep
// trying.
func (c *crashDrill) round(ctx context.Context, crash func() error) error {
	loaded, stop := context.WithCancel(ctx)
	var working errgroup.Group
	run := func(f func(context.Context) error) {
		working.Go(func() error {
			if err := f(loaded); loaded.Err() == nil {
				return err
			}
			return nil // an error after the load was stopped means nothing
		})
	}
	for _, api := range c.writers {
		r := rand.New(rand.NewPCG(c.drill.Seed, c.drill.Rand.Uint64()))
		run(func(ctx context.Context) error { return c.write(ctx, api, r) })
	}
	run(c.bursts)
	run(c.watchBursts)
	err := harness.Pause(ctx, time.Duration(300+c.drill.Rand.IntN(2200))*time.Millisecond)
	err = errors.Join(err, crash())
	if err == nil {
		err = c.drill.Launch(ctx, c.server)
		c.startMS = append(c.startMS, c.server.StartMS)
	}
	if err == nil {
		// The writers finish their open requests under the same request IDs.
		err = harness.Pause(ctx, 400*time.Millisecond)
	}
	stop()
	if err := errors.Join(err, working.Wait()); err != nil {
		return err
	}
	return c.verify(ctx)
}

// write sends messages, with and without files, one after the other until ctx ends. A request without an
// answer is repeated under the same ID: nobody knows whether the server has applied it before it crashed.
func (c *crashDrill) write(ctx context.Context, api *peer.API, r *rand.Rand) (err error) {
	at := func() *peer.API { return api } // every retry goes to the same server
	for ctx.Err() == nil && err == nil {
		m := wire.MessageRequest{To: []fusion.Number{c.group}, Precedence: fusion.Precedence(r.IntN(5))}
		if r.IntN(8) == 0 {
			_, err = c.ledger.SendFile(ctx, m, "drill.bin", delivery.Noise(r, 2000+r.IntN(200000)), at)
		} else {
			_, err = c.ledger.Send(ctx, m, at)
		}
		harness.Sleep(ctx, time.Duration(r.Int64N(int64(150*time.Millisecond))))
	}
	return err
}

// verify compares the server with the ledger. Entries that were found whole are checked again only at the
// end.
func (c *crashDrill) verify(ctx context.Context) error {
	got, err := c.ledger.Audit(ctx, c.writers[0], delivery.Scope{To: c.group, Whole: c.verified})
	if err != nil {
		return err
	}
	disorder, err := c.events(ctx)
	if err != nil {
		return err
	}
	if n := len(got.Lost) + len(got.Twice) + len(got.TwiceSaid) + len(disorder); n > 0 {
		c.drill.Say("lost %v, twice %v %v, disorder %v", got.Lost, got.Twice, got.TwiceSaid, disorder)
	}
	for _, x := range got.Lost {
		c.lost = append(c.lost, fmt.Sprintf("%s %s", x.Kind, x.ID))
	}
	c.twice = slices.Concat(c.twice, got.Twice, got.TwiceSaid)
	c.disorder = append(c.disorder, disorder...)
	return nil
}

// events reads all durable events that the user may see. Their numbers must grow, and each acknowledged
// message and burst needs one.
func (c *crashDrill) events(ctx context.Context) (wrong []string, err error) {
	hasEvent, last := map[string]bool{}, uint64(0)
	for after := "0"; after != ""; {
		var page struct {
			Items []state.Event `json:"items"`
			Next  string        `json:"next"`
		}
		if err := c.writers[0].Call(ctx, http.MethodGet, "/events?limit=1000&after="+after, nil, &page); err != nil {
			return nil, err
		}
		for _, e := range page.Items {
			if e.Seq <= last {
				wrong = append(wrong, fmt.Sprintf("event %d after %d", e.Seq, last))
			}
			last = e.Seq
			hasEvent[e.Type+e.Key] = true
		}
		after = page.Next
	}
	for _, e := range c.ledger.Entries() {
		if name := string(e.Kind) + e.ID; e.Kind != delivery.File && !hasEvent[name] {
			wrong = append(wrong, "no event for "+name)
		}
	}
	return wrong, nil
}

// countDistinct returns the number of different findings. Each round finds the earlier ones again.
func countDistinct(list []string) float64 {
	slices.Sort(list)
	return float64(len(slices.Compact(list)))
}

func (c *crashDrill) report(ctx context.Context, prefix string, rounds int) error {
	d := c.drill
	clear(c.verified) // so that everything is checked once more
	if err := c.verify(ctx); err != nil {
		return err
	}
	messages, files, bursts := c.ledger.Count(delivery.Message), c.ledger.Count(delivery.File), c.ledger.Count(delivery.Burst)
	d.AtMost(prefix+"acknowledged_lost", countDistinct(c.lost), 0)
	d.AtMost(prefix+"applied_twice", countDistinct(c.twice), 0)
	d.Check(prefix+"events are dense", "no gap, no repeat", fmt.Sprint(c.disorder), len(c.disorder) == 0)
	d.Check(prefix+"starts were unattended", fmt.Sprint(rounds), fmt.Sprint(len(c.startMS)), len(c.startMS) == rounds)
	d.AtMost(prefix+"start_ms_p95", harness.P95(c.startMS), 3000)
	d.Figure(prefix+"start_ms_p50", harness.P50(c.startMS))
	d.Figure(prefix+"messages", float64(messages))
	d.Figure(prefix+"files", float64(files))
	d.Figure(prefix+"bursts", float64(bursts))
	d.Figure(prefix+"repeated_requests", float64(c.ledger.Repeats.Load()))
	d.Check(prefix+"there was load", fmt.Sprintf("≥ %d messages, %d files, %d bursts", 5*rounds, rounds/2, rounds/4),
		fmt.Sprintf("%d, %d, %d", messages, files, bursts),
		messages >= 5*rounds && files >= rounds/2 && bursts >= rounds/4)
	return nil
}

// bursts registers a telephone and talks in short bursts. watchBursts enters them into the ledger.
func (c *crashDrill) bursts(ctx context.Context) error {
	sound, err := speech.Load("pilot")
	if err != nil {
		return err
	}
	sound = sound.Cut(0, 0.2)
	server, err := netip.ParseAddrPort(c.server.SIP)
	if err != nil {
		return fmt.Errorf("bursts: %w", err)
	}
	p, err := telephones.NewHandset(telephones.Config{Server: server, Local: load.Address(1), User: c.phone.User, Password: c.phone.Password})
	if err != nil {
		return err
	}
	defer p.Close()
	for ctx.Err() == nil {
		if c.talk(ctx, p, sound) != nil {
			// The server is down or starting. Registrations are only in memory, so start again.
			harness.Sleep(ctx, 100*time.Millisecond)
		}
	}
	return nil
}

func (c *crashDrill) talk(ctx context.Context, p *telephones.Handset, sound speech.Sound) error {
	short, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	if err := p.Register(short); err != nil {
		return err
	}
	if err := p.Dial(short, c.group.String()); err != nil {
		return err
	}
	for ctx.Err() == nil && !p.Ended() {
		if err := p.Key(ctx, '*'); err != nil {
			return err
		}
		if _, err := p.Talk(ctx, sound); err != nil {
			return err
		}
		if err := p.Key(ctx, '#'); err != nil {
			return err
		}
	}
	return nil
}

// watchBursts lists the server's bursts ten times a second, and goes on while the server is down.
func (c *crashDrill) watchBursts(ctx context.Context) error {
	for harness.Pause(ctx, 100*time.Millisecond) == nil {
		if err := c.enterBursts(ctx); err != nil && errors.Is(err, delivery.ErrLedger) {
			return err
		}
	}
	return nil
}

// enterBursts enters the newest bursts into the ledger. A listed burst is committed and names its recording.
func (c *crashDrill) enterBursts(ctx context.Context) error {
	bursts, err := harness.FirstPage[state.Burst](ctx, c.writers[0], fmt.Sprintf("/bursts?group=%d&limit=20", c.group))
	for _, b := range bursts {
		if err := c.ledger.Acknowledged(delivery.Entry{Kind: delivery.Burst, ID: b.ID.String(), Sum: b.File, To: c.group}); err != nil {
			return err
		}
	}
	return err
}
