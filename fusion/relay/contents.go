package relay

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A content is an attachment or a recording: a file beside the record, named by its hash. An op only names
// it; the site that lacks it requests it (queue.Want), for itself or to forward it to a neighbour.
// The queue is the state machine that runs the links: r.handle gives it inputs, onContent gets its outputs.

// Files stores contents.
type Files interface {
	// Has reports whether a content is on this node's disk.
	Has(name string) (size int64, ok bool)
	// Open opens a content, from whichever node of the site has it.
	Open(ctx context.Context, name string) (io.ReadSeekCloser, error)
	// Receive begins or resumes storing an incoming content. Only one goroutine may use it.
	Receive(name string, size int64) (Part, error)
	// Put stores a small content that is complete. It may use space that Receive reserves for the site
	// itself.
	Put(data []byte) (name string, err error)
}

// Part is an incoming content. What was written survives Close.
type Part interface {
	io.Writer
	Offset() int64
	// Commit checks the hash and stores the content permanently.
	Commit() error
	Close() error
}

const (
	maxFetched         = 16 // contents that are fetched at once
	progressEvery      = 5 * time.Second
	fetchRetryAfter    = 30 * time.Second
	mismatchRetryAfter = 10 * time.Minute
	stallTimeout       = time.Minute // how long another node may make no progress
	readTimeout        = 20 * time.Second
	// recordingGrace is how long a recording of another site isn't requested: a site that heard the burst
	// live will soon have its own.
	recordingGrace = 10 * time.Second
)

// fetchState is the state of the contents that this node fetches. Fields that no lock guards belong to the
// goroutine of fetchAll.
type fetchState struct {
	wake chan struct{}

	pieces    []queue.Piece          // received, not yet written; guarded by Relay.mu
	octets    int                    // their octets; guarded by Relay.mu
	forward   map[queue.Hash]forward // contents that we fetch for neighbours; guarded by Relay.mu
	proposing map[string]bool        // contents whose arrival is being proposed; guarded by Relay.mu
	// What sites lack, according to files that were carried by hand; guarded by Relay.mu.
	lackedByPeers map[fusion.Site][]missingContent

	parts      map[queue.Hash]Part
	retryAt    map[queue.Hash]time.Time // contents that couldn't be stored: not requested before this time
	recorded   map[queue.Hash]int64     // the progress, in octets, that was last proposed to the record
	recordedAt time.Time                // when that progress was proposed
	stalls     map[fusion.Site]stall    // sites whose contents another node fetches
	nextScan   time.Time                // the list of missing contents isn't read before this time
}

// stall is another node's progress with the contents of a site.
type stall struct {
	missing  int64     // missing octets, plus one for each content
	since    time.Time // since when they haven't decreased
	timedOut bool      // it took too long: this node fetches them too
}

func newFetchState() fetchState {
	return fetchState{wake: make(chan struct{}, 1), forward: make(map[queue.Hash]forward), proposing: make(map[string]bool),
		lackedByPeers: make(map[fusion.Site][]missingContent),
		parts:         make(map[queue.Hash]Part), retryAt: make(map[queue.Hash]time.Time), stalls: make(map[fusion.Site]stall)}
}

const hashPrefix = "sha256:"

func nameOf(h queue.Hash) string { return hashPrefix + hex.EncodeToString(h[:]) }

func hashOf(name string) (h queue.Hash, ok bool) {
	b, err := hex.DecodeString(strings.TrimPrefix(name, hashPrefix))
	if err != nil || len(b) != len(h) {
		return h, false
	}
	return queue.Hash(b), true
}

// onContent carries out the queue's outputs about contents. The caller holds mu.
func (r *Relay) onContent(x queue.Output) {
	switch x := x.(type) {
	case queue.Read:
		r.running.Go(func() { r.serveRead(x) })
	case queue.Piece:
		x.Data = bytes.Clone(x.Data)
		r.fetch.pieces = append(r.fetch.pieces, x)
		r.fetch.octets += len(x.Data)
		r.noteProgress(x.Want.Hash)
		jobs.Poke(r.fetch.wake)
	case queue.Asked: // a neighbour wants a content that we must fetch first
		r.fetchForNeighbour(x.Want)
	case queue.Lost:
		r.running.Go(func() { r.noteGone(x.Want) })
	}
}

