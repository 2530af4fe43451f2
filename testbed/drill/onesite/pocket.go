package onesite

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// pocketDrill is the drill pocket: smartphones with the page /m, and the parties with whom they talk.
type pocketDrill struct {
	site        *site.Site
	admin       *peer.API
	group       fusion.Number
	phones      []*smartphone
	others      []*harness.Party // a radio, a console and a telephone
	accessMS    []float64        // from each press to the grant of the floor
	reconnectMS []float64
	unheard     int

	rounds, seconds int
}

// pocketPhones is how many smartphones there are. The first one is a Firefox, which starts slowly beside others.
const pocketPhones = 4

// RunPocket runs the scenario pocket.
func RunPocket(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	p := &pocketDrill{group: harness.Local(1)}
	fs.IntVar(&p.rounds, "rounds", 3, "of all talkers, and of a server's death")
	fs.IntVar(&p.seconds, "seconds", 600, "that the network is away")
	return func(ctx context.Context) error { return p.play(ctx, d) }
}

func (p *pocketDrill) play(ctx context.Context, d *harness.Drill) error {
	defer func() {
		for _, m := range p.phones {
			m.page.Close()
		}
		if p.site != nil {
			_ = p.site.Close() // the scenario is over
		}
	}()
	for _, part := range []func(context.Context, *harness.Drill) error{p.begin, p.enrol, p.idle, p.addOtherParties, p.talk,
		p.listen, p.loseServers, p.loseNetwork} {
		if err := part(ctx, d); err != nil {
			return err
		}
	}
	d.AtMost("access_ms_p95", hearing.Percentile(p.accessMS, 95), 80)
	d.Figure("access_ms_p50", hearing.Percentile(p.accessMS, 50))
	d.AtMost("back_ms_p95", hearing.Percentile(p.reconnectMS, 95), 2000)
	d.Figure("back_ms_p50", hearing.Percentile(p.reconnectMS, 50))
	d.AtMost("unheard", float64(p.unheard), 0)
	return nil
}

// Each party "speaks" in beeps of its own pitch. The smartphones have the pitches 0 to 3.
const pocketConsolePitch, pocketTelephonePitch, pocketRadioPitch = 4, 5, 6

// begin starts a site of three nodes. The first one has the radio.
func (p *pocketDrill) begin(ctx context.Context, d *harness.Drill) error {
	c := harness.SiteConfig()
	if !c.Apart { // the nodes have no network namespaces of their own
		return errors.New("the network can only be cut as root")
	}
	radio, err := harness.NewAnalogueRadio(d.Life, d.Dir, pocketRadioPitch)
	if err != nil {
		return err
	}
	key, err := rigctldAddress(radio) // where the node keys the radio's transmitter
	if err != nil {
		return err
	}
	c.Nodes, c.Disk = 3, 0
	c.First = fmt.Sprintf("analogue:\n  - {name: analogue, groups: [%d], record: [\"file:%s\"], play: [\"file:%s\"], key: \"rig:%s\", squelch: level, lead: 100ms}\n",
		p.group, radio.From, radio.To, key)
	p.others = append(p.others, radio.Party)
	if p.site, err = d.StartSite(ctx, c); err != nil {
		return err
	}
	p.admin = p.site.Nodes[0].Admin()
	return forward(d.Life, key, radio.Rigctld)
}

// enrol opens the link of one invitation on every smartphone. They begin at the second node.
func (p *pocketDrill) enrol(ctx context.Context, d *harness.Drill) error {
	var invited wire.PhoneInvitation
	request := wire.PhoneInvitationRequest{Groups: []fusion.Number{p.group}, Team: "救援一队", Uses: pocketPhones}
	if err := p.admin.Call(ctx, http.MethodPost, "/phones/invitations", request, &invited); err != nil {
		return err
	}
	home := p.site.Nodes[1]
	for n := range pocketPhones {
		m, err := newSmartphone(d, n, home.Server)
		if err != nil {
			return err
		}
		p.phones = append(p.phones, m)
		if err := m.enrol(ctx, "https://"+home.HTTP+"/m#"+invited.Code); err != nil {
			d.Screenshot(m.name, m.page)
			return fmt.Errorf("%s enrols: %w", m.name, err)
		}
		d.Say("%s is enrolled and connected", m.name)
	}
	return nil
}

