package beidou

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/capture"
)

// heldFaults maps the reason why a terminal refuses to send (condition Held) to the fault and its
// explanation.
var heldFaults = map[Reason]struct{ fault, why string }{
	Inhibited: {transports.FaultTransmitter, "the system has told this card to be silent (发射抑制)"},
	Silence:   {transports.FaultTransmitter, "the terminal is set to radio silence (无线电静默)"},
	NoSignal:  {transports.FaultNoSignal, "no beam is locked: the terminal needs a free view to the south"},
	LowPower:  {transports.FaultTransmitter, "the terminal's battery is too low to send"},
}

const unknownBars = -1 // see transports.GatewayState.Bars

// unsentIsFault lets one failure pass, since a sentence may have been damaged on the wire.
const unsentIsFault = 2

var _ transports.Gateway = (*Terminal)(nil)

// Name implements transports.Gateway.
func (t *Terminal) Name() string { return t.cfg.Name }

// State implements transports.Gateway.
func (t *Terminal) State() transports.GatewayState {
	s := t.Status()
	out := transports.GatewayState{
		Name: s.Name, Kind: Name, Port: t.cfg.Port, Up: s.Condition == Ready, Since: s.Since, Bars: unknownBars,
		Bad: map[string]uint64{"sentences": s.Bad, "strange_cards": s.Strange, "refused": s.Refused,
			"for_other_cards": s.Overheard},
	}
	if s.Card.Number != 0 {
		out.Device = fmt.Sprintf("BDS-%d", s.Card.Generation)
		out.Facts = []transports.Fact{
			{Name: "card", Value: s.Card.Number.String()},
			{Name: "period_s", Value: fmt.Sprint(int(s.Card.Period.Seconds()))},
			{Name: "message_octets", Value: fmt.Sprint(s.Card.Octets(Code))},
			{Name: "waiting", Value: fmt.Sprint(s.Waiting)},
			{Name: "sent", Value: fmt.Sprint(s.Sent)},
			{Name: "received", Value: fmt.Sprint(s.Received)},
		}
		if wait := s.Next.Sub(t.cfg.Now()); wait > 0 && !s.Next.IsZero() {
			out.Facts = append(out.Facts, transports.Fact{Name: "sends_in_s", Value: fmt.Sprint(int(wait/time.Second) + 1)})
		}
	}
	best := Beam{}
	for _, b := range s.Beams {
		if b.Signal > best.Signal {
			best = b
		}
	}
	if s.Beams != nil {
		out.Signal, out.Bars = fmt.Sprintf("beam %d: %d", best.ID, best.Signal), min(best.Signal, 5)
		if s.Card.Generation == 3 { // one bar for every 4 dB above 32 dBHz
			out.Signal, out.Bars = fmt.Sprintf("beam %d: %d dBHz", best.ID, best.Signal), max(0, min((best.Signal-32)/4, 5))
		}
	}
	switch s.Condition {
	case Unplugged:
		out.Fault, out.Why = transports.FaultUnplugged, s.Fault
	case Mute:
		out.Fault, out.Why = transports.FaultNoAnswer, "nothing answers at the port: is it a Beidou terminal, at this baud rate?"
	case Cardless:
		out.Fault, out.Why = transports.FaultNoCard, "the terminal has no card that may send"
	case Doubled:
		out.Fault, out.Why = transports.FaultDoubled, "another terminal here has a card of the number "+s.Card.Number.String()
	case Held:
		out.Fault, out.Why = heldFaults[s.Why].fault, heldFaults[s.Why].why
	case Ready:
		out.Fault, out.Why = t.faultWhileReady(s)
	}
	if s.Condition == Mute {
		t.ear.Show(&out, "a Beidou terminal's sentence of interface 2.1 or BDS-3")
	}
	return out
}

func (t *Terminal) faultWhileReady(s Status) (fault, why string) {
	switch {
	case s.Unsent >= unsentIsFault:
		return transports.FaultNotSent, ""
	case t.cfg.Announced != 0 && t.cfg.Announced != s.Card.Number:
		return transports.FaultMisconfigured, "other sites are told another card than the terminal has: correct card"
	case s.Card.Guessed && s.Card.Generation == 2:
		return transports.FaultMisconfigured,
			"the card's level is unknown in the sentences of BDS-2: switch the terminal to those of BDS-3, or set bits"
	case s.Card.Guessed:
		return transports.FaultMisconfigured, "the card's level is unknown: set bits"
	case s.Card.Broadcast == 0 && slices.ContainsFunc(t.cfg.Peers, func(p Peer) bool { return p.Subordinate }):
		return transports.FaultMisconfigured,
			"the card reports no broadcast address: set broadcast, or remove subordinate"
	}
	return "", ""
}

// Run implements transports.Gateway.
func (t *Terminal) Run(ctx context.Context) error {
	t.work(ctx)
	return nil
}

// Tap implements capture.Source.
func (t *Terminal) Tap() *capture.Tap { return &t.tap }
