package journal

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal/ogg"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/codec2"
)

// OggType is the media type of converted recordings and of stored Opus.
const OggType = "audio/ogg; codecs=opus"

// RawType is the media type of the framed container.
const RawType = "application/vnd.guantong.recording"

// replayBitrate is the bit rate of converted speech.
const replayBitrate = 24000

// How much of a recording is decoded, in samples. A replay is made in memory, and four hours take 43 MB.
const (
	maxReplay    = 4 * 3600 * codec.PCMRate
	maxDescribed = 48 * 3600 * codec.PCMRate // for the length and the waveform in the index entry
)

type peeker struct{ *bufio.Reader }

func newPeeker(r io.Reader) peeker { return peeker{bufio.NewReader(r)} }

func (p peeker) hasPrefix(prefix string) bool {
	b, err := p.Peek(len(prefix))
	return err == nil && string(b) == prefix
}

// Audio opens a recording for replay. It returns Ogg Opus, converted if necessary, or the stored format if
// raw is set. Converting may take a while, until ctx ends. The caller closes the file.
func (r *Recorder) Audio(ctx context.Context, b state.Burst, raw bool) (f File, mediaType string, err error) {
	if b.Codec == codec.Opus.String() || raw {
		f, err := r.open(b)
		return f, storedAs(b), err
	}
	slot := r.replays.cpuSlot
	if codecNamed(b.Codec).Opaque() { // only the external vocoder decodes it
		slot = r.replays.vocoderSlot
	}
	out, err := r.replays.get(ctx, slot, b.File, func() (replay, error) {
		f, err := r.open(b)
		if err != nil {
			return replay{}, err
		}
		defer func() { _ = f.Close() }()
		return r.convert(ctx, f, b)
	})
	if err != nil {
		return nil, "", err
	}
	return memoryFile{bytes.NewReader(out.data), out.readErr}, OggType, nil
}

func (r *Recorder) open(b state.Burst) (File, error) {
	f, err := r.cfg.Files.Open(b.File)
	if err != nil {
		return nil, fusion.E(fusion.NotFound, "recording_missing", "recording of %s: %v", b.ID, err)
	}
	return f, nil
}

// storedAs returns the media type of a recording as it is stored.
func storedAs(b state.Burst) string {
	switch b.Codec {
	case codec.Opus.String():
		return OggType
	case codec.Codec2.String():
		return codec2.Type
	}
	return RawType
}

// memoryFile is a converted file. If the original couldn't be read to its end, reading this one ends with an
// error too.
type memoryFile struct {
	io.ReadSeeker
	readErr error
}

func (m memoryFile) Read(b []byte) (int, error) {
	n, err := m.ReadSeeker.Read(b)
	if errors.Is(err, io.EOF) && m.readErr != nil {
		err = m.readErr
	}
	return n, err
}

func (memoryFile) Close() error { return nil }

// errIncomplete means that only the first part of a recording could be read.
var errIncomplete = errors.New("journal: a recording cannot be read to its end")

// Speech returns the speech of a recording at codec.PCMRate, up to a maximum length.
func (r *Recorder) Speech(ctx context.Context, b state.Burst, maxLength time.Duration) ([]int16, error) {
	f, err := r.open(b)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	limit := int(maxLength.Seconds() * codec.PCMRate)
	var out []int16
	err = r.decode(ctx, f, b, limit, func(pcm []int16) error {
		out = append(out, pcm...)
		return nil
	})
	if errors.Is(err, errIncomplete) {
		err = nil // the readable part is useful too
	}
	return out[:min(len(out), limit)], err
}

// decode passes the speech of any recording to emit in pieces, until ctx ends. If only the first part can be
// read, it then returns errIncomplete.
func (r *Recorder) decode(ctx context.Context, f io.Reader, b state.Burst, limit int, emit func([]int16) error) error {
	br := newPeeker(f)
	if head, _ := br.Peek(codec2.HeadLength); codec2.Is(head) {
		return r.decodeCodec2(ctx, br, b, emit)
	}
	p, err := newPacketReader(br)
	if err == nil {
		err = play(r.cfg.Coders, p, limit, func(pcm []int16) error {
			if err := ctx.Err(); err != nil {
				return err
			}
			return emit(pcm)
		})
		if err == nil && p.source.err != nil {
			err = fmt.Errorf("%w: %w", errIncomplete, p.source.err)
		}
	}
	if errors.Is(err, codec.ErrNoVocoder) {
		return fusion.E(fusion.NotFound, "needs_vocoder", "recording of %s is speech of a radio's vocoder (%s), and there is no external vocoder", b.ID, b.Codec)
	}
	return err
}

