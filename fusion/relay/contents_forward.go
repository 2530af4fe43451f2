package relay

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

const (
	maxForward     = 16               // contents that are fetched for neighbours at once
	forwardTimeout = 10 * time.Minute // counted from the neighbour's request or the last progress
	// maxNeighbourWait is how long a neighbour waits for a content. Then it is told "later", so that it can
	// request others while this one still comes here.
	maxNeighbourWait = time.Minute
)

// forward is a content (an attachment or a recording) that a neighbour has requested and this site lacks.
type forward struct {
	want        queue.Want
	until       time.Time
	requestedAt time.Time // zero: the neighbour has been told "later"
}

// fetchForNeighbour starts fetching a content for a neighbour, or tells it "later" (NotNow) if there is no
// room or no link brings the content. The caller holds mu.
func (r *Relay) fetchForNeighbour(w queue.Want) {
	if r.startForward(w, r.cfg.Now()) {
		return
	}
	if r.cfg.AskNodes != nil && !r.letters.Machine().Reaches(w.From, w.Precedence) {
		r.cfg.AskNodes(w)
	}
	r.running.Go(func() { r.handle(queue.NotNow{Hash: w.Hash}) })
}

// FetchForNode fetches a content that a neighbour has requested from another node of this site. That node has said
// "later", and reads the content from here when the neighbour asks again.
func (r *Relay) FetchForNode(w queue.Want) {
	if r.cfg.Files == nil || (r.cfg.Fetched != nil && slices.Contains(r.cfg.Fetched(), w.From)) {
		return
	}
	if _, here := r.cfg.Files.Has(nameOf(w.Hash)); here {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.startForward(w, r.fetch.forward[w.Hash].requestedAt)
}

// startForward reports whether there is room, and a link that brings the content. The caller holds mu.
func (r *Relay) startForward(w queue.Want, requestedAt time.Time) bool {
	_, known := r.fetch.forward[w.Hash]
	if tooMany := !known && len(r.fetch.forward) >= maxForward; tooMany || !r.letters.Machine().Brings(w) {
		return false
	}
	r.fetch.forward[w.Hash] = forward{want: w, until: r.cfg.Now().Add(forwardTimeout), requestedAt: requestedAt}
	jobs.Poke(r.fetch.wake)
	return true
}

// noteProgress notes progress of a content. The caller holds mu.
func (r *Relay) noteProgress(h queue.Hash) {
	if f, ok := r.fetch.forward[h]; ok {
		f.until = r.cfg.Now().Add(forwardTimeout)
		r.fetch.forward[h] = f
	}
}

// forwards lists what is fetched for neighbours now, and tells them "later" if a content doesn't come. It
// skips contents that another node of this site fetches for the site itself. The caller holds mu.
func (r *Relay) forwards(ours map[queue.Hash]bool, delegated map[fusion.Site]bool) (list []queue.Want) {
	now := r.cfg.Now()
	for h, f := range r.fetch.forward {
		otherNodeFetches := ours[h] && delegated[f.want.From]
		postponed := !r.fetch.retryAt[h].IsZero()
		giveUp := now.After(f.until) || otherNodeFetches || postponed || !r.letters.Machine().Brings(f.want)
		waitedTooLong := !f.requestedAt.IsZero() && now.Sub(f.requestedAt) >= maxNeighbourWait
		if giveUp || waitedTooLong {
			f.requestedAt = time.Time{}
			r.handleLocked(queue.NotNow{Hash: h})
		}
		if giveUp {
			delete(r.fetch.forward, h)
			continue
		}
		r.fetch.forward[h] = f
		list = append(list, f.want)
	}
	return list
}
