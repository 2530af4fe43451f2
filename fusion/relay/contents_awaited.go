package relay

import (
	"cmp"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
)

// maxConsidered is how many contents of one site are considered at a time. The others wait.
const maxConsidered = 1000

// missing lists the missing contents of one site. It keeps only the most urgent ones, and of these the
// oldest.
type missing []state.Content

func (q *missing) add(x state.Content) {
	if *q = append(*q, x); len(*q) >= 2*maxConsidered {
		*q = q.first()
	}
}

func (q missing) first() missing {
	slices.SortStableFunc(q, byUrgency)
	return q[:min(len(q), maxConsidered)]
}

func byUrgency(a, b state.Content) int {
	return cmp.Or(cmp.Compare(a.Precedence, b.Precedence), cmp.Compare(a.Since, b.Since))
}

// awaited is what this site lacks from other sites, according to the record.
type awaited struct {
	of      map[fusion.Site]missing
	missing map[fusion.Site]int64 // missing octets, and one for each content
	here    []string              // on the disk, but not in the record yet
	asked   map[queue.Hash]bool   // contents that neighbours wait for too
}

// scanShare limits the reading of this list to a twentieth of the time, in case a site has announced very
// much.
const scanShare = 20

// awaited reads what is missing. Each site has its own queue, so that unavailable contents of one site don't
// delay those of others.
func (r *Relay) awaited() (awaited, error) {
	a := awaited{of: make(map[fusion.Site]missing), missing: make(map[fusion.Site]int64), asked: make(map[queue.Hash]bool)}
	r.mu.Lock()
	forwards := maps.Clone(r.fetch.forward)
	r.mu.Unlock()
	began := r.cfg.Now()
	err := r.cfg.Record.View(func(v *state.View) error {
		return v.EachContent(func(x state.Content) bool {
			h, ok := hashOf(x.Hash)
			if !ok {
				return true
			}
			if _, is := forwards[h]; is && !x.Gone {
				a.asked[h] = true
			}
			a.missing[x.From] += x.Size - x.Have + 1
			if size, there := r.cfg.Files.Has(x.Hash); there && size == x.Size {
				if len(a.here) < maxConsidered {
					a.here = append(a.here, x.Hash)
				}
			} else if !x.Gone && !r.maybeHeard(x) && r.fetch.retryAt[h].IsZero() {
				q := a.of[x.From]
				q.add(x)
				a.of[x.From] = q
			}
			return true
		})
	})
	r.fetch.nextScan = began.Add(scanShare * r.cfg.Now().Sub(began))
	return a, err
}

// maybeHeard reports whether a recording was announced so recently that our own may still be coming.
func (r *Relay) maybeHeard(x state.Content) bool {
	return x.Name == "" && r.cfg.Now().UnixMilli() < int64(x.Since)+spokenGrace.Milliseconds()
}
