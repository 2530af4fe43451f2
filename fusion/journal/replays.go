package journal

import (
	"context"
	"sync"
)

// maxCachedOctets is how many octets of converted recordings are kept. Players request a recording in parts,
// and a vocoder chip converts it only in real time.
const maxCachedOctets = 16 << 20

// replay is a converted recording.
type replay struct {
	data    []byte
	readErr error // why it is incomplete; nil: it isn't
}

// replayCache keeps the latest converted recordings. Only one is converted at a time, because a few replays
// at once would take the processors from live speech. Other requests for the same recording wait, and get it
// from the cache.
type replayCache struct {
	cpuSlot chan struct{} // a semaphore, held during a conversion
	// A separate semaphore for a vocoder chip, which takes long but hardly any processor time. Other conversions
	// needn't wait for it.
	vocoderSlot chan struct{}

	mu    sync.Mutex
	files map[string][]byte
	order []string // the oldest first
	size  int
}

func newReplayCache() *replayCache {
	return &replayCache{cpuSlot: make(chan struct{}, 1), vocoderSlot: make(chan struct{}, 1), files: make(map[string][]byte)}
}

// get returns a converted recording. If it isn't cached, get acquires slot and converts it, unless ctx ends
// first.
func (c *replayCache) get(ctx context.Context, slot chan struct{}, file string, convert func() (replay, error)) (replay, error) {
	if data, ok := c.lookup(file); ok {
		return replay{data: data}, nil
	}
	select {
	case slot <- struct{}{}:
		defer func() { <-slot }()
	case <-ctx.Done():
		return replay{}, ctx.Err()
	}
	if data, ok := c.lookup(file); ok { // converted by the previous holder
		return replay{data: data}, nil
	}
	out, err := convert()
	if err == nil && out.readErr == nil { // otherwise the disk may return more at the next attempt
		c.store(file, out.data)
	}
	return out, err
}

func (c *replayCache) lookup(file string) ([]byte, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	data, ok := c.files[file]
	return data, ok
}

func (c *replayCache) store(file string, data []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.files[file] = data
	c.order, c.size = append(c.order, file), c.size+len(data)
	for c.size > maxCachedOctets && len(c.order) > 1 {
		c.size -= len(c.files[c.order[0]])
		delete(c.files, c.order[0])
		c.order = c.order[1:]
	}
}
