package beidou

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
	"github.com/guantong-net/guantong/transports/serial"
)

// Name is the name of its links, and the kind of its gateways.
const Name = "beidou"

// Kind declares Beidou terminals.
func Kind() kind.Kind {
	return kind.Kind{
		Key: "beidou", Noun: "Beidou terminal",
		Bearers:  kind.Names{Name: problem.Say("北斗", "Beidou")},
		Gateways: kind.Names{Name: problem.Say("北斗终端", "Beidou terminal")},
		Traits:   map[string]kind.Traits{Name: {Wired: true}},
		Handsets: kind.Names{Name: problem.Say("北斗", "Beidou")},
		Settings: kind.Section(nil, describeAll),
		Forms:    forms(),
		Terminal: kind.Section(fieldSettings{}, fieldSettings.describe),
		Shared: func(h kind.Host) any {
			return NewCards(filepath.Join(h.Data, "beidou-cards.json"), BootTime, time.Now)
		},
	}
}

func describeAll(list []Settings, n kind.Node) ([]kind.Device, error) {
	cards := make(map[Number]fusion.Site)
	return kind.Each(list, n, func(s Settings, n kind.Node) (kind.Device, error) {
		s.Handsets.Name, s.Handsets.By, s.Handsets.Via = s.Name, "北斗", Name
		if s.Handsets.Systems = []string{s.Name}; s.Name == list[0].Name { // a second terminal would send all again
			s.Handsets.Systems = append(s.Handsets.Systems, state.BeidouSystem)
		}
		var announce []string
		if s.Card != 0 {
			s, announce = s.withRelatives(n.Relatives, list), []string{scheme + s.Card.String()}
		}
		d := kind.Device{Name: s.Name, Settings: s, Open: s.open, Texts: true, Handsets: s.Handsets, Codec2: true,
			TellsTime: true, Announce: announce, LearnsPeers: s.Card != 0}
		for _, p := range s.Peers {
			d.Neighbours = append(d.Neighbours, kind.Neighbour{Site: p.site(), Address: p.Card.String()})
		}
		err := errors.Join(s.Device.Config().Check(), s.Check(n.Site, cards))
		if (len(s.Peers) > 0 || s.Card != 0) && !n.OtherSites {
			err = errors.Join(err, kind.ErrNeedsNodePort)
		}
		return d, err
	})
}

func (s Settings) open(h kind.Host) (kind.Parts, error) {
	var t *Terminal // set below: the terminal and its handsets refer to each other
	desk := h.Desk(s.Handsets, func() handset.Texter { return t.Texter(owners.System{}) })
	c := s.Config()
	c.Cards, c.Time, c.Log = h.Shared.(*Cards), h.Time, h.Log
	c.IsHandset = func(card Number) bool { return desk.People().Unit(card.String()) != 0 } // also by the address book
	names := s.Handsets.Systems
	roll := h.Fleet.NewRoll(fleet.System{Name: s.Name, Owners: desk.People(), Prefix: names[len(names)-1]})
	heard := func(card Number) string {
		roll.Heard(card.String())
		return card.String()
	}
	// The terminal stores no texts, so Later queues each one until the record has it.
	c.Words = func(from Number, text string) { desk.Later(heard(from), text) }
	c.Located = func(r Report, at time.Time) { desk.Located(heard(r.Card), r.Lat, r.Lon, r.Accuracy, at) }
	c.Help = func(from Number, text string, lat, lon *float64) { desk.CallForHelp(heard(from), text, lat, lon) }
	t = New(c)
	parts := kind.Parts{Gateways: []transports.Gateway{t}, Texter: t.Texter(desk.People()), Desk: desk,
		Jobs: []func(context.Context){roll.Run}}
	if len(c.Peers) > 0 {
		parts.Thin = t.Bearer()
	}
	return parts, nil
}

// fieldSettings are the section "beidou" of a field terminal. Without a port there is none.
type fieldSettings struct {
	Port      string                 `yaml:"port"`
	Baud      int                    `yaml:"baud"`
	Home      Number                 `yaml:"home"`  // the home site's card
	Above     map[fusion.Site]Number `yaml:"above"` // the cards of sites that may stand in for it
	Bits      int                    `yaml:"bits"`
	Frequency int                    `yaml:"frequency"`

	PayloadLast bool `yaml:"payload_last"`
	Unencrypted bool `yaml:"unencrypted"`
}

func (f fieldSettings) describe(n kind.Node) (_ []kind.Device, err error) {
	if f.Port == "" {
		return nil, nil
	}
	s := Settings{Device: serial.Device{Name: Name, Port: f.Port, Baud: f.Baud}, Bits: f.Bits, Frequency: f.Frequency,
		PayloadLast: f.PayloadLast, Unencrypted: f.Unencrypted, Peers: []peerSettings{{Site: n.Home, Card: f.Home}}}
	var above []kind.Neighbour
	for _, site := range slices.Sorted(maps.Keys(f.Above)) {
		s.Peers = append(s.Peers, peerSettings{Site: site, Card: f.Above[site]})
		above = append(above, kind.Neighbour{Site: site, Address: f.Above[site].String()})
	}
	if portErr := s.Device.Config().Check(); portErr != nil {
		err = fmt.Errorf("beidou.port: %w", portErr)
	}
	if s.Check(0, make(map[Number]fusion.Site)) != nil {
		err = errors.Join(err, errors.New("beidou: home is the card at the home site, above has other cards, bits up to 14000, frequency 1 to 5"))
	}
	return []kind.Device{{Name: Name, Neighbours: above, Open: func(h kind.Host) (kind.Parts, error) {
		c := s.Config()
		c.Cards, c.Log = h.Shared.(*Cards), h.Log
		t := New(c)
		return kind.Parts{Gateways: []transports.Gateway{t}, Thin: t.Bearer()}, nil
	}}}, err
}
