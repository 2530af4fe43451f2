package sites

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file takes the sketches of other sites' attachments. A sketch is part of the state.Content that waits for the
// original, so it goes when that comes.

// takeFileSketch believes the message's own site, and one that may vouch for it: no hash proves a sketch.
func takeFileSketch(c *apply.Change, x state.FileSketch, o *op.Op, _ uint64) error {
	if !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	if err := checkFileSketch(x); err != nil {
		return err
	}
	m, a, _ := x.Find(c)
	if m.ID.IsZero() && !kv.Has(c, table.Done.OfID(x.Message)) {
		return state.ErrWaits{Ref: apply.MessageRef(x.Message)}
	}
	content, awaited := kv.Get[state.Content](c, state.AwaitKey(a.Hash))
	if !awaited || (content.Sketch != nil && content.Sketch.State == state.SketchHere) {
		return nil
	}
	// Any site can name a file's hash in a message of its own, so only the site that we expect the file from counts.
	if o.Origin != content.From && !state.MayVouch(c, o.Origin, c.Self().Number, &op.Op{Type: op.MessageSent, Origin: content.From}) {
		return state.ErrNoVoucher
	}
	content.Sketch = &state.ContentSketch{State: state.SketchHere, Cut: x.Cut, Data: x.Data}
	if x.Why != "" {
		content.Sketch.State = state.SketchNone
	} else {
		passOnFileSketch(c, m, x, o.Origin)
	}
	c.SaveContent(content)
	return nil
}

// passOnFileSketch gives a child's sketch to the other sites of its message's groups, as far as fast links reach.
func passOnFileSketch(c *apply.Change, m state.Message, x state.FileSketch, child fusion.Site) {
	self := c.Self().Number
	if m.From.Site() != child || !state.TreeOf(c).Within(child, self) || !state.ThinNeighbours(c, self).Has(child) {
		return
	}
	var sites tree.Set
	for _, group := range m.To {
		if c.SharedWith(group, child) {
			sites = sites.Or(tree.SetOf(c.Sharers(group)...))
		}
	}
	sites = sites.And(state.RoutesOf(c).Fast).Minus(tree.SetOf(self, child))
	letter := fileSketchLetter(c, m, x)
	letter.Op.ID = c.AnswerID(letter.About)
	c.Send(letter, x, readingSketches(c, sites).List())
}

// askForFileSketch asks a file's site to send its sketch before other words.
func askForFileSketch(c *apply.Change, k state.ContentKey) error {
	c.Target = k.Hash
	content, awaited := kv.Get[state.Content](c, state.AwaitKey(k.Hash))
	if !awaited || (content.Sketch != nil && content.Sketch.State == state.SketchHere) {
		return nil // it has just come
	}
	from := tree.SetOf(content.From)
	for _, id := range state.AwaitedBy(c, k.Hash) {
		m, _ := kv.Get[state.Message](c, table.Message.OfID(id))
		i := slices.IndexFunc(m.Attachments, func(a state.Attachment) bool { return a.Hash == k.Hash && state.SketchKind(a.Type) != "" })
		if i < 0 || m.From.Site() != content.From || content.Gone || readingSketches(c, from).Empty() {
			continue
		}
		about := "wish " + k.Hash
		o := op.Op{ID: c.OpID(about), Type: op.FileSketchAsked, Precedence: uint8(min(m.Precedence, fusion.Priority)),
			Exercise: m.Exercise, Lifetime: fileSketchLife}
		c.Send(ledger.Letter{Op: o, About: about, Fleeting: true}, state.FilePart{Message: id, Index: uint8(i)}, from.List())
		content.Sketch = &state.ContentSketch{State: state.SketchAsked}
		c.SaveContent(content)
		return nil
	}
	return refuse.Conflict("no_sketch", "its site can't send a small form of this file")
}
