package vsat

import (
	"crypto/subtle"
	"encoding/binary"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
)

// A packet holds chunks of three sorts: control (such as acknowledgements and pings), live data that is never
// sent again, and pieces of reliable streams. There is one stream for each precedence, here called a level.
// A link is stalled while no acknowledgements come back.

// parameters are an end's parameters, sent in the handshake.
type parameters struct {
	window uint64               // octets of each level that it accepts before they are read
	rate   int64                // bit/s that it can receive; 0 if it doesn't say
	packet int                  // largest UDP payload that it accepts
	reset  [resetTokenSize]byte // the token by which it ends the session after a restart
}

// sessionConfig holds the results of the handshake.
type sessionConfig struct {
	local, remote uint32 // the session's numbers; each end chose the one by which it receives
	peer          pki.NodeName
	outgoing      bool
	to            netip.AddrPort
	tx, rx        *direction // the keys for sending and receiving
	packet        int        // octets of UDP payload
	rate          int64      // bit/s
	ours, theirs  parameters
	silence       time.Duration  // the session ends after this time without a packet
	newToken      func() [8]byte // random
	wake          func()         // wakes the transmitter
}

// session is an association with another node. It has no goroutine and no clock: the bearer passes it
// received packets, and the transmitter asks it what to send.
type session struct {
	sessionConfig
	overhead int // octets of IP and UDP headers

	writable, readable, liveReadable chan struct{} // wake senders and readers
	done, confirmed                  chan struct{} // closed at the end, and at the first authentic packet

	mu                sync.Mutex
	sentPackets       sentPackets
	arrivals          arrivals
	out               [levels]outStream // a reliable stream for each precedence, the most urgent first
	in                [levels]inStream
	sentLimits        [levels]uint64 // how far the other end was told that it may send
	live              live
	pictures          [][]byte // waiting to be sent
	rate              rate
	nextSendAt        time.Time // when the next packet may be sent
	drainUntil        time.Time // until then only live data is sent
	heardAt           time.Time
	sentAt            time.Time
	liveAt            time.Time // when live data was last to be sent
	rateTestAt        time.Time // when the link's rate was last tested, see testsRate
	rateTests         int       // number of these tests
	resumedAt         time.Time // when something came back after an interruption
	testWithLive      bool      // the next live datagram asks for an acknowledgement
	ping              bool      // the next packet asks for an acknowledgement
	shortProbe        bool      // it has at most minPacket, since long packets may be what gets lost
	challengeResponse []byte
	migration         migration
	reason            string // why the session ended
	closesLeft        int    // how often the other end still has to be told of the end
	isEnded           bool
	stats             Stats
	plain             []byte   // buffer of build
	lostNow           []*piece // buffer of requeueLost
}

// migration is an address to which the other end may have moved.
type migration struct {
	to           netip.AddrPort
	token        [8]byte
	challengeDue bool
	challengedAt time.Time
}

const (
	// pacingCredit is how late the transmitter may be without losing rate. It then sends several packets at
	// once, which wait that long in the modem.
	pacingCredit = 40 * time.Millisecond
	// maxPacketTime is the longest transmission time of a packet, because urgent packets have to wait for it.
	maxPacketTime    = 50 * time.Millisecond
	closeRepeats     = 2 // close packets that tell the other end that a session has ended
	noClosePackets   = 0
	windowPingEvery  = time.Second // between two pings of an end that may not send because its window is full
	rateTestEvery    = 150 * time.Millisecond
	rateTestFor      = time.Second     // rate tests continue this long after the last live data
	searchFor        = 2 * time.Second // a search (see isSearching) continues this long after an interruption
	maxOpenRateTests = 16              // unanswered tests
	ipv4Overhead     = 28              // octets of IP and UDP headers
	ipv6Overhead     = 48
)

func newSession(c sessionConfig, now time.Time) *session {
	s := &session{
		sessionConfig: c, overhead: ipv4Overhead, sentPackets: newSentPackets(now), arrivals: newArrivals(now, c.rate),
		rate: newRate(c.rate, now), heardAt: now, sentAt: now, nextSendAt: now, ping: true,
		writable: make(chan struct{}, 1), readable: make(chan struct{}, 1), liveReadable: make(chan struct{}, 1),
		done: make(chan struct{}), confirmed: make(chan struct{}),
	}
	if !c.to.Addr().Unmap().Is4() {
		s.overhead = ipv6Overhead
	}
	for i := range levels {
		s.out[i].limit, s.in[i].window, s.sentLimits[i] = c.theirs.window, c.ours.window, c.ours.window
	}
	return s
}

