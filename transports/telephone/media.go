package telephone

import (
	"errors"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// Behind a NAT, a peer's packets don't come from the address in its session description. So media latches:
// the source of the first valid packet becomes the only one accepted, and our packets go there. When the peer
// falls quiet, the latch is loosened, so that another port of the same address can take over.

// media is the RTP leg of one call. It has two sockets, each with a goroutine that sleeps in the kernel until
// a packet comes. Sending happens in the caller's goroutine, and no timer runs.
type media struct {
	counters *Counters
	now      func() time.Time
	ports    *ports
	rtp      *net.UDPConn
	rtcp     *net.UDPConn
	port     uint16
	bitrate  int // for speech that is coded as Opus here
	// Where signalling comes from; media may come from there too if the description names a private address.
	signalAddr netip.Addr
	sink       receiver
	pictures   pictureReceiver // takes the place of sink if this is the call's video

	splicer voice.Splicer // keeps the numbering continuous; only for the goroutine that reads RTP

	epoch        time.Time
	lastReceived atomic.Int64 // time of the last RTP or RTCP, in ns since epoch
	lastSent     atomic.Int64 // time of the last RTP sent, in ns since epoch
	unreadable   atomic.Bool  // sound has come that can't be decoded; a standing call resets it

	mu         sync.Mutex // guards everything below, and keeps the socket open while it sends
	closed     bool
	negotiated bool // agreed is set
	agreed     session
	sender     sender
	// Where packets go: the latched source, or before that the described address.
	peer            netip.AddrPort
	peerSentAt      int64 // time of the last RTP from peer, in ns since epoch
	latched         bool
	kernelFilters   bool   // the kernel drops packets from other sources
	loose           bool   // nothing has come for a while, so another port of the same address may continue
	ssrc            uint32 // with seq and ts, for the RTP packets that we send
	seq             uint16
	ts              uint32
	forwarded       stream
	srtpIn, srtpOut *srtpPair
	speechType      uint8    // payload type of the last speech
	recoder         *recoder // set while the speech to send comes in another codec
	stats           mediaStats
	nonSpeech       uint16 // count of received key presses and comfort noise, which use up sequence numbers
}

// stream is the position in the stream that is being forwarded.
type stream struct {
	running bool
	seq     uint16
	time    uint32
}

type mediaStats struct {
	packets, octets uint32 // sent
	peerSSRC        uint32
	highest         uint32 // highest sequence number received, counting wrap-arounds
	received        uint32
	firstSeq        uint32 // first sequence number received
}

// receiver gets what the far end sends. A packet is valid only until the method returns.
type receiver interface {
	audio(p *voice.Packet)
	event(e event, ts uint32)
	streamEnded() // RTCP BYE
}

func newMedia(p *ports, c *Counters, now func() time.Time, rnd func() uint64) (*media, error) {
	rtp, rtcp, err := p.pair()
	if err != nil {
		return nil, err
	}
	out, err := newSender(rtp)
	if err != nil {
		_, _ = rtp.Close(), rtcp.Close()
		return nil, err
	}
	r := rnd()
	return &media{
		epoch:    now().Add(-time.Hour), // so that 0 means long ago
		counters: c, now: now, ports: p, rtp: rtp, rtcp: rtcp, sender: out,
		port: rtp.LocalAddr().(*net.UDPAddr).AddrPort().Port(), ssrc: uint32(r), seq: uint16(r>>32) & 0x7fff, ts: uint32(rnd()),
	}, nil
}

// at converts a time for atomics: nanoseconds since the leg's epoch. Both times have a monotonic reading, so
// setting the clock doesn't matter.
func (m *media) at(t time.Time) int64 { return int64(t.Sub(m.epoch)) }

// start begins to read and passes packets to the sink.
func (m *media) start(sink receiver) {
	m.sink = sink
	go m.readRTP()
	go m.readRTCP()
}

// apply starts to use what was agreed. If the peer's address is new, media may latch anew.
func (m *media) apply(s session) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return net.ErrClosed
	}
	if err := m.useSRTPKeys(s); err != nil {
		return err
	}
	s.addr, s.rtcp = m.withHost(s.addr), m.withHost(s.rtcp)
	if !m.negotiated || s.addr != m.agreed.addr {
		m.unlatch(s.addr)
	}
	if m.agreed.codec != s.codec {
		m.forwarded.running = false
	}
	m.agreed, m.negotiated = s, true
	return nil
}

