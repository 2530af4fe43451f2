package recorder

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/video"
)

// fragment is an MP4 fragment (moof and mdat) in a film. Ticks are those of video.ClockRate.
type fragment struct {
	at   int64  // offset of its moof in the file
	size int64  // of moof and mdat together
	time int64  // ticks since the start of the film
	span uint32 // duration in ticks
	key  bool   // it begins with a key frame
	sum  uint32 // CRC-32 of moof and mdat

	soundAt   uint32 // offset in the fragment of its sound's time; 0: no sound
	soundTime int64  // that time, since the start of the film and in units of video.SoundClock
}

// A mark describes the fragment after it. It is a free box, which players skip.
const (
	markSize          = 8 + 4 + 8 + 4 + 4 + 4 + 4 // box header, magic, time, span, flags, length, checksum
	markSizeWithSound = markSize + 4 + 8          // then soundAt and soundTime
	markMagic         = "gtp1"
	keyFrameFlag      = 1

	// Offsets in a mark.
	markTypeAt, markTimeAt, markSpanAt, markFlagsAt, markLengthAt, markChecksumAt = 4, 12, 20, 24, 28, 32
)

func (p *fragment) markSize() int64 {
	if p.soundAt > 0 {
		return markSizeWithSound
	}
	return markSize
}

func markOf(p fragment, data []byte) []byte {
	b := binary.BigEndian.AppendUint32(make([]byte, 0, markSizeWithSound), uint32(p.markSize()))
	b = append(b, "free"+markMagic...)
	b = binary.BigEndian.AppendUint64(b, uint64(p.time))
	b = binary.BigEndian.AppendUint32(b, p.span)
	flags := uint32(0)
	if p.key {
		flags = keyFrameFlag
	}
	b = binary.BigEndian.AppendUint32(b, flags)
	b = binary.BigEndian.AppendUint32(b, uint32(len(data)))
	b = binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(data))
	if p.soundAt > 0 {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(b, p.soundAt), uint64(p.soundTime))
	}
	return b
}

// readMark reads the mark at an offset, and returns the fragment after it. b may be longer than the mark.
func readMark(b []byte, at int64) (p fragment, ok bool) {
	if len(b) < markSize || string(b[markTypeAt:markTimeAt]) != "free"+markMagic {
		return p, false
	}
	size := int64(binary.BigEndian.Uint32(b))
	switch {
	case size == markSizeWithSound && len(b) >= markSizeWithSound:
		p.soundAt, p.soundTime = binary.BigEndian.Uint32(b[markSize:]), int64(binary.BigEndian.Uint64(b[markSize+4:]))
	case size != markSize:
		return p, false
	}
	p = fragment{soundAt: p.soundAt, soundTime: p.soundTime, at: at + size,
		time: int64(binary.BigEndian.Uint64(b[markTimeAt:])), span: binary.BigEndian.Uint32(b[markSpanAt:]),
		key: binary.BigEndian.Uint32(b[markFlagsAt:])&keyFrameFlag != 0}
	p.size, p.sum = int64(binary.BigEndian.Uint32(b[markLengthAt:])), binary.BigEndian.Uint32(b[markChecksumAt:])
	// The 64-bit times that Clip.Read patches must lie inside the fragment.
	videoValid := p.time >= 0 && p.size > timeAt+8 && p.size <= 4*maxFragmentOctets
	soundValid := p.soundTime >= 0 && (p.soundAt == 0 || int64(p.soundAt)+8 < p.size)
	return p, videoValid && soundValid
}

var errChecksum = errors.New("its checksum is wrong")

// read reads a fragment into a buffer, and verifies it. The mark has no checksum, but the fragment repeats its time.
func (p *fragment) read(f io.ReadSeeker, buffer []byte) ([]byte, error) {
	data := slices.Grow(buffer[:0], int(p.size))[:p.size]
	if _, err := f.Seek(p.at, io.SeekStart); err != nil {
		return nil, err
	}
	if _, err := io.ReadFull(f, data); err != nil {
		return nil, err
	}
	if crc32.ChecksumIEEE(data) != p.sum || int64(binary.BigEndian.Uint64(data[timeAt:])) != p.time {
		return nil, errChecksum
	}
	return data, nil
}

// film is one MP4 file of a recording: a head (ftyp and moov), then fragments. catalogue.mu guards the first
// fields.
type film struct {
	source       fusion.ID
	start        int64  // in ms since 1970
	end          int64  // the same; while it is being written, the end of its last fragment
	headChecksum string // only films with the same head can be in one clip
	size         int64  // octets on disk
	protected    bool   // from deletion; also called kept
	live         bool   // it is being written
	fragments    []fragment

	blamed atomic.Bool // its damage was reported

	// Only for the writer.
	catalogue *catalogue
	file      *sealed.File
	at        int64 // offset of the next mark
}

const partSuffix = ".part"

// name returns the film's file name. It says whether the film is protected even while it is being written, so
// that a crash doesn't lose that.
func (m *film) name() string {
	kept := ""
	if m.protected {
		kept = keptSuffix
	}
	if m.live {
		return fmt.Sprintf("%013d%s%s", m.start, kept, partSuffix)
	}
	return fmt.Sprintf("%013d-%013d-%s%s%s", m.start, m.end, m.headChecksum, kept, filmSuffix)
}

