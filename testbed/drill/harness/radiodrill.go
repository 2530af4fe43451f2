package harness

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fake/pty"
	"github.com/guantong-net/guantong/testbed/fake/trunked"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// RadioDrill is a server with four radio systems, and the people who use it. Each radio system has its own
// group; the command post and a telephone share another one.
type RadioDrill struct {
	Drill   *Drill
	Server  *peer.Server
	Admin   *peer.API
	Command fusion.Number   // the command post's group
	groups  []fusion.Number // one for each radio system, in the radios' order
	Post    *DeskParty      // the chief's console
	Deputy  *DeskParty
	All     []*Party                   // chief, deputy, telephone, then the radios
	Faults  map[string]func() []string // by simulated device: the faults that it has noticed

	Config  peer.ServerConfig          // what the server has besides the radios
	Texting bool                       // the DMR radios get the groups' messages too
	Trunked map[string]*trunked.Radios // the DMR radios, by the names of their gateways
}

// The DMR accounts: the repeater named yantan logs in at our server, and our server logs in at the master.
const (
	yantanID, yantanSecret = 4600101, "yantan-secret"
	masterID, masterSecret = 4600202, "master-secret"
)

// Each party beeps at a pitch of its own, so that listeners can tell whom they hear. These are the indexes.
const (
	chiefPitch = iota
	_          // the deputy's
	telephonePitch
	repeaterPitch
	masterPitch
	modemPitch
	analoguePitch
)

// NewRadioDrill prepares a group for each radio system. The command post's group is given.
func NewRadioDrill(d *Drill, command fusion.Number) *RadioDrill {
	return &RadioDrill{Drill: d, Command: command, groups: []fusion.Number{Local(11), Local(12), Local(13), Local(14)},
		Faults: make(map[string]func() []string)}
}

// Start starts the server with its gateways. The returned function starts the radios that log in there.
func (b *RadioDrill) Start(ctx context.Context, d *Drill) (startRadios func(context.Context) ([]*Party, error), err error) {
	dir := filepath.Join(d.Dir, "radios")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	config, startRadios, err := b.startSystems(d, dir, &trunked.Codebook{})
	if err != nil {
		return nil, err
	}
	b.Config.More += config
	if b.Server, b.Admin, err = d.StartServer(ctx, b.Config); err != nil {
		return nil, err
	}
	for i, g := range b.groups {
		if err := AddGroup(ctx, b.Admin, g, fmt.Sprintf("救援%d队", i+1)); err != nil {
			return nil, err
		}
	}
	return startRadios, nil
}

// Join starts the radios and waits until all gateways are up.
func (b *RadioDrill) Join(ctx context.Context, d *Drill, startRadios func(context.Context) ([]*Party, error)) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	more, err := startRadios(ctx)
	b.All = append(b.All, more...)
	if err != nil {
		return err
	}
	return b.awaitGateways(ctx, d)
}

// People connects the command post's consoles and telephone.
func (b *RadioDrill) People(ctx context.Context) error {
	desks := []**DeskParty{&b.Post, &b.Deputy}
	for i, name := range []string{"chief", "deputy"} {
		a, err := AddUser(ctx, b.Server, b.Admin, name, Local(uint16(101+i)), fusion.Dispatcher)
		if err != nil {
			return err
		}
		p := &Party{Name: name, Pitch: i, Ear: &Ear{}}
		if *desks[i], err = NewDesk(ctx, b.Server, a, b.Command, p.Ear, nil); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		p.Say = (*desks[i]).Say(i)
		b.All = append(b.All, p)
	}
	phone, err := NewPhoneParty(ctx, b.Server, b.Server.Phones[0], b.Command, telephonePitch)
	if err != nil {
		return fmt.Errorf("telephone: %w", err)
	}
	b.All = append(b.All, phone)
	return nil
}

