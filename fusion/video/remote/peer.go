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
	longDelay          = 40 * time.Millisecond
	maxStreams         = 256                  // of one neighbour, in each direction
	keepaliveEvery     = 10 * time.Second     // something is sent at least this often
	greetingEvery      = time.Second          // the same until the neighbour has answered
	maxRetransmissions = 1024                 // datagrams that may wait to be repeated
	retryEvery         = 4 * time.Millisecond // between two attempts while something waits for room
	probeEvery         = 250 * time.Millisecond
)

// peer is one neighbour.
type peer struct {
	exchange  *Exchange
	neighbour Neighbour

	controlMu sync.Mutex // held while the neighbour's messages are processed, so that they take effect in order

	mu            sync.Mutex
	link          Way // nil: there is no link
	room          bearer.Live
	delay         time.Duration
	longDelay     bool
	theirLife     uint32 // the neighbour's Config.Life; 0: nothing received yet
	confirmedLife uint32 // our Config.Life, once the neighbour has confirmed it
	controlSentAt time.Time
	owesAck       bool // we owe an answer
	nextListAt    time.Time
	ourSources    syncedList
	ourStreams    syncedList
	theirSources  replica
	theirStreams  replica

	outbound        []*outbound // in the order of their turns
	inbound         []*inbound
	lastStream      uint16            // the last stream number that we requested
	lastNumbers     map[uint16]uint32 // last datagram numbers of streams that ended with their link
	retransmissions []retransmission
	nacks           []nack // datagrams to request again
	allocatedAt     time.Time

	sound       [soundQueueSize][]byte // waiting packets of sound, as a ring
	soundQueued uint32                 // number of these packets so far
	soundDone   uint32                 // how many of them are no longer waiting
	probe       []byte
	probedAt    time.Time

	sent, repeated, skipped, missed, repaired, unexpected uint64
}

// retransmission is a datagram that was requested again.
type retransmission struct {
	stream *outbound
	number uint32
}

func newPeer(x *Exchange, who Neighbour) *peer {
	limit := maxEntryToNode
	if who.Site != 0 {
		limit = maxEntryToSite
	}
	return &peer{exchange: x, neighbour: who, ourSources: newSyncedList(limit), ourStreams: newSyncedList(limit),
		theirSources: newReplica(video.MaxSources), theirStreams: newReplica(2 * maxStreams),
		lastNumbers: make(map[uint16]uint32)}
}

func (n Neighbour) compare(o Neighbour) int {
	return cmp.Or(cmp.Compare(n.Site, o.Site), cmp.Compare(n.Node, o.Node))
}

// up sets the link. Streams that the neighbour wanted before continue, since it may not have noticed the
// interruption.
func (p *peer) up(w Way) {
	p.controlMu.Lock()
	defer p.controlMu.Unlock()
	p.mu.Lock()
	p.link, p.controlSentAt, p.confirmedLife = w, time.Time{}, 0
	p.refreshLink()
	wanted := make([]item, 0, len(p.theirStreams.entries))
	for key, f := range p.theirStreams.entries {
		if !slices.ContainsFunc(p.outbound, func(o *outbound) bool { return o.id == key }) {
			wanted = append(wanted, item{key, f.body})
		}
	}
	p.mu.Unlock()
	for _, i := range wanted {
		var f streamState
		if command.UnmarshalLoose(i.Body, &f) == nil && f.Request != nil {
			p.handleRequest(i.Key, f.Request.bounded())
		}
	}
}

// down reports whether the neighbour can no longer be reached. Then all streams to it end, so that their
// sources can stop.
func (p *peer) down(w Way) bool {
	p.mu.Lock()
	if p.link != w {
		p.mu.Unlock()
		return false
	}
	p.link, p.room = nil, bearer.Live{}
	p.mu.Unlock()
	p.endStreams()
	return true
}

// refreshLink updates the state of the link. p.mu is held, as in all methods below that don't lock it
// themselves.
func (p *peer) refreshLink() {
	if p.link != nil {
		p.room, p.delay = p.link.Room(), p.link.Delay()
		p.longDelay = p.delay >= longDelay
	}
}

// roundTrip returns how long an answer takes.
func (p *peer) roundTrip() time.Duration { return 2*p.delay + 60*time.Millisecond }

// sendReport reports to the neighbour how a source is being sent.
func (p *peer) sendReport(o *outbound, s *streamReport) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.Contains(p.outbound, o) {
		p.ourStreams.set(o.id, encodeEntry(streamState{Report: s}))
		p.exchange.wake()
	}
}

