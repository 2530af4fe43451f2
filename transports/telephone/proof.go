package telephone

import (
	"context"
	"errors"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// proof returns our credentials for a trunk. For a nil trunk they are empty.
func (t *trunk) proof() sipstack.Proof {
	if t == nil {
		return sipstack.Proof{}
	}
	return sipstack.Proof{User: t.cfg.User, Password: t.cfg.Password}
}

// challengeError translates the reason why a trunk's challenge wasn't answered into the text that the console
// knows.
func challengeError(err error) error {
	if errors.Is(err, sipstack.ErrRefused) {
		return errPassword
	}
	return err
}

// ask sends a request inside a dialog and waits for its final answer. Exchanges may ask for credentials for
// any request, even for the one that ends a call.
func (s *Server) ask(ctx context.Context, d *dialog, build func() *sip.Request) (*sip.Response, error) {
	return d.trunk.proof().Send(build, func(req *sip.Request) (*sip.Response, error) {
		if req.Method == sip.INVITE {
			d.keepCredentials(req)
			return s.reinvite(ctx, d, req)
		}
		res, err := s.roundTrip(ctx, req)
		if err == nil && req.Method == sip.UPDATE && res.IsSuccess() {
			d.refreshed(res) // takes the far end's new Contact address
		}
		return res, err
	})
}

// keepCredentials keeps an INVITE's credentials for its ACK.
func (d *dialog) keepCredentials(invite *sip.Request) {
	d.mu.Lock()
	d.credentials = sipstack.Proved(invite)
	d.mu.Unlock()
}
