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
	secure netip.AddrPort // the server's port for SIP over TLS
	phones []*contact
	aides  [][3]*contact // ordinary telephones to call, for each parallel worker; the third one never answers
	next   int           // counts telephones, for their addresses and numbers

	mu      sync.Mutex
	refused []string // each "make, step: request and answer"
	deaf    []string // each "make, step: telephone that isn't heard"
	failed  []string // steps that didn't complete
}

// contact is one telephone with its ear and its voice.
type contact struct {
	*telephones.Phone
	ear    *harness.Ear
	voice  int // pitch of its beeps
	number string
	seen   int // refusals that were already reported

	listening sync.Mutex
	rest      []int16 // samples that don't fill a frame yet
}

// listen takes sound of any length.
func (p *contact) listen(pcm []int16) {
	p.listening.Lock()
	defer p.listening.Unlock()
	p.rest = append(p.rest, pcm...)
	for ; len(p.rest) >= codec.FrameSamples; p.rest = p.rest[codec.FrameSamples:] {
		p.ear.Take(p.rest[:codec.FrameSamples], codec.PCMRate)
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
	if err := harness.InTurnWith(ctx, d, c.open, c.plugIn, c.callAll, c.meet); err != nil {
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

// plugIn adds an account for each make, and registers its telephone.
func (c *contactDrill) plugIn(ctx context.Context, d *harness.Drill) error {
	for range callsAtOnce {
		var aides [3]*contact
		for i, rings := range []time.Duration{shortRing, shortRing, time.Hour} {
			p, err := c.add(ctx, telephones.Profile{Name: "a colleague", Agent: "plain/1"}, 1+i, rings)
			if err != nil {
				return err
			}
			aides[i] = p
		}
		c.aides = append(c.aides, aides)
	}
	for i, profile := range telephones.All() {
		p, err := c.add(ctx, profile, i%harness.SignalPitch, shortRing)
		if err != nil {
			return err
		}
		c.phones = append(c.phones, p)
	}
	d.Say("%d telephones have registered, and %d colleagues", len(c.phones), 3*len(c.aides))
	return nil
}

// add adds an account and registers a telephone with it.
func (c *contactDrill) add(ctx context.Context, profile telephones.Profile, voice int, rings time.Duration) (*contact, error) {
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
	p := &contact{ear: &harness.Ear{}, voice: voice, number: unit.String()}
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
	limited, cancel := context.WithTimeout(ctx, stepTime)
	defer cancel()
	c.did(p, "register", p.Register(limited))
	return p, nil
}

// did records the result of a step.
func (c *contactDrill) did(p *contact, step string, err error) {
	refused, _ := p.Refused()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range refused[p.seen:] {
		c.refused = append(c.refused, fmt.Sprintf("%s, %s: %s", p.Name(), step, r))
	}
	if err != nil && len(refused) == p.seen {
		c.failed = append(c.failed, fmt.Sprintf("%s, %s: %v", p.Name(), step, err))
	}
	p.seen = len(refused)
}

// judge reports the figures.
func (c *contactDrill) judge(d *harness.Drill) {
	asked := 0
	for _, p := range c.phones {
		_, n := p.Refused()
		asked += n
	}
	slices.Sort(c.refused)
	d.Figure("telephones", float64(len(c.phones)))
	d.Figure("requests", float64(asked))
	for _, f := range []struct {
		name string
		list []string
	}{{"refused", c.refused}, {"deaf", c.deaf}, {"unfinished", c.failed}} {
		d.Figure(f.name, float64(len(f.list)))
		d.Check(f.name, "0", fmt.Sprintf("%d: %s", len(f.list), harness.OrNone(f.list)), len(f.list) == 0)
	}
}
