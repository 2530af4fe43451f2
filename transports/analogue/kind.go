package analogue

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
	"github.com/guantong-net/guantong/transports/serial/ptt"
)

// Kind declares analogue radios.
func Kind() kind.Kind {
	return kind.Kind{
		Key: "analogue", Noun: "analogue radio",
		Gateways: kind.Names{"analogue": problem.Say("模拟电台", "analogue radio")},
		Traits:   map[string]kind.Traits{"analogue": {Wired: true}},
		Forms:    forms(),
		Settings: kind.Section(nil, describe),
	}
}

func describe(list []Config, _ kind.Node) (devices []kind.Device, errs error) {
	for i, c := range list {
		key := fmt.Sprintf("analogue[%d]", i)
		if err := c.Check(); err != nil {
			errs = errors.Join(errs, fmt.Errorf("%s %s: %w", key, c.Name, err))
		}
		devices = append(devices, kind.Device{Name: c.Name, Key: key, Settings: c, Open: c.open, Net: cmp.Or(c.Net, c.Name)})
	}
	return devices, errs
}

func (c Config) open(h kind.Host) (kind.Parts, error) {
	c.Guard = ptt.Command // releases the transmitter if this process dies
	if turn := h.Turn(cmp.Or(c.Net, c.Name)); turn > 0 {
		c.Wait = turn + 10*time.Second // speech waits for the data modem on the same frequency
	}
	g, err := New(c, h.Radio)
	return kind.Parts{Gateways: []transports.Gateway{g}, InCall: func() bool { return g.channel.State().InCall() }}, err
}