// startSystems starts the systems that the server connects to, and returns its configuration for them. The
// returned function must run once the server is up, since a repeater logs in there. book stands in for DMR's
// speech codec.
func (b *RadioDrill) startSystems(d *Drill, dir string, book *trunked.Codebook) (config string,
	startRadios func(context.Context) ([]*Party, error), err error) {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return "", nil, err
	}
	listenAddress := fmt.Sprintf("127.0.0.1:%d", ports[0])
	if err := errors.Join(os.WriteFile(dir+"/yantan", []byte(yantanSecret), 0o600), os.WriteFile(dir+"/master", []byte(masterSecret), 0o600)); err != nil {
		return "", nil, err
	}
	master, err := trunked.StartMaster(masterID, masterSecret)
	if err != nil {
		return "", nil, err
	}
	d.AtEnd(master.Close)
	port, err := pty.New(filepath.Join(dir, "modem"))
	if err != nil {
		return "", nil, err
	}
	modem := trunked.NewModem(trunked.ModemConfig{Protocol: 1, Version: "MMDVM 20210617 14.7456MHz ADF7021"})
	go func() { _ = modem.Serve(port) }() // ends when the port is closed
	d.AtEnd(func() { _ = port.Close() })
	analogue, err := NewAnalogueRadio(d.Life, dir, analoguePitch)
	if err != nil {
		return "", nil, err
	}
	d.AtEnd(analogue.Process.Kill, d.cancelLife)
	vocoders, err := b.startVocoders(d, book)
	if err != nil {
		return "", nil, err
	}
	// slot returns the YAML that connects our group g to the radios' DMR group 1001.
	slot := func(g fusion.Number) string {
		if b.Texting {
			return fmt.Sprintf("[{slot: 1, unit: %d, groups: [{group: %d, radios: 1001}]}], texts: standard",
				Local(870), g)
		}
		return fmt.Sprintf("[{slot: 1, emergency: true, groups: [{group: %d, radios: 1001}]}]", g)
	}
	config = fmt.Sprintf(`dmr:
  listen: %q
  systems:
    - {name: yantan, by: repeater, id: %d, password_file: %q, colour: 1, slots: %s}
    - {name: county, by: master, id: %d, address: %q, password_file: %q, colour: 1, slots: %s}
    - {name: modem, by: modem, address: %q, colour: 1, radio: 9999, slots: %s, modem: {duplex: true, receives: 366512500, transmits: 356512500}}
  vocoders:%s
analogue:
  - {name: analogue, groups: [%d], record: ["file:%s"], play: ["file:%s"], key: "rig:%s", squelch: level, lead: 100ms}
`, listenAddress,
		yantanID, dir+"/yantan", slot(b.groups[0]),
		masterID, master.Addr(), dir+"/master", slot(b.groups[1]),
		port.Name, slot(b.groups[2]),
		strings.Join(vocoders, ""),
		b.groups[3], analogue.From, analogue.To, analogue.Rigctld)
	return config, func(ctx context.Context) ([]*Party, error) {
		repeater, err := trunked.StartRepeater(ctx, trunked.RepeaterConfig{Master: listenAddress, ID: yantanID, Password: yantanSecret})
		if err != nil {
			return nil, err
		}
		d.AtEnd(repeater.Close)
		b.Faults["repeater"], b.Faults["master"], b.Faults["modem"] = repeater.Faults, master.Faults, modem.Faults
		b.Trunked = map[string]*trunked.Radios{"yantan": repeater.Radios, "county": master.Radios,
			"modem": modem.Radios}
		call := func(radio uint32) dmr.Call { return dmr.Call{Source: radio, Destination: 1001} }
		modemParty := newTrunkedParty(d.Life, "MMDVM modem", modemPitch, book, modem.Radios, call(13001),
			func(_ context.Context, s trunked.Speech) error { return modem.Talk(s) })
		modemParty.Sent = true // it hears itself retransmitted
		return []*Party{
			newTrunkedParty(d.Life, "DMR repeater", repeaterPitch, book, repeater.Radios, call(11001), repeater.Talk),
			newTrunkedParty(d.Life, "DMR master", masterPitch, book, master.Radios, call(12001), master.Talk),
			modemParty,
			analogue.Party,
		}, nil
	}, nil
}

// awaitGateways waits until all gateways are up.
func (b *RadioDrill) awaitGateways(ctx context.Context, d *Drill) error {
	var list []wire.GatewayState
	if err := Poll(ctx, 100*time.Millisecond, func() (bool, error) {
		now, err := FirstPage[wire.GatewayState](ctx, b.Admin, "/gateways")
		if err == nil {
			list = now
		}
		return len(list) > 0 && !slices.ContainsFunc(list, func(g wire.GatewayState) bool { return !g.Up }), err
	}); err != nil {
		return fmt.Errorf("not all gateways are up: %+v: %w", list, err)
	}
	d.Say("%d gateways are up", len(list))
	return nil
}

// Patched patches all groups together, and measures the time until every system hears the command post.
func (b *RadioDrill) Patched(ctx context.Context, d *Drill) error {
	began := time.Now()
	body := map[string]any{"name": "联合搜救", "groups": append([]fusion.Number{b.Command}, b.groups...)}
	if err := b.Admin.Call(ctx, http.MethodPost, "/patches", body, nil); err != nil {
		return err
	}
	last := time.Duration(-1) // when the last party first heard the beeps; negative while one hasn't
	for last < 0 && time.Since(began) < 30*time.Second {
		since := time.Now()
		const beeps, emergency = 3, false
		chief := b.All[0]
		if err := errors.Join(chief.Say(ctx, beeps, emergency), Pause(ctx, time.Second)); err != nil {
			return err
		}
		last = 0
		for _, p := range b.All[1:] {
			n, first := p.Ear.Count(chiefPitch, since)
			if n == 0 {
				last = -1
				break
			}
			last = max(last, first.Sub(began))
		}
	}
	if last < 0 {
		last = time.Minute // never heard: this fails the check
	}
	d.AtMost("patch_s", last.Seconds(), 15)
	return nil
}

// CountyCard is the number of the Beidou card in the county's terminal.
const CountyCard = 4216930

// startVocoders starts two vocoders, and returns their lines of the configuration.
func (b *RadioDrill) startVocoders(d *Drill, book *trunked.Codebook) ([]string, error) {
	var vocoders []string
	for range 2 {
		v, err := trunked.StartVocoder(book)
		if err != nil {
			return nil, err
		}
		d.AtEnd(v.Close)
		b.Faults["vocoder "+v.Addr()] = v.Faults
		vocoders = append(vocoders, fmt.Sprintf("\n    - {name: %q, address: %q}", v.Addr(), "udp://"+v.Addr()))
	}
	return vocoders, nil
}
