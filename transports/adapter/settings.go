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
	"github.com/guantong-net/guantong/transports/httpgate"
)

// Settings are an adapter in the configuration file.
type Settings struct {
	Name      string          `yaml:"name"`
	Role      protocol.Role   `yaml:"role"`
	Roles     []protocol.Role `yaml:"roles"` // in place of Role, if it has several
	Command   []string        `yaml:"command"`
	Directory string          `yaml:"directory"`  // where the program runs; empty: /
	TokenFile string          `yaml:"token_file"` // in place of Command, if it connects from another machine

	// For packets.
	Peers       []Peer `yaml:"peers"`
	Unencrypted bool   `yaml:"unencrypted"` // the station's licence forbids encryption

	// Handsets are also a radio channel's radios, and their Unit is then the channel's own.
	Handsets handset.Config    `yaml:",inline"`
	Codes    map[string]string `yaml:"codes"` // what each status code means

	// For a radio channel: see radio.Config.
	Talkgroups []Talkgroup     `yaml:"talkgroups"` // each has a channel of its own
	Groups     []fusion.Number `yaml:"groups"`     // share one channel, the most important first
	Net        string          `yaml:"net"`        // empty: Name
	Lead       time.Duration   `yaml:"lead"`
	Tail       time.Duration   `yaml:"tail"`
	Duplex     bool            `yaml:"duplex"`
}

// Talkgroup joins a talkgroup of a trunked system to one of our groups.
type Talkgroup struct {
	Number string        `yaml:"number"` // in the radio system
	Group  fusion.Number `yaml:"group"`
}

func (s Settings) role() protocol.Role {
	return protocol.Join(append([]protocol.Role{s.Role}, s.Roles...)...)
}
func (s Settings) has(role protocol.Role) bool { return s.role().Has(role) }

// start is the first line of each session.
func (s Settings) start() protocol.Message {
	var numbers []string
	for _, t := range s.Talkgroups {
		numbers = append(numbers, t.Number)
	}
	return protocol.Message{Type: protocol.Start, Version: protocol.Version, Role: s.role(), Name: s.Name,
		Talkgroups: strings.Join(numbers, " ")}
}

// Peer is another site or a field terminal, with its address in the adapter's network.
type Peer struct {
	Site    fusion.Site   `yaml:"site"`
	Unit    fusion.Number `yaml:"unit"`
	Address string        `yaml:"address"`
}

func (p Peer) site() fusion.Site { return cmp.Or(p.Site, p.Unit.Terminal()) }

const (
	maxName       = 32 // octets
	maxPeers      = 1000
	maxHandsets   = 10_000
	maxTalkgroups = 64
	maxLead       = 2 * time.Second
)

// check reports the settings that can't work at a site.
func (s Settings) check(here fusion.Site) error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if s.Name == "" || len(s.Name) > maxName {
		bad("name: 1 to %d octets", maxName)
	}
	if s.TokenFile != "" {
		if err := httpgate.CheckName(s.Name); err != nil || len(s.Command) > 0 || s.Directory != "" {
			errs = append(errs, cmp.Or(err, errors.New("an adapter with token_file connects by itself, and has no command")))
		}
	} else if len(s.Command) == 0 || s.Command[0] == "" {
		bad("command: a program and its arguments, or token_file for one on another machine")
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

func (s Settings) checkRole(here fusion.Site) (err error) {
	if !s.role().Valid() {
		return fmt.Errorf("role: %q: packets, handsets or radio, or several of them in roles", s.role())
	}
	packets, handsets, speech := s.has(protocol.Packets), s.has(protocol.Handsets), s.has(protocol.Radio)
	hasChannel := len(s.Groups)+len(s.Talkgroups) > 0 || s.Net != "" || s.Lead != 0 || s.Tail != 0 || s.Duplex
	hasPeople := len(s.Handsets.People) > 0 || s.Handsets.Unit != 0
	switch {
	case !packets && (len(s.Peers) > 0 || s.Unencrypted), !speech && hasChannel,
		!handsets && (s.Handsets.Inbox != 0 || len(s.Codes) > 0), !handsets && !speech && hasPeople:
		return fmt.Errorf("it has settings of another role than %s: name all its roles in roles", s.role())
	case packets:
		err = s.checkPeers(here)
	}
	if speech {
		err = errors.Join(err, s.checkChannels())
	}
	return err
}

func (s Settings) checkChannels() (err error) {
	switch {
	case min(s.Lead, s.Tail) < 0 || max(s.Lead, s.Tail) > maxLead:
		return fmt.Errorf("lead and tail are 0s to %v", maxLead)
	case len(s.Groups) > 0 && len(s.Talkgroups) > 0:
		return errors.New("it has talkgroups, or one channel with groups, but not both")
	case len(s.Talkgroups) > maxTalkgroups:
		return fmt.Errorf("at most %d talkgroups", maxTalkgroups)
	}
	seen := map[string]bool{"": true}
	for _, t := range s.Talkgroups {
		if seen[t.Number] || len(t.Number) > maxName/2 || strings.ContainsAny(t.Number, " ,") {
			err = errors.Join(err, fmt.Errorf("talkgroup %q: a number of its own, of up to %d characters", t.Number, maxName/2))
		}
		seen[t.Number] = true
	}
	for _, c := range s.channels() {
		err = errors.Join(err, c.Check())
	}
	return err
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

// channel has what all channels and private calls share.
func (s Settings) channel() radio.Config {
	return radio.Config{Name: s.Name, Gateway: s.Name, Unit: s.Handsets.Unit, Format: codec.L16, Lead: s.Lead,
		Tail: s.Tail, Duplex: s.Duplex, MayEmergency: true}
}

// channels returns the channel of each talkgroup, or else the one of Groups under the empty number.
func (s Settings) channels() map[protocol.Word]radio.Config {
	all, c := make(map[protocol.Word]radio.Config), s.channel()
	for _, t := range s.Talkgroups {
		c.Name, c.Routes = s.Name+"/"+t.Number, []radio.Route{{Group: t.Group, Net: s.net() + "/" + t.Number}}
		all[protocol.Word(t.Number)] = c
	}
	if len(all) > 0 {
		return all
	}
	for i, group := range s.Groups {
		c.Routes = append(c.Routes,
			radio.Route{Group: group, Net: s.net(), Address: uint32(group), Priority: uint8(len(s.Groups) - i)})
	}
	all[""] = c
	return all
}

func (s Settings) net() string { return cmp.Or(s.Net, s.Name) }
