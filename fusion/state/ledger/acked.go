package ledger

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// sentEntry remembers the subject of an acknowledged op, in case its destination is restored from a backup
// and has lost it.
type sentEntry struct {
	Ref string `cbor:"1,keyasint"`
	At  int64  `cbor:"2,keyasint"`
}

// acknowledged applies a destination's acknowledgement. It ignores numbers that were never assigned.
func (l *Ledger) acknowledged(a *op.Ack) {
	if !l.reborn(a) {
		return
	}
	p := place{Dest: a.By, Incarnation: a.Incarnation}
	s, there := kv.Get[stream](l, p.stream())
	if !there {
		return
	}
	var noted op.Ranges
	for _, r := range a.Numbers.Within(s.Last).Minus(s.Acked) {
		for p.Seq = r.Low; p.Seq <= r.High && l.Roomy(); p.Seq++ {
			l.arrived(p, &s)
		}
		noted = noted.Union(op.Span(r.Low, p.Seq-1))
		if !l.Roomy() {
			break
		}
	}
	s.Acked = s.Acked.Union(noted)
	s.Voids = s.Voids.Minus(s.Acked)
	l.Save(p.stream(), s)
}

// arrived records that an op is in its destination's record.
func (l *Ledger) arrived(p place, s *stream) {
	e, waited := l.leave(p, s)
	if !waited {
		return
	}
	l.noteSent(p, e)
	if e.Message.IsZero() {
		return
	}
	l.Host.Carry(e.Message, p.Dest, Arrived)
}

func (p place) sent() kv.Key { return tSent.OfSite(p.Dest).U64(p.Incarnation).U64(p.Seq) }

// againKey marks a stream with ops to send again for which there was no room yet.
func againKey(p place) kv.Key { return tWait.Named("a").Site(p.Dest).U64(p.Incarnation) }

// noteSent stores the subject of an acknowledged op.
func (l *Ledger) noteSent(p place, e entry) {
	ref := e.About
	if ref == "" {
		ref = "message " + e.Message.String()
	}
	l.Save(p.sent(), sentEntry{Ref: ref, At: l.At})
}

// reborn compares the incarnation of the destination in an acknowledgement with the last one. A new
// incarnation has only what the acknowledgement lists; everything else that the old one had acknowledged is
// sent again. It returns false if the acknowledgement is from an old incarnation.
func (l *Ledger) reborn(a *op.Ack) bool {
	streams := streamsOf(l, a.By)
	if slices.ContainsFunc(streams, func(st Stream) bool { return Newer(st.Heard, a.ByIncarnation) }) {
		return false
	}
	for _, st := range streams {
		if Newer(a.ByIncarnation, st.Heard) {
			l.changeOver(st, a)
		}
	}
	return true
}

// ForgetHeard resets the known incarnation of a site that was enrolled with another key: its incarnations
// start again.
func (l *Ledger) ForgetHeard(dest fusion.Site) {
	for _, st := range streamsOf(l, dest) {
		p := place{Dest: dest, Incarnation: st.Incarnation}
		s, _ := kv.Get[stream](l, p.stream())
		s.Heard = 0
		l.Save(p.stream(), s)
	}
}

// markLost turns the numbers that a destination has lost into voids, and sends their subjects again under new
// numbers. The destination recognises by the ID what it had before the backup.
func (l *Ledger) markLost(p place, have op.Ranges, incarnation uint64) {
	s, _ := kv.Get[stream](l, p.stream())
	if s.Heard != 0 {
		lost := s.Acked.Minus(have)
		s.Acked, s.Voids, s.Again = s.Acked.Minus(lost), s.Voids.Union(lost), s.Again.Union(lost)
	}
	s.Heard = incarnation
	l.Save(p.stream(), s)
	if len(s.Again) > 0 {
		l.sendAgain(p)
	}
}

// sendAgain sends again what a destination has lost, as far as there is room. The next command continues.
func (l *Ledger) sendAgain(p place) {
	for {
		s, _ := kv.Get[stream](l, p.stream())
		if len(s.Again) == 0 {
			l.Delete(againKey(p))
			return
		}
		if !l.Roomy() {
			l.Set(againKey(p), kv.Present)
			return
		}
		// Only numbers with a sentEntry have a subject. All others (voids, entries that retention has
		// deleted) are skipped in one step.
		p.Seq = s.Again[0].Low
		found := l.firstSent(p)
		upTo := s.Again.Highest()
		if found != 0 {
			upTo = found
		}
		s.Again = s.Again.Minus(op.Span(p.Seq, upTo))
		lost := found != 0 && s.Voids.Has(found)
		l.Save(p.stream(), s)
		if !lost {
			continue
		}
		p.Seq = found
		e, _ := kv.Get[sentEntry](l, p.sent())
		l.Delete(p.sent())
		l.Host.Again(p.Dest, e.Ref)
	}
}

// firstSent returns the first number from p on that has a sentEntry, or 0.
func (l *Ledger) firstSent(p place) (seq uint64) {
	prefix := tSent.OfSite(p.Dest).U64(p.Incarnation)
	kv.Scan(l, prefix, p.sent(), false, func(k kv.Key, _ []byte) bool {
		seq = k.LastU64()
		return false
	})
	return seq
}

// ForgetSent deletes the sentEntries for a site from before until: retention has deleted their messages.
func (l *Ledger) ForgetSent(to fusion.Site, until int64, limit *int) {
	old := oldSent(l, to, until, *limit)
	*limit -= len(old)
	l.Delete(old...)
}

// oldSent lists at most limit sentEntries from before until. Within a stream they are approximately in order
// of time.
func oldSent(r kv.Source, to fusion.Site, until int64, limit int) (old []kv.Key) {
	kv.Each(r, tSent.OfSite(to), nil, false, func(k kv.Key, e sentEntry) bool {
		if e.At >= until || len(old) >= limit {
			return false
		}
		old = append(old, slices.Clone(k))
		return true
	})
	return old
}
