package field

import (
	"context"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
)

// isSOS reports whether a draft is a typed call for help. The words of a coded report are about other people.
func (d Draft) isSOS() bool {
	_, isReport := report.Parse(strings.TrimSpace(d.Text))
	return !isReport && help.IsSOS(d.Text)
}

// raiseTyped raises an alert with a draft's words, in the first of its groups. A repeated request raises it once.
func (t *Terminal) raiseTyped(ctx context.Context, by string, d Draft) error {
	var id fusion.ID
	if !d.ID.IsZero() {
		id = d.ID.Derive("typed SOS")
	}
	a := state.Alert{Text: d.Text}
	for _, n := range d.To {
		if _, isGroup := state.Find(t.record, (*state.View).Group, n); isGroup {
			a.Group = n
			break
		}
	}
	_, err := t.Raise(ctx, by, id, a)
	return err
}
