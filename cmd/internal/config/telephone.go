package config

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/people/directory"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// Directory returns the configuration for package directory. An entry is the number that gets calls from
// outside; each trunk and satellite phone can have its own.
func (c Config) Directory() directory.Config {
	d := directory.Config{
		Site: c.Site.Number, Entry: c.Telephone.Entry, Entries: make(map[string]fusion.Number),
		Trunks: c.OutgoingTrunks(), Emergency: c.Emergencies(), Classes: c.Telephone.Classes,
		Partners: c.Distance.Partners,
	}
	for _, t := range c.Telephone.Trunks {
		d.Entries[t.Name] = t.Entry
	}
	for _, p := range c.Devices().Phones() {
		d.Entries[p.Name] = p.Phone.Entry
	}
	return d
}

// Emergencies returns the site's emergency numbers.
func (c Config) Emergencies() emergency.Plan { return c.Telephone.Emergencies(c.Site.Number) }

// OutgoingTrunks returns the names that lead to the public network: trunks, then satellite phones that have
// audio.
func (c Config) OutgoingTrunks() (names []string) {
	for _, t := range c.Telephone.Trunks {
		if !t.Conference {
			names = append(names, t.Name)
		}
	}
	for _, p := range c.Devices().Phones() {
		if p.Phone.Audio {
			names = append(names, p.Name)
		}
	}
	return names
}

// DialledTrunks returns the names that a dispatcher can choose for a call: OutgoingTrunks, then conference systems.
func (c Config) DialledTrunks() []string {
	names := c.OutgoingTrunks()
	for _, t := range c.Telephone.Trunks {
		if t.Conference {
			names = append(names, t.Name)
		}
	}
	return names
}

func (c Config) trunkNames() (names []string) {
	for _, t := range c.Telephone.Trunks {
		names = append(names, t.Name)
	}
	return names
}

// Classes returns the names of the classes of service.
func (c Config) Classes() (names []string) {
	for _, k := range c.Telephone.Classes {
		names = append(names, k.Name)
	}
	return names
}

// TrunksFor lists the outgoing trunks in the order of preference. If the digits are a satellite handset's,
// the satellite phone that serves the handset comes first, since it needs no network on the ground.
func (c Config) TrunksFor(digits string) []string {
	for _, p := range c.Devices().Phones() {
		isCalled := func(x handset.Person) bool { return x.Number == digits }
		if p.Phone.Audio && slices.ContainsFunc(p.Handsets.People, isCalled) {
			return append([]string{p.Name}, c.OutgoingTrunks()...)
		}
	}
	return c.OutgoingTrunks()
}

// SatelliteNumbers returns the telephone numbers of the units' satellite handsets.
func (c Config) SatelliteNumbers() map[fusion.Number][]string {
	numbers := make(map[fusion.Number][]string)
	for _, p := range c.Devices().Phones() {
		for _, x := range p.Handsets.People {
			numbers[x.Unit] = append(numbers[x.Unit], x.Number)
		}
	}
	return numbers
}
