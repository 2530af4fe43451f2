package telephones

import (
	"encoding/binary"
	"sync"
)

// Count describes what a telephone has heard.
type Count struct {
	Packets int // of speech
	Missing int // skipped sequence numbers, without those that came late
	Twice   int // packets whose number had already come
}

// counter counts the packets of a telephone. It follows the sequence numbers of one SSRC (RFC 3550 §5.1).
type counter struct {
	mu      sync.Mutex
	total   Count
	ssrc    uint32
	next    uint16
	seen    [1024]bool // by number modulo 1024, before next
	started bool
}

func (c *counter) count() Count {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.total
}

func (c *counter) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.total, c.started = Count{}, false
}

func (c *counter) add(packet []byte) {
	seq, ssrc := binary.BigEndian.Uint16(packet[2:]), binary.BigEndian.Uint32(packet[8:])
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.started || ssrc != c.ssrc {
		c.started, c.ssrc, c.next = true, ssrc, seq
		c.seen = [1024]bool{}
	}
	ahead := int16(seq - c.next)
	switch {
	case ahead >= 0:
		for n := c.next; n != seq; n++ {
			c.seen[n%1024] = false
		}
		c.total.Missing += int(ahead)
		c.next = seq + 1
	case c.seen[seq%1024]:
		c.total.Twice++
		return
	default:
		c.total.Missing-- // a late packet, which was counted as missing
	}
	c.seen[seq%1024] = true
	c.total.Packets++
}
