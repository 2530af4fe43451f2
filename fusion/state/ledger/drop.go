package ledger

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// This file gives up ops that haven't been acknowledged: their lifetime has ended, a later op replaces them, too
// much waits for their destination, or that site was "cut out": we have ended all exchange with it (command.PeerCut).

// giveUp stops sending an op. Its number becomes a void: the destination is told not to expect it. If the op
// carries a message and no later op replaces it, Host.Carry notes why the message won't arrive.
func (l *Ledger) giveUp(p slot, why op.Reason) {
	s, _ := kv.Get[stream](l, p.streamKey())
	e, ok := l.removeEntry(p, &s)
	if !ok {
		return
	}
	s.Voids = s.Voids.Add(p.Seq)
	if e.FastOnly {
		s.FastVoids = s.FastVoids.Add(p.Seq)
	}
	l.Save(p.streamKey(), s)
	if e.Message.IsZero() || why == op.Superseded {
		return
	}
	fate := Evicted
	if why == op.Expired {
		fate = Expired
	}
	l.Host.Carry(e.Message, p.Dest, fate)
}

// removeEntry removes an op's entry and updates its stream, which the caller saves. It returns false if the
// op was already acknowledged or given up.
func (l *Ledger) removeEntry(p slot, s *stream) (entry, bool) {
	e, ok := kv.Get[entry](l, p.entryKey())
	if !ok {
		return e, false
	}
	s.Count--
	s.Size -= int64(e.Size)
	keys := []kv.Key{p.entryKey(), p.rankKey(e)}
	if e.Ends > 0 {
		keys = append(keys, p.expiryKey(e.Ends))
	}
	if e.About != "" {
		k := tOutSubject.OfSite(p.Dest).Text(e.About)
		if latest, _ := kv.Get[slot](l, k); latest == p {
			keys = append(keys, k)
		}
	}
	l.Delete(keys...)
	l.releaseOp(e.ID)
	return e, true
}

// releaseOp deletes an op when no destination needs it any more.
func (l *Ledger) releaseOp(id fusion.ID) {
	o, ok := kv.Get[storedOp](l, tOp.OfID(id))
	if !ok {
		return
	}
	o.Left--
	if o.Left <= 0 {
		l.Delete(tOp.OfID(id))
		return
	}
	l.Save(tOp.OfID(id), o)
}

// evict keeps the ops that wait for a site within their quota of octets. It first gives up expired ones, then those of
// the lowest precedence, the largest first. Flash and above are never evicted.
func (l *Ledger) evict(dest fusion.Site) {
	quota := l.Host.Store(dest)
	if l.waitingSize(dest) <= quota {
		return
	}
	l.expireOps(l.At, func(at slot) bool { return at.Dest == dest }, maxEvictions)
	for range maxEvictions {
		if l.waitingSize(dest) <= quota {
			return
		}
		keys := kv.Keys(l, tOutRank.OfSite(dest), 1)
		if len(keys) == 0 || ranksFlashOrAbove(keys[0]) {
			return
		}
		victim := keys[0] // ends with the op's incarnation and number
		incarnation := victim[:len(victim)-u64Size].LastU64()
		l.giveUp(slot{Dest: dest, Incarnation: incarnation, Seq: victim.LastU64()}, op.Evicted)
	}
}

// maxEvictions limits the ops that one command gives up to make room for a site.
const maxEvictions = 2000

// ranksFlashOrAbove reads a key of the eviction index. The rank in it is 0 for the lowest precedence, and
// grows with urgency. Immediate is the precedence just below flash.
func ranksFlashOrAbove(rankKey kv.Key) bool {
	const immediateRank = lowestPrecedence - uint8(fusion.Immediate)
	return rankKey[rankOffset] > immediateRank
}

func (l *Ledger) waitingSize(dest fusion.Site) (size int64) {
	for _, s := range streamsOf(l, dest) {
		size += s.Size
	}
	return size
}

// expireOps gives up ops whose lifetime has ended.
func (l *Ledger) expireOps(now int64, match func(slot) bool, limit int) {
	var due []slot
	kv.Scan(l, tOutExpiry.Key(), nil, false, func(k kv.Key, _ []byte) bool {
		if endInKey(k) > now || len(due) >= limit {
			return false
		}
		if p := slotOf(k); match(p) && endOf(endInKey(k), l.Jumps) <= now {
			due = append(due, p)
		}
		return true
	})
	for _, p := range due {
		l.giveUp(p, op.Expired)
	}
}

// Expire gives up ops whose lifetime has ended, as a step of retention.
func (l *Ledger) Expire(now int64, limit *int) {
	l.EachUntil(tOutExpiry, now, limit, stillRuns(now, l.Jumps), func(k kv.Key) { l.giveUp(slotOf(k), op.Expired) })
}

func endInKey(k kv.Key) int64 { return int64(k[:tableSize+u64Size].LastU64()) }

// endOf returns the end of a letter's lifetime by today's clock, or 0 if it has none.
func endOf(ends int64, jumps clock.Jumps) int64 {
	if ends == 0 {
		return 0
	}
	return jumps.End(ends, clock.LongestWait)
}

// stillRuns returns a test for the keys of tOutExpiry that seem due only because the clock has jumped.
func stillRuns(now int64, jumps clock.Jumps) func(kv.Key) bool {
	return func(k kv.Key) bool { return endOf(endInKey(k), jumps) > now }
}

// Withdraw gives up the op about a subject that waits for a site, if there is one.
func (l *Ledger) Withdraw(to fusion.Site, about string) {
	if p, ok := kv.Get[slot](l, tOutSubject.OfSite(to).Text(about)); ok {
		l.giveUp(p, op.Superseded)
	}
}

// Forget gives up what waits for a site that was cut out, and the letters that were to be forwarded there.
// Each of them decrements *limit. Forget stops at 0, or when the command nears its write limits.
func (l *Ledger) Forget(dest fusion.Site, limit *int) {
	for _, k := range kv.Keys(l, tOut.OfSite(dest), *limit) {
		if *limit <= 0 || !l.Roomy() {
			return
		}
		*limit--
		l.giveUp(slotOf(k), op.Evicted)
	}
	for _, k := range kv.Keys(l, tTransit.OfSite(dest), *limit) {
		if *limit <= 0 || !l.Roomy() {
			return
		}
		*limit--
		l.dropTransit(k)
	}
}
