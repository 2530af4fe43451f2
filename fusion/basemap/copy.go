package basemap

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap/intake"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	// A step copies as much as the rate allows in a second, and at most maxStep octets.
	maxStep     = 256 << 20
	stepTimeout = time.Minute
	// damagedPause is the wait after a file has arrived with the wrong hash. It doubles each time.
	damagedPause    = 10 * time.Minute
	maxDamagedPause = 24 * time.Hour
)

var (
	errNoSource    = fusion.E(fusion.CutOff, "map_no_source", "no reachable node has the map's file")
	errCopyDamaged = fusion.E(fusion.Broken, "map_copy_damaged", "the other node's file is damaged")
)

// copier fetches the files that this node lacks. It copies in steps, so that a large file holds up no other.
type copier struct {
	Config
	shelf *shelf
	wake  chan struct{}
	pace  *rate.Limiter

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
	return &copier{Config: cfg, shelf: s, wake: make(chan struct{}, 1),
		pace: rate.NewLimiter(rate.Limit(cfg.CopyRate), int(min(cfg.CopyRate, maxStep)))}
}

func (c *copier) attemptAt(id fusion.ID) attempt {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.attempts[id]
}

// advance takes one step for each lacking file, and asks to be called again if one has succeeded.
func (c *copier) advance(ctx context.Context, files []state.MapFile) {
	attempts := make(map[fusion.ID]attempt)
	for _, f := range files {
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

func (c *copier) step(ctx context.Context, f state.MapFile) (node string, err error) {
	part := c.shelf.path(f.ID) + partSuffix
	if sizeOf(part) < f.Content.Size {
		if node, err = c.extend(ctx, f, part); err != nil || sizeOf(part) < f.Content.Size {
			return node, err
		}
	}
	hash, _, err := intake.Hash(ctx, part)
	if err != nil {
		return node, err
	}
	if hash != f.Content.Hash {
		return node, errors.Join(errCopyDamaged, os.Remove(part))
	}
	return node, c.shelf.put(f.ID, part)
}

// extend appends the next octets to a partial file, from the first node that has them.
func (c *copier) extend(ctx context.Context, f state.MapFile, part string) (node string, err error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	offset := sizeOf(part)
	length := min(f.Content.Size-offset, int64(c.pace.Burst()))
	span := http.Header{"Range": {fmt.Sprintf("bytes=%d-%d", offset, offset+length-1)}}
	for _, node := range c.sources(f.ID) {
		body, err := c.ask(ctx, node, "files/"+f.ID.String(), span)
		if err != nil {
			continue
		}
		if err = cmp.Or(c.room(f.Content.Size-offset), c.pace.WaitN(ctx, int(length))); err == nil {
			err = writeAt(part, offset, io.LimitReader(body, length))
		}
		_ = body.Close()
		if sizeOf(part) > offset {
			return node, nil // a slow link has brought less than was asked for
		}
		return node, cmp.Or(err, io.ErrNoProgress)
	}
	return "", errNoSource
}

// writeAt writes into a file, and waits for the disk.
func writeAt(name string, offset int64, r io.Reader) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.NewOffsetWriter(f, offset), r)
	return errors.Join(err, f.Sync(), f.Close())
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
