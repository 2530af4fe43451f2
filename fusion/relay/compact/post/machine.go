package post

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Small frames share a packet, and a large one is split into pieces. The receiver requests missing pieces
// with a nack. A level is a precedence; smaller is more urgent.

// Config configures a Machine.
type Config struct {
	Packet int           // largest packet in octets
	Period time.Duration // shortest time between two packets
	Delay  time.Duration // approximate delay of a packet
}

// Limits of a Machine.
const (
	MinPacket   = 16        // smallest packet in octets
	maxWaiting  = 256 << 10 // octets of frames that wait to be sent; twice as many for flash and above
	maxKept     = 16        // frames that were sent in pieces, and may be requested again
	maxPartials = 16        // incomplete incoming frames
	maxNacks    = 4         // how often missing pieces are requested
)

// Errors of Send.
var (
	ErrFull  = fusion.E(fusion.Full, "post_full", "too much waits for this bearer already")
	ErrFrame = fusion.E(fusion.BadRequest, "post_frame", "a frame that is empty, or larger than a bearer of such small packets carries")
)

// outgoing is a frame that waits, or has waiting pieces.
type outgoing struct {
	id             uint64
	level          fusion.Precedence
	order          uint64
	data           []byte
	pieceSize      int // octets of a piece; 0: the frame is not split
	frameID        frameID
	unsent         []int // pieces to send
	retransmission bool  // pieces of it were requested: the frame was sent before
}

// partial is an incomplete incoming frame.
type partial struct {
	frameID frameID
	pieces  [][]byte
	count   int
	nackAt  time.Time // when to request the rest
	nacks   int
}

// Machine is one end. Not safe for concurrent use.
type Machine struct {
	cfg        Config
	order      uint64
	octets     int
	waiting    []*outgoing // the most urgent and oldest first
	kept       []*outgoing // sent frames whose pieces may be requested again
	partials   []*partial
	done       []uint64
	lastPacket []packed // contents of the latest packet from Next
}

// wholeFrame is the index of a frame that isn't split.
const wholeFrame = -1

// packed is a part of an outgoing frame that is in a packet.
type packed struct {
	frame   *outgoing
	index   int      // the piece, or wholeFrame
	nackFor *partial // set instead of frame for a request for missing pieces
}

// New makes an end without frames.
func New(cfg Config) *Machine {
	cfg.Packet = max(cfg.Packet, MinPacket)
	return &Machine{cfg: cfg}
}

// Send queues a frame. Once all of it was sent, Done returns its ID. The data must not change until then.
func (m *Machine) Send(_ time.Time, id uint64, level fusion.Precedence, frame []byte) error {
	// First octets from kindMany on are reserved for the packets of this package.
	if len(frame) == 0 || frame[0] >= kindMany || !level.Valid() ||
		len(frame) > maxPieces*(m.cfg.Packet-pieceHeaderSize) {
		return ErrFrame
	}
	limit := maxWaiting
	if level <= fusion.Flash {
		limit *= 2
	}
	if m.octets+len(frame) > limit {
		return ErrFull
	}
	m.order++
	o := &outgoing{id: id, level: level, order: m.order, data: frame}
	if len(frame) > m.cfg.Packet {
		o.pieceSize = m.cfg.Packet - pieceHeaderSize
		n := (len(frame) + o.pieceSize - 1) / o.pieceSize
		o.frameID = frameID{sumOf(frame), uint8(n - 1)}
		for i := range n {
			o.unsent = append(o.unsent, i)
		}
	}
	m.queue(o)
	return nil
}

func (m *Machine) queue(o *outgoing) {
	m.octets += len(o.data)
	at, _ := slices.BinarySearchFunc(m.waiting, o, func(a, b *outgoing) int {
		if a.level != b.level {
			return int(a.level) - int(b.level)
		}
		return int(int64(a.order) - int64(b.order))
	})
	m.waiting = slices.Insert(m.waiting, at, o)
}

// Drop removes a frame that isn't needed any more. It returns false if the frame was sent, or is so nearly
// sent that finishing takes no more packets than the other end's requests for the rest would.
func (m *Machine) Drop(id uint64) bool {
	i := slices.IndexFunc(m.waiting, func(o *outgoing) bool { return o.id == id && !o.retransmission })
	if i < 0 {
		return false
	}
	o := m.waiting[i]
	partlySent := o.pieceSize > 0 && len(o.unsent) <= int(o.frameID.last)
	if partlySent && len(o.unsent) <= maxNacks {
		return false
	}
	m.octets -= len(o.data)
	m.waiting = slices.Delete(m.waiting, i, i+1)
	m.lastPacket = slices.DeleteFunc(m.lastPacket, func(t packed) bool { return t.frame == o })
	return true
}

