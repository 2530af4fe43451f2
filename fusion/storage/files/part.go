package files

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// Limits for contents from other nodes.
const (
	// MaxPart is the largest content from another node, in octets. The limit for uploads doesn't apply to
	// recordings: a call that was left open for two days in uncompressed speech has 5.5 GB.
	MaxPart = 8 << 30
	// maxParts limits the contents that arrive at once.
	maxParts = 64
	// partSyncEvery is how many octets are written between two syncs. If a gigabyte of ours waited for the disk,
	// the record's log would miss its deadline.
	partSyncEvery = 2 << 20
)

// Part is a content (a file that is named by its hash) that arrives in pieces from another node. After an
// interruption, the next Part of the same name resumes at the same offset. The content is stored only after
// Commit has checked the hash. Not safe for concurrent use.
type Part struct {
	to       destination
	name     string
	size     int64
	file     *sealed.File
	hash     hash.Hash
	offset   int64
	unsynced int64 // octets written since the last sync
}

// destination is where a Part goes: into a Store, or to a plain file.
type destination struct {
	vault   sealed.Vault
	room    func(octets int64) error
	sync    func(syncer) error
	keep    func(path string) error // takes over the checked and synced file
	release func()
}

// Receive begins or resumes an incoming content of this size. Errors: Conflict file_here if it is stored
// already, Busy file_busy if it is arriving another way.
func (s *Store) Receive(name string, size int64) (*Part, error) {
	path, err := s.partPath(name)
	if err != nil {
		return nil, err
	}
	if size < 0 || size > MaxPart {
		return nil, fusion.E(fusion.BadRequest, "bad_size", "a file of %d bytes is not taken", size)
	}
	if err := s.claim(name); err != nil {
		return nil, err
	}
	return openPart(context.Background(), path, name, size, destination{vault: s.cfg.Vault, room: s.cfg.Room,
		sync: s.sync, keep: func(path string) error { return s.moveIntoStore(path, name) },
		release: func() { s.release(name) }})
}

// ReceivePlain begins or resumes a file at path that belongs to no Store, and isn't encrypted. It reads what has come
// before, which may take minutes. Commit calls keep, which must move the file. The caller watches the disk's room.
func ReceivePlain(ctx context.Context, path, name string, size int64, keep func(path string) error) (*Part, error) {
	return openPart(ctx, path, name, size, destination{room: func(int64) error { return nil }, sync: syncer.Sync,
		keep: keep, release: func() {}})
}

func openPart(ctx context.Context, path, name string, size int64, to destination) (*Part, error) {
	p := &Part{to: to, name: name, size: size, hash: sha256.New()}
	if err := p.open(ctx, path); err != nil {
		to.release()
		return nil, err
	}
	return p, nil
}

func (s *Store) partPath(name string) (string, error) {
	path, err := s.contentPath(name)
	return s.path(partDir, filepath.Base(path)), err
}

// claim reserves a content, so that it arrives only once at a time, and not at all if it is stored.
func (s *Store) claim(name string) error {
	err := s.reserve(name)
	if _, stored := s.Has(name); !stored { // this may wait for the disk, so it is asked without the lock
		return err
	}
	if err == nil {
		s.release(name)
	}
	return fusion.E(fusion.Conflict, "file_here", "%s is stored already", name)
}

func (s *Store) reserve(name string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.parts[name]:
		return fusion.E(fusion.Busy, "file_busy", "%s comes by another way just now", name)
	case len(s.parts) >= maxParts:
		return fusion.E(fusion.Busy, "too_many_files", "%d files come at once", maxParts)
	}
	s.parts[name] = true
	return nil
}

func (s *Store) release(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.parts, name)
}

// open resumes what has come before. If that is longer than the content, it is wrong and discarded.
func (p *Part) open(ctx context.Context, path string) error {
	f, err := p.to.vault.Resume(path)
	if errors.Is(err, sealed.ErrNotSealed) { // the file's header is damaged: treat the file as missing
		err = errors.Join(os.Remove(path), fs.ErrNotExist)
	}
	if errors.Is(err, fs.ErrNotExist) {
		f, err = p.to.vault.Create(path)
	}
	if err != nil {
		return fmt.Errorf("receive file: %w", err)
	}
	p.file = f
	if f.Finished(p.size) { // an interrupted Commit has appended the trailer, which is no part of the content
		err = f.Truncate(p.size)
	}
	if err == nil {
		p.offset, err = io.Copy(p.hash, Paced(ctx, f, FullSpeed))
	}
	if err == nil && p.offset > p.size {
		err = p.restart()
	}
	if err == nil {
		err = p.to.room(p.size - p.offset)
	}
	if err != nil {
		_ = f.Close()
		return fmt.Errorf("receive file: %w", err)
	}
	return nil
}

