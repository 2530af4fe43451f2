package queue

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
)

// Hash identifies a content (an attachment or a recording) by its SHA-256. Only sites that were told of a
// content know its hash, so knowing it is the right to request it.
type Hash [32]byte

// Want is a content that this site needs from another one, or fetches for a neighbour.
type Want struct {
	Hash       Hash
	Size       int64
	From       fusion.Site // the site that owns it
	Precedence fusion.Precedence
	Have       int64       // how many of its first octets are here
	For        fusion.Site // the neighbour that requested it; 0: this site
	Hops       uint8       // how many sites the request has passed
}

// The inputs and outputs about contents.
type (
	// Wants lists everything that is wanted now. Have counts only for new entries.
	Wants struct{ List []Want }
	// Unwant removes a content from that list: it is complete, or its octets couldn't be kept.
	Unwant struct{ Hash Hash }
	// Octets answers a Read. NotHere: this site doesn't have the content. Gone: and it never will.
	Octets struct {
		Link          LinkID
		Ask           uint64 // the request's number, from Read
		Data          []byte
		Recording     bool // a recording leaves most of the link to others
		NotHere, Gone bool
	}
	// Here says that a content that was fetched for a neighbour is here, or, if Gone, never will be.
	Here struct {
		Hash Hash
		Gone bool
	}
	// NotNow says that a content that neighbours wait for isn't available now. They may ask again.
	NotNow struct{ Hash Hash }

	// Read requests octets of a content that a neighbour wants. It is answered by Octets.
	Read struct {
		Link   LinkID
		Ask    uint64 // the request's number
		Hash   Hash
		From   fusion.Site // the site that owns it
		Offset int64
		Length int
	}
	// Piece is a part of a content that has arrived. On one link the parts arrive in order.
	Piece struct {
		Want Want
		Data []byte // from Want.Have on
	}
	// Asked says that a neighbour wants a content that this site doesn't have but could fetch.
	Asked struct{ Want Want }
	// Lost says that the owner of a content no longer has it.
	Lost struct{ Want Want }
)

func (Read) output()  {}
func (Piece) output() {}
func (Asked) output() {}
func (Lost) output()  {}

const (
	requestsPerLevel = 2         // contents of one level that are requested from a neighbour at once
	maxUploads       = 32        // contents that a neighbour may request at once
	readOctets       = 128 << 10 // octets that are read at once

	// A recording's share of a link's rate. With all overhead that is below 30 %, so that live speech and new
	// messages find the link's buffers empty.
	recordingShare = 0.25
)

// download is a Want and its progress.
type download struct {
	Want
	order    uint64               // its place in the queue: lower goes first
	link     *link                // the link that it was requested on; nil: none
	request  uint64               // the request's number on that link
	complete bool                 // complete, and waits for Unwant
	retryAt  map[LinkID]time.Time // a link isn't asked again before its time

	pull       *pull // its progress on a link of whole bundles; nil: it wasn't requested there
	unanswered int   // consecutive requests there without an answer
}

// upload is a content that a neighbour has requested.
type upload struct {
	request   uint64
	want      Want
	offset    int64  // the next octet to be sent
	end       int64  // the offset after the last one
	buf       []byte // octets from offset on
	reading   bool   // a Read is unanswered
	parked    bool   // this site must fetch the content first
	recording bool   // it may use only recordingShare of the link
	inBundles bool   // it goes in bundles, to want.For
}

func (in Wants) apply(m *Machine) {
	listed := make(map[Hash]bool, len(in.List))
	for _, w := range in.List {
		if w.Have >= w.Size {
			continue // there is nothing to ask for
		}
		listed[w.Hash] = true
		old := m.wants[w.Hash]
		if old == nil {
			m.order++
			m.wants[w.Hash] = &download{Want: w, order: m.order, retryAt: make(map[LinkID]time.Time)}
		} else if w.Precedence < old.Precedence && old.link == nil {
			old.Precedence = w.Precedence
		}
	}
	for h, w := range m.wants {
		if !listed[h] {
			m.cancelDownload(w)
			delete(m.wants, h)
		}
	}
}

