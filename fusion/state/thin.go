package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A thin link, such as shortwave or Beidou, is so slow that ops queue for it. This file lets a dispatcher see what
// waits (Cargo) and change its order (ThinMove), and finds the sites that are reached over such a link.

// Cargo is what an op brings, as a dispatcher knows it.
type Cargo struct {
	Kind string // message, alert, warning, report, photo, voice or other
	ID   fusion.ID
	From fusion.Number // 0: nobody
	Text string        // its text or title
	At   Millis
	Own  bool `json:"-"` // a warning that one of our sites has written, mostly from a template
	// Files is how many attachments a message names.
	Files int `json:"-"`
}

// CargoOf describes an op, or the one inside a parcel or a vouched copy. An unreadable one has only its kind.
func (v *View) CargoOf(o *op.Op) (Cargo, error) {
	o = o.Inside()
	return kv.Ask(v.r, func(r kv.Source) Cargo {
		c := Cargo{Kind: "other", ID: o.ID, At: Millis(o.At)}
		switch o.Type {
		case op.MessageSent:
			x, _ := OpPayload[MessageOp](o)
			c.Kind, c.From, c.Text, c.Files = "message", x.From, x.Text, len(x.Attachments)
		case op.FileSketched:
			x, _ := OpPayload[FileSketch](o)
			m, a, _ := x.Find(r)
			c.Kind, c.ID, c.From = cmp.Or(SketchKind(a.Type), c.Kind), x.SketchID(), m.From
		case op.BurstSketched:
			x, _ := OpPayload[SketchOp](o)
			b, _ := kv.Get[Burst](r, table.Burst.OfID(x.Burst))
			c.Kind, c.ID, c.From = VoiceSketch, x.Burst, b.Talker
		case op.MailSent:
			x, _ := OpPayload[MailOp](o)
			c.Kind, c.ID, c.From, c.Text = "message", x.Message, x.From, x.Text
		case op.AlertChanged, op.AlertCopied:
			x, _ := OpPayload[AlertOp](o)
			c.Kind, c.ID, c.From, c.Text = "alert", x.Alert, x.Unit, x.Text
		case op.OrderChanged:
			var x struct {
				Order fusion.ID `cbor:"1,keyasint"`
			}
			// The op that opens an order counts as a part of its message, since no telephone rings without it.
			if o.Level() == fusion.Flash && command.UnmarshalLoose(o.Payload, &x) == nil {
				c.ID = OrderMessageID(x.Order)
			}
		case op.NoticeSent:
			x, _ := OpPayload[NoticeOp](o)
			n, _ := kv.Get[Notice](r, NoticeKey(x.NoticeID()))
			c.Kind, c.ID, c.Text = "warning", x.NoticeID(), n.Title
			c.Own = x.Warning != nil && strings.HasPrefix(x.Warning.ID.Sender, OwnSender)
		case op.ReportBriefed:
			x, _ := OpPayload[BriefOp](o)
			c.Kind, c.Text = "report", x.Title
		case op.ReportSent:
			x, _ := OpPayload[ReportOp](o)
			c.Kind, c.ID, c.Text = "report", x.Report, x.Form.Title
		}
		return c
	})
}

// The values of ThinMove.To.
const (
	MoveForward = "forward" // before everything but calls for help
	MoveLater   = "later"   // it waits for a fast link
	MoveBack    = "normal"  // undoes either
)

// ThinMove changes the place of one of our ops in the queue for a site. Calls for help are protected by the relay's
// queue and not by the record, because releases may differ on what counts as one.
type ThinMove struct {
	Site fusion.Site `cbor:"1,keyasint"`
	Op   fusion.ID   `cbor:"2,keyasint"`
	To   string      `cbor:"3,keyasint"`
}

// MovedOp is a ThinMove with the op's number in its stream.
type MovedOp struct {
	Move        ThinMove `cbor:"1,keyasint"`
	Incarnation uint64   `cbor:"2,keyasint"`
	Seq         uint64   `cbor:"3,keyasint"`
}

// MaxThinMoves limits the moved ops that still wait.
const MaxThinMoves = 100

// ThinMoves lists the moves, the oldest first. Some of their ops may have arrived since.
func (v *View) ThinMoves() ([]MovedOp, error) {
	list, _, err := kv.Find[[]MovedOp](v.r, ThinMovesKey())
	return list, err
}

// ThinFurtherOn returns those of some sites whose way begins with a fast link, and has a thin one further on.
func (v *View) ThinFurtherOn(sites tree.Set) (tree.Set, error) {
	return kv.Ask(v.r, func(r kv.Source) (thin tree.Set) {
		routes, t := RoutesOf(r), TreeOf(r)
		for s := range sites.Minus(routes.Fast).All() {
			parent := t.Parents.Get(s)
			// An untried link is a thin one on which s hasn't answered lately. Reachable doesn't count such links.
			untried := routes.Reachable.Has(parent) && LinksOf(r, parent).Untried.Has(s)
			if routes.Fast.Has(routes.Next.Get(s)) && (untried || routes.Reachable.Has(s)) {
				thin.Add(s)
			}
		}
		return thin
	})
}

// UntoldTakings lists the other sites' alerts that were taken here, while the caller's site has no fast link and hasn't
// acknowledged that news.
func (v *View) UntoldTakings() ([]Alert, error) {
	return kv.Ask(v.r, func(r kv.Source) []Alert {
		fast := RoutesOf(r).Fast
		return slices.DeleteFunc(OpenAlerts(r), func(a Alert) bool {
			return a.AckedAt == 0 || fast.Has(a.Unit.Site()) || !Owes(r, a.Unit.Site(), AlertRef(a.ID))
		})
	})
}

// ReadsDenseFrames reports whether a neighbour reads the frames that thin links use since release 0.4.
func (v *View) ReadsDenseFrames(s fusion.Site) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return !MayRun03(r, s) })
}

// ReadsRecords reports whether a neighbour reads the encrypted records that this release sends on thin links.
func (v *View) ReadsRecords(s fusion.Site) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		told := releaseOf(r, s).Version // no guess: a neighbour that can't read them would get nothing at all
		p, _ := kv.Get[Peer](r, table.Peer.OfSite(s))
		return told > PreviousVersion || p.ReadsRecords
	})
}

func ThinMovesKey() kv.Key { return table.Circular.Named("M") } // []MovedOp
