package dispatch

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Message is a request to post a message.
type Message struct {
	To          []fusion.Number // groups, units or positions; for a phone, none means the duty room
	Text        string
	Attachments []state.Attachment
	Precedence  fusion.Precedence // the zero value is the highest, so make a Message with the function Text
	Lifetime    int               // seconds
	Sign        bool              // recipients must sign for it
	Age         int64             // milliseconds since it was written
	Real        bool              // the writer keeps an exercise's mark off it, as only dispatchers may
	// AboutReal does the same for any writer. A gateway sets it for a message that tells of a real object.
	AboutReal bool
	// Verdict replaces the verdict on Text, such as when a gateway has added its own words.
	Verdict state.TextVerdict
	Alerted bool // the caller raises any alert itself, so Post raises none if the message is refused
}

// Text returns a routine message.
func Text(to []fusion.Number, text string) Message {
	return Message{To: to, Text: text, Precedence: fusion.Routine}
}

// Poster posts messages.
type Poster struct {
	commit      *Committer
	viewer      *Viewer
	uploads     *Uploads
	flash       *FlashQuota
	refusedPlea func(fusion.ID, state.Message)
	now         func() time.Time
}

// Post posts a message under the request's ID. A phone's message goes to the duty room if it has no
// recipient, or one that can't receive it.
func (p *Poster) Post(ctx context.Context, a *Actor, id fusion.ID, q Message) (none Added[state.Message], _ error) {
	m, err := p.compose(a, q)
	if err == nil && m.Precedence.Above(fusion.Immediate) {
		err = p.flash.Take(a.User.Name, id, p.now())
	}
	if err != nil {
		return none, err
	}
	// compose may have added recipients (see withLeftOut). Those who don't fit into one message get copies below. The
	// request's own recipients are never split, so that the record refuses a request that names too many.
	room := min(len(m.To), max(len(q.To), state.MaxRecipients))
	further := m.To[room:]
	m.To = m.To[:room]
	held, err := p.commit.Submit(ctx, a, id, command.MessagePost, m)
	if err != nil {
		if !q.Alerted {
			p.AlertIfPlea(a, id, m, err)
		}
		return none, err
	}
	posted, err := ReadAdded(p.commit.Record, id, held, (*state.View).Message)
	if err == nil && !held && posted.Recorded.By != a.User.Name {
		return none, errIDTaken
	}
	for m.To = range slices.Chunk(further, state.MaxRecipients) {
		if _, err := p.commit.Submit(ctx, a, id.Derive("copy to "+m.To[0].String()), command.MessagePost, m); err != nil {
			return none, err
		}
	}
	return posted, err
}

var errIDTaken = fusion.E(fusion.Conflict, "id_taken", "this request ID is somebody else's")

// compose checks a request, and makes its message.
func (p *Poster) compose(a *Actor, q Message) (m state.Message, _ error) {
	if q.Precedence.Above(fusion.Immediate) && !a.May(identity.TalkAnywhere) {
		return m, fusion.E(fusion.NotAllowed, "precedence",
			"only dispatchers send %s messages; raise an alert in an emergency", q.Precedence)
	}
	if err := a.Need(identity.TalkAnywhere); q.Real && err != nil {
		return m, err
	}
	record := p.commit.Record
	p.FollowMerges(q.To)
	m = state.Message{From: a.Unit.Number, Position: a.PositionNumber(), To: q.To, Text: q.Text,
		Attachments: q.Attachments, Precedence: q.Precedence, Lifetime: q.Lifetime, Sign: q.Sign,
		Written: p.WrittenAt(q.Age), Real: q.Real || q.AboutReal, Verdict: q.Verdict}
	checked := q.To
	if m.DutyRoom = a.OnPhone(); m.DutyRoom {
		if len(m.To) == 0 {
			m.To = []fusion.Number{state.DutyRoom(m.From)}
		}
		checked = nil // the record checks them instead, and falls back on the duty room
	}
	if err := p.MaySend(a, checked, q.Attachments); err != nil {
		return m, err
	}
	if err := p.checkNoPartnerSiteIn(checked); err != nil && !m.CallsForHelp() {
		return m, err
	}
	if all, ok := state.Find(record, withLeftOut, m.To); ok && a.May(identity.TalkAnywhere) {
		m.To = all
	}
	return m, nil
}

