package basemap

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

var errFileDamaged = fusion.E(fusion.Broken, "map_file_damaged", "this node's file is damaged")

// condition is what a node has learnt about one of its files since it started.
type condition uint8

const (
	trusted condition = iota
	doubted           // another node's copy of it had the wrong hash
	damaged           // it is used until it is replaced, since most of its tiles may be good
)

func (s *shelf) conditionOf(id fusion.ID) condition {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.conditions[id]
}

func (s *shelf) setCondition(id fusion.ID, c condition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conditions[id] = c
}

func (s *shelf) hasIntact(f state.MapFile) bool { return s.has(f) && s.conditionOf(f.ID) != damaged }

// doubt has a file verified in the next survey.
func (s *shelf) doubt(id fusion.ID) {
	if sizeOf(s.path(id)) > 0 && s.conditionOf(id) == trusted {
		s.setCondition(id, doubted)
	}
}

// verifyIfDoubted compares a doubted file with its hash.
func (s *shelf) verifyIfDoubted(ctx context.Context, f state.MapFile) {
	if s.conditionOf(f.ID) == doubted {
		s.verify(ctx, f, files.FullSpeed)
	}
}

// verify compares a file with its hash, at a rate in octets a second.
func (s *shelf) verify(ctx context.Context, f state.MapFile, rate int64) {
	hash, _, err := files.HashPlain(ctx, s.path(f.ID), rate)
	if ctx.Err() != nil || errors.Is(err, fs.ErrNotExist) || osdir.IsEnvironmental(err) {
		return // a lacking file is copied anyway
	}
	if err == nil && hash == f.Content.Hash {
		s.setCondition(f.ID, trusted)
		return
	}
	s.setCondition(f.ID, damaged)
	if s.onDamage != nil {
		s.onDamage(fmt.Errorf("base map %s: %w", f.Label.Name, errFileDamaged))
	}
}

// Scrub verifies this node's files, and returns how many are damaged. Those are copied from another node. rate is in
// octets a second; 0 is full speed.
func (l *Library) Scrub(ctx context.Context, rate int64) (bad int, _ error) {
	list, err := l.files()
	for _, f := range list {
		if l.shelf.conditionOf(f.ID) != damaged {
			l.shelf.verify(ctx, f, rate)
		}
		if l.shelf.conditionOf(f.ID) == damaged {
			bad++
			l.Changed()
		}
	}
	return bad, cmp.Or(err, ctx.Err())
}
