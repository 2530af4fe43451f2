package post

import (
	"encoding/binary"
	"math"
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

// outgoing is a frame that has waiting packets.
type outgoing struct {
	id             uint64
	level          fusion.Precedence
	order          uint64
	data           []byte
	frameID        frameID  // if it is split into pieces
	packets        [][]byte // the frame itself, or its pieces
	unsent         []int    // indexes of packets, in order
	retransmission bool     // pieces of it were requested: the frame was sent before
}

func (o *outgoing) inPieces() bool { return o.frameID.last > 0 }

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
	partials   partials
	shards     partials
	done       []uint64
	lastPacket []packed // contents of the latest packet from Next
}

// packed is a part of an outgoing frame that is in a packet.
type packed struct {
	frame   *outgoing
	index   int      // among its packets
	nackFor *partial // set instead of frame for a request for missing pieces
}

// New makes an end without frames.
func New(cfg Config) *Machine {
	cfg.Packet = max(cfg.Packet, MinPacket)
	return &Machine{cfg: cfg}
}

// Send queues a frame. Once all of it was sent, Done returns its ID. The data must not change until then.
func (m *Machine) Send(_ time.Time, id uint64, level fusion.Precedence, frame []byte) error {
	size := m.cfg.Packet - pieceHeaderSize
	if len(frame) > maxPieces*size {
		return ErrFrame
	}
	o := &outgoing{id: id, level: level, data: frame, packets: [][]byte{frame}}
	if len(frame) > m.cfg.Packet {
		o.frameID, o.packets = frameID{sumOf(frame), uint8((len(frame) - 1) / size)}, nil
		for piece := range slices.Chunk(frame, size) {
			o.packets = append(o.packets, piecePacket(o.frameID, len(o.packets), piece))
		}
	}
	return m.admit(o)
}

func (m *Machine) admit(o *outgoing) error {
	// First octets from kindMany on are reserved for the packets of this package.
	if len(o.data) == 0 || o.data[0] >= kindMany || !o.level.Valid() {
		return ErrFrame
	}
	limit := maxWaiting
	if o.level <= fusion.Flash {
		limit *= 2
	}
	if m.octets+len(o.data) > limit {
		return ErrFull
	}
	for i := range o.packets {
		o.unsent = append(o.unsent, i)
	}
	m.order++
	o.order = m.order
	m.queue(o)
	return nil
}

// Full reports whether the waiting frames fill the next packet. The caller then holds further frames back, because once
// a frame waits here, no frame of its level can replace or overtake it.
func (m *Machine) Full() bool {
	octets := 0
	for _, o := range m.waiting {
		for _, i := range o.unsent {
			octets += len(o.packets[i])
		}
	}
	return octets >= m.cfg.Packet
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

// Drop removes a frame that isn't needed any more. It returns false if the frame was sent. A nearly sent frame is
// finished when nothing else waits, since that takes no more packets than the other end's requests for the rest.
func (m *Machine) Drop(id uint64) bool {
	i := slices.IndexFunc(m.waiting, func(o *outgoing) bool { return o.id == id && !o.retransmission })
	if i < 0 {
		return false
	}
	o := m.waiting[i]
	m.octets -= len(o.data)
	m.waiting = slices.Delete(m.waiting, i, i+1)
	m.lastPacket = slices.DeleteFunc(m.lastPacket, func(t packed) bool { return t.frame == o })
	if o.inPieces() && len(o.unsent) < len(o.packets) && len(o.unsent) <= maxNacks {
		o.level, o.order, o.retransmission = fusion.Routine, math.MaxInt64, true
		m.queue(o)
	}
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
	return m.fillPacket(now, m.take(o, 0)), o.level
}

// fillPacket adds the frames and last pieces that fit into the same packet, the most urgent first.
func (m *Machine) fillPacket(now time.Time, first []byte) []byte {
	packet, room := []byte(nil), m.cfg.Packet-1-sizeWithPrefix(first)
	add := func(frame []byte) {
		if packet == nil {
			packet = appendFrame([]byte{kindMany}, first)
		}
		packet = appendFrame(packet, frame)
		room -= sizeWithPrefix(frame)
	}
	for _, o := range slices.Clone(m.waiting) {
		last := len(o.unsent) - 1
		followsSoon := last == 0 || o == m.waiting[0] // else an early last piece would only cause nacks
		if p := o.packets[o.unsent[last]]; followsSoon && sizeWithPrefix(p) <= room {
			add(m.take(o, last))
		}
	}
	if p := m.dueForNack(now); p != nil && room > pieceHeaderSize+maxPieces/8 { // even the largest nack fits
		add(m.nextNack(now))
	}
	if packet == nil {
		return first
	}
	return packet
}

func sizeWithPrefix(frame []byte) int {
	return len(binary.AppendUvarint(nil, uint64(len(frame)))) + len(frame)
}

func appendFrame(b, frame []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(frame))), frame...)
}

// take returns one of a frame's unsent packets, which then no longer waits.
func (m *Machine) take(o *outgoing, at int) []byte {
	index := o.unsent[at]
	m.lastPacket = append(m.lastPacket, packed{frame: o, index: index})
	if o.unsent = slices.Delete(o.unsent, at, at+1); len(o.unsent) > 0 {
		return o.packets[index]
	}
	if o.inPieces() {
		m.kept = append(m.kept[max(0, len(m.kept)+1-maxKept):], o)
	}
	m.waiting = slices.DeleteFunc(m.waiting, func(x *outgoing) bool { return x == o })
	m.octets -= len(o.data)
	if !o.retransmission {
		m.done = append(m.done, o.id)
	}
	return o.packets[index]
}

// InLastPacket reports whether the latest packet has a part of a frame.
func (m *Machine) InLastPacket(id uint64) bool {
	return slices.ContainsFunc(m.lastPacket, func(t packed) bool { return t.frame != nil && t.frame.id == id })
}

// Back says that the latest packet wasn't sent. Its contents wait again.
func (m *Machine) Back() {
	for _, t := range m.lastPacket {
		if t.nackFor != nil {
			t.nackFor.nackAt, t.nackFor.nacks = time.Time{}, t.nackFor.nacks-1
			continue
		}
		if at, there := slices.BinarySearch(t.frame.unsent, t.index); !there {
			t.frame.unsent = slices.Insert(t.frame.unsent, at, t.index)
		}
		m.kept = slices.DeleteFunc(m.kept, func(o *outgoing) bool { return o == t.frame })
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
