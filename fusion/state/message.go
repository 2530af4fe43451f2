package state

import (
	"cmp"
	"slices"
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
				run: (*change).postMessage, class: Holdable, reserve: messageReserveUse, usesNew: Message.usesNew,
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

func (m Message) usesNew() bool {
	return m.Came != 0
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

// MessageOf returns the message that a command will post, without its Seq.
func MessageOf(cmd command.Command) (Message, error) {
	var m Message
	if cmd.Type != command.MessagePost {
		return m, bad("not_a_message", "the command is of type %d", cmd.Type)
	}
	if err := command.UnmarshalLoose(cmd.Payload, &m); err != nil {
		return m, bad("bad_payload", "%v", err)
	}
	m.ID, m.By, m.Seq, m.Expired, m.Keep = cmd.ID, cmd.By, 0, false, false
	m.HLC = cmp.Or(m.HLC, cmd.HLC)
	m.At = cmp.Or(m.At, Millis(cmd.At))
	m.Verdict = cmp.Or(m.Verdict, verdictOn(cmd, cmd.ID))
	m.Plea = pleaOf(m)
	if m.Verdict == VerdictUnclear && m.Outside == nil && slices.Contains(m.To, DutyRoom(m.From)) {
		m.Unclear = &Unclear{}
	}
	return m, nil
}

// postMessage accepts a message. Each unit and position in To gets a receipt at once. Members of a group get
// theirs when they receive the message (addReceipt), so a message to 2000 people is one record until then.
func (c *change) postMessage(m Message) error {
	m.Verdict, m.Came = cmp.Or(m.Verdict, c.verdict()), 0
	if m.DutyRoom { // a phone's message: the duty room may stand in for its recipients
		return c.postForPhone(m)
	}
	return c.acceptMessage(m, c.checkFiles)
}

// acceptMessage is postMessage with the caller's check of the attachments.
func (c *change) acceptMessage(m Message, checkFiles func(Message) error) error {
	if m.ID.IsZero() {
		m.ID = c.cmd.ID
	}
	c.target = m.ID.String()
	if m.ID != c.cmd.ID {
		return bad("bad_id", "a message's ID is its request ID")
	}
	if kv.Has(c, tMessage.OfID(m.ID)) {
		return nil // after a restore, a phone repeats the message that the site has made of its report
	}
	if err := cmp.Or(c.checkMessage(&m), c.checkNoCallOff(m)); err != nil {
		return err
	}
	// A text from outside may be added to an earlier message instead of becoming a new one.
	if m.Outside != nil {
		if addedToEarlier, err := c.acceptOutside(&m); addedToEarlier || err != nil {
			return err
		}
	}
	kinds, err := c.checkParties(m)
	if err != nil {
		return err
	}
	if err := checkFiles(m); err != nil {
		return err
	}
	c.hastenAnswer(&m) // flash, if a dispatcher writes to a terminal with an open alert
	c.markAndNumber(&m)
	c.nameOrder(&m)
	c.madeObject = true
	c.awaitReader(&m) // notes whether it waits for a dispatcher
	c.indexMessage(m)
	c.saveMessage(m)
	c.createReceipts(m, kinds)
	c.logPartnersFlash(m)
	c.takePartnersMessage(m)
	c.index().Fill() // writes a block of the search index, if one is due
	// File it under the incident that its position works on.
	c.fileFromPosition(m.Position, MessageItem, m.ID)
	if m.Outside == nil || m.From.Addressable() { // other sites can't be told of a sender without a number
		c.relayMessage(m)
	}
	return c.takeCoded(m) // files a report if the text is a coded one
}

// checkMessage validates a message. It also sorts the recipients.
func (c *change) checkMessage(m *Message) error {
	if err := c.checkMessageText(m.Text); err != nil {
		return err
	}
	if err := checkPrecedence(m.Precedence); err != nil {
		return err
	}
	if err := checkLabel("exercise", m.Exercise); err != nil {
		return err
	}
	m.To = slices.Compact(slices.Sorted(slices.Values(m.To)))
	switch {
	case m.Text == "" && len(m.Attachments) == 0:
		return bad("empty_message", "a message has text or a file")
	case len(m.To) == 0 || len(m.To) > MaxRecipients:
		return bad("bad_recipients", "a message goes to 1 to %d recipients", MaxRecipients)
	}
	return c.checkLifetime(m)
}

// checkParties checks the sender and the recipients, and returns each recipient's kind.
func (c *change) checkParties(m Message) (kinds []string, err error) {
	from, there := kv.Get[Unit](c, tUnit.Of(m.From))
	if !there && m.Outside == nil {
		return nil, missing("unit_unknown", "no unit %s", m.From)
	}
	if from.Revoked {
		return nil, fusion.E(fusion.NotAllowed, "unit_revoked", "unit %s is revoked", m.From)
	}
	if m.Position != 0 {
		if _, err := c.position(m.Position); err != nil {
			return nil, err
		}
	}
	terminal := c.isTerminal()
	for _, to := range m.To {
		kind := kindOf(c, to) // "group", "unit", "position", or "" if the number is unknown
		switch {
		case terminal && to == DutyRoom(m.From): // always a valid recipient
		case terminal && kind == "":
			err = checkNumber(to) // the home site knows all others
		case kind == "" && c.mayWriteToFarDutyRoom(m.From, to):
		case kind == "":
			err = c.unknownRecipient(to)
		default:
			err = checkReachable(to)
		}
		if err != nil {
			return nil, err
		}
		kinds = append(kinds, kind)
	}
	return kinds, nil
}

// unknownRecipient refuses a recipient that isn't known here, even if its site may tell us of it later. Only
// that site knows whether it shares the number with us, so the message might silently never be delivered.
func (c *change) unknownRecipient(to fusion.Number) error {
	p := c.peerOf(to.Site())
	if !p.enrolled() {
		return missing("recipient_unknown", "nobody has the number %s", to)
	}
	if copied, _ := kv.Get[copyOf](c, tCopy.Of(to)); copied.Gone {
		return missing("recipient_unknown", "group %s has ended, or is no longer shared with this site", to)
	}
	return missing("recipient_not_told", "number %s is of site %d, which has not told this site of it yet", to, p.Site)
}

// checkFiles checks that a message's attachments are stored, and adds the references that keep them.
func (c *change) checkFiles(m Message) error {
	if len(m.Attachments) > MaxFiles {
		return bad("too_many_files", "a message carries at most %d files", MaxFiles)
	}
	for _, a := range m.Attachments {
		if err := c.checkAttachment(a); err != nil {
			return err
		}
		if !kv.Has(c, tFile.Named(a.Hash)) {
			return missing("file_unknown", "file %s is not stored", a.Hash)
		}
		c.Set(tFileRef.Named(a.Hash).ID(m.ID), kv.Present)
	}
	return nil
}

// markAndNumber sets a message's exercise mark and its Seq. If it is doubtful whether the text belongs to an
// exercise, a note says so. A text from the field that says "this is no exercise" makes its sender's alerts
// real.
func (c *change) markAndNumber(m *Message) {
	if exercise := c.self().Exercise; exercise != "" && !c.staysReal(*m) {
		m.Exercise = cmp.Or(m.Exercise, exercise)
	}
	if !isCodedReport(m.Text) { // a coded report gets its note in takeCoded
		m.Text = c.withLateNote(m.Text, m.Exercise, c.writtenAt(*m))
		if m.Exercise != "" && c.mayBeReal(*m) {
			m.Text = withMayBeRealNote(m.Text)
		}
	}
	if m.Exercise == "" && deniesExercise(m.Text) && c.isFromField(*m) {
		c.believeDenial(m.From)
	}
	c.numberMessage(m)
}

func (c *change) numberMessage(m *Message) {
	c.counters.Message++
	m.Seq, m.By, m.Expired, m.Keep = c.counters.Message, c.cmd.By, false, false
	m.HLC = cmp.Or(m.HLC, c.cmd.HLC)
	m.At = cmp.Or(m.At, c.at())
}

// messageIndexKeys returns the keys of the index entries that lead to a message's ID.
func messageIndexKeys(m Message) []kv.Key {
	out := []kv.Key{tMessageTime.Seq(m.HLC).U64(m.Seq), tMessageSeq.Seq(m.Seq)}
	for _, n := range slices.Compact(slices.Sorted(slices.Values(append([]fusion.Number{m.From}, m.To...)))) {
		out = append(out, tMailbox.Of(n).U64(m.HLC).U64(m.Seq))
	}
	if m.Lifetime > 0 && !m.Expired {
		out = append(out, m.lifetimeKey())
	}
	if m.WaitsForReader() {
		out = append(out, m.unreadKeys()...)
	}
	return append(out, m.lateKeys()...)
}

func (c *change) indexMessage(m Message) {
	for _, k := range messageIndexKeys(m) {
		c.Set(k, m.ID[:])
	}
	c.indexHeeded(m)
	c.noteMessagePace()
	c.index().Add(m.Seq, m.Text)
	c.noteUrgentMessage(m)
	c.noteMessageCame(m)
}

// createReceipts makes the receipts of the units and positions in To. A terminal makes none: its home site
// does.
func (c *change) createReceipts(m Message, kinds []string) {
	if c.isTerminal() {
		return
	}
	for i, to := range m.To {
		if kinds[i] == "group" {
			continue
		}
		if m.Sign {
			c.Set(tUnsigned.Of(to).U64(m.Seq), m.ID[:])
		}
		r := Receipt{Message: m.ID, Recipient: to}
		c.saveReceipt(r, Accepted)
	}
}

// saveReceipt advances a receipt to a state, and returns it.
func (c *change) saveReceipt(r Receipt, to ReceiptState) Receipt {
	r.State = to
	r.Steps = append(r.Steps, ReceiptStep{State: to, At: c.at(), By: c.cmd.By})
	c.Save(receiptKey(r.Message, r.Recipient), r)
	c.emit("receipt", r.Message.String()+"/"+r.Recipient.String(), r)
	return r
}

// addReceipt advances a receipt. The recipient is in To, or belongs to a group in To.
func (c *change) addReceipt(x ReceiptChange) error {
	c.target = x.Message.String() + "/" + x.Recipient.String()
	if !x.State.Valid() {
		return bad("bad_receipt", "no state of a receipt %d", x.State)
	}
	m, r, err := c.receiptFor(x.Message, x.Recipient)
	if err != nil {
		return err
	}
	if x.State <= r.State {
		return nil
	}
	if x.State == Signed {
		c.Delete(tUnsigned.Of(x.Recipient).U64(m.Seq))
	}
	c.relayReceipt(m, c.saveReceipt(r, x.State))
	c.noteLateSignature(m, x.State)
	c.readAtDesk(m, x.State) // once a dispatcher has read it, the other desks stop announcing it
	return nil
}

// checkRecipient checks that a number without a receipt may give one for a message.
func (c *change) checkRecipient(m Message, n fusion.Number) error {
	if c.mayReadAtDesk(m, n) || c.isForFormerMember(m, n) {
		return nil
	}
	for _, to := range m.To {
		if isEndedGroup(c, to) && kindOf(c, n) != "" {
			return nil // the group is gone, so any known number may: otherwise the message would stay unread
		}
		g, isGroup := kv.Get[Group](c, tGroup.Of(to))
		if !isGroup {
			continue
		}
		if kv.Has(c, memberKey(to, n)) {
			return nil
		}
		kind := kindOf(c, n)
		if kind == "position" || (g.Open && kind == "unit") {
			return nil
		}
	}
	return fusion.E(fusion.NotAllowed, "no_recipient", "message %s did not go to %s", m.ID, n)
}

// FirstTemporary is the lowest local number of a temporary group.
const FirstTemporary = 9000

// isEndedGroup reports whether a number that a message went to was a temporary group, which is gone now.
func isEndedGroup(r kv.Source, n fusion.Number) bool {
	return !n.InBook() && n.Local() >= FirstTemporary && kindOf(r, n) == ""
}

// dropMessage deletes a message with its index entries, receipts and references, and leaves a tombstone.
func (c *change) dropMessage(m Message) {
	keys := append(messageIndexKeys(m), tMessage.OfID(m.ID))
	c.index().Remove(m.Seq, m.Text)
	for _, to := range m.To {
		keys = append(keys, tUnsigned.Of(to).U64(m.Seq))
	}
	for _, a := range m.Attachments {
		keys = append(keys, tFileRef.Named(a.Hash).ID(m.ID))
	}
	for _, a := range m.Attachments {
		c.watchFile(a.Hash) // retention checks whether the file is still needed
		c.stopAwaiting(a.Hash, m.ID)
	}
	receipts := kv.Keys(c, tReceipt.OfID(m.ID), noLimit)
	carried := c.carriageKeys(m.ID)
	missed := kv.Keys(c, tMissed.OfID(m.ID), noLimit)
	c.Delete(slices.Concat(keys, c.heededKeys(m), receipts, carried, missed)...)
	c.forgetUnopened(m)
	c.forgetFormerMembers(m)
	c.forgetMessageCame(m.ID)
	c.leaveTombstone(m.ID)
	c.emitDeleted("message", m.ID.String())
}

func messageBySeq(r kv.Source, seq uint64) (Message, bool) {
	return kv.Get[Message](r, tMessage.OfID(kv.IDAt(r, tMessageSeq.Seq(seq))))
}

// receiptFor returns a message and a recipient's receipt for it, which is new if there was none.
func (c *change) receiptFor(id fusion.ID, recipient fusion.Number) (Message, Receipt, error) {
	m, there := kv.Get[Message](c, tMessage.OfID(id))
	if !there {
		return m, Receipt{}, missing("message_unknown", "no message %s", id)
	}
	if r, there := kv.Get[Receipt](c, receiptKey(id, recipient)); there {
		return m, r, nil
	}
	return m, Receipt{Message: id, Recipient: recipient}, c.checkRecipient(m, recipient)
}

func (c *change) checkAttachments(list []Attachment) error {
	if len(list) > MaxFiles {
		return bad("too_many_files", "a message carries at most %d files", MaxFiles)
	}
	for _, a := range list {
		if err := c.checkAttachment(a); err != nil {
			return err
		}
	}
	return nil
}
