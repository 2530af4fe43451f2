package relay

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// This file fetches a content (an attachment or a recording) for a neighbour, from the site that owns it (Want.From).
// The links to those two sites may end at different nodes. The node that was asked then passes the request to the other
// nodes (AskNodes), and one with a link to the owner fetches the content (FetchForNode).

const (
	maxForward     = 16               // contents that are fetched for neighbours at once
	forwardTimeout = 10 * time.Minute // counted from the neighbour's request or the last progress
	// maxNeighbourWait is how long a neighbour waits for a content. Then it is told "later", so that it can
	// request others while this one still comes here.
	maxNeighbourWait = time.Minute
)

// forward is a content that a neighbour has requested and this site lacks.
type forward struct {
	want        queue.Want
	until       time.Time
	requestedAt time.Time // zero: the neighbour has been told "later"
}

// fetchForNeighbour starts fetching a content for a neighbour, or else tells it "later" (NotNow). The caller holds mu.
func (r *Relay) fetchForNeighbour(w queue.Want) {
	if r.startForward(w, r.cfg.Now()) {
		return
	}
	// Ask the other nodes only if no link of this node can carry the owner's contents at all (Reaches). Any other
	// obstacle, such as too many forwards, is no reason to fetch by a second node.
	if r.cfg.AskNodes != nil && !r.letters.Machine().Reaches(w.From, w.Precedence) {
		r.cfg.AskNodes(w)
	}
	r.running.Go(func() { r.handle(queue.NotNow{Hash: w.Hash}) })
}

// FetchForNode fetches a content that a neighbour has requested from another node of this site. That node has told the
// neighbour "later", and reads the content from this node when the neighbour asks again.
func (r *Relay) FetchForNode(w queue.Want) {
	// Fetched lists the sites whose contents another node fetches. Only one node asks an owner, to save its link.
	if r.cfg.Files == nil || (r.cfg.Fetched != nil && slices.Contains(r.cfg.Fetched(), w.From)) {
		return
	}
	if _, here := r.cfg.Files.Has(nameOf(w.Hash)); here {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.startForward(w, r.fetch.forward[w.Hash].requestedAt) // zero, unless a neighbour waits at this node too
}

// startForward adds a content to those that fetchAll fetches for neighbours. It returns false if there are too many, or
// the content can't come now (Brings): that takes a link towards the owner which doesn't lead to the requester, and
// which hasn't just answered "later". The caller holds mu.
func (r *Relay) startForward(w queue.Want, requestedAt time.Time) bool {
	_, known := r.fetch.forward[w.Hash]
	if tooMany := !known && len(r.fetch.forward) >= maxForward; tooMany || !r.letters.Machine().Brings(w) {
		return false
	}
	r.fetch.forward[w.Hash] = forward{want: w, until: r.cfg.Now().Add(forwardTimeout), requestedAt: requestedAt}
	jobs.Poke(r.fetch.wake)
	return true
}

// noteProgress extends a forward's deadline, because a piece of it has arrived. The caller holds mu.
func (r *Relay) noteProgress(h queue.Hash) {
	if f, ok := r.fetch.forward[h]; ok {
		f.until = r.cfg.Now().Add(forwardTimeout)
		r.fetch.forward[h] = f
	}
}

// forwards lists the contents to fetch for neighbours now. It drops those that won't come by this node, and tells the
// neighbours "later" then, or after a long wait. ours has the contents that this site needs itself, and delegated the
// owners whose contents are left to another node. The caller holds mu.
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
