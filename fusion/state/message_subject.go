package state

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// messageSubject declares messages and their receipts.
func messageSubject() subject {
	return subject{
		commands: commands{
			command.MessagePost: onCommand[Message]{
				run: (*change).postMessage, class: Holdable, reserve: messageReserveUse, version: Message.version,
				files: func(x Message) []string { return hashesOf(x.Attachments) },
			},
			command.ReceiptAdd: onCommand[ReceiptChange]{
				run: (*change).addReceipt, class: Holdable, reserve: reserveShare,
			},
			command.ObjectKeep: onCommand[KeepChange]{run: (*change).keepObject, audit: "object.keep", class: Holdable},
		},
		events: events{
			"message": eventOf[Message],
			"receipt": eventOf[Receipt],
		},
		ops: ops{
			op.MessageSent: onOp[messageOp]{
				claim:    messageOp.claim,
				fromSite: (*change).takeMessage, fromTerminal: (*change).postForTerminal, brings: refByID(messageRef),
				files: func(x messageOp) []Attachment { return x.Attachments },
			},
			op.MailSent: onOp[mailOp]{
				claim:    mailOp.claim,
				fromHome: (*change).takeMail,
				files:    func(x mailOp) []Attachment { return x.Attachments },
			},
			op.ReceiptMade: onOp[receiptOp]{
				claim:    receiptOp.claim,
				fromSite: (*change).takeReceipt, fromTerminal: (*change).receiptOfTerminal,
				fromHome: (*change).receiptFromHome, vital: true,
			},
			op.ReceiptsMade: onOp[receiptsOp]{claim: receiptsOp.claim, fromSite: (*change).takeReceipts, vital: true},
			op.SignaturesSummed: onOp[signaturesOp]{
				claim: signaturesOp.claim, fromSite: (*change).takeSignatures, vital: true,
			},
			op.MessageMissed: onOp[missedOp]{thin: op.State, fromSite: (*change).takeMissed, vital: true},
		},
		again: resenders{
			"message":  resend(tMessage.OfID, (*change).messageAgain),
			"receipt":  (*change).receiptAgain,
			"receipts": (*change).receiptsAgain,
			"missed":   resend(tMessage.OfID, (*change).missedAgain),
		},
		holder:    holds[Message]{key: tMessage.OfID, files: Message.files, arrived: (*change).messageArrived},
		lifetimes: retainBy(currentMoment, (*change).endLifetimes, lifetimesOver),
		retention: retainBy(messageAge, (*change).retainMessages, messagesBefore),
	}
}

func (m Message) version() uint32 {
	return max(needs(OutsideSince, m.Outside != nil || m.Plea != nil), needs(DutyRoomSince, m.DutyRoom || m.PassedOn),
		needs(WrittenSince, m.Written != 0), needs(RealMessageSince, m.Real), needs(ThinSince, m.Vouch != nil),
		needs(VerdictSince, m.Verdict != "" || m.Unclear != nil), needs(FieldsSince, !m.Writer.IsZero()),
		needs(OrdersStandSince, !m.Order.IsZero() || !m.CallsOff.IsZero()), needs(DurationsSince, m.Came != 0))
}

// messageReserveUse says how much of a full disk's reserve a message may use. It has a right to the reserve
// if it is flash or above, comes through a gateway, or calls for help.
func messageReserveUse(cmd command.Command) ReserveUse {
	use := reserveIf(func(m Message) bool { return m.Precedence.Above(fusion.Immediate) })(cmd)
	if use == NoReserve && cmd.By == "system" {
		return ReserveShare // a text through a gateway may be a warning, a reply to one, or a call for help
	}
	return max(use, shareIf(Message.CallsForHelp)(cmd))
}

func (m Message) files() ([]string, FileWorth) {
	worth := FileWorth{Urgent: m.Precedence.Above(fusion.Immediate), Keep: m.Keep, At: m.HereSince()}
	return hashesOf(m.Attachments), worth
}

func (c *change) messageArrived(id fusion.ID) bool {
	m, there := kv.Get[Message](c, tMessage.OfID(id))
	if there {
		c.emit("message", id.String(), m)
	}
	return there
}

func (c *change) messageAgain(m Message, dest fusion.Site) {
	c.Delete(tCarriage.OfID(m.ID).Site(dest))
	c.sendMessage(m, []fusion.Site{dest})
}

func (c *change) missedAgain(m Message, _ fusion.Site) { c.tellMissed(m) }

// receiptAgain takes a name of the form "message/recipient".
func (c *change) receiptAgain(dest fusion.Site, name string) {
	message, recipient, _ := strings.Cut(name, "/")
	id, idErr := fusion.ParseID(message)
	n, numberErr := fusion.ParseAddress(recipient, dest)
	if idErr != nil || numberErr != nil {
		return
	}
	ifExists(c, tMessage.OfID(id), func(m Message) {
		ifExists(c, receiptKey(id, n), func(r Receipt) { c.relayReceipt(m, r) })
	})
}

// messagesBefore lists the messages that were written and came before until, and aren't flagged.
func messagesBefore(r kv.Source, until Millis, limit int) (due []fusion.ID) {
	kv.Scan(r, tMessageTime.Key(), nil, ascending, func(_ kv.Key, id []byte) bool {
		m, there := kv.Get[Message](r, tMessage.OfID(fusion.ID(id)))
		if !there || m.Keep {
			return true
		}
		if Millis(m.HLC>>hlcCounterBits) >= until || len(due) >= limit {
			return false
		}
		if m.Came < until {
			due = append(due, m.ID)
		}
		return true
	})
	return due
}

func (c *change) retainMessages(until Millis, limit *int) {
	for _, id := range messagesBefore(c, until, *limit) {
		m, _ := kv.Get[Message](c, tMessage.OfID(id))
		if !c.Roomy() || !c.index().Fits(m.Text) {
			return
		}
		c.dropMessage(m)
		*limit--
	}
}