// AlertIfPlea turns a typed call for help into an alert if the disk is too full for the message.
// A dispatcher's message from a console raises no alert.
func (p *Poster) AlertIfPlea(a *Actor, id fusion.ID, m state.Message, refusal error) {
	atDesk := !a.OnPhone() && a.May(identity.TalkAnywhere)
	if fusion.FaultOf(refusal) == fusion.Full && m.CallsForHelp() && !atDesk && p.refusedPlea != nil {
		p.refusedPlea(id, m)
	}
}

// MaxAge limits how long ago a client may say that its key was pressed, or its text was written.
const MaxAge = 7 * 24 * time.Hour

// WrittenAt returns when a text was written that has waited at its client for age milliseconds. It is 0
// without an age.
func (p *Poster) WrittenAt(age int64) state.Millis {
	if age <= 0 {
		return 0
	}
	return state.MillisOf(p.now()) - state.Millis(min(age, MaxAge.Milliseconds()))
}

// MaySend checks that an actor may write to each group and may see each attached file. It runs for every
// message, so it reads only what the message names.
func (p *Poster) MaySend(a *Actor, to []fusion.Number, attachments []state.Attachment) error {
	return p.commit.Record.View(func(v *state.View) error {
		for _, n := range to {
			if err := MayAddress(v, a, n); err != nil {
				return err
			}
		}
		if len(attachments) == 0 {
			return nil
		}
		vis, err := p.viewer.Of(v, a)
		for i := 0; i < len(attachments) && err == nil; i++ {
			err = p.uploads.MaySee(v, vis, attachments[i].Hash)
		}
		return err
	})
}

// MayAddress checks one recipient. Everybody may write to units and positions. The record refuses missing
// numbers.
func MayAddress(v *state.View, a *Actor, to fusion.Number) error {
	if a.May(identity.TalkAnywhere) {
		return nil
	}
	g, err := v.Group(to)
	noGroup := err != nil && fusion.FaultOf(err) == fusion.NotFound
	openGroup := err == nil && g.OpenTo(a.Unit)
	if noGroup || openGroup {
		return nil
	}
	if err == nil {
		_, err = v.Member(to, a.Unit.Number)
	}
	if fusion.FaultOf(err) == fusion.NotFound && err != nil {
		return fusion.E(fusion.NotAllowed, "not_a_member", "you are no member of group %s", to)
	}
	return err
}

// FollowMerges replaces, in place, each number whose entry was merged into another with the present number. An answer
// to an earlier message may still name the old one.
func (p *Poster) FollowMerges(to []fusion.Number) {
	_ = p.commit.Record.View(func(v *state.View) error { // after a failure the old numbers stay, which are revoked
		for i, n := range to[:min(len(to), state.MaxRecipients)] {
			to[i] = v.CurrentNumber(n)
		}
		return nil
	})
}

// checkNoPartnerSiteIn refuses a message to the unit of a partner's site, which reads only groups.
func (p *Poster) checkNoPartnerSiteIn(to []fusion.Number) error {
	partners, err := state.Look(p.commit.Record, (*state.View).Partners)
	for _, x := range partners {
		if x.Kind == state.PartnerSite && slices.Contains(to, x.Unit) {
			return fusion.E(fusion.BadRequest, "partner_reads_groups",
				"%s gets no private messages: write in a group that it reads", x.Name)
		}
	}
	return err
}

// withLeftOut adds to a message's recipients the people of other sites who were meant for its groups.
func withLeftOut(v *state.View, to []fusion.Number) ([]fusion.Number, error) {
	all := slices.Clone(to)
	for _, group := range to[:min(len(to), state.MaxRecipients)] {
		leftOut, err := v.LeftOut(group)
		if err != nil {
			return nil, err
		}
		for _, n := range leftOut {
			if n.InBook() || slices.Contains(all, n) {
				continue
			}
			if u, unknown := v.Unit(n); unknown == nil && !u.Revoked {
				all = append(all, n)
			}
		}
	}
	return all, nil
}
