package post

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/klauspost/reedsolomon"
)

// A frame for all stations is split into n Reed-Solomon shards plus some spare ones, and any n of them restore it.
// Nobody requests missing shards: each receiver loses different ones, and the requests would fill the link. A shard has
// the same header as a piece (packet.go).

const (
	maxShards = 128  // without the spare ones
	endMark   = 0x80 // follows the frame; zeros fill the last shard
)

// spareShards leaves about one receiver in a hundred without the frame, when a tenth of the packets is lost.
func spareShards(n int) int { return 1 + (n+2)/4 }

// IsForAll reports whether a packet of Next belongs to a frame of SendToAll.
func IsForAll(packet []byte) bool { return len(packet) > 0 && packet[0] == kindShard }

// Standing ranks the packets of one precedence that wait for a Beidou card; the lowest goes first. Rank 0 continues a
// frame for all, up to its first spare shard, since two interleaved frames would both come late. Rank 1 is any other
// shard, which serves many stations, and rank 2 a packet for one station.
func Standing(packet []byte) int {
	switch {
	case !IsForAll(packet) || len(packet) < pieceHeaderSize:
		return 2
	case packet[pieceIndexOffset] > 0 && packet[pieceIndexOffset] <= packet[pieceLastOffset]+1:
		return 0
	}
	return 1
}

// shardPackets returns the frame's own shards first, so that a receiver without losses doesn't wait for spare ones.
func shardPackets(frame []byte, packet int, withSpare bool) ([][]byte, error) {
	n := len(frame)/(packet-pieceHeaderSize) + 1
	if n > maxShards {
		return nil, ErrFrame
	}
	code, err := reedsolomon.New(n, spareShards(n), reedsolomon.WithMaxGoroutines(1))
	if err != nil {
		return nil, err
	}
	shards, err := code.Split(append(slices.Clip(frame), endMark))
	if err == nil {
		err = code.Encode(shards)
	}
	if err != nil {
		return nil, err
	}
	if !withSpare {
		shards = shards[:n]
	}
	id := frameID{sumOf(frame), uint8(n - 1)}
	for i, s := range shards {
		shards[i] = slices.Concat(id.header(kindShard), []byte{byte(i), id.last}, s)
	}
	return shards, nil
}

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
