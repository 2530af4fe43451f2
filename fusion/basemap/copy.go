package basemap

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/files"
)

const (
	// damagedPause is the wait after a file has arrived with the wrong hash. It doubles each time.
	damagedPause    = 10 * time.Minute
	maxDamagedPause = 24 * time.Hour
)

var (
	errNoSource    = fusion.E(fusion.CutOff, "map_no_source", "no reachable node has the map's file")
	errCopyDamaged = fusion.E(fusion.Broken, "map_copy_damaged", "the other node's file is damaged")
)

// copier decides which lacking file is fetched from which node. It takes one range of each in turn, so that a large
// file holds up no other.
type copier struct {
	Config
	shelf *shelf
	wake  chan struct{}
	parts map[fusion.ID]*files.Part // stay open between steps, since opening reads them; only Run uses them

	mu       sync.Mutex
	attempts map[fusion.ID]attempt // has only the files that are lacking
}

// attempt is the outcome of a file's last step.
type attempt struct {
	node  string // has the file
	err   error
	at    time.Time
	pause time.Duration // after the latest damaged copy
}

func newCopier(cfg Config, s *shelf) *copier {
	return &copier{Config: cfg, shelf: s, wake: make(chan struct{}, 1), parts: make(map[fusion.ID]*files.Part)}
}

func (c *copier) attemptAt(id fusion.ID) attempt {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.attempts[id]
}

// advance takes one step for each lacking file, and asks to be called again if one has succeeded.
func (c *copier) advance(ctx context.Context, listed []state.MapFile) {
	attempts := make(map[fusion.ID]attempt)
	for _, f := range listed {
		c.shelf.verifyIfDoubted(ctx, f)
		if c.shelf.hasIntact(f) {
			continue
		}
		last := c.attemptAt(f.ID)
		if errors.Is(last.err, errCopyDamaged) && c.Now().Sub(last.at) < last.pause {
			attempts[f.ID] = last
			continue
		}
		node, err := c.step(ctx, f)
		attempts[f.ID] = c.conclude(ctx, f, attempt{node, err, c.Now(), last.pause})
		if err == nil {
			jobs.Poke(c.wake)
		} else if last.err == nil && ctx.Err() == nil {
			c.Log.Warn("this node lacks a base map", "map", f.Label.Name, "error", err)
		}
	}
	c.closePartsExcept(attempts)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.attempts = attempts
}

// conclude completes an attempt in which a damaged file was involved.
func (c *copier) conclude(ctx context.Context, f state.MapFile, a attempt) attempt {
	switch {
	case errors.Is(a.err, errCopyDamaged):
		a.pause = min(max(2*a.pause, damagedPause), maxDamagedPause)
		if a.node != "" {
			_, _ = c.get(ctx, a.node, "files/"+f.ID.String()+"/verify") // the next damaged copy asks again
		}
	case errors.Is(a.err, errNoSource) && c.shelf.has(f):
		a.err = errFileDamaged
	}
	return a
}

// sources lists the other nodes. The last source of a file comes first, unless its file was damaged.
func (c *copier) sources(id fusion.ID) []string {
	names, last := c.otherNames(), c.attemptAt(id)
	first := max(0, slices.Index(names, last.node))
	if errors.Is(last.err, errCopyDamaged) {
		first = min(first+1, len(names))
	}
	return slices.Concat(names[first:], names[:first])
}

// step adds the next range to a file, and shelves the file when it is complete. It returns the node that sent it.
func (c *copier) step(ctx context.Context, f state.MapFile) (node string, err error) {
	var data []byte
	if offset := c.offsetOf(f.ID); offset < f.Content.Size {
		if node, data, err = c.fetch(ctx, f.ID, offset, f.Content.Size-offset); err != nil {
			return node, err
		}
	}
	part, err := c.partOf(ctx, f)
	if err != nil {
		return node, err
	}
	if _, err = part.Write(data); err == nil && part.Offset() < part.Size() {
		return node, nil
	}
	defer c.closePart(f.ID) // after a failure too, since only reading it again shows what the disk has
	if err == nil {
		err = part.Commit()
	}
	if fusion.ReasonOf(err) == "hash_mismatch" {
		err = errCopyDamaged
	}
	return node, err
}

// fetch gets the next range from the first node that has it. A broken link may bring only its beginning.
func (c *copier) fetch(ctx context.Context, id fusion.ID, offset, rest int64) (node string, _ []byte, _ error) {
	noRoom := c.room(rest)
	if noRoom != nil {
		rest = 1 // only finds a node that can lend tiles
	}
	for _, node := range c.sources(id) {
		data, err := c.Fetch(ctx, node, id, offset, rest)
		if runs04(err) {
			data = c.fetchFrom04(ctx, node, id, offset, rest)
		}
		if len(data) > 0 {
			return node, data, noRoom
		}
	}
	return "", nil, errNoSource
}

func (c *copier) offsetOf(id fusion.ID) int64 {
	if part := c.parts[id]; part != nil {
		return part.Offset()
	}
	return sizeOf(c.shelf.path(id) + partSuffix)
}

// partOf begins or resumes a file's partial copy.
func (c *copier) partOf(ctx context.Context, f state.MapFile) (*files.Part, error) {
	if part := c.parts[f.ID]; part != nil {
		return part, nil
	}
	shelve := func(path string) error { return c.shelf.put(f.ID, path) }
	path, name := c.shelf.path(f.ID)+partSuffix, files.Prefix+f.Content.Hash
	part, err := files.ReceivePlain(ctx, path, name, f.Content.Size, shelve)
	if err == nil {
		c.parts[f.ID] = part
	}
	return part, err
}

func (c *copier) closePart(id fusion.ID) {
	_ = c.parts[id].Close() // whatever is lost is fetched again
	delete(c.parts, id)
}

// closePartsExcept closes the partial copies of files that are no longer lacking.
func (c *copier) closePartsExcept(lacking map[fusion.ID]attempt) {
	for id := range c.parts {
		if _, lacks := lacking[id]; !lacks {
			c.closePart(id)
		}
	}
}

// borrowTile gets one tile of a lacking file from another node.
func (c *copier) borrowTile(ctx context.Context, id fusion.ID, a tile.Address) ([]byte, error) {
	if errors.Is(c.attemptAt(id).err, errNoSource) {
		return nil, errNoSource
	}
	for _, node := range c.sources(id) {
		if data, err := c.get(ctx, node, fmt.Sprintf("files/%s/%s", id, a)); err == nil {
			return data, nil
		}
	}
	return nil, errNoSource
}
