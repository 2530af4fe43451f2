package notify

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// terminals is the Texter for field terminals (野外终端). They get a message, which waits for their thin link.
type terminals struct {
	record   Record
	from     fusion.Number // 0: the unit named state.WarningAuthor
	newID    func() fusion.ID
	authorMu sync.Mutex // held while that unit is looked up or created
	enrolled atomic.Pointer[[]fusion.Number]
}

const (
	terminalsName  = "野外终端"
	terminalLength = 2 * OneSMS
	briefLife      = 24 * time.Hour // of a text that is soon out of date; any other waits like a routine message
)

// refresh reads which units are terminals.
func (t *terminals) refresh(v *state.View) error {
	peers, err := v.Peers()
	var units []fusion.Number
	for _, p := range peers {
		if p.Site.Terminal() && !p.IsGuest() && p.Cut == 0 { // it hasn't been cut out of the network
			units = append(units, p.Site.Unit())
		}
	}
	t.enrolled.Store(&units)
	return err
}

func (t *terminals) none() bool {
	units := t.enrolled.Load()
	return units == nil || len(*units) == 0
}

func (t *terminals) Name() string { return terminalsName }

func (t *terminals) Address(p Person, _ string) (string, int) {
	if units := t.enrolled.Load(); units != nil && slices.Contains(*units, p.Unit) {
		return p.Unit.String(), terminalLength
	}
	return "", 0
}

// Send posts the message. At a terminal, people confirm by signing for it instead of replying.
func (t *terminals) Send(ctx context.Context, x Text) error {
	to, err := fusion.ParseNumber(x.To, 0)
	if err != nil {
		return err
	}
	from, err := t.author(ctx)
	if err != nil {
		return err
	}
	m := state.Message{From: from, To: []fusion.Number{to}, Precedence: x.Level, Exercise: x.Exercise, Text: x.Text}
	if x.brief || x.Purpose == ForCheckup {
		m.Lifetime = int(briefLife / time.Second)
	}
	if asksForReply := x.wording.ask != ""; asksForReply {
		m.Text, m.Sign = x.wording.words, true
	}
	m.Real = x.Exercise == ""
	// During an exercise people expect everything to belong to it, so the text says "real, not an exercise".
	if site, err := state.Look(t.record, (*state.View).Site); err == nil && site.Exercise != "" && x.Exercise == "" {
		m.Text = "【真实情况，不是演练】" + m.Text
	}
	return t.record.WriteAs(ctx, command.MessagePost, x.ID, "system", "", m)
}

// isBrief reports whether a notice is a warning that ends within briefLife of its writing.
func isBrief(n state.Notice) bool {
	return n.Kind.Warns() && !n.Warning.End().IsZero() && n.Warning.End().Sub(writtenAt(n)) <= briefLife
}

// Author returns the unit in whose name the server warns people by message.
func (s *Sender) Author(ctx context.Context) (fusion.Number, error) { return s.terminals.author(ctx) }

// author returns the unit that writes the messages, and makes it if the site has none. If two nodes do that at
// once, one text fails and is repeated.
func (t *terminals) author(ctx context.Context) (fusion.Number, error) {
	if t.from != 0 {
		return t.from, nil
	}
	t.authorMu.Lock()
	defer t.authorMu.Unlock()
	u, err := state.Look(t.record, findAuthor)
	if err == nil && u.Revision == 0 { // the unit isn't stored yet
		err = t.record.WriteAs(ctx, command.UnitSet, t.newID(), "system", "", u)
	}
	return u.Number, err
}

// findAuthor returns the unit named state.WarningAuthor, or a new one. It searches from the highest number down, since
// administrators assign numbers from the lowest up.
func findAuthor(v *state.View) (state.Unit, error) {
	site, err := v.Site()
	author := state.Unit{Name: state.WarningAuthor, Kind: state.GatewayUnit, Org: site.Name}
	for local := uint16(fusion.LocalNumbers - 1); local > 0 && err == nil; local-- {
		n := fusion.NewNumber(site.Number, local)
		var kind string
		kind, err = v.KindOf(n)
		if free := kind == ""; free && author.Number == 0 {
			author.Number = n
		}
		if kind != "unit" {
			continue
		}
		if u, _ := v.Unit(n); u.Name == state.WarningAuthor && u.Kind == state.GatewayUnit && !u.Revoked {
			return u, nil
		}
	}
	return author, err
}

// wroteTo reports whether one of a person's texts may have gone to their field terminal.
func (t *terminals) wroteTo(p *person) bool {
	if p.text.Via == terminalsName { // the latest text did
		return true
	}
	hadEarlierTexts := p.Texts > 1
	return hadEarlierTexts && !t.none() && slices.Contains(*t.enrolled.Load(), p.Unit)
}

// waitsForTerminal reports whether a person's latest text lies in the outbox for their field terminal.
func (p *person) waitsForTerminal() bool {
	upToDate := p.text.StandIn == p.StandIn.Open // the text asks to stand in exactly if that is wanted now
	return p.text.Via == terminalsName && p.text.Outcome == state.AttemptSent && !p.Reached() && upToDate
}

// readReceipt turns a terminal's receipt for its message into evidence.
func (d *deadlines) readReceipt(v *state.View, p *person) error {
	receipts, err := v.Receipts(textID(d.ID, p.Recipient))
	if err != nil && fusion.FaultOf(err) == fusion.NotFound {
		return nil // the message isn't there yet
	}
	for _, r := range receipts {
		f := state.Finding{Notice: d.ID, Unit: p.Unit, Means: state.ByText, Via: terminalsName}
		switch {
		case r.State >= state.Signed:
			f.What = state.FoundConfirmed
		case r.State >= state.Read && p.Read.At == 0:
			f.What = state.FoundRead
		case r.State >= state.Delivered && !p.Reached():
			f.What = state.FoundDelivered
		default:
			continue
		}
		d.found = append(d.found, f)
	}
	return err
}