func signal(c chan struct{}) { jobs.Poke(c) }

// isDue reports whether a timer is set and has run out.
func isDue(at, now time.Time) bool { return !at.IsZero() && !at.After(now) }

// end ends the session and schedules that many close packets for the other end. The caller holds mu.
func (s *session) end(reason string, closePackets int) {
	if s.isEnded {
		return
	}
	s.isEnded, s.reason, s.closesLeft = true, reason, closePackets
	close(s.done)
	s.wake()
}

// handleReset handles a reset: the other end was restarted and doesn't know this session (RFC 9000 §10.3).
func (s *session) handleReset(token []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if subtle.ConstantTimeCompare(token, s.theirs.reset[:]) == 1 {
		s.end("the other end was restarted", noClosePackets)
	} else {
		s.stats.Forged++
	}
}

// receive handles a datagram for this session, and overwrites it.
func (s *session) receive(now time.Time, packet []byte, from netip.AddrPort) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(packet) < headerSize+tagSize {
		s.stats.Forged++
		return
	}
	// The header has only the low 24 bits of the packet's number.
	low := uint64(packet[afterSessionNumber])<<16 | uint64(binary.BigEndian.Uint16(packet[afterSessionNumber+1:]))
	number := expand(low, s.arrivals.expected())
	if s.arrivals.has(number) {
		s.stats.Replayed++
		return
	}
	size := len(packet) + s.overhead
	plain, err := s.rx.open(packet[:headerSize], packet[headerSize:], number)
	if err != nil {
		s.stats.Forged++
		return
	}
	newest := number >= s.arrivals.expected()
	s.arrivals.add(now, number, size)
	s.heardAt = now
	s.stats.Received++
	s.stats.ReceivedOctets += uint64(size)
	if s.isEnded {
		return
	}
	select {
	case <-s.confirmed:
	default:
		close(s.confirmed)
	}
	if newest && from != s.to && !s.outgoing {
		s.challenge(now, from)
	}
	if err := s.handleChunks(now, plain, from); err != nil {
		s.end(err.Error(), closeRepeats)
	}
	s.wake()
}

// challenge schedules a random token for a new address from which the other end seems to send. The session
// moves there only when the token comes back.
func (s *session) challenge(now time.Time, from netip.AddrPort) {
	if s.migration.to != from || now.Sub(s.migration.challengedAt) > time.Second {
		s.migration = migration{to: from, token: s.newToken(), challengeDue: true, challengedAt: now}
	}
}

// handleChunks handles the chunks of a packet.
func (s *session) handleChunks(now time.Time, plain []byte, from netip.AddrPort) error {
	r := reader{rest: plain}
	var c chunk
	ackSoon, ackLater := false, false
	for r.next(&c) {
		switch c.kind {
		case chunkPing:
			ackSoon = true
		case chunkAck:
			if err := s.handleAck(now, &c.ack); err != nil {
				return err
			}
		case chunkClose:
			s.end(bearer.OtherEnd+printable(c.data), noClosePackets)
			return nil
		case chunkChallenge:
			s.challengeResponse, ackSoon = append([]byte(nil), c.data...), true
		case chunkResponse:
			if s.migration.to == from && s.migration.to.IsValid() && string(c.data) == string(s.migration.token[:]) {
				s.to, s.migration = from, migration{}
				s.stats.Moved++
			}
		case chunkData:
			ackSoon = true
			n, err := s.in[c.level].add(c.offset, c.data)
			if err != nil {
				return err
			}
			if n > 0 {
				signal(s.readable)
			}
		case chunkLive, chunkRepair:
			ackLater = true
			s.live.handleChunk(&c)
			signal(s.liveReadable)
		case chunkPictures:
			ackSoon = true // there are many, and they show the state of the link
			s.live.putUnprotected(c.data)
			signal(s.liveReadable)
		}
	}
	if r.bad {
		return errMalformed
	}
	if ackSoon || ackLater {
		s.arrivals.scheduleAck(now, ackSoon)
	}
	return nil
}

// printable replaces control characters in a text from outside, so that it can be logged.
func printable(b []byte) string {
	out := make([]byte, 0, len(b))
	for _, c := range b {
		if c < 0x20 || c == 0x7f {
			c = '?'
		}
		out = append(out, c)
	}
	return string(out)
}