// withHost completes an address without an IP address, which the peer left out or gave as a name. Speech then
// goes to the source of the signalling.
func (m *media) withHost(a netip.AddrPort) netip.AddrPort {
	if a.Addr().IsValid() {
		return a
	}
	return netip.AddrPortFrom(m.signalAddr, a.Port())
}

// unlatch accepts speech from every permitted source again, and sends to the described address until some
// comes. The caller holds the lock.
func (m *media) unlatch(to netip.AddrPort) {
	if m.kernelFilters {
		m.sender.unlock()
	}
	m.latched, m.loose, m.kernelFilters = false, false, false
	m.peer = to
	m.sender.aim(to) // sets the destination
}

// signalSource returns the address that signalling comes from.
func (m *media) signalSource() netip.Addr {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.signalAddr
}

// setSignalAddr says that signalling, and so speech, comes from another address now.
func (m *media) setSignalAddr(from netip.Addr) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.signalAddr != from && m.negotiated && !m.closed {
		m.unlatch(m.agreed.addr)
	}
	m.signalAddr = from
}

// useSRTPKeys starts to use a session's SRTP keys, if it has any. The caller holds the lock.
func (m *media) useSRTPKeys(s session) error {
	if s.in == nil || s.out == nil {
		return nil
	}
	const inbound, outbound = true, false
	in, err := m.srtpIn.rekey(*s.in, inbound)
	if err != nil {
		return err
	}
	out, err := m.srtpOut.rekey(*s.out, outbound)
	if err != nil {
		return err
	}
	m.srtpIn, m.srtpOut = in, out
	return nil
}

func (m *media) session() session {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.agreed
}

func (m *media) close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return
	}
	m.closed = true
	_, _ = m.rtp.Close(), m.rtcp.Close()
	m.ports.free(m.port)
}

// maxReadFailures is how many reads of a socket may fail in a row before its goroutine gives up.
const maxReadFailures = 1000

// readRTP runs until the socket is closed.
func (m *media) readRTP() {
	buf := make([]byte, rtpMax)
	var p voice.Packet
	for failures := 0; failures < maxReadFailures; {
		n, src, err := m.rtp.ReadFromUDPAddrPort(buf)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if isRejection(err) { // of a packet that we sent
			continue
		}
		if err != nil {
			failures++
			continue
		}
		failures = 0
		m.handleDatagram(buf[:n], sipstack.Canonical(src), &p)
	}
}

// handleDatagram handles one datagram of the RTP port.
func (m *media) handleDatagram(b []byte, src netip.AddrPort, p *voice.Packet) {
	m.mu.Lock()
	if !m.accepts(src) {
		m.mu.Unlock()
		m.counters.ForeignRTP.Add(1)
		return
	}
	if isRTCP(b) {
		m.mu.Unlock()
		m.handleRTCP(b)
		return
	}
	looksLikeSound := mayBeSound(b)
	if m.srtpIn != nil {
		var err error
		if b, err = m.srtpIn.open(b); err != nil {
			m.mu.Unlock()
			m.countBad(looksLikeSound)
			return
		}
	}
	packet, ok := parseRTP(b)
	if ok && m.pictures != nil {
		m.handlePicture(packet, src)
		return
	}
	f, isAgreedType := m.agreed.format(packet.pt)
	knownType := isAgreedType || packet.pt == comfortNoise
	if !ok || len(packet.payload) > codec.MaxPayload || !knownType {
		m.mu.Unlock()
		m.countBad(looksLikeSound)
		return
	}
	now := m.now()
	m.latchTo(src, m.at(now))
	isSpeech := isAgreedType && !f.event
	if newest := m.stats.countReceived(packet); newest && !isSpeech {
		m.nonSpeech++
	}
	if isSpeech && packet.pt != m.speechType {
		m.speechType, packet.marker = packet.pt, true // another codec may have another clock
	}
	// Close the gaps in the sequence, or listeners would take a key press for lost speech and conceal it.
	recv, seq := m.agreed.recv, packet.seq-m.nonSpeech
	m.mu.Unlock()

	m.lastReceived.Store(m.at(now))
	m.counters.PacketsIn.Add(1)
	switch {
	case f.event: // a key press (RFC 4733)
		e, ok := parseEvent(packet.payload)
		if !ok {
			m.counters.BadEvent.Add(1)
			return
		}
		m.sink.event(e, packet.time)
	case recv && isSpeech && len(packet.payload) > 0:
		*p = voice.Packet{Codec: f.id, Marker: packet.marker, Seq: seq, Time: packet.time, Payload: packet.payload, Arrived: now}
		if m.splicer.Splice(p, packet.ssrc) {
			m.sink.audio(p)
		}
	}
}

