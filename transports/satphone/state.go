package satphone

import (
	"fmt"
	"time"

	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/capture"
)

var _ transports.Gateway = (*Phone)(nil)

const barsUnknown = -1

// Name implements transports.Gateway.
func (p *Phone) Name() string { return p.cfg.Name }

// State implements transports.Gateway.
func (p *Phone) State() transports.GatewayState {
	s := p.Status()
	out := transports.GatewayState{
		Name: s.Name, Kind: "satphone", Port: p.cfg.Port, Up: s.Condition == Ready, Since: s.Since, Bars: barsUnknown,
		Bad: map[string]uint64{"pdus": s.Bad, "resets": s.Resets, "refused": s.Refused},
	}
	if s.Signal >= 0 && s.Signal <= maxSignal { // 0 is -113 dBm, and each step 2 dB
		out.Signal, out.Bars = fmt.Sprintf("%d dBm", 2*s.Signal-113), min(s.Signal/5, 5)
	}
	out.Facts = []transports.Fact{{Name: "waiting", Value: fmt.Sprint(s.Waiting)}, {Name: "sent", Value: fmt.Sprint(s.Sent)}, {Name: "received", Value: fmt.Sprint(s.Received)}}
	if s.Incomplete > 0 {
		out.Facts = append(out.Facts, transports.Fact{Name: "incomplete", Value: fmt.Sprint(s.Incomplete)})
	}
	if s.InCall {
		out.Facts = append(out.Facts, transports.Fact{Name: "in_call", Value: "1"})
	}
	switch s.Condition {
	case Unplugged:
		out.Fault, out.Why = transports.FaultUnplugged, s.Fault
	case Mute:
		out.Fault, out.Why = transports.FaultNoAnswer, "the modem does not answer; it is being reset"
	case Cardless:
		out.Fault, out.Why = transports.FaultNoCard, "no card, or one whose PIN is wrong: see pin_file"
	case Searching:
		out.Fault, out.Why = transports.FaultNoSignal, "no network: the antenna needs a free view to the south"
	case Ready:
		if s.CardBusy {
			out.Fault, out.Why = transports.FaultNoCard, "the card is busy, so received texts can't be read yet"
		}
	}
	if isFirstTry := s.Condition == Unplugged && s.Fault == ""; isFirstTry || s.Condition == Mute {
		p.heard.Show(&out, "a modem's answer to AT commands")
	}
	s.Missed.Show(&out, time.Now())
	return out
}

// Tap implements capture.Source.
func (p *Phone) Tap() *capture.Tap { return &p.tap }
