package state

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// noticeSubject declares warnings and call lists.
func noticeSubject() subject {
	return subject{
		commands: commands{
			command.NoticeAdd: onCommand[Notice]{
				run: (*change).addNotice, audit: "notice.add", reserve: wholeReserve,
				files: func(x Notice) []string { return hashesOf(x.Files()) },
				class: Holdable,
			},
			command.NoticeEnd: onCommand[NoticeEnding]{
				run: (*change).endNotice, audit: "notice.end", reserve: wholeReserve, class: Holdable,
			},
			command.NoticeList: onCommand[NoticeListing]{
				run: (*change).listRecipients, class: FollowUp, reserve: wholeReserve,
			},
			command.NoticeFind: onCommand[Findings]{
				run: (*change).noteFindings, class: Holdable, reserve: wholeReserve,
			},
			command.NoticeAnswer: onCommand[Answering]{
				run: (*change).noteAnswers, class: Holdable, reserve: alertReserveUse,
			},
			command.DivisionName: onCommand[DivisionNaming]{
				run: (*change).nameDivisions, class: FollowUp,
			},
			command.NoticeClaim: onCommand[Claims]{
				run: (*change).claimAttempts, class: FollowUp, reserve: wholeReserve,
			},
			command.NoticeOutlet: onCommand[OutletStep]{
				run: (*change).stepOutlet, class: FollowUp, reserve: wholeReserve,
			},
			command.NoticeReport: onCommand[IDKey]{
				run: (*change).reportEvidence, class: FollowUp, reserve: wholeReserve,
			},
			command.TemplateSet: onCommand[WarningTemplate]{
				run: (*change).setTemplate, audit: "template.set",
			},
		},
		events: events{
			"notice":           eventOf[Notice],
			"notice_progress":  eventOf[NoticeProgress],
			"notice_outlet":    eventOf[NoticeOutlet],
			"own_notice":       eventOf[Concerned],
			"warning_template": eventOf[WarningTemplate],
		},
		ops: ops{
			op.WarningsHeld: onOp[heldWarningsOp]{thin: op.State, fromSite: (*change).sendSuccessors, vital: true},
			op.NoticeSent: onOp[noticeOp]{
				thin:     op.Words,
				fromSite: (*change).takeNotice, vital: true,
				brings: refBy(func(x noticeOp) string { return noticeRef(x.noticeID()) }),
				files:  func(x noticeOp) []Attachment { return Notice{Recording: x.Recording}.Files() },
			},
			op.EvidenceReturned: onOp[returnedEvidenceOp]{
				thin: op.Later, fromSite: (*change).takeReturnedEvidence, vital: true,
			},
			op.EvidenceSent: onOp[evidenceOp]{
				claim: evidenceOp.claim, fromSite: (*change).takeEvidence, vital: true,
			},
		},
		again: resenders{
			"notice":   resend(noticeKey, (*change).noticeAgain),
			"flash":    resend(noticeKey, (*change).flashAgain),
			"evidence": resend(noticeKey, (*change).evidenceAgain),
		},
		holder:    holds[Notice]{key: noticeKey, files: Notice.files},
		retention: retainBy(messageAge, (*change).retainNotices, noticesBefore),
	}
}

func (n Notice) files() ([]string, FileWorth) {
	return hashesOf(n.Files()), FileWorth{Urgent: n.Level().Above(fusion.Immediate), Keep: n.Open(), At: n.At}
}

