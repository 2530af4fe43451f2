package store

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dgraph-io/badger/v4/fb"
	"github.com/dgraph-io/badger/v4/pb"
	"github.com/dgraph-io/badger/v4/y"
	"google.golang.org/protobuf/proto"
)

// Badger takes a bad block for the end of its table, and ends the process at a bad index. So we check its checksums
// ourselves. A table's file holds its blocks, then the index, the index's length and its checksum.

// table is one of badger's immutable files.
type table struct {
	id         uint64
	path       string
	cipher     cipher.Block // nil if it isn't encrypted
	firstKey   []byte
	maxVersion uint64
	size       int64

	verifiedAt atomic.Int64 // by verifier.now; 0 if never

	mu      sync.RWMutex // reads share it
	file    *os.File     // open while reads use the table
	index   *mappedIndex
	retired bool // a compaction has removed it, or the database is closed
}

var errChecksum = errors.New("the checksum is wrong")

// load reads what badger reads when it opens a table: the index and the last block.
func (t *table) load() error {
	return t.withFile(func(f *os.File) error {
		index, size, err := t.readIndex(f)
		if err != nil {
			return err
		}
		t.firstKey, t.maxVersion, t.size = bytes.Clone(index.firstKey(0)), index.MaxVersion(), size
		return t.verifyBlocks(f, index, index.OffsetsLength()-1, index.OffsetsLength())
	})
}

// verify reads the whole table.
func (t *table) verify() error {
	t.close(false)
	return t.withFile(func(f *os.File) error {
		index, _, err := t.readIndex(f)
		if err != nil {
			return err
		}
		return t.verifyBlocks(f, index, 0, index.OffsetsLength())
	})
}

// verifySpan verifies what badger needs of the table for a span.
func (t *table) verifySpan(s span) error {
	t.mu.RLock()
	for t.file == nil {
		t.mu.RUnlock()
		if err := t.open(); err != nil {
			return err
		}
		t.mu.RLock()
	}
	defer t.mu.RUnlock()
	from, to, err := t.index.blocksOf(s)
	if err != nil || from == to {
		return err
	}
	return t.verifyBlocks(t.file, t.index.tableIndex, from, to)
}

func isWithin(at *atomic.Int64, now, limit time.Duration) bool {
	then := time.Duration(at.Load())
	return then != 0 && now-then < limit
}

func (t *table) open() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.retired {
		return os.ErrClosed
	}
	if t.file != nil {
		return nil
	}
	f, err := os.Open(t.path)
	if err != nil {
		return err
	}
	index, _, err := t.readIndex(f)
	if err == nil {
		t.index, err = mapIndex(f, index)
	}
	if err != nil {
		return errors.Join(err, f.Close())
	}
	t.file = f
	return nil
}

// close frees what reads have opened. Unless it is for good, the next read opens the table again.
func (t *table) close(forGood bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.retired = t.retired || forGood
	if t.file != nil {
		_, _ = t.index.close(), t.file.Close() // nothing was written
		t.file, t.index = nil, nil
	}
}

func (t *table) withFile(read func(*os.File) error) error {
	f, err := os.Open(t.path)
	if err != nil {
		return err
	}
	defer f.Close()
	return read(f)
}

func (t *table) readIndex(f *os.File) (index tableIndex, size int64, err error) {
	if size, err = f.Seek(0, io.SeekEnd); err != nil {
		return index, 0, err
	}
	const maxFooter = 64 // octets of two lengths and a checksum
	footer := make([]byte, min(size, maxFooter))
	if _, err := f.ReadAt(footer, size-int64(len(footer))); err != nil {
		return index, 0, err
	}
	rest, sum, ok := cutLast(footer)
	if !ok || len(rest) < 4 {
		return index, 0, fmt.Errorf("index: %w", errChecksum)
	}
	length, end := int64(binary.BigEndian.Uint32(rest[len(rest)-4:])), size-int64(len(footer)-len(rest)+4)
	if length <= aes.BlockSize || length > end {
		return index, 0, fmt.Errorf("index: %w", errChecksum)
	}
	data := make([]byte, length)
	if _, err := f.ReadAt(data, end-length); err != nil {
		return index, 0, err
	}
	if !matches(data, sum) {
		return index, 0, fmt.Errorf("index: %w", errChecksum)
	}
	plain := data
	if t.cipher != nil {
		plain = t.decrypt(bytes.Clone(data))
	}
	return tableIndex{fb.GetRootAsTableIndex(plain, 0), data, end - length}, size, nil
}

// blockBuffers keeps the verifying of each read from making garbage.
var blockBuffers = sync.Pool{New: func() any { return new([]byte) }}

// verifyBlocks checks the blocks from one number up to another, which is left out.
func (t *table) verifyBlocks(f *os.File, index tableIndex, from, to int) error {
	const blocksPerRead = 8
	kept := blockBuffers.Get().(*[]byte)
	defer blockBuffers.Put(kept)
	for ; from < to; from += blocksPerRead {
		last := min(from+blocksPerRead, to) - 1
		start, _ := index.place(from)
		_, end := index.place(last)
		*kept = slices.Grow((*kept)[:0], end-start)
		buffer := (*kept)[:end-start]
		if _, err := f.ReadAt(buffer, int64(start)); err != nil {
			return err
		}
		for i := from; i <= last; i++ {
			begin, end := index.place(i)
			if content, sum, ok := cutLast(t.decrypt(buffer[begin-start : end-start])); !ok || !matches(content, sum) {
				return fmt.Errorf("block at octet %d: %w", begin, errChecksum)
			}
		}
	}
	return nil
}

// decrypt works in place. The initialization vector follows the data.
func (t *table) decrypt(data []byte) []byte {
	if t.cipher == nil {
		return data
	}
	data, vector := data[:len(data)-aes.BlockSize], data[len(data)-aes.BlockSize:]
	cipher.NewCTR(t.cipher, vector).XORKeyStream(data, data)
	return data
}

// cutLast splits off the last field of data, which its length follows.
func cutLast(data []byte) (rest, field []byte, ok bool) {
	end := len(data) - 4
	if end < 0 || int64(binary.BigEndian.Uint32(data[end:])) > int64(end) {
		return nil, nil, false
	}
	start := end - int(binary.BigEndian.Uint32(data[end:]))
	return data[:start], data[start:end], true
}

func matches(data, encodedSum []byte) bool {
	var sum pb.Checksum
	return len(data) > 0 && proto.Unmarshal(encodedSum, &sum) == nil && sum.Algo == pb.Checksum_CRC32C &&
		y.CalculateChecksum(data, sum.Algo) == sum.Sum
}