func (r *Recorder) decodeCodec2(ctx context.Context, f io.Reader, b state.Burst, emit func([]int16) error) error {
	if r.cfg.Codec2 == nil {
		return fusion.E(fusion.NotFound, "needs_codec2", "recording of %s came by a thin bearer, and the Debian package codec2 is not installed here", b.ID)
	}
	file, err := io.ReadAll(io.LimitReader(f, codec2.MaxOctets+1))
	if err != nil {
		return err
	}
	pcm, err := r.cfg.Codec2.Decode(ctx, file)
	if err != nil {
		return err
	}
	return emit(pcm)
}

// convert makes Ogg Opus from any recording.
func (r *Recorder) convert(ctx context.Context, f io.Reader, b state.Burst) (out replay, err error) {
	m := meta{ID: b.ID, Groups: b.Groups, Call: b.Call, Talker: b.Talker, Name: b.Name, Start: b.Start, Codec: b.Codec, Precedence: b.Precedence, Emergency: b.Emergency, Exercise: b.Exercise}
	comments, err := m.comments()
	if err != nil {
		return out, err
	}
	var data bytes.Buffer
	c := &converter{}
	if c.w, err = ogg.NewWriter(&data, binary.BigEndian.Uint32(b.ID[:]), comments); err != nil {
		return out, err
	}
	if c.enc, err = codec.NewEncoder(codec.Params{ID: codec.Opus, Bitrate: replayBitrate}); err != nil {
		return out, err
	}
	if err := r.decode(ctx, f, b, maxReplay, c.add); errors.Is(err, errIncomplete) {
		out.readErr = err
	} else if err != nil {
		return out, fmt.Errorf("replay %s: %w", b.ID, err)
	}
	err = c.close()
	out.data = data.Bytes()
	return out, err
}

// converter encodes speech as it is decoded.
type converter struct {
	w      *ogg.Writer
	enc    codec.Encoder
	rest   []int16 // an incomplete frame
	packet []byte
}

func (c *converter) add(pcm []int16) error {
	c.rest = append(c.rest, pcm...)
	n := 0
	for ; len(c.rest)-n >= codec.FrameSamples; n += codec.FrameSamples {
		if err := c.frame(c.rest[n : n+codec.FrameSamples]); err != nil {
			return err
		}
	}
	c.rest = append(c.rest[:0], c.rest[n:]...)
	return nil
}

func (c *converter) frame(pcm []int16) (err error) {
	if c.packet, err = c.enc.Encode(c.packet[:0], pcm); err != nil {
		return err
	}
	return c.w.Packet(c.packet, 20*opusTicksPerMilli) // a frame has 20 ms
}

func (c *converter) close() error {
	if len(c.rest) > 0 {
		var last [codec.FrameSamples]int16
		copy(last[:], c.rest)
		if err := c.frame(last[:]); err != nil {
			return err
		}
	}
	return c.w.Close()
}

// play passes a recording's speech to emit in pieces at 16 kHz, at most limit samples and one piece more. By
// the packets' timestamps it conceals lost packets and keeps silences. A piece is valid until emit returns.
func play(coders codec.Coders, p *packetReader, limit int, emit func([]int16) error) error {
	id := codecNamed(p.meta.Codec)
	dec, err := coders.NewDecoder(id)
	if err != nil {
		return err
	}
	defer codec.Close(dec)
	var pcm []int16
	t := timeline{clock: int64(id.Clock())}
	for decoded := 0; decoded < limit; decoded += len(pcm) {
		f, err := p.next()
		if err != nil {
			return nil // the valid part has ended; callers find a read error in p.source.err
		}
		pcm = pcm[:0]
		if p.framed != nil { // in Ogg, the gaps were filled when it was recorded
			gap, ok := t.gap(f.timestamp, decoded)
			if !ok {
				continue
			}
			pcm = dec.Conceal(pcm, gap)
		}
		if got, err := dec.Decode(pcm, f.payload); err == nil {
			pcm = got
		}
		if err := emit(pcm); err != nil {
			return err
		}
	}
	return nil
}

// timeline finds the position of packets by their timestamps.
type timeline struct {
	clock   int64 // timestamp ticks per second
	started bool
	first   uint32 // the timestamp of the recording's first sample
}

// gap returns how many samples are missing between those decoded so far and the packet with this timestamp.
// ok is false if the packet comes too late.
func (t *timeline) gap(timestamp uint32, decoded int) (missing int, ok bool) {
	const second = codec.PCMRate // in samples
	decodedTicks := uint32(int64(decoded) * t.clock / codec.PCMRate)
	if !t.started {
		t.started, t.first = true, timestamp-decodedTicks
	}
	at := int64(int32(timestamp-t.first)) * codec.PCMRate / t.clock
	gap := at - int64(decoded)
	if gap < -second || gap > 10*second { // the talker's clock jumped, so continue from here
		t.first = timestamp - decodedTicks
		return 0, true
	}
	inTime := gap > -codec.FrameSamples/2 // it overlaps the decoded speech by less than half a frame
	return int(max(0, gap)), inTime
}
