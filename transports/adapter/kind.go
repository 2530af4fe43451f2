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
		Gateways: kind.Names{kindName: problem.Say("外接适配程序", "Adapter")},
		Handsets: kind.Names{kindName: problem.Say("手持机", "handset")}}
}

func describe(s Settings, n kind.Node) (kind.Device, error) {
	d, err := kind.Device{Name: s.Name, Open: s.open, Codec2: s.Role == protocol.Packets}, s.check(n.Site)
	for _, p := range s.Peers {
		d.Neighbours = append(d.Neighbours, kind.Neighbour{Site: p.site(), Address: p.Address})
	}
	if len(s.Peers) > 0 && !n.OtherSites {
		err = errors.Join(err, kind.ErrNeedsNodePort)
	}
	if s.Role == protocol.Handsets {
		d.Texts, d.Handsets = true, s.people()
	}
	if s.Role == protocol.Radio {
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

func (s Settings) people() handset.Config {
	c := s.Handsets
	c.Name, c.By, c.Via, c.ListedOnly = s.Name, s.Name, kindName, true
	return c
}

func (s Settings) open(h kind.Host) (kind.Parts, error) {
	switch s.Role {
	case protocol.Packets:
		a, bearer := newPackets(s, h.Log)
		return kind.Parts{Gateways: []transports.Gateway{a}, Thin: bearer}, nil
	case protocol.Handsets:
		a, role := newHandsets(s, h.Log)
		desk := h.Desk(s.people(), role.texter)
		role.desk = desk
		return kind.Parts{Gateways: []transports.Gateway{a}, Texter: role, Desk: desk}, nil
	}
	c := s.channel()
	if turn := h.Turn(s.net()); turn > 0 {
		c.Wait = turn + 10*time.Second // speech waits for a data modem on the same frequency
	}
	a, err := newRadio(s, c, h.Radio, func(ctx context.Context, alert state.Alert) error {
		return escalation.RaiseAndWait(ctx, h.Record, h.Raise, alert)
	})
	if err != nil {
		return kind.Parts{}, err
	}
	inCall := func() bool { return a.State().Channels[0].InCall() }
	return kind.Parts{Gateways: []transports.Gateway{a}, InCall: inCall}, nil
}