// cancelDownload tells a neighbour to send no more of a content.
func (m *Machine) cancelDownload(w *download) {
	if w.link == nil {
		return
	}
	if w.pull == nil { // a pull needs no stop: it ends after the requested octets
		w.link.queueControl(&frame{kind: stopFrame, transfer: w.request})
	}
	w.endRequest()
}

// endRequest ends the request for a content on its link.
func (w *download) endRequest() {
	delete(w.link.downloads, w.request)
	w.link, w.pull = nil, nil
}

func (in Unwant) apply(m *Machine) {
	if w := m.wants[in.Hash]; w != nil {
		m.cancelDownload(w)
		delete(m.wants, in.Hash)
	}
}

// startDownloads requests idle contents from the best source: the most urgent first, then those that have
// waited longest.
func (m *Machine) startDownloads() {
	if len(m.wants) == 0 {
		return
	}
	var idle []*download
	for _, w := range m.wants {
		if w.link == nil && !w.complete {
			idle = append(idle, w)
		}
	}
	slices.SortFunc(idle, func(a, b *download) int {
		return cmp.Or(cmp.Compare(a.Precedence, b.Precedence), cmp.Compare(a.order, b.order))
	})
	for _, w := range idle {
		if l := m.bestSource(w); l != nil {
			l.lastNumber++
			w.link, w.request = l, l.lastNumber
			l.downloads[w.request] = w
			if l.profile.Bundles {
				m.beginPull(w)
				continue
			}
			l.queueControl(&frame{kind: requestFrame, transfer: w.request, hash: w.Hash, total: uint64(w.Size),
				offset: uint64(w.Have), level: uint8(w.Precedence), site: w.From, hops: w.Hops})
		}
	}
}

// bestSource returns the best link for a content: one that leads to its owner, else to a site that forwards
// for it; of these the fastest.
func (m *Machine) bestSource(w *download) (best *link) {
	for _, l := range m.links {
		if !m.canDownload(l, w.Want) || m.now.Before(w.retryAt[l.id]) ||
			l.countDownloads(w.Precedence) >= requestsPerLevel {
			continue
		}
		direct := l.neighbour == w.From
		if best == nil || direct && best.neighbour != w.From || direct == (best.neighbour == w.From) && l.profile.Rate > best.profile.Rate {
			best = l
		}
	}
	return best
}

// carriesFilesTo reports whether a link leads to a site and carries contents of a precedence.
func (m *Machine) carriesFilesTo(l *link, to fusion.Site, p fusion.Precedence) bool {
	carriesFiles := !l.profile.OneWay
	if l.profile.Bundles {
		carriesFiles = l.profile.Packet == 0 && m.cfg.WriteFileMessage != nil // thin bearers carry no contents
	}
	return carriesFiles && l.ready && p <= l.profile.Lowest && m.providerFor(l, to) != 0
}

// providerFor returns the site behind a link that can provide another site's contents: that site itself, or
// one that forwards for it. 0: there is none.
func (m *Machine) providerFor(l *link, to fusion.Site) fusion.Site {
	reached := func(s fusion.Site) bool {
		return l.neighbour == s || bearer.IsForeign(l.neighbour) && slices.Contains(l.carries, s)
	}
	if reached(to) {
		return to
	}
	if i := slices.IndexFunc(m.routes[to], reached); i >= 0 {
		return m.routes[to][i]
	}
	return 0
}

// canDownload reports whether a content can come by a link. It is never requested from the site that wants it.
func (m *Machine) canDownload(l *link, w Want) bool {
	return m.carriesFilesTo(l, w.From, w.Precedence) && m.providerFor(l, w.From) != w.For
}

