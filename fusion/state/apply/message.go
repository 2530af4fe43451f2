package apply

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// MessageSubject declares messages and their receipts. A receipt says how far a message has come for one recipient, up
// to "signed", and only advances. This file posts, indexes and deletes messages.
func MessageSubject() Subject {
	return Subject{
		Commands: Commands{
			command.MessagePost: OnCommand[state.Message]{
				Run: (*Change).PostMessage, Class: Holdable, Reserve: messageReserveUse, UsesNew: messageUsesNew,
				Files: func(x state.Message) []string { return HashesOf(x.Attachments) },
			},
			command.ReceiptAdd: OnCommand[state.ReceiptChange]{
				Run: (*Change).AddReceipt, Class: Holdable, Reserve: UseReserveShare,
			},
		},
		Events: Events{
			"message": EventOf[state.Message],
			"receipt": EventOf[state.Receipt],
		},
		Ops: Ops{
			op.MessageSent: OnOp[state.MessageOp]{
				Claim:    messageOpClaim,
				FromSite: (*Change).takeMessage, FromTerminal: (*Change).postForTerminal, Brings: RefByID(MessageRef),
				Files: func(x state.MessageOp) []state.Attachment { return x.Attachments },
			},
			op.MailSent: OnOp[state.MailOp]{
				Claim:    mailOpClaim,
				FromHome: (*Change).takeMail,
				Files:    func(x state.MailOp) []state.Attachment { return x.Attachments },
			},
			op.ReceiptMade: OnOp[receiptOp]{
				Claim:    receiptOp.claim,
				FromSite: (*Change).takeReceipt, FromTerminal: (*Change).receiptOfTerminal,
				FromHome: (*Change).receiptFromHome, Vital: true,
			},
			op.ReceiptsMade: OnOp[receiptsOp]{Claim: receiptsOp.claim, FromSite: (*Change).takeReceipts, Vital: true},
			op.SignaturesSummed: OnOp[signaturesOp]{
				Claim: signaturesOp.claim, FromSite: (*Change).takeSignatures, Vital: true,
			},
			op.MessageMissed: OnOp[missedOp]{Claim: missedOp.claim, FromSite: (*Change).takeMissed, Vital: true},
		},
		Again: Resenders{
			"message":  Resend(table.Message.OfID, (*Change).messageAgain),
			"receipt":  (*Change).receiptAgain,
			"receipts": (*Change).receiptsAgain,
			"missed":   Resend(table.Message.OfID, (*Change).missedAgain),
		},
		Holder:    Holds[state.Message]{Key: table.Message.OfID, Files: messageFiles, Arrived: (*Change).messageArrived},
		Lifetimes: RetainBy(CurrentMoment, (*Change).endLifetimes, lifetimesOver),
		Retention: RetainBy(MessageAge, (*Change).retainMessages, messagesBefore),
	}
}

// PostMessage accepts a message. Each unit and position in To gets a receipt at once. Members of a group get
// theirs when they receive the message (AddReceipt), so a message to 2000 people is one record until then.
func (c *Change) PostMessage(m state.Message) error {
	m.Verdict, m.Came = cmp.Or(m.Verdict, c.Verdict()), 0
	if m.DutyRoom { // a phone's message: the duty room may stand in for its recipients
		return c.postForPhone(m)
	}
	return c.acceptMessage(m, c.CheckFiles)
}