// Notice is something that must reach people, with evidence for each: one message of a warning (预警), or a
// call list (叫应). See fusion/notify/DESIGN.md.
type Notice struct {
	ID       fusion.ID      `json:"id"`                 // the same at all sites
	Kind     NoticeKind     `json:"kind"`               // the step of a warning, or a call list
	Title    string         `json:"title"`              // its headline
	Text     string         `json:"text,omitempty"`     // unless the warning's parts have the texts
	Colour   warning.Colour `json:"colour"`             // the most severe one; for an ending, of what ends
	Warning  *StoredWarning `json:"warning,omitempty"`  // its content; a call list has none
	Audience Audience       `json:"audience"`           // who gets it
	Exercise string         `json:"exercise,omitempty"` // the exercise's name; empty: it is real

	Recording *Attachment   `json:"recording,omitempty"` // spoken by a dispatcher
	Original  *Attachment   `json:"original,omitempty"`  // the file that was received, at the site that received it
	Signed    bool          `json:"signed,omitempty"`    // that file contains a signature
	Notes     warning.Notes `json:"notes,omitempty"`     // what was mended or assumed
	Intake    IntakeChanges `json:"intake,omitzero"`     // what this site has changed in a received warning
	CallsOff  fusion.ID     `json:"calls_off,omitzero"`  // the order whose end a call list tells of

	By     string        `json:"by"`               // the user who issued it
	At     Millis        `json:"at"`               // when this site got it
	Source string        `json:"source,omitempty"` // the intake that it came by
	Above  []fusion.Site `json:"above,omitempty"`  // the sites that get our evidence
	Below  []fusion.Site `json:"below,omitempty"`  // the sites that we sent it to, or skipped because they are cut out
	// Watched is the site below that distributes the notice and shows it to us, because somebody is overdue
	// there. It is 0 if this site distributes it.
	Watched fusion.Site `json:"watched,omitempty"`
	// Escalated says that we have shown the notice to the parent site, because somebody is overdue here. The
	// parent then gets the warning's later messages too.
	Escalated bool `json:"escalated,omitempty"`
	// Signoff says who signed the warning off at this site, or went ahead without that.
	Signoff *Signature `json:"signoff,omitempty"`

	Replaces   []fusion.ID `json:"replaces,omitempty"`   // the earlier messages, whose recipients get this one too
	ReplacedBy fusion.ID   `json:"replaced_by,omitzero"` // the later notice that replaces it
	Orphan     bool        `json:"orphan,omitempty"`     // it updates or cancels something that we never got
	About      fusion.ID   `json:"about,omitzero"`       // for a call to a superior: the notice that somebody is overdue for

	Rules     []CallRule `json:"rules,omitempty"`     // when recipients are called
	Listed    Millis     `json:"listed,omitempty"`    // when the list of recipients was complete
	Elsewhere bool       `json:"elsewhere,omitempty"` // it concerns nobody here, so it isn't announced or published
	Ended     Millis     `json:"ended,omitempty"`     // when it ended
	Cause     NoticeEnd  `json:"cause,omitempty"`     // why it ended; empty: it is open
}

// NoticeKind says what a notice does.
type NoticeKind string

// The kinds of notice.
const (
	WarningIssued    NoticeKind = "alert"     // 首发
	WarningUpdated   NoticeKind = "update"    // 更新
	WarningExtended  NoticeKind = "extension" // 延期: an update that changes only the end
	WarningCancelled NoticeKind = "cancel"    // 解除, also by an all-clear
	WarningExpired   NoticeKind = "expiry"    // 到期: each site tells its own recipients
	CallList         NoticeKind = "call_list" // 叫应 without a warning
)

// Warns reports whether a notice of this kind says that there is danger.
func (k NoticeKind) Warns() bool {
	return k == WarningIssued || k == WarningUpdated || k == WarningExtended
}

// NoticeEnd says why nothing more is sent for a notice.
type NoticeEnd string

// The causes of an end.
const (
	NoticeReplaced  NoticeEnd = "replaced"
	NoticeCancelled NoticeEnd = "cancelled"
	NoticeExpired   NoticeEnd = "expired"
	NoticeStopped   NoticeEnd = "stopped" // by a dispatcher
	NoticeDone      NoticeEnd = "done"    // a call list, a cancellation or an expiry has had its time
	NoticeTest      NoticeEnd = "test"    // a test message is stored, but goes to nobody
)

func (e NoticeEnd) valid() bool {
	return slices.Contains([]NoticeEnd{NoticeReplaced, NoticeCancelled, NoticeExpired, NoticeStopped, NoticeDone, NoticeTest}, e)
}

// Audience says who gets a notice. A warning goes to everybody in its area unless this says otherwise.
type Audience struct {
	Duties    []string        `json:"duties,omitempty"`     // only people whose duty contains one of these; "*": any duty
	Units     []fusion.Number `json:"units,omitempty"`      // these too, wherever they are
	Groups    []fusion.Number `json:"groups,omitempty"`     // and the members of these
	NamedOnly bool            `json:"named_only,omitempty"` // only Units and Groups, and no other site or outlet
	Announce  []fusion.Number `json:"announce,omitempty"`   // groups in which it is spoken
}

// CallRule says when a recipient's telephone rings (叫应). Times are seconds since the person was listed.
type CallRule struct {
	Name    string `json:"name"`      // the rule's name
	Confirm bool   `json:"confirm"`   // the person must confirm; otherwise it is enough to reach them
	Unread  int    `json:"unread_s"`  // the first call
	Read    int    `json:"read_s"`    // the first call if the person has read it
	Again   int    `json:"again_s"`   // the pause between two rounds of the person's telephones
	Rounds  int    `json:"rounds"`    // then the person is left to the dispatchers
	Overdue int    `json:"overdue_s"` // then the level above is told; 0: never
}

// StoredWarning is a warning in the record. It is encoded separately, as a byte string: inside a command it
// would exceed the limit on nesting.
type StoredWarning struct{ warning.Warning }

// MarshalBinary implements encoding.BinaryMarshaler.
func (s StoredWarning) MarshalBinary() ([]byte, error) { return command.Marshal(s.Warning) }

