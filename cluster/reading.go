package cluster

import (
	"io"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// Reading is a consistent snapshot of the node's whole state and outbox. Keeping it open blocks nobody.
type Reading struct {
	at     Point
	state  *store.Reading
	outbox *store.Reading // nil: the node has none
}

// Reading takes a snapshot. The caller must close it.
func (n *Node) Reading() (*Reading, error) {
	r := &Reading{}
	if n.outbox != nil {
		// Snapshot the outbox first, so that a command delivered in between is in both. It is applied only once.
		r.outbox = n.outbox.store.Snapshot()
	}
	r.state = n.store.Snapshot()
	err := r.state.View(func(tx *store.Tx) (err error) {
		r.at.Index, err = tx.MetaUint(metaApplied)
		return err
	})
	r.at.Term = n.raft.CurrentTerm() // no applied entry has a later term
	if err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// Close ends the Reading.
func (r *Reading) Close() {
	r.state.Close()
	if r.outbox != nil {
		r.outbox.Close()
	}
}

// Point returns the index up to which the state holds every entry of the log, and a term that is no earlier
// than theirs.
func (r *Reading) Point() (index, term uint64) { return r.at.Index, r.at.Term }

// View answers queries from the snapshot.
func (r *Reading) View(f func(*state.View) error) error {
	return r.state.View(func(tx *store.Tx) error { return f(rulebook.Current.View(tx)) })
}

// EachFile visits the files that the state names, and those of commands in the outbox.
func (r *Reading) EachFile(visit func(hash string) error) (err error) {
	held := map[string]bool{}
	if r.outbox != nil {
		if held, err = heldFiles(r.outbox.View); err != nil {
			return err
		}
	}
	err = r.View(func(v *state.View) error {
		return v.EachFile(func(hash string) error {
			delete(held, hash)
			return visit(hash)
		})
	})
	for hash := range held {
		if err == nil {
			err = visit(hash)
		}
	}
	return err
}

// Hash is a hash of all records. Nodes that applied the same log up to the same index have the same hash.
func (r *Reading) Hash() (sum []byte, err error) {
	err = r.state.View(func(tx *store.Tx) error {
		sum, err = state.Hash(tx)
		return err
	})
	return sum, err
}

// Save writes the state in the format that Seed reads.
func (r *Reading) Save(w io.Writer) error { return r.state.Save(w) }

// SaveOutbox writes the outbox in the format that SeedOutbox reads. It reports whether the outbox holds
// anything.
func (r *Reading) SaveOutbox(w io.Writer) (held bool, err error) {
	if r.outbox == nil {
		return false, nil
	}
	err = r.outbox.View(func(tx *store.Tx) error {
		return tx.Scan(nil, nil, false, func(_, _ []byte) (bool, error) {
			held = true
			return false, nil
		})
	})
	if err != nil || !held {
		return false, err
	}
	return true, r.outbox.Save(w)
}