// handleAck handles an acknowledgement.
func (s *session) handleAck(now time.Time, a *ack) error {
	wasStalled := s.sentPackets.stalled(now)
	newestAcked, known, err := s.sentPackets.ack(now, a)
	if err != nil {
		return err
	}
	if wasStalled && !s.sentPackets.stalled(now) {
		s.rate.resume(now)
		s.resumedAt = now
	}
	if known {
		if drainTime := s.rate.sample(now, newestAcked, a, s.sentPackets.srtt); drainTime > 0 {
			s.drainUntil = now.Add(drainTime)
		}
	}
	for i, limit := range a.limits {
		s.out[i].limit = max(s.out[i].limit, limit)
	}
	s.requeueLost(now)
	return nil
}

// requeueLost queues the pieces of lost packets again.
func (s *session) requeueLost(now time.Time) {
	s.lostNow = s.sentPackets.detectLosses(now, s.lostNow[:0])
	for _, p := range s.lostNow {
		s.out[p.level].requeue(p)
		s.stats.Again++
	}
}

// pending counts the octets that were never sent.
func (s *session) pending() (n int) {
	for i := range s.out {
		n += len(s.out[i].pending)
	}
	return n
}

// packetLength returns the present length of packets.
func (s *session) packetLength() int {
	return min(s.maxLength(), max(minPacketLength, int(float64(s.rate.current)/8*maxPacketTime.Seconds())))
}

// minPacketLength is the least length that packetLength returns.
const minPacketLength = 400

// liveGoesAlone reports whether live frames get packets of their own, because other data in the packet would
// delay them.
func (s *session) liveGoesAlone() bool { return airTime(s.packet, s.rate.current) > maxPacketTime/4 }

// The urgency of what a session has to send. Except for urgencyNone, lower is more urgent. The levels of
// precedence start at urgencyLevels.
const (
	urgencyNone = iota
	urgencyControl
	urgencyLive
	urgencyLevels
)

// urgency returns the urgency of the most urgent thing to send, and when it may be sent. With urgencyNone, it
// returns when to ask again.
func (s *session) urgency(now time.Time) (urgency int, at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isEnded {
		if s.closesLeft > 0 {
			return urgencyControl, now
		}
		return urgencyNone, time.Time{}
	}
	s.runTimers(now)
	if s.isEnded {
		return urgencyNone, time.Time{}
	}
	if s.hasControl(now) {
		return urgencyControl, now
	}
	urgency, at = s.next(now)
	// If a timer runs out before the data may go, the transmitter must ask again then.
	if due := s.wakeAt(now); urgency == urgencyNone || (at.After(now) && due.Before(at)) {
		return urgencyNone, due
	}
	return urgency, at
}

// next returns the most urgent waiting data and when it may be sent.
func (s *session) next(now time.Time) (urgency int, at time.Time) {
	if s.live.waiting(now) {
		return urgencyLive, s.nextSendAt
	}
	if s.sentPackets.stalled(now) {
		return urgencyNone, at
	}
	if at := s.picturesAt(now); !at.IsZero() {
		return urgencyLevels + int(fusion.Flash), at
	}
	for i := range s.out {
		if s.out[i].ready() {
			if s.drainUntil.After(s.nextSendAt) {
				return urgencyLevels + i, s.drainUntil
			}
			return urgencyLevels + i, s.nextSendAt
		}
	}
	return urgencyNone, at
}

func (s *session) hasControl(now time.Time) bool {
	return s.ping || s.challengeResponse != nil || s.migration.challengeDue ||
		isDue(s.arrivals.dueAt, now)
}

// wakeAt returns when to ask again even if nothing happens.
func (s *session) wakeAt(now time.Time) time.Time {
	at := s.heardAt.Add(s.silence)
	if s.testsRate(now) {
		at = s.rateTestAt.Add(s.rateTestInterval(now))
	}
	for _, t := range []time.Time{s.arrivals.dueAt, s.sentPackets.timer(), s.live.nextRepairAt(now), s.sentAt.Add(s.keepAlive())} {
		if !t.IsZero() && t.Before(at) {
			at = t
		}
	}
	return at
}

// keepAlive is the time after which something is sent even if there is nothing to say.
func (s *session) keepAlive() time.Duration {
	if s.sentPackets.awaitingAck == 0 && s.pending() > 0 {
		return windowPingEvery // an acknowledgement with a larger window may have been lost
	}
	if s.outgoing {
		return s.silence / 2
	}
	return s.silence * 2 / 3 // later, so that the dialling end's ping and its answer serve both
}

