package sites

import (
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

// This file sends the sketches of our attachments. The record only notes that one is owed, since making it needs
// other programs. Package relay/sketch then brings it in a command.

const fileSketchLife = 24 * 3600 // seconds

func fileSketchRef(p state.FilePart) string { return "sketch " + p.SketchID().String() }

// readingSketches returns those of some sites whose release shows the sketches of files.
func readingSketches(r kv.Source, sites tree.Set) (reading tree.Set) {
	for s := range sites.All() {
		if !s.Terminal() && !apply.MayRun04(r, s) {
			reading.Add(s)
		}
	}
	return reading
}

// oweSketches is called when a message sets out, and again when it arrives, since the fast link may break in between.
func oweSketches(c *apply.Change, message fusion.ID, sites tree.Set) {
	if sites = sites.And(state.SitesOnThinLinks(c)); sites.Empty() || !state.IsUpgraded(c) {
		return
	}
	m, _ := kv.Get[state.Message](c, table.Message.OfID(message))
	if len(m.Attachments) > 0 {
		earlier, _ := kv.Get[tree.Set](c, state.WithoutFilesKey(message))
		c.Save(state.WithoutFilesKey(message), earlier.Or(sites))
	}
	for i, a := range m.Attachments {
		p := state.FilePart{Message: m.ID, Index: uint8(i)}
		if state.SketchKind(a.Type) == "" || kv.Has(c, state.NoSketchKey(p)) {
			continue
		}
		var lacking tree.Set
		for s := range readingSketches(c, sites).All() {
			if _, sent := apply.CarriageOf(c, p.SketchID(), s); !sent {
				lacking.Add(s)
			}
		}
		owe(c, state.OwedSketch{FilePart: p, Sites: lacking})
	}
}

func owe(c *apply.Change, x state.OwedSketch) {
	if x.Sites.Empty() {
		return
	}
	old, _ := kv.Get[state.OwedSketch](c, state.OwedSketchKey(x.FilePart))
	x.Sites, x.Asked = x.Sites.Or(old.Sites), x.Asked.Or(old.Asked)
	c.Save(state.OwedSketchKey(x.FilePart), x)
}

// sendFileSketch sends a sketch to the sites that it is owed to, or tells them that there is none.
func sendFileSketch(c *apply.Change, x state.FileSketch) error {
	c.Target = x.Message.String()
	if err := checkFileSketch(x); err != nil {
		return err
	}
	owed, isOwed := kv.Get[state.OwedSketch](c, state.OwedSketchKey(x.FilePart))
	if !isOwed { // another node was first, or the message is deleted
		return nil
	}
	c.Delete(state.OwedSketchKey(x.FilePart), state.NoSketchKey(x.FilePart))
	m, _, _ := x.Find(c)
	letter := fileSketchLetter(c, m, x)
	if x.Why != "" {
		c.Save(state.NoSketchKey(x.FilePart), x.Why)
	} else {
		letter.Message = x.SketchID()
	}
	c.Send(letter, x, owed.Sites.List())
	for s := range owed.Asked.All() {
		moveSketchForward(c, x.FilePart, s)
	}
	return nil
}

func checkFileSketch(x state.FileSketch) error {
	isSketch := x.Why == "" && len(x.Data) > 0 && len(x.Data) <= state.MaxSketch
	isReason := len(x.Data) == 0 && (x.Why == state.SketchNoProgram || x.Why == state.SketchUnreadable)
	if !isSketch && !isReason {
		return refuse.Bad("bad_sketch", "a sketch has 1 to %d octets, or the reason why there is none", state.MaxSketch)
	}
	return nil
}

func fileSketchLetter(c *apply.Change, m state.Message, x state.FileSketch) ledger.Letter {
	about := fileSketchRef(x.FilePart)
	return ledger.Letter{About: about, First: true, Fleeting: true, Op: op.Op{ID: c.OpID(about), Type: op.FileSketched,
		Precedence: uint8(m.Precedence), Exercise: m.Exercise, Lifetime: fileSketchLife}}
}

// moveSketchForward reports whether the sketch still waits for a neighbour.
func moveSketchForward(c *apply.Change, p state.FilePart, to fusion.Site) bool {
	id, waits := ledger.WaitingOp(c, to, fileSketchRef(p))
	if waits {
		_ = moveOnThinLink(c, state.ThinMove{Site: to, Op: id, To: state.MoveForward}) // with too many moves it keeps its place
	}
	return waits
}

// takeSketchWish serves a site whose dispatcher has asked for a sketch. A neighbour on the way passes on its own copy.
func takeSketchWish(c *apply.Change, p state.FilePart, o *op.Op, _ uint64) error {
	if !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	_, a, _ := p.Find(c)
	if _, sent := apply.CarriageOf(c, p.Message, o.Origin); !sent || state.SketchKind(a.Type) == "" {
		return refuse.Missing("file_unknown", "site %d was sent no such photo or voice note", o.Origin)
	}
	if !moveSketchForward(c, p, o.Origin) && !moveSketchForward(c, p, state.RoutesOf(c).Next.Get(o.Origin)) {
		owe(c, state.OwedSketch{FilePart: p, Sites: tree.SetOf(o.Origin), Asked: tree.SetOf(o.Origin)})
	}
	return nil
}

// forgetFileSketches keeps a deleted message's photos from crossing.
func forgetFileSketches(c *apply.Change, m state.Message) {
	if !state.IsUpgraded(c) {
		return
	}
	for i := range m.Attachments {
		p := state.FilePart{Message: m.ID, Index: uint8(i)}
		for _, k := range kv.Keys(c, table.Carriage.OfID(p.SketchID()), kv.NoLimit) {
			c.Ledger().Withdraw(k.LastSite(), fileSketchRef(p))
		}
		c.Delete(append(c.CarriageKeys(p.SketchID()), state.OwedSketchKey(p), state.NoSketchKey(p), state.WithoutFilesKey(m.ID))...)
	}
}
