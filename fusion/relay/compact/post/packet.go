package post

import (
	"encoding/binary"
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
)

// The first octet of a packet that isn't simply a frame. Those of package compact's frames are lower.
const (
	kindMany  = 0xf0 // several frames, each after its length
	kindPiece = 0xf1 // a piece of a frame that doesn't fit into a packet
	kindNack  = 0xf2 // a request for missing pieces
)

// pieceHeaderSize is the size of a piece's header: kind, sum, index, and the last index.
const pieceHeaderSize = 5

const maxPieces = 256

// frameID identifies a split frame. A repeated frame has the same ID, so its pieces fill the gaps of the
// first attempt.
type frameID struct {
	sum  uint16
	last uint8 // index of the last piece
}

func sumOf(b []byte) uint16 { return bits.CRC16(0xffff, b) }

func (n frameID) header(kind byte) []byte { return binary.BigEndian.AppendUint16([]byte{kind}, n.sum) }

// appendPiece returns the packet of a piece.
func appendPiece(n frameID, index int, data []byte) []byte {
	return slices.Concat(n.header(kindPiece), []byte{byte(index), n.last}, data)
}

// appendNack returns the request for missing pieces, with a bit for each piece.
func appendNack(n frameID, missing []int) []byte {
	there := make([]byte, missing[len(missing)-1]/8+1)
	for _, i := range missing {
		there[i/8] |= 1 << (i % 8)
	}
	return slices.Concat(n.header(kindNack), []byte{n.last}, there)
}

// parseNack decodes what appendNack wrote.
func parseNack(b []byte) (n frameID, missing []int, ok bool) {
	if len(b) < 5 {
		return n, nil, false
	}
	n = frameID{binary.BigEndian.Uint16(b[1:]), b[3]}
	for i := range min(8*(len(b)-4), int(n.last)+1) {
		if b[4+i/8]&(1<<(i%8)) != 0 {
			missing = append(missing, i)
		}
	}
	return n, missing, true
}

// unpack returns the frames that share a packet. It stops at a truncated one.
func unpack(b []byte) (frames [][]byte) {
	for b = b[1:]; len(b) > 0; {
		n, k := binary.Uvarint(b)
		if k <= 0 || n == 0 || n > uint64(len(b)-k) {
			return frames
		}
		frames = append(frames, b[k:k+int(n)])
		b = b[k+int(n):]
	}
	return frames
}
