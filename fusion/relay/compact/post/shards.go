package post

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/klauspost/reedsolomon"
)

// Release 0.4 splits a frame for all stations into n Reed-Solomon shards and some spare ones. Any n restore it.
// Nobody requests missing shards: each receiver loses different ones, and the requests would fill the link. A shard has
// the same header as a piece (packet.go).

const (
	maxShards = 128  // without the spare ones
	endMark   = 0x80 // follows the frame; zeros fill the last shard
)

// spareShards leaves about one receiver in a hundred without the frame, when a tenth of the packets is lost.
func spareShards(n int) int { return 1 + (n+2)/4 }

// joinShard processes a shard, and returns the frame if it is complete.
func (m *Machine) joinShard(b []byte) [][]byte {
	if len(b) <= pieceHeaderSize {
		return nil
	}
	id, index := frameID{binary.BigEndian.Uint16(b[1:]), b[pieceLastOffset]}, int(b[pieceIndexOffset])
	n := int(id.last) + 1
	if n > maxShards || index >= n+spareShards(n) {
		return nil
	}
	p := m.shards.find(id, n+spareShards(n))
	if !p.add(index, b[pieceHeaderSize:]) || p.count < n {
		return nil
	}
	m.shards.remove(p)
	code, err := reedsolomon.New(n, spareShards(n), reedsolomon.WithMaxGoroutines(1))
	if err != nil || code.ReconstructData(p.pieces) != nil {
		return nil
	}
	frame, _ := bytes.CutSuffix(bytes.TrimRight(slices.Concat(p.pieces[:n]...), "\x00"), []byte{endMark})
	return id.check(frame)
}
