package ledger

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Follow makes the incarnation of an acknowledgement the one that counts, even if it is an earlier one. Everything
// that only another incarnation has acknowledged is sent again. Take must follow.
func (l *Ledger) Follow(a *op.Ack) {
	for _, st := range streamsOf(l, a.By) {
		if st.Heard != a.ByIncarnation {
			l.changeOver(st, a)
		}
	}
}

// changeOver notes that a stream's destination now has only what an acknowledgement lists.
func (l *Ledger) changeOver(st Stream, a *op.Ack) {
	var have op.Ranges
	if st.Incarnation == a.Incarnation {
		have = a.Numbers
	}
	l.markLost(place{Dest: a.By, Incarnation: st.Incarnation}, have, a.ByIncarnation)
}

// AckIsNews reports whether an acknowledgement has new numbers, or is of a new incarnation, which may have lost
// some. followed says that Follow would be called for it.
func AckIsNews(r kv.Source, a *op.Ack, followed bool) bool {
	return slices.ContainsFunc(streamsOf(r, a.By), func(s Stream) bool {
		return Newer(a.ByIncarnation, s.Heard) || followed && a.ByIncarnation != s.Heard ||
			s.Incarnation == a.Incarnation && len(a.Numbers.Within(s.Last).Minus(s.Acked)) > 0
	})
}

// LatestHeard returns the highest incarnation of a site that has acknowledged something, or 0.
func LatestHeard(r kv.Source, dest fusion.Site) (incarnation uint64) {
	for _, s := range streamsOf(r, dest) {
		if Newer(s.Heard, incarnation) {
			incarnation = s.Heard
		}
	}
	return incarnation
}

// LastNumber returns the last number that one of our incarnations has assigned for a destination.
func LastNumber(r kv.Source, dest fusion.Site, incarnation uint64) uint64 {
	s, _ := kv.Get[stream](r, place{Dest: dest, Incarnation: incarnation}.stream())
	return s.Last
}
