package adapter

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// Settings are an adapter in the configuration file.
type Settings struct {
	Name      string        `yaml:"name"`
	Role      protocol.Role `yaml:"role"`
	Command   []string      `yaml:"command"`
	Directory string        `yaml:"directory"` // where the program runs; empty: /

	// For packets.
	Peers       []Peer `yaml:"peers"`
	Unencrypted bool   `yaml:"unencrypted"` // the station's licence forbids encryption

	// Handsets are also a radio channel's radios, and their Unit is then the channel's own.
	Handsets handset.Config `yaml:",inline"`

	// For a radio channel: see radio.Config.
	Groups []fusion.Number `yaml:"groups"` // the most important first
	Net    string          `yaml:"net"`    // empty: Name
	Lead   time.Duration   `yaml:"lead"`
	Tail   time.Duration   `yaml:"tail"`
	Duplex bool            `yaml:"duplex"`
}

// Peer is another site or a field terminal, with its address in the adapter's network.
type Peer struct {
	Site    fusion.Site   `yaml:"site"`
	Unit    fusion.Number `yaml:"unit"`
	Address string        `yaml:"address"`
}

func (p Peer) site() fusion.Site { return cmp.Or(p.Site, p.Unit.Terminal()) }

const (
	maxName     = 32 // octets
	maxPeers    = 1000
	maxHandsets = 10_000
	maxLead     = 2 * time.Second
)

// check reports the settings that can't work at a site.
func (s Settings) check(here fusion.Site) error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if s.Name == "" || len(s.Name) > maxName {
		bad("name: 1 to %d octets", maxName)
	}
	if len(s.Command) == 0 || s.Command[0] == "" {
		bad("command: a program and its arguments")
	} else if strings.Contains(s.Command[0], "/") && !filepath.IsAbs(s.Command[0]) && s.Directory == "" {
		bad("command: %q: give the program's whole path, or a directory", s.Command[0])
	}
	if s.Directory != "" && !filepath.IsAbs(s.Directory) {
		bad("directory: %q: give the whole path", s.Directory)
	}
	if len(s.Peers) > maxPeers || len(s.Handsets.People) > maxHandsets {
		bad("at most %d peers and %d handsets", maxPeers, maxHandsets)
	}
	return errors.Join(append(errs, s.checkRole(here), s.Handsets.Check())...)
}

func (s Settings) checkRole(here fusion.Site) error {
	hasChannel := len(s.Groups) > 0 || s.Net != "" || s.Lead != 0 || s.Tail != 0 || s.Duplex
	hasPeople := len(s.Handsets.People) > 0 || s.Handsets.Unit != 0
	switch {
	case !s.Role.Valid():
		return fmt.Errorf("role: %q: packets, handsets or radio", s.Role)
	case s.Role != protocol.Packets && (len(s.Peers) > 0 || s.Unencrypted), s.Role != protocol.Radio && hasChannel,
		s.Role != protocol.Handsets && s.Handsets.Inbox != 0, s.Role == protocol.Packets && hasPeople:
		return fmt.Errorf("it has settings of another role than %s: each role needs an adapter of its own", s.Role)
	case s.Role == protocol.Packets:
		return s.checkPeers(here)
	case min(s.Lead, s.Tail) < 0 || max(s.Lead, s.Tail) > maxLead:
		return fmt.Errorf("lead and tail are 0s to %v", maxLead)
	case s.Role == protocol.Radio:
		return s.channel().Check()
	}
	return nil
}

func (s Settings) checkPeers(here fusion.Site) (err error) {
	if len(s.Peers) == 0 {
		return errors.New("peers: name at least one")
	}
	addresses, sites := map[string]bool{"": true}, map[fusion.Site]bool{here: true}
	for _, p := range s.Peers {
		badAddress := addresses[p.Address] || len(p.Address) > protocol.MaxWord
		if badAddress || (p.Site != 0) == (p.Unit != 0) || sites[p.site()] || p.Site > fusion.MaxSite {
			err = errors.Join(err, fmt.Errorf(
				"peer %q: an address of its own, and another site or a unit that is a field terminal", p.Address))
		}
		addresses[p.Address], sites[p.site()] = true, true
	}
	return err
}

func (s Settings) channel() radio.Config {
	c := radio.Config{Name: s.Name, Unit: s.Handsets.Unit, Format: codec.L16, Lead: s.Lead, Tail: s.Tail,
		Duplex: s.Duplex, MayEmergency: true}
	for i, group := range s.Groups {
		c.Routes = append(c.Routes, radio.Route{Group: group, Net: s.net(), Priority: uint8(len(s.Groups) - i)})
	}
	return c
}

func (s Settings) net() string { return cmp.Or(s.Net, s.Name) }

// carriers are the units that an adapter was given, by the numbers of their handsets without leading zeros.
type carriers map[string]fusion.Number

func (s Settings) carriers() carriers {
	c := make(carriers)
	for _, p := range s.Handsets.People {
		c[strings.TrimLeft(p.Number, "0")] = p.Unit
	}
	return c
}

// of returns the unit that carries a handset, or 0 for a stranger.
func (c carriers) of(number protocol.Word) fusion.Number {
	return c[strings.TrimLeft(string(number), "0")]
}
