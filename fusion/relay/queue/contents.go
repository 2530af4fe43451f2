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
			m.lastOrder++
			m.wants[w.Hash] = &download{Want: w, order: m.lastOrder, retryAt: make(map[LinkID]time.Time)}
		} else if w.Precedence.Above(old.Precedence) && old.link == nil {
			old.Precedence = w.Precedence
		} else if m.hasFasterLink(old) {
			m.cancelDownload(old) // startDownloads resumes it on the faster link
		}
	}
	for h, d := range m.wants {
		if !listed[h] {
			m.cancelDownload(d)
			delete(m.wants, h)
		}
	}
}

// hasFasterLink reports whether a much faster link to the same neighbour could take a running download over.
func (m *Machine) hasFasterLink(d *download) bool {
	const muchFaster = 4
	if d.link == nil {
		return false
	}
	best := m.bestSource(d)
	return best != nil && best.neighbour == d.link.neighbour && best.profile.Rate > muchFaster*d.link.profile.Rate
}

// cancelDownload tells a neighbour to send no more of a content.
func (m *Machine) cancelDownload(d *download) {
	if d.link == nil {
		return
	}
	if d.pull == nil { // a pull needs no stop: it ends after the requested octets
		d.link.queueControl(&frame{kind: stopFrame, transfer: d.request})
	}
	d.endRequest()
}

// endRequest ends the request for a content on its link.
func (d *download) endRequest() {
	delete(d.link.downloads, d.request)
	d.link, d.pull = nil, nil
}

