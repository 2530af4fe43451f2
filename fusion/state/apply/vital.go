package apply

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ReserveUse says whether a command may use the reserve: the space that a nearly full disk keeps for vital
// things.
type ReserveUse uint8

// The uses, from the least to the most that is allowed.
const (
	NoReserve    ReserveUse = iota // it is refused until the disk has room
	ReserveShare                   // any device can cause it, so each author gets only a share of the reserve
	WholeReserve
)

// ReserveUseOf decides about a command. The reserve is for calls for help, warnings, flash messages, orders
// and revocations, for the plans that issue them, and for commands that make room.
func (m *Machine) ReserveUseOf(cmd command.Command) ReserveUse {
	switch cmd.Type { // these two contain other commands or ops, which decide
	case command.Batch:
		return m.batchReserveUse(cmd)
	case command.RelayTake:
		return m.takingReserveUse(cmd)
	}
	if use := m.commands[cmd.Type].reserve; use != nil {
		return use(cmd)
	}
	return NoReserve
}

// UseWholeReserve and UseReserveShare are values for OnCommand.Reserve.
func UseWholeReserve(command.Command) ReserveUse { return WholeReserve }
func UseReserveShare(command.Command) ReserveUse { return ReserveShare }

// reserveIf allows the whole reserve to the payloads that are vital.
func reserveIf[T any](vital func(T) bool) func(command.Command) ReserveUse {
	return func(cmd command.Command) ReserveUse {
		if x, err := Payload[T](cmd); err == nil && vital(x) {
			return WholeReserve
		}
		return NoReserve
	}
}

// ShareIf allows a share of the reserve to the payloads that are vital.
func ShareIf[T any](vital func(T) bool) func(command.Command) ReserveUse {
	return func(cmd command.Command) ReserveUse { return min(reserveIf(vital)(cmd), ReserveShare) }
}

// batchReserveUse gives a batch the smallest allowance among its commands.
func (m *Machine) batchReserveUse(cmd command.Command) ReserveUse {
	b, err := Payload[state.BatchChange](cmd)
	if err != nil {
		return NoReserve
	}
	use := WholeReserve
	for _, inner := range b.Commands {
		if inner.Type == command.Batch {
			return NoReserve
		}
		use = min(use, m.ReserveUseOf(inner))
	}
	return use
}

func (m *Machine) takingReserveUse(cmd command.Command) ReserveUse {
	x, err := Payload[state.RelayTaking](cmd)
	if err != nil {
		return NoReserve
	}
	return m.lettersReserveUse(x)
}

// lettersReserveUse gives a set of letters the smallest allowance among them.
func (m *Machine) lettersReserveUse(x state.RelayTaking) ReserveUse {
	use := WholeReserve
	for _, letter := range x.Letters {
		_, content, err := op.Read(letter.Data)
		if err != nil {
			return NoReserve
		}
		use = min(use, m.ReserveUseOfLetter(content))
	}
	return use
}

// ReserveUseOfLetter decides about a letter from another site. Definitions are vital too: they carry revocations,
// and alerts, warnings and messages wait for them.
func (m *Machine) ReserveUseOfLetter(c op.Content) ReserveUse {
	o, isOp := c.(*op.Op)
	if isOp {
		o = o.Inside()
	}
	switch {
	case !isOp: // an acknowledgement, or a note that an op will never come: both make room
		return WholeReserve
	case m.ops[o.Type].vital || o.Level().Above(fusion.Immediate):
		return WholeReserve
	case isShortPlea(o), isVitalReport(o):
		return ReserveShare
	}
	return NoReserve
}

// isVitalReport reports whether an op has a report's title and figures, its receipt, or a text that calls for help.
func isVitalReport(o *op.Op) bool {
	if o.Type != op.ReportSent {
		return o.Type == op.ReportBriefed || o.Type == op.ReportAnswered
	}
	x, err := state.OpPayload[state.ReportOp](o)
	return err == nil && CallsForHelp(x.Form)
}

// shortPlea is the longest text, in octets, that another site's phone can write into our reserve.
const shortPlea = 1500

func isShortPlea(o *op.Op) bool {
	x, isPlea := pleaIn(o)
	return isPlea && len(x.Text) <= shortPlea
}

// pleaIn returns an op's message, and reports whether that calls for help.
func pleaIn(o *op.Op) (state.MessageOp, bool) {
	if o.Type != op.MessageSent {
		return state.MessageOp{}, false
	}
	x, err := state.OpPayload[state.MessageOp](o)
	return x, err == nil && state.Message{From: x.From, To: x.To, Text: x.Text}.CallsForHelp()
}

// PleasIn implements state.Rules.
func (m *Machine) PleasIn(v *state.View, refused state.RelayTaking) (pleas []state.Message, _ error) {
	site, err := v.Site()
	if err != nil {
		return nil, err
	}
	least := m.lettersReserveUse(refused)
	for _, letter := range refused.Letters {
		_, content, _ := op.Read(letter.Data) // an unreadable letter is no op
		o, isOp := content.(*op.Op)
		if !isOp || letter.Dest != site.Number || m.ReserveUseOfLetter(o) > least {
			continue
		}
		if o, _ = v.OpInside(o); o == nil {
			continue
		}
		x, isPlea := pleaIn(o)
		if !isPlea {
			continue
		}
		plea := state.Message{ID: o.ID, From: o.Origin.Unit(), Text: x.Text, Exercise: o.Exercise}
		if !o.Origin.Terminal() { // we may not speak for another site's unit, so the text names it
			peer, _ := v.Peer(o.Origin)
			name, _ := v.NameOf(x.From)
			plea.From, plea.Outside = 0, &state.Outside{Number: x.From.String()}
			plea.Text = "【" + peer.Name + " " + cmp.Or(name, x.From.String()) + "】" + x.Text
		}
		pleas = append(pleas, plea)
	}
	return pleas, nil
}
