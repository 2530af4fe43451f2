package ledger

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// This file handles a destination that changes its incarnation, as after a restore. Two incarnations appear here:
// ours, which numbers the stream (Stream.Incarnation, Ack.Incarnation), and the destination's (Ack.ByIncarnation;
// Stream.Heard is the one that acknowledged last).

// Follow makes the incarnation that wrote an acknowledgement the destination's current one, even if it is an
// earlier one. Ops that only another incarnation has acknowledged are sent again. Call Take afterwards.
func (l *Ledger) Follow(a *op.Ack) {
	for _, st := range streamsOf(l, a.By) {
		if st.Heard != a.ByIncarnation {
			l.switchIncarnation(st, a)
		}
	}
}

// switchIncarnation notes that a stream's destination now has only what an acknowledgement lists.
func (l *Ledger) switchIncarnation(st Stream, a *op.Ack) {
	var have op.Ranges
	if st.Incarnation == a.Incarnation {
		have = a.Numbers
	}
	l.markLost(slot{Dest: a.By, Incarnation: st.Incarnation}, have, a.ByIncarnation)
}

// AckIsNews reports whether an acknowledgement would change the ledger: it has new numbers, or comes from a
// new incarnation, which may have lost ops. Set followed if Follow would be called for it.
func AckIsNews(r kv.Source, a *op.Ack, followed bool) bool {
	return slices.ContainsFunc(streamsOf(r, a.By), func(s Stream) bool {
		switchesIncarnation := Newer(a.ByIncarnation, s.Heard) || (followed && a.ByIncarnation != s.Heard)
		if switchesIncarnation {
			return true
		}
		return s.Incarnation == a.Incarnation && len(a.Numbers.Within(s.Last).Minus(s.Acked)) > 0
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
	s, _ := kv.Get[stream](r, slot{Dest: dest, Incarnation: incarnation}.streamKey())
	return s.Last
}
