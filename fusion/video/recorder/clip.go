package recorder

import (
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/video"
)

// A recording is stored as films: MP4 files, each a head (the codec's parameters) followed by fragments of a
// few seconds. A clip joins fragments of films with the same head. A film's start and end are in ms since
// 1970; times within it are in ticks of video.ClockRate.

// maxGapMS is the longest gap in a stretch that is played as one, in ms.
const maxGapMS = 5000

// MaxClip is the longest clip. A longer one would need more entries than an MP4 index can have, and much
// memory. The caller can continue with another clip where it ends.
const MaxClip = 24 * time.Hour

var errNothingRecorded = fusion.E(fusion.NotFound, "nothing_recorded", "there is no recording of this source and time")

// Span is a stretch that was recorded without a gap and can be played as one.
type Span struct {
	Source   fusion.ID
	From, To time.Time
	Octets   int64
	Kept     bool // all of it is protected from deletion (留存)
	Live     bool // it is still being recorded
}

// Sources returns all sources with recordings, as they were last described.
func (r *Recorder) Sources() []video.Info {
	s := &r.catalogue
	s.mu.Lock()
	defer s.mu.Unlock()
	list := make([]video.Info, 0, len(s.films))
	for id := range s.films {
		info := s.infos[id]
		info.ID, info.Online = id, false
		list = append(list, info)
	}
	slices.SortFunc(list, func(a, b video.Info) int {
		return cmp.Or(cmp.Compare(a.Folder, b.Folder), cmp.Compare(a.Name, b.Name), slices.Compare(a.ID[:], b.ID[:]))
	})
	return list
}

// Source returns a source with recordings.
func (r *Recorder) Source(id fusion.ID) (video.Info, bool) {
	s := &r.catalogue
	s.mu.Lock()
	defer s.mu.Unlock()
	info := s.infos[id]
	info.ID = id
	return info, len(s.films[id]) > 0
}

// repeatsTime reports whether a film repeats a time because our clock was set back: it begins well before
// another film ended.
func (m *film) repeatsTime(end int64) bool { return m.start < end-slackMS }

// Spans returns the recorded stretches of a source that overlap a period, in order.
func (r *Recorder) Spans(id fusion.ID, from, to time.Time) (list []Span) {
	s := &r.catalogue
	s.mu.Lock()
	defer s.mu.Unlock()
	var heads []string // of each entry in list
	for _, m := range s.films[id] {
		if m.end <= from.UnixMilli() || m.start >= to.UnixMilli() || m.end == m.start {
			continue
		}
		// Find the last span that the film can follow in time.
		i := len(list) - 1
		for i >= 0 && m.repeatsTime(list[i].To.UnixMilli()) {
			i--
		}
		// Extend that span if the film has the same format and protection, and follows without a long gap.
		alike := i >= 0 && m.headChecksum == heads[i] && m.protected == list[i].Kept
		if alike && m.start-list[i].To.UnixMilli() <= maxGapMS {
			l := &list[i]
			l.To, l.Octets, l.Live = time.UnixMilli(m.end), l.Octets+m.size, m.live
			continue
		}
		heads = append(heads, m.headChecksum)
		list = append(list, Span{Source: id, From: time.UnixMilli(m.start), To: time.UnixMilli(m.end), Octets: m.size,
			Kept: m.protected, Live: m.live})
	}
	return list
}

// Clip is a stretch of a recording as one MP4 (video/mp4), which is put together while it is read. It is for
// one goroutine.
type Clip struct {
	// The real contents: a clip begins with a key frame, and ends early after a gap, a change of codec or
	// size, or MaxClip.
	From, To time.Time

	vault      sealed.Vault
	head       []byte
	parts      []part
	size       int64
	readOffset int64

	open *sealed.File
	path string

	loaded     []byte // one part, verified and with its times in the clip; nil: none
	loadedPart int
}

// part is a fragment of a film and its place in the clip.
type part struct {
	at       int64 // offset in the clip
	film     *film
	fragment fragment
	time     int64 // ticks from the beginning of the clip
}

// Open returns a stretch as one clip. If there is none, the error is NotFound nothing_recorded.
func (r *Recorder) Open(id fusion.ID, from, to time.Time) (*Clip, error) {
	c := &Clip{vault: r.cfg.Vault}
	s := &r.catalogue
	s.mu.Lock()
	defer s.mu.Unlock()
	var origin, last int64 // start and end of the clip so far, in ms since 1970
	end := to.UnixMilli()
	for _, m := range s.filmsFrom(id, from.UnixMilli()) {
		begun := len(c.parts) > 0
		outsidePeriod := m.end <= from.UnixMilli() || m.start >= end
		if outsidePeriod || (begun && m.repeatsTime(last)) {
			continue
		}
		if begun && (m.headChecksum != c.parts[0].film.headChecksum || m.start-last > maxGapMS) {
			break
		}
		if err := s.load(m); err != nil {
			return nil, err
		}
		for _, p := range fragmentsIn(m, from.UnixMilli(), end, !begun) {
			if len(c.parts) == 0 {
				origin = m.start + ticksToMS(p.time)
				end = min(end, origin+MaxClip.Milliseconds())
			}
			c.parts = append(c.parts, part{film: m, fragment: p, time: msToTicks(m.start-origin) + p.time})
			last = m.start + ticksToMS(p.time+int64(p.span))
		}
	}
	if len(c.parts) == 0 {
		return nil, errNothingRecorded
	}
	c.parts[0].time = 0
	c.From, c.To = time.UnixMilli(origin), time.UnixMilli(last)
	return c, c.begin()
}

