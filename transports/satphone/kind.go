package satphone

import (
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// via is how people with a handset are present.
const via = "satellite"

// Kind declares satellite phones.
func Kind() kind.Kind {
	return kind.Kind{
		Key: "satphones", Noun: "satellite phone",
		Bearers:  kind.Names{bearerName: problem.Say("卫星电话短信", "satellite phone")},
		Gateways: kind.Names{bearerName: problem.Say("卫星电话", "satellite phone")},
		Traits:   map[string]kind.Traits{bearerName: {Wired: true}},
		Handsets: kind.Names{via: problem.Say("卫星电话", "satellite phone")},
		Forms:    forms(),
		Settings: kind.List(describe),
	}
}

// configured is a phone's entry, with what another section says about it.
type configured struct {
	Settings
	textsMobiles bool
}

func describe(s Settings, n kind.Node) (kind.Device, error) {
	s.Handsets.Name, s.Handsets.By, s.Handsets.Via = s.Name, "短信", via
	c := configured{s, slices.Contains(n.Mobiles, s.Name)}
	d := kind.Device{Name: s.Name, Settings: c, Open: c.open, Texts: true, Handsets: s.Handsets,
		Phone: &kind.Phone{Entry: s.Entry, Audio: len(s.Record) > 0, Keys: s.Keys}}
	for _, p := range s.Peers {
		d.Neighbours = append(d.Neighbours, kind.Neighbour{Site: p.Site, Address: p.Number})
	}
	err := errors.Join(s.Device.Config().Check(), s.Check(n.Site))
	if len(s.Peers) > 0 && !n.OtherSites {
		err = errors.Join(err, kind.ErrNeedsNodePort)
	}
	return d, err
}

func (s configured) open(h kind.Host) (kind.Parts, error) {
	c, err := s.Config()
	if err != nil {
		return kind.Parts{}, err
	}
	var p *Phone // set below: the phone and its handsets refer to each other
	desk := h.Desk(s.Handsets, func() handset.Texter { return p.Texter(nil, false) })
	c.Events, c.Incoming, c.Message = h.Calls.Events, h.Calls.Incoming, desk.Take
	c.NewID, c.Log = h.NewID, h.Log
	p = New(c)
	parts := kind.Parts{Gateways: []transports.Gateway{p}, Texter: p.Texter(s.Handsets.People, s.textsMobiles),
		Desk: desk, InCall: func() bool { return p.Status().InCall }}
	if len(c.Peers) > 0 {
		parts.Thin = p.Bearer()
	}
	return parts, nil
}
