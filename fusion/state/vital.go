package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// ReserveUse says whether a command may use the disk's reserve.
type ReserveUse uint8

// The uses, from the least to the most that is allowed.
const (
	NoReserve    ReserveUse = iota // it is refused until the disk has room
	ReserveShare                   // any device can cause it, so each author gets only a share of the reserve
	WholeReserve
)

// ReserveUseOf decides about a command. The reserve is for alerts, warnings, flash messages, orders and
// revocations, for the plans that issue them, and for commands that make room.
func ReserveUseOf(cmd command.Command) ReserveUse {
	switch cmd.Type {
	case command.AlertRaise, command.AlertAck, command.AlertClear, command.AlertEscalate:
		if cmd.By == "system" { // a gateway's alarms are limited by its air time
			return WholeReserve
		}
		return ReserveShare
	case command.ReceiptAdd, command.UserSecretSet, command.UserEndSessions, command.PhoneRevoke:
		return ReserveShare
	case command.NoticeAdd, command.NoticeEnd, command.NoticeList, command.NoticeFind, command.NoticeClaim,
		command.NoticeOutlet, command.NoticeReport,
		command.PlanStart, command.RunLevel, command.StepProgress, command.ExerciseEnd, command.AlertReal,
		command.PhoneInviteEnd, command.UserDelete, command.UnitDelete, command.ExtensionDelete,
		command.MemberDelete, command.PeerCut, command.PeerHeard, command.PeerFollow, command.SituationLinkRevoke,
		command.Expire, command.EventsTrim, command.RelayForwarded:
		return WholeReserve
	case command.UserSet: // a new password ends the user's phones and sessions
		return reserveIf(cmd, func(x UserChange) bool { return x.User.Disabled || x.Secret != nil && x.User.Revision != 0 })
	case command.UnitSet:
		return reserveIf(cmd, func(u Unit) bool { return u.Revoked })
	case command.RollCallSet:
		return reserveIf(cmd, func(r RollCall) bool { return r.Order != "" })
	case command.RelayTake:
		return reserveIf(cmd, RelayTaking.vital)
	case command.MessagePost:
		return messageReserveUse(cmd)
	case command.Batch:
		return batchReserveUse(cmd)
	}
	return NoReserve
}

func reserveIf[T any](cmd command.Command, vital func(T) bool) ReserveUse {
	if x, err := payload[T](cmd); err == nil && vital(x) {
		return WholeReserve
	}
	return NoReserve
}

func messageReserveUse(cmd command.Command) ReserveUse {
	use := reserveIf(cmd, func(m Message) bool { return m.Precedence.Above(fusion.Immediate) })
	if use == NoReserve && cmd.By == "system" {
		return ReserveShare // a text through a gateway may be a warning, a reply to one, or a call for help
	}
	return use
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

// VitalLetter reports whether a letter from another site may use the disk's reserve.
func VitalLetter(c op.Content) bool {
	o, is := c.(*op.Op)
	if !is {
		return true // acknowledgements and voids make room
	}
	switch o.Type {
	case op.AlertChanged, op.AlertClimbed, op.NoticeSent, op.EvidenceSent, op.ReceiptMade,
		op.OrderChanged, op.MessageMissed, op.RivalsHeard, op.IncarnationChosen:
		return true
	case op.UnitDefined, op.GroupDefined, op.GroupGone, op.MembersChanged, op.SiteDescribed:
		return true // they carry revocations, and alerts, warnings and messages wait for them
	}
	return o.Level().Above(fusion.Immediate)
}