// addOtherParties adds those with whom the smartphones talk, at the node that doesn't die.
func (p *pocketDrill) addOtherParties(ctx context.Context, _ *harness.Drill) error {
	s := p.site.Nodes[0].Server
	account, err := harness.AddUser(ctx, s, p.admin, "officer", harness.Local(301), fusion.Dispatcher)
	if err != nil {
		return err
	}
	console := &harness.Party{Name: "console", Pitch: pocketConsolePitch, Ear: &harness.Ear{}}
	desk, err := harness.NewDesk(ctx, s, account, p.group, console.Ear, nil)
	if err != nil {
		return err
	}
	console.Say = desk.Say(console.Pitch)
	account, err = harness.AddPhone(ctx, p.admin, "brigade", harness.Local(401))
	if err != nil {
		return err
	}
	telephone, err := harness.NewPhoneParty(ctx, s, account, p.group, pocketTelephonePitch)
	p.others = append(p.others, console, telephone)
	return err
}

// talk has everybody talk in turns, while all others listen.
func (p *pocketDrill) talk(ctx context.Context, d *harness.Drill) error {
	for range p.rounds {
		for _, m := range p.phones {
			if err := p.prioritise(m); err != nil {
				return err
			}
			since := peer.Monotonic()
			began := time.Now()
			ms, err := m.talk(ctx)
			if err != nil {
				return fmt.Errorf("%s talks: %w", m.name, err)
			}
			d.Say("%s may talk after %.0f ms", m.name, ms)
			p.accessMS = append(p.accessMS, ms)
			if err := p.countUnheard(ctx, d, m.name, m.pitch, began, since); err != nil {
				return err
			}
		}
		if err := p.prioritise(p.phones...); err != nil {
			return err
		}
		for _, o := range p.others {
			since := peer.Monotonic()
			began := time.Now()
			if err := o.Say(ctx, harness.BeepsSaid, false); err != nil {
				return fmt.Errorf("%s talks: %w", o.Name, err)
			}
			if err := p.countUnheard(ctx, d, o.Name, o.Pitch, began, since); err != nil {
				return err
			}
		}
	}
	return nil
}

// prioritise lowers the CPU priority of all smartphones but the given ones. Real phones have processors of
// their own, so a talker doesn't wait while its listeners draw their screens.
func (p *pocketDrill) prioritise(first ...*smartphone) error {
	for _, m := range p.phones {
		nice := 19
		if slices.Contains(first, m) {
			nice = 0
		}
		if err := m.page.Renice(nice); err != nil {
			return err
		}
	}
	return nil
}

// minBeeps is how much of a talker everybody must hear.
const minBeeps = harness.BeepsSaid - 2

// countUnheard notes everybody who hasn't heard the talker. began and since are both the start of the
// talk: the pages need it in ms of the monotonic clock.
func (p *pocketDrill) countUnheard(ctx context.Context, d *harness.Drill, name string, pitch int, began time.Time,
	since float64) error {
	if err := harness.Pause(ctx, 1500*time.Millisecond); err != nil {
		return err
	}
	var deaf []string
	for _, m := range p.phones {
		if m.pitch == pitch {
			continue
		}
		n, err := m.hears(ctx, pitch, since)
		if err != nil {
			return err
		}
		if n < minBeeps {
			deaf = append(deaf, fmt.Sprintf("%s (%d)", m.name, n))
		}
	}
	for _, o := range p.others {
		if n, _ := o.Ear.Count(pitch, began); o.Pitch != pitch && n < minBeeps {
			deaf = append(deaf, fmt.Sprintf("%s (%d)", o.Name, n))
		}
	}
	p.unheard += len(deaf)
	if len(deaf) > 0 {
		d.Say("%s was not heard by %s", name, strings.Join(deaf, ", "))
	}
	return nil
}
