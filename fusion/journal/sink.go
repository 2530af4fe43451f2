package journal

import (
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion/journal/ogg"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

type codecID = codec.ID

const (
	opusTicksPerMilli  = 48 // timestamps of Opus always count at 48 kHz
	opusFrameCountMask = 3  // in a packet's first octet (RFC 6716 §3.1)
)

// maxGap is the longest silence that a recording keeps: 10 s. A larger jump of the talker's clock is ignored.
const maxGap = 10_000 * opusTicksPerMilli

func appendFrame(dst []byte, f frame) []byte {
	dst = binary.BigEndian.AppendUint16(dst, uint16(len(f.payload)))
	dst = binary.BigEndian.AppendUint16(dst, f.seq)
	dst = binary.BigEndian.AppendUint32(dst, f.timestamp)
	dst = binary.BigEndian.AppendUint32(dst, f.offsetMillis)
	return append(dst, f.payload...)
}

func cutFrame(b []byte) (f frame, rest []byte, ok bool) {
	if len(b) < frameHeaderSize {
		return frame{}, nil, false
	}
	n := int(binary.BigEndian.Uint16(b))
	f = frame{seq: binary.BigEndian.Uint16(b[2:]), timestamp: binary.BigEndian.Uint32(b[4:]),
		offsetMillis: binary.BigEndian.Uint32(b[8:])}
	f.payload = b[frameHeaderSize : frameHeaderSize+n]
	return f, b[frameHeaderSize+n:], true
}

// sink writes the file of one recording.
type sink struct {
	file   *sealed.File
	name   string
	synced time.Time
	dirty  bool
	framed *framedWriter
	opus   *opusFile
}

func newSink(v sealed.Vault, dir, name string, m meta, id codecID) (*sink, error) {
	if id == codec.Opus {
		name += ".ogg"
	} else {
		name += ".rec"
	}
	f, err := v.Create(filepath.Join(dir, name))
	if err != nil {
		return nil, err
	}
	s := &sink{file: f, name: name, synced: time.Now()}
	if id == codec.Opus {
		s.opus, err = newOpusFile(f, m)
	} else {
		s.framed, err = newFramedWriter(f, m)
	}
	if err != nil {
		s.abandon()
		return nil, errors.Join(err, os.Remove(f.Name()))
	}
	return s, nil
}

// writeFrames writes the packets that appendFrame has put into b.
func (s *sink) writeFrames(b []byte) error {
	for {
		f, rest, ok := cutFrame(b)
		if !ok {
			return nil
		}
		b, s.dirty = rest, true
		var err error
		if s.opus != nil {
			err = s.opus.packet(f)
		} else {
			err = s.framed.packet(f)
		}
		if err != nil {
			return err
		}
	}
}

// flush hands buffered data to the file, so that it survives a crash. Every syncEvery it also syncs the file,
// against a power failure.
func (s *sink) flush(now time.Time) (synced bool, err error) {
	if s.opus != nil {
		if err := s.opus.w.Flush(); err != nil {
			return false, err
		}
	}
	if !s.dirty || now.Sub(s.synced) < syncEvery {
		return false, nil
	}
	s.synced, s.dirty = now, false
	return true, s.file.Sync()
}

// finish closes and syncs the file, and moves it to dir with a name that says why the burst ended.
func (s *sink) finish(dir, cause string) (string, error) {
	if s.opus != nil {
		if err := s.opus.w.Close(); err != nil {
			return "", err
		}
	}
	if err := finish(s.file); err != nil {
		return "", err
	}
	if err := s.file.Close(); err != nil {
		return "", err
	}
	name := cause + "." + s.name
	if err := os.Rename(s.file.Name(), filepath.Join(dir, name)); err != nil {
		return "", err
	}
	return name, osdir.Sync(dir)
}

// finish ends a file at its present length and syncs it.
func finish(f *sealed.File) error {
	size, err := f.Size()
	if err == nil {
		err = f.Finish(size)
	}
	if err != nil {
		return err
	}
	return f.Sync()
}

func (s *sink) abandon() { _ = s.file.Close() }

// opusFile writes packets into Ogg by their timestamps. Empty frames replace missing packets, so that time
// stays correct.
type opusFile struct {
	w       *ogg.Writer
	started bool
	next    uint32 // the timestamp that follows without a gap
	silence [1]byte
}

func newOpusFile(f io.Writer, m meta) (*opusFile, error) {
	comments, err := m.comments()
	if err != nil {
		return nil, err
	}
	w, err := ogg.NewWriter(f, binary.BigEndian.Uint32(m.ID[:]), comments)
	if err != nil {
		return nil, err
	}
	return &opusFile{w: w}, nil
}

func (o *opusFile) packet(f frame) error {
	d, err := codec.OpusDuration(f.payload)
	if err != nil {
		return nil // the voice switch has refused it already; a recording contains only what can be played
	}
	samples := int(d * opusTicksPerMilli / time.Millisecond)
	if o.started {
		switch gap := int32(f.timestamp - o.next); {
		case gap < 0 && gap > -maxGap:
			return nil // too late: its time has been filled
		case gap > 0 && gap <= maxGap:
			if err := o.fillGap(int(gap)); err != nil {
				return err
			}
		}
	}
	o.started = true
	o.next = f.timestamp + uint32(samples)
	o.silence[0] = f.payload[0] &^ opusFrameCountMask // the same configuration, with one frame
	return o.w.Packet(f.payload, samples)
}

// fillGap fills a gap with empty frames (RFC 7845 §4.1), which a decoder conceals.
func (o *opusFile) fillGap(samples int) error {
	d, err := codec.OpusDuration(o.silence[:])
	if err != nil {
		return nil
	}
	for step := int(d * opusTicksPerMilli / time.Millisecond); samples >= step; samples -= step {
		if err := o.w.Packet(o.silence[:], step); err != nil {
			return err
		}
	}
	return nil
}
