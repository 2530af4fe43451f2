package state

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/warning"
)

// sentBulletin is the last bulletin that this site has sent.
type sentBulletin struct {
	Bulletin    Bulletin    `cbor:"1,keyasint"`
	To          fusion.Site `cbor:"2,keyasint"` // 0: it must be sent again
	Incarnation uint64      `cbor:"3,keyasint"` // ours
}

func sentBulletinKey() kv.Key { return tBulletin.Named("o") }

// DueBulletin returns the bulletin that the parent site lacks, or nil.
func (v *View) DueBulletin() (*Bulletin, error) {
	return kv.Ask(v.r, func(r kv.Source) *Bulletin {
		self, _ := kv.Get[Site](r, tSite.Key())
		place, _ := kv.Get[SitePlace](r, placeKey())
		to := place.Parent
		if to == 0 || !peerOf(r, to).enrolled() || min(clusterVersion(r), releaseOf(r, to).Version) < bulletinsSince {
			return nil
		}
		b := v.ownBulletin(r, self.Number)
		sent, ever := kv.Get[sentBulletin](r, sentBulletinKey())
		same := slices.Equal(b.Items, sent.Bulletin.Items) && b.More == sent.Bulletin.More
		if same && (!ever || (sent.To == to && sent.Incarnation == self.Incarnation)) {
			return nil
		}
		return &b
	})
}

// ownBulletin lists the real responses and warnings that began at this site, the gravest first.
func (v *View) ownBulletin(r kv.Source, self fusion.Site) Bulletin {
	var items []BulletinItem
	for _, run := range openRuns(r) {
		if run.Exercise == "" {
			since := run.Changes[len(run.Changes)-1].At
			items = append(items, BulletinItem{Name: bulletinText(run.Name), Level: run.Level, Since: since})
		}
	}
	for _, k := range kv.Keys(r, tNotice.Named(openNoticeTag), noLimit) {
		n, _ := kv.Get[Notice](r, noticeKey(k.LastID()))
		beganHere := n.Watched == 0 && (len(n.Above) == 0 || (n.Escalated && len(n.Above) == 1))
		forNamed, _ := v.OnlyForNamed(n) // true in doubt
		if !n.Kind.Warns() || !beganHere || n.Exercise != "" || forNamed {
			continue
		}
		// A feed also brings warnings that go to nobody here.
		if own, _ := kv.Get[SiteTally](r, siteTallyKey(n.ID, self)); n.Source == "" || own.Listed > 0 {
			items = append(items, n.bulletinItem())
		}
	}
	slices.SortStableFunc(items, func(a, b BulletinItem) int { return cmp.Compare(a.rank(), b.rank()) })
	fit := min(len(items), maxBulletinItems)
	return Bulletin{Items: items[:fit], More: uint16(min(len(items)-fit, math.MaxUint16))}
}

// rank is 1 for red and level I, and 4 for blue and level IV.
func (x BulletinItem) rank() uint8 { return max(x.Level, uint8(x.Colour)) }

func (n Notice) bulletinItem() BulletinItem {
	worst := slices.IndexFunc(n.Warning.Parts, func(p warning.Part) bool { return p.Colour == n.Colour && !p.AllClear })
	p := n.Part(worst)
	x := BulletinItem{Name: bulletinText(cmp.Or(p.Text().Event, p.Hazard.Name(), n.Title)), Colour: n.Colour,
		Place: bulletinText(strings.Join(p.Text().Places, "、")), Since: n.At}
	if end := MillisOf(n.Warning.End()); isDate(end) {
		x.Ends = end
	}
	return x
}

func bulletinText(s string) string {
	return fusion.Shorten(strings.Join(strings.FieldsFunc(s, isControl), " "), maxBulletinText)
}

// sendBulletin uses the lowest precedence, so that nothing urgent waits behind it on a thin link. It replaces a
// bulletin that hasn't left yet.
func (c *change) sendBulletin(b Bulletin) error {
	to := c.place().Parent
	if err := b.check(); err != nil || to == 0 {
		return err
	}
	if c.isHandedIn() && !c.isProvisional() { // the parent has heard both sides of a parted site, so a new one is due
		c.Save(sentBulletinKey(), sentBulletin{})
		return nil
	}
	c.Save(sentBulletinKey(), sentBulletin{Bulletin: b, To: to, Incarnation: c.self().Incarnation})
	o := op.Op{ID: c.ownOpID(bulletinRef, to), Type: op.BulletinSent, Precedence: uint8(fusion.Routine)}
	c.send(ledger.Letter{Op: o, About: bulletinRef, Stays: true}, b, []fusion.Site{to})
	return nil
}

func (c *change) bulletinAgain(dest fusion.Site, _ string) {
	if sent, _ := kv.Get[sentBulletin](c, sentBulletinKey()); sent.To == dest {
		sent.To = 0
		c.Save(sentBulletinKey(), sent)
	}
}