// runTimers does whatever is due.
func (s *session) runTimers(now time.Time) {
	if now.Sub(s.heardAt) >= s.silence {
		s.end("the other end is silent", noClosePackets)
		return
	}
	if s.sentPackets.awaitingAck > 0 && now.Sub(s.sentPackets.progressAt) >= s.silence {
		s.end("nothing is acknowledged", closeRepeats)
		return
	}
	if isDue(s.sentPackets.timer(), now) {
		s.requeueLost(now)
		if isDue(s.sentPackets.timer(), now) { // still due: an acknowledgement is overdue, so ask for one
			if p := s.sentPackets.probe(); p != nil {
				s.out[p.level].requeue(p)
			}
			s.ping, s.shortProbe = true, true
			s.stats.Probes++
		}
	}
	if now.Sub(s.sentAt) >= s.keepAlive() || (s.sentPackets.sizes.trialIsDue(now) && !s.isSearching(now)) {
		s.ping = true
	}
	// Rate tests alternate between a short packet with only a ping, and a ping added to the next live
	// datagram. A search (see isSearching) uses only pings, padded to full length.
	if s.testsRate(now) && now.Sub(s.rateTestAt) >= s.rateTestInterval(now) {
		s.rateTestAt, s.rateTests = now, s.rateTests+1
		s.testWithLive = s.rateTests%2 == 0 && !s.isSearching(now)
		if !s.testWithLive {
			s.ping = true
		}
	}
}

// testsRate reports whether to test the link's rate often: rain has lowered it, and somebody has speech or
// pictures to send. The delays of short and long packets show the link's rate (see leap.go).
func (s *session) testsRate(now time.Time) bool {
	return s.rate.current < s.rate.max && now.Sub(s.liveAt) < rateTestFor &&
		(s.sentPackets.awaitingAck < maxOpenRateTests || s.sentPackets.stalled(now))
}

// isSearching reports whether the tests use packets of full length: while nothing comes back, and shortly
// afterwards. A long packet that arrives soon proves that the link is fast.
func (s *session) isSearching(now time.Time) bool {
	return s.rate.current < s.rate.max && (s.sentPackets.stalled(now) || now.Sub(s.resumedAt) < searchFor)
}

// searchLength is the length of a search's packets. Jitter distorts the timing of a long packet less, so
// they are twice as long as usual while nothing comes back.
func (s *session) searchLength(now time.Time) int {
	if s.sentPackets.stalled(now) {
		return min(s.maxLength(), 2*s.packetLength())
	}
	return s.packetLength()
}

// rateTestInterval is the time between two tests. They use a fiftieth of the rate. A search uses an eighth,
// and up to a quarter while nothing comes back.
func (s *session) rateTestInterval(now time.Time) time.Duration {
	if s.isSearching(now) {
		return max(rateTestEvery, 8*airTime(s.packetLength(), s.rate.current))
	}
	return max(rateTestEvery, 50*airTime(headerSize+tagSize+1+s.overhead, s.rate.current))
}

// build writes the next datagram to buf. It returns nil if there is nothing to send after all.
func (s *session) build(now time.Time, buf []byte) ([]byte, netip.AddrPort) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b, to := s.plain[:0], s.to
	var pieces []*piece
	wantsAck := false
	if s.isEnded {
		if s.closesLeft == 0 {
			return nil, to
		}
		s.closesLeft--
		b = append(append(b, chunkClose), fusion.Shorten(s.reason, maxReason)...)
	} else {
		padTo := s.paddedLength(now)
		b, pieces, wantsAck, to = s.fill(now, b)
		if room := padTo - headerSize - tagSize; len(b) < room {
			// The padding (zeros) goes in front, because the last chunk may run to the end of the packet.
			b = slices.Insert(b, 0, make([]byte, room-len(b))...)
		}
	}
	if len(b) == 0 {
		return nil, to
	}
	s.plain = b
	number := s.sentPackets.next()
	buf = append(binary.BigEndian.AppendUint32(append(buf[:0], markData), s.remote), byte(number>>16), byte(number>>8), byte(number))
	packet, err := s.tx.seal(buf, b, number)
	if err != nil {
		s.end(err.Error(), noClosePackets)
		return nil, to
	}
	size := len(packet) + s.overhead
	s.sentPackets.sent(now, size, wantsAck, pieces)
	// Note how long the packet would take on slower links, to compare that with its real delay later.
	s.sentPackets.list[len(s.sentPackets.list)-1].model = s.rate.model.add(now, size, s.rate.current)
	// Pacing: the next packet waits for this one's transmission time.
	if earliest := now.Add(-pacingCredit); s.nextSendAt.Before(earliest) {
		s.nextSendAt = earliest
	}
	s.nextSendAt = s.nextSendAt.Add(airTime(size, s.rate.current))
	s.sentAt = now
	s.stats.Sent++
	s.stats.SentOctets += uint64(size)
	return packet, to
}

