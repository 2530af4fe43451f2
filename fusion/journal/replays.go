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
	data []byte
	torn error // why it is incomplete; nil: it isn't
}

// replays keeps the latest converted recordings. Only one is converted at a time, because a few replays at
// once would take the processors from live speech. Others who want the same recording wait and get it from
// here.
type replays struct {
	turn chan struct{} // held by whoever converts
	// The same for a vocoder chip, which takes long but hardly any processor time, so that nobody waits
	// behind it.
	chip chan struct{}

	mu    sync.Mutex
	files map[string][]byte
	order []string // the oldest first
	size  int
}

func newReplays() *replays {
	return &replays{turn: make(chan struct{}, 1), chip: make(chan struct{}, 1), files: make(map[string][]byte)}
}

// get returns a converted recording. If necessary, it waits for its turn and converts it, unless ctx ends
// before.
func (c *replays) get(ctx context.Context, turn chan struct{}, file string, convert func() (replay, error)) (replay, error) {
	if data, there := c.kept(file); there {
		return replay{data: data}, nil
	}
	select {
	case turn <- struct{}{}:
		defer func() { <-turn }()
	case <-ctx.Done():
		return replay{}, ctx.Err()
	}
	if data, there := c.kept(file); there { // converted by the previous holder
		return replay{data: data}, nil
	}
	out, err := convert()
	if err == nil && out.torn == nil { // otherwise the disk may return more at the next attempt
		c.keep(file, out.data)
	}
	return out, err
}

func (c *replays) kept(file string) ([]byte, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	data, there := c.files[file]
	return data, there
}

func (c *replays) keep(file string, data []byte) {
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