// serveRead gives a link the octets that a neighbour has requested.
func (r *Relay) serveRead(x queue.Read) {
	reply := queue.Octets{Link: x.Link, Ask: x.Ask}
	ctx, cancel := context.WithTimeout(r.runCtx(), readTimeout)
	defer cancel()
	data, err := r.readAt(ctx, nameOf(x.Hash), x.Offset, x.Length)
	reply.Recording = err == nil && r.isRecording(nameOf(x.Hash))
	reply.Data = data
	switch {
	case err != nil && fusion.FaultOf(err) == fusion.NotFound:
		reply.NotHere = true
		// Only the site that a content comes from can say that it is gone for good.
		reply.Gone = x.From == r.cfg.Self && !r.expected(nameOf(x.Hash))
	case err != nil && ctx.Err() == nil:
		r.log.Warn("a content for another site cannot be read", "content", nameOf(x.Hash), "error", err)
	}
	r.handle(reply)
}

func (r *Relay) readAt(ctx context.Context, name string, at int64, n int) ([]byte, error) {
	f, err := r.cfg.Files.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	if _, err := f.Seek(at, io.SeekStart); err != nil {
		return nil, err
	}
	b := make([]byte, n)
	n, err = io.ReadFull(f, b)
	if n > 0 {
		err = nil // a short read is fine
	}
	return b[:n], err
}

// isRecording reports whether a content is a recording.
func (r *Relay) isRecording(name string) bool {
	yes, err := state.Look(r.cfg.Record, func(v *state.View) (bool, error) { return v.Recording(name) })
	return yes && err == nil // after an error, the content isn't throttled as a recording
}

// expected reports whether the record says that the site has a content, or soon will. Then it is worth asking
// again.
func (r *Relay) expected(name string) bool {
	yes, err := state.Look(r.cfg.Record, func(v *state.View) (bool, error) { return v.FileExpected(name) })
	return yes || err != nil
}

// noteGone notes in the record that another site no longer has a content.
func (r *Relay) noteGone(w queue.Want) {
	r.handle(queue.Here{Hash: w.Hash, Gone: true})
	r.mu.Lock()
	delete(r.fetch.forward, w.Hash)
	r.mu.Unlock()
	_, awaited, err := r.awaitedContent(nameOf(w.Hash))
	if err == nil && awaited {
		err = r.commit(r.runCtx(), &queue.Proposal{Type: command.ContentGone, Payload: state.ContentKey{Hash: nameOf(w.Hash)}})
	}
	if err != nil {
		r.log.Warn("it is not noted that another site has a content no more", "error", err)
	}
}

func (r *Relay) runCtx() context.Context {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ctx
}

// fetchAll fetches contents of other sites until ctx ends.
func (r *Relay) fetchAll(ctx context.Context) {
	if r.cfg.Files == nil {
		return
	}
	var proposers sync.WaitGroup
	defer proposers.Wait()
	tick := jobs.NewTicker(ctx, syncEvery)
	for {
		r.writePieces()
		select {
		case <-ctx.Done():
			for h := range r.fetch.parts {
				r.stopFetching(h)
			}
			return
		case <-r.fetch.wake:
			continue
		case <-tick.Next():
		}
		if err := r.requestMissing(ctx, &proposers); err != nil && ctx.Err() == nil {
			r.log.WarnContext(ctx, "contents of other sites wait", "error", err)
		}
	}
}

// writePieces writes received octets to the disk.
func (r *Relay) writePieces() {
	for {
		r.mu.Lock()
		pieces := r.fetch.pieces
		r.fetch.pieces, r.fetch.octets = nil, 0
		r.mu.Unlock()
		if len(pieces) == 0 {
			return
		}
		for _, p := range pieces {
			if err := r.writePiece(p); err != nil {
				r.log.Warn("a content of another site begins anew or goes on later", "content", nameOf(p.Want.Hash), "error", err)
				r.stopFetching(p.Want.Hash)
				r.postpone(p.Want.Hash, err)
			}
		}
		jobs.Poke(r.spaceFreed)
	}
}

