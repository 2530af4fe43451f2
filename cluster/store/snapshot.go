package store

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/dgraph-io/badger/v4"
)

// A saved state is a stream: saveMagic, then the length and octets of each key and value, then a zero length
// and the SHA-256 of everything before.
const saveMagic = "guantong state sha256 1\n"

// maxRecord is the largest key or value that Load accepts.
const maxRecord = 2 << 20

// Reading is a consistent snapshot of the state, which even outlives a Load. Making one is instant, and it
// holds no lock.
type Reading struct {
	txn      *badger.Txn
	verifier *verifier
	close    func()
}

// Snapshot takes a Reading. The caller must close it.
func (s *Store) Snapshot() *Reading {
	d := s.acquireDB()
	txn := d.badger.NewTransaction(false)
	return &Reading{txn: txn, verifier: d.verifier, close: sync.OnceFunc(func() { txn.Discard(); s.releaseDB(d) })}
}

// Close ends the Reading.
func (r *Reading) Close() { r.close() }

// View reads the snapshot.
func (r *Reading) View(f func(*Tx) error) error {
	return committed{txn: r.txn, verifier: r.verifier}.view(f)
}

// Save writes all records, including the metadata. If the store is damaged, it fails before it has written the final
// hash.
func (r *Reading) Save(w io.Writer) error {
	if err := writeSaved(w, r.eachVerified); err != nil {
		return fmt.Errorf("save state: %w", err)
	}
	return nil
}

// eachVerified visits the content, and then fails if it may have been incomplete.
func (r *Reading) eachVerified(visit func(key, value []byte) error) (err error) {
	defer r.verifier.explainPanic(&err)
	const reverse, maxAge, fullSpeed = false, 0, 0
	if err := r.verifier.damage(); err != nil {
		return err
	}
	if err := eachRecord(r.txn, reverse, visit); err != nil {
		return err
	}
	return r.verifier.verifyTables(context.Background(), maxAge, fullSpeed)
}

// writeSaved writes the records that each visits as a saved state.
func writeSaved(w io.Writer, each func(visit func(key, value []byte) error) error) error {
	sum := sha256.New()
	out := bufio.NewWriterSize(io.MultiWriter(w, sum), 64<<10)
	_, _ = out.WriteString(saveMagic) // a bufio.Writer keeps its error until Flush
	if err := each(func(key, value []byte) error { return saveRecord(out, key, value) }); err != nil {
		return err
	}
	_ = out.WriteByte(0)
	if err := out.Flush(); err != nil {
		return err
	}
	_, err := w.Write(sum.Sum(nil))
	return err
}

// eachRecord visits the content, unverified.
func eachRecord(txn *badger.Txn, reverse bool, visit func(key, value []byte) error) error {
	it := txn.NewIterator(badger.IteratorOptions{Reverse: reverse})
	defer it.Close()
	for it.Rewind(); it.Valid(); it.Next() {
		if isInternal(it.Item().Key()) {
			continue
		}
		if err := it.Item().Value(func(v []byte) error { return visit(it.Item().Key(), v) }); err != nil {
			return err
		}
	}
	return nil
}

// isInternal tells whether a record describes this store itself, such as the transaction numbers, and not its
// content.
func isInternal(key []byte) bool {
	return bytes.HasPrefix(key, metaKey("ring")) || bytes.Equal(key, metaKey(metaSeq)) || bytes.Equal(key, metaKey(metaLoading))
}

func saveRecord(out *bufio.Writer, parts ...[]byte) error {
	for _, p := range parts {
		_, _ = out.Write(binary.AppendUvarint(nil, uint64(len(p))))
		if _, err := out.Write(p); err != nil {
			return err
		}
	}
	return nil
}

// Check reads a saved state to its end and tells whether Load would accept it.
func Check(r io.Reader) error {
	in := bufio.NewReaderSize(r, 64<<10)
	if err := loadRecords(in, func(_, _ []byte) error { return nil }); err != nil {
		return err
	}
	if _, err := in.ReadByte(); !errors.Is(err, io.EOF) {
		return errors.Join(errAltered, err)
	}
	return nil
}

// SavedUint returns a number from the metadata of a saved state (SetMetaUint), or 0 if there is none with
// this name.
func SavedUint(r io.Reader, name string) (v uint64, err error) {
	errStop := errors.New("found")
	err = loadRecords(r, func(key, value []byte) error {
		if bytes.Equal(key, metaKey(name)) && len(value) == 8 {
			v = binary.BigEndian.Uint64(value)
			return errStop
		}
		if key[0] != spaceMeta { // metadata comes first
			return errStop
		}
		return nil
	})
	if errors.Is(err, errStop) {
		err = nil
	}
	return v, err
}

var errAltered = errors.New("store: a saved state is cut or altered")

func loadRecords(r io.Reader, set func(key, value []byte) error) error {
	sum := sha256.New()
	buffered, ok := r.(*bufio.Reader)
	if !ok {
		buffered = bufio.NewReaderSize(r, 64<<10)
	}
	in := &hashingReader{r: buffered, sum: sum}
	head := make([]byte, len(saveMagic))
	if _, err := io.ReadFull(in, head); err != nil || string(head) != saveMagic {
		return errors.Join(errors.New("store: not a saved state"), err)
	}
	for {
		key, err := loadPart(in)
		if err != nil {
			return err
		}
		if len(key) == 0 {
			break
		}
		value, err := loadPart(in)
		if err != nil {
			return err
		}
		if err := set(key, value); err != nil {
			return err
		}
	}
	want := sum.Sum(nil)
	got := make([]byte, len(want))
	if _, err := io.ReadFull(in.r, got); err != nil || !bytes.Equal(got, want) {
		return errors.Join(errAltered, err)
	}
	return nil
}

func loadPart(in *hashingReader) ([]byte, error) {
	n, err := binary.ReadUvarint(in)
	if err != nil || n > maxRecord {
		return nil, errors.Join(errAltered, err)
	}
	part := make([]byte, n)
	if _, err = io.ReadFull(in, part); err != nil {
		return nil, errors.Join(errAltered, err)
	}
	return part, nil
}

// hashingReader hashes everything that is read through it.
type hashingReader struct {
	r   *bufio.Reader
	sum io.Writer
}

func (s *hashingReader) Read(p []byte) (int, error) {
	n, err := s.r.Read(p)
	_, _ = s.sum.Write(p[:n]) // a hash never fails
	return n, err
}

func (s *hashingReader) ReadByte() (byte, error) {
	b, err := s.r.ReadByte()
	if err == nil {
		_, _ = s.sum.Write([]byte{b})
	}
	return b, err
}
