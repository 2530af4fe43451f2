package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ReserveUse says whether a command may use the disk's reserve.
type ReserveUse uint8

// The uses, from the least to the most that is allowed.
const (
	NoReserve    ReserveUse = iota // it is refused until the disk has room
	ReserveShare                   // any device can cause it, so each author gets only a share of the reserve
	WholeReserve
)

// ReserveUseOf decides about a command. The reserve is for calls for help, warnings, flash messages, orders
// and revocations, for the plans that issue them, and for commands that make room.
func ReserveUseOf(cmd command.Command) ReserveUse {
	switch cmd.Type { // these two contain other commands or ops, which decide
	case command.Batch:
		return batchReserveUse(cmd)
	case command.RelayTake:
		return reserveIf(RelayTaking.vital)(cmd)
	}
	if use := declared.commands[cmd.Type].reserve; use != nil {
		return use(cmd)
	}
	return NoReserve
}

func wholeReserve(command.Command) ReserveUse { return WholeReserve }
func reserveShare(command.Command) ReserveUse { return ReserveShare }

// reserveIf allows the whole reserve to the payloads that are vital.
func reserveIf[T any](vital func(T) bool) func(command.Command) ReserveUse {
	return func(cmd command.Command) ReserveUse {
		if x, err := payload[T](cmd); err == nil && vital(x) {
			return WholeReserve
		}
		return NoReserve
	}
}

// shareIf allows a share of the reserve to the payloads that are vital.
func shareIf[T any](vital func(T) bool) func(command.Command) ReserveUse {
	return func(cmd command.Command) ReserveUse { return min(reserveIf(vital)(cmd), ReserveShare) }
}

// batchReserveUse allows a batch what it allows the least of its commands.
func batchReserveUse(cmd command.Command) ReserveUse {
	b, err := payload[BatchChange](cmd)
	if err != nil {
		return NoReserve
	}
	use := WholeReserve
	for _, inner := range b.Commands {
		if inner.Type == command.Batch {
			return NoReserve
		}
		use = min(use, ReserveUseOf(inner))
	}
	return use
}

func (x RelayTaking) vital() bool {
	for _, letter := range x.Letters {
		if _, content, err := op.Read(letter.Data); err != nil || !VitalLetter(content) {
			return false
		}
	}
	return true
}

// VitalLetter reports whether a letter from another site may use the disk's reserve. Definitions are vital too:
// they carry revocations, and alerts, warnings and messages wait for them.
func VitalLetter(c op.Content) bool {
	o, is := c.(*op.Op)
	if !is {
		return true // acknowledgements and voids make room
	}
	return declared.ops[o.Type].vital || o.Level().Above(fusion.Immediate) || isShortPlea(o)
}

// shortPlea is the longest text, in octets, that another site's phone can write into our reserve.
const shortPlea = 1500

func isShortPlea(o *op.Op) bool {
	if o.Type != op.MessageSent {
		return false
	}
	x, err := opPayload[messageOp](o)
	return err == nil && len(x.Text) <= shortPlea && Message{From: x.From, To: x.To, Text: x.Text}.callsForHelp()
}
