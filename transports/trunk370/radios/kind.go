package radios

import (
	"context"
	"errors"
	"time"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
	"github.com/guantong-net/guantong/transports/trunk370"
)

// Kind declares DMR systems, with their vocoders.
func Kind() kind.Kind {
	return kind.Kind{
		Key: "dmr", Noun: "section", Restart: true,
		Gateways: kind.Names{
			"dmr":        problem.Say("DMR 中继台", "DMR repeater"),
			"dmr_master": problem.Say("DMR 登录口", "DMR log-in port"),
			"mmdvm":      problem.Say("MMDVM", "MMDVM"),
			"vocoder":    problem.Say("声码器", "vocoder"),
		},
		Traits:   map[string]kind.Traits{"dmr_master": {ListenFault: transports.FaultNoAnswer}, "mmdvm": {Wired: true}},
		Settings: kind.Section(trunk370.Settings{}, describe),
		Shared:   func(h kind.Host) any { return NewNamesakes(h.Record, time.Now(), h.Topics) },
	}
}

// describe makes one device of all systems, since they share the port, the vocoders and what radios have told.
func describe(s trunk370.Settings, _ kind.Node) ([]kind.Device, error) {
	if s.Listen == "" && len(s.Systems) == 0 && len(s.Vocoders) == 0 {
		return nil, nil
	}
	return []kind.Device{{Name: "dmr", Flaw: errors.Join(s.Idle()...), Notes: s.Notes(),
		Open: func(h kind.Host) (kind.Parts, error) { return openAll(s, h) }}}, errors.Join(s.Check()...)
}

func openAll(s trunk370.Settings, h kind.Host) (parts kind.Parts, err error) {
	bank := s.Bank(h.Log)
	parts.More = []any{kind.Coders{Live: bank, Recorded: bank.Recordings()}}
	for i, p := range bank.Ports() {
		parts.Gateways = append(parts.Gateways, trunk370.NewVocoder(s.Vocoders[i].Name, s.Vocoders[i].Address, p))
	}
	connector, err := trunk370.NewConnector(s, h.Name, h.Log)
	if err != nil {
		return parts, err
	}
	if s.Listen != "" { // the door is the port where repeaters log in
		parts.Gateways = append(parts.Gateways, trunk370.NewDoor("dmr", s.Listen, connector.Master))
	}
	texts := NewTexts(TextDeps{Record: h.Record, Inboxes: h.Texts.Inboxes, Sent: h.Texts.Sent("DMR radios"),
		Spool: h.Texts.Spool, Admits: h.Texts.Admits, Log: h.Log})
	parts.Jobs = append(parts.Jobs, func(ctx context.Context) { _ = texts.Run(ctx) }) // it never fails
	talkers := trunk370.NewTalkers()                                                  // what radios say about themselves
	for _, system := range s.Systems {
		people := h.Owners.System(system.Carried(), system.Name, owners.AnyRadio)
		roll := h.Fleet.NewRoll(fleet.System{Name: system.Name, Owners: people})
		h.Radio.Owner = func(_, radio string) string {
			roll.Heard(radio)
			return people.Name(radio)
		}
		reports := NewReports(h.Site, system.Config(s), people,
			Deps{Record: h.Record, Namesakes: h.Shared.(*Namesakes), Raise: h.Raise, Log: h.Log})
		d := trunk370.Deps{Radio: h.Radio, Log: h.Log, Talkers: talkers, Located: reports.Located,
			Alarm: reports.Alarmed, AlarmAgain: reports.AlarmedAgain}
		carriesTexts := system.Texts != ""
		if carriesTexts {
			d.Text = texts.Hear
		}
		gw, err := connector.Gateway(system, d)
		if err != nil {
			return parts, err
		}
		if carriesTexts {
			texts.Add(gw, reports)
		}
		parts.Gateways, parts.Jobs = append(parts.Gateways, gw), append(parts.Jobs, reports.Run, roll.Run)
	}
	return parts, nil
}
