package adapter

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
	"github.com/guantong-net/guantong/transports/kind"
)

const kindName = "adapter"

// Kind declares adapters. Each one's links have its own name, since two adapters don't fail together.
func Kind() kind.Kind {
	return kind.Kind{Key: "adapters", Noun: "adapter",
		Settings: kind.List(describe), Terminal: kind.List(describeAtTerminal),
		Forms:  forms(),
		Shared: func(h kind.Host) any { return newHolders(h) },
		Gateways: kind.Names{kindName: problem.Say("外接适配程序", "Adapter"),
			remoteKind: problem.Say("远程适配程序", "Remote adapter")},
		Traits:   map[string]kind.Traits{remoteKind: {AnyNode: true}},
		Handsets: kind.Names{kindName: problem.Say("手持机", "handset")}}
}

func describe(s Settings, n kind.Node) (kind.Device, error) {
	d, err := kind.Device{Name: s.Name, Open: s.open, Codec2: s.has(protocol.Packets)}, s.check(n.Site)
	for _, p := range s.Peers {
		d.Neighbours = append(d.Neighbours, kind.Neighbour{Site: p.site(), Address: p.Address})
	}
	if len(s.Peers) > 0 && !n.OtherSites {
		err = errors.Join(err, kind.ErrNeedsNodePort)
	}
	if s.has(protocol.Handsets) {
		d.Texts, d.Handsets = true, s.people()
	}
	if s.has(protocol.Radio) {
		d.Net = s.net()
	}
	return d, err
}

// terminalSettings are an adapter at a field terminal, where it carries packets to the home site.
type terminalSettings struct {
	Name      string   `yaml:"name"`
	Command   []string `yaml:"command"`
	Directory string   `yaml:"directory"`
	Home      string   `yaml:"home"` // that site's address

	Above map[fusion.Site]string `yaml:"above"` // those of sites that may stand in for it

	Unencrypted bool `yaml:"unencrypted"`
}

func describeAtTerminal(t terminalSettings, n kind.Node) (kind.Device, error) {
	if t.Home == "" {
		return kind.Device{Name: t.Name}, errors.New("home: the home site's address in the adapter's network")
	}
	peers := []Peer{{Site: n.Home, Address: t.Home}}
	for _, site := range slices.Sorted(maps.Keys(t.Above)) {
		peers = append(peers, Peer{Site: site, Address: t.Above[site]})
	}
	return describe(Settings{Name: t.Name, Role: protocol.Packets, Command: t.Command, Directory: t.Directory, Peers: peers,
		Unencrypted: t.Unencrypted}, n)
}

// people takes the address book's bare numbers only for a radio system. In another network they are strangers'.
func (s Settings) people() handset.Config {
	c := s.Handsets
	c.Name, c.By, c.Via, c.ListedOnly = s.Name, s.Name, kindName, true
	if c.Systems, c.Roams = []string{s.Name}, s.TokenFile != ""; s.has(protocol.Radio) {
		c.Systems, c.Via = append(c.Systems, owners.AnyRadio), "radio"
	}
	return c
}

func (s Settings) open(h kind.Host) (parts kind.Parts, err error) {
	a, people := newAdapter(s, h.Log), s.people().Owners(h.Owners)
	parts.Gateways = []transports.Gateway{a}
	var commands *commands
	if s.has(protocol.Radio) || s.has(protocol.Handsets) {
		commands = a.addCommands(h.Fleet, people)
	}
	if s.has(protocol.Radio) {
		if parts.InCall, err = a.openRadio(h, people); err != nil {
			return kind.Parts{}, err
		}
	}
	if s.has(protocol.Handsets) {
		role, behind := a.addHandsets(people, commands), s.people()
		behind.MayBeLost = commands.mayBeLost
		parts.Texter, parts.Desk = role, h.Desk(behind, role.texter)
		role.desk = parts.Desk
	}
	if s.has(protocol.Packets) {
		parts.Thin = a.addPackets()
	}
	if s.TokenFile != "" {
		parts.Handler, err = a.takeConnections(h.Shared.(*holders))
	}
	return parts, err
}

func (a *Adapter) openRadio(h kind.Host, people owners.System) (inCall func() bool, _ error) {
	var wait time.Duration
	if turn := h.Turn(a.settings.net()); turn > 0 {
		wait = turn + 10*time.Second // speech waits for a data modem on the same frequency
	}
	role, err := a.addRadio(h.Radio, wait, people, func(ctx context.Context, alert state.Alert) error {
		return escalation.RaiseAndWait(ctx, h.Record, h.Raise, alert)
	})
	if err != nil {
		return nil, err
	}
	role.calls.board = h.Calls
	role.isMember = func(unit, group fusion.Number) bool {
		_, err := state.Look(h.Record, func(v *state.View) (state.Member, error) { return v.Member(group, unit) })
		return err == nil
	}
	return role.inCall, nil
}
