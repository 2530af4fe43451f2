package queue

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Limits for contents in bundles.
const (
	maxFileMessages  = 8         // unanswered pieces on a link: urgent bundles wait behind them at the other end
	maxChunk         = 32 << 10  // largest piece in octets
	maxLossyChunk    = 2 << 10   // the same where one lost datagram costs the whole piece
	minChunk         = 1 << 10   // smallest piece
	minWindow        = 64 << 10  // fewest octets that are requested ahead
	maxWindow        = 512 << 10 // most octets that are requested ahead
	maxOutOfOrder    = 512       // pieces of one content that wait behind a gap
	reorderTolerance = 4         // a gap counts as lost once so many later pieces are here
	pullTimeout      = 5 * time.Second
	pullTries        = 3
)

// pull is a download's progress on a link of whole bundles. A window of octets is requested ahead, and lost
// ones are requested again.
type pull struct {
	from        fusion.Site // the site that is asked
	requestedTo int64       // everything up to here was requested
	repeatedTo  int64       // gaps up to here were requested again
	outOfOrder  []chunk     // octets behind a gap, in order
	progressAt  time.Time   // when something new came, or was last requested again
	tries       int         // how often it was requested again since something came
}

// chunk is a part of a content.
type chunk struct {
	offset int64
	data   []byte
}

func (c chunk) end() int64 { return c.offset + int64(len(c.data)) }

// chunkSize returns how much of a content goes into one frame. In a bundle that is a quarter of a second's
// worth, since nothing can overtake within a bundle.
func (l *link) chunkSize() int {
	if !l.profile.Bundles {
		return l.profile.Frame - frameOverhead
	}
	limit := maxChunk
	if l.profile.OneWay {
		limit = maxLossyChunk
	}
	return int(min(max(l.profile.Rate/(8*4), minChunk), int64(limit))) // Rate is in bit/s
}

// window returns how much of a content is requested ahead: two seconds' worth.
func (l *link) window() int64 { return min(max(l.profile.Rate/4, minWindow), maxWindow) }

// sendFileMessage puts a FileMessage on a link, ahead of everything that waits there.
func (m *Machine) sendFileMessage(l *link, to fusion.Site, x FileMessage) {
	if f := m.fileMessageFrame(l, to, x); f != nil {
		l.queueControl(f)
	}
}

// fileMessageFrame returns the frame with a FileMessage's bundle, or nil if it can't be written.
func (m *Machine) fileMessageFrame(l *link, to fusion.Site, x FileMessage) *frame {
	data, err := m.cfg.WriteFileMessage(to, x)
	if err != nil {
		return nil
	}
	l.lastNumber++
	return &frame{kind: dataFrame, transfer: l.lastNumber, data: data}
}

// chunkInBundle returns the frame with the next octets that a site has requested in a bundle.
func (m *Machine) chunkInBundle(l *link, s *upload, data []byte) *frame {
	out := m.fileMessageFrame(l, s.want.For,
		FileMessage{Kind: FileChunk, Hash: s.want.Hash, Size: s.want.Size, Level: s.want.Precedence, Offset: s.offset,
			Data: data})
	if !l.profile.OneWay && out != nil {
		l.unansweredChunks[l.lastNumber] = true
	}
	return out
}

func (m *Machine) beginPull(w *download) {
	w.pull = &pull{from: m.providerFor(w.link, w.From), requestedTo: w.Have, repeatedTo: w.Have, progressAt: m.now}
	m.requestAhead(w)
}

func (m *Machine) requestAhead(w *download) {
	window := w.link.window()
	for p := w.pull; p.requestedTo < w.Size && p.requestedTo-w.Have < window; {
		n := min(window/2, w.Size-p.requestedTo)
		m.requestRange(w, p.requestedTo, n)
		p.requestedTo += n
	}
}

func (m *Machine) requestRange(w *download, at, n int64) {
	m.sendFileMessage(w.link, w.pull.from,
		FileMessage{Kind: FileRequest, Hash: w.Hash, Size: w.Size, Level: w.Precedence, Offset: at, Length: n,
			Whose: w.From, Hops: w.Hops})
}

// requestGaps requests what is missing between two offsets.
func (m *Machine) requestGaps(w *download, from, to int64) {
	for _, c := range append(slices.Clone(w.pull.outOfOrder), chunk{offset: to}) {
		if gap := min(c.offset, to) - from; gap > 0 {
			m.requestRange(w, from, gap)
		}
		from = max(from, c.end())
	}
	w.pull.repeatedTo = max(w.pull.repeatedTo, to)
}