func (r *Relay) writePiece(p queue.Piece) error {
	part := r.fetch.parts[p.Want.Hash]
	if part == nil || part.Offset() != p.Want.Have {
		return nil // the file was closed while this was on its way
	}
	if _, err := part.Write(p.Data); err != nil {
		return err
	}
	if part.Offset() < p.Want.Size {
		return nil
	}
	return r.commitContent(p.Want.Hash, part)
}

// commitContent stores a complete content.
func (r *Relay) commitContent(h queue.Hash, part Part) error {
	if err := part.Commit(); err != nil {
		return err
	}
	r.stopFetching(h)
	r.handle(queue.Here{Hash: h})
	r.mu.Lock()
	delete(r.fetch.forward, h)
	r.mu.Unlock()
	return nil
}

// postpone postpones a content that couldn't be stored. One with a wrong hash would only come again with the
// same error, so it waits longer.
func (r *Relay) postpone(h queue.Hash, err error) {
	wait := fetchRetryAfter
	if fusion.ReasonOf(err) == "hash_mismatch" {
		wait = mismatchRetryAfter
	}
	r.fetch.retryAt[h] = r.cfg.Now().Add(wait)
}

// stopFetching stops fetching a content. The received chunks stay on the disk.
func (r *Relay) stopFetching(h queue.Hash) {
	if part := r.fetch.parts[h]; part != nil {
		delete(r.fetch.parts, h)
		if err := part.Close(); err != nil {
			r.log.Warn("a content of another site cannot be closed", "error", err)
		}
	}
	r.handle(queue.Unwant{Hash: h})
}

// requestMissing finds the contents that can be fetched now, and requests them.
func (r *Relay) requestMissing(ctx context.Context, proposers *sync.WaitGroup) error {
	now := r.cfg.Now()
	if now.Before(r.fetch.nextScan) {
		return nil
	}
	maps.DeleteFunc(r.fetch.retryAt, func(_ queue.Hash, t time.Time) bool { return !now.Before(t) })
	list, unrecorded, err := r.fetchable()
	if err != nil {
		return err
	}
	for _, name := range unrecorded {
		r.mu.Lock()
		alreadyProposing := r.fetch.proposing[name]
		r.fetch.proposing[name] = true
		r.mu.Unlock()
		if !alreadyProposing {
			proposers.Go(func() { r.proposeHere(ctx, name) })
		}
	}
	open := r.openParts(ctx, list)
	r.handle(queue.Wants{List: open})
	if x := r.progress(open); len(x.Items) > 0 {
		proposers.Go(func() {
			if err := r.commit(ctx, &queue.Proposal{Type: command.ContentAt, Payload: x}); err != nil && ctx.Err() == nil {
				r.log.DebugContext(ctx, "how much has come is not noted", "error", err)
			}
		})
	}
	return nil
}

// openParts opens the files of the contents to fetch now: up to maxFetched for this site, and all those for
// neighbours. It closes all other files.
func (r *Relay) openParts(ctx context.Context, list []queue.Want) (open []queue.Want) {
	ownCount, opened := 0, make(map[queue.Hash]bool)
	for _, w := range list {
		if opened[w.Hash] || (forOwnSite(w) && ownCount == maxFetched) {
			continue
		}
		if !r.openPart(ctx, &w) {
			continue
		}
		opened[w.Hash] = true
		open = append(open, w)
		if forOwnSite(w) {
			ownCount++
		}
	}
	for h := range r.fetch.parts {
		if !opened[h] {
			r.stopFetching(h)
		}
	}
	return open
}

// forOwnSite reports whether this site wants a content itself, rather than for a neighbour.
func forOwnSite(w queue.Want) bool { return w.For == 0 }

