package remote

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

const (
	// A link with at least this delay gets repair datagrams, since requesting lost ones takes too long.
	longDelayThreshold  = 40 * time.Millisecond
	maxStreams          = 256                  // of one neighbour, in each direction
	keepaliveEvery      = 10 * time.Second     // something is sent at least this often
	quietKeepaliveEvery = 10 * time.Minute     // the same for another site that asks when it needs an answer
	greetingEvery       = time.Second          // replaces keepaliveEvery until the neighbour has answered
	maxRetransmissions  = 1024                 // datagrams that may wait to be repeated
	retryEvery          = 4 * time.Millisecond // between two attempts while something waits for room
	probeEvery          = 250 * time.Millisecond
	controlOverhead     = 64 // octets reserved in a control message for all but its list entries or nacks
)

// asMedia is Way.Send's argument for a datagram that isn't a control message.
const asMedia = false

// peer is one neighbour. Each side keeps two lists for the other: the sources it offers, and its requests and
// reports about streams. Control messages carry their changes, a page at a time, until they are acknowledged.
// A life (Config.Life) identifies one run of a process, so a new life means a restart.
type peer struct {
	exchange  *Exchange
	neighbour Neighbour

	controlMu sync.Mutex // held while the neighbour's messages are processed, so that they take effect in order

	mu             sync.Mutex
	link           Way           // nil: there is no link
	spares         []Way         // earlier links that are still up, the latest last
	room           bearer.Live   // the rate and datagram size that pictures may use now
	delay          time.Duration // one way
	longDelay      bool
	theirLife      uint32 // the neighbour's Config.Life; 0: nothing received yet
	confirmedLife  uint32 // our Config.Life, once the neighbour has confirmed it
	controlSentAt  time.Time
	owesAck        bool
	asksForAnswers bool      // the neighbour sets controlMessage.Greets
	nextListAt     time.Time // when the next page of ourSources may be sent

	// A list numbers its changes: head is the latest, and sent and acked say how far they have got. An entry
	// with a nil body is deleted. A replica is our copy of a list of the neighbour.
	ourSources   syncedList
	ourStreams   syncedList
	theirSources replica
	theirStreams replica

	outbound        []*outbound // in the order of their turns
	inbound         []*inbound
	lastStream      uint16            // the last stream number that we requested
	lastNumbers     map[uint16]uint32 // last datagram numbers of streams that ended with their link
	retransmissions []retransmission
	nacks           []nack    // datagrams to request again
	allocatedAt     time.Time // when the link's rate was last divided among the outbound streams

	sound       [soundQueueSize][]byte // waiting packets of sound, as a ring
	soundQueued uint32                 // number of these packets so far
	soundDone   uint32                 // how many of them are no longer waiting
	probe       []byte
	probedAt    time.Time

	sent, repeated, skipped, missed, repaired, unexpected uint64 // counts of datagrams
}

// retransmission is a datagram that was requested again.
type retransmission struct {
	stream *outbound
	number uint32
}

func newPeer(x *Exchange, neighbour Neighbour) *peer {
	maxEntrySize := maxEntryToNode
	if neighbour.Site != ownSite {
		maxEntrySize = maxEntryToSite
	}
	return &peer{exchange: x, neighbour: neighbour,
		ourSources: newSyncedList(maxEntrySize), ourStreams: newSyncedList(maxEntrySize),
		theirSources: newReplica(video.MaxSources), theirStreams: newReplica(2 * maxStreams),
		lastNumbers: make(map[uint16]uint32)}
}

func (n Neighbour) compare(o Neighbour) int {
	return cmp.Or(cmp.Compare(n.Site, o.Site), cmp.Compare(n.Node, o.Node))
}

// up sets the link. Streams that the neighbour wanted before continue, since it may not have noticed the
// interruption.
func (p *peer) up(link Way) {
	p.controlMu.Lock()
	defer p.controlMu.Unlock()
	p.mu.Lock()
	if p.link != nil && p.link != link {
		p.spares = append(p.spares, p.link)
	}
	p.mu.Unlock()
	p.use(link)
}

