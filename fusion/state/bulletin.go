package state

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/warning"
)

// bulletinSubject declares what a site tells its parent of its own warnings and response levels. A bulletin
// isn't a notice, because a notice would bring its texts and every recipient's evidence over a thin link.
func bulletinSubject() subject {
	return subject{
		commands: commands{
			command.BulletinSend: onCommand[Bulletin]{
				run: (*change).sendBulletin, class: FollowUp, reserve: wholeReserve,
			},
		},
		events: events{"bulletin": eventOf[SiteBulletin]},
		ops:    ops{op.BulletinSent: onOp[Bulletin]{thin: op.State, fromSite: (*change).takeBulletin, vital: true}},
		again:  resenders{bulletinRef: (*change).bulletinAgain},
	}
}

const (
	bulletinRef      = "bulletin"
	maxBulletinItems = 12
	maxBulletinText  = 48 // octets of a name or a place
)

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

// SiteBulletin is the last bulletin of a site below.
type SiteBulletin struct {
	Site    fusion.Site    `json:"site"`            // the site's number
	Name    string         `json:"name"`            // the site's name
	At      Millis         `json:"at"`              // when it was sent
	InForce Bulletin       `json:"in_force"`        // its warnings and response levels
	Ended   []BulletinItem `json:"ended,omitempty"` // the latest first, each with its real end
	Op      Described      `json:"-" cbor:"op"`
}

func siteBulletinsKey() kv.Key { return tBulletin.Named("s") } // site → SiteBulletin

func (b Bulletin) check() error {
	unfit := func(x BulletinItem) bool {
		return !printable(x.Name, MaxName) || !printable(x.Place, MaxName) ||
			x.Colour > warning.Blue || x.Level > lowestLevel || !isDate(x.Since) || !isDate(x.Ends)
	}
	if len(b.Items) > maxBulletinItems || slices.ContainsFunc(b.Items, unfit) {
		return bad("bad_payload", "a bulletin has at most %d valid items", maxBulletinItems)
	}
	return nil
}

// takeBulletin stores a bulletin. It may overtake the news that its site is ours, so only readers check that.
func (c *change) takeBulletin(b Bulletin, o *op.Op, seq uint64) error {
	old, _ := kv.Get[SiteBulletin](c, siteBulletinsKey().Site(o.Origin))
	sender, place, isLater := c.peerOf(o.Origin), Described{o.Incarnation, seq}, c.isLaterOp(o, seq, old.Op)
	if c.isProvisionalSender(o.Incarnation) { // it has no place in its site's stream, whose next bulletin replaces it
		place, isLater = Described{Incarnation: sender.Incarnation}, Millis(o.At) >= old.At
	}
	if err := b.check(); err != nil || !isLater || !isDate(Millis(o.At)) {
		return err
	}
	x := SiteBulletin{Site: o.Origin, Name: sender.Name, At: Millis(o.At), InForce: b, Op: place}
	for _, item := range old.InForce.Items {
		if b.More == 0 && !slices.ContainsFunc(b.Items, item.goesOnAs) {
			item.Ends = x.At
			x.Ended = append(x.Ended, item)
		}
	}
	x.Ended = append(x.Ended, old.Ended...)
	x.Ended = x.Ended[:min(len(x.Ended), maxBulletinItems)]
	c.Save(siteBulletinsKey().Site(x.Site), x)
	c.emit("bulletin", siteName(x.Site), x)
	return nil
}

func (x BulletinItem) goesOnAs(next BulletinItem) bool {
	return x.Name == next.Name && x.Colour == next.Colour && x.Level == next.Level && x.Place == next.Place
}

// Bulletins lists the last bulletins of this site's children, except those from before a child's restore.
func (v *View) Bulletins() ([]SiteBulletin, error) {
	return kv.Ask(v.r, func(r kv.Source) []SiteBulletin {
		self, _ := kv.Get[Site](r, tSite.Key())
		return slices.DeleteFunc(kv.List[SiteBulletin](r, siteBulletinsKey()), func(x SiteBulletin) bool {
			p, isChild := peerOf(r, x.Site), slices.Index(sitesAbove(r, x.Site), self.Number) == 0
			return !isChild || !p.enrolled() || ledger.Newer(p.Incarnation, x.Op.Incarnation)
		})
	})
}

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
		if to == 0 || !peerOf(r, to).enrolled() || mayRun02(r, to) {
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
