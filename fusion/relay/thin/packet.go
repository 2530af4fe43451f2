package thin

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/klauspost/reedsolomon"

	"github.com/guantong-net/guantong/fusion/relay/compact"
)

// The first octet of a packet. Release 0.4 uses lower ones, and ignores these.
const (
	pairUnit    = 0xf8 // a tag, and records for one neighbour
	signedUnit  = 0xf9 // a signature, and records for several
	pairPiece   = 0xfa // a piece of a pairUnit that is too long for a packet
	signedPiece = 0xfb
	several     = 0xfc // units and pieces, each after its length
)

func hasRecords(packet []byte) bool { return len(packet) > 0 && packet[0] >= pairUnit }

// joinParts returns the packet with some units and pieces. They name no receiver, since a tag fits only at one.
func joinParts(parts [][]byte) []byte {
	if len(parts) == 1 {
		return parts[0]
	}
	packet := []byte{several}
	for _, p := range parts {
		packet = append(binary.AppendUvarint(packet, uint64(len(p))), p...)
	}
	return packet
}

// splitParts undoes joinParts. It stops at a part that is cut short.
func splitParts(packet []byte) (parts [][]byte) {
	if packet[0] != several {
		return [][]byte{packet}
	}
	for b := packet[1:]; len(b) > 0; {
		n, k := binary.Uvarint(b)
		if k <= 0 || n == 0 || n > uint64(len(b)-k) {
			break
		}
		parts, b = append(parts, b[k:k+int(n)]), b[k+int(n):]
	}
	return parts
}

// A long unit is cut into k pieces, and Reed-Solomon adds more. Any k of them restore it. So nobody asks for a lost piece:
// the sender goes on with further ones until the letters are acknowledged, and each serves every receiver.

// A piece's header has its kind, the unit's number, k, and its index.
const (
	pieceHeader = 4
	maxPieces   = 128  // of k
	endMark     = 0x80 // follows the unit; zeros fill the last piece
)

// allPieces returns how many different pieces a unit of k has.
func allPieces(k int) int { return k + max(k, 8) }

// piecesFor returns the k of a unit in packets of a size. The end mark takes the place of the unit's first octet.
func piecesFor(unit []byte, packet int) int {
	room := max(packet-pieceHeader, 1)
	return (len(unit) + room - 1) / room
}

func newCode(k int) (reedsolomon.Encoder, error) {
	return reedsolomon.New(k, allPieces(k)-k, reedsolomon.WithCauchyMatrix(), reedsolomon.WithMaxGoroutines(1),
		reedsolomon.WithInversionCache(false))
}

// cut returns all pieces of a unit, its own k first.
func cut(unit []byte, number uint8, k int) ([][]byte, error) {
	if k > maxPieces {
		return nil, compact.ErrTooLarge
	}
	code, err := newCode(k)
	if err != nil {
		return nil, err
	}
	pieces, err := code.Split(slices.Concat(unit[1:], []byte{endMark}))
	if err == nil {
		err = code.Encode(pieces)
	}
	for i, p := range pieces {
		pieces[i] = slices.Concat([]byte{unit[0] - pairUnit + pairPiece, number, byte(k), byte(i)}, p)
	}
	return pieces, err
}

// assembly is a long unit that is arriving, or has arrived.
type assembly struct {
	head    [pieceHeader - 1]byte
	size    int // of each piece's data
	pieces  [][]byte
	count   int
	unit    []byte // nil until k pieces have come
	further int    // the pieces that have come since
}

// assemblies are those of one neighbour, the latest last.
type assemblies []*assembly

const maxAssemblies = 16

// add takes a piece, and returns its unit if that is complete now. A sender that goes on long after that has missed our
// acknowledgement, so the unit is returned again.
func (all *assemblies) add(piece []byte) []byte {
	if len(piece) <= pieceHeader {
		return nil
	}
	k, index, data := int(piece[2]), int(piece[3]), piece[pieceHeader:]
	if k == 0 || k > maxPieces || index >= allPieces(k) || k*len(data) > 2*compact.MaxFrame {
		return nil
	}
	a := all.find(piece, index)
	if a.unit != nil {
		if a.further++; a.further <= (k+3)/4 { // the usual copy
			return nil
		}
		return a.unit
	}
	if a.pieces[index] == nil {
		a.pieces[index], a.count = slices.Clone(data), a.count+1
	}
	if a.count < k {
		return nil
	}
	if code, err := newCode(k); err != nil || code.Reconstruct(a.pieces) != nil {
		return nil
	}
	body, _ := bytes.CutSuffix(bytes.TrimRight(slices.Concat(a.pieces[:k]...), "\x00"), []byte{endMark})
	a.unit = slices.Concat([]byte{piece[0] - pairPiece + pairUnit}, body)
	return a.unit
}

// find returns a piece's assembly, and makes it the latest. A piece that contradicts one begins another, since the
// sender's numbers come round again.
func (all *assemblies) find(piece []byte, index int) *assembly {
	head, data := [pieceHeader - 1]byte(piece), piece[pieceHeader:]
	a := &assembly{head: head, size: len(data), pieces: make([][]byte, allPieces(int(piece[2])))}
	if i := slices.IndexFunc(*all, func(x *assembly) bool { return x.head == head && x.size == a.size }); i >= 0 {
		if old := (*all)[i]; old.pieces[index] == nil || bytes.Equal(old.pieces[index], data) {
			a = old
		}
		*all = slices.Delete(*all, i, i+1)
	}
	*all = append((*all)[max(0, len(*all)+1-maxAssemblies):], a)
	return a
}