// sendRequest tells the neighbour which pictures we want.
func (p *peer) sendRequest(id fusion.ID, w *streamRequest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if w == nil {
		p.ourStreams.set(id, nil)
	} else {
		p.ourStreams.set(id, encodeEntry(streamState{Request: w}))
	}
	p.exchange.wake()
}

// tick does what is due and returns when to call it again.
func (p *peer) tick(now time.Time) time.Time {
	at := now.Add(idleEvery)
	p.mu.Lock()
	ins := slices.Clone(p.inbound)
	p.mu.Unlock()
	for _, i := range ins {
		if next := i.tick(now); next.Before(at) {
			at = next
		}
	}
	p.mu.Lock()
	p.refreshLink()
	if p.link == nil {
		p.mu.Unlock()
		return at
	}
	for _, o := range p.outbound {
		o.tick(now)
	}
	if next := p.sendControl(now); next.Before(at) {
		at = next
	}
	gone := p.flush()
	if gone {
		p.sendProbe(now)
	}
	if !gone || len(p.outbound) > 0 && p.longDelay {
		at = now.Add(retryEvery)
	}
	share := now.Sub(p.allocatedAt) >= allocateEvery && len(p.outbound) > 0
	if share {
		p.allocatedAt = now
	}
	p.mu.Unlock()
	if share {
		p.allocate(now)
	}
	return at
}

// sendProbe sends a datagram without content if a viewer gets less than it wants and nothing waits. Some
// bearers lower their rate in the rain and need traffic to notice that they can raise it again.
func (p *peer) sendProbe(now time.Time) {
	wantsMore := func(o *outbound) bool { return !o.satisfied }
	if !p.longDelay || now.Sub(p.probedAt) < probeEvery || !slices.ContainsFunc(p.outbound, wantsMore) {
		return
	}
	if p.probedAt = now; p.probe == nil {
		p.probe = []byte{kindProbe}
	}
	if n := p.room.Size; n > len(p.probe) {
		p.probe = append(p.probe, make([]byte, n-len(p.probe))...)
	}
	p.link.Send(p.probe[:max(p.room.Size, 1)], false) // if there is no room, nothing is lost
}

