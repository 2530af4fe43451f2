package telephone

import (
	"context"

	"github.com/emiago/sipgo/sip"
)

// optionsProbe is what we know of an exchange that we don't register with.
type optionsProbe struct {
	due     bool // the first call of sendOptions only sets this; later calls send a request
	answers bool // it has answered at least once
}

// sendOptions asks the exchange by OPTIONS whether it is up. Some exchanges never answer that, so silence
// counts only after a first answer.
func (t *trunk) sendOptions(ctx context.Context, d *dialog) (err error) {
	if !t.options.due {
		t.options.due = true
		return nil
	}
	for _, a := range t.addrsInConfigOrder() {
		t.directTo(d, a) // directs the dialog to this one of the exchange's addresses
		try, cancel := context.WithTimeout(ctx, t.server.cfg.Timers.PingTimeout)
		_, err = t.server.roundTrip(try, t.server.inDialog(d, sip.OPTIONS, nextCSeq))
		cancel()
		if err == nil {
			t.options.answers = true
			t.prefer(a)
			t.noteAnswering()
			return nil
		}
	}
	if !t.options.answers {
		return nil
	}
	return asNoAnswer(err)
}

// PingTrunk sends OPTIONS to a trunk's addresses, and returns the status of the first answer.
func (s *Server) PingTrunk(ctx context.Context, name string) (status int, err error) {
	t := s.trunk(name)
	if t == nil {
		return 0, errNoName
	}
	err = t.noAddress()
	d := t.newCheckDialog()
	for _, a := range t.addrsInConfigOrder() {
		t.directTo(d, a)
		try, cancel := context.WithTimeout(ctx, s.cfg.Timers.PingTimeout)
		res, failure := s.roundTrip(try, s.inDialog(d, sip.OPTIONS, nextCSeq))
		cancel()
		if err = failure; err == nil {
			return res.StatusCode, nil
		}
	}
	return 0, err
}
