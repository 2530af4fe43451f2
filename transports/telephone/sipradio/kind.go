package sipradio

import (
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

const gatewayKind = "sip_radio"

// Kind declares SIP radio gateways.
func Kind() kind.Kind {
	return kind.Kind{
		Key: "sip_radios", Noun: "SIP radio gateway",
		Gateways: kind.Names{gatewayKind: problem.Say("SIP 电台网关", "SIP radio gateway")},
		Traits:   map[string]kind.Traits{gatewayKind: {AnyNode: true}},
		Forms:    forms(),
		Settings: kind.Section(nil, describe),
	}
}

func describe(list []Config, n kind.Node) ([]kind.Device, error) {
	units, numbers := make(map[fusion.Number]bool), make(map[[2]string]bool)
	return kind.Each(list, n, func(c Config, n kind.Node) (kind.Device, error) {
		err := c.Check(n.Site)
		number := [2]string{c.Trunk, c.Number}
		if units[c.Unit] || (c.Trunk != "" && numbers[number]) {
			err = errors.Join(err, fmt.Errorf("another gateway has the unit %s, or the same number", c.Unit))
		}
		units[c.Unit], numbers[number] = true, true
		return kind.Device{Name: c.Name, Open: c.open, Net: c.withDefaults().Net}, err
	})
}

func (c Config) open(h kind.Host) (kind.Parts, error) {
	if h.Lines == nil {
		return kind.Parts{}, errors.New("a SIP radio gateway needs a server's telephone gateway")
	}
	if turn := h.Turn(c.withDefaults().Net); turn > 0 {
		c.wait = turn + 10*time.Second // speech waits for the data modem on the same frequency
	}
	g, err := New(c, h.Lines, h.Radio)
	if err != nil {
		return kind.Parts{}, err
	}
	return kind.Parts{Gateways: []transports.Gateway{g}, InCall: g.carriesSpeech}, nil
}
