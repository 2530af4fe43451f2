package notify

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/state"
)

// terminals is the Texter for field terminals (野外终端). They get a message, which waits for their thin link.
type terminals struct {
	record   Record
	from     fusion.Number
	enrolled atomic.Pointer[[]fusion.Number]
}

const (
	terminalsName  = "野外终端"
	terminalLength = 2 * OneSMS
	terminalLife   = 24 * 3600 // seconds for which the message waits
)

// refresh reads which units are terminals.
func (t *terminals) refresh(v *state.View) error {
	peers, err := v.Peers()
	var units []fusion.Number
	for _, p := range peers {
		if p.Site.Terminal() && p.Cut == 0 {
			units = append(units, p.Site.Unit())
		}
	}
	t.enrolled.Store(&units)
	return err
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
	m := state.Message{From: t.from, To: []fusion.Number{to}, Precedence: x.Level, Lifetime: terminalLife, Exercise: x.Exercise}
	m.Text, m.Sign = strings.CutSuffix(x.Text, " "+askReply)
	// The record marks every message while the site has an exercise.
	if site, err := state.Look(t.record, (*state.View).Site); err == nil && site.Exercise != "" && x.Exercise == "" {
		m.Text = "【真实情况，不是演练】" + m.Text
	}
	return t.record.WriteAs(ctx, command.MessagePost, x.ID, "system", "", m)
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
