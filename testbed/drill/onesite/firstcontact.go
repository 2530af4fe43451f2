package onesite

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

// contactDrill has telephones of many makes that connect to the server for the first time.
type contactDrill struct {
	*harness.RadioDrill
	secure     netip.AddrPort // the server's port for SIP over TLS
	phones     []*testPhone
	colleagues [][3]*testPhone // ordinary telephones to call, for each parallel worker; the third one never answers
	next       int             // counts telephones, for their addresses and numbers

	mu      sync.Mutex
	refused []string // each "make, step: request and answer"
	deaf    []string // each "make, step: telephone that isn't heard"
	failed  []string // steps that didn't complete
}

// testPhone is one telephone, which beeps and hears the beeps of others.
type testPhone struct {
	*telephones.Phone
	ear              *harness.Ear
	pitch            int // index of the pitch of its beeps
	number           string
	reportedRefusals int // how many of its refusals recordStep has seen

	mu           sync.Mutex
	partialFrame []int16 // samples that don't fill a frame yet
}

// listen takes sound of any length.
func (p *testPhone) listen(pcm []int16) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.partialFrame = append(p.partialFrame, pcm...)
	for ; len(p.partialFrame) >= codec.FrameSamples; p.partialFrame = p.partialFrame[codec.FrameSamples:] {
		p.ear.Take(p.partialFrame[:codec.FrameSamples], codec.PCMRate)
	}
}

const (
	callsAtOnce = 4
	hearingTime = 10 * time.Second // until both ends of a call have heard each other
	stepTime    = 30 * time.Second // for all steps of one call
	beepsHeard  = 3                // this many are enough
	shortRing   = 300 * time.Millisecond
)

func RunFirstContact(ctx context.Context, d *harness.Drill) error {
	c := &contactDrill{RadioDrill: harness.NewRadioDrill(d, harness.Local(31))}
	if err := harness.InTurnWith(ctx, d, c.open, c.registerAll, c.callAll, c.talkInGroup); err != nil {
		return err
	}
	c.judge(d)
	return nil
}

// open starts the server.
func (c *contactDrill) open(ctx context.Context, d *harness.Drill) error {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return err
	}
	c.secure = netip.AddrPortFrom(netip.IPv6Loopback(), uint16(ports[0]))
	if c.Server, c.Admin, err = d.StartServer(ctx, peer.ServerConfig{SecureSIP: c.secure.String()}); err != nil {
		return err
	}
	return harness.AddGroup(ctx, c.Admin, c.Command, "初次接触")
}

// registerAll adds an account for each make, and registers its telephone.
func (c *contactDrill) registerAll(ctx context.Context, d *harness.Drill) error {
	for range callsAtOnce {
		var colleagues [3]*testPhone
		for i, rings := range []time.Duration{shortRing, shortRing, time.Hour} {
			p, err := c.add(ctx, telephones.Profile{Name: "a colleague", Agent: "plain/1"}, 1+i, rings)
			if err != nil {
				return err
			}
			colleagues[i] = p
		}
		c.colleagues = append(c.colleagues, colleagues)
	}
	for i, profile := range telephones.All() {
		// The pitches below SignalPitch are those of talkers. Several makes may share one.
		p, err := c.add(ctx, profile, i%harness.SignalPitch, shortRing)
		if err != nil {
			return err
		}
		c.phones = append(c.phones, p)
	}
	d.Say("%d telephones have registered, and %d colleagues", len(c.phones), 3*len(c.colleagues))
	return nil
}

// add adds an account and registers a telephone with it.
func (c *contactDrill) add(ctx context.Context, profile telephones.Profile, pitch int, rings time.Duration) (*testPhone, error) {
	unit := harness.Local(uint16(500 + c.next))
	account, err := harness.AddPhone(ctx, c.Admin, profile.Name, unit)
	if err != nil {
		return nil, err
	}
	if err := harness.AddMember(ctx, c.Admin, c.Command, unit); err != nil {
		return nil, err
	}
	server, err := netip.ParseAddrPort(c.Server.SIP)
	if err != nil {
		return nil, err
	}
	p := &testPhone{ear: &harness.Ear{}, pitch: pitch, number: unit.String()}
	cfg := telephones.Config{
		Profile: profile, Server: server, TLS: peer.Pinned(c.Server.Trust), Local: load.Address(5000 + c.next),
		User: account.User, Password: account.Password,
		Hear: p.listen, Rings: rings,
	}
	if profile.Transport == "tls" {
		cfg.Server, cfg.Local = c.secure, c.secure.Addr()
	}
	c.next++
	if p.Phone, err = telephones.New(cfg); err != nil {
		return nil, err
	}
	c.Drill.AtEnd(p.Close)
	stepCtx, cancel := context.WithTimeout(ctx, stepTime)
	defer cancel()
	c.recordStep(p, "register", p.Register(stepCtx))
	return p, nil
}

// recordStep records the requests that the server has refused since the telephone's last step. It records
// err only if no such refusal explains it.
func (c *contactDrill) recordStep(p *testPhone, step string, err error) {
	refused, _ := p.Refused()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range refused[p.reportedRefusals:] {
		c.refused = append(c.refused, fmt.Sprintf("%s, %s: %s", p.Name(), step, r))
	}
	if err != nil && len(refused) == p.reportedRefusals {
		c.failed = append(c.failed, fmt.Sprintf("%s, %s: %v", p.Name(), step, err))
	}
	p.reportedRefusals = len(refused)
}

// judge reports the figures.
func (c *contactDrill) judge(d *harness.Drill) {
	requests := 0
	for _, p := range c.phones {
		_, n := p.Refused()
		requests += n
	}
	slices.Sort(c.refused)
	d.Figure("telephones", float64(len(c.phones)))
	d.Figure("requests", float64(requests))
	for _, f := range []struct {
		name string
		list []string
	}{{"refused", c.refused}, {"deaf", c.deaf}, {"unfinished", c.failed}} {
		d.Figure(f.name, float64(len(f.list)))
		d.Check(f.name, "0", fmt.Sprintf("%d: %s", len(f.list), harness.OrNone(f.list)), len(f.list) == 0)
	}
}
