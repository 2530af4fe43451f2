package state

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A warning is a series of messages: its first issue, updates, and a cancellation. Each of them is one Notice. A call
// list is a Notice too: people are called without a warning. An outlet, such as a broadcast, publishes a warning to
// the public or another system instead of to single recipients.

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
	WarningIssued    NoticeKind = "alert"     // the first issue (首发)
	WarningUpdated   NoticeKind = "update"    // a change (更新)
	WarningExtended  NoticeKind = "extension" // an update that changes only the end (延期)
	WarningCancelled NoticeKind = "cancel"    // lifted, also by an all-clear (解除)
	WarningExpired   NoticeKind = "expiry"    // it has run out; each site tells its own recipients (到期)
	CallList         NoticeKind = "call_list" // people are called without a warning (叫应)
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
	NoticeDone      NoticeEnd = "done"    // a call list, a cancellation or an expiry has been open long enough
	NoticeTest      NoticeEnd = "test"    // a test message is stored, but goes to nobody
)

// Valid reports whether e is one of the causes above.
func (e NoticeEnd) Valid() bool {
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

// OwnSender begins the sender's name in the warnings that our sites write.
const OwnSender = "guantong."

// OwnWarningID returns the identity of a warning that a site writes under a request ID, without its time.
func OwnWarningID(s fusion.Site, id fusion.ID) warning.ID {
	return warning.ID{Sender: OwnSender + SiteName(s), Identifier: id.String()}
}

// NoticeID returns the ID of a warning's notice. It is derived from the warning, so that copies which arrive by
// different ways become one notice.
func NoticeID(w warning.Warning) fusion.ID {
	if id, err := fusion.ParseID(w.ID.Identifier); err == nil && !id.IsZero() && strings.HasPrefix(w.ID.Sender, OwnSender) {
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

// WarningAuthor names the unit that writes a site's warnings where they go as messages.
const WarningAuthor = "预警发布" // "warning issuer"

// NoticeEnding ends a notice.
type NoticeEnding struct {
	ID    fusion.ID `json:"id"`
	Cause NoticeEnd `json:"cause"`
}

// Files lists the stored files that a notice refers to.
func (n Notice) Files() (list []Attachment) {
	for _, a := range []*Attachment{n.Recording, n.Original} {
		if a != nil {
			list = append(list, *a)
		}
	}
	return list
}

const CancelledPrefix = "预警解除：" // "Warning lifted: "

// LiftedTitle returns a cancellation's title so that it begins with "warning lifted", whoever has worded it.
func (n Notice) LiftedTitle() string {
	return CancelledPrefix + FrozenWithoutLifted(n.Title)
}

// ExtendedMark begins the new end in the title of an extension.
const ExtendedMark = "（延长至" // "(extended until"

// NoticeOutlet says how a notice left by an outlet, or as an announcement in a group. Its attempt is the latest
// one, and Via names the outlet or the group.
type NoticeOutlet struct {
	Notice fusion.ID `json:"notice"` // the notice's ID
	Attempt
	Tries int `json:"tries"` // how often it was tried
	// References are what the outlet needs to withdraw the warning, such as the IDs of broadcast messages.
	References []string `json:"references,omitempty"`
}

// OrderFollowed is why an all-clear isn't announced in a group that got an order meanwhile. That is no failure.
const OrderFollowed = "order_followed"

// OutletStep claims an attempt to publish or announce a notice or, with an outcome, ends it. A claim fails if there was
// another attempt since After.
type OutletStep struct {
	Notice     fusion.ID `json:"notice"`
	Attempt    Attempt   `json:"attempt"`
	After      fusion.ID `json:"after,omitzero"`
	References []string  `json:"references,omitempty"`
}

// MaxOutletReferences limits the references of one outlet for one notice.
const MaxOutletReferences = 256

func NoticeKey(id fusion.ID) kv.Key { return table.Notice.Named("n").ID(id) }
