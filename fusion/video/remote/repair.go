package remote

import (
	"encoding/binary"
	"math"
	"sync"

	"github.com/klauspost/reedsolomon"
)

// Forward error correction: each block of up to maxBlock datagrams with pictures is followed by repair
// datagrams. They are a Reed-Solomon code over the block's datagrams, each with its length in front
// and padded with zeros.
const (
	maxBlock        = 16
	maxRepairs      = 8
	acceptedFailure = 0.005 // accepted probability that a block can't be restored
	maxLoss         = 900   // highest loss that is believed, of a thousand datagrams
)

// repairCount returns how many repair datagrams a block of k needs if loss of a thousand datagrams are lost.
func repairCount(k int, loss uint16) int {
	p := float64(max(loss, 5)) / 1000
	for m := range maxRepairs {
		if failureProbability(k+m, m, p) < acceptedFailure {
			return m
		}
	}
	return maxRepairs
}

// failureProbability returns the probability that more than m of n datagrams are lost.
func failureProbability(n, m int, p float64) float64 {
	whole, one := 0.0, math.Pow(1-p, float64(n))
	for i := range m + 1 {
		whole += one
		one *= float64(n-i) / float64(i+1) * p / (1 - p)
	}
	return 1 - whole
}

// encoderCache keeps the encoders by their sizes, since making one costs more than using it.
type encoderCache struct {
	mu     sync.Mutex
	bySize map[[2]int]reedsolomon.Encoder
}

func (c *encoderCache) get(pictures, repairs int) (reedsolomon.Encoder, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	size := [2]int{pictures, repairs}
	if e := c.bySize[size]; e != nil {
		return e, nil
	}
	e, err := reedsolomon.New(pictures, repairs, reedsolomon.WithMaxGoroutines(1),
		reedsolomon.WithInversionCache(false))
	if err != nil {
		return nil, err
	}
	if c.bySize == nil {
		c.bySize = make(map[[2]int]reedsolomon.Encoder)
	}
	c.bySize[size] = e
	return e, nil
}

// shardHeaderSize is the length of what precedes a datagram in its code: its length and kind.
const shardHeaderSize = 3

// appendShard writes the part of a datagram that the code covers: everything that its number and its block
// don't tell.
func appendShard(b, datagram []byte) []byte {
	b = append(binary.BigEndian.AppendUint16(b, uint16(len(datagram)-headerSize)), datagram[0])
	return append(b, datagram[headerSize:]...)
}

// datagramOfShard restores the datagram.
func datagramOfShard(b []byte, h header) ([]byte, bool) {
	if len(b) < shardHeaderSize {
		return nil, false
	}
	n := int(binary.BigEndian.Uint16(b))
	h.kind = b[2]
	if _, _, is := parsePictureKind(h.kind); n+shardHeaderSize > len(b) || !is || n+headerSize <= pictureHeaderSize {
		return nil, false
	}
	return append(h.append(make([]byte, 0, headerSize+n)), b[shardHeaderSize:shardHeaderSize+n]...), true
}
