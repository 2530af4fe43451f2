package servers

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// backUp updates a node's backup, and returns its refusal. Either way, the backup that is there must be whole.
func (d *rotDrill) backUp(ctx context.Context, n *site.Node, damage string) (refusal error) {
	dir := n.Data() + "-backup"
	_, refusal = n.Tool(ctx, "backup", "-to", dir, "-key", d.keyFile)
	key, err := sealed.ReadKey(d.keyFile)
	if err == nil {
		reader := &backupReader{drill: d, isCurrent: refusal == nil}
		_, err = backup.Read(ctx, backup.Options{Dir: dir, Key: key, Room: func(int64) error { return nil }}, reader)
		if err == nil && reader.files != rotFiles {
			err = fmt.Errorf("%d of %d files", reader.files, rotFiles)
		}
		if err == nil && len(reader.missing) > 0 {
			err = fmt.Errorf("message %s is missing or altered", reader.missing[0].ID)
		}
	}
	if err != nil {
		d.badBackups = append(d.badBackups, fmt.Sprintf("%s: a bad backup: %v", damage, err))
	}
	return refusal
}

// backupReader implements backup.Target, and compares the backup with what the site was given.
type backupReader struct {
	drill     *rotDrill
	isCurrent bool // it must have the latest messages too
	files     int
	missing   []delivery.Entry // the messages that it lacks so far
}

// HasFile implements backup.Target.
func (*backupReader) HasFile(string) bool { return false }

// File implements backup.Target. Its reader checks the hash.
func (r *backupReader) File(_ string, in io.Reader) error {
	r.files++
	_, err := io.Copy(io.Discard, in)
	return err
}

// Extra implements backup.Target.
func (*backupReader) Extra(_ string, in io.Reader) error {
	_, err := io.Copy(io.Discard, in)
	return err
}

// Outbox implements backup.Target. A node that had no leader for a moment holds the latest messages there.
func (r *backupReader) Outbox(open func() (io.ReadCloser, error)) error {
	return r.restore(open, func(tx *store.Tx) error {
		return tx.Scan(nil, nil, false, func(_, held []byte) (bool, error) {
			r.missing = slices.DeleteFunc(r.missing, func(e delivery.Entry) bool { return bytes.Contains(held, []byte(e.Sum)) })
			return true, nil
		})
	})
}

// State implements backup.Target.
func (r *backupReader) State(_ backup.About, open func() (io.ReadCloser, error)) error {
	return r.restore(open, func(tx *store.Tx) error { return r.compare(rulebook.Current.View(tx)) })
}

func (r *backupReader) restore(open func() (io.ReadCloser, error), read func(*store.Tx) error) (err error) {
	dir := filepath.Join(r.drill.Dir, "restored")
	s, err := store.Open(store.Options{Dir: filepath.Join(dir, "state")})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close(), os.RemoveAll(dir)) }()
	saved, err := open()
	if err != nil {
		return err
	}
	if err := errors.Join(s.Load(saved), saved.Close()); err != nil {
		return err
	}
	return s.View(read)
}

func (r *backupReader) compare(v *state.View) error {
	units, err := v.Units()
	if err := errors.Join(err, r.drill.checkPeople(units)); err != nil || !r.isCurrent {
		return err
	}
	for _, e := range r.drill.ledger.Entries() {
		if e.Kind != delivery.Message {
			continue
		}
		id, err := fusion.ParseID(e.ID)
		if m, readErr := v.Message(id); err != nil || readErr != nil || m.Text != e.Sum {
			r.missing = append(r.missing, e)
		}
	}
	return nil
}