// use changes over to a link. p.controlMu is held.
func (p *peer) use(link Way) {
	p.mu.Lock()
	p.link, p.controlSentAt, p.confirmedLife = link, time.Time{}, 0
	p.refreshLink()
	wanted := make([]item, 0, len(p.theirStreams.entries))
	for key, entry := range p.theirStreams.entries {
		if !slices.ContainsFunc(p.outbound, func(o *outbound) bool { return o.sourceID == key }) {
			wanted = append(wanted, item{key, entry.body})
		}
	}
	p.mu.Unlock()
	for _, i := range wanted {
		var state streamState
		if command.UnmarshalLoose(i.Body, &state) == nil && state.Request != nil {
			p.handleRequest(i.Key, state.Request.bounded())
		}
	}
}

// down removes a link, and reports whether it was the last. Then all streams to the neighbour end, so that their
// sources can stop.
func (p *peer) down(link Way) bool {
	p.controlMu.Lock()
	defer p.controlMu.Unlock()
	p.mu.Lock()
	p.spares = slices.DeleteFunc(p.spares, func(w Way) bool { return w == link })
	if p.link != link {
		p.mu.Unlock()
		return false
	}
	if last := len(p.spares) - 1; last >= 0 {
		spare := p.spares[last]
		p.spares = p.spares[:last]
		p.mu.Unlock()
		p.use(spare)
		return false
	}
	p.link, p.room = nil, bearer.Live{}
	p.mu.Unlock()
	p.endStreamsLocked()
	return true
}

// refreshLink updates the state of the link. p.mu is held, as in all methods below that don't lock it
// themselves.
func (p *peer) refreshLink() {
	if p.link != nil {
		p.room, p.delay = p.link.Room(), p.link.Delay()
		// A short link needs no repair datagrams, since a retransmission arrives within the time of one
		// picture.
		p.longDelay = p.delay >= longDelayThreshold
	}
}

// confirmed reports whether the neighbour has answered this run of our process over the current link.
func (p *peer) confirmed() bool { return p.confirmedLife != 0 }

// roundTrip returns how long an answer takes.
func (p *peer) roundTrip() time.Duration { return 2*p.delay + 60*time.Millisecond }

// sendReport reports to the neighbour how a source is being sent.
func (p *peer) sendReport(o *outbound, s *streamReport) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.Contains(p.outbound, o) {
		p.ourStreams.set(o.sourceID, encodeEntry(streamState{Report: s}))
		p.exchange.wake()
	}
}

// sendRequest tells the neighbour which pictures we want. A nil request cancels the stream.
func (p *peer) sendRequest(id fusion.ID, request *streamRequest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if request == nil {
		p.ourStreams.set(id, nil)
	} else {
		p.ourStreams.set(id, encodeEntry(streamState{Request: request}))
	}
	p.exchange.wake()
}

// tick does what is due and returns when to call it again.
func (p *peer) tick(now time.Time) time.Time {
	nextTick := now.Add(sleepEvery)
	p.mu.Lock()
	streams := slices.Clone(p.inbound)
	if len(streams)+len(p.outbound) > 0 {
		nextTick = now.Add(idleEvery)
	}
	p.mu.Unlock()
	for _, i := range streams {
		if next := i.tick(now); next.Before(nextTick) {
			nextTick = next
		}
	}
	p.mu.Lock()
	p.refreshLink()
	if p.link == nil {
		p.mu.Unlock()
		return nextTick
	}
	for _, o := range p.outbound {
		o.tick(now)
	}
	if next := p.sendControl(now); next.Before(nextTick) {
		nextTick = next
	}
	drained := p.flush()
	if drained {
		p.sendProbe(now)
	}
	// Come back soon if datagrams wait for room, or if a block may become due for its repair datagrams.
	if !drained || (len(p.outbound) > 0 && p.longDelay) {
		nextTick = now.Add(retryEvery)
	}
	allocationDue := now.Sub(p.allocatedAt) >= allocateEvery && len(p.outbound) > 0
	if allocationDue {
		p.allocatedAt = now
	}
	p.mu.Unlock()
	if allocationDue {
		p.allocate(now)
	}
	return nextTick
}

