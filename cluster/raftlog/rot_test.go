package raftlog_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/raftlog"
)

// frameOffsets returns the offsets of all frames in a segment except those of its last batch.
func frameOffsets(data []byte) (all []int) {
	const fileHeader, header = 32, 8 // sizes
	const commit = 3                 // frame type
	var batch []int
	for at := fileHeader; data[at] != 0; {
		batch = append(batch, at)
		if data[at] == commit {
			at += header
			if data[at] != 0 {
				all, batch = append(all, batch...), nil
			}
			continue
		}
		at += header + (int(binary.LittleEndian.Uint32(data[at+4:]))+7)&^7 // the data's length, padded to 8 octets
	}
	return all
}

// writeSegment creates a segment with some entries and returns its name and content.
func writeSegment(t *testing.T, dir string, entries uint64) (name string, data []byte) {
	t.Helper()
	l, c, err := raftlog.Open(raftlog.Options{Dir: dir, Deadline: time.Minute, Logger: hclog.NewNullLogger()})
	if err != nil {
		t.Fatal(err)
	}
	fill(t, l, 1, entries)
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	name, data, _ = segment(t, dir)
	return name, data
}

// A damaged frame header must either be reported, or all entries must still be readable.
func TestDamagedFrameIsReportedOrHarmless(t *testing.T) {
	const entries = 12
	dir := t.TempDir()
	name, data := writeSegment(t, dir, entries)
	log, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = log.Close() }()
	put := func(at int, octet byte) {
		if _, err := log.WriteAt([]byte{octet}, int64(at)); err != nil {
			t.Fatal(err)
		}
	}
	reported := 0
	for _, header := range frameOffsets(data) {
		for _, at := range []int{header, header + 4, header + 5} { // its type, and its length or checksum
			put(at, data[at]^1<<(header/8%8)) // flip one bit, which varies with the frame
			if err := raftlog.CheckTail(dir); errors.Is(err, raftlog.ErrAltered) {
				reported++
			} else if err != nil || !noSilentLoss(t, name, entries) {
				t.Errorf("octet %d of the head at %d: %v", at-header, header, err)
			}
			put(at, data[at])
		}
	}
	if reported == 0 {
		t.Error("nothing was noticed")
	}
}

// noSilentLoss tells whether a log returns all entries, or an error for an unreadable one.
func noSilentLoss(t *testing.T, segment string, entries uint64) bool {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Dir(segment))); err != nil {
		t.Fatal(err)
	}
	l := open(t, dir, nil)
	last, err := l.LastIndex()
	if err != nil || last == entries {
		return true
	}
	var got raft.Log
	return l.GetLog(last, &got) != nil
}

// A torn write at the end is normal after a power cut, and so are its remains after newer entries.
func TestTornWriteIsNotReportedAsDamage(t *testing.T) {
	dir := t.TempDir()
	if err := raftlog.CheckTail(dir); err != nil {
		t.Errorf("no log yet: %v", err)
	}
	name, data := writeSegment(t, dir, 5)
	_, _, end := segment(t, dir)
	for _, at := range []int{end - 8, end - 20, end - 30} {
		torn := bytes.Clone(data)
		clear(torn[at : at+8])
		if err := os.WriteFile(name, torn, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := raftlog.CheckTail(dir); err != nil {
			t.Errorf("torn %d octets before its end: %v", end-at, err)
		}
		l, c, err := raftlog.Open(raftlog.Options{Dir: dir, Deadline: time.Minute, Logger: hclog.NewNullLogger()})
		if err != nil {
			t.Fatal(err)
		}
		last, err := l.LastIndex()
		if err := errors.Join(err, l.StoreLog(&raft.Log{Index: last + 1, Term: 1}), c.Close(), raftlog.CheckTail(dir)); err != nil {
			t.Errorf("appending after entry %d: %v", last, err)
		}
	}
}