const (
	keptSuffix = ".kept"
	filmSuffix = ".mp4"
)

func (m *film) path() string { return filepath.Join(m.catalogue.dir, m.source.String(), m.name()) }

func checksumOf(head []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(head)) }

// newFilm begins a film of a source. Two films can't begin in the same millisecond.
func (r *Recorder) newFilm(info video.Info, start int64, head []byte, kept bool) (*film, error) {
	if err := r.makeRoom(int64(maxFragmentOctets)); err != nil {
		return nil, err
	}
	m := &film{source: info.ID, start: start, end: start, headChecksum: checksumOf(head), live: true, protected: kept,
		catalogue: &r.catalogue}
	if err := os.MkdirAll(filepath.Dir(m.path()), 0o700); err != nil {
		return nil, err
	}
	f, err := r.cfg.Vault.Create(m.path())
	if err != nil {
		return nil, err
	}
	m.file = f
	if _, err = f.Write(head); err == nil {
		err = r.catalogue.sync(m.source)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close(), os.Remove(f.Name()))
	}
	m.at = int64(len(head))
	r.catalogue.add(m)
	return m, nil
}

// append writes a fragment and syncs it.
func (m *film) append(p fragment, data []byte) error {
	b := append(markOf(p, data), data...)
	if _, err := m.file.Write(b); err != nil {
		return err
	}
	if err := m.file.Sync(); err != nil {
		return err
	}
	p.at, p.size, p.sum = m.at+p.markSize(), int64(len(data)), crc32.ChecksumIEEE(data)
	m.at += int64(len(b))
	m.catalogue.mu.Lock()
	defer m.catalogue.mu.Unlock()
	m.fragments = append(m.fragments, p)
	m.end = m.start + ticksToMS(p.time+int64(p.span))
	m.size = m.at
	return nil
}

// finish closes the film after its last good fragment and gives it its final name. A film without fragments
// is deleted.
func (m *film) finish() error {
	defer func() { _ = m.file.Close() }()
	if len(m.fragments) == 0 {
		m.catalogue.mu.Lock()
		defer m.catalogue.mu.Unlock()
		m.catalogue.dropLocked(m)
		return os.Remove(m.path())
	}
	err := m.file.Truncate(m.at)
	if err == nil {
		err = m.file.Finish(m.at)
	}
	if err == nil {
		err = m.file.Sync()
	}
	if err != nil {
		m.catalogue.drop(m)
		return err
	}
	m.catalogue.mu.Lock()
	defer m.catalogue.mu.Unlock()
	old := m.path()
	m.live = false
	if err := os.Rename(old, m.path()); err != nil {
		m.live = true
		return err
	}
	m.fragments = nil // read again when somebody plays the film
	return osdir.Sync(filepath.Dir(old))
}

// sync makes the names of a source's files durable.
func (s *catalogue) sync(source fusion.ID) error {
	return errors.Join(osdir.Sync(filepath.Join(s.dir, source.String())), osdir.Sync(s.dir))
}

// maxHead is the longest head of a film, in octets.
const maxHead = 16 << 10

// Values of scan's argument verify.
const verifyChecksums, skipChecksums = true, false

// scan finds the fragments of a film and returns where the good ones end. If verify is true, it also checks
// their checksums.
func scan(f io.ReadSeeker, verify bool) (head []byte, fragments []fragment, end int64, err error) {
	if head, err = readHead(f); err != nil {
		return nil, nil, 0, err
	}
	var b [markSizeWithSound]byte
	var data []byte
	for end = int64(len(head)); ; {
		if _, err := f.Seek(end, io.SeekStart); err != nil {
			return head, fragments, end, err
		}
		if _, err := io.ReadFull(f, b[:]); err != nil { // there is always more data after a mark
			return head, fragments, end, ignoreEOF(err)
		}
		p, ok := readMark(b[:], end)
		if !ok {
			return head, fragments, end, nil
		}
		if verify {
			if data, err = p.read(f, data); errors.Is(err, errChecksum) {
				return head, fragments, end, nil
			} else if err != nil {
				return head, fragments, end, ignoreEOF(err)
			}
		}
		fragments, end = append(fragments, p), p.at+p.size
	}
}

func ignoreEOF(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil
	}
	return err
}

var errNoFilm = errors.New("record: this is no film")

// noFilmIfShort tells a file that ends too soon, which may be deleted, from one that the disk failed to read.
func noFilmIfShort(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.Join(errNoFilm, err)
	}
	return err
}

// readHead reads ftyp and moov.
func readHead(f io.ReadSeeker) ([]byte, error) {
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	var head []byte
	for _, kind := range []string{"ftyp", "moov"} {
		var b [8]byte
		if _, err := io.ReadFull(f, b[:]); err != nil {
			return nil, noFilmIfShort(err)
		}
		n := binary.BigEndian.Uint32(b[:])
		if string(b[4:]) != kind || n < 8 || n > maxHead {
			return nil, errNoFilm
		}
		rest := make([]byte, n-8)
		if _, err := io.ReadFull(f, rest); err != nil {
			return nil, noFilmIfShort(err)
		}
		head = append(append(head, b[:]...), rest...)
	}
	return head, nil
}
