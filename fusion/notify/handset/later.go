package handset

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/inbox"
)

// Later takes a text without waiting, for a device that can't keep it and offer it again. The text stays in a spool
// on the disk until the record has it.
func (o *Desk) Later(from, text string) { o.LaterText(from, text, "", time.Now()) }

// LaterText is Later for a text that has an ID and a time.
func (o *Desk) LaterText(from, text, id string, at time.Time) {
	o.deps.Spool.Add(inbox.Spooled{Gateway: o.cfg.Name, From: from, ID: id, Text: text, At: at}, nil)
}

// Resume begins to take the texts of Later, also those from before a restart. Run calls it.
func (o *Desk) Resume() { o.deps.Spool.Serve(o.cfg.Name, o.TakeSpooled) }

// Flush returns when the texts of Later are on the disk, and were tried. An error says why some still wait.
func (o *Desk) Flush(ctx context.Context) error {
	o.Resume()
	return o.deps.Spool.Flush(ctx, o.cfg.Name)
}

// TakeSpooled implements inbox.TakeSpooled.
func (o *Desk) TakeSpooled(ctx context.Context, s inbox.Spooled) error {
	x := timedText(s.From, s.Text, s.At)
	if s.ID != "" {
		x.key = s.ID
	}
	if !help.IsSOS(s.Text) { // a late text gets "sent at …" in front, but that could hide an SOS
		x.firstID, x.text = o.idOf(x), inbox.LateMark(s.At)+s.Text
	}
	return o.take(ctx, x)
}