// sendProbe sends a datagram without content if a viewer gets less than it wants and nothing waits. Some
// bearers lower their rate in the rain and need traffic to notice that they can raise it again.
func (p *peer) sendProbe(now time.Time) {
	wantsMore := func(o *outbound) bool { return !o.satisfied }
	if !p.longDelay || now.Sub(p.probedAt) < probeEvery || !slices.ContainsFunc(p.outbound, wantsMore) {
		return
	}
	p.probedAt = now
	if p.probe == nil {
		p.probe = []byte{kindProbe}
	}
	if n := p.room.Size; n > len(p.probe) {
		p.probe = append(p.probe, make([]byte, n-len(p.probe))...)
	}
	p.link.Send(p.probe[:max(p.room.Size, 1)], asMedia) // a refused probe needs no retry
}

// sendControl sends the control messages that are due, and returns when to check again.
func (p *peer) sendControl(now time.Time) time.Time {
	for {
		msg := controlMessage{Life: p.exchange.cfg.Life, PeerLife: p.theirLife, SourcesAck: p.theirSources.received,
			StreamsAck: p.theirStreams.received, Greets: new(!p.confirmed())}
		size := p.room.Size - controlOverhead
		if p.confirmed() {
			msg.Streams = p.ourStreams.next(now, size, p.roundTrip())
		}
		if msg.Streams == nil { // streams, nacks or sources, never two of them, so that the message fits
			msg.Nacks = p.fittingNacks(size)
		}
		roomForSources := msg.Streams == nil && len(msg.Nacks) == 0
		if p.confirmed() && roomForSources && !p.nextListAt.After(now) {
			msg.Sources = p.ourSources.next(now, size, p.roundTrip()+p.listPause(size))
			if msg.Sources != nil {
				p.nextListAt = now.Add(p.listPause(size))
			}
		}
		maxSilence := keepaliveEvery
		if !p.confirmed() {
			maxSilence = max(greetingEvery, p.roundTrip())
		} else if p.asksForAnswers && p.neighbour.Site != ownSite {
			maxSilence = quietKeepaliveEvery
		}
		empty := msg.Streams == nil && msg.Sources == nil && len(msg.Nacks) == 0
		keepaliveDue := now.Sub(p.controlSentAt) >= maxSilence
		if empty && !p.owesAck && !keepaliveDue {
			return p.nextResend(now, p.controlSentAt.Add(maxSilence))
		}
		b, err := msg.encode()
		if err != nil {
			p.exchange.cfg.Log.Error("words for a neighbour cannot be written", "error", err)
			return now.Add(idleEvery)
		}
		urgent := msg.Sources == nil // a page of sources waits for room, as pictures do
		if !p.link.Send(b, urgent) {
			// The link has no room: mark the page as unsent again.
			if msg.Streams != nil {
				p.ourStreams.sent = msg.Streams.After
			}
			if msg.Sources != nil {
				p.ourSources.sent, p.nextListAt = msg.Sources.After, now
			}
			return now.Add(retryEvery)
		}
		p.nacks = p.nacks[len(msg.Nacks):]
		p.owesAck, p.controlSentAt = false, now
	}
}

// fittingNacks returns the leading nacks that fit into the given size, but at least one.
func (p *peer) fittingNacks(octets int) []nack {
	n := 0
	for ; n < len(p.nacks); n++ {
		octets -= nackOverhead + nackNumberSize*len(p.nacks[n].Numbers)
		if octets < 0 && n > 0 {
			break
		}
	}
	return p.nacks[:n]
}

// listPause limits the list of sources to an eighth of the link, so that a long list doesn't delay pictures.
func (p *peer) listPause(octets int) time.Duration {
	const pauseFactor = 8
	bits := (octets + p.room.Overhead) * 8
	seconds := float64(bits*pauseFactor) / float64(max(p.room.Rate, 1))
	return min(time.Duration(seconds*float64(time.Second)), keepaliveEvery)
}

