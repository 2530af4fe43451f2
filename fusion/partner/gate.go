package partner

import (
	"cmp"
	"context"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Limits of what one partner writes.
const (
	MaxText             = 2000 // characters
	maxName             = 60   // octets of a writer's or talker's name
	textRate, textBurst = 1, 20

	refusalPause = 10 * time.Second // between two entries about one partner, so that a flood can't fill the audit
)

// The refusals of what a partner sends.
var (
	ErrNotDisclosed = fusion.E(fusion.NotAllowed, "not_disclosed", "this is not disclosed to you")
	ErrTooMuch      = fusion.E(fusion.Busy, "partner_too_much", "you send too much")
	ErrMalformed    = fusion.E(fusion.BadRequest, "partner_malformed", "it is empty, too long or unreadable")
)

// Record is the site's replicated state.
type Record interface {
	state.Record
	Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// Text is a message that a partner writes.
type Text struct {
	ID       fusion.ID `json:"id"`                 // chosen by the partner; a repetition adds nothing
	Group    fusion.ID `json:"group"`              // as in the picture; zero: an account writes to the duty room
	Name     string    `json:"name,omitempty"`     // the writer, which only the partner vouches for
	Text     string    `json:"text"`               // the message
	Exercise bool      `json:"exercise,omitempty"` // it belongs to an exercise
	// Device is set if a device writes. Each has its own limit, so that a faulty one can't silence the others.
	Device fusion.ID `json:"-"`
	// Flash is set for an order of a joint group's other side, and for a flash message, which may correct one.
	Flash bool `json:"-"`
	// Order is set for an order of a joint group's other side, and CallsOff names the text that was one.
	Order    bool      `json:"-"`
	CallsOff fusion.ID `json:"-"`
}

// Gate takes partners' texts, and records what they were refused. A node has one.
type Gate struct {
	// Raise raises an alert without waiting: escalation.Alarms.RaiseOf. Set it before the first Post. It may be nil.
	Raise func(device, key string, alert func() state.Alert)

	record Record
	now    func() time.Time
	log    *slog.Logger

	refusals atomic.Uint64

	mu      sync.Mutex
	tallies map[fusion.ID]*tally

	recent recentSights
}

// tally is what a node counts of one partner or device.
type tally struct {
	texts    *rate.Limiter
	refused  state.PartnerRefusal // not recorded yet
	recorded time.Time
}

// NewGate makes a Gate.
func NewGate(r Record, now func() time.Time, log *slog.Logger) *Gate {
	return &Gate{record: r, now: now, log: log, tallies: map[fusion.ID]*tally{}}
}

// See returns what a partner may see now.
func (g *Gate) See(partner fusion.ID) (Sight, error) {
	return state.Look(g.record, func(v *state.View) (Sight, error) { return See(v, partner, state.MillisOf(g.now())) })
}

// Post writes a text to the duty room, or into a group in which the sight lets the partner write. The sender is the
// partner's own unit, whatever name the text claims. The caller passes a refusal to Refuse.
func (g *Gate) Post(ctx context.Context, s Sight, t Text) error {
	group, found := s.Picture.Group(t.Group)
	mayWrite := found && group.Write && (!t.Exercise || group.Exercises)
	isPlea := !t.Exercise && state.Message{Text: t.Text}.HasHelpWords()
	isDirect := !t.Exercise && t.Group.IsZero() && s.Partner.Kind == state.PartnerAccount
	switch {
	case !mayWrite && !isPlea && !isDirect:
		return ErrNotDisclosed
	case t.ID.IsZero() || strings.TrimSpace(t.Text) == "" || utf8.RuneCountInString(t.Text) > MaxText:
		return ErrMalformed
	}
	id := MessageID(s.Partner, t.ID)
	if _, known := state.Find(g.record, (*state.View).Message, id); known {
		return nil
	}
	if !t.CallsOff.IsZero() && mayWrite {
		id = state.PartnersCallOffID(MessageID(s.Partner, t.CallsOff))
		if _, known := state.Find(g.record, (*state.View).Message, id); known { // our desk may have come first
			return nil
		}
	}
	writer := cmp.Or(t.Device, s.Partner.ID)
	if t.Flash { // chatter mustn't use up an order's allowance
		writer = writer.Derive("flash")
	}
	alerted := g.alertIfSOS(s.Partner, t, id)
	switch allowed := g.allowText(writer); {
	case !allowed && alerted: // the alert has its words
		return nil
	case !allowed:
		return ErrTooMuch
	}
	m := state.Message{From: s.Partner.Unit, To: []fusion.Number{s.Groups[t.Group]}, Precedence: fusion.Routine,
		Text: Label(t.Name, "来信") + "：" + t.Text, Real: !t.Exercise} // the prefix also keeps it from being a coded report
	if !mayWrite { // also a call for help, which is never refused
		m.To, m.DutyRoom = []fusion.Number{state.DutyRoom(m.From)}, true
	}
	if t.Flash {
		m.Precedence = fusion.Flash
	}
	if t.Exercise {
		m.Exercise = ExerciseMark
	}
	g.fillFields(&m, s.Partner, t)
	return g.record.Write(ctx, command.MessagePost, id, m)
}

// alertIfSOS raises an alert in an account's name. A device's inbox raises its own, and a site has its own desk.
func (g *Gate) alertIfSOS(p state.Partner, t Text, message fusion.ID) (raised bool) {
	if g.Raise == nil || p.Kind != state.PartnerAccount || !t.Device.IsZero() || t.Exercise || !help.IsSOS(t.Text) {
		return false
	}
	a := state.Alert{ID: dispatch.TypedAlertID(message), Unit: p.Unit, Device: "partner " + p.ID.String(),
		Text: Label(t.Name, "来信") + "：" + t.Text}
	g.Raise(a.Device, a.ID.String(), func() state.Alert { return a })
	return true
}

// fillFields says in a message's fields which device wrote it, and that it is a partner's order or calls one off.
func (g *Gate) fillFields(m *state.Message, p state.Partner, t Text) {
	m.Writer = t.Device
	if t.Order {
		m.Order = MessageID(p, t.ID)
	}
	if !t.CallsOff.IsZero() {
		m.CallsOff = MessageID(p, t.CallsOff)
	}
}

// MessageID returns the ID that a partner's text has in our record.
func MessageID(p state.Partner, text fusion.ID) fusion.ID { return OpaqueID(p, "text", text) }

// ExerciseMark marks what a partner says in an exercise.
const ExerciseMark = "联合演练"

// Label makes a name that a partner gives fit to be shown.
func Label(name, ifEmpty string) string {
	name = strings.Join(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) || r == ' ' }), " ")
	if name == "" {
		return ifEmpty
	}
	return fusion.Label(name, maxName)
}

func (g *Gate) allowText(writer fusion.ID) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.tallyOf(writer).texts.AllowN(g.now(), 1)
}

// tallyOf needs g.mu.
func (g *Gate) tallyOf(partner fusion.ID) *tally {
	if g.tallies[partner] == nil {
		g.tallies[partner] = &tally{texts: rate.NewLimiter(textRate, textBurst)}
	}
	return g.tallies[partner]
}
