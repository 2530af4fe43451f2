package warning

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Warning is one message that issues, updates or cancels a warning.
type Warning struct {
	ID       ID       `json:"id" cbor:"1,keyasint"`                           // as its sender names it
	Kind     Kind     `json:"kind" cbor:"2,keyasint"`                         // whether it issues, updates or cancels
	Refers   []ID     `json:"refers,omitempty" cbor:"3,keyasint,omitempty"`   // the earlier messages that it updates or cancels
	Status   Status   `json:"status" cbor:"4,keyasint"`                       // whether it is real
	Scope    Scope    `json:"scope" cbor:"5,keyasint"`                        // who may see it
	Audience string   `json:"audience,omitempty" cbor:"6,keyasint,omitempty"` // who may get it, unless it is public
	Note     string   `json:"note,omitempty" cbor:"7,keyasint,omitempty"`     // for example why it is cancelled
	Parts    []Part   `json:"parts,omitempty" cbor:"8,keyasint,omitempty"`    // a cancellation may have none
	Original Original `json:"-"`                                              // the record keeps it as a file
}

// Kind says what a message does.
type Kind string

// The kinds of messages.
const (
	Alert  Kind = "alert"  // 首发
	Update Kind = "update" // 更新
	Cancel Kind = "cancel" // 解除
)

// Status says whether the danger is real.
type Status string

// The statuses.
const (
	Actual   Status = "actual"   // 实际
	Exercise Status = "exercise" // 演练
	Test     Status = "test"     // 测试
)

// Scope says how widely a warning may be distributed.
type Scope string

// The scopes.
const (
	Public     Scope = "public"
	Restricted Scope = "restricted" // Audience is a rule for people to read
	Private    Scope = "private"    // Audience is a list of addresses
)

// Part is one hazard in one area. A warning has several if, for example, the coast is red and the hills are
// orange.
type Part struct {
	Hazard   Hazard `json:"hazard,omitempty" cbor:"1,keyasint,omitempty"`    // the hazard's event code
	Colour   Colour `json:"colour" cbor:"2,keyasint"`                        // the warning's level
	Period   Period `json:"period" cbor:"3,keyasint"`                        // when it applies
	Area     Area   `json:"area,omitempty" cbor:"4,keyasint,omitempty"`      // where it applies
	Texts    []Text `json:"texts,omitempty" cbor:"5,keyasint,omitempty"`     // one for each language, and at least one
	AllClear bool   `json:"all_clear,omitempty" cbor:"6,keyasint,omitempty"` // the danger is over

	// These keep CAP's words, such as "Immediate", "Observed", "Met" and "Evacuate". They may be empty.
	Urgency    string   `json:"urgency,omitempty" cbor:"7,keyasint,omitempty"`
	Certainty  string   `json:"certainty,omitempty" cbor:"8,keyasint,omitempty"`  // CAP's certainty
	Categories []string `json:"categories,omitempty" cbor:"9,keyasint,omitempty"` // CAP's categories
	Responses  []string `json:"responses,omitempty" cbor:"10,keyasint,omitempty"` // CAP's response types
}

// Original is the file in which a warning arrived. It is kept as evidence, and because a signature is valid
// for these octets only.
type Original struct {
	Listed   bool // it is an entry of a weather service's list: one part, often without area, end and references
	ForPoint bool // that list answers a question about one location

	Format string // for people, such as "CAP 1.2"
	Data   []byte
	Signed bool // it contains a signature, which may or may not be valid
}

// ErrNotAWarning is the error for a valid message that warns of nothing: a heartbeat, a draft or a receipt.
var ErrNotAWarning = fusion.E(fusion.BadRequest, "not_a_warning", "")

// ErrFormat is the error for a file that a reader doesn't recognise. Another reader may.
var ErrFormat = fusion.E(fusion.BadRequest, "warning_format", "")

// Lifts reports whether the message only ends earlier ones: by cancelling them, or by an all-clear.
func (w Warning) Lifts() bool {
	warns := func(p Part) bool { return !p.AllClear }
	return w.Kind == Cancel || (len(w.Parts) > 0 && !slices.ContainsFunc(w.Parts, warns))
}

// Colour returns the most severe colour of the parts that warn.
func (w Warning) Colour() (worst Colour) {
	for _, p := range w.Parts {
		if !p.AllClear && p.Colour.Above(worst) {
			worst = p.Colour
		}
	}
	return worst
}

// End returns when the last part is over, or zero if one is valid until it is cancelled.
func (w Warning) End() (last time.Time) {
	for _, p := range w.Parts {
		switch end := p.Period.End(); {
		case p.AllClear:
		case end.IsZero():
			return end
		case end.After(last):
			last = end
		}
	}
	return last
}

// OnlyEnds reports whether the message is an update that ends at its own time. It makes its warning expire, and
// gives no all-clear.
func (w Warning) OnlyEnds() bool {
	return w.Kind == Update && !w.End().IsZero() && w.End().Equal(w.ID.Sent)
}

// Touches reports whether some part may concern a division. The empty division may be anywhere.
func (w Warning) Touches(d Division) bool {
	return d == "" || len(w.Parts) == 0 || slices.ContainsFunc(w.Parts, func(p Part) bool { return p.Area.CoversDivision(d) != Outside })
}

// Text returns the part's Chinese text, or else its first.
func (p Part) Text() Text {
	if len(p.Texts) == 0 {
		return Text{}
	}
	return p.Texts[max(0, slices.IndexFunc(p.Texts, func(t Text) bool { return strings.HasPrefix(t.Language, "zh") }))]
}

// Repeats reports whether two messages claim to be the same one. They may have arrived by different routes.
func (w Warning) Repeats(other Warning) bool {
	sameID := w.ID.sameSenderAndIdentifier(other.ID) && w.ID.Sent.Equal(other.ID.Sent)
	return sameID && w.Kind == other.Kind && w.Status == other.Status
}

// Replaces reports whether an earlier message is no longer valid because of this one. An exercise or a test
// never replaces an actual warning.
func (w Warning) Replaces(earlier Warning) bool {
	statusAllows := w.Status == Actual || w.Status == earlier.Status
	if !statusAllows || w.ID.Sent.Before(earlier.ID.Sent) || w.Repeats(earlier) {
		return false
	}
	if w.ID.sameSenderAndIdentifier(earlier.ID) { // some senders keep the identifier when they change a warning
		return w.follows(earlier)
	}
	return w.Kind != Alert && slices.ContainsFunc(w.Refers, func(ref ID) bool { return w.refersTo(ref, earlier) })
}

// refersTo reports whether one of the message's references means an earlier message.
func (w Warning) refersTo(ref ID, earlier Warning) bool {
	// Some senders spell their own name differently in references.
	if ref.Sender != earlier.ID.Sender && w.ID.Sender != earlier.ID.Sender {
		return false
	}
	if ref.Identifier == earlier.ID.Identifier {
		return true
	}
	// The national system always refers to the first message, and means its updates too.
	_, national := ref.National()
	if !national || !w.follows(earlier) {
		return false
	}
	return earlier.Kind == Update && slices.ContainsFunc(earlier.Refers, ref.sameSenderAndIdentifier)
}

// follows reports whether w comes after another message: by their time, or within one second by their kind.
func (w Warning) follows(other Warning) bool {
	order := []Kind{Alert, Update, Cancel}
	return cmp.Or(w.ID.Sent.Compare(other.ID.Sent), slices.Index(order, w.Kind)-slices.Index(order, other.Kind)) > 0
}
