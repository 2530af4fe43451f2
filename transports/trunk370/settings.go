package trunk370

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/serial"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
	"github.com/guantong-net/guantong/transports/trunk370/mmdvm"
)

// Settings are the section "dmr" of the configuration file.
type Settings struct {
	Listen   string            `yaml:"listen" address:"host:port"`
	Systems  []SystemSettings  `yaml:"systems"`
	Vocoders []vocoderSettings `yaml:"vocoders"`
}

// SystemSettings describe a repeater, a master or a modem.
type SystemSettings struct {
	Name         string         `yaml:"name"`
	By           string         `yaml:"by"` // repeater, master or modem
	ID           uint32         `yaml:"id"`
	Address      string         `yaml:"address"`
	PasswordFile string         `yaml:"password_file"`
	From         []string       `yaml:"from"`
	Options      string         `yaml:"options"`
	Radio        uint32         `yaml:"radio"`
	Colour       byte           `yaml:"colour"`
	Texts        string         `yaml:"texts"`
	Units        []unitSettings `yaml:"units"`
	Slots        []slotSettings `yaml:"slots"`
	Modem        modemSettings  `yaml:"modem"`
}

// unitSettings names the unit that carries a radio.
type unitSettings struct {
	Radio uint32        `yaml:"radio"`
	Unit  fusion.Number `yaml:"unit"`
}

type slotSettings struct {
	Slot      byte            `yaml:"slot"`
	Unit      fusion.Number   `yaml:"unit"`
	Hang      time.Duration   `yaml:"hang"`
	Emergency *bool           `yaml:"emergency"`
	Groups    []groupSettings `yaml:"groups"`
}

type groupSettings struct {
	Group    fusion.Number `yaml:"group"`
	Radios   uint32        `yaml:"radios"` // the group's number in the radio system
	Calls    uint32        `yaml:"calls"`  // or else a number that radios call one-to-one to reach the group
	Net      string        `yaml:"net"`
	Priority uint8         `yaml:"priority"`
}

type modemSettings struct {
	Baud         int `yaml:"baud"`
	mmdvm.Config `yaml:",inline"`
}

type vocoderSettings struct {
	Name    string `yaml:"name"`
	Address string `yaml:"address"`
	Baud    int    `yaml:"baud"`
}

// dialect returns the text message format with the given name. An empty name means that the radios get no
// texts.
func dialect(name string) (d dmr.Dialect, ok bool) {
	d, ok = map[string]dmr.Dialect{"": dmr.Standard, "standard": dmr.Standard, "motorola": dmr.Motorola, "hytera": dmr.Hytera}[name]
	return d, ok
}

// Check reports invalid settings.
func (c Settings) Check() (errs []error) {
	ids := make(map[uint32]bool)
	for i, s := range c.Systems {
		if err := s.check(c); err != nil {
			errs = append(errs, fmt.Errorf("dmr.systems[%d]: %w", i, err))
		}
		if s.By == "repeater" && ids[s.ID] {
			errs = append(errs, fmt.Errorf("dmr.systems[%d]: two repeaters have the number %d", i, s.ID))
		}
		ids[s.ID] = ids[s.ID] || s.By == "repeater"
	}
	for i, v := range c.Vocoders {
		hostPort, isUDP := strings.CutPrefix(v.Address, udpScheme)
		if _, _, err := net.SplitHostPort(hostPort); isUDP && err == nil && v.Name != "" {
			continue // a vocoder on the network needs no serial port
		}
		if err := v.port().Check(); err != nil || v.Name == "" {
			errs = append(errs, fmt.Errorf("dmr.vocoders[%d]: it needs a name, and the address of a serial port, or udp://host:port: %w", i, err))
		}
	}
	return errs
}