// openPart prepares a content's file, and sets how much of it is here. It returns false if the content isn't
// to be requested now.
func (r *Relay) openPart(ctx context.Context, w *queue.Want) bool {
	if !r.fetch.retryAt[w.Hash].IsZero() {
		return false
	}
	part := r.fetch.parts[w.Hash]
	if part == nil {
		var err error
		if part, err = r.cfg.Files.Receive(nameOf(w.Hash), w.Size); err != nil {
			r.log.DebugContext(ctx, "a content of another site waits", "content", nameOf(w.Hash), "error", err)
			if fusion.FaultOf(err) != fusion.Busy {
				r.postpone(w.Hash, err)
			}
			return false
		}
		r.fetch.parts[w.Hash] = part
		if part.Offset() == w.Size { // it was complete before this node was killed
			if err := r.commitContent(w.Hash, part); err != nil {
				r.stopFetching(w.Hash)
				r.postpone(w.Hash, err)
			}
			return false
		}
	}
	w.Have = part.Offset()
	return true
}

// fetchable lists what this node can fetch now: the most urgent first, then what has waited longest, then
// what neighbours have requested. unrecorded lists contents that are on the disk, but not in the record yet.
func (r *Relay) fetchable() (list []queue.Want, unrecorded []string, err error) {
	a, err := r.awaited() // the contents that the record is waiting for
	if err != nil {
		return nil, nil, err
	}
	delegated := r.leftToOthers(a.missing)
	var candidates []state.Content
	for s, q := range a.bySite {
		if !delegated[s] {
			candidates = append(candidates, q.mostUrgent()...)
		}
	}
	slices.SortFunc(candidates, func(a, b state.Content) int { return cmp.Or(byUrgency(a, b), cmp.Compare(a.Hash, b.Hash)) })
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, x := range candidates {
		h, ok := hashOf(x.Hash)
		w := queue.Want{Hash: h, Size: x.Size, From: x.From, Precedence: x.Precedence}
		switch m := r.letters.Machine(); {
		case !ok || !m.Reaches(x.From, x.Precedence): // no link can carry contents of its owner
		case len(candidates) > maxFetched && !m.Brings(w): // a neighbour said "later": make room for others
			r.fetch.retryAt[h] = r.cfg.Now().Add(fetchRetryAfter)
		default:
			list = append(list, w)
		}
	}
	list = append(list, r.forwards(a.wantedByNeighbours, delegated)...)
	return list, a.unrecorded, nil
}

// leftToOthers returns the sites whose contents are left to another node, as long as it makes progress.
func (r *Relay) leftToOthers(missing map[fusion.Site]int64) map[fusion.Site]bool {
	if r.cfg.Fetched == nil {
		return nil
	}
	delegated, now := make(map[fusion.Site]bool), r.cfg.Now()
	for _, s := range r.cfg.Fetched() { // the sites whose contents another node fetches
		if missing[s] == 0 {
			continue
		}
		st, known := r.fetch.stalls[s]
		if !known || missing[s] < st.missing {
			st.since = now
		}
		st.missing = missing[s]
		st.timedOut = st.timedOut || now.Sub(st.since) >= stallTimeout
		r.fetch.stalls[s] = st
		delegated[s] = !st.timedOut
	}
	maps.DeleteFunc(r.fetch.stalls, func(s fusion.Site, _ stall) bool {
		_, still := delegated[s]
		return !still
	})
	return delegated
}

// proposeHere notes in the record that a content has arrived. A majority of the nodes has it on disk then.
func (r *Relay) proposeHere(ctx context.Context, name string) {
	err := r.commit(ctx, &queue.Proposal{Type: command.ContentHere, Payload: state.ContentKey{Hash: name}})
	if err != nil && ctx.Err() == nil {
		r.log.WarnContext(ctx, "a content of another site is here, and not in the record", "content", name, "error", err)
	}
	r.mu.Lock()
	delete(r.fetch.proposing, name)
	r.mu.Unlock()
}

// progress returns the download progress to write to the record, at most once every progressEvery.
func (r *Relay) progress(open []queue.Want) (x state.ContentProgress) {
	now := r.cfg.Now()
	if now.Sub(r.fetch.recordedAt) < progressEvery {
		return x
	}
	r.fetch.recordedAt = now
	noted := make(map[queue.Hash]int64)
	for _, w := range open {
		noted[w.Hash] = w.Have
		if forOwnSite(w) && w.Have != r.fetch.recorded[w.Hash] {
			x.Items = append(x.Items, state.ContentOctets{Hash: nameOf(w.Hash), Have: w.Have})
		}
	}
	r.fetch.recorded = noted
	return x
}
