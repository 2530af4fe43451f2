package delivery

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion"
)

// Kind is a kind of Entry.
type Kind string

// The kinds of entries.
const (
	Message Kind = "message"
	File    Kind = "file"
	Burst   Kind = "burst"
)

// Entry is something that a server has acknowledged.
type Entry struct {
	Kind Kind          `json:"kind"`
	ID   string        `json:"id"`  // request ID, or hash of the file, or burst ID
	Sum  string        `json:"sum"` // text of the message, or hash of the file or recording; a recording's may be unknown
	To   fusion.Number `json:"to"`
}

// Ledger records what a server has acknowledged to a test, so that the test can check later that nothing
// was lost. It is safe for concurrent use.
type Ledger struct {
	Repeats atomic.Int64 // requests that were repeated

	mu      sync.Mutex
	file    *os.File // nil: only in memory
	entries []Entry
	known   map[string]bool
}

// ErrLedger means that the ledger can't be written. Then the following results would prove nothing.
var ErrLedger = errors.New("ledger: the file")

// New returns a ledger in memory.
func New() *Ledger { return &Ledger{known: make(map[string]bool)} }

// Open opens or creates a ledger in a file. It removes an incomplete last line, which nobody has relied on.
func Open(path string) (*Ledger, error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLedger, err)
	}
	l := New()
	l.file = file
	validSize := int64(0)
	r := bufio.NewReader(file)
	for {
		line, err := r.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			break
		}
		var e Entry
		if err == nil {
			err = json.Unmarshal(line, &e)
		}
		if err != nil {
			return nil, errors.Join(fmt.Errorf("%w: %w", ErrLedger, err), file.Close())
		}
		validSize += int64(len(line))
		l.enter(e)
	}
	_, seekErr := file.Seek(validSize, io.SeekStart)
	if err := errors.Join(file.Truncate(validSize), seekErr); err != nil {
		return nil, errors.Join(fmt.Errorf("%w: %w", ErrLedger, err), file.Close())
	}
	return l, nil
}

func (l *Ledger) enter(e Entry) {
	l.entries = append(l.entries, e)
	l.known[string(e.Kind)+e.ID] = true
}

// Acknowledged makes an entry, unless there is one already.
func (l *Ledger) Acknowledged(e Entry) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.known[string(e.Kind)+e.ID] {
		return nil
	}
	if l.file != nil {
		raw, err := json.Marshal(e)
		if err == nil {
			_, err = l.file.Write(append(raw, '\n'))
		}
		if err = errors.Join(err, l.file.Sync()); err != nil {
			return fmt.Errorf("%w: %w", ErrLedger, err)
		}
	}
	l.enter(e)
	return nil
}

// Entries returns what has been acknowledged so far, in order.
func (l *Ledger) Entries() []Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.entries)
}

// Count returns the number of entries of a kind.
func (l *Ledger) Count(k Kind) (n int) {
	for _, e := range l.Entries() {
		if e.Kind == k {
			n++
		}
	}
	return n
}

// Close closes the file.
func (l *Ledger) Close() error {
	if l.file == nil {
		return nil
	}
	return l.file.Close()
}