// nextResend returns when a page of either list must be sent next, but no later than deadline. A time that
// has passed becomes a retry shortly after now.
func (p *peer) nextResend(now, deadline time.Time) time.Time {
	for _, l := range []*syncedList{&p.ourStreams, &p.ourSources} {
		if l.acked != l.head && p.confirmed() && l.resendAt.Before(deadline) {
			deadline = l.resendAt
		}
	}
	if p.ourSources.sent != p.ourSources.head && p.nextListAt.Before(deadline) {
		deadline = p.nextListAt
	}
	if !deadline.After(now) {
		deadline = now.Add(retryEvery)
	}
	return deadline
}

// flush sends what there is room for: sound, then repeated datagrams, then each stream in turn. It returns
// false if something still waits.
func (p *peer) flush() bool {
	if p.link == nil {
		return true
	}
	if !p.flushSound() {
		return false
	}
	for len(p.retransmissions) > 0 {
		r := p.retransmissions[0]
		b := r.stream.buffer(r.number).data
		stillInRing := r.stream.finished-r.number <= ringSize/2
		if !r.stream.ended && stillInRing && !p.oversized(b) {
			if !p.link.Send(b, asMedia) {
				return false
			}
			p.repeated++
		}
		p.retransmissions = p.retransmissions[1:]
	}
	for idleStreams := 0; idleStreams < len(p.outbound); {
		o := p.outbound[0]
		if hasQueued := o.sent != o.finished; hasQueued {
			b := o.buffer(o.sent).data
			if p.oversized(b) {
				o.dropBacklog()
				continue
			}
			if !p.link.Send(b, asMedia) {
				return false
			}
			o.sent++
			o.backlog -= len(b) + p.room.Overhead
			o.rate.add(len(b) + p.room.Overhead)
			p.sent++
			idleStreams = 0
		} else {
			idleStreams++
		}
		if len(p.outbound) > 1 { // move this stream to the end of the line
			copy(p.outbound, p.outbound[1:])
			p.outbound[len(p.outbound)-1] = o
		}
	}
	return true
}

// oversized reports whether a datagram was made for a much faster link: it is too long now, and would take
// over a quarter of a second. The link might never have room for it, and all else would wait behind it.
func (p *peer) oversized(b []byte) bool {
	bits := int64(len(b)+p.room.Overhead) * 8
	return len(b) > p.room.Size && bits*4 > p.room.Rate
}

// receive handles a datagram.
func (p *peer) receive(d []byte) {
	if len(d) == 0 {
		return
	}
	if d[0] == kindControl {
		msg, err := decodeControl(d)
		if err != nil {
			p.countUnexpected()
			return
		}
		p.handleControl(msg)
		return
	}
	if d[0] == kindProbe {
		return
	}
	if d[0] == kindSound {
		p.handleSound(d)
		return
	}
	h, err := readHeader(d)
	_, _, isPicture := parsePictureKind(d[0])
	knownKind := isPicture || d[0] == kindRepair
	if err != nil || !knownKind {
		p.countUnexpected()
		return
	}
	p.mu.Lock()
	index := slices.IndexFunc(p.inbound, func(i *inbound) bool { return i.stream == h.stream })
	if index < 0 {
		p.unexpected++
		p.mu.Unlock()
		return
	}
	i := p.inbound[index]
	p.mu.Unlock()
	i.receive(h, d)
}

func (p *peer) countUnexpected() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.unexpected++
}

func (p *peer) handleControl(msg controlMessage) {
	p.controlMu.Lock()
	defer p.controlMu.Unlock()
	sources, streams, restarted := p.applyControl(msg)
	if restarted {
		p.endStreamsLocked()
		p.exchange.handleRestart(p)
	}
	for _, i := range streams {
		p.handleStreamState(i)
	}
	if len(sources) > 0 {
		p.exchange.handleOffers(p, sources)
	}
	p.exchange.wake()
}

