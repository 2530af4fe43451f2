package config

import (
	"errors"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/kind"
)

// ForKinds returns what the kinds of transports know about this node.
func (c Config) ForKinds() kind.Node {
	return kind.Node{Site: c.Site.Number, Name: c.Node, Data: c.Data, OtherSites: c.Nodes.Listen != "",
		Mobiles: c.WarningsOut.Modems, Relatives: c.Relatives}
}

// Devices lists what the kinds' sections describe.
func (c Config) Devices() devices.Specs {
	specs, _ := c.Program.AllKinds().Describe(c.Sections, c.ForKinds()) // Check reports the errors
	return specs
}

func (c Config) checkDevices() error {
	specs, err := c.Program.AllKinds().Describe(c.Sections, c.ForKinds())
	return errors.Join(err, specs.CheckNames(c.trunkNames()))
}

// HandsetUnits lists the units that have a handset behind one of the devices.
func (c Config) HandsetUnits() []fusion.Number { return slices.Sorted(maps.Keys(c.HandsetDevices())) }

// HandsetDevices lists the handsets of each unit.
func (c Config) HandsetDevices() map[fusion.Number][]wire.Device {
	handsets := make(map[fusion.Number][]wire.Device)
	for _, spec := range c.Devices() {
		for _, p := range spec.Handsets.People {
			if d := (wire.Device{Kind: spec.Handsets.Via, Label: p.Number}); !slices.Contains(handsets[p.Unit], d) {
				handsets[p.Unit] = append(handsets[p.Unit], d)
			}
		}
	}
	return handsets
}