func (in Unwant) apply(m *Machine) {
	if d := m.wants[in.Hash]; d != nil {
		m.cancelDownload(d)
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
	for _, d := range m.wants {
		if d.link == nil && !d.complete {
			idle = append(idle, d)
		}
	}
	slices.SortFunc(idle, func(a, b *download) int {
		return cmp.Or(cmp.Compare(a.Precedence, b.Precedence), cmp.Compare(a.order, b.order))
	})
	for _, d := range idle {
		if l := m.bestSource(d); l != nil {
			l.lastNumber++
			d.link, d.request = l, l.lastNumber
			l.downloads[d.request] = d
			if l.profile.Bundles {
				m.beginPull(d)
				continue
			}
			l.queueControl(&frame{kind: requestFrame, transfer: d.request, hash: d.Hash, total: uint64(d.Size),
				offset: uint64(d.Have), level: uint8(d.Precedence), site: d.From, hops: d.Hops})
		}
	}
}

// bestSource returns the best link for a content: one that leads to its owner, else to a site that forwards
// for it; of these the fastest.
func (m *Machine) bestSource(d *download) (best *link) {
	for _, l := range m.links {
		if !m.canDownload(l, d.Want) || m.now.Before(d.retryAt[l.id]) ||
			l.countDownloads(d.Precedence) >= requestsPerLevel {
			continue
		}
		direct := l.neighbour == d.From
		bestIsDirect := best != nil && best.neighbour == d.From
		switch {
		case best == nil, direct && !bestIsDirect:
			best = l
		case direct == bestIsDirect && l.profile.Rate > best.profile.Rate:
			best = l
		}
	}
	return best
}

// carriesFilesTo reports whether a link leads to a site and carries contents of a precedence.
func (m *Machine) carriesFilesTo(l *link, to fusion.Site, p fusion.Precedence) bool {
	carriesFiles := !l.profile.OneWay
	if l.profile.Bundles {
		carriesFiles = l.profile.isFast() && m.cfg.WriteFileMessage != nil // thin bearers carry no contents
	}
	urgentEnough := p <= l.profile.Lowest
	return carriesFiles && l.ready && urgentEnough && m.providerFor(l, to) != 0
}

// providerFor returns the site behind a link that can provide another site's contents: that site itself, or
// one that forwards for it. 0: there is none.
func (m *Machine) providerFor(l *link, to fusion.Site) fusion.Site {
	reached := func(s fusion.Site) bool {
		return l.neighbour == s || (bearer.IsForeign(l.neighbour) && slices.Contains(l.carries, s))
	}
	if reached(to) {
		return to
	}
	via := m.routes.via(to)
	if i := slices.IndexFunc(via, reached); i >= 0 {
		return via[i]
	}
	return 0
}

// canDownload reports whether a content can come by a link. It is never requested from the site that wants
// it.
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
	for _, d := range l.downloads {
		if d.Precedence == p {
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
	for _, u := range l.uploads {
		if u.request == request {
			return u
		}
	}
	return nil
}

// nextUpload returns the content of a level whose next octets are ready to send, and reads ahead.
func (m *Machine) nextUpload(l *link, p fusion.Precedence) *upload {
	for _, u := range l.uploads {
		if u.want.Precedence != p || u.parked || (u.inBundles && len(l.unansweredChunks) >= maxFileMessages) {
			continue
		}
		// Refill the buffer once it is half empty.
		if unread := u.end - u.offset - int64(len(u.buf)); unread > 0 && !u.reading && len(u.buf) < readOctets/2 {
			u.reading = true
			m.emit(Read{Link: l.id, Ask: u.request, Hash: u.want.Hash, From: u.want.From,
				Offset: u.offset + int64(len(u.buf)), Length: int(min(unread, readOctets))})
		}
		if len(u.buf) == 0 {
			return nil
		}
		if u.recording && m.now.Before(l.recordingPausedUntil) {
			continue
		}
		return u
	}
	return nil
}

// nextChunkFrame returns the next frame of a content, or nil if it can't be written.
func (m *Machine) nextChunkFrame(l *link, u *upload) *frame {
	n := min(l.chunkSize(), len(u.buf))
	f := &frame{kind: chunkFrame, transfer: u.request, data: u.buf[:n]}
	if u.inBundles {
		f = m.chunkInBundle(l, u, u.buf[:n])
	}
	u.buf = u.buf[n:]
	if u.recording && l.profile.Rate > 0 {
		seconds := float64(n+frameOverhead) * 8 / (recordingShare * float64(l.profile.Rate))
		l.recordingPausedUntil = m.now.Add(time.Duration(seconds * float64(time.Second)))
	}
	u.offset += int64(n)
	if u.offset == u.end || f == nil {
		l.removeUpload(u)
	}
	return f
}

// Wake returns the earliest time at which a link may resume a paused recording; zero: none is paused.
func (m *Machine) Wake() (at time.Time) {
	for _, l := range m.links {
		hasRecordingData := func(u *upload) bool { return u.recording && len(u.buf) > 0 }
		paused := l.hasRoom && m.now.Before(l.recordingPausedUntil)
		earliest := at.IsZero() || l.recordingPausedUntil.Before(at)
		if paused && earliest && slices.ContainsFunc(l.uploads, hasRecordingData) {
			at = l.recordingPausedUntil
		}
	}
	return at
}

func (l *link) removeUpload(u *upload) {
	l.uploads = slices.DeleteFunc(l.uploads, func(x *upload) bool { return x == u })
}

func (in Octets) apply(m *Machine) {
	l := m.link(in.Link)
	if l == nil {
		return
	}
	u := l.findUpload(in.Ask)
	if u == nil {
		return // the request was withdrawn
	}
	u.reading, u.recording = false, in.Recording
	switch {
	case len(in.Data) > 0:
		unread := u.end - u.offset - int64(len(u.buf))
		u.buf = append(u.buf, in.Data[:min(int64(len(in.Data)), unread)]...)
	case in.NotHere && !in.Gone && u.want.From != m.cfg.Self:
		u.parked = true
		m.emit(Asked{u.want})
	default:
		m.sendUnavailable(l, u, in.Gone)
	}
}

// sendUnavailable tells the requester that a content isn't available now, or never again.
func (m *Machine) sendUnavailable(l *link, u *upload, gone bool) {
	l.removeUpload(u)
	if u.inBundles {
		m.sendFileMessage(l, u.want.For,
			FileMessage{Kind: FileUnavailable, Hash: u.want.Hash, Size: u.want.Size, Level: u.want.Precedence,
				Gone: gone})
		return
	}
	l.queueControl(&frame{kind: unavailableFrame, transfer: u.request, later: !gone})
}

func (in Here) apply(m *Machine) {
	for _, l := range m.links {
		for _, u := range slices.Clone(l.uploads) {
			if u.want.Hash != in.Hash || !u.parked {
				continue
			}
			u.parked = false
			if in.Gone {
				m.sendUnavailable(l, u, true)
			}
		}
	}
}

func (in NotNow) apply(m *Machine) {
	for _, l := range m.links {
		for _, u := range slices.Clone(l.uploads) {
			if u.want.Hash == in.Hash && u.parked {
				m.sendUnavailable(l, u, false)
			}
		}
	}
}

// handleChunk handles octets of a content that a neighbour sent.
func (m *Machine) handleChunk(l *link, f frame) {
	d := l.downloads[f.transfer]
	if d == nil {
		return // the request was stopped while this was on its way
	}
	if len(f.data) == 0 || int64(len(f.data)) > d.Size-d.Have {
		m.breakLink(l, "a piece that does not fit")
		return
	}
	m.emit(Piece{Want: d.Want, Data: f.data})
	d.Have += int64(len(f.data))
	if d.Have == d.Size {
		d.complete, d.link = true, nil
		delete(l.downloads, f.transfer)
	}
}

// handleUnavailable handles a neighbour's answer that it doesn't have a content.
func (m *Machine) handleUnavailable(l *link, f frame) {
	d := l.downloads[f.transfer]
	if d != nil {
		m.postponeDownload(d, !f.later, shortRetry)
	}
}

// postponeDownload ends a request that its link can't serve now or, if gone is set, ever. Other contents of
// the same precedence then go first.
func (m *Machine) postponeDownload(d *download, gone bool, wait time.Duration) {
	l := d.link
	d.endRequest()
	m.lastOrder++
	d.order = m.lastOrder
	d.retryAt[l.id] = m.now.Add(wait)
	if gone {
		d.retryAt[l.id] = m.now.Add(maxRetry)
		m.emit(Lost{d.Want})
	}
}

// releaseDownloads ends a link's requests, so that other links can take them over.
func (l *link) releaseDownloads() {
	for _, d := range l.downloads {
		d.endRequest()
		delete(d.retryAt, l.id)
	}
}
