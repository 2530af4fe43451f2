package recorder

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/bluenviron/mediacommon/v2/pkg/formats/fmp4"
	"github.com/bluenviron/mediacommon/v2/pkg/formats/mp4/codecs"
	"github.com/bluenviron/mediacommon/v2/pkg/seekablebuffer"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

var errCodec = errors.New("record: pictures that are coded so are not recorded")

// Offsets in a fragment that fmp4 writes (ISO/IEC 14496-12 §8.8): of its number in mfhd, and of its first
// track's time in tfdt. Both values are rewritten when the fragment becomes part of a clip.
const (
	numberAt = 20
	timeAt   = 60
)

const (
	videoTrack = 1

	notASet, vps, sps, pps = -1, 0, 1, 2 // results of setKind

	// NAL unit types.
	h264TypeMask     = 0x1f
	h264SPS, h264PPS = 7, 8
	h265VPS, h265PPS = 32, 34

	// The header of a VP8 key frame.
	vp8WidthAt, vp8HeightAt, vp8HeaderSize = 6, 8, 10
	vp8SizeMask                            = 0x3fff
)

// setsOf returns a key frame's parameter sets in a row, or its size for VP8.
func setsOf(c video.Codec, data []byte) (sets []byte) {
	if c == video.VP8 {
		if len(data) < vp8HeaderSize {
			return nil
		}
		return bytes.Clone(data[vp8WidthAt:vp8HeaderSize])
	}
	for u := range frame.Units(data) {
		if setKind(c, u) != notASet {
			sets = append(binary.BigEndian.AppendUint16(sets, uint16(len(u))), u...)
		}
	}
	return sets
}

// setKind returns which parameter set a NAL unit is.
func setKind(c video.Codec, unit []byte) int {
	switch {
	case len(unit) < 3: // too short for a parameter set
	case c == video.H264 && unit[0]&h264TypeMask == h264SPS:
		return sps
	case c == video.H264 && unit[0]&h264TypeMask == h264PPS:
		return pps
	case c == video.H265 && unit[0]>>1 >= h265VPS && unit[0]>>1 <= h265PPS:
		return int(unit[0]>>1) - h265VPS // the three types are consecutive, like vps, sps and pps
	}
	return notASet
}

// headOf makes the head (ftyp and moov) of a film, which is one MP4 file, from its first key frame.
func headOf(c video.Codec, data []byte, sound bool) ([]byte, error) {
	var sets [3][]byte
	if c != video.VP8 {
		for u := range frame.Units(data) {
			if i := setKind(c, u); i != notASet && sets[i] == nil {
				sets[i] = u
			}
		}
	}
	track := &fmp4.InitTrack{ID: videoTrack, TimeScale: second}
	switch {
	case c == video.H264 && sets[sps] != nil && sets[pps] != nil:
		track.Codec = &codecs.H264{SPS: sets[sps], PPS: sets[pps]}
	case c == video.H265 && sets[vps] != nil && sets[sps] != nil && sets[pps] != nil:
		track.Codec = &codecs.H265{VPS: sets[vps], SPS: sets[sps], PPS: sets[pps]}
	case c == video.VP8 && len(data) >= vp8HeaderSize: // written as VP9, and renamed below
		track.Codec = &codecs.VP9{Width: int(binary.LittleEndian.Uint16(data[vp8WidthAt:]) & vp8SizeMask),
			Height: int(binary.LittleEndian.Uint16(data[vp8HeightAt:]) & vp8SizeMask), BitDepth: 8, ChromaSubsampling: 1}
	default:
		return nil, errCodec
	}
	tracks := []*fmp4.InitTrack{track}
	if sound {
		tracks = append(tracks, &fmp4.InitTrack{ID: soundTrack, TimeScale: video.SoundClock, Codec: &codecs.Opus{ChannelCount: 1}})
	}
	var b seekablebuffer.Buffer
	if err := (fmp4.Init{Tracks: tracks}).Marshal(&b); err != nil {
		return nil, fmt.Errorf("record: %w", err)
	}
	if c == video.VP8 { // VP8's box is VP9's with another name
		return bytes.Replace(b.Bytes(), []byte("vp09"), []byte("vp08"), 1), nil
	}
	return b.Bytes(), nil
}

// sampleOf converts a picture to the form of MP4: each unit with its length in front (ISO/IEC 14496-15
// §5.3.4.2.1).
func sampleOf(c video.Codec, data []byte) []byte {
	if c == video.VP8 {
		return data
	}
	b := make([]byte, 0, len(data)+16)
	for u := range frame.Units(data) {
		if len(u) > 0 {
			b = append(binary.BigEndian.AppendUint32(b, uint32(len(u))), u...)
		}
	}
	return b
}

// assemble makes a fragment of the pictures, in decoding order, and of their sound. from is its earliest
// start time and until its end time.
func (c *cutter) assemble(from, until int64, number uint32) (fragment, []byte) {
	samples := c.samples
	times := make([]int64, len(samples))
	for i := range samples {
		times[i] = samples[i].at
	}
	slices.Sort(times) // decoding times are the presentation times in rising order
	for i := range times {
		times[i] = max(times[i], from)
		from = times[i] + 1
	}
	until = max(until, from)
	track := &fmp4.PartTrack{ID: videoTrack, BaseTime: uint64(times[0])}
	for i, s := range samples {
		next := until
		if i+1 < len(times) {
			next = times[i+1]
		}
		track.Samples = append(track.Samples, &fmp4.Sample{
			Duration: uint32(next - times[i]), PTSOffset: int32(s.at - times[i]), IsNonSyncSample: !s.key, Payload: s.data,
		})
	}
	part := fmp4.Part{SequenceNumber: number, Tracks: []*fmp4.PartTrack{track}}
	p := fragment{time: times[0], span: uint32(until - times[0]), key: samples[0].key}
	p.soundTime = c.takeSound(&part, until)
	var b seekablebuffer.Buffer
	if err := part.Marshal(&b); err != nil {
		panic(err) // can't happen: it writes to memory
	}
	if len(part.Tracks) > 1 {
		p.soundAt = soundAt(b.Bytes())
	}
	return p, b.Bytes()
}

// index makes a sidx (ISO/IEC 14496-12 §8.16.3) for consecutive fragments.
func index(fragments []fragment) []byte {
	n := len(fragments)
	const headerSize, entrySize = 40, 12
	b := binary.BigEndian.AppendUint32(make([]byte, 0, headerSize+entrySize*n), uint32(headerSize+entrySize*n))
	b = append(b, "sidx\x01\x00\x00\x00"...)
	b = binary.BigEndian.AppendUint32(b, videoTrack)
	b = binary.BigEndian.AppendUint32(b, second)
	b = append(b, make([]byte, 16+2)...) // starts at time 0, directly after the index
	b = binary.BigEndian.AppendUint16(b, uint16(n))
	for i, p := range fragments {
		span := p.span
		if i+1 < n {
			span = uint32(fragments[i+1].time - p.time)
		}
		b = binary.BigEndian.AppendUint32(b, uint32(p.size))
		b = binary.BigEndian.AppendUint32(b, span)
		access := uint32(0)
		if p.key {
			access = 1<<31 | 1<<28 // begins with a picture that needs no other one
		}
		b = binary.BigEndian.AppendUint32(b, access)
	}
	return b
}
