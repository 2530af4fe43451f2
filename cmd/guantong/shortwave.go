package main

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/shortwave"
)

// shortwaveConfig configures a shortwave radio with a data modem.
type shortwaveConfig struct {
	shortwave.Settings `yaml:",inline"`
	Net                string          `yaml:"net"` // the radio net with which it shares its frequency, if any
	Stations           []stationConfig `yaml:"stations"`
}

type stationConfig struct {
	Site fusion.Site   `yaml:"site"`
	Unit fusion.Number `yaml:"unit"` // a field terminal's unit, instead of Site
	Call string        `yaml:"call"` // call sign
}

func (c shortwaveConfig) radio() (shortwave.Config, error) {
	var stations []shortwave.Station
	for _, s := range c.Stations {
		stations = append(stations, shortwave.Station{Site: cmp.Or(s.Site, s.Unit.Terminal()), Call: s.Call})
	}
	return c.Config(stations, fusion.Beijing())
}

func (c config) checkShortwave() (errs []error) {
	for i, settings := range c.Shortwave {
		_, err := settings.radio()
		for _, s := range settings.Stations {
			// A station names either a unit or a valid site other than ours, but not both.
			if (s.Site == 0) == (s.Unit == 0) || s.Site == c.Site.Number || s.Site > fusion.MaxSite {
				err = errors.Join(err, fmt.Errorf("station %s: another site, or a unit that is a field terminal", s.Call))
			}
		}
		if settings.Name == "" {
			err = errors.Join(err, errors.New("it needs a name of its own"))
		}
		if c.Nodes.Listen == "" {
			err = errors.Join(err, errNeedsNodePort)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("shortwave[%d]: %w", i, err))
		}
	}
	return errs
}

// openShortwave creates this node's shortwave radios for data.
func (s *server) openShortwave(d radio.Deps) (list []transports.Gateway, err error) {
	for _, settings := range s.cfg.Shortwave {
		c, err := settings.radio()
		if err != nil {
			return nil, err
		}
		c.Log = s.log
		if settings.Net != "" {
			c.Nets, c.Net = d.Nets, settings.Net
		}
		r := shortwave.New(c)
		list = append(list, r)
		s.thinBearers = append(s.thinBearers, r.Bearer())
	}
	return list, nil
}
