package server

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/silentphone"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports/webpush"
)

// wakeSilentPhones calls people by telephone, or sends them a push message, when the web page on their phone
// has stopped responding. It runs until ctx ends.
func (s *orderDesk) wakeSilentPhones(ctx context.Context) error {
	cfg := silentphone.Config{After: s.cfg.Alerts.Silent}
	if cfg.After <= 0 {
		const noCalls = -1
		cfg.Lines = noCalls
	}
	d := silentphone.Deps{
		Record: s.node, Leads: s.node.InCharge, Listening: s.people.atConsole, Registered: s.telephony.sip.Registered,
		Place: s.callSilentPhone, Call: s.telephony.calls.Call, Hang: s.telephony.switchboard.Hang,
		Talking: s.speech.isTalking, Trunk: s.telephony.spareTrunk,
		WarningWaits: s.warnings.sender.WaitsForLine, Now: time.Now, Log: s.log,
	}
	if s.push != nil {
		d.Push = func(unit fusion.Number, item silentphone.Thing) { s.pushTo(ctx, unit, item) }
	}
	waker := silentphone.New(cfg, d)
	s.waker.Store(waker)
	return waker.Run(ctx)
}

// callSilentPhone places a call. Talking on its line confirms an order for the call's Owner. On a satellite
// phone without talk keys (* and #), any speech takes the floor, even a mailbox's greeting. Such a call
// therefore gets no Owner.
func (s *orderDesk) callSilentPhone(by switchboard.User, call switchboard.CallRequest) (switchboard.Call, error) {
	for _, p := range s.equipment.present().Devices().Phones() {
		if p.Name == call.Trunk && !p.Phone.Keys {
			call.Owner = 0
		}
	}
	return s.telephony.calls.Place(by, call)
}

// pushTo sends a push message to a unit's phones, unless it belongs to an exercise in which push takes no part.
func (s *orderDesk) pushTo(ctx context.Context, unit fusion.Number, item silentphone.Thing) {
	if s.push == nil || !s.people.directory.Admits(dutyroom.PushGateway, item.Exercise) {
		return
	}
	if item.Exercise != "" {
		item.Text = notify.MarkedText(item.Text)
	}
	s.push.Push(ctx, unit, item)
}

// openPush returns nil if the site has configured no push service.
func (s *orderDesk) openPush() (*webpush.Phones, error) {
	if len(s.cfg.Push.Hosts) == 0 {
		return nil, nil
	}
	if c := s.cfg.Push.Contact; !strings.HasPrefix(c, "mailto:") && !strings.HasPrefix(c, "https://") {
		return nil, fmt.Errorf("push.contact: %q is no address such as mailto:duty@county.example; push services ask for one", c)
	}
	secret, err := s.data.Authority.PushKey()
	if err != nil {
		return nil, err
	}
	sender, err := webpush.New(webpush.Config{Hosts: s.cfg.Push.Hosts, Contact: s.cfg.Push.Contact, Secret: secret,
		Now: time.Now})
	if err != nil {
		return nil, err
	}
	s.equipment.gateways.AddShown(dutyroom.PushGateway, " (Web Push)", sender.State)
	return webpush.NewPhones(sender, s.node, s.people.directory.Name, s.log), nil
}

// ringing implements api.Ringing. It reports whether a unit whose page is silent can be called at its
// extension, and at an outside number.
func (s *orderDesk) ringing(unit fusion.Number) (extension, outside bool) {
	if s.cfg.Alerts.Silent <= 0 { // such calls are switched off
		return false, false
	}
	return s.telephony.sip.Registered(unit), len(s.equipment.present().OutgoingTrunks()) > 0
}