// applyControl applies a control message and returns the changed entries. restarted says that the neighbour
// has forgotten everything.
func (p *peer) applyControl(msg controlMessage) (sources, streams []item, restarted bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.exchange.cfg.Now()
	p.asksForAnswers = msg.Greets != nil
	p.owesAck = p.owesAck || (p.asksForAnswers && *msg.Greets)
	if msg.Life != p.theirLife {
		restarted = p.theirLife != 0
		if restarted {
			p.ourSources.resendAll()
			p.ourStreams.resendAll()
		}
		p.theirLife, p.owesAck = msg.Life, true
		p.theirSources.restart()
		p.theirStreams.restart()
	}
	if msg.PeerLife == p.exchange.cfg.Life {
		if !p.confirmed() {
			p.controlSentAt = time.Time{} // makes a control message due at once
		}
		p.confirmedLife = msg.PeerLife
		p.ourSources.acknowledge(msg.SourcesAck, now, p.roundTrip())
		p.ourStreams.acknowledge(msg.StreamsAck, now, p.roundTrip())
		for _, a := range msg.Nacks {
			p.handleNack(a)
		}
	} else {
		p.owesAck = true // the neighbour doesn't know our life yet
	}
	if msg.Sources != nil {
		sources, p.owesAck = p.theirSources.apply(msg.Sources), true
	}
	if msg.Streams != nil {
		streams, p.owesAck = p.theirStreams.apply(msg.Streams), true
	}
	return sources, streams, restarted
}

// handleNack queues the requested datagrams that are still kept.
func (p *peer) handleNack(request nack) {
	index := slices.IndexFunc(p.outbound, func(o *outbound) bool { return o.stream == request.Stream })
	if index < 0 || len(request.Numbers) > maxNackNumbers {
		return
	}
	o := p.outbound[index]
	for _, number := range request.Numbers {
		behind := uint16(o.sent) - number
		wasSent := behind > 0 && uint32(behind) <= o.sent
		stillInRing := behind <= ringSize/2
		if wasSent && stillInRing && len(p.retransmissions) < maxRetransmissions {
			p.retransmissions = append(p.retransmissions, retransmission{o, o.sent - uint32(behind)})
		}
	}
}

// handleStreamState handles a neighbour's entry about one source. p.controlMu is held.
func (p *peer) handleStreamState(i item) {
	var state streamState
	if len(i.Body) > 0 && command.UnmarshalLoose(i.Body, &state) != nil {
		p.countUnexpected()
		return
	}
	if state.Report != nil {
		p.exchange.handleReport(p, i.Key, *state.Report)
		return
	}
	p.handleRequest(i.Key, state.Request.bounded())
}

// handleRequest starts or changes the stream of a source to the neighbour. A nil request ends it.
// p.controlMu is held.
func (p *peer) handleRequest(id fusion.ID, request *streamRequest) {
	p.mu.Lock()
	index := slices.IndexFunc(p.outbound, func(o *outbound) bool { return o.sourceID == id })
	var o *outbound
	if index >= 0 {
		o = p.outbound[index]
	}
	if o != nil && (request == nil || request.Stream != o.stream) { // cancelled, or replaced by a new stream
		o.ended = true
		p.outbound = slices.Delete(p.outbound, index, index+1)
		p.ourStreams.set(id, nil)
		p.mu.Unlock()
		o.closeViews()
		p.mu.Lock()
		o = nil
	}
	if request == nil || (o == nil && len(p.outbound) >= maxStreams) {
		p.mu.Unlock()
		return
	}
	if o != nil {
		was := o.request
		o.request = *request
		p.mu.Unlock()
		o.applyRequest(&was, request)
		if request.Steering.Count != was.Steering.Count { // a new command for the camera
			p.steer(id, request.Steering)
		}
		return
	}
	o = &outbound{peer: p, sourceID: id, stream: request.Stream, request: *request,
		perLayer: request.PerLayer && p.neighbour.Site == ownSite, spanBegun: p.exchange.cfg.Now(),
		minBacklog: unmeasuredBacklog}
	// A stream that ended with its link continues its datagram numbers. Nothing is queued yet.
	o.finished = p.lastNumbers[request.Stream] + 1
	o.sent, o.blockStart, o.keyEnd = o.finished, o.finished, o.finished
	o.fresh = true // the receiver must not wait for earlier datagrams
	offered := p.ourSources.entries[id].body != nil
	p.outbound = append(p.outbound, o)
	o.limit = p.fairShare(len(p.outbound), o)
	limit := o.limit
	p.mu.Unlock()
	if !offered {
		p.sendReport(o, &streamReport{Stream: o.stream, Step: uint8(video.Nothing), Ended: "source_unknown"})
		return
	}
	if err := o.watch(limit, request); err != nil {
		o.refuse(err)
	}
}