// UnmarshalBinary implements encoding.BinaryUnmarshaler.
func (s *StoredWarning) UnmarshalBinary(data []byte) error {
	return command.Unmarshal(data, &s.Warning)
}

// ownSender begins the sender's name in the warnings that our sites write.
const ownSender = "guantong."

// OwnWarningID returns the identity of a warning that a site writes under a request ID, without its time.
func OwnWarningID(s fusion.Site, id fusion.ID) warning.ID {
	return warning.ID{Sender: ownSender + siteName(s), Identifier: id.String()}
}

// NoticeID returns the ID of a warning's notice. It follows from the warning, so that a message is one notice
// by whatever ways it arrives.
func NoticeID(w warning.Warning) fusion.ID {
	if id, err := fusion.ParseID(w.ID.Identifier); err == nil && !id.IsZero() && strings.HasPrefix(w.ID.Sender, ownSender) {
		return id
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "warning\x00%s\x00%s\x00%d\x00%s\x00%s", w.ID.Sender, w.ID.Identifier, w.ID.Sent.Unix(), w.Kind, w.Status))
	return fusion.ID(sum[:16])
}

// Open reports whether the notice is still being distributed.
func (n Notice) Open() bool { return n.Cause == "" }

// Level returns the notice's precedence on links and in gateways. A warning without a colour may be severe.
func (n Notice) Level() fusion.Precedence {
	switch {
	case n.Kind == WarningExpired:
		return fusion.Routine
	case n.Colour == warning.Yellow || n.Colour == warning.Blue:
		return fusion.Immediate
	}
	return fusion.Flash
}

// Part returns a part of the notice's warning. Other notices have one part with their title and text.
func (n Notice) Part(i int) warning.Part {
	if n.Kind.Warns() && i >= 0 && i < len(n.Warning.Parts) {
		return n.Warning.Parts[i]
	}
	text := warning.Text{Language: "zh-CN", Headline: n.Title, Description: n.Title}
	if n.Text != "" {
		text.Description += "。" + n.Text
	}
	return warning.Part{Colour: n.Colour, AllClear: n.Kind == WarningCancelled, Texts: []warning.Text{text}}
}

// fillFromWarning sets the fields that follow from a notice's warning.
func (n *Notice) fillFromWarning() {
	w := n.Warning.Warning
	n.ID, n.Colour, n.Title, n.Text = NoticeID(w), w.Colour(), "", ""
	if len(w.Parts) > 0 {
		worst := max(0, slices.IndexFunc(w.Parts, func(p warning.Part) bool { return p.Colour == n.Colour && !p.AllClear }))
		n.Title = w.Parts[worst].Text().Title()
	}
	switch {
	case w.Lifts(): // a cancellation or an all-clear
		n.Kind, n.Text = WarningCancelled, w.Note
		if w.Kind != warning.Cancel { // the texts of a cancellation often just repeat the warning
			n.Text = w.Parts[0].Text().For()
		}
	case w.Kind == warning.Alert:
		n.Kind = WarningIssued
	case n.Kind != WarningExtended:
		n.Kind = WarningUpdated
	}
	if w.Status != warning.Actual {
		n.Exercise = cmp.Or(n.Exercise, "演练") // "exercise"
	}
}

// noticesBefore lists the time keys of notices that came before a time and have ended.
func noticesBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tNoticeTime, int64(until-1), limit, func(k kv.Key) bool { return kv.Has(r, openNoticeKey(k.LastID())) })
}

// retainNotices deletes old notices with their evidence. A long list takes several commands.
func (c *change) retainNotices(until Millis, limit *int) {
	const batchSize = 2000 // records of a list
	for _, k := range noticesBefore(c, until, *limit) {
		n, _ := kv.Get[Notice](c, noticeKey(k.LastID()))
		for more := true; more; {
			if !c.Roomy() {
				return
			}
			keys := kv.Keys(c, tNoticeList.OfID(k.LastID()), batchSize)
			c.Delete(keys...)
			c.forgetListed(n, keys)
			more = len(keys) == batchSize
		}
		c.dropNotice(n)
		c.Delete(k)
		*limit--
	}
}

func (c *change) dropNotice(n Notice) {
	for _, a := range n.Files() {
		c.watchFile(a.Hash)
		c.stopAwaiting(a.Hash, n.ID)
		c.Delete(tFileRef.Named(a.Hash).ID(n.ID))
	}
	if n.Warning != nil {
		for _, name := range identifiers(n.Warning.Warning) {
			c.Delete(n.identifierKey(name))
		}
	}
	c.Delete(noticeKey(n.ID), unreportedKey(n.ID))
	c.emitDeleted("notice", n.ID.String())
}

// WarningAuthor names the unit that writes a site's warnings where they go as messages.
const WarningAuthor = "预警发布" // "warning issuer"
