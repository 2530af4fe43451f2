package scenario

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
	"github.com/guantong-net/guantong/transports/vsat"
)

// A scenario's timeline is a list of events, and a deed is what an event does. The timeline is in story
// time, which may run faster than real time: Scenario.Pace of it pass in each real second.

// Book records the results of a drill.
type Book interface {
	Say(format string, args ...any)                   // progress
	Event(at time.Duration, what string, failed bool) // an event of the timeline
	Check(what, want, got string, ok bool)            // a comparison
	Figure(name string, value float64)                // a number
	Spread(name, unit string, values []float64, limit float64)
}

// Stage says where a scenario is played.
type Stage struct {
	Binary, Dir string
	Book        Book
	Mended      func(ctx context.Context, nodes []*site.Node) // called when links come back; may be nil
}

// player is one run of a scenario.
type player struct {
	*Scenario
	Stage
	life        context.Context // the servers run until it ends
	fed         *federation.Federation
	began       time.Time     // when the timeline started
	lag         time.Duration // how far the timeline is behind its schedule
	mendedAt    time.Time     // when links last came back
	owedAtMend  int           // entries that the sites owed each other then
	cpuAtMend   float64       // seconds of CPU time that all servers had used then
	checkName   string        // name of the present event's check
	readMessage fusion.ID     // message that somebody has read
	chart       chartData
	actors      map[string]*actor
	background  []*backgroundDeed

	stopMonitor func() // stops monitoring the links that came back last

	mu    sync.Mutex
	rand  *rand.Rand
	tally *tally
}

// backgroundDeed is a deed that runs in parallel to the timeline.
type backgroundDeed struct {
	ends time.Duration // in story time
	done chan struct{}
	err  error
}

// Play plays a scenario, and checks its limits. It returns the Drawing even after an error.
func Play(ctx, life context.Context, s *Scenario, stage Stage) (Drawing, error) {
	p := &player{Scenario: s, Stage: stage, life: life, actors: make(map[string]*actor),
		rand: rand.New(rand.NewPCG(s.Seed, 3)), tally: newTally(), stopMonitor: func() {}}
	defer p.close()
	if err := p.build(ctx); err != nil {
		return p.chart.drawing(), err
	}
	watching, stop := context.WithCancel(ctx)
	var watch sync.WaitGroup
	watch.Go(func() { p.watch(watching) })
	err := p.run(ctx)
	if err == nil {
		err = p.evaluate(ctx)
	}
	stop()
	watch.Wait()
	return p.chart.drawing(), err
}

func (p *player) close() {
	p.stopMonitor()
	for _, a := range p.actors {
		a.close()
	}
	if p.fed != nil {
		if err := p.fed.Close(); err != nil {
			p.Book.Say("the sites end: %v", err)
		}
	}
}

// build starts and connects the sites, and creates the groups and the people.
func (p *player) build(ctx context.Context) (err error) {
	c := federation.Config{Binary: p.Binary, Dir: p.Dir, Seed: p.Seed}
	for i, s := range p.Sites {
		c.Places = append(c.Places, federation.Place{Number: fusion.Site(i + 1), Name: s.Name, Nodes: s.Nodes, Code: s.Code, Under: p.siteNumber(s.Under), Disk: s.Disk})
	}
	for _, l := range p.Links {
		c.Ties = append(c.Ties, p.tie(l, c.Places))
		p.chart.state(l.Name, "up", "")
	}
	p.Book.Say("%d sites start", len(c.Places))
	if p.fed, err = federation.Start(ctx, p.life, c); err != nil {
		return err
	}
	for _, g := range p.Groups {
		if err := p.createGroup(ctx, g); err != nil {
			return fmt.Errorf("group %s: %w", g.Name, err)
		}
	}
	for i, x := range p.People {
		if err := p.createPerson(ctx, i, x); err != nil {
			return fmt.Errorf("%s: %w", x.Name, err)
		}
	}
	for _, s := range p.Sites {
		if err := p.setClock(s.Name); err != nil {
			return err
		}
	}
	return p.addMembers(ctx)
}

// tie says how to connect two sites. A link leads to one node, so the site with several nodes dials. For a
// satellite link it also raises the rates of both sites in places to those of the link.
func (p *player) tie(l Link, places []federation.Place) federation.Tie {
	from, to := p.siteNumber(l.Between[0]), p.siteNumber(l.Between[1])
	if places[to-1].Nodes > places[from-1].Nodes {
		from, to = to, from
	}
	if l.By == vsat.Name {
		for _, end := range []struct {
			site     fusion.Site
			up, down int64
		}{{from, l.Up.Rate, l.Down.Rate}, {to, l.Down.Rate, l.Up.Rate}} {
			x := &places[end.site-1]
			x.Up, x.Down = max(x.Up, end.up), max(x.Down, end.down)
		}
	}
	return federation.Tie{Name: l.Name, From: from, To: to, Bearer: l.By, Up: l.Up, Down: l.Down}
}

func (p *player) siteNumber(name string) fusion.Site {
	return fusion.Site(slices.IndexFunc(p.Sites, func(s Site) bool { return s.Name == name }) + 1)
}

func (p *player) siteNamed(name string) *site.Site { return p.fed.Sites[p.siteNumber(name)] }

// firstNode returns the node that a site's people use, which is its first one.
func (p *player) firstNode(name string) *site.Node { return p.siteNamed(name).Nodes[0] }

func (p *player) groupNumber(name string) fusion.Number {
	i := slices.IndexFunc(p.Groups, func(g Group) bool { return g.Name == name })
	return fusion.NewNumber(p.siteNumber(p.Groups[i].Home), uint16(firstGroup+i))
}

// firstGroup is the local number of the first group. A new site has some of its own.
const firstGroup = 31

