package shortwave

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// Kind declares shortwave radios with a data modem.
func Kind() kind.Kind {
	return kind.Kind{
		Key: "shortwave", Noun: "shortwave radio",
		Bearers:  kind.Names{bearerName: problem.Say("短波", "shortwave")},
		Gateways: kind.Names{bearerName: problem.Say("短波电台", "shortwave")},
		Traits:   map[string]kind.Traits{bearerName: {Wired: true}},
		Settings: kind.List(siteSettings.describe),
		Forms:    forms(),
		Terminal: kind.Section(fieldSettings{}, fieldSettings.describe),
	}
}

// siteSettings are a radio at a site.
type siteSettings struct {
	Settings `yaml:",inline"`
	Net      string            `yaml:"net"` // the radio net with which it shares its frequency, if any
	Stations []stationSettings `yaml:"stations"`
}

type stationSettings struct {
	Site fusion.Site   `yaml:"site"`
	Unit fusion.Number `yaml:"unit"` // a field terminal's unit, instead of Site
	Call string        `yaml:"call"` // call sign
}

func (s siteSettings) describe(n kind.Node) (kind.Device, error) {
	var stations []Station
	var errs []error
	for _, x := range s.Stations {
		if (x.Site == 0) == (x.Unit == 0) || x.Site == n.Site || x.Site > fusion.MaxSite {
			errs = append(errs, fmt.Errorf("station %s: another site, or a unit that is a field terminal", x.Call))
		}
		stations = append(stations, Station{Site: cmp.Or(x.Site, x.Unit.Terminal()), Call: x.Call})
	}
	if !n.OtherSites {
		errs = append(errs, kind.ErrNeedsNodePort)
	}
	d, err := s.device(stations, s.Net)
	return d, errors.Join(err, errors.Join(errs...))
}

// fieldSettings are the radio of a field terminal. Without a port there is none.
type fieldSettings struct {
	Settings `yaml:",inline"`
	Home     string                 `yaml:"home"`  // the home site's call sign
	Above    map[fusion.Site]string `yaml:"above"` // those of sites that may stand in for it
}

func (f fieldSettings) describe(n kind.Node) ([]kind.Device, error) {
	if f.Port == "" {
		return nil, nil
	}
	stations := []Station{{Site: n.Home, Call: f.Home}}
	for _, site := range slices.Sorted(maps.Keys(f.Above)) {
		stations = append(stations, Station{Site: site, Call: f.Above[site]})
	}
	d, err := f.device(stations, "")
	if err != nil {
		err = fmt.Errorf("shortwave: %w", err)
	}
	return []kind.Device{d}, err
}

func (s Settings) device(stations []Station, net string) (kind.Device, error) {
	d := kind.Device{Name: s.Name, Net: net, Turn: TurnMost, Codec2: true}
	for _, x := range stations {
		d.Neighbours = append(d.Neighbours, kind.Neighbour{Site: x.Site, Address: x.Call})
	}
	d.Open = func(h kind.Host) (kind.Parts, error) {
		c, err := s.Config(stations, fusion.Beijing())
		if err != nil {
			return kind.Parts{}, err
		}
		c.Log = h.Log
		if net != "" {
			c.Nets, c.Net = h.Radio.Nets, net
		}
		r := New(c)
		return kind.Parts{Gateways: []transports.Gateway{r}, Thin: r.Bearer()}, nil
	}
	_, err := s.Config(stations, fusion.Beijing())
	return d, err
}
