package ledger

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// This file applies the acknowledgements of our ops. An acknowledged op is deleted; only its subject, the name of
// the object that it was about, is remembered. If the destination is later restored from a backup and has lost the
// op, we send the current state of that subject instead.

// applyAck applies a destination's acknowledgement. It ignores numbers that were never assigned. It stops
// early when the command nears its write limits (Roomy); the remaining numbers stay unacknowledged.
func (l *Ledger) applyAck(a *op.Ack) {
	if !l.acceptIncarnation(a) {
		return
	}
	p := slot{Dest: a.By, Incarnation: a.Incarnation}
	s, ok := kv.Get[stream](l, p.streamKey())
	if !ok {
		return
	}
	var applied op.Ranges
	for _, r := range a.Numbers.Within(s.Last).Minus(s.Acked) {
		for p.Seq = r.Low; p.Seq <= r.High && l.Roomy(); p.Seq++ {
			l.markArrived(p, &s)
		}
		applied = applied.Union(op.Span(r.Low, p.Seq-1))
		if !l.Roomy() {
			break
		}
	}
	s.Acked = s.Acked.Union(applied)
	s.Voids = s.Voids.Minus(s.Acked) // given-up numbers are announced only until they are acknowledged
	s.FastVoids = s.FastVoids.Minus(s.Acked)
	l.Save(p.streamKey(), s)
}

// markArrived records that an op is in its destination's record.
func (l *Ledger) markArrived(p slot, s *stream) {
	e, wasWaiting := l.removeEntry(p, s)
	if !wasWaiting {
		return
	}
	if !e.Fleeting {
		l.noteSent(p, e)
	}
	if !e.Circular.IsZero() {
		l.Host.Reached(e.Circular, p.Dest)
	}
	if e.Message.IsZero() {
		return
	}
	l.Host.Carry(e.Message, p.Dest, Arrived)
}

// noteSent stores the subject of an acknowledged op.
func (l *Ledger) noteSent(p slot, e entry) {
	ref := e.About
	if ref == "" {
		ref = "message " + e.Message.String()
	}
	l.Save(p.sentKey(), sentEntry{Ref: ref, At: l.At})
}

// sentEntry remembers the subject of an acknowledged op, in case its destination is restored from a backup
// and has lost it.
type sentEntry struct {
	Ref string `cbor:"1,keyasint"`
	At  int64  `cbor:"2,keyasint"`
}

// acceptIncarnation returns false if an acknowledgement is from an outdated incarnation of the destination. A
// new incarnation has only what the acknowledgement lists, so everything else that the old one had
// acknowledged is sent again.
func (l *Ledger) acceptIncarnation(a *op.Ack) bool {
	streams := streamsOf(l, a.By)
	if slices.ContainsFunc(streams, func(st Stream) bool { return Newer(st.Heard, a.ByIncarnation) }) {
		return false
	}
	for _, st := range streams {
		if Newer(a.ByIncarnation, st.Heard) {
			l.switchIncarnation(st, a)
		}
	}
	return true
}

// ForgetHeard resets the known incarnation of a site that was enrolled with another key: its incarnations
// start again.
func (l *Ledger) ForgetHeard(dest fusion.Site) {
	for _, st := range streamsOf(l, dest) {
		p := slot{Dest: dest, Incarnation: st.Incarnation}
		s, _ := kv.Get[stream](l, p.streamKey())
		s.Heard = 0
		l.Save(p.streamKey(), s)
	}
}

// markLost turns the numbers that a destination has lost into voids, numbers without an op, and sends their
// subjects again under new numbers. The destination recognises by the ID what it had before the backup.
func (l *Ledger) markLost(p slot, have op.Ranges, incarnation uint64) {
	s, _ := kv.Get[stream](l, p.streamKey())
	if heardBefore := s.Heard != 0; heardBefore {
		lost := s.Acked.Minus(have)
		s.Acked = s.Acked.Minus(lost)
		s.Voids = s.Voids.Union(lost)
		s.Again = s.Again.Union(lost) // for sendAgain
	}
	s.Heard = incarnation
	l.Save(p.streamKey(), s)
	if len(s.Again) > 0 {
		l.sendAgain(p)
	}
}

// sendAgain resends what a destination has lost, within the command's write limits. The next command
// continues.
func (l *Ledger) sendAgain(p slot) {
	for {
		s, _ := kv.Get[stream](l, p.streamKey())
		if len(s.Again) == 0 {
			l.Delete(resendKey(p))
			return
		}
		if !l.Roomy() {
			l.Set(resendKey(p), kv.Present)
			return
		}
		// Only numbers with a sentEntry have a subject. All others (voids, entries that retention has
		// deleted) are skipped in one step.
		p.Seq = s.Again[0].Low
		next := l.firstSent(p)
		upTo := s.Again.Highest()
		if next != 0 {
			upTo = next
		}
		s.Again = s.Again.Minus(op.Span(p.Seq, upTo))
		lost := next != 0 && s.Voids.Has(next)
		l.Save(p.streamKey(), s)
		if !lost {
			continue
		}
		p.Seq = next
		e, _ := kv.Get[sentEntry](l, p.sentKey())
		l.Delete(p.sentKey())
		l.Host.Again(p.Dest, e.Ref)
	}
}

// firstSent returns the first number from p on that has a sentEntry, or 0.
func (l *Ledger) firstSent(p slot) (seq uint64) {
	prefix := tSent.OfSite(p.Dest).U64(p.Incarnation)
	kv.Scan(l, prefix, p.sentKey(), false, func(k kv.Key, _ []byte) bool {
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

// CountOldSent counts what ForgetSent would delete.
func CountOldSent(r kv.Source, to fusion.Site, until int64, limit int) int {
	return len(oldSent(r, to, until, limit))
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

func (p slot) sentKey() kv.Key { return tSent.OfSite(p.Dest).U64(p.Incarnation).U64(p.Seq) }

// resendKey marks a stream with ops to send again that didn't fit into the command's write limits.
func resendKey(p slot) kv.Key { return tWait.Named(resendPrefix).Site(p.Dest).U64(p.Incarnation) }
