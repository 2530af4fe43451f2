package state

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A site tells its parent which of its own warnings and emergency responses (running plans) are in force, in a
// bulletin. This file builds our bulletin, and lists those of our children.

// Bulletin lists a site's own warnings and response levels that are in force. Each replaces the last one.
type Bulletin struct {
	Items []BulletinItem `json:"items,omitempty" cbor:"1,keyasint,omitempty"` // what is in force
	More  uint16         `json:"more,omitempty" cbor:"2,keyasint,omitempty"`  // milder ones that didn't fit
}

// BulletinItem is a response if it has a level, and otherwise a warning.
type BulletinItem struct {
	Name   string         `json:"name" cbor:"1,keyasint"`                      // of the hazard or the plan
	Colour warning.Colour `json:"colour" cbor:"2,keyasint,omitempty"`          // of a warning
	Level  uint8          `json:"level,omitempty" cbor:"3,keyasint,omitempty"` // of a response
	Place  string         `json:"place,omitempty" cbor:"4,keyasint,omitempty"` // the area's name
	Since  Millis         `json:"since" cbor:"5,keyasint"`                     // when it began
	Ends   Millis         `json:"ends,omitempty" cbor:"6,keyasint,omitempty"`  // when it ends
}

const (
	MaxBulletinItems = 12
	maxBulletinText  = 48 // octets of a name or a place
)

// SiteBulletin is the last bulletin of a site below.
type SiteBulletin struct {
	Site    fusion.Site    `json:"site"`            // the site's number
	Name    string         `json:"name"`            // the site's name
	At      Millis         `json:"at"`              // when it was sent
	InForce Bulletin       `json:"in_force"`        // its warnings and response levels
	Ended   []BulletinItem `json:"ended,omitempty"` // the latest first, each with its real end
	Op      Described      `json:"-" cbor:"op"`
}

// GoesOnAs reports whether an item of the next bulletin is the same warning or response, whatever its times.
func (x BulletinItem) GoesOnAs(next BulletinItem) bool {
	return x.Name == next.Name && x.Colour == next.Colour && x.Level == next.Level && x.Place == next.Place
}

// Bulletins lists the last bulletins of this site's children, except those from before a child's restore.
func (v *View) Bulletins() ([]SiteBulletin, error) {
	return kv.Ask(v.r, func(r kv.Source) []SiteBulletin {
		self, _ := kv.Get[Site](r, table.Site.Key())
		return slices.DeleteFunc(kv.List[SiteBulletin](r, SiteBulletinsKey()), func(x SiteBulletin) bool {
			p, isChild := PeerOf(r, x.Site), slices.Index(SitesAbove(r, x.Site), self.Number) == 0
			return !isChild || !p.Enrolled() || ledger.Newer(p.Incarnation, x.Op.Incarnation)
		})
	})
}

// SentBulletin is the last bulletin that this site has sent.
type SentBulletin struct {
	Bulletin    Bulletin    `cbor:"1,keyasint"`
	To          fusion.Site `cbor:"2,keyasint"` // 0: it must be sent again
	Incarnation uint64      `cbor:"3,keyasint"` // ours
}

// DueBulletin returns the bulletin that the parent site lacks, or nil.
func (v *View) DueBulletin() (*Bulletin, error) {
	return kv.Ask(v.r, func(r kv.Source) *Bulletin {
		self, _ := kv.Get[Site](r, table.Site.Key())
		place, _ := kv.Get[SitePlace](r, PlaceKey())
		to := place.Parent
		if to == 0 || !PeerOf(r, to).Enrolled() || MayRun02(r, to) {
			return nil
		}
		b := v.ownBulletin(r, self.Number)
		sent, everSent := kv.Get[SentBulletin](r, SentBulletinKey())
		same := slices.Equal(b.Items, sent.Bulletin.Items) && b.More == sent.Bulletin.More
		// A new parent, or a restore of this site, makes even an unchanged bulletin due again.
		stillValid := sent.To == to && sent.Incarnation == self.Incarnation
		if same && (!everSent || stillValid) {
			return nil
		}
		return &b
	})
}

// ownBulletin lists the real responses and warnings that began at this site, the gravest first.
func (v *View) ownBulletin(r kv.Source, self fusion.Site) Bulletin {
	var items []BulletinItem
	for _, run := range OpenRuns(r) {
		if run.Exercise == "" {
			since := run.Changes[len(run.Changes)-1].At
			items = append(items, BulletinItem{Name: bulletinText(run.Name), Level: run.Level, Since: since})
		}
	}
	for _, k := range kv.Keys(r, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		n, _ := kv.Get[Notice](r, NoticeKey(k.LastID()))
		// Our own warning has no site above, except a parent to which we have escalated it.
		beganHere := n.Watched == 0 && (len(n.Above) == 0 || (n.Escalated && len(n.Above) == 1))
		forNamed, _ := v.OnlyForNamed(n) // after an error, a NamedOnly notice is left out
		if !n.Kind.Warns() || !beganHere || n.Exercise != "" || forNamed {
			continue
		}
		// A warning from an outside source counts only if it has recipients at this site.
		if own, _ := kv.Get[SiteTally](r, SiteTallyKey(n.ID, self)); n.Source == "" || own.Listed > 0 {
			items = append(items, n.bulletinItem())
		}
	}
	slices.SortStableFunc(items, func(a, b BulletinItem) int { return cmp.Compare(a.rank(), b.rank()) })
	fit := min(len(items), MaxBulletinItems)
	return Bulletin{Items: items[:fit], More: uint16(min(len(items)-fit, math.MaxUint16))}
}

// rank is 1 for red and level I, and 4 for blue and level IV.
func (x BulletinItem) rank() uint8 { return max(x.Level, uint8(x.Colour)) }

// bulletinItem describes a warning by its gravest part.
func (n Notice) bulletinItem() BulletinItem {
	worst := slices.IndexFunc(n.Warning.Parts, func(p warning.Part) bool { return p.Colour == n.Colour && !p.AllClear })
	p := n.Part(worst)
	x := BulletinItem{Name: bulletinText(cmp.Or(p.Text().Event, p.Hazard.Name(), n.Title)), Colour: n.Colour,
		Place: bulletinText(strings.Join(p.Text().Places, "、")), Since: n.At}
	if end := MillisOf(n.Warning.End()); IsDate(end) {
		x.Ends = end
	}
	return x
}

func bulletinText(s string) string {
	return fusion.Shorten(strings.Join(strings.FieldsFunc(s, IsControl), " "), maxBulletinText)
}

func SiteBulletinsKey() kv.Key { return table.Bulletin.Named("s") } // site → SiteBulletin

func SentBulletinKey() kv.Key { return table.Bulletin.Named("o") }
