package files

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// A content is compared with its name before it is opened. A damaged one moves to damagedDir, so the store lacks it
// and it is fetched again. It stays there until then, since most of a recording is better than none.

const (
	damagedDir = "damaged"
	// Players open a large content again for each range. So it is trusted for a second per trustOctets of its size.
	trustOctets = 256 << 10
	maxTrusted  = 1024
)

// verification remembers the large contents that were verified lately.
type verification struct {
	mu       sync.Mutex
	trusted  map[string]*trust
	setAside atomic.Int64 // contents in damagedDir
}

type trust struct {
	mu    sync.Mutex // held while the content is read
	until time.Time
}

func (v *verification) of(name string) *trust {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.trusted[name] == nil {
		if v.trusted == nil || len(v.trusted) >= maxTrusted {
			v.trusted = make(map[string]*trust)
		}
		v.trusted[name] = new(trust)
	}
	return v.trusted[name]
}

// verifyUnlessTrusted verifies a content that is about to be opened.
func (s *Store) verifyUnlessTrusted(name, path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if info.Size() < trustOctets {
		return s.verify(context.Background(), name, path, 0)
	}
	t := s.verification.of(name)
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Now().Before(t.until) {
		return nil
	}
	if err = s.verify(context.Background(), name, path, 0); err == nil {
		t.until = time.Now().Add(time.Duration(info.Size()/trustOctets) * time.Second)
	}
	return err
}

// verify reads a content, and sets it aside if it is damaged. rate is in octets a second; 0 is full speed.
func (s *Store) verify(ctx context.Context, name, path string, rate int64) error {
	before, err := os.Stat(path)
	if err != nil {
		return err
	}
	f, err := s.cfg.Vault.OpenFile(path)
	if err == nil {
		var got string
		if got, _, err = hashOf(Paced(ctx, f, rate), sha256.New()); err == nil && got != name {
			err = errors.New("its hash is wrong")
		}
		_ = f.Close() // it was only read
	}
	if err == nil || ctx.Err() != nil || errors.Is(err, fs.ErrNotExist) || osdir.IsEnvironmental(err) {
		return err
	}
	if moved, moveErr := s.setAside(path, before); moveErr == nil && !moved { // a good copy has just replaced it
		return s.verify(ctx, name, path, rate)
	}
	if s.cfg.OnDamage != nil {
		s.cfg.OnDamage(name, fmt.Errorf("file %s: %w", name, err))
	}
	return fusion.E(fusion.NotFound, "file_unknown", "this node's copy of %s is damaged", name)
}

func (s *Store) setAside(path string, damaged fs.FileInfo) (moved bool, _ error) {
	s.contentMu.Lock()
	defer s.contentMu.Unlock()
	if now, err := os.Stat(path); err != nil || !os.SameFile(now, damaged) {
		return false, nil
	}
	defer s.countDamaged()
	err := errors.Join(os.MkdirAll(s.path(damagedDir), 0o700), os.Rename(path, s.path(damagedDir, filepath.Base(path))))
	return err == nil, err
}

// dropDamaged removes the damaged copy of the content at a path.
func (s *Store) dropDamaged(path string) {
	if s.Damaged() > 0 && os.Remove(s.path(damagedDir, filepath.Base(path))) == nil {
		s.countDamaged()
	}
}

func (s *Store) countDamaged() {
	entries, _ := os.ReadDir(s.path(damagedDir)) // usually there is no such folder
	s.verification.setAside.Store(int64(len(entries)))
}

// Damaged returns the number of damaged contents of which no good copy has come yet.
func (s *Store) Damaged() int { return int(s.verification.setAside.Load()) }

// pruneDamaged removes the damaged contents that nothing refers to.
func (s *Store) pruneDamaged(referenced func(name string) (bool, error)) {
	entries, _ := os.ReadDir(s.path(damagedDir))
	for _, e := range entries {
		if digits, err := s.names.hashDigits(e.Name()); err == nil {
			if needed, err := referenced(Prefix + digits); err == nil && !needed {
				s.dropDamaged(e.Name())
			}
		}
	}
	s.countDamaged()
}

// Scrub verifies every content. rate is in octets a second; 0 is full speed. It begins at a random one, so that a
// server that never runs for long still gets to all.
func (s *Store) Scrub(ctx context.Context, rate int64) error {
	var first [1]byte
	if _, err := io.ReadFull(s.cfg.Rand, first[:]); err != nil {
		return fmt.Errorf("verify files: %w", err)
	}
	var failed error
	for i := range 256 {
		dir := s.path(contentDir, hex.EncodeToString([]byte{first[0] + byte(i)}))
		entries, err := os.ReadDir(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			failed = err
		}
		for _, e := range entries {
			digits, err := s.names.hashDigits(e.Name())
			if err != nil {
				continue // not one of our files
			}
			err = s.verify(ctx, Prefix+digits, filepath.Join(dir, e.Name()), rate)
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if osdir.IsEnvironmental(err) {
				failed = err
			}
		}
	}
	s.countDamaged()
	return failed
}

// HashPlain returns the SHA-256 in hexadecimal digits, and the size, of a file that belongs to no Store. It reads
// at a rate in octets a second.
func HashPlain(ctx context.Context, path string, rate int64) (digits string, size int64, _ error) {
	f, err := os.Open(path)
	if err != nil {
		return "", 0, err
	}
	defer func() { _ = f.Close() }() // it is only read
	name, size, err := hashOf(Paced(ctx, f, rate), sha256.New())
	return strings.TrimPrefix(name, Prefix), size, err
}

// FullSpeed is the rate without a limit.
const FullSpeed = 0

// Paced reads until ctx ends, at a rate in octets a second, or at full speed if that is 0.
func Paced(ctx context.Context, from io.Reader, rate int64) io.Reader {
	return &pacedReader{ctx, from, rate}
}

type pacedReader struct {
	ctx  context.Context
	from io.Reader
	rate int64
}

// Read implements io.Reader.
func (r *pacedReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	if r.rate > 0 {
		jobs.Pause(r.ctx, time.Duration(int64(n)*int64(time.Second)/r.rate))
	}
	if r.ctx.Err() != nil {
		return n, r.ctx.Err()
	}
	return n, err
}
