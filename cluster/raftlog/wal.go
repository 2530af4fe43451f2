package raftlog

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// segmentSize is the disk space that each segment of the log reserves.
const segmentSize = 16 << 20

// Options configure a log.
type Options struct {
	Dir      string
	Deadline time.Duration // for one write
	Key      []byte        // AES key of 16, 24 or 32 octets that encrypts the entries; nil: unencrypted
	Logger   hclog.Logger
	Under    func(raft.LogStore) raft.LogStore // tests: wraps the store below the deadline; may be nil
}

// Open opens the log in a directory, and creates it if there is none. It cuts off a write that was torn by a
// power cut, since that was never acknowledged. Close the returned io.Closer to close the log.
func Open(o Options) (*Log, io.Closer, error) {
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, nil, fmt.Errorf("open raft log: %w", err)
	}
	w, err := openGuarded(o)
	if err != nil {
		return nil, nil, fmt.Errorf("open raft log: %w", err)
	}
	var entries raft.LogStore = summed{w} // adds a checksum to each entry; with a key, encryption replaces it
	if len(o.Key) > 0 {
		if entries, err = Seal(w, o.Key); err != nil {
			return nil, nil, errors.Join(err, w.Close())
		}
	}
	if o.Under != nil {
		entries = o.Under(entries)
	}
	return Wrap(entries, w, o.Deadline), w, nil
}
