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