// paddedLength returns the length to which the next packet is padded as a test of the link, or 0.
func (s *session) paddedLength(now time.Time) int {
	switch {
	case !s.ping || s.shortProbe:
		return 0
	case s.isSearching(now):
		return s.searchLength(now)
	}
	return max(s.sentPackets.sizes.trial(now)-s.overhead, 0)
}

// fill adds chunks to a packet, the urgent ones first.
func (s *session) fill(now time.Time, b []byte) (out []byte, pieces []*piece, wantsAck bool, to netip.AddrPort) {
	to = s.to
	room := s.packetLength() - headerSize - tagSize
	if s.shortProbe {
		room, s.shortProbe = min(room, minPacket-headerSize-tagSize), false
	}
	if isDue(s.arrivals.dueAt, now) && s.arrivals.count > 0 {
		b = s.writeAck(now, b)
	}
	if s.challengeResponse != nil {
		b = append(append(b, chunkResponse), s.challengeResponse...)
		s.challengeResponse = nil
	}
	if s.migration.challengeDue {
		s.migration.challengeDue = false
		return append(append(b, chunkChallenge), s.migration.token[:]...), nil, true, s.migration.to
	}
	probing := s.ping
	if s.ping {
		b = append(b, chunkPing)
		wantsAck, s.ping = true, false
	}
	if s.nextSendAt.After(now) {
		return b, nil, wantsAck, to // the rest has to wait for its turn
	}
	before := len(b)
	b = s.live.write(now, b, room, s.rate.current)
	if len(b) == before {
		b = s.writePictures(now, b)
		if len(b) > before {
			return b, nil, wantsAck, to
		}
	}
	hasLive := len(b) > before
	if hasLive && s.testWithLive {
		b = append(b, chunkPing)
		wantsAck, s.testWithLive = true, false
	}
	if hasLive && s.liveGoesAlone() {
		return b, nil, wantsAck, to // stream data would delay the live data
	}
	// On a stalled or draining link only a probe carries stream data.
	if (s.sentPackets.stalled(now) || s.drainUntil.After(now)) && !probing {
		return b, nil, wantsAck, to
	}
	for i := range s.out {
		for room-len(b) >= minPiece && s.out[i].ready() {
			var p *piece
			if b, p = s.writePiece(b, i, room); p == nil {
				break
			}
			pieces, wantsAck = append(pieces, p), true
		}
	}
	if len(pieces) > 0 {
		signal(s.writable)
	}
	return b, pieces, wantsAck, to
}

// minPiece is the least room for which another piece is worth while.
const minPiece = 24

// writePiece appends the next piece of a level's stream, a lost one first. room is the limit for len(b).
func (s *session) writePiece(b []byte, level, room int) ([]byte, *piece) {
	o := &s.out[level]
	offset := o.offset
	if len(o.lost) > 0 {
		offset = o.lost[0].offset
	}
	left := room - len(b) - 1 - uvarintSize(offset) // after the chunk's kind and offset
	p := o.cut(level, left)
	if p == nil {
		return b, nil
	}
	lengthFieldSize := uvarintSize(uint64(len(p.data)))
	if len(p.data)+lengthFieldSize > left { // no room for the length, so the chunk runs to the end of the packet
		b = binary.AppendUvarint(append(b, chunkDataEnd|byte(level)), p.offset)
		return append(b, p.data...), p
	}
	b = binary.AppendUvarint(append(b, chunkData|byte(level)), p.offset)
	return append(binary.AppendUvarint(b, uint64(len(p.data))), p.data...), p
}

func (s *session) writeAck(now time.Time, b []byte) []byte {
	var a ack
	s.arrivals.fillAck(now, &a)
	for i := range s.in {
		// Report the window only of levels that have been used.
		if s.in[i].next > 0 || len(s.in[i].early) > 0 || s.in[i].limit() != s.ours.window {
			a.limitMask |= 1 << i
			a.limits[i] = s.in[i].limit()
			s.sentLimits[i] = a.limits[i]
		}
	}
	before := len(b)
	b = a.append(b)
	s.arrivals.paceAcks(len(b) - before + headerSize + tagSize + s.overhead)
	return b
}
