package usrp

import (
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

const kindName = "usrp"

// Kind declares the section "usrp" of the configuration.
func Kind() kind.Kind {
	return kind.Kind{Key: kindName, Noun: "USRP bridge", Settings: kind.List(describe),
		Traits:   map[string]kind.Traits{kindName: {ListenFault: transports.FaultUnplugged}},
		Forms:    forms(),
		Gateways: kind.Names{kindName: problem.Say("USRP 电台网桥", "USRP radio bridge")}}
}

func describe(s Settings, _ kind.Node) (kind.Device, error) {
	return kind.Device{Name: s.Name, Open: func(h kind.Host) (kind.Parts, error) {
		g, err := New(s, h.Radio)
		if err != nil {
			return kind.Parts{}, err
		}
		inCall := func() bool { return g.channel.State().InCall() }
		return kind.Parts{Gateways: []transports.Gateway{g}, InCall: inCall}, nil
	}}, s.Check()
}
