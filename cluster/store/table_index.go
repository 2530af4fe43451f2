package store

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"runtime/debug"
	"sort"

	"github.com/dgraph-io/badger/v4/fb"
	"github.com/dgraph-io/badger/v4/y"
	flatbuffers "github.com/google/flatbuffers/go"
	"golang.org/x/sys/unix"
)

// tableIndex says where a table's blocks are, and has its Bloom filter. It is a copy whose checksum was right.
type tableIndex struct {
	*fb.TableIndex
	stored []byte // as in the file, so encrypted if the table is
	start  int64  // in the file
}

func (x tableIndex) entry(block int) (b fb.BlockOffset) {
	x.Offsets(&b, block)
	return b
}

func (x tableIndex) firstKey(block int) []byte {
	b := x.entry(block)
	return y.ParseKey(b.KeyBytes())
}

func (x tableIndex) place(block int) (start, end int) {
	b := x.entry(block)
	return int(b.Offset()), int(b.Offset() + b.Len())
}

// mappedIndex is an index as badger sees it. Badger checks it once, and then reads it from the mapped file, whose
// pages may come back from the disk damaged. So each read compares the octets that guide it with our copy.
type mappedIndex struct {
	tableIndex
	pages   []byte // the mapping, which begins at a page
	live    []byte // the index in it
	filter  y.Filter
	headEnd int // the octets before say where the filter and the list are
	listAt  int // the list has a pointer to each block's entry
}

const (
	pointerSize = 4  // in a flatbuffer, and also of a length
	vtableSize  = 10 // it says where an entry's three fields are
)

func mapIndex(f *os.File, index tableIndex) (*mappedIndex, error) {
	before := int(index.start % int64(os.Getpagesize()))
	pages, err := unix.Mmap(int(f.Fd()), index.start-int64(before), before+len(index.stored), unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		return nil, err
	}
	const listField = 4 // the first one of fb.TableIndex
	root := index.Table()
	m := &mappedIndex{tableIndex: index, pages: pages, live: pages[before:], filter: index.BloomFilterBytes()}
	m.listAt = int(root.Vector(flatbuffers.UOffsetT(root.Offset(listField))))
	m.headEnd = m.listAt
	if len(m.filter) > 0 {
		m.headEnd = m.offsetOf(m.filter)
	}
	return m, nil
}

func (m *mappedIndex) close() error { return unix.Munmap(m.pages) }

// offsetOf returns where a field begins in the index.
func (m *mappedIndex) offsetOf(field []byte) int { return cap(m.Table().Bytes) - cap(field) }

func (m *mappedIndex) isIntact(at, length int) bool {
	return bytes.Equal(m.live[at:at+length], m.stored[at:at+length])
}

// blocksOf returns the blocks that badger reads for a span, without the one at to. It fails if the mapped index would
// lead badger elsewhere.
func (m *mappedIndex) blocksOf(s span) (from, to int, err error) {
	if s.single && len(m.filter) > 0 && !m.filter.MayContainKey(s.from) {
		return 0, 0, nil
	}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if fault := recover(); fault != nil { // a bad sector, or a compaction has just emptied the file
			err = fmt.Errorf("index: %v", fault)
		}
	}()
	intact := m.isIntact(0, m.headEnd) && m.isIntact(m.listAt-pointerSize, pointerSize) &&
		(!s.single || m.isFilterIntact(s.from))
	firstKey := func(block int) []byte {
		key, ok := m.checkedKey(block)
		intact = intact && ok
		return key
	}
	// Badger's own binary search visits no entry but those of these two, and those between their results.
	blocks := m.OffsetsLength()
	from = max(sort.Search(blocks, func(i int) bool { return bytes.Compare(firstKey(i), s.from) >= 0 })-1, 0)
	to = max(sort.Search(blocks, func(i int) bool { return bytes.Compare(firstKey(i), s.to) > 0 }), from+1)
	if s.reverse { // seeking backward first looks at the next block
		to = min(to+1, blocks)
	}
	for i := from; i < to; i++ {
		firstKey(i)
	}
	if !intact {
		return 0, 0, fmt.Errorf("index: %w", errChecksum)
	}
	return from, to, nil
}

// isFilterIntact compares the bits that stand for a key, and the last octet, which says how many they are.
func (m *mappedIndex) isFilterIntact(key []byte) bool {
	last := len(m.filter) - 1
	if last < 1 {
		return true
	}
	hash := y.Hash(key)
	step := hash>>17 | hash<<15
	for range m.filter[last] {
		if !m.isIntact(m.headEnd+int(hash%uint32(8*last)/8), 1) {
			return false
		}
		hash += step
	}
	return m.isIntact(m.headEnd+last, 1)
}

// checkedKey is firstKey, and compares the block's pointer, its entry up to the end of its key, and its vtable.
func (m *mappedIndex) checkedKey(block int) (key []byte, intact bool) {
	b := m.entry(block)
	key, at := b.KeyBytes(), int(b.Table().Pos)
	vtable := at - int(int32(binary.LittleEndian.Uint32(b.Table().Bytes[at:])))
	return y.ParseKey(key), m.isIntact(m.listAt+block*pointerSize, pointerSize) &&
		m.isIntact(at, m.offsetOf(key)+len(key)-at) && m.isIntact(vtable, vtableSize)
}
