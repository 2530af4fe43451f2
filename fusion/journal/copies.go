package journal

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// A burst is indexed (entered into the record) by its origin, the talker's node. Other nodes record a copy in
// case the origin fails. To settle a copy is to delete it because the burst is safely stored, or else to
// index it in the origin's place.

// Held is what a node has of a burst.
type Held struct {
	Heard int64 `cbor:"1,keyasint,omitempty"` // ms of speech, in the most complete recording
	Own   bool  `cbor:"2,keyasint,omitempty"` // the talker was here, so this node will index the burst
	Open  bool  `cbor:"3,keyasint,omitempty"` // it is still being recorded
	None  bool  `cbor:"4,keyasint,omitempty"` // the node has no recording of the burst
}

// Site asks the other nodes of a site. Its methods may take a moment.
type Site interface {
	// Alive reports whether a node can be reached.
	Alive(node string) bool
	// Copies asks all other reachable nodes what they have of a burst. Nodes that don't answer are missing in
	// the result.
	Copies(ctx context.Context, burst fusion.ID) map[string]Held
	// Located reports whether the named file is stored here or at a reachable node.
	Located(ctx context.Context, name string) bool
}

const (
	settleEvery      = time.Second
	settleGrace      = 5 * time.Second  // time after the end of a burst for its own node to index it
	originTimeout    = 10 * time.Minute // how long to wait for a node that should index the burst, but doesn't
	maxCheckInterval = 5 * time.Minute  // longest time between two checks of a copy that is still needed
)

// storedCopy is a finished copy. It belongs to the goroutine that decides about copies.
type storedCopy struct {
	name          string
	ended         time.Time
	measured      bool // the file was read, so id, origin, speechMillis and pending are set
	id            fusion.ID
	origin        string
	speechMillis  int64
	nextCheck     time.Time
	checkInterval time.Duration
	pending       pendingRecording
}

// Held returns what this node has of a burst.
func (r *Recorder) Held(id fusion.ID) Held {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := Held{None: true}
	for _, rec := range r.active {
		if rec.meta.ID == id {
			h.None = false
			h.Open = true
			h.Own = h.Own || !rec.isCopy()
		}
	}
	if r.unindexed[id] > 0 {
		h.None, h.Own = false, true
	}
	for name, cp := range r.copies {
		if burstIDOf(name) == id {
			h.None = false
			h.Heard = max(h.Heard, cp.speechMillis)
			// A copy that isn't measured yet counts as open, so that other nodes wait for its length.
			h.Open = h.Open || !cp.measured
		}
	}
	return h
}

// idDigits is the length of a burst ID in hexadecimal. A finished recording is named ENDCAUSE.ID.ext, or
// ENDCAUSE.ID-START.ext if a broken connection may have split its burst into pieces.
const idDigits = 2 * len(fusion.ID{})

// burstIDOf returns the burst ID in a finished recording's name, or zero.
func burstIDOf(name string) fusion.ID {
	_, rest, _ := strings.Cut(name, ".")
	id, err := fusion.ParseID(rest[:min(len(rest), idDigits)])
	if err != nil {
		return fusion.ID{}
	}
	return id
}

// isPiece reports, by a finished recording's name, whether there may be other pieces of its burst.
func isPiece(name string) bool {
	_, rest, _ := strings.Cut(name, ".")
	return len(rest) > idDigits && rest[idDigits] == '-'
}

// settleAll decides about copies until ctx ends. Undecided copies wait for the next start.
func (r *Recorder) settleAll(ctx context.Context) {
	for range jobs.WhileBusy(ctx, settleEvery, r.copyWake, func() bool { return r.Stats().Copies > 0 }) {
		r.settleSome(ctx, time.Now())
	}
}

