package recorder

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/video"
)

// catalogue knows all films (the MP4 files of recordings). Their names contain all that is needed, so reading
// the directories is enough.
type catalogue struct {
	dir      string
	vault    sealed.Vault
	log      *slog.Logger
	onDamage func(cause error) // may be nil

	mu     sync.Mutex
	films  map[fusion.ID][]*film // by their start
	infos  map[fusion.ID]video.Info
	loaded []*film // films whose fragments are in memory, the oldest first

	unfinished []string      // films that an earlier run left open; only for repair
	repaired   chan struct{} // closed when those films have their final names
}

const (
	infoFile  = "source" // the file in a source's directory that holds its description
	maxLoaded = 200      // most films in catalogue.loaded
)

// read finds the films of earlier runs, and the sources that somebody wants recorded.
func (s *catalogue) read() (wanted []fusion.ID, err error) {
	s.repaired = make(chan struct{})
	s.films, s.infos = make(map[fusion.ID][]*film), make(map[fusion.ID]video.Info)
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return nil, err
	}
	dirs, err := os.ReadDir(s.dir)
	if err != nil {
		return nil, err
	}
	for _, d := range dirs {
		id, err := fusion.ParseID(d.Name())
		if err != nil || !d.IsDir() {
			continue
		}
		files, err := os.ReadDir(filepath.Join(s.dir, d.Name()))
		if err != nil {
			return nil, err
		}
		for _, f := range files {
			switch name := f.Name(); {
			case name == wantedFile:
				wanted = append(wanted, id)
			case name == infoFile:
				s.readInfo(id)
			case strings.HasSuffix(name, partSuffix):
				s.unfinished = append(s.unfinished, filepath.Join(s.dir, d.Name(), name))
			default:
				if m := parseName(name); m != nil {
					if info, err := f.Info(); err == nil {
						m.source, m.catalogue, m.size = id, s, info.Size()
						s.addLocked(m)
					}
				}
			}
		}
	}
	if len(s.unfinished) == 0 {
		close(s.repaired)
	}
	return wanted, nil
}

// parseName reads the file name of a finished film: <start>-<end>-<head checksum>[.kept].mp4. It returns nil
// for any other name.
func parseName(name string) *film {
	rest, ok := strings.CutSuffix(name, filmSuffix)
	if !ok {
		return nil
	}
	m := &film{}
	rest, m.protected = strings.CutSuffix(rest, keptSuffix)
	n, err := fmt.Sscanf(rest, "%d-%d-%s", &m.start, &m.end, &m.headChecksum)
	if n != 3 || err != nil || m.name() != name {
		return nil
	}
	return m
}

// addLocked adds a film in the right order. mu is held, or nobody else uses the catalogue yet.
func (s *catalogue) addLocked(m *film) {
	list := s.films[m.source]
	i, _ := slices.BinarySearchFunc(list, m.start, func(o *film, start int64) int { return cmp.Compare(o.start, start) })
	s.films[m.source] = slices.Insert(list, i, m)
}

func (s *catalogue) add(m *film) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addLocked(m)
}

func (s *catalogue) drop(m *film) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dropLocked(m)
}

func (s *catalogue) dropLocked(m *film) {
	list := slices.DeleteFunc(s.films[m.source], func(o *film) bool { return o == m })
	if len(list) == 0 {
		delete(s.films, m.source)
		return
	}
	s.films[m.source] = list
}

// forgetLocked removes a source that has no films, with its directory.
func (s *catalogue) forgetLocked(id fusion.ID) {
	delete(s.infos, id)
	if err := os.RemoveAll(filepath.Join(s.dir, id.String())); err != nil {
		s.log.Error("a recording's directory cannot be removed", "error", err)
	}
}

// repair closes the films that a crash has left open. It reads all of them, which takes time; the catalogue
// can be used meanwhile.
func (s *catalogue) repair(ctx context.Context) {
	if len(s.unfinished) == 0 {
		return
	}
	defer close(s.repaired)
	for _, part := range s.unfinished {
		if ctx.Err() != nil {
			return
		}
		if err := s.repairFilm(part); err != nil {
			s.log.Error("a recording that was broken off cannot be read", "file", part, "error", err)
			if err := os.Rename(part, part+".bad"); err != nil {
				s.log.Error("it cannot be set aside", "file", part, "error", err)
			}
		}
	}
	s.unfinished = nil
}