// Reaches reports whether any link can bring a site's contents.
func (m *Machine) Reaches(site fusion.Site, p fusion.Precedence) bool {
	return slices.ContainsFunc(m.links, func(l *link) bool { return m.carriesFilesTo(l, site, p) })
}

// Brings reports whether a content can come now: a link leads to its owner without going through the
// requester, and the neighbour there hasn't just said "later".
func (m *Machine) Brings(w Want) bool {
	var retryAt map[LinkID]time.Time
	if old := m.wants[w.Hash]; old != nil {
		if old.link != nil || old.complete {
			return true
		}
		retryAt = old.retryAt
	}
	return slices.ContainsFunc(m.links, func(l *link) bool {
		return m.canDownload(l, w) && !m.now.Before(retryAt[l.id])
	})
}

func (l *link) countDownloads(p fusion.Precedence) (n int) {
	for _, w := range l.downloads {
		if w.Precedence == p {
			n++
		}
	}
	return n
}

// handleRequest handles a neighbour's request.
func (m *Machine) handleRequest(l *link, f frame) {
	w := Want{Hash: f.hash, Size: int64(f.total), From: f.site, Precedence: fusion.Precedence(f.level), For: l.neighbour, Hops: f.hops + 1}
	if w.Size <= 0 || f.offset >= f.total || !w.Precedence.Valid() || l.findUpload(f.transfer) != nil {
		m.breakLink(l, "a request that cannot be")
		return
	}
	if len(l.uploads) >= maxUploads || f.hops >= maxHops {
		l.queueControl(&frame{kind: unavailableFrame, transfer: f.transfer, later: true})
		return
	}
	l.uploads = append(l.uploads, &upload{request: f.transfer, want: w, offset: int64(f.offset), end: w.Size})
}

func (l *link) findUpload(request uint64) *upload {
	for _, s := range l.uploads {
		if s.request == request {
			return s
		}
	}
	return nil
}

// nextUpload returns the content of a level whose next octets are ready to send, and reads ahead.
func (m *Machine) nextUpload(l *link, p fusion.Precedence) *upload {
	for _, s := range l.uploads {
		if s.want.Precedence != p || s.parked || s.inBundles && len(l.unansweredChunks) >= maxFileMessages {
			continue
		}
		// Refill the buffer once it is half empty.
		if unread := s.end - s.offset - int64(len(s.buf)); unread > 0 && !s.reading && len(s.buf) < readOctets/2 {
			s.reading = true
			m.emit(Read{Link: l.id, Ask: s.request, Hash: s.want.Hash, From: s.want.From,
				Offset: s.offset + int64(len(s.buf)), Length: int(min(unread, readOctets))})
		}
		if len(s.buf) == 0 {
			return nil
		}
		if s.recording && m.now.Before(l.recordingPausedUntil) {
			continue
		}
		return s
	}
	return nil
}

// nextChunkFrame returns the next frame of a content, or nil if it can't be written.
func (m *Machine) nextChunkFrame(l *link, s *upload) *frame {
	n := min(l.chunkSize(), len(s.buf))
	f := &frame{kind: chunkFrame, transfer: s.request, data: s.buf[:n]}
	if s.inBundles {
		f = m.chunkInBundle(l, s, s.buf[:n])
	}
	s.buf = s.buf[n:]
	if s.recording && l.profile.Rate > 0 {
		seconds := float64(n+frameOverhead) * 8 / (recordingShare * float64(l.profile.Rate))
		l.recordingPausedUntil = m.now.Add(time.Duration(seconds * float64(time.Second)))
	}
	if s.offset += int64(n); s.offset == s.end || f == nil {
		l.removeUpload(s)
	}
	return f
}