// acceptMessage is PostMessage with the caller's check of the attachments.
func (c *Change) acceptMessage(m state.Message, checkFiles func(state.Message) error) error {
	if m.ID.IsZero() {
		m.ID = c.Cmd.ID
	}
	c.Target = m.ID.String()
	if m.ID != c.Cmd.ID {
		return refuse.Bad("bad_id", "a message's ID is its request ID")
	}
	if kv.Has(c, table.Message.OfID(m.ID)) {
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
	kinds, err := c.CheckParties(m)
	if err != nil {
		return err
	}
	if err := checkFiles(m); err != nil {
		return err
	}
	c.Rules.On.MessagePosting.Run(c, &m)
	c.markAndNumber(&m)
	c.nameOrder(&m)
	c.MadeObject = true
	c.awaitReader(&m) // notes whether it waits for a dispatcher
	c.indexMessage(m)
	c.saveMessage(m)
	c.createReceipts(m, kinds)
	c.Rules.On.MessagePosted.Run(c, m)
	if m.Outside == nil || m.From.Addressable() { // other sites can't be told of a sender without a number
		c.RelayMessage(m)
	}
	return c.Rules.On.MessageSent.Run(c, m)
}

// PostOwn stores a message that the site has made from a report, without sending it to other sites. It returns false if
// the sender or a recipient is missing.
func (c *Change) PostOwn(m *state.Message) bool {
	kinds, err := c.CheckParties(*m)
	if err != nil || len(m.To) == 0 {
		return false
	}
	c.numberMessage(m)
	c.indexMessage(*m)
	c.saveMessage(*m)
	c.createReceipts(*m, kinds)
	return true
}

// checkMessage validates a message. It also sorts the recipients.
func (c *Change) checkMessage(m *state.Message) error {
	if err := c.checkMessageText(m.Text); err != nil {
		return err
	}
	if err := CheckPrecedence(m.Precedence); err != nil {
		return err
	}
	if err := state.CheckLabel("exercise", m.Exercise); err != nil {
		return err
	}
	m.To = slices.Compact(slices.Sorted(slices.Values(m.To)))
	switch {
	case m.Text == "" && len(m.Attachments) == 0:
		return refuse.Bad("empty_message", "a message has text or a file")
	case len(m.To) == 0 || len(m.To) > state.MaxRecipients:
		return refuse.Bad("bad_recipients", "a message goes to 1 to %d recipients", state.MaxRecipients)
	}
	return c.checkLifetime(m)
}

// CheckParties checks the sender and the recipients, and returns each recipient's kind.
func (c *Change) CheckParties(m state.Message) (kinds []string, err error) {
	from, there := kv.Get[state.Unit](c, table.Unit.Of(m.From))
	if !there && m.Outside == nil {
		return nil, refuse.Missing("unit_unknown", "no unit %s", m.From)
	}
	if from.Revoked {
		return nil, fusion.E(fusion.NotAllowed, "unit_revoked", "unit %s is revoked", m.From)
	}
	if m.Position != 0 {
		if _, err := c.position(m.Position); err != nil {
			return nil, err
		}
	}
	terminal := c.IsTerminal()
	for _, to := range m.To {
		kind := state.KindOf(c, to) // "group", "unit", "position", or "" if the number is unknown
		switch {
		case terminal && to == state.DutyRoom(m.From): // always a valid recipient
		case terminal && kind == "":
			err = checkNumber(to) // the home site knows all others
		case kind == "" && c.mayWriteToFarDutyRoom(m.From, to): // valid, although it has no record here
		case kind == "":
			err = c.unknownRecipient(to)
		default:
			err = state.CheckReachable(to)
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
func (c *Change) unknownRecipient(to fusion.Number) error {
	p := c.PeerOf(to.Site())
	if !p.Enrolled() {
		return refuse.Missing("recipient_unknown", "nobody has the number %s", to)
	}
	if copied, _ := kv.Get[CopyOf](c, table.Copy.Of(to)); copied.Gone {
		return refuse.Missing("recipient_unknown", "group %s has ended, or is no longer shared with this site", to)
	}
	return refuse.Missing("recipient_not_told", "number %s is of site %d, which has not told this site of it yet", to, p.Site)
}

// markAndNumber sets a message's exercise mark and its Seq. If it is doubtful whether the text belongs to an
// exercise, a note says so. A text from the field that says "this is no exercise" makes its sender's alerts
// real.
func (c *Change) markAndNumber(m *state.Message) {
	if exercise := c.Self().Exercise; exercise != "" && !c.staysReal(*m) {
		m.Exercise = cmp.Or(m.Exercise, exercise)
	}
	if !isCodedReport(m.Text) { // a coded report gets its note in takeCoded
		if c.needsLateNote(m.Exercise, c.WrittenAt(*m)) {
			m.Text = c.withNote(m.Text, lateNote, utf8.RuneCountInString)
		}
		if m.Exercise != "" && c.mayBeReal(*m) {
			m.Text = c.withNote(m.Text, state.MayBeRealNote, utf8.RuneCountInString)
		}
	}
	if m.Exercise == "" && state.DeniesExercise(m.Text) && c.isFromField(*m) {
		c.BelieveDenial(m.From)
	}
	c.numberMessage(m)
}

func (c *Change) numberMessage(m *state.Message) {
	c.Counters.Message++
	m.Seq, m.By, m.Expired, m.Keep = c.Counters.Message, c.Cmd.By, false, false
	m.HLC = cmp.Or(m.HLC, c.Cmd.HLC)
	m.At = cmp.Or(m.At, c.At())
}

func messageIndexKeys(m state.Message) []kv.Key {
	out := []kv.Key{table.MessageTime.Seq(m.HLC).U64(m.Seq), table.MessageSeq.Seq(m.Seq)}
	for _, n := range slices.Compact(slices.Sorted(slices.Values(append([]fusion.Number{m.From}, m.To...)))) {
		out = append(out, table.Mailbox.Of(n).U64(m.HLC).U64(m.Seq))
	}
	if m.Lifetime > 0 && !m.Expired {
		out = append(out, messageLifetimeKey(m))
	}
	if m.WaitsForReader() {
		out = append(out, unreadKeys(m)...)
	}
	return append(out, lateKeys(m)...)
}

func (c *Change) indexMessage(m state.Message) {
	for _, k := range messageIndexKeys(m) {
		c.Set(k, m.ID[:])
	}
	c.IndexHeeded(m)
	c.Rules.On.MessageNumbered.Run(c, m)
	c.noteUrgentMessage(m)
	c.noteMessageCame(m)
}

func (c *Change) saveMessage(m state.Message) {
	c.saveAndEmit(table.Message.OfID(m.ID), state.Event{Type: "message", Key: m.ID.String(), Data: m})
}

// createReceipts makes the receipts of the units and positions in To. A terminal leaves that to its home site.
func (c *Change) createReceipts(m state.Message, kinds []string) {
	if c.IsTerminal() {
		return
	}
	for i, to := range m.To {
		if kinds[i] == "group" {
			continue
		}
		if m.Sign {
			c.Set(table.Unsigned.Of(to).U64(m.Seq), m.ID[:])
		}
		r := state.Receipt{Message: m.ID, Recipient: to}
		c.saveReceipt(r, state.Accepted)
	}
}

func (c *Change) saveReceipt(r state.Receipt, to state.ReceiptState) state.Receipt {
	r.State = to
	r.Steps = append(r.Steps, state.ReceiptStep{State: to, At: c.At(), By: c.Cmd.By})
	c.Save(state.ReceiptKey(r.Message, r.Recipient), r)
	c.Emit("receipt", r.Message.String()+"/"+r.Recipient.String(), r)
	return r
}

// AddReceipt advances a receipt. The recipient is in To, or belongs to a group in To.
func (c *Change) AddReceipt(x state.ReceiptChange) error {
	c.Target = x.Message.String() + "/" + x.Recipient.String()
	if !x.State.Valid() {
		return refuse.Bad("bad_receipt", "no state of a receipt %d", x.State)
	}
	m, r, err := c.ReceiptFor(x.Message, x.Recipient)
	if err != nil {
		return err
	}
	if x.State >= state.Read && c.signsByTaking(m) {
		x.State = state.Signed
		c.excuseDesks(m)
	}
	if x.State <= r.State {
		return nil
	}
	if x.State == state.Signed {
		c.Delete(table.Unsigned.Of(x.Recipient).U64(m.Seq))
	}
	c.relayReceipt(m, c.saveReceipt(r, x.State))
	c.noteLateSignature(m, x.State)
	c.readAtDesk(m, x.State) // once a dispatcher has read it, the other desks stop announcing it
	return nil
}

// ReceiptFor returns a message and a recipient's receipt for it, which is new if there was none.
func (c *Change) ReceiptFor(id fusion.ID, recipient fusion.Number) (state.Message, state.Receipt, error) {
	m, there := kv.Get[state.Message](c, table.Message.OfID(id))
	if !there {
		return m, state.Receipt{}, refuse.Missing("message_unknown", "no message %s", id)
	}
	if r, there := kv.Get[state.Receipt](c, state.ReceiptKey(id, recipient)); there {
		return m, r, nil
	}
	return m, state.Receipt{Message: id, Recipient: recipient}, c.checkRecipient(m, recipient)
}

// checkRecipient checks that a number without a receipt may give one for a message.
func (c *Change) checkRecipient(m state.Message, n fusion.Number) error {
	if c.mayReadAtDesk(m, n) || c.isForFormerMember(m, n) {
		return nil
	}
	for _, to := range m.To {
		if isEndedGroup(c, to) && state.KindOf(c, n) != "" {
			return nil // the group is gone, so any known number may give a receipt, or the message would stay unread
		}
		g, isGroup := kv.Get[state.Group](c, table.Group.Of(to))
		if !isGroup {
			continue
		}
		if kv.Has(c, state.MemberKey(to, n)) {
			return nil
		}
		kind := state.KindOf(c, n)
		if kind == "position" || (g.Open && kind == "unit") {
			return nil
		}
	}
	return fusion.E(fusion.NotAllowed, "no_recipient", "message %s did not go to %s", m.ID, n)
}

// isEndedGroup reports whether a number that a message went to was a temporary group, which is gone now.
func isEndedGroup(r kv.Source, n fusion.Number) bool {
	return !n.InBook() && n.Local() >= state.FirstTemporary && state.KindOf(r, n) == ""
}

// lateKeys indexes an ordinary message by its arrival if it came late, since mailboxes sort by the time of writing.
func lateKeys(m state.Message) (keys []kv.Key) {
	if !m.MustBeHeeded() && m.Came-state.Millis(m.HLC>>state.HLCCounterBits) > state.MaxClockAhead {
		for _, to := range m.To {
			keys = append(keys, state.LateMessagesKey(to).U64(m.Seq))
		}
	}
	return keys
}

// noteMessageCame records when this site learned of a message, if the message's own stamp doesn't show that.
func (c *Change) noteMessageCame(m state.Message) {
	ours := m.From.Site() == c.Self().Number
	stampIsAhead := state.Millis(m.HLC>>state.HLCCounterBits)-m.At > state.MaxClockAhead
	if (ours && !stampIsAhead) || c.IsTerminal() {
		return
	}
	c.forgetMessageCame(m.ID)
	c.Save(state.MessageCameKey(m.ID), c.At())
	c.Set(state.MessagesCameKey().Time(int64(c.At())).ID(m.ID), kv.Present)
}

func (c *Change) forgetMessageCame(id fusion.ID) {
	if at, there := kv.Get[state.Millis](c, state.MessageCameKey(id)); there {
		c.Delete(state.MessageCameKey(id), state.MessagesCameKey().Time(int64(at)).ID(id))
	}
}

func messageUsesNew(m state.Message) bool {
	return m.Came != 0
}

// messageReserveUse says how much of a full disk's reserve a message may use. It has a right to the reserve
// if it is flash or above, comes through a gateway, or calls for help.
func messageReserveUse(cmd command.Command) ReserveUse {
	use := reserveIf(func(m state.Message) bool { return m.Precedence.Above(fusion.Immediate) })(cmd)
	if use == NoReserve && cmd.By == "system" {
		return ReserveShare // a text through a gateway may be a warning, a reply to one, or a call for help
	}
	return max(use, ShareIf(state.Message.CallsForHelp)(cmd))
}

func messageFiles(m state.Message) ([]string, state.FileWorth) {
	worth := state.FileWorth{Urgent: m.Precedence.Above(fusion.Immediate), Keep: m.Keep, At: m.HereSince()}
	return HashesOf(m.Attachments), worth
}

// messageArrived tells clients that an attachment of a message has come from another site.
func (c *Change) messageArrived(id fusion.ID) bool {
	m, there := kv.Get[state.Message](c, table.Message.OfID(id))
	if there {
		c.Emit("message", id.String(), m)
	}
	return there
}

func (c *Change) messageAgain(m state.Message, dest fusion.Site) {
	if c.wasCopiedTo(m, dest) {
		m.To, m.Sign = []fusion.Number{fusion.NewNumber(dest, 0)}, false
	}
	c.Delete(table.Carriage.OfID(m.ID).Site(dest))
	c.sendMessage(m, []fusion.Site{dest})
}

func (c *Change) missedAgain(m state.Message, _ fusion.Site) { c.tellMissed(m) }

// receiptAgain sends a receipt again that a site has lost. name has the form "message/recipient".
func (c *Change) receiptAgain(dest fusion.Site, name string) {
	message, recipient, _ := strings.Cut(name, "/")
	id, idErr := fusion.ParseID(message)
	n, numberErr := fusion.ParseAddress(recipient, dest)
	if idErr != nil || numberErr != nil {
		return
	}
	IfExists(c, table.Message.OfID(id), func(m state.Message) {
		IfExists(c, state.ReceiptKey(id, n), func(r state.Receipt) { c.relayReceipt(m, r) })
	})
}

// messagesBefore lists the messages that were written and arrived before until, except those that are to be kept.
func messagesBefore(r kv.Source, until state.Millis, limit int) (due []fusion.ID) {
	kv.Scan(r, table.MessageTime.Key(), nil, kv.Ascending, func(_ kv.Key, id []byte) bool {
		m, there := kv.Get[state.Message](r, table.Message.OfID(fusion.ID(id)))
		if !there || m.Keep {
			return true
		}
		if state.Millis(m.HLC>>state.HLCCounterBits) >= until || len(due) >= limit {
			return false
		}
		if m.Came < until {
			due = append(due, m.ID)
		}
		return true
	})
	return due
}

func (c *Change) retainMessages(until state.Millis, limit *int) {
	for _, id := range messagesBefore(c, until, *limit) {
		m, _ := kv.Get[state.Message](c, table.Message.OfID(id))
		if !c.Roomy() || !c.index().Fits(m.Text) {
			return
		}
		c.dropMessage(m)
		*limit--
	}
}

// dropMessage deletes a message with its index entries, receipts and references, and leaves a tombstone.
func (c *Change) dropMessage(m state.Message) {
	keys := append(messageIndexKeys(m), table.Message.OfID(m.ID))
	c.index().Remove(m.Seq, m.Text)
	for _, to := range m.To {
		keys = append(keys, table.Unsigned.Of(to).U64(m.Seq))
	}
	for _, a := range m.Attachments {
		keys = append(keys, table.FileRef.Named(a.Hash).ID(m.ID))
	}
	for _, a := range m.Attachments {
		c.WatchFile(a.Hash) // retention checks whether the file is still needed
		c.StopAwaiting(a.Hash, m.ID)
	}
	receipts := kv.Keys(c, table.Receipt.OfID(m.ID), kv.NoLimit)
	carried := c.CarriageKeys(m.ID)
	missed := kv.Keys(c, table.Missed.OfID(m.ID), kv.NoLimit)
	c.Delete(slices.Concat(keys, c.heededKeys(m), receipts, carried, missed)...)
	c.forgetUnopened(m)
	c.forgetFormerMembers(m)
	c.forgetMessageCame(m.ID)
	c.Rules.On.MessageDropped.Run(c, m)
	c.LeaveTombstone(m.ID)
	c.EmitDeleted("message", m.ID.String())
}
