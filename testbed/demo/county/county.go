package county

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/demo/terrain"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Config configures a County. Its paths are absolute.
type Config struct {
	Server, Terminal string // the programs guantong and guantong-field
	Dir              string // an empty folder
	Progress         func(Text)
}

// County is safe for concurrent use.
type County struct {
	sites    sites
	network  *network
	terminal *terminal
	handset  handset
	patrol   *patrol
	people   []*person
	tracker  *tracker
	controls controls
	night    night

	life    context.Context // of the processes and goroutines
	stop    context.CancelCauseFunc
	running sync.WaitGroup
	inUse   sync.RWMutex // Close waits for the controls that are at work
}

// Start returns when the IP links are up and the sites have told each other of their people. The county runs until
// ctx ends, and must then be closed.
func Start(ctx context.Context, cfg Config) (*County, error) {
	c := &County{}
	c.life, c.stop = context.WithCancelCause(ctx)
	for _, step := range []struct {
		what Text
		do   func(context.Context) error
	}{
		{Text{"铺设链路", "laying the links"}, func(context.Context) error { return c.build(cfg) }},
		{Text{"启动服务器", "starting the servers"}, c.startServers},
		{Text{"录入人员和地图", "entering people and maps"}, c.populate},
		{Text{"等待各站同步", "waiting for the sites to agree"}, c.bringToLife},
	} {
		if err := withProgress(c.life, cfg.Progress, step.what, func() error { return step.do(c.life) }); err != nil {
			err = errors.Join(err, context.Cause(c.life))
			c.Close()
			return nil, fmt.Errorf("%s: %w", step.what.EN, err)
		}
	}
	for _, s := range c.sites {
		s.started.Store(true)
	}
	return c, nil
}

// build makes the emulators, which write themselves into the nodes' settings.
func (c *County) build(cfg Config) (err error) {
	for _, plan := range sitePlans() {
		s, err := newSite(plan, cfg)
		if err != nil {
			return err
		}
		c.sites, c.people = append(c.sites, s), append(c.people, peopleOf(s)...)
	}
	c.network = newNetwork(c.sites.byID(countyID))
	for _, s := range c.sites {
		for _, bearer := range s.bearers {
			if err := c.network.connect(s, bearer); err != nil {
				return err
			}
		}
	}
	if c.terminal, err = newTerminal(cfg, c.network); err != nil {
		return err
	}
	if c.patrol, err = newPatrol(c.network.county.deviceNode(), c.sites.countyGroups()...); err != nil {
		return err
	}
	c.run(c.patrol.Run)
	camera, err := newCamera(c.sites.byID(rivermouthID))
	if err != nil {
		return err
	}
	c.run(func(ctx context.Context) { c.stop(camera.Run(ctx)) })
	c.handset = newHandset(c.network)
	c.tracker = &tracker{sites: c.sites, handset: c.handset, offsets: make(map[*peer.Process]int)}
	c.controls = listControls(c)
	return nil
}

func (c *County) startServers(ctx context.Context) error {
	if err := each(c.sites, func(s *site) error { return found(ctx, s) }); err != nil {
		return err
	}
	county := c.network.county
	if err := each(c.sites.except(countyID), func(s *site) error {
		return enrol(ctx, county, s, c.network.addresses[s])
	}); err != nil {
		return err
	}
	device := func(local uint16, name string, kind state.UnitKind) state.Unit {
		return state.Unit{Number: inCounty(local), Name: name, Kind: kind, Org: county.name.ZH}
	}
	if err := errors.Join(
		addUnit(ctx, county, device(radioUnit, "巡堤队电台", state.GatewayUnit), inCounty(commandGroup)),
		addUnit(ctx, county, device(handsetUnit, handsetName().ZH, state.PersonUnit), inCounty(rescueGroup)),
		addUnit(ctx, county, device(terminalUnit, terminalName().ZH, state.TerminalUnit), inCounty(rescueGroup)),
		county.put(ctx, fixAt(inCounty(terminalUnit), terrain.Point{X: 51, Y: 38}), "/units/", inCounty(terminalUnit), "/fix"),
	); err != nil {
		return err
	}
	return c.terminal.enrol(ctx, county)
}

func (c *County) populate(ctx context.Context) error {
	return each(c.sites, func(s *site) error {
		people := slices.DeleteFunc(slices.Clone(c.people), func(p *person) bool { return p.site != s })
		if err := each(people, func(p *person) error { return p.register(ctx) }); err != nil {
			return err
		}
		return errors.Join(enrolPhones(ctx, s, people), addDesk(ctx, s), addMaps(ctx, s))
	})
}

func (c *County) bringToLife(ctx context.Context) error {
	if err := shareScene(ctx, c.sites.byID(cityID), c.sites.byID(rivermouthID)); err != nil {
		return err
	}
	var team []*person
	for _, p := range c.people {
		if p.habit == answers || p.habit == ignores {
			c.run(p.phone.run)
		}
		if p.groups[0] == inCounty(rescueGroup) {
			team = append(team, p)
		}
	}
	for _, s := range c.sites {
		c.run(func(ctx context.Context) { c.tracker.follow(ctx, s) })
	}
	c.run(c.tracker.watchRoutes, c.handset.run, c.patrol.reportNowAndThen, func(ctx context.Context) { drive(ctx, team) })
	if err := awaitVoters(ctx, c.network.county); err != nil {
		return err
	}
	// Radios take their real time to connect, which the visitor may watch.
	missing := func(l LineView) bool { return !l.Up && slices.Contains([]string{fibre, satellite, mobile}, l.Bearer) }
	return until(ctx, func() error {
		for _, p := range c.View(ctx).Places {
			if p.Waiting > 0 || slices.ContainsFunc(p.Lines, missing) {
				return fmt.Errorf("a link isn't ready: %+v", p)
			}
		}
		return nil
	})
}

func (c *County) run(jobs ...func(context.Context)) {
	for _, job := range jobs {
		c.running.Go(func() { job(c.life) })
	}
}

func (c *County) person(name string) *person {
	return c.people[slices.IndexFunc(c.people, func(p *person) bool { return p.name() == name })]
}

func (c *County) machines() (all []*machine) {
	for _, s := range c.sites {
		for _, n := range s.nodes {
			all = append(all, &n.machine)
		}
	}
	if c.terminal != nil {
		all = append(all, &c.terminal.machine)
	}
	return all
}

// Use sets a switch or presses a button, and returns when its work is done.
func (c *County) Use(id string, on bool) error {
	c.inUse.RLock()
	defer c.inUse.RUnlock()
	if err := context.Cause(c.life); err != nil {
		return err
	}
	return c.controls.use(c.life, id, on)
}

// Close returns when no process writes to the folder any more.
func (c *County) Close() {
	c.stop(nil)
	c.inUse.Lock()
	defer c.inUse.Unlock()
	for _, m := range c.machines() {
		_ = m.powerOff() // only plugging a device in can fail
	}
	if c.network != nil {
		c.network.close()
	}
	c.running.Wait()
}