func (s *catalogue) repairFilm(part string) error {
	m := &film{catalogue: s, live: true}
	var err error
	start := strings.TrimSuffix(filepath.Base(part), partSuffix)
	start, m.protected = strings.CutSuffix(start, keptSuffix)
	if m.start, err = strconv.ParseInt(start, 10, 64); err != nil {
		return err
	}
	if m.source, err = fusion.ParseID(filepath.Base(filepath.Dir(part))); err != nil {
		return err
	}
	if m.file, err = s.vault.Resume(part); err != nil {
		return err
	}
	head, fragments, end, err := scan(m.file, verifyChecksums)
	if errors.Is(err, errNoFilm) || (err == nil && len(fragments) == 0) {
		return errors.Join(m.file.Close(), os.Remove(part)) // it had only just begun
	}
	if err != nil {
		return errors.Join(err, m.file.Close())
	}
	last := fragments[len(fragments)-1]
	m.headChecksum, m.fragments = checksumOf(head), fragments
	m.at, m.size = end, end
	m.end = m.start + ticksToMS(last.time+int64(last.span))
	s.add(m)
	return m.finish()
}

// describe stores a source's description, so that its recordings can be listed after it is gone.
func (s *catalogue) describe(info video.Info) {
	b, err := json.Marshal(info)
	if err != nil {
		return
	}
	s.mu.Lock()
	old, err2 := json.Marshal(s.infos[info.ID])
	s.infos[info.ID] = info
	s.mu.Unlock()
	if err2 == nil && string(old) == string(b) {
		return
	}
	dir := filepath.Join(s.dir, info.ID.String())
	if err := s.writeInfo(dir, b); err != nil {
		s.log.Error("it is not kept which camera a recording is of", "source", info.Name, "error", err)
	}
}

func (s *catalogue) writeInfo(dir string, b []byte) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	f, err := s.vault.CreateTemp(dir, "new-")
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	if err == nil {
		err = f.Finish(int64(len(b)))
	}
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return os.Rename(f.Name(), filepath.Join(dir, infoFile))
}

func (s *catalogue) readInfo(id fusion.ID) {
	f, err := s.vault.OpenFile(filepath.Join(s.dir, id.String(), infoFile))
	if err != nil {
		return // it is written again when the source is next recorded
	}
	defer func() { _ = f.Close() }()
	var info video.Info
	if json.NewDecoder(io.LimitReader(f, 64<<10)).Decode(&info) == nil {
		s.infos[id] = info
	}
}

// totalSizes returns the octets of all recordings, and of the protected ones.
func (s *catalogue) totalSizes() (all, kept int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, list := range s.films {
		for _, m := range list {
			all += m.size
			if m.protected {
				kept += m.size
			}
		}
	}
	return all, kept
}

// load reads the list of a film's fragments. Called with mu held.
func (s *catalogue) load(m *film) error {
	if m.fragments != nil || m.live { // the writer of an open film maintains its list, which may still be empty
		return nil
	}
	f, err := s.vault.OpenFile(m.path())
	if err != nil {
		return s.blame(m, err)
	}
	defer func() { _ = f.Close() }()
	head, fragments, _, err := scan(f, skipChecksums)
	if err == nil && checksumOf(head) != m.headChecksum {
		err = errChecksum
	}
	if err != nil {
		return s.blame(m, err)
	}
	if n := len(fragments); n == 0 || m.start+ticksToMS(fragments[n-1].time+int64(fragments[n-1].span)) != m.end {
		_ = s.blame(m, errors.New("it ends too soon")) // its beginning still plays
	}
	m.fragments = fragments
	s.loaded = append(s.loaded, m)
	if len(s.loaded) > maxLoaded {
		s.loaded[0].fragments = nil
		s.loaded = s.loaded[1:]
	}
	return nil
}

// blame reports that a film can't be read as it was written, and returns the error for its reader.
func (s *catalogue) blame(m *film, cause error) error {
	if errors.Is(cause, os.ErrNotExist) || osdir.IsEnvironmental(cause) {
		return cause
	}
	err := fusion.E(fusion.Broken, "recording_damaged", "the recording of %s from %s is damaged: %v", m.source,
		time.UnixMilli(m.start).Format(time.DateTime), cause)
	if s.onDamage != nil && !m.blamed.Swap(true) {
		s.onDamage(err)
	}
	return err
}
