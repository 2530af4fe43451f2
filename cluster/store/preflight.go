package store

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/dgraph-io/badger/v4"
	badgertable "github.com/dgraph-io/badger/v4/table"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// verifyAtOpen is the size up to which Open verifies a whole database, in octets. A larger one is verified in the
// background, except for the tables of a compaction that is due.
const verifyAtOpen = 8 << 20

// preflight checks the files at which badger would end the process, or which it would repair by dropping data.
// unlisted is the last version in a table that the manifest lacks, if that is newer than all listed ones.
func (v *verifier) preflight() (unlisted uint64, err error) {
	c, err := readCatalogue(v.dir, v.key, v.listed.Load())
	if err == nil {
		unlisted, err = v.checkUnlisted(c)
	}
	if osdir.IsEnvironmental(err) || errors.Is(err, badger.ErrInvalidEncryptionKey) {
		return 0, err
	}
	if err != nil { // no note is left: the cause may be a wrong key, and is found again otherwise
		return 0, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	v.listed.Store(c)
	err = v.recall()
	switch levelZero := len(c.levels[0]) + len(filesOfKind(v.dir, "*.mem")); {
	case err != nil:
	case sizeOf(c.all()) <= verifyAtOpen, levelZero > levelZeroStall: // a stall lets further compactions begin
		err = v.verifyThese(context.Background(), c.all(), trustTableFor, 0)
	case levelZero >= levelZeroDue: // on a slow machine, badger's compactors begin it before they can be held
		err = v.verifyThese(context.Background(), c.firstCompaction(), trustTableFor, 0)
	}
	if errors.Is(err, ErrDamaged) {
		err = v.unreadable()
	}
	return unlisted, err
}

// checkUnlisted checks the files beside the manifest's tables: the logs, and tables that badger will remove.
func (v *verifier) checkUnlisted(c *catalogue) (unlisted uint64, err error) {
	keys, err := readDataKeys(v.dir, v.key)
	if err != nil {
		return 0, err
	}
	for _, name := range append(filesOfKind(v.dir, "*.mem"), filesOfKind(v.dir, "*.vlog")...) {
		if err := checkLogHeader(filepath.Join(v.dir, name), keys); err != nil {
			return 0, fmt.Errorf("%s: %w", name, err)
		}
	}
	var listed uint64
	for _, t := range c.tables {
		listed = max(listed, t.maxVersion)
	}
	for _, name := range filesOfKind(v.dir, "*.sst") {
		if id, ok := badgertable.ParseFileID(name); ok && c.tables[id] == nil {
			if t := loadUnlisted(v.dir, id, keys, len(v.key) > 0); t != nil && t.maxVersion > listed {
				unlisted = max(unlisted, t.maxVersion)
			}
		}
	}
	return unlisted, nil
}

// loadUnlisted tries each data key on a table. It returns nil for a table that wasn't written to its end.
func loadUnlisted(dir string, id uint64, keys *badger.KeyRegistry, encrypted bool) *table {
	try := func(keyID uint64) *table {
		defer func() { _ = recover() }() // the wrong key turns the index into nonsense
		if t := (&table{id: id, path: badgertable.NewFilename(id, dir)}); t.loadWithKey(keys, keyID) == nil {
			return t
		}
		return nil
	}
	if !encrypted {
		return try(0)
	}
	for keyID := uint64(1); ; keyID++ {
		if _, err := keys.DataKey(keyID); err != nil {
			return nil
		}
		if t := try(keyID); t != nil {
			return t
		}
	}
}

// checkLogHeader checks that a log begins with the number of a known data key and an initialization vector.
func checkLogHeader(path string, keys *badger.KeyRegistry) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	var header [20]byte
	if _, err := io.ReadFull(f, header[:]); errors.Is(err, io.EOF) {
		return nil // removeEmptyLogs removes it
	} else if err != nil {
		return err
	}
	_, err = keys.DataKey(binary.BigEndian.Uint64(header[:]))
	return err
}

// checkVersion fails if the database lacks the transaction with a version. After a crash, badger has read an unlisted
// table's transactions from its log again. After a cut in the manifest they are gone.
func (d *database) checkVersion(version uint64) error {
	txn := d.badger.NewTransaction(false)
	defer txn.Discard()
	it := txn.NewKeyIterator(metaKey(metaSeq), badger.IteratorOptions{}) // every transaction writes this key
	defer it.Close()
	for it.Rewind(); it.Valid() && it.Item().Version() >= version; it.Next() {
		if it.Item().Version() == version {
			return nil
		}
	}
	return d.verifier.condemn(0, fmt.Errorf("%s has lost a table", badger.ManifestFilename))
}
