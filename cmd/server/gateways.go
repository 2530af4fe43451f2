package server

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// equipment runs the gateways and devices, and replaces them at a reload.
type equipment struct {
	*core
	clock     *nodeClock
	nodes     *siteNodes
	people    *people
	help      *helpCalls
	speech    *siteSpeech
	pictures  *sitePictures
	telephony *telephony
	links     *siteLinks
	warnings  *warningDesk
	console   *console

	gateways    *overview.Gateways
	devices     devices.Set
	reloaded    atomic.Pointer[config.Config] // nil until the first reload
	reloader    *reloader
	reloads     *reloadSource
	spool       *inbox.Spool
	texted      *handset.Outcomes
	radioNets   *radio.Nets
	fleet       *fleet.Fleet
	trialSwitch *video.Switch // see cameraSpec
	aacDecoder  *sound.Helper // decodes the AAC of cameras; nil: ffmpeg is not installed
}

// openGateways creates the configured gateways and devices.
func (s *equipment) openGateways(context.Context) error {
	s.openRadioNets()
	s.fleet = fleet.New(s.node, s.nodes.topics(),
		func(unit fusion.Number) func() { return s.people.presence.Enter(unit, "radio") }, s.log)
	s.openSpool()
	s.texted = handset.NewOutcomes(s.nodes.topics(), s.log)
	list, err := s.warnings.openWarningGateways()
	if err != nil {
		return err
	}
	for _, gw := range list {
		if err := s.gateways.Add(gw); err != nil {
			return err
		}
	}
	if s.reloader, err = newReloader(s); err != nil {
		return err
	}
	s.aacDecoder = sound.FindHelper()
	s.gateways.SendsTexts = func(name string) bool { return s.devices.Texter(name) != nil }
	return s.devices.Open(s.cfg.Program.AllKinds(), s.specs(s.cfg), s.host(), s.gateways)
}

func (s *equipment) openRadioNets() {
	s.radioNets = radio.NewNets(s.cfg.Node)
	// The nodes tell each other which burst they are transmitting on each radio net.
	transmissions := gossip.NewTable[fusion.ID](gossip.TableConfig{Open: s.nodes.topics(), Name: "radio nets",
		Grace: time.Second, Limit: 1000, Log: s.log})
	transmissions.Subscribe(func(c gossip.Change[fusion.ID]) { s.radioNets.Elsewhere(c.Node, c.Key, c.Value, !c.Gone) })
	s.radioNets.Share(func(net string, burst fusion.ID, transmitting bool) {
		if transmitting {
			transmissions.Set(net, burst)
		} else {
			transmissions.Drop(net)
		}
	})
}

// specs lists a configuration's devices. Trunks and cameras are no kinds, but a reload replaces them in the same way.
func (s *equipment) specs(c config.Config) devices.Specs {
	list := append(c.Devices(), s.cameraSpecs(c.Cameras)...)
	for _, t := range c.Telephone.Trunks {
		list = append(list, devices.Spec{Kind: kind.Kind{Noun: "trunk"},
			Device: kind.Device{Name: t.Name, Settings: t, Open: s.showTrunk(t.Name)}})
	}
	return list
}

// showTrunk only lists a trunk among the gateways, since the telephone server runs it.
func (s *equipment) showTrunk(name string) func(kind.Host) (kind.Parts, error) {
	shown := kind.Shown{Name: name, Suffix: " (SIP)", State: func() transports.GatewayState {
		for _, st := range s.telephony.sip.Trunks() {
			if st.Name == name {
				return st
			}
		}
		return transports.GatewayState{} // a reload is adding it
	}}
	return func(kind.Host) (kind.Parts, error) { return kind.Parts{Shown: []kind.Shown{shown}}, nil }
}

// present returns the configuration in force. Unlike s.cfg, it follows reloads: see Config.WithDevicesOf.
func (s *equipment) present() *config.Config { return cmp.Or(s.reloaded.Load(), &s.cfg) }

// texters returns this node's gateways for short texts, the best first.
func (s *equipment) texters() []notify.Texter {
	list := s.devices.Texters()
	s.present().WarningsOut.SortTexters(list)
	for i, t := range list {
		list[i] = s.warnings.gateways.exerciseFilter.Texter(t)
	}
	return list
}

// wantsCodec2 reports whether this node has bearers so thin that speech may need Codec2.
func (s *equipment) wantsCodec2() bool {
	needsIt := func(d devices.Spec) bool { return d.Codec2 }
	return s.cfg.ExpectPrograms && slices.ContainsFunc(s.present().Devices(), needsIt)
}
