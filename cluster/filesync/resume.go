package filesync

import (
	"context"
	"errors"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/files"
)

// Resumer receives files from other sites. If another node had the link before, the transfer continues from
// that node's partial file. Only the first attempt does so, because that partial file may be damaged.
type Resumer struct {
	Store  *files.Store
	Keeper *Keeper

	mu      sync.Mutex
	resumed map[string]bool // files that other nodes were asked for
}

// Receive begins or continues a file.
func (c *Resumer) Receive(name string, size int64) (*files.Part, error) {
	p, err := c.Store.Receive(name, size)
	if err != nil || !c.isFirstAttempt(name) {
		return p, err
	}
	// Only a full disk is fatal. After any other error the other site sends the rest.
	if err := c.Keeper.Resume(context.Background(), name, p); fusion.FaultOf(err) == fusion.Full {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

// maxResumed limits how many files are remembered in Resumer.resumed.
const maxResumed = 10_000

// isFirstAttempt reports whether a file is received for the first time since the start. It forgets all files
// when there are too many.
func (c *Resumer) isFirstAttempt(name string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.resumed[name] {
		return false
	}
	if c.resumed == nil || len(c.resumed) >= maxResumed {
		c.resumed = make(map[string]bool)
	}
	c.resumed[name] = true
	return true
}
