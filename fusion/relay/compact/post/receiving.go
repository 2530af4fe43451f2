package post

import (
	"encoding/binary"
	"slices"
	"time"
)

// Receive processes a packet. It returns the frames that are complete now.
func (m *Machine) Receive(now time.Time, packet []byte) [][]byte {
	switch {
	case len(packet) == 0:
		return nil
	case packet[0] == kindMany:
		var out [][]byte
		for _, f := range unpack(packet) {
			if f[0] != kindMany { // packets of several frames don't nest
				out = append(out, m.Receive(now, f)...)
			}
		}
		return out
	case packet[0] == kindPiece:
		return m.reassemble(now, packet)
	case packet[0] == kindNack:
		m.handleNack(packet)
		return nil
	case packet[0] > kindNack:
		return nil // from a later version
	}
	return [][]byte{slices.Clone(packet)}
}

// pieceTimeout returns how long the next piece may take: other frames may go before it. It doubles with
// each nack (request for missing pieces).
func (m *Machine) pieceTimeout(nacks int) time.Duration {
	return (4*m.cfg.Period + m.cfg.Delay + time.Second) << nacks
}

// reassemble processes a piece, and returns the frame if it is complete.
func (m *Machine) reassemble(now time.Time, b []byte) [][]byte {
	// A valid piece has data and an index in range, and its frame has at least two pieces.
	if len(b) <= pieceHeaderSize || b[pieceIndexOffset] > b[pieceLastOffset] || b[pieceLastOffset] == 0 {
		return nil
	}
	id, index := frameID{binary.BigEndian.Uint16(b[1:]), b[pieceLastOffset]}, int(b[pieceIndexOffset])
	at := slices.IndexFunc(m.partials, func(p *partial) bool { return p.frameID == id })
	if at < 0 {
		if len(m.partials) >= maxPartials {
			m.partials = m.partials[1:]
		}
		at = len(m.partials)
		m.partials = append(m.partials, &partial{frameID: id, pieces: make([][]byte, int(id.last)+1)})
	}
	p := m.partials[at]
	p.nackAt = now.Add(m.pieceTimeout(p.nacks))
	if p.pieces[index] != nil {
		return nil
	}
	p.pieces[index] = slices.Clone(b[pieceHeaderSize:])
	p.count++
	if p.count < len(p.pieces) {
		return nil
	}
	m.partials = slices.Delete(m.partials, at, at+1)
	frame := slices.Concat(p.pieces...)
	if sumOf(frame) != id.sum || frame[0] >= kindMany {
		return nil // it mixes pieces of two frames; the sender will repeat it
	}
	return [][]byte{frame}
}

// dueForNack returns a frame whose missing pieces should be requested now.
func (m *Machine) dueForNack(now time.Time) *partial {
	for _, p := range m.partials {
		if p.nacks < maxNacks && !now.Before(p.nackAt) {
			return p
		}
	}
	return nil
}

// nextNack returns a request for missing pieces, if one is due.
func (m *Machine) nextNack(now time.Time) []byte {
	p := m.dueForNack(now)
	if p == nil {
		return nil
	}
	var missing []int
	for i, x := range p.pieces {
		if x == nil && i < 8*(m.cfg.Packet-pieceHeaderSize) { // the bitmap must fit into a packet
			missing = append(missing, i)
		}
	}
	p.nacks++
	p.nackAt = now.Add(m.pieceTimeout(p.nacks))
	m.lastPacket = append(m.lastPacket, packed{nackFor: p})
	if len(missing) == 0 {
		return nil
	}
	return nackPacket(p.frameID, missing)
}

// handleNack queues requested pieces again. It ignores frames that are still being sent for the first time.
func (m *Machine) handleNack(b []byte) {
	id, missing, ok := parseNack(b)
	at := slices.IndexFunc(m.kept, func(o *outgoing) bool { return o.frameID == id })
	if !ok || len(missing) == 0 || at < 0 {
		return
	}
	o := m.kept[at]
	m.kept = slices.Delete(m.kept, at, at+1)
	o.unsent, o.retransmission = missing, true
	m.queue(o)
}
