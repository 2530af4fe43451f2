package files

import (
	"bytes"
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
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// Config configures a Store. Fields with a value in brackets have that default.
type Config struct {
	Dir      string // the store's own directory
	MaxFile  int64  // largest uploaded file in octets [50 MiB]
	PerOwner int64  // octets announced by one user's open uploads [250 MiB]
	Uploads  int    // open uploads of one user [32]
	Total    int64  // octets announced by all open uploads [4 GiB]
	// How long an upload without progress, or a content that nothing refers to, is kept [48 h].
	StaleAfter time.Duration
	Now        func() time.Time
	Rand       io.Reader
	Vault      sealed.Vault // encrypts the contents; the zero Vault doesn't
	// Room returns an error (fusion.Full) if so many more octets would use the disk's reserve. May be nil.
	Room func(octets int64) error
	// UploadRoom is the same for users' uploads, which stop earlier. May be nil.
	UploadRoom func(octets int64) error
	// OnDamage is told of a damaged content, which the store then lacks. May be nil.
	OnDamage func(name string, cause error)
}

func (c Config) withDefaults() Config {
	if c.MaxFile <= 0 {
		c.MaxFile = 50 << 20
	}
	if c.PerOwner <= 0 {
		c.PerOwner = 250 << 20
	}
	if c.Uploads <= 0 {
		c.Uploads = 32
	}
	if c.Total <= 0 {
		c.Total = 4 << 30
	}
	if c.StaleAfter <= 0 {
		c.StaleAfter = 48 * time.Hour
	}
	if c.Room == nil {
		c.Room = func(int64) error { return nil }
	}
	if c.UploadRoom == nil {
		c.UploadRoom = func(int64) error { return nil }
	}
	return c
}

const (
	contentDir = "content"
	uploadDir  = "upload"
	partDir    = "part"
	hexHashLen = 2 * sha256.Size
	// Prefix is the beginning of every content's name. It names the hash function.
	Prefix = "sha256:"
)

// syncer is a file or a directory that can be synced.
type syncer interface {
	Name() string
	Sync() error
}

// Store stores contents, files that are named by their hash, on the disk.
// All methods are safe for concurrent use.
type Store struct {
	cfg  Config
	sync func(syncer) error // tests replace it to simulate crashes

	names     namer
	contentMu sync.Mutex // held while a content is moved to its place or removed

	durability   durability
	verification verification

	mu      sync.Mutex
	uploads map[fusion.ID]*upload
	parts   map[string]bool // contents that are just arriving from other nodes
}

// Open prepares the directory and resumes the uploads of an earlier run.
func Open(cfg Config) (*Store, error) {
	s := &Store{cfg: cfg.withDefaults(), sync: syncer.Sync, names: newNamer(cfg.Vault),
		uploads: make(map[fusion.ID]*upload), parts: make(map[string]bool),
		durability: durability{synced: make(map[string]bool), pending: make(map[string]bool)}}
	for _, d := range []string{cfg.Dir, s.path(contentDir), s.path(uploadDir), s.path(partDir)} {
		if err := os.MkdirAll(d, 0o700); err != nil {
			return nil, fmt.Errorf("open file store: %w", err)
		}
	}
	if err := s.resumeUploads(); err != nil {
		return nil, fmt.Errorf("open file store: %w", err)
	}
	s.countDamaged()
	return s, nil
}

func (s *Store) path(parts ...string) string {
	return filepath.Join(append([]string{s.cfg.Dir}, parts...)...)
}

// contentPath returns the path of a content.
func (s *Store) contentPath(name string) (string, error) {
	digits, ok := strings.CutPrefix(name, Prefix)
	if !ok || len(digits) != hexHashLen || strings.Trim(digits, "0123456789abcdef") != "" {
		return "", fusion.E(fusion.BadRequest, "bad_hash", "a file is named by sha256: and 64 hexadecimal digits")
	}
	digits = s.names.fileName(digits)
	return s.path(contentDir, digits[:2], digits), nil
}

// Has reports whether a content is stored permanently, and its size. A content whose directory couldn't be
// synced doesn't count.
func (s *Store) Has(name string) (size int64, ok bool) {
	path, err := s.contentPath(name)
	if err != nil {
		return 0, false
	}
	info, err := os.Stat(path)
	if err != nil || !s.isDurable(name, path) {
		return 0, false
	}
	size, err = s.cfg.Vault.FileSize(info.Size())
	return size, err == nil
}

// OpenFile verifies and opens a content. The caller closes it. A damaged content is NotFound.
func (s *Store) OpenFile(name string) (*sealed.File, error) {
	path, err := s.contentPath(name)
	if err != nil {
		return nil, err
	}
	var f *sealed.File
	if err = s.verifyUnlessTrusted(name, path); err == nil {
		f, err = s.cfg.Vault.OpenFile(path)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fusion.E(fusion.NotFound, "file_unknown", "the content of %s is not on this node", name)
	}
	if err != nil {
		return nil, fmt.Errorf("open content: %w", err)
	}
	return f, nil
}

// Open opens a content for reading. The caller closes it.
func (s *Store) Open(_ context.Context, name string) (io.ReadSeekCloser, error) {
	f, err := s.OpenFile(name)
	if err != nil {
		return nil, err
	}
	return f, nil
}

// Adopt takes over the file at path and returns its name and size. The file must be on the same file system,
// finished by the store's Vault, and synced. Then the path no longer exists. Adopt may be called again with
// the same content.
func (s *Store) Adopt(path string) (name string, size int64, err error) {
	f, err := s.cfg.Vault.OpenFile(path)
	if err == nil {
		name, size, err = hashOf(f, sha256.New())
		_ = f.Close() // it was only read
	}
	if err != nil {
		return "", 0, fmt.Errorf("adopt file: %w", err)
	}
	if err := s.moveIntoStore(path, name); err != nil {
		return "", 0, fmt.Errorf("adopt file: %w", err)
	}
	return name, size, nil
}

// Put stores a small content that is complete.
func (s *Store) Put(data []byte) (name string, err error) {
	if err := s.cfg.Room(int64(len(data))); err != nil {
		return "", err
	}
	return s.Take(bytes.NewReader(data))
}

// Take stores everything from a reader.
func (s *Store) Take(r io.Reader) (name string, err error) {
	f, err := s.cfg.Vault.CreateTemp(s.path(uploadDir), "put-*")
	if err != nil {
		return "", fmt.Errorf("put content: %w", err)
	}
	size, err := io.Copy(f, r)
	if err == nil {
		err = f.Finish(size)
	}
	if err == nil {
		err = s.sync(f)
	}
	if err = errors.Join(err, f.Close()); err == nil {
		name, _, err = s.Adopt(f.Name())
	}
	if err != nil {
		_ = os.Remove(f.Name())
		return "", fmt.Errorf("put content: %w", err)
	}
	return name, nil
}

// moveIntoStore renames a synced file to the path for its hash. If it returns no error, the content is stored
// permanently.
func (s *Store) moveIntoStore(path, name string) error {
	to, err := s.contentPath(name)
	if err != nil {
		return err
	}
	s.contentMu.Lock()
	defer s.contentMu.Unlock()
	dir := filepath.Dir(to)
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	if _, stored := s.Has(name); !stored { // replacing a stored content by an equal file is safe without a sync
		s.markPending(name)
	}
	if err := os.Rename(path, to); err != nil {
		return err
	}
	s.dropDamaged(to)
	return s.makeDurable(name, to)
}

func (s *Store) syncDir(path string) error {
	d, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = d.Close() }()
	return s.sync(d)
}

// Remove deletes a content that nothing refers to any more. It is no error if there is none.
func (s *Store) Remove(name string) error {
	path, err := s.contentPath(name)
	if err != nil {
		return err
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove content: %w", err)
	}
	return nil
}

// Walk calls visit for every content until visit returns false.
func (s *Store) Walk(visit func(name string, size int64, at time.Time) bool) error {
	err := osdir.WalkDir(s.path(contentDir), func(_ string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || len(d.Name()) != hexHashLen {
			return err
		}
		digits, err := s.names.hashDigits(d.Name())
		if err != nil {
			return nil // not one of our files
		}
		info, err := d.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		size, err := s.cfg.Vault.FileSize(info.Size())
		if err != nil {
			size = info.Size()
		}
		if !visit(Prefix+digits, size, info.ModTime()) {
			return fs.SkipAll
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("walk contents: %w", err)
	}
	return nil
}

func hashOf(r io.Reader, h hash.Hash) (name string, size int64, err error) {
	if size, err = io.Copy(h, r); err != nil {
		return "", 0, err
	}
	return Prefix + hex.EncodeToString(h.Sum(nil)), size, nil
}