// retryPulls repeats requests that have timed out. After pullTries repetitions the download is postponed.
func (m *Machine) retryPulls() {
	for _, w := range m.wants {
		p := w.pull
		if p == nil {
			continue
		}
		timeout := pullTimeout + 2*w.link.profile.Delay + w.link.profile.airTime(2*w.link.window())
		if m.now.Sub(p.progressAt) < timeout<<p.tries {
			continue
		}
		if p.tries++; p.tries > pullTries {
			w.unanswered++
			m.postponeDownload(w, false, min(firstRefusalRetry<<min(w.unanswered, maxDoublings), nonUrgentRetry))
			continue
		}
		p.progressAt = m.now
		m.requestGaps(w, w.Have, p.requestedTo)
	}
}

func (in FileMessageIn) apply(m *Machine) {
	w := m.wants[in.Message.Hash]
	switch {
	case in.Message.Kind == FileRequest:
		if !m.takeFileRequest(in.From, in.Message) {
			m.passOnStray(in)
		}
	case w == nil || w.pull == nil || w.Size != in.Message.Size || in.From != w.pull.from:
		// The content has come by another link meanwhile, or the sender wasn't asked and could corrupt it.
		m.passOnStray(in)
	case in.Message.Kind == FileUnavailable:
		m.postponeDownload(w, in.Message.Gone, firstRefusalRetry)
	case in.Message.Kind == FileChunk:
		m.handlePulledChunk(w, chunk{in.Message.Offset, in.Message.Data})
	}
}

// passOnStray offers a FileMessage to the site's other nodes, but only once.
func (m *Machine) passOnStray(in FileMessageIn) {
	if !in.Passed {
		m.emit(Stray(in))
	}
}

// handlePulledChunk handles a piece. Pieces behind a gap wait until it is closed.
func (m *Machine) handlePulledChunk(w *download, c chunk) {
	p := w.pull
	i, duplicate := slices.BinarySearchFunc(p.outOfOrder, c.offset, func(x chunk, at int64) int {
		return cmp.Compare(x.offset, at)
	})
	// Drop a piece that we have already, didn't request, or have no room for.
	if duplicate || c.end() <= w.Have || c.end() > p.requestedTo || len(p.outOfOrder) >= maxOutOfOrder {
		return
	}
	p.outOfOrder = slices.Insert(p.outOfOrder, i, c)
	p.progressAt, p.tries, w.unanswered = m.now, 0, 0
	for len(p.outOfOrder) > 0 && p.outOfOrder[0].offset <= w.Have {
		first := p.outOfOrder[0]
		if p.outOfOrder = p.outOfOrder[1:]; first.end() <= w.Have {
			continue
		}
		data := first.data[w.Have-first.offset:]
		m.emit(Piece{Want: w.Want, Data: data})
		w.Have += int64(len(data))
	}
	if w.Have == w.Size {
		w.complete = true
		w.endRequest()
		return
	}
	if lostBefore := c.offset - reorderTolerance*int64(len(c.data)); lostBefore > max(p.repeatedTo, w.Have) {
		m.requestGaps(w, max(p.repeatedTo, w.Have), lostBefore)
	}
	m.requestAhead(w)
}

// takeFileRequest handles a request that came in a bundle. The answer goes by the best link to the requester; it
// returns false if there is none. Octets that are on their way aren't sent twice.
func (m *Machine) takeFileRequest(from fusion.Site, x FileMessage) bool {
	l := m.bundleLinkTo(from, x.Level)
	if l == nil {
		return false
	}
	w := Want{Hash: x.Hash, Size: x.Size, From: x.Whose, Precedence: x.Level, For: from, Hops: x.Hops + 1}
	for _, s := range l.uploads {
		switch {
		case !s.inBundles || s.want.Hash != x.Hash || s.want.For != from: // an unrelated upload
		case x.Offset == s.end: // the request extends this upload
			s.end += x.Length
			return true
		case x.Offset >= s.offset && x.Offset+x.Length <= s.end: // this upload covers the request
			return true
		}
	}
	m.order++
	s := &upload{request: m.order, want: w, offset: x.Offset, end: x.Offset + x.Length, inBundles: true}
	l.uploads = append(l.uploads, s)
	if x.Hops >= maxHops || len(l.uploads) > maxUploads {
		m.sendUnavailable(l, s, false)
	}
	return true
}

// bundleLinkTo returns the fastest link of whole bundles that leads to a site.
func (m *Machine) bundleLinkTo(to fusion.Site, p fusion.Precedence) (best *link) {
	for _, l := range m.links {
		if l.profile.Bundles && m.carriesFilesTo(l, to, p) && m.providerFor(l, to) == to &&
			(best == nil || l.profile.Rate > best.profile.Rate) {
			best = l
		}
	}
	return best
}