func (s SystemSettings) check(c Settings) error {
	if _, ok := dialect(s.Texts); !ok {
		return fmt.Errorf("texts: %q is not standard, motorola or hytera", s.Texts)
	}
	if _, err := transports.Prefixes(s.From); err != nil {
		return err
	}
	for _, u := range s.Units {
		if u.Radio == 0 || u.Unit == 0 {
			return errors.New("units: each needs the number of a radio, and the unit that carries it")
		}
	}
	switch s.By {
	case "repeater":
		if c.Listen == "" || s.ID == 0 || s.PasswordFile == "" {
			return errors.New("a repeater needs dmr.listen, its id, and a password_file")
		}
	case "master":
		if _, _, err := net.SplitHostPort(s.Address); err != nil || s.ID == 0 || s.PasswordFile == "" {
			return errors.New("a master needs its address as host:port, the id that we have there, and a password_file")
		}
	case "modem":
		if err := s.port().Check(); err != nil {
			return err
		}
	default:
		return fmt.Errorf("by: %q is not repeater, master or modem", s.By)
	}
	return s.Config(c).Check()
}

func (s SystemSettings) port() serial.Config {
	return serial.Config{Address: s.Address, Baud: s.Modem.Baud}
}

const (
	udpScheme   = "udp://"
	vocoderBaud = 460800
)

func (v vocoderSettings) port() serial.Config {
	return serial.Config{Address: v.Address, Baud: cmp.Or(v.Baud, vocoderBaud)}
}

// Config returns the system's Config. A group without a net gets one that no
// other system has.
func (s SystemSettings) Config(c Settings) Config {
	out := Config{
		Name: s.Name, Colour: s.Colour, Modem: s.By == "modem",
		Radio:   cmp.Or(s.Radio, s.ID&0xFFFFFF), // radio numbers have 24 bits
		OwnKind: len(c.Vocoders) == 0,           // without a vocoder, speech passes only between DMR systems
	}
	out.Dialect, _ = dialect(s.Texts)
	for _, slot := range s.Slots {
		t := Slot{Number: slot.Slot, Unit: slot.Unit, Hang: slot.Hang,
			NoPreemption: slot.Emergency != nil && !*slot.Emergency}
		for _, g := range slot.Groups {
			r := radio.Route{Group: g.Group, Address: g.Radios, Priority: g.Priority}
			kind := "g" // in the name of the net: g for group calls, u for one-to-one (unit) calls
			if g.Calls != 0 {
				r.Address, kind = g.Calls|UnitCall, "u"
			}
			r.Net = cmp.Or(g.Net, fmt.Sprintf("dmr/%s/%d/%s%d", s.Name, slot.Slot, kind, r.Address&^UnitCall))
			t.Routes = append(t.Routes, r)
		}
		out.Slots = append(out.Slots, t)
	}
	return out
}

// Carried returns the units that the configuration names for radios.
func (s SystemSettings) Carried() (out []owners.Handset) {
	for _, u := range s.Units {
		out = append(out, owners.Handset{Number: fmt.Sprint(u.Radio), Unit: u.Unit})
	}
	return out
}

// Idle reports settings that can't work. They don't stop the server.
func (c Settings) Idle() (errs []error) {
	for i, s := range c.Systems {
		if delay := s.Modem.Delay; s.By == "modem" && delay > mmdvm.MostDelay {
			errs = append(errs, fmt.Errorf("dmr.systems[%d].modem.delay: %v: modems take %v at the most", i, delay, mmdvm.MostDelay))
		}
	}
	return errs
}

// slotsWithoutUnit returns the slots that should carry texts but can't, because they have no unit.
func (s SystemSettings) slotsWithoutUnit() (slots []byte) {
	for _, slot := range s.Slots {
		if s.Texts != "" && slot.Unit == 0 {
			slots = append(slots, slot.Slot)
		}
	}
	return slots
}

// Notes describes what works only in part. The rest of the system works, so a configuration that is in use
// must not be refused for it.
func (c Settings) Notes() (notes []string) {
	for i, s := range c.Systems {
		for _, slot := range s.slotsWithoutUnit() {
			notes = append(notes, fmt.Sprintf("dmr.systems[%d]: slot %d has no unit that writes for its radios, so no text goes either way there", i, slot))
		}
	}
	return notes
}
