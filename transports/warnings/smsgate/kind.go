package smsgate

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// Kind declares SMS gateways that are reached by HTTP.
func Kind() kind.Kind {
	return kind.Kind{
		Key: "warnings_out.sms_gateways", Noun: "SMS gateway",
		Gateways: kind.Names{"sms_gateway": problem.Say("短信网关", "SMS gateway")},
		Traits:   map[string]kind.Traits{"sms_gateway": kind.SMSGateway()},
		Settings: kind.List(describe),
		Forms:    forms(),
		Shared:   func(h kind.Host) any { return kind.NewReportExchange[Report](h.Topics, "sms reports") },
	}
}

func describe(s Settings, _ kind.Node) (kind.Device, error) {
	d := kind.Device{Name: s.Name, Open: s.open, Texts: true}
	if flaw := s.Flaw(); flaw != nil {
		d.Flaw = errors.New(fusion.DetailOf(flaw))
	}
	d.Flaw = errors.Join(d.Flaw, s.templateFlaws())
	for _, note := range s.Notes() {
		d.Notes = append(d.Notes, "warning: "+s.Name+": "+note)
	}
	return d, s.Check()
}

func (s Settings) open(h kind.Host) (kind.Parts, error) {
	exchange := h.Shared.(*kind.ReportExchange[Report])
	replies := h.Desk(handset.Config{Name: s.Name, By: "短信", Unit: s.Unit, Inbox: s.Inbox}, nil)
	file := filepath.Join(h.Data, "keys", "sms-"+fusion.ID{}.Derive(s.Name).String()+".json")
	g, err := New(s, Deps{Memory: sealed.JSON[Failure]{Vault: h.Vault, Name: file}, Reply: replies.TakeReply,
		Spool: replies, Share: exchange.Sharer(s.Name), Log: h.Log})
	resume := func(context.Context) { exchange.Add(s.Name, g.TakeShared); replies.Resume() } // not on trial
	return kind.Parts{Gateways: []transports.Gateway{g}, Texter: g, Handler: g,
		Jobs:    []func(context.Context){resume, g.keepRecovering},
		Succeed: func(old kind.Parts) { g.Succeed(old.Texter.(*Gateway)) }}, err
}
