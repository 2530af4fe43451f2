package notices

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A bulletin is a short list of a site's own warnings and response levels in force. The site sends it to its
// parent, which keeps the latest one, and the items that have ended.

const bulletinRef = "bulletin"

// sendBulletin uses the lowest precedence, so that nothing urgent waits behind it on a thin link. It replaces a
// bulletin that hasn't left yet.
func sendBulletin(c *apply.Change, b state.Bulletin) error {
	to := c.Place().Parent
	if err := checkBulletin(b); err != nil || to == 0 {
		return err
	}
	// A node that was without a quorum hands this bulletin in. The parent may have got bulletins from both that node
	// and the majority, so we make a new bulletin due instead of sending this one.
	if c.IsHandedIn() && !c.IsProvisional() {
		c.Save(state.SentBulletinKey(), state.SentBulletin{})
		return nil
	}
	c.Save(state.SentBulletinKey(), state.SentBulletin{Bulletin: b, To: to, Incarnation: c.Self().Incarnation})
	o := op.Op{ID: c.OwnOpID(bulletinRef, to), Type: op.BulletinSent, Precedence: uint8(fusion.Routine)}
	c.Send(ledger.Letter{Op: o, About: bulletinRef, Stays: true}, b, []fusion.Site{to})
	return nil
}

// takeBulletin stores a site's bulletin. It doesn't check that the site is our child, since a bulletin may arrive
// before that news; queries check it.
func takeBulletin(c *apply.Change, b state.Bulletin, o *op.Op, seq uint64) error {
	old, _ := kv.Get[state.SiteBulletin](c, state.SiteBulletinsKey().Site(o.Origin))
	sender := c.PeerOf(o.Origin)
	source, isLater := state.Described{Incarnation: o.Incarnation, Seq: seq}, c.IsLaterOp(o, seq, old.Op)
	// The op of a node without a quorum has no number in its site's sequence, so its time decides. The site's next
	// regular bulletin replaces it.
	if c.IsProvisionalSender(o.Incarnation) {
		source, isLater = state.Described{Incarnation: sender.Incarnation}, state.Millis(o.At) >= old.At
	}
	if err := checkBulletin(b); err != nil || !isLater || !state.IsDate(state.Millis(o.At)) {
		return err
	}
	x := state.SiteBulletin{Site: o.Origin, Name: sender.Name, At: state.Millis(o.At), InForce: b, Op: source}
	for _, item := range old.InForce.Items {
		// An item has ended if a complete bulletin lacks it.
		if b.More == 0 && !slices.ContainsFunc(b.Items, item.GoesOnAs) {
			item.Ends = x.At
			x.Ended = append(x.Ended, item)
		}
	}
	x.Ended = append(x.Ended, old.Ended...)
	x.Ended = x.Ended[:min(len(x.Ended), state.MaxBulletinItems)]
	c.Save(state.SiteBulletinsKey().Site(x.Site), x)
	c.Emit("bulletin", state.SiteName(x.Site), x)
	return nil
}

func checkBulletin(b state.Bulletin) error {
	unfit := func(x state.BulletinItem) bool {
		return !state.Printable(x.Name, state.MaxName) || !state.Printable(x.Place, state.MaxName) ||
			x.Colour > warning.Blue || x.Level > state.LowestLevel || !state.IsDate(x.Since) || !state.IsDate(x.Ends)
	}
	if len(b.Items) > state.MaxBulletinItems || slices.ContainsFunc(b.Items, unfit) {
		return refuse.Bad("bad_payload", "a bulletin has at most %d valid items", state.MaxBulletinItems)
	}
	return nil
}

// bulletinAgain makes a new bulletin due for a parent that has lost the last one.
func bulletinAgain(c *apply.Change, dest fusion.Site, _ string) {
	if sent, _ := kv.Get[state.SentBulletin](c, state.SentBulletinKey()); sent.To == dest {
		sent.To = 0
		c.Save(state.SentBulletinKey(), sent)
	}
}
