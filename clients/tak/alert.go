package tak

import (
	"cmp"
	"context"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/fusion"
)

// raise calls for help in the name of the certificate, whoever the event names. An app repeats its alert every few
// seconds. That is no new press while the alert is open, but it is one after a dispatcher has cleared it.
func (s *session) raise(ctx context.Context, e cot.Event) {
	if s.device.alerted.Load() {
		if p, err := s.account.Picture(); err == nil && p.Calling {
			return
		}
	}
	const maxKind = 60 // octets
	kind := fusion.Label(e.Detail.Child("emergency").Attr("type"), maxKind)
	held, err := s.account.Alert(ctx, s.picture.Load().alertGroup(), "TAK "+cmp.Or(kind, "SOS"), e.Point)
	s.device.alerted.Store(true)
	s.catchingUp.Lock()
	defer s.catchingUp.Unlock()
	if err != nil || held {
		s.say(textAlertUnsure)
		return
	}
	s.say(textAlertRaised)
}

// alertGroup returns the person's first group, since an app has no selected one. A guest's account chooses itself.
func (p *Picture) alertGroup() fusion.Number {
	for _, g := range p.Groups {
		if g.Member && !p.Guest {
			return g.Number
		}
	}
	return 0
}

// cancelAlert tells the duty room. Only a dispatcher ends an alert, since a key may be pressed by mistake.
func (s *session) cancelAlert(ctx context.Context) {
	s.device.alerted.Store(false)
	if p, err := s.account.Picture(); err != nil || !p.Calling {
		return
	}
	if _, err := s.account.Write(ctx, nil, textCancelForDesk); err != nil {
		s.say(textNotSent + textCancelForDesk)
		return
	}
	s.say(textCancelled)
}