// Next returns the packet to send now and its precedence, or nil. The packet counts as sent unless Back is
// called before the next Next.
func (m *Machine) Next(now time.Time) (packet []byte, level fusion.Precedence) {
	m.lastPacket = nil
	if len(m.waiting) == 0 {
		return m.nextNack(now), fusion.Immediate
	}
	o := m.waiting[0]
	if o.pieceSize > 0 {
		i := o.unsent[0]
		m.markSent(packed{frame: o, index: i})
		return piecePacket(o.frameID, i, o.data[i*o.pieceSize:min((i+1)*o.pieceSize, len(o.data))]), o.level
	}
	m.markSent(packed{frame: o, index: wholeFrame})
	return m.fillPacket(now, o), o.level
}

// fillPacket adds other frames that fit into the same packet, the most urgent first.
func (m *Machine) fillPacket(now time.Time, first *outgoing) []byte {
	packet, room := []byte(nil), m.cfg.Packet-1-sizeWithPrefix(first.data)
	add := func(frame []byte) {
		if packet == nil {
			packet = appendFrame([]byte{kindMany}, first.data)
		}
		packet = appendFrame(packet, frame)
		room -= sizeWithPrefix(frame)
	}
	for _, o := range slices.Clone(m.waiting) {
		if o.pieceSize == 0 && sizeWithPrefix(o.data) <= room {
			add(o.data)
			m.markSent(packed{frame: o, index: wholeFrame})
		}
	}
	if p := m.dueForNack(now); p != nil && room > pieceHeaderSize+maxPieces/8 { // even the largest nack fits
		add(m.nextNack(now))
	}
	if packet == nil {
		return first.data
	}
	return packet
}

func sizeWithPrefix(frame []byte) int {
	return len(binary.AppendUvarint(nil, uint64(len(frame)))) + len(frame)
}

func appendFrame(b, frame []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(frame))), frame...)
}

// markSent notes that a packet contains something, which then no longer waits.
func (m *Machine) markSent(t packed) {
	m.lastPacket = append(m.lastPacket, t)
	if t.index >= 0 {
		t.frame.unsent = t.frame.unsent[1:]
		if len(t.frame.unsent) > 0 {
			return
		}
		m.kept = append(m.kept, t.frame)
		if len(m.kept) > maxKept {
			m.kept = m.kept[1:]
		}
	}
	m.waiting = slices.DeleteFunc(m.waiting, func(o *outgoing) bool { return o == t.frame })
	m.octets -= len(t.frame.data)
	if !t.frame.retransmission {
		m.done = append(m.done, t.frame.id)
	}
}

// Back says that the latest packet wasn't sent. Its contents wait again.
func (m *Machine) Back() {
	for _, t := range m.lastPacket {
		switch {
		case t.nackFor != nil:
			t.nackFor.nackAt, t.nackFor.nacks = time.Time{}, t.nackFor.nacks-1
			continue
		case t.index >= 0:
			t.frame.unsent = slices.Insert(t.frame.unsent, 0, t.index)
			m.kept = slices.DeleteFunc(m.kept, func(o *outgoing) bool { return o == t.frame })
		}
		if !slices.Contains(m.waiting, t.frame) {
			m.queue(t.frame)
			m.done = slices.DeleteFunc(m.done, func(id uint64) bool { return id == t.frame.id })
		}
	}
	m.lastPacket = nil
}

// More reports whether something more urgent than that level waits.
func (m *Machine) More(level fusion.Precedence) bool {
	return len(m.waiting) > 0 && m.waiting[0].level < level
}

// Done returns the IDs of frames that were sent completely since its last call.
func (m *Machine) Done() []uint64 {
	d := m.done
	m.done = nil
	return d
}

// Due returns when Next will have something to send if nothing else happens. Ok is false if never.
func (m *Machine) Due(now time.Time) (at time.Time, ok bool) {
	if len(m.waiting) > 0 {
		return now, true
	}
	for _, p := range m.partials {
		if p.nacks < maxNacks && (!ok || p.nackAt.Before(at)) {
			at, ok = p.nackAt, true
		}
	}
	if at.Before(now) {
		at = now
	}
	return at, ok
}