// Wake returns the earliest time at which a link may resume a paused recording; zero: none is paused.
func (m *Machine) Wake() (at time.Time) {
	for _, l := range m.links {
		hasRecordingData := func(s *upload) bool { return s.recording && len(s.buf) > 0 }
		if l.hasRoom && m.now.Before(l.recordingPausedUntil) && (at.IsZero() || l.recordingPausedUntil.Before(at)) &&
			slices.ContainsFunc(l.uploads, hasRecordingData) {
			at = l.recordingPausedUntil
		}
	}
	return at
}

func (l *link) removeUpload(s *upload) {
	l.uploads = slices.DeleteFunc(l.uploads, func(x *upload) bool { return x == s })
}

func (in Octets) apply(m *Machine) {
	l := m.link(in.Link)
	if l == nil {
		return
	}
	s := l.findUpload(in.Ask)
	if s == nil {
		return // the request was withdrawn
	}
	s.reading, s.recording = false, in.Recording
	switch {
	case len(in.Data) > 0:
		s.buf = append(s.buf, in.Data[:min(int64(len(in.Data)), s.end-s.offset-int64(len(s.buf)))]...)
	case in.NotHere && !in.Gone && s.want.From != m.cfg.Self:
		s.parked = true
		m.emit(Asked{s.want})
	default:
		m.sendUnavailable(l, s, in.Gone)
	}
}

// sendUnavailable tells the requester that a content isn't available now, or never again.
func (m *Machine) sendUnavailable(l *link, s *upload, gone bool) {
	l.removeUpload(s)
	if s.inBundles {
		m.sendFileMessage(l, s.want.For,
			FileMessage{Kind: FileUnavailable, Hash: s.want.Hash, Size: s.want.Size, Level: s.want.Precedence,
				Gone: gone})
		return
	}
	l.queueControl(&frame{kind: unavailableFrame, transfer: s.request, later: !gone})
}

func (in Here) apply(m *Machine) {
	for _, l := range m.links {
		for _, s := range slices.Clone(l.uploads) {
			if s.want.Hash != in.Hash || !s.parked {
				continue
			}
			if s.parked = false; in.Gone {
				m.sendUnavailable(l, s, true)
			}
		}
	}
}

func (in NotNow) apply(m *Machine) {
	for _, l := range m.links {
		for _, s := range slices.Clone(l.uploads) {
			if s.want.Hash == in.Hash && s.parked {
				m.sendUnavailable(l, s, false)
			}
		}
	}
}

// handleChunk handles octets of a content that a neighbour sent.
func (m *Machine) handleChunk(l *link, f frame) {
	w := l.downloads[f.transfer]
	if w == nil {
		return // the request was stopped while this was on its way
	}
	if len(f.data) == 0 || int64(len(f.data)) > w.Size-w.Have {
		m.breakLink(l, "a piece that does not fit")
		return
	}
	m.emit(Piece{Want: w.Want, Data: f.data})
	if w.Have += int64(len(f.data)); w.Have == w.Size {
		w.complete, w.link = true, nil
		delete(l.downloads, f.transfer)
	}
}

// handleUnavailable handles a neighbour's answer that it doesn't have a content.
func (m *Machine) handleUnavailable(l *link, f frame) {
	w := l.downloads[f.transfer]
	if w != nil {
		m.postponeDownload(w, !f.later, firstRefusalRetry)
	}
}

// postponeDownload ends a request that its link can't serve now or, if gone is set, ever. Other contents of
// the same precedence then go first.
func (m *Machine) postponeDownload(w *download, gone bool, wait time.Duration) {
	l := w.link
	w.endRequest()
	m.order++
	w.order = m.order
	w.retryAt[l.id] = m.now.Add(wait)
	if gone {
		w.retryAt[l.id] = m.now.Add(maxRetry)
		m.emit(Lost{w.Want})
	}
}

// releaseDownloads ends a link's requests, so that other links can take them over.
func (l *link) releaseDownloads() {
	for _, w := range l.downloads {
		w.endRequest()
		delete(w.retryAt, l.id)
	}
}
