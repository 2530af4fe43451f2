package relay

import (
	"cmp"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
)

// A content is an attachment or a recording: a file beside the record, named by its hash.

// maxConsidered is how many contents of one site are considered at a time. The others wait.
const maxConsidered = 1000

// missingList lists the missing contents of one site. It keeps only the most urgent ones, and of these the
// oldest.
type missingList []state.Content

func (q *missingList) add(x state.Content) {
	*q = append(*q, x)
	if len(*q) >= 2*maxConsidered { // trim rarely, since that needs a sort
		*q = q.mostUrgent()
	}
}

func (q missingList) mostUrgent() missingList {
	slices.SortStableFunc(q, byUrgency)
	return q[:min(len(q), maxConsidered)]
}

func byUrgency(a, b state.Content) int {
	return cmp.Or(cmp.Compare(a.Precedence, b.Precedence), cmp.Compare(a.Since, b.Since))
}

// awaited is what this site lacks from other sites, according to the record.
type awaited struct {
	bySite             map[fusion.Site]missingList
	missing            map[fusion.Site]int64 // a measure of progress: missing octets, plus one for each content
	unrecorded         []string              // on the disk, but not in the record yet
	wantedByNeighbours map[queue.Hash]bool   // contents that neighbours wait for too
}

// scanShare limits scanning for missing contents to a twentieth of the time, in case a site has announced
// very many.
const scanShare = 20

// awaited reads what is missing. Each site has its own queue, so that unavailable contents of one site don't
// delay those of others.
func (r *Relay) awaited() (awaited, error) {
	a := awaited{bySite: make(map[fusion.Site]missingList), missing: make(map[fusion.Site]int64), wantedByNeighbours: make(map[queue.Hash]bool)}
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
			if _, forwarded := forwards[h]; forwarded && !x.Gone {
				a.wantedByNeighbours[h] = true
			}
			a.missing[x.From] += x.Size - x.Have + 1
			if size, onDisk := r.cfg.Files.Has(x.Hash); onDisk && size == x.Size {
				if len(a.unrecorded) < maxConsidered {
					a.unrecorded = append(a.unrecorded, x.Hash)
				}
			} else if !x.Gone && !r.mayHaveOwnRecording(x) && r.fetch.retryAt[h].IsZero() {
				// Its owner still has it, and it wasn't postponed after a failure.
				q := a.bySite[x.From]
				q.add(x)
				a.bySite[x.From] = q
			}
			return true
		})
	})
	r.fetch.nextScan = began.Add(scanShare * r.cfg.Now().Sub(began))
	return a, err
}

// mayHaveOwnRecording reports whether a content is a recording (it has no name) that was announced so
// recently that our own recording of the burst may still be coming.
func (r *Relay) mayHaveOwnRecording(x state.Content) bool {
	return x.Name == "" && r.cfg.Now().UnixMilli() < int64(x.Since)+recordingGrace.Milliseconds()
}