// filmsFrom returns a source's films from a time on. If several films contain that time, only the one that
// began last counts. Called with mu held.
func (s *catalogue) filmsFrom(id fusion.ID, at int64) []*film {
	list := s.films[id]
	for i := len(list) - 1; i >= 0; i-- {
		if list[i].start <= at && list[i].end > at {
			return list[i:]
		}
	}
	return list
}

// fragmentsIn returns the fragments of a film that overlap a period. The first fragment of a clip begins with
// a key frame, if there is one before the period.
func fragmentsIn(m *film, from, to int64, first bool) []fragment {
	lo, hi := 0, 0
	for i, p := range m.fragments {
		at := m.start + ticksToMS(p.time)
		if at <= from && (p.key || !first) {
			lo = i
		}
		if at < to {
			hi = i + 1
		}
	}
	if lo >= hi {
		return nil
	}
	return m.fragments[lo:hi]
}

// begin makes the head and the index.
func (c *Clip) begin() error {
	f, err := c.file(c.parts[0].film)
	if err != nil {
		return err
	}
	first := c.parts[0].film
	if c.head, err = readHead(f); err == nil && checksumOf(c.head) != first.headChecksum {
		err = errChecksum
	}
	if err != nil {
		return errors.Join(first.catalogue.blame(first, err), c.Close())
	}
	fragments := make([]fragment, len(c.parts))
	for i, p := range c.parts {
		fragments[i] = p.fragment
		fragments[i].time = p.time
	}
	c.head = append(c.head, index(fragments)...)
	c.size = int64(len(c.head))
	for i := range c.parts {
		c.parts[i].at = c.size
		c.size += c.parts[i].fragment.size
	}
	return nil
}

// file opens the film that is being read. Its name may have changed since the last time.
func (c *Clip) file(m *film) (*sealed.File, error) {
	path, live := m.path(), m.live
	if c.open != nil && c.path == path {
		return c.open, nil
	}
	if err := c.Close(); err != nil {
		return nil, err
	}
	open := c.vault.OpenFile
	if live {
		open = c.vault.OpenPart
	}
	f, err := open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, errNothingRecorded
	}
	c.open, c.path = f, path
	return f, err
}

// Size returns the length of the clip in octets.
func (c *Clip) Size() int64 { return c.size }

// Seek implements io.Seeker.
func (c *Clip) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += c.readOffset
	case io.SeekEnd:
		offset += c.size
	}
	if offset < 0 {
		return 0, os.ErrInvalid
	}
	c.readOffset = offset
	return offset, nil
}

// Read implements io.Reader.
func (c *Clip) Read(b []byte) (int, error) {
	if c.readOffset >= c.size {
		return 0, io.EOF
	}
	if c.readOffset < int64(len(c.head)) {
		n := copy(b, c.head[c.readOffset:])
		c.readOffset += int64(n)
		return n, nil
	}
	i, found := slices.BinarySearchFunc(c.parts, c.readOffset, func(p part, at int64) int { return cmp.Compare(p.at, at) })
	if !found {
		i--
	}
	if c.loaded == nil || c.loadedPart != i {
		var err error
		if c.loaded, err = c.load(i); err != nil {
			return 0, err
		}
		c.loadedPart = i
	}
	n := copy(b, c.loaded[c.readOffset-c.parts[i].at:])
	c.readOffset += int64(n)
	return n, nil
}

// load reads a part whole, so that no octet of a damaged one is handed out.
func (c *Clip) load(i int) ([]byte, error) {
	p := c.parts[i]
	p.film.catalogue.mu.Lock()
	f, err := c.file(p.film)
	p.film.catalogue.mu.Unlock()
	if err != nil {
		return nil, err
	}
	data, err := p.fragment.read(f, c.loaded)
	if err != nil {
		return nil, p.film.catalogue.blame(p.film, err)
	}
	// The stored fragment has its number and times within the film. Replace them by those within the clip.
	binary.BigEndian.PutUint32(data[numberAt:], uint32(i+1))
	binary.BigEndian.PutUint64(data[timeAt:], uint64(p.time))
	if hasSound := p.fragment.soundAt > 0; hasSound {
		at := max(0, p.fragment.soundTime+soundTicks(p.time-p.fragment.time))
		binary.BigEndian.PutUint64(data[p.fragment.soundAt:], uint64(at))
	}
	return data, nil
}

// Close implements io.Closer.
func (c *Clip) Close() error {
	if c.open == nil {
		return nil
	}
	f := c.open
	c.open = nil
	return f.Close()
}
