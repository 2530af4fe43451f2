package journal

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/talk"
)

// FloorLog records what happens at the floors: who was granted, refused, queued or interrupted. Each day
// (UTC) has a file of JSON lines with checksums. The log belongs to one node and isn't replicated. If the disk is
// too slow, entries are dropped and counted.
type FloorLog struct {
	dir     string
	vault   sealed.Vault
	events  chan talk.FloorEvent
	dropped atomic.Uint64
}

const (
	floorQueue  = 4096
	floorFlush  = time.Second
	floorPrefix = "floor-"
	floorSuffix = ".jsonl"
)

// FloorPurpose is the purpose for which a Vault encrypts the log.
const FloorPurpose = "floor log"

// NewFloorLog makes a log in dir, which must exist, encrypted by a Vault.
func NewFloorLog(dir string, v sealed.Vault) *FloorLog {
	return &FloorLog{dir: dir, vault: v, events: make(chan talk.FloorEvent, floorQueue)}
}

// Note adds an event. It doesn't block.
func (l *FloorLog) Note(e talk.FloorEvent) {
	select {
	case l.events <- e:
	default:
		l.dropped.Add(1)
	}
}

// Dropped counts lost events.
func (l *FloorLog) Dropped() uint64 { return l.dropped.Load() }

// Run writes until ctx ends and the queue is empty.
func (l *FloorLog) Run(ctx context.Context) error {
	tick := jobs.NewTicker(ctx, floorFlush)
	d := &dayFile{dir: l.dir, vault: l.vault}
	defer d.close()
	for unflushed := false; ; {
		select {
		case e := <-l.events:
			unflushed = true
			if err := d.write(e); err != nil {
				l.dropped.Add(1)
			}
		case <-tick.NextIf(unflushed):
			d.flush()
			unflushed = false
		case <-ctx.Done():
			for len(l.events) > 0 {
				_ = d.write(<-l.events)
			}
			return nil
		}
	}
}

type dayFile struct {
	dir, day string
	vault    sealed.Vault
	file     *os.File
	w        *bufio.Writer
}

func floorFile(dir string, at time.Time) string {
	return filepath.Join(dir, floorPrefix+at.UTC().Format(time.DateOnly)+floorSuffix)
}

func (d *dayFile) write(e talk.FloorEvent) error {
	if day := e.At.UTC().Format(time.DateOnly); day != d.day {
		d.close()
		f, err := os.OpenFile(floorFile(d.dir, e.At), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			return err
		}
		// Ends a line that a power failure may have torn; empty lines are skipped.
		if _, err := f.WriteString("\n"); err != nil {
			return errors.Join(err, f.Close())
		}
		d.day, d.file, d.w = day, f, bufio.NewWriterSize(d.vault.LogWriter(f, FloorPurpose), 32<<10)
	}
	b, err := json.Marshal(e)
	if err != nil {
		return err
	}
	if _, err = d.w.Write(append(withChecksum(b), '\n')); err != nil {
		d.drop()
	}
	return err
}

// checksumField is a line's last field. Release 0.4 wrote none, and ignores it.
const checksumField = `,"crc32":"`

// withChecksum adds the checksum of a JSON object's fields to them.
func withChecksum(object []byte) []byte {
	fields := object[:len(object)-len("}")]
	return fmt.Appendf(slices.Clip(fields), `%s%08x"}`, checksumField, crc32.ChecksumIEEE(fields))
}

// parseFloorLine returns false for a damaged line.
func parseFloorLine(line []byte) (e talk.FloorEvent, ok bool) {
	fields, _, summed := bytes.Cut(line, []byte(checksumField))
	if summed && !bytes.Equal(line, withChecksum(append(slices.Clip(fields), '}'))) {
		return e, false
	}
	ok = json.Unmarshal(line, &e) == nil
	return e, ok
}

func (d *dayFile) flush() {
	if d.w != nil && d.w.Flush() != nil {
		d.drop()
	}
}

func (d *dayFile) close() {
	d.flush()
	d.drop()
}

// drop closes the file. A writer that has failed once stays failed, so the next event opens the file again.
func (d *dayFile) drop() {
	if d.file != nil {
		_ = d.file.Close()
		d.file, d.w, d.day = nil, nil, ""
	}
}

// Between calls f in order for each event of [from, to) in the groups, or in all groups if none is named. It
// skips damaged lines, and returns the names of their files.
func (l *FloorLog) Between(from, to time.Time, groups []fusion.Number,
	f func(talk.FloorEvent) error) (damaged []string, _ error) {
	names, err := l.files()
	if err != nil {
		return nil, fmt.Errorf("read floor log: %w", err)
	}
	for _, name := range names { // go by the existing files, since the span may be of any length
		day, err := time.Parse(time.DateOnly, strings.TrimSuffix(strings.TrimPrefix(filepath.Base(name), floorPrefix), floorSuffix))
		if err != nil || !day.Before(to) || !day.Add(24*time.Hour).After(from) {
			continue
		}
		whole, err := l.readDay(name, func(e talk.FloorEvent) error {
			if e.At.Before(from) || !e.At.Before(to) || !inGroups(groups, e.Talk.Group) {
				return nil
			}
			return f(e)
		})
		if err != nil {
			return damaged, fmt.Errorf("read floor log: %w", err)
		}
		if !whole {
			damaged = append(damaged, filepath.Base(name))
		}
	}
	return damaged, nil
}

// files lists the log's files, oldest first.
func (l *FloorLog) files() ([]string, error) {
	return filepath.Glob(filepath.Join(l.dir, floorPrefix+"*"+floorSuffix))
}

func (l *FloorLog) readDay(name string, f func(talk.FloorEvent) error) (whole bool, _ error) {
	file, err := os.Open(name)
	if errors.Is(err, os.ErrNotExist) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	defer func() { _ = file.Close() }()
	lines := bufio.NewScanner(l.vault.LogReader(file, FloorPurpose))
	for whole = true; lines.Scan(); {
		if e, ok := parseFloorLine(lines.Bytes()); !ok {
			whole = whole && len(lines.Bytes()) == 0
		} else if err := f(e); err != nil {
			return whole, err
		}
	}
	return whole, lines.Err()
}

func inGroups(groups []fusion.Number, g fusion.Number) bool {
	return len(groups) == 0 || slices.Contains(groups, g)
}

// Trim removes the files of days before the given time.
func (l *FloorLog) Trim(before time.Time) error {
	names, err := l.files()
	if err != nil {
		return err
	}
	limit := floorFile(l.dir, before)
	for _, n := range names {
		if n < limit {
			if err := os.Remove(n); err != nil {
				return err
			}
		}
	}
	return nil
}
