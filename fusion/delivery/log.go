package delivery

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Shortfall is a line of the duty log: an order, a warning or a call list, and whom it hasn't reached until now.
type Shortfall struct {
	ID        fusion.ID    `json:"id"`
	Kind      string       `json:"kind"` // order, warning or call_list
	At        state.Millis `json:"at"`
	By        string       `json:"by"`
	Title     string       `json:"title"`
	Exercise  string       `json:"exercise,omitempty"`
	Unreached []Unreached  `json:"unreached"` // sites first
	More      int          `json:"more,omitempty"`
}

// Shortfalls lists those of some orders and notices that haven't reached everybody.
func (r *Reader) Shortfalls(orders []state.RollCall, notices []state.Notice) ([]Shortfall, error) {
	out := []Shortfall{}
	add := func(x Shortfall, s Summary, err error) {
		if r.found(err) && len(s.Unreached)+s.More > 0 {
			x.ID, x.Unreached, x.More = s.ID, s.Unreached, s.More
			out = append(out, x)
		}
	}
	for _, o := range orders {
		if o.Order != "" {
			s, err := r.Order(o)
			add(Shortfall{Kind: "order", At: o.Start, By: o.By, Title: o.Order, Exercise: o.Exercise}, s, err)
		}
	}
	for _, n := range notices {
		x := Shortfall{Kind: "warning", At: n.At, By: n.By, Title: n.Title, Exercise: n.Exercise}
		if n.Kind == state.CallList {
			x.Kind = "call_list"
		} else if !n.Kind.Warns() {
			continue
		}
		s, err := r.missedBy(n)
		add(x, s, err)
	}
	return out, r.failed
}

// missedBy names the sites and people that don't have a notice. While it is new, only known obstacles count.
func (r *Reader) missedBy(n state.Notice) (Summary, error) {
	l, due := r.newList(), !n.Open() || r.live.Now-n.At >= receiptWithin
	answered, err := r.v.NoticeSites(n.ID)
	r.found(err)
	for _, s := range n.Below {
		flash, _, err := r.v.NoticeFlash(n.ID, s)
		r.found(err)
		if flash.Receipt >= state.Delivered || slices.ContainsFunc(answered, func(t state.SiteTally) bool { return t.Site == s }) {
			continue
		}
		if p := r.onItsWay(s); p.state == Unreachable {
			l.noteSite(s, p)
		} else if due {
			l.noteSite(s, unreachable(NotWarned))
		}
	}
	late, err := r.v.LateSites(n)
	r.found(err)
	for _, s := range late {
		l.noteSite(s.Site, unreachable(NotWarned))
	}
	if due {
		unlisted, err := r.v.UnlistedSites(n.ID)
		r.found(err)
		for _, s := range unlisted {
			l.noteUnwarnedAt(s.Site, s.Name, s.Listed-s.Delivered)
		}
	}
	r.found(r.v.EachRecipient(n.ID, 0, 0, func(x state.Recipient) bool {
		if !x.Reached() && x.Confirmed.At == 0 && (due || x.Unreachable != "") {
			l.noteUnwarned(x)
		}
		return true
	}))
	return l.summary(n.ID, false)
}
