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
	minLoss         = 5     // lowest loss rate that is assumed, per thousand datagrams
	maxLoss         = 900   // highest loss rate that a neighbour may report, per thousand datagrams
)

// repairCount returns how many repair datagrams a block needs, given its count of picture datagrams and the
// loss rate per thousand.
func repairCount(pictures int, loss uint16) int {
	p := float64(max(loss, minLoss)) / 1000
	for m := range maxRepairs {
		if failureProbability(pictures+m, m, p) < acceptedFailure {
			return m
		}
	}
	return maxRepairs
}

// failureProbability returns the probability that more than m of n datagrams are lost, if each is lost with
// probability p (the tail of the binomial distribution).
func failureProbability(n, m int, p float64) float64 {
	cumulative, term := 0.0, math.Pow(1-p, float64(n))
	for i := range m + 1 {
		cumulative += term
		term *= float64(n-i) / float64(i+1) * p / (1 - p)
	}
	return 1 - cumulative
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

// shardHeaderSize covers the datagram's length (2 octets) and kind (1), with which a shard begins.
const shardHeaderSize = 3

// appendShard appends a datagram as a Reed-Solomon shard. Of the header it keeps only the kind, since the
// receiver can derive the rest from the block.
func appendShard(b, datagram []byte) []byte {
	b = append(binary.BigEndian.AppendUint16(b, uint16(len(datagram)-headerSize)), datagram[0])
	return append(b, datagram[headerSize:]...)
}

// datagramOfShard is the inverse of appendShard. h supplies the rest of the header.
func datagramOfShard(b []byte, h header) ([]byte, bool) {
	if len(b) < shardHeaderSize {
		return nil, false
	}
	n := int(binary.BigEndian.Uint16(b))
	h.kind = b[2]
	_, _, isPicture := parsePictureKind(h.kind)
	truncated := n+shardHeaderSize > len(b)
	noPayload := n+headerSize <= pictureHeaderSize
	if truncated || !isPicture || noPayload {
		return nil, false
	}
	return append(h.append(make([]byte, 0, headerSize+n)), b[shardHeaderSize:shardHeaderSize+n]...), true
}
