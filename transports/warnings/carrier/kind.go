package carrier

import (
	"context"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// Kind declares accounts at a carrier's own SMS gateway.
func Kind() kind.Kind {
	return kind.Kind{
		Key: "warnings_out.carriers", Noun: "carrier",
		Gateways: kind.Names{"sms_gateway": problem.Say("短信网关", "SMS gateway")},
		Traits:   map[string]kind.Traits{"sms_gateway": kind.SMSGateway()},
		Settings: kind.List(func(s Settings, _ kind.Node) (kind.Device, error) {
			return kind.Device{Name: s.Name, Open: s.open, Texts: true}, s.Check()
		}),
		Forms:  forms(),
		Shared: func(h kind.Host) any { return kind.NewReportExchange[Report](h.Topics, "carrier reports") },
	}
}

func (s Settings) open(h kind.Host) (kind.Parts, error) {
	replies := h.Desk(handset.Config{Name: s.Name, By: "短信", Unit: s.Unit, Inbox: s.Inbox}, nil)
	exchange := h.Shared.(*kind.ReportExchange[Report])
	account := s.Name + " " + s.Account // the IDs of another account would mean other texts
	g, err := New(s, Deps{Reply: replies.TakeReply, Share: exchange.Sharer(account), Log: h.Log})
	return kind.Parts{Gateways: []transports.Gateway{g}, Texter: g,
		Jobs:    []func(context.Context){func(context.Context) { exchange.Add(account, g.TakeShared) }}, // not on trial
		Succeed: func(old kind.Parts) { g.Succeed(old.Texter.(*Gateway)) }}, err
}
