package trunk370

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"

	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
	"github.com/guantong-net/guantong/transports/trunk370/homebrew"
	"github.com/guantong-net/guantong/transports/trunk370/mmdvm"
	"github.com/guantong-net/guantong/transports/trunk370/vocoder"
)

// Bank creates the external vocoders. They convert DMR speech for the voice switch. The caller runs them.
func (c Settings) Bank(log *slog.Logger) *vocoder.Bank {
	var ports []*vocoder.Port
	for _, v := range c.Vocoders {
		open := v.port().Open
		if address, isUDP := strings.CutPrefix(v.Address, udpScheme); isUDP {
			open = func(ctx context.Context) (io.ReadWriteCloser, error) {
				return (&net.Dialer{}).DialContext(ctx, "udp", address)
			}
		}
		ports = append(ports, vocoder.New(vocoder.Config{Open: open, Log: log.With("vocoder", v.Name)}))
	}
	return vocoder.NewBank(ports...)
}

// Connector creates the gateways to the configured systems.
type Connector struct {
	Master *homebrew.Master // where repeaters log in

	settings  Settings
	node      string
	log       *slog.Logger
	repeaters map[uint32]*repeaterHooks
}

// repeaterHooks connect a repeater's account to its gateway. The accounts must exist before the gateways do.
// The functions are set before anything runs.
type repeaterHooks struct {
	onBurst  func(*dmr.Traffic)
	onNotice func(homebrew.Notice)
}

// NewConnector reads the passwords of the repeaters. The node's name is sent to masters as our location.
func NewConnector(s Settings, node string, log *slog.Logger) (*Connector, error) {
	c := &Connector{settings: s, node: node, log: log, repeaters: make(map[uint32]*repeaterHooks)}
	var accounts []homebrew.Account
	for _, system := range s.Systems {
		if system.By != "repeater" {
			continue
		}
		password, err := transports.PasswordIn(system.PasswordFile)
		from, invalid := transports.Prefixes(system.From)
		if err := cmp.Or(err, invalid); err != nil {
			return nil, err
		}
		h := &repeaterHooks{}
		c.repeaters[system.ID] = h
		accounts = append(accounts, homebrew.Account{ID: system.ID, Password: password, From: from,
			Heard: func(t *dmr.Traffic) { h.onBurst(t) }, Told: func(n homebrew.Notice) { h.onNotice(n) }})
	}
	c.Master = homebrew.NewMaster(homebrew.MasterConfig{Listen: s.Listen, Accounts: accounts, Log: log})
	return c, nil
}

// Gateway creates the gateway to a system.
func (c *Connector) Gateway(s SystemSettings, d Deps) (*Gateway, error) {
	cfg := s.Config(c.settings)
	switch s.By {
	case "repeater": // a repeater logs in at our master (a server of the Homebrew protocol)
		hooks := c.repeaters[s.ID]
		gw, err := New(cfg, d, func(onBurst func(*dmr.Traffic)) System {
			hooks.onBurst = onBurst
			return Repeater(c.Master.Station(s.ID))
		})
		hooks.onNotice = gw.Told
		return gw, err
	case "master": // we log in at somebody else's master
		password, err := transports.PasswordIn(s.PasswordFile)
		if err != nil {
			return nil, fmt.Errorf("DMR system %q: %w", s.Name, err)
		}
		const bothSlots = 3
		return New(cfg, d, func(onBurst func(*dmr.Traffic)) System {
			return Master(homebrew.NewPeer(homebrew.PeerConfig{
				Master: s.Address, ID: s.ID, Password: password, Options: s.Options, Heard: onBurst, Log: c.log,
				Is: homebrew.Description{
					Call: "GUANTONG", Colour: s.Colour, Location: c.node, Slots: bothSlots, Software: "guantong", Package: "guantong",
				},
			}), s.Address)
		})
	}
	// Otherwise the system is a modem at this node.
	return New(cfg, d, func(onBurst func(*dmr.Traffic)) System {
		m := s.Modem.Config
		m.Open, m.Heard = s.port().Open, onBurst
		m.Log, m.Colour = c.log, s.Colour
		m.ReceiveLevel = cmp.Or(m.ReceiveLevel, 50)
		m.TransmitLevel = cmp.Or(m.TransmitLevel, 50)
		m.Power = cmp.Or(m.Power, 100)
		return Modem(mmdvm.New(m), s.Address)
	})
}