// settleSome checks the copies that are due. If one can't be indexed, the round ends, because without a
// quorum the others would fail too.
func (r *Recorder) settleSome(ctx context.Context, now time.Time) {
	r.mu.Lock()
	var due []*storedCopy
	for _, cp := range r.copies {
		if !cp.nextCheck.After(now) {
			due = append(due, cp)
		}
	}
	r.mu.Unlock()
	for _, cp := range due {
		if ctx.Err() != nil {
			return
		}
		settled, err := r.settle(ctx, cp, now)
		if err == nil && settled {
			r.mu.Lock()
			delete(r.copies, cp.name)
			r.mu.Unlock()
			continue
		}
		cp.nextCheck = now.Add(cp.checkInterval)
		if err != nil {
			r.cfg.Log.Warn("copy of a burst not settled yet", "file", cp.name, "error", err)
			return
		}
	}
}

// settle decides about one copy. It is deleted if the index entry has as much speech and its file is
// available. It is indexed if no other node will do that better. Otherwise it waits.
func (r *Recorder) settle(ctx context.Context, cp *storedCopy, now time.Time) (settled bool, err error) {
	path := filepath.Join(r.cfg.Dir, copyDir, cp.name)
	cp.checkInterval = settleEvery
	if err := r.measure(cp, path); err != nil {
		if !damaged(err) {
			cp.checkInterval = maxCheckInterval // the disk failed: the next rounds skip this copy
			return false, err
		}
		return true, r.setAside(cp.name, path, err)
	}
	entry, indexed, err := r.cfg.Entry(cp.id)
	if err != nil {
		return false, err
	}
	if indexed && entry.Heard >= cp.speechMillis {
		if !r.cfg.Site.Located(ctx, entry.File) {
			// This copy may be all that remains of the burst. Keep it, and check less often as it ages.
			cp.checkInterval = min(maxCheckInterval, max(settleEvery, now.Sub(cp.ended)/4))
			return false, nil
		}
		return true, os.Remove(path)
	}
	if now.Sub(cp.ended) < settleGrace || !r.shouldIndex(ctx, cp, indexed, now) {
		return false, nil
	}
	err = r.commit(ctx, &cp.pending, path, r.cfg.IndexCopy)
	if isDeleted(err) { // retention has deleted the burst meanwhile
		return true, os.Remove(path)
	}
	if err == nil {
		r.cfg.Log.Info("a burst was indexed from a copy", "burst", cp.id.String(), "origin", cp.origin, "heard_ms", cp.speechMillis)
	}
	return err == nil, err
}

// measure reads how much speech a copy has.
func (r *Recorder) measure(cp *storedCopy, path string) error {
	if cp.measured {
		return nil
	}
	s, err := validate(r.cfg.Vault.OpenFile(path))
	if err != nil {
		return err
	}
	if s.meta.ID != burstIDOf(cp.name) {
		return errors.Join(ErrFormat, errOtherBurst)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	cp.measured, cp.id, cp.origin, cp.speechMillis = true, s.meta.ID, s.meta.Origin, s.heard.Milliseconds()
	cp.pending = pendingRecording{name: cp.name}
	return nil
}

var errOtherBurst = errors.New("journal: a copy holds another burst than its name says")

// shouldIndex reports whether this node should index its copy: the burst's own node doesn't, no node has a
// more complete copy, and of those with an equal one this node has the lowest name.
func (r *Recorder) shouldIndex(ctx context.Context, cp *storedCopy, indexed bool, now time.Time) bool {
	if h := r.Held(cp.id); h.Open || h.Heard > cp.speechMillis {
		return false // this node has a longer or unfinished piece of the burst
	}
	if now.Sub(cp.ended) > originTimeout {
		return true // if several nodes index their copies, the record keeps the most complete one
	}
	answers := r.cfg.Site.Copies(ctx, cp.id)
	if !indexed && r.cfg.Site.Alive(cp.origin) {
		if h, answered := answers[cp.origin]; !answered || h.Own || h.Open {
			return false // the origin may still index it
		}
	}
	for node, h := range answers {
		winsTie := h.Heard == cp.speechMillis && !h.Own && node < r.cfg.Node
		hasBetter := !h.None && (h.Heard > cp.speechMillis || winsTie)
		if h.Open || hasBetter {
			return false
		}
	}
	return true
}