func (m *media) countBad(looksLikeSound bool) {
	m.counters.BadRTP.Add(1)
	if looksLikeSound {
		m.unreadable.Store(true)
	}
}

// comfortNoise is the static payload type of comfort noise (RFC 3389).
const comfortNoise = 13

// quietTime is how long speech must be missing before another port of the same address may continue it. A NAT
// can change the port without the telephone's knowledge.
const quietTime = 2 * time.Second

// accepts reports whether to accept media from src. Once latched, that is only the latched source; before, it
// is the described address or the one that signalling comes from. The caller holds the lock.
func (m *media) accepts(src netip.AddrPort) bool {
	if !m.negotiated || m.closed {
		return false
	}
	if m.latched {
		if src == m.peer {
			return true
		}
		return m.loose && src.Addr() == m.peer.Addr() && m.quiet(m.now())
	}
	return src.Addr() == m.agreed.addr.Addr() || src.Addr() == m.signalAddr
}

// quiet reports whether no speech has come for quietTime. The caller holds the lock.
func (m *media) quiet(now time.Time) bool { return m.at(now)-m.peerSentAt >= int64(quietTime) }

// latchTo latches to the source of a valid packet. Our packets go there, too (RFC 4961).
func (m *media) latchTo(src netip.AddrPort, at int64) {
	m.peerSentAt = at
	if m.latched && !m.loose {
		return
	}
	m.latched, m.loose, m.peer = true, false, src
	err := m.sender.lock(src) // connects the socket to src
	m.kernelFilters = err == nil
}

// loosen opens the socket to other ports again once the peer has been quiet for a while.
func (m *media) loosen(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.latched || m.loose || m.closed || !m.quiet(now) {
		return
	}
	if m.kernelFilters {
		m.sender.unlock()
		m.sender.aim(m.peer)
	}
	m.loose, m.kernelFilters = true, false
}

// countReceived counts a packet and reports whether it is the newest.
func (s *mediaStats) countReceived(r rtpPacket) (newest bool) {
	// A number too far back for a late packet means that the peer has restarted its numbering.
	behind := int16(r.seq-uint16(s.highest)) < 0
	restarted := behind && !voice.Late(r.seq, uint16(s.highest))
	if s.received == 0 || s.peerSSRC != r.ssrc || restarted {
		*s = mediaStats{packets: s.packets, octets: s.octets, peerSSRC: r.ssrc, firstSeq: uint32(r.seq), highest: uint32(r.seq)}
		newest = true
	}
	if d := int16(r.seq - uint16(s.highest)); d > 0 {
		s.highest += uint32(d)
		newest = true
	}
	s.received++
	return newest
}

func (m *media) readRTCP() {
	buf := make([]byte, rtpMax)
	for failures := 0; failures < maxReadFailures; {
		n, src, err := m.rtcp.ReadFromUDPAddrPort(buf)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			failures++
			continue
		}
		failures = 0
		src = sipstack.Canonical(src)
		m.mu.Lock()
		fromLatched := m.latched && src.Addr() == m.peer.Addr()
		ok := m.negotiated && (src.Addr() == m.agreed.rtcp.Addr() || src.Addr() == m.signalAddr || fromLatched)
		m.mu.Unlock()
		if !ok {
			m.counters.ForeignRTP.Add(1)
			continue
		}
		m.handleRTCP(buf[:n])
	}
}

// handleRTCP handles one RTCP packet, which is a sign of life.
func (m *media) handleRTCP(b []byte) {
	m.mu.Lock()
	secure := m.srtpIn != nil
	if secure {
		var err error
		if b, err = m.srtpIn.openRTCP(b); err != nil {
			m.mu.Unlock()
			m.counters.BadRTP.Add(1)
			return
		}
	}
	m.mu.Unlock()
	bye, ok := parseRTCP(b)
	if !ok {
		m.counters.BadRTP.Add(1)
		return
	}
	m.lastReceived.Store(m.at(m.now()))
	if m.pictures != nil && hasKeyRequest(b) {
		m.pictures.keyFrameRequested()
	}
	if bye && m.sink != nil {
		m.sink.streamEnded()
	}
}