func (p *player) groupNamed(n fusion.Number) string { return p.Groups[n.Local()-firstGroup].Name }

// sharers returns the sites that have a group, its home first.
func (p *player) sharers(group string) []string {
	i := slices.IndexFunc(p.Groups, func(g Group) bool { return g.Name == group })
	return append([]string{p.Groups[i].Home}, p.Groups[i].With...)
}

// run plays the timeline. Before each event it waits for everything that should be over by then. On a slow
// machine the story takes longer, but it doesn't change.
func (p *player) run(ctx context.Context) error {
	p.began = time.Now()
	p.chart.begin(p.began)
	for _, e := range p.Timeline {
		if err := delivery.Pause(ctx, time.Until(p.began.Add(p.lag+p.realTime(e.At)))); err != nil {
			return err
		}
		if runsInBackground(e.Deed) {
			p.startInBackground(ctx, e)
			continue
		}
		if err := p.awaitBackground(e.At); err != nil {
			return err
		}
		if e.Say != "" {
			p.Book.Event(e.At, e.Say, false)
		}
		p.checkName = e.Check
		if err := p.do(ctx, e); err != nil {
			return fmt.Errorf("line %d, at %v: %w", e.Line, e.At, err)
		}
		p.lag = max(p.lag, time.Since(p.began)-p.realTime(e.At))
	}
	return p.awaitBackground(maxStory)
}

// realTime converts story time to real time.
func (p *player) realTime(story time.Duration) time.Duration {
	return time.Duration(float64(story) / p.Pace.Seconds())
}

func runsInBackground(d Deed) bool {
	switch d.(type) {
	case Write, Photo, Talk:
		return true
	}
	return false
}

func (p *player) startInBackground(ctx context.Context, e Event) {
	if e.Say != "" {
		p.Book.Event(e.At, e.Say, false)
	}
	b := &backgroundDeed{ends: max(e.At, e.Until), done: make(chan struct{})}
	p.background = append(p.background, b)
	go func() {
		defer close(b.done)
		if err := p.do(ctx, e); err != nil {
			b.err = fmt.Errorf("line %d, from %v on: %w", e.Line, e.At, err)
		}
	}()
}

// awaitBackground waits for the background deeds that should be over at the given story time.
func (p *player) awaitBackground(by time.Duration) error {
	var errs []error
	p.background = slices.DeleteFunc(p.background, func(b *backgroundDeed) bool {
		if b.ends > by {
			return false
		}
		<-b.done
		errs = append(errs, b.err)
		return true
	})
	return errors.Join(errs...)
}

// pace returns the pause between n actions that are spread over an event.
func (p *player) pace(e Event, n int) time.Duration {
	if e.Until == 0 || n < 1 {
		return 0
	}
	return p.realTime(e.Until-e.At) / time.Duration(n)
}

func (p *player) do(ctx context.Context, e Event) error {
	if e.Deed == nil {
		return nil
	}
	return e.Deed.play(ctx, p, e)
}

// play cuts links or, with Mend, restores them and begins to measure how the sites catch up.
func (d Cut) play(_ context.Context, p *player, _ Event) error {
	p.stopMonitor()
	p.stopMonitor = func() {}
	if !d.Mend {
		for _, name := range d.Links {
			p.fed.Links[name].Cut()
			p.chart.state(name, "down", "中断")
		}
		return nil
	}
	p.recordBacklog()
	for _, name := range d.Links {
		p.fed.Links[name].Heal()
		p.chart.state(name, "up", "")
	}
	p.mendedAt, p.cpuAtMend = time.Now(), p.cpu()
	p.stopMonitor = p.monitorLinks()
	if p.Mended != nil {
		p.Mended(p.life, p.nodes())
	}
	return nil
}

// play limits a link's rate, as rain does. A Rate of 0 lifts the limit.
func (d Rain) play(_ context.Context, p *player, _ Event) error {
	i := slices.IndexFunc(p.Links, func(l Link) bool { return l.Name == d.Link })
	limitRate := func(s link.Shape) link.Shape {
		if d.Rate > 0 {
			s.Rate = min(s.Rate, d.Rate)
		}
		return s
	}
	p.fed.Links[d.Link].Reshape(limitRate(p.Links[i].Up), limitRate(p.Links[i].Down))
	if d.Rate == 0 {
		p.chart.state(d.Link, "up", "")
	} else {
		p.chart.state(d.Link, "thin", fmt.Sprintf("%d kbit/s", d.Rate/1000))
	}
	return nil
}

// Notes returns what a reader of the report must know about the results.
func (s *Scenario) Notes() []string {
	out := []string{"真实的 guantong 服务进程，在一台机器上运行；站点之间的链路按所列种类在用户态模拟（速率、时延、抖动、突发丢包），人员由程序扮演，话音为真实录音。"}
	if s.Pace > time.Second {
		out = append(out, fmt.Sprintf("时间压缩 %g 倍：情景中的%s在演练中为 1 秒。链路的速率和时延、话音长度、各项限值都未压缩。", s.Pace.Seconds(), durationText(s.Pace)))
	}
	return out
}

// durationText returns a duration as text.
func durationText(d time.Duration) string {
	if d%time.Minute == 0 {
		return fmt.Sprintf(" %d 分钟", d/time.Minute)
	}
	return fmt.Sprintf(" %g 秒", d.Seconds())
}

func (p *player) nodes() (all []*site.Node) {
	for _, s := range p.Sites {
		all = append(all, p.siteNamed(s.Name).Nodes...)
	}
	return all
}

// cpu returns the seconds of CPU time that all servers have used since they were started.
func (p *player) cpu() (s float64) {
	for _, n := range p.nodes() {
		if u, err := n.Usage(); err == nil {
			s += u.CPU.Seconds()
		}
	}
	return s
}
