package state

import (
	"slices"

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
				run: (*change).sendBulletin, since: bulletinsSince, class: FollowUp, reserve: wholeReserve,
			},
		},
		events: events{"bulletin": eventOf[SiteBulletin]},
		ops:    ops{op.BulletinSent: onOp[Bulletin]{thin: op.State, fromSite: (*change).takeBulletin, vital: true}},
		again:  resenders{bulletinRef: (*change).bulletinAgain},
	}
}

const (
	bulletinsSince   = 10 // a cluster version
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
	if !c.clusterReached(bulletinsSince) {
		return errNeedsUpgrade
	}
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
