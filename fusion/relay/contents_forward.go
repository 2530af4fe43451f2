package relay

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

const (
	maxForward = 16               // contents that are fetched for neighbours at once
	forwardFor = 10 * time.Minute // how long, after a neighbour's request or the last progress
	// parkedFor is how long a neighbour waits for a content. Then it is told "later", so that it can request
	// others while this one still comes here.
	parkedFor = time.Minute
)

// forward is a content that a neighbour has requested and this site lacks.
type forward struct {
	want  queue.Want
	until time.Time
	asked time.Time // zero: the neighbour has been told "later"
}

// fetchForNeighbour starts fetching a content for a neighbour. The caller holds mu.
func (r *Relay) fetchForNeighbour(w queue.Want) {
	if _, known := r.fetch.forward[w.Hash]; !known && len(r.fetch.forward) >= maxForward || !r.letters.Machine().Brings(w) {
		r.running.Go(func() { r.handle(queue.NotNow{Hash: w.Hash}) })
		return
	}
	now := r.cfg.Now()
	r.fetch.forward[w.Hash] = forward{want: w, until: now.Add(forwardFor), asked: now}
	jobs.Poke(r.fetch.kick)
}

// noteProgress notes progress of a content. The caller holds mu.
func (r *Relay) noteProgress(h queue.Hash) {
	if f, is := r.fetch.forward[h]; is {
		f.until = r.cfg.Now().Add(forwardFor)
		r.fetch.forward[h] = f
	}
}

// forwards lists what is fetched for neighbours now, and tells them "later" if a content doesn't come. It
// skips contents that another node of this site fetches for the site itself. The caller holds mu.
func (r *Relay) forwards(ours map[queue.Hash]bool, left map[fusion.Site]bool) (list []queue.Want) {
	now := r.cfg.Now()
	for h, f := range r.fetch.forward {
		over := now.After(f.until) || ours[h] && left[f.want.From] || !r.fetch.retryAt[h].IsZero() ||
			!r.letters.Machine().Brings(f.want)
		if over || !f.asked.IsZero() && now.Sub(f.asked) >= parkedFor {
			f.asked = time.Time{}
			r.handleLocked(queue.NotNow{Hash: h})
		}
		if over {
			delete(r.fetch.forward, h)
			continue
		}
		r.fetch.forward[h] = f
		list = append(list, f.want)
	}
	return list
}
