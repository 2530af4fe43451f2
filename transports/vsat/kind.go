package vsat

import (
	"errors"
	"strings"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// Kind declares a node's satellite modem.
func Kind() kind.Kind {
	return kind.Kind{
		Key: "vsat", Noun: "satellite modem",
		Bearers:  kind.Names{Name: problem.Say("卫星 VSAT", "satellite VSAT")},
		Gateways: kind.Names{Name: problem.Say("卫星站", "satellite modem")},
		Traits:   map[string]kind.Traits{Name: {ListenFault: transports.FaultUnplugged}},
		Forms:    forms(),
		Settings: kind.Section(Settings{}, Settings.describe),
	}
}

func (s Settings) describe(n kind.Node) ([]kind.Device, error) {
	err := errors.Join(s.Check()...)
	if s.Listen == "" {
		return nil, err
	}
	d := kind.Device{Name: Name, Open: s.open, Announce: s.Addresses(), Modem: s.Listen, Codec2: true,
		Dials: func(address string) bool { return strings.HasPrefix(address, Scheme) }}
	if !n.OtherSites {
		d.Flaw = errors.New(`vsat.listen: other sites need nodes.listen too; write, for example, "[::]:7400" there`)
	}
	return []kind.Device{d}, err
}

func (s Settings) open(h kind.Host) (kind.Parts, error) {
	if !h.OtherSites {
		return kind.Parts{}, nil
	}
	c := s.Config
	c.Self, c.Certificate, c.Peers = h.Sites.Self, h.Sites.Certificate, h.Sites.Peers(Scheme)
	c.Admit, c.Failed, c.Log = h.Sites.Admit, h.Sites.Failed(Name), h.Log
	m := &modem{listen: s.Listen}
	m.Bearer = New(c, &m.socket)
	return kind.Parts{Bearer: m, Metrics: m.metrics(), Shown: []kind.Shown{{Name: Name, Suffix: " (modem)", State: m.state}}}, nil
}
