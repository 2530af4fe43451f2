package raftlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"

	"golang.org/x/sys/unix"
)

// The layout of a raft-wal segment: a file header, then batches of frames. A commit frame with a checksum
// ends each batch. A frame is a header and its data, padded to a multiple of the header size.
const (
	fileHeaderSize = 32
	headerSize     = 8 // of a frame
	lengthOffset   = 4 // in a frame's header; a commit frame has its checksum there

	invalidFrame = 0
	entryFrame   = 1
	indexFrame   = 2
	commitFrame  = 3
)

// CheckTail returns ErrAltered if a complete batch follows an unreadable place. Open would take that place
// for a torn write and cut off the rest. But only the last batch can be torn, because each is synced before
// the next one is written. Call CheckTail before Open, which may write there.
func CheckTail(dir string) (err error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.wal"))
	if err != nil || len(files) == 0 {
		return err
	}
	name := files[len(files)-1] // the names begin with the index of the first entry
	data, err := mapFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("check the log's end: %w", err)
	}
	if len(data) == 0 {
		return nil
	}
	defer func() { _ = unix.Munmap(data) }()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true)) // a bad sector is a fault
	defer explainPanic(&err)
	committed, end := readThrough(data, fileHeaderSize)
	if !batchFollows(data, committed, end) {
		return nil
	}
	return fmt.Errorf("%w: %s can't be read at octet %d, and goes on behind it", ErrAltered, filepath.Base(name), end)
}

// mapFile maps a segment for reading: a copy would stay on the heap of an idle server. An empty file gives nil.
func mapFile(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil || info.Size() == 0 {
		return nil, err
	}
	return unix.Mmap(int(f.Fd()), 0, int(info.Size()), unix.PROT_READ, unix.MAP_SHARED)
}

// readThrough reads frames from an offset on until one is invalid. It returns the end of the last commit and
// the offset where it stopped.
func readThrough(data []byte, from int) (committed, end int) {
	committed = from
	for at := from; ; {
		next, kind := frame(data, at)
		if kind == invalidFrame {
			return committed, at
		}
		at = next
		if kind == commitFrame {
			committed = at
		}
	}
}

// frame returns the type of the frame at an offset, or invalidFrame, and the offset of the next one.
func frame(data []byte, at int) (next int, kind byte) {
	if at+headerSize > len(data) {
		return at, invalidFrame
	}
	size := int(binary.LittleEndian.Uint32(data[at+lengthOffset:]))
	switch kind = data[at]; kind {
	case commitFrame:
		return at + headerSize, kind
	case entryFrame, indexFrame:
		padded := (size + headerSize - 1) / headerSize * headerSize
		next = at + headerSize + padded
		if next <= len(data) {
			return next, kind
		}
	}
	return at, invalidFrame
}

// batchFollows looks for a complete batch after the last readable commit. The batch may start after another
// commit frame, or after the unreadable frame, which may have been a commit.
func batchFollows(data []byte, committed, end int) bool {
	for at := committed; at+headerSize <= len(data); at += headerSize {
		if (data[at] == commitFrame || at == end) && wholeBatch(data, at+headerSize) {
			return true
		}
	}
	return false
}

// wholeBatch tells whether a batch with a valid commit starts at an offset.
func wholeBatch(data []byte, from int) bool {
	for at := from; ; {
		next, kind := frame(data, at)
		if kind == invalidFrame {
			return false
		}
		if kind == commitFrame {
			sum := crc32.Checksum(data[from:at], crc32.MakeTable(crc32.Castagnoli))
			return at > from && sum == binary.LittleEndian.Uint32(data[at+lengthOffset:])
		}
		at = next
	}
}
