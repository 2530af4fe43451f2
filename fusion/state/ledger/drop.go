package ledger

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// giveUp turns a number into a void: its op isn't sent any more.
func (l *Ledger) giveUp(p place, why op.Reason) {
	s, _ := kv.Get[stream](l, p.stream())
	e, there := l.leave(p, &s)
	if !there {
		return
	}
	s.Voids = s.Voids.Add(p.Seq)
	l.Save(p.stream(), s)
	if e.Message.IsZero() || why == op.Superseded {
		return
	}
	fate := Evicted
	if why == op.Expired {
		fate = Expired
	}
	l.Host.Carry(e.Message, p.Dest, fate)
}

// leave removes a place's entry and updates its stream, which the caller saves. It returns false if the op
// was already acknowledged or given up.
func (l *Ledger) leave(p place, s *stream) (entry, bool) {
	e, there := kv.Get[entry](l, p.entry())
	if !there {
		return e, false
	}
	s.Count--
	s.Size -= int64(e.Size)
	doomed := []kv.Key{p.entry(), p.rank(e)}
	if e.Ends > 0 {
		doomed = append(doomed, p.end(e.Ends))
	}
	if e.About != "" {
		k := tOutKey.OfSite(p.Dest).Text(e.About)
		if at, _ := kv.Get[place](l, k); at == p {
			doomed = append(doomed, k)
		}
	}
	l.Delete(doomed...)
	l.release(e.ID)
	return e, true
}

// release deletes an op when no destination needs it any more.
func (l *Ledger) release(id fusion.ID) {
	o, there := kv.Get[storedOp](l, tOp.OfID(id))
	if !there {
		return
	}
	o.Left--
	if o.Left <= 0 {
		l.Delete(tOp.OfID(id))
		return
	}
	l.Save(tOp.OfID(id), o)
}

// evict makes room among the ops that wait for a site: first it removes expired ones, then those of the
// lowest precedence, the largest first. Flash and above are never evicted.
func (l *Ledger) evict(dest fusion.Site) {
	most := l.Host.Store(dest)
	if l.waitingSize(dest) <= most {
		return
	}
	l.expireOps(l.At, func(at place) bool { return at.Dest == dest }, atOnce)
	for range atOnce {
		if l.waitingSize(dest) <= most {
			return
		}
		found := kv.Keys(l, tOutRank.OfSite(dest), 1)
		if len(found) == 0 || found[0][5] > lowest-uint8(fusion.Immediate) {
			return
		}
		l.giveUp(place{Dest: dest, Incarnation: found[0][:len(found[0])-8].LastU64(), Seq: found[0].LastU64()}, op.Evicted)
	}
}

func (l *Ledger) waitingSize(dest fusion.Site) (size int64) {
	for _, s := range streamsOf(l, dest) {
		size += s.Size
	}
	return size
}

// expireOps gives up ops whose lifetime has ended.
func (l *Ledger) expireOps(now int64, which func(place) bool, limit int) {
	var due []place
	kv.Scan(l, tOutEnd.Key(), nil, false, func(k kv.Key, _ []byte) bool {
		if int64(k[:9].LastU64()) > now || len(due) >= limit {
			return false
		}
		if p := placeOf(k); which(p) {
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
	l.EachUntil(tOutEnd, now, limit, nil, func(k kv.Key) { l.giveUp(placeOf(k), op.Expired) })
}

// Withdraw gives up the op about a subject that waits for a site, if there is one.
func (l *Ledger) Withdraw(to fusion.Site, about string) {
	if p, there := kv.Get[place](l, tOutKey.OfSite(to).Text(about)); there {
		l.giveUp(p, op.Superseded)
	}
}

// Forget gives up what waits for a site that was cut out, and the letters that were to be forwarded there.
func (l *Ledger) Forget(dest fusion.Site, limit *int) {
	for _, k := range kv.Keys(l, tOut.OfSite(dest), *limit) {
		if *limit <= 0 || !l.Roomy() {
			return
		}
		*limit--
		l.giveUp(placeOf(k), op.Evicted)
	}
	for _, k := range kv.Keys(l, tTransit.OfSite(dest), *limit) {
		if *limit <= 0 || !l.Roomy() {
			return
		}
		*limit--
		l.dropTransit(k)
	}
}

// atOnce limits the ops that one command gives up to make room for a site.
const atOnce = 2000
