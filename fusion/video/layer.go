package video

import "time"

// How much of a layer is kept, for new viewers and to repeat lost packets.
const (
	keptPackets = 512  // the last packets, to repeat lost ones
	keyPackets  = 700  // of a key frame; a larger one isn't kept
	maxSeqJump  = 3000 // a larger jump in the numbers can't be a loss
)

// keptPacket is a kept packet. Its payload buffer is reused.
type keptPacket struct {
	seq     uint16
	time    uint32
	marker  bool
	used    bool
	codec   Codec
	payload []byte
}

func (h *keptPacket) keep(p *Packet) {
	h.used = true
	h.seq, h.time = p.Seq, p.Time
	h.marker, h.codec = p.Marker, p.Codec
	h.payload = append(h.payload[:0], p.Payload...)
}

// keyFrame is a whole key frame. It is never changed after it was shown.
type keyFrame struct {
	packets []piece
	data    []byte // all payloads in a row
	codec   Codec
	at      time.Time
	flags   payloadFlags // of all its packets
}

// piece is a packet of a picture.
type piece struct {
	seq    uint16
	time   uint32
	marker bool
	end    int // end of its payload in data; it begins where the previous one ends
}

// packet returns the i-th packet.
func (k *keyFrame) packet(i int) Packet {
	p, from := &k.packets[i], 0
	if i > 0 {
		from = k.packets[i-1].end
	}
	return Packet{Seq: p.seq, Time: p.time, Marker: p.marker, Codec: k.codec, Payload: k.data[from:p.end]}
}

// layer is one size of a source's pictures. Source.mu guards it.
type layer struct {
	recent         []keptPacket // a ring, by sequence number
	key            *keyFrame    // the last complete key frame
	partial        *keyFrame    // the key frame that is being collected
	partialTime    uint32       // timestamp of the partial key frame
	seen           bool         // a packet has arrived
	next           uint16       // sequence number after the highest one so far
	rate           meter
	gop            gop       // the pictures since the last key frame
	keyRequestedAt time.Time // when a key frame was last requested
	keyRequests    int       // number of these requests, for a source that can answer them
	stray          uint16    // the last number that was far from all others
	strayed        bool      // stray is valid
	requestedRate  uint64    // highest rate that the source was told for this layer, in bit/s; 0: nobody watches it
	lastPacket     time.Time // when the last packet came
	resumedAt      time.Time // when the source was last told to send it again after a pause
	absentAt       time.Time // when the source was found not to send it
}

// seqVerdict says what to do with a packet because of its number.
type seqVerdict uint8

const (
	inOrder   seqVerdict = iota
	late                 // it fills a gap
	restarted            // the source has restarted its numbering, so older packets don't count
	stray                // far from all other numbers: drop it
)

// take keeps a packet and reports its flags. A late packet is only kept to be repeated.
func (l *layer) take(c Codec, p *Packet, now time.Time) (flags payloadFlags, verdict seqVerdict) {
	flags = flagsOf(c, p.Payload)
	if l.recent == nil {
		l.recent = make([]keptPacket, keptPackets)
	}
	verdict = l.checkSeq(p.Seq, flags)
	if verdict == stray {
		return flags, verdict
	}
	if verdict == restarted {
		clear(l.recent)
	}
	l.recent[p.Seq%keptPackets].keep(p)
	l.rate.add(now, len(p.Payload))
	l.lastPacket = now
	if verdict == late {
		return flags, verdict
	}
	gap := l.seen && p.Seq != l.next
	l.collect(p, flags, now, gap)
	l.gop.note(p, flags, gap, l.keyRequests, now)
	l.seen, l.next = true, p.Seq+1
	return flags, verdict
}

// checkSeq judges a sequence number. One far from the others is accepted if a key frame begins there, or if
// the next packet follows it (RFC 3550 appendix A.1).
func (l *layer) checkSeq(seq uint16, flags payloadFlags) seqVerdict {
	ahead, behind := seq-l.next, l.next-seq // both wrap around
	followsStray := l.strayed && seq == l.stray+1
	switch {
	case !l.seen || ahead < maxSeqJump:
		return inOrder
	case behind <= keptPackets:
		return late
	case flags&startsKey != 0 || followsStray:
		l.strayed = false
		return restarted
	}
	l.stray, l.strayed = seq, true
	return stray
}

// collect assembles a key frame from its packets.
func (l *layer) collect(p *Packet, flags payloadFlags, now time.Time, gap bool) {
	if l.partial != nil && (gap || p.Time != l.partialTime) {
		l.partial = nil
	}
	if l.partial == nil {
		if flags&startsKey == 0 {
			return
		}
		l.partial, l.partialTime = l.newKeyFrame(now), p.Time
		l.partial.codec = p.Codec
	}
	k := l.partial
	if len(k.packets) == keyPackets {
		l.partial = nil
		return
	}
	k.data = append(k.data, p.Payload...)
	k.packets = append(k.packets, piece{seq: p.Seq, time: p.Time, marker: p.Marker, end: len(k.data)})
	k.flags |= flags
	if p.Marker {
		l.keep(k)
		l.partial = nil
	}
}

// keep makes a picture the kept key frame, if it can be shown alone. A recovery point doesn't replace a recent key
// frame, since browsers can show only that.
func (l *layer) keep(k *keyFrame) {
	hasRecentKey := l.key != nil && l.key.flags&intra != 0 && k.at.Sub(l.key.at) < maxGOP
	switch {
	case k.flags&intra != 0, k.flags&atOnce != 0 && !hasRecentKey:
		l.key = k
	case k.flags&recovers != 0 && !hasRecentKey:
		l.key = nil // it would grow old, and still be shown as the present
	}
}

// newKeyFrame returns an empty picture with room for one as large as the last.
func (l *layer) newKeyFrame(now time.Time) *keyFrame {
	k := &keyFrame{at: now}
	if l.key != nil {
		k.packets, k.data = make([]piece, 0, len(l.key.packets)+8), make([]byte, 0, len(l.key.data)*5/4)
	}
	return k
}

// findRecent finds a recently sent packet.
func (l *layer) findRecent(seq uint16) *keptPacket {
	if l.recent == nil {
		return nil
	}
	if h := &l.recent[seq%keptPackets]; h.used && h.seq == seq {
		return h
	}
	return nil
}

// meter measures the bit rate of the last second or two.
type meter struct {
	since   time.Time
	octets  int
	bps     uint64
	started bool
}

const meterSpan = time.Second

func (m *meter) add(now time.Time, octets int) {
	if !m.started {
		m.since, m.started = now, true
	}
	m.octets += octets
	m.roll(now)
}

// roll ends a measuring span that is over. The first span may begin with a key frame and give too high a
// rate, so its full length counts.
func (m *meter) roll(now time.Time) {
	if d := now.Sub(m.since); m.started && d >= meterSpan {
		bps := uint64(float64(m.octets*8) / d.Seconds())
		if m.bps != 0 && bps > m.bps/2 { // if the rate has halved, the source has reduced it: don't average
			bps = (bps + m.bps) / 2
		}
		m.bps, m.since, m.octets = bps, now, 0
	}
}

// discardSpan drops a span in which the layer wasn't wanted.
func (m *meter) discardSpan(now time.Time) { m.since, m.octets = now, 0 }