// sendControl sends the control messages that are due, and returns when to check again.
func (p *peer) sendControl(now time.Time) time.Time {
	for {
		msg := controlMessage{Life: p.exchange.cfg.Life, PeerLife: p.theirLife, SourcesAck: p.theirSources.received,
			StreamsAck: p.theirStreams.received}
		size := p.room.Size - 64
		if p.confirmedLife != 0 {
			msg.Streams = p.ourStreams.next(now, size, p.roundTrip())
		}
		if msg.Streams == nil { // one thing at a time, so that it fits
			msg.Nacks = p.fittingNacks(size)
		}
		if p.confirmedLife != 0 && msg.Streams == nil && len(msg.Nacks) == 0 && !p.nextListAt.After(now) {
			if msg.Sources = p.ourSources.next(now, size, p.roundTrip()+p.listPause(size)); msg.Sources != nil {
				p.nextListAt = now.Add(p.listPause(size))
			}
		}
		quiet := keepaliveEvery
		if p.confirmedLife == 0 {
			quiet = max(greetingEvery, p.roundTrip())
		}
		if msg.Streams == nil && msg.Sources == nil && len(msg.Nacks) == 0 && !p.owesAck &&
			now.Sub(p.controlSentAt) < quiet {
			return p.due(now, p.controlSentAt.Add(quiet))
		}
		b, err := msg.encode()
		if err != nil {
			p.exchange.cfg.Log.Error("words for a neighbour cannot be written", "error", err)
			return now.Add(idleEvery)
		}
		if !p.link.Send(b, msg.Sources == nil) {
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

// fittingNacks returns the requests for lost datagrams that fit into so many octets, but at least one.
func (p *peer) fittingNacks(octets int) []nack {
	n := 0
	for ; n < len(p.nacks); n++ {
		if octets -= nackOverhead + 3*len(p.nacks[n].Numbers); octets < 0 && n > 0 {
			break
		}
	}
	return p.nacks[:n]
}

// listPause limits the list of sources to an eighth of the link, so that a long list doesn't delay pictures.
func (p *peer) listPause(octets int) time.Duration {
	return min(time.Duration(float64((octets+p.room.Overhead)*8*8)/float64(max(p.room.Rate, 1))*float64(time.Second)),
		keepaliveEvery)
}

// due returns when something must be sent again.
func (p *peer) due(now, at time.Time) time.Time {
	for _, l := range []*syncedList{&p.ourStreams, &p.ourSources} {
		if l.acked != l.head && p.confirmedLife != 0 && l.due.Before(at) {
			at = l.due
		}
	}
	if p.ourSources.sent != p.ourSources.head && p.nextListAt.Before(at) {
		at = p.nextListAt
	}
	if !at.After(now) {
		at = now.Add(retryEvery)
	}
	return at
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
		if b := r.stream.buffer(r.number).data; !r.stream.ended && r.stream.finished-r.number <= ringSize/2 &&
			!p.outgrown(b) {
			if !p.link.Send(b, false) {
				return false
			}
			p.repeated++
		}
		p.retransmissions = p.retransmissions[1:]
	}
	for quiet := 0; quiet < len(p.outbound); {
		o := p.outbound[0]
		if o.sent != o.finished {
			b := o.buffer(o.sent).data
			if p.outgrown(b) {
				o.dropBacklog()
				continue
			}
			if !p.link.Send(b, false) {
				return false
			}
			o.sent++
			o.backlog -= len(b) + p.room.Overhead
			o.rate.add(len(b) + p.room.Overhead)
			p.sent++
			quiet = 0
		} else {
			quiet++
		}
		if len(p.outbound) > 1 {
			copy(p.outbound, p.outbound[1:])
			p.outbound[len(p.outbound)-1] = o
		}
	}
	return true
}

// outgrown reports whether a datagram was made for a much faster link. The present link might never have room
// for it, and everything else would wait behind it.
func (p *peer) outgrown(b []byte) bool {
	return len(b) > p.room.Size && int64(len(b)+p.room.Overhead)*8*4 > p.room.Rate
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
	if _, _, is := parsePictureKind(d[0]); err != nil || !is && d[0] != kindRepair {
		p.countUnexpected()
		return
	}
	p.mu.Lock()
	at := slices.IndexFunc(p.inbound, func(i *inbound) bool { return i.stream == h.stream })
	if at < 0 {
		p.unexpected++
		p.mu.Unlock()
		return
	}
	i := p.inbound[at]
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
	list, flows, restarted := p.applyControl(msg)
	if restarted {
		p.endStreamsLocked()
		p.exchange.restarted(p)
	}
	for _, i := range flows {
		p.handleStreamState(i)
	}
	if len(list) > 0 {
		p.exchange.handleOffers(p, list)
	}
	p.exchange.wake()
}

// applyControl applies a control message and returns the changed entries. restarted says that the neighbour
// has forgotten everything.
func (p *peer) applyControl(msg controlMessage) (list, flows []item, restarted bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.exchange.cfg.Now()
	if msg.Life != p.theirLife {
		if restarted = p.theirLife != 0; restarted {
			p.ourSources.resendAll()
			p.ourStreams.resendAll()
		}
		p.theirLife, p.owesAck = msg.Life, true
		p.theirSources.restart()
		p.theirStreams.restart()
	}
	if msg.PeerLife == p.exchange.cfg.Life {
		if p.confirmedLife == 0 {
			p.controlSentAt = time.Time{}
		}
		p.confirmedLife = msg.PeerLife
		p.ourSources.acknowledge(msg.SourcesAck, now, p.roundTrip())
		p.ourStreams.acknowledge(msg.StreamsAck, now, p.roundTrip())
		for _, a := range msg.Nacks {
			p.handleNack(a)
		}
	} else {
		p.owesAck = true
	}
	if msg.Sources != nil {
		list, p.owesAck = p.theirSources.apply(msg.Sources), true
	}
	if msg.Streams != nil {
		flows, p.owesAck = p.theirStreams.apply(msg.Streams), true
	}
	return list, flows, restarted
}

// handleNack queues the requested datagrams that are still kept.
func (p *peer) handleNack(a nack) {
	at := slices.IndexFunc(p.outbound, func(o *outbound) bool { return o.stream == a.Stream })
	if at < 0 || len(a.Numbers) > maxNackNumbers {
		return
	}
	o := p.outbound[at]
	for _, number := range a.Numbers {
		behind := uint16(o.sent) - number
		if n := o.sent - uint32(behind); behind > 0 && behind <= ringSize/2 &&
			len(p.retransmissions) < maxRetransmissions && uint32(behind) <= o.sent {
			p.retransmissions = append(p.retransmissions, retransmission{o, n})
		}
	}
}

// handleStreamState handles a neighbour's entry about one source. p.controlMu is held.
func (p *peer) handleStreamState(i item) {
	var f streamState
	if len(i.Body) > 0 && command.UnmarshalLoose(i.Body, &f) != nil {
		p.countUnexpected()
		return
	}
	if f.Report != nil {
		p.exchange.handleReport(p, i.Key, *f.Report)
		return
	}
	p.handleRequest(i.Key, f.Request.bounded())
}

// handleRequest starts, changes or ends the stream of a source to the neighbour. p.controlMu is held.
func (p *peer) handleRequest(id fusion.ID, w *streamRequest) {
	p.mu.Lock()
	at := slices.IndexFunc(p.outbound, func(o *outbound) bool { return o.id == id })
	var o *outbound
	if at >= 0 {
		o = p.outbound[at]
	}
	if o != nil && (w == nil || w.Stream != o.stream) {
		o.ended = true
		p.outbound = slices.Delete(p.outbound, at, at+1)
		p.ourStreams.set(id, nil)
		p.mu.Unlock()
		o.closeViews()
		p.mu.Lock()
		o = nil
	}
	if w == nil || o == nil && len(p.outbound) >= maxStreams {
		p.mu.Unlock()
		return
	}
	if o != nil {
		was := o.request
		o.request = *w
		p.mu.Unlock()
		o.changed(&was, w)
		if w.Steering.Count != was.Steering.Count {
			p.steer(id, w.Steering)
		}
		return
	}
	o = &outbound{peer: p, id: id, stream: w.Stream, request: *w, perLayer: w.PerLayer && p.neighbour.Site == 0,
		spanBegun: p.exchange.cfg.Now(), lowest: time.Hour}
	o.finished = p.lastNumbers[w.Stream] + 1
	o.sent, o.block, o.keyEnd, o.fresh = o.finished, o.finished, o.finished, true
	offered := p.ourSources.entries[id].body != nil
	p.outbound = append(p.outbound, o)
	o.limit = p.fairShare(len(p.outbound), o)
	limit := o.limit
	p.mu.Unlock()
	if !offered {
		p.sendReport(o, &streamReport{Stream: o.stream, Step: uint8(video.Nothing), Ended: "source_unknown"})
		return
	}
	if err := o.watch(limit, w); err != nil {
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
	outs := p.outbound
	p.outbound, p.retransmissions = nil, nil
	clear(p.lastNumbers)
	for _, o := range outs {
		o.ended = true
		p.lastNumbers[o.stream] = o.finished
	}
	p.mu.Unlock()
	for _, o := range outs {
		o.closeViews()
	}
}

// reachable reports whether there is a link.
func (p *peer) reachable() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.link != nil
}

// withLock changes a counter, or something else, with p.mu held.
func (p *peer) withLock(f func(*peer)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f(p)
}

// open starts an incoming stream.
func (p *peer) open(b *remoteSource) *inbound {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastStream++
	for slices.ContainsFunc(p.inbound, func(i *inbound) bool { return i.stream == p.lastStream }) {
		p.lastStream++
	}
	i := &inbound{peer: p, source: b, stream: p.lastStream}
	p.inbound = append(p.inbound, i)
	return i
}

// close ends an incoming stream. nothing says that no other one replaces it.
func (p *peer) close(i *inbound, nothing bool) {
	i.closed.Store(true)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inbound = slices.DeleteFunc(p.inbound, func(o *inbound) bool { return o == i })
	if nothing {
		p.ourStreams.set(i.source.id, nil)
		p.exchange.wake()
	}
}

// setOffers sets which sources the neighbour may watch.
func (p *peer) setOffers(entries map[fusion.ID][]byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, w := range p.ourSources.entries {
		if w.body != nil && entries[id] == nil {
			p.ourSources.set(id, nil)
		}
	}
	for id, body := range entries {
		p.ourSources.set(id, body)
	}
	p.exchange.wake()
}

// withdraw ends the streams of sources that the neighbour may no longer watch. An honest neighbour would end
// them itself when it hears of the change.
func (p *peer) withdraw() {
	p.controlMu.Lock()
	defer p.controlMu.Unlock()
	var over []fusion.ID
	p.mu.Lock()
	for _, o := range p.outbound {
		if o.views[0] != nil && p.ourSources.entries[o.id].body == nil {
			over = append(over, o.id)
		}
	}
	p.mu.Unlock()
	for _, id := range over {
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
