package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A site that is restored from a backup loses the warnings that it sent after the backup. The sites below
// return those messages to it. Notices that a site below only shows to us (Watched != 0) are never returned.

// noticeReturn marks a message that goes back to the restored site from which it came.
type noticeReturn struct {
	ReplacedBy fusion.ID `cbor:"1,keyasint,omitzero"`  // that site's next message, if any
	Cancelled  bool      `cbor:"2,keyasint,omitempty"` // that message is a cancellation
}

const returnClockSkew = Millis(3600e3) // how far an issuer's clock may be ahead

// cameFrom reports whether a site above has sent us a message. Notice.Above alone doesn't tell: it also lists
// a parent to which we have escalated the notice. By ends in "@" and a site if the notice came from there.
func (c *change) cameFrom(n Notice, s fusion.Site) bool {
	return n.Warning != nil && n.Watched == 0 && slices.Contains(n.Above, s) &&
		strings.HasSuffix(n.By, foreignName("", n.Above[0])) && (!n.Escalated || s != c.place().Parent)
}

// returnNotice gives a restored site a message back, and its later messages of the same warning.
func (c *change) returnNotice(n Notice, dest fusion.Site) {
	if replaced, _ := kv.Get[Millis](c, newServerKey(dest)); n.At < replaced {
		return // it came from the former server, maybe from a thief
	}
	// The first message always goes, the later ones only while the command has room.
	for i := 0; i < maxRelated && c.clusterReached(ObstaclesSince) && c.cameFrom(n, dest) &&
		(i == 0 || c.Roomy()); i++ {
		x := noticeOp{Warning: n.Warning, Kind: n.Kind, Duties: n.Audience.Duties, Return: &noticeReturn{}}
		// A message names its successor, so that it warns nobody if it arrives first.
		next, _ := kv.Get[Notice](c, noticeKey(n.ReplacedBy))
		if c.cameFrom(next, dest) {
			x.Return = &noticeReturn{ReplacedBy: next.ID, Cancelled: next.Kind == WarningCancelled}
		}
		if about := "return " + n.ID.String(); !owes(c, dest, about) {
			o := op.Op{ID: c.ownOpID(about, dest), Type: op.NoticeSent, Precedence: uint8(n.Level()),
				Exercise: n.Exercise}
			c.send(ledger.Letter{Op: o, About: about, Stays: true}, x, []fusion.Site{dest})
		}
		n = next
	}
}

// mayHaveLost reports whether a restore can have cost this site a message that another one returns.
func (c *change) mayHaveLost(w warning.Warning, from fusion.Site) bool {
	return c.mayReturn(from) && Millis(w.ID.Sent.UnixMilli()) < c.lastRestore().At+returnClockSkew
}

// takeReturned stores a message that this site has lost. It is distributed again only if it still applies.
func (c *change) takeReturned(n Notice, x noticeReturn, from fusion.Site) error {
	switch {
	case kv.Has(c, noticeKey(n.ID)):
		return nil
	case n.Warning == nil || n.Warning.Status == warning.Test || !c.mayHaveLost(n.Warning.Warning, from):
		return fusion.E(fusion.NotAllowed, "not_above", "site %d returns a warning that no recent restore lost", from)
	}
	n.By, n.At = c.cmd.By, c.at()
	n.Recording, n.Below = nil, []fusion.Site{from}
	n.Source = "returned"
	c.Set(tNoticeTime.At(int64(n.At), n.ID), kv.Present)
	earlier := c.linkRelated(&n)
	switch {
	case !n.Open():
	case x.Cancelled:
		n.replaceBy(Notice{ID: x.ReplacedBy, Kind: WarningCancelled}, c.at())
	case !x.ReplacedBy.IsZero():
		n.replaceBy(Notice{ID: x.ReplacedBy}, c.at())
	case n.Kind.Warns() && !c.unexpired(n):
		n.Ended, n.Cause = c.at(), NoticeExpired
	}
	// An ended message names its sites too, since its successor must reach any that were cut off.
	for _, old := range earlier {
		n.Below = append(n.Below, old.Below...)
	}
	if n.Kind.Warns() {
		n.Below = append(n.Below, n.concerned(c.peersBelow())...)
	}
	n.Below = c.enrolledPeers(n.Below)
	if n.Open() {
		c.sendNotice(n, n.Below)
		c.sendAsFlash(n, n.Below)
	}
	c.saveNotice(n)
	c.followEscalated(n, earlier)
	return nil
}

// ListWasLost reports whether a warning may have gone to people here, although it has no list: it is older than
// the site's restore, and had ended when it came again.
func (v *View) ListWasLost(n Notice) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return listWasLost(r, n) })
}

func listWasLost(r kv.Source, n Notice) bool { return n.Listed == 0 && olderThanRestore(r, n) }

// OlderThanRestore reports whether a warning was issued before the site's restore. It may then have reached more
// people than its list says.
func (v *View) OlderThanRestore(n Notice) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return olderThanRestore(r, n) })
}

func olderThanRestore(r kv.Source, n Notice) bool {
	site, _ := kv.Get[Site](r, tSite.Key())
	restore, restored := kv.Get[Recovery](r, tRecovery.Seq(site.Incarnation))
	return restored && n.Kind.Warns() && n.Watched == 0 && MillisOf(n.Warning.ID.Sent) < restore.At
}