// refuse tells the neighbour that no pictures will come, and why.
func (o *outbound) refuse(err error) {
	o.peer.sendReport(o, &streamReport{Stream: o.stream, Step: uint8(video.Nothing), Ended: fusion.ReasonOf(err)})
}

// endStreams ends all streams to the neighbour.
func (p *peer) endStreams() {
	p.controlMu.Lock()
	defer p.controlMu.Unlock()
	p.endStreamsLocked()
}

// endStreamsLocked is endStreams with p.controlMu held.
func (p *peer) endStreamsLocked() {
	p.mu.Lock()
	streams := p.outbound
	p.outbound, p.retransmissions = nil, nil
	clear(p.lastNumbers)
	for _, o := range streams {
		o.ended = true
		p.lastNumbers[o.stream] = o.finished
	}
	p.mu.Unlock()
	for _, o := range streams {
		o.closeViews()
	}
}

// reachable reports whether there is a link.
func (p *peer) reachable() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.link != nil
}

// withLock calls f with p.mu held.
func (p *peer) withLock(f func(*peer)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f(p)
}

// open starts an incoming stream.
func (p *peer) open(src *remoteSource) *inbound {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastStream++
	for slices.ContainsFunc(p.inbound, func(i *inbound) bool { return i.stream == p.lastStream }) {
		p.lastStream++
	}
	i := &inbound{peer: p, source: src, stream: p.lastStream}
	p.inbound = append(p.inbound, i)
	return i
}

// close ends an incoming stream. cancelRequest is false if a new request to this neighbour replaces it.
func (p *peer) close(i *inbound, cancelRequest bool) {
	i.closed.Store(true)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inbound = slices.DeleteFunc(p.inbound, func(o *inbound) bool { return o == i })
	if cancelRequest {
		p.ourStreams.set(i.source.id, nil)
		p.exchange.wake()
	}
}

// setOffers sets which sources the neighbour may watch.
func (p *peer) setOffers(entries map[fusion.ID][]byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, entry := range p.ourSources.entries {
		if entry.body != nil && entries[id] == nil {
			p.ourSources.set(id, nil)
		}
	}
	for id, body := range entries {
		p.ourSources.set(id, body)
	}
	p.exchange.wake()
}

// endRevokedStreams ends the streams of sources that the neighbour may no longer watch. An honest neighbour
// would end them itself when it hears of the change.
func (p *peer) endRevokedStreams() {
	p.controlMu.Lock()
	defer p.controlMu.Unlock()
	var revoked []fusion.ID
	p.mu.Lock()
	for _, o := range p.outbound {
		running := o.views[0] != nil
		if running && p.ourSources.entries[o.sourceID].body == nil {
			revoked = append(revoked, o.sourceID)
		}
	}
	p.mu.Unlock()
	for _, id := range revoked {
		p.handleRequest(id, nil)
	}
}

func (p *peer) status() Status {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := Status{
		Neighbour: p.neighbour, Up: p.link != nil, Offered: len(p.ourSources.entries),
		Known: len(p.theirSources.entries), Goes: len(p.outbound), Comes: len(p.inbound), Sent: p.sent,
		Again: p.repeated, Mended: p.repaired, Missed: p.missed, Strange: p.unexpected,
		Unsaid: p.ourSources.tooLong + p.ourStreams.tooLong, RoomRate: p.room.Rate,
	}
	for _, o := range p.outbound {
		s.Backlog = max(s.Backlog, o.backlogTime())
	}
	return s
}