func (p *Part) restart() error {
	p.offset = 0
	p.hash.Reset()
	return p.file.Restart(p.to.vault)
}

// Size returns the size of the whole content.
func (p *Part) Size() int64 { return p.size }

// Offset returns how many octets have come. The next Write follows them.
func (p *Part) Offset() int64 { return p.offset }

// Write implements io.Writer. It refuses more octets than were announced.
func (p *Part) Write(b []byte) (int, error) {
	if int64(len(b)) > p.size-p.offset {
		return 0, fusion.E(fusion.BadRequest, "too_long", "more bytes came than the %d that were said", p.size)
	}
	n, err := p.file.Write(b)
	_, _ = p.hash.Write(b[:n]) // a hash never fails
	p.offset += int64(n)
	p.unsynced += int64(n)
	if err == nil && p.unsynced >= partSyncEvery {
		err = p.flush()
	}
	if err != nil {
		return n, fmt.Errorf("receive file: %w", err)
	}
	return n, nil
}

// flush syncs what was written, and checks that there is room for the rest.
func (p *Part) flush() error {
	p.unsynced = 0
	return errors.Join(p.to.sync(p.file), p.to.room(p.size-p.offset))
}

// Commit checks the content and stores it permanently, with its directory synced. If the hash is wrong, the
// content is discarded, and the error is BadRequest hash_mismatch.
func (p *Part) Commit() error {
	if p.offset != p.size {
		return fusion.E(fusion.BadRequest, "too_short", "%d of %d bytes came", p.offset, p.size)
	}
	path := p.file.Name()
	if got := Prefix + hex.EncodeToString(p.hash.Sum(nil)); got != p.name {
		mismatch := fusion.E(fusion.BadRequest, "hash_mismatch",
			"what came has the hash %s, not %s; it is discarded", got, p.name)
		return errors.Join(mismatch, p.restart(), os.Remove(path))
	}
	if err := p.file.Finish(p.size); err != nil {
		return fmt.Errorf("receive file: %w", err)
	}
	if err := p.to.sync(p.file); err != nil {
		return fmt.Errorf("receive file: %w", err)
	}
	if err := p.to.keep(path); err != nil {
		return fmt.Errorf("receive file: %w", err)
	}
	return nil
}

// Close closes the Part. What has come stays for the next one.
func (p *Part) Close() error {
	err := p.file.Close()
	p.to.release()
	return err
}

// OpenPart opens the part of a content that has come so far. The caller closes it. Errors: NotFound
// file_unknown.
func (s *Store) OpenPart(name string) (*sealed.File, error) {
	path, err := s.partPath(name)
	if err != nil {
		return nil, err
	}
	f, err := s.cfg.Vault.OpenPart(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fusion.E(fusion.NotFound, "file_unknown", "nothing of %s has come to this node", name)
	}
	if err != nil {
		return nil, fmt.Errorf("open part: %w", err)
	}
	return f, nil
}

// Touch sets a content's modification time to now, so that it isn't pruned before something refers to it. It
// returns false if the content isn't stored.
func (s *Store) Touch(name string) (size int64, ok bool) {
	path, err := s.contentPath(name)
	if err != nil {
		return 0, false
	}
	s.contentMu.Lock()
	defer s.contentMu.Unlock()
	size, ok = s.Has(name)
	now := s.cfg.Now()
	if !ok || os.Chtimes(path, time.Time{}, now) != nil {
		return 0, false
	}
	return size, true
}

// sweepParts removes incomplete contents without progress.
func (s *Store) sweepParts() (n int) {
	entries, err := os.ReadDir(s.path(partDir))
	if err != nil {
		return 0
	}
	for _, e := range entries {
		info, err := e.Info()
		if err != nil || s.cfg.Now().Sub(info.ModTime()) <= s.cfg.StaleAfter {
			continue
		}
		digits, err := s.names.hashDigits(e.Name())
		if err != nil {
			continue
		}
		s.mu.Lock()
		if arriving := s.parts[Prefix+digits]; !arriving {
			if err := os.Remove(s.path(partDir, e.Name())); err == nil {
				n++
			}
		}
		s.mu.Unlock()
	}
	return n
}
