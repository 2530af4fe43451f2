package frame

import (
	"bytes"
	"slices"

	"github.com/bluenviron/mediacommon/v2/pkg/bits"
	"github.com/bluenviron/mediacommon/v2/pkg/codecs/h264"
	"github.com/bluenviron/mediacommon/v2/pkg/codecs/h265"

	"github.com/guantong-net/guantong/fusion/video"
)

// The kinds of parameter sets, in the order of their NAL unit types.
const noSlot, vpsSlot, spsSlot, ppsSlot = -1, 0, 1, 2

const (
	maxSet  = 1024 // octets; real ones have tens
	maxPPSs = 16
)

func setSlot(c video.Codec, unit []byte) int {
	switch kind := kindOf(c, unit); {
	case c == video.H264 && (kind == h264SPS || kind == h264PPS):
		return int(kind) - h264SPS + spsSlot
	case c == video.H265 && kind >= h265VPS && kind <= h265PPS:
		return int(kind) - h265VPS
	}
	return noSlot
}

// parameterSets are the last parameter sets of a stream.
type parameterSets struct {
	codec    video.Codec
	vps, sps []byte
	ppss     [][]byte // one for each ID
	validSPS bool
	newSPS   bool // no PPS has come since the SPS changed
}

// learn keeps a unit if it is a parameter set, and reports whether that is new.
func (s *parameterSets) learn(unit []byte) (isNew bool) {
	if head, _, _ := layout(s.codec); len(unit) <= head || len(unit) > maxSet {
		return false
	}
	switch setSlot(s.codec, unit) {
	case vpsSlot:
		if isNew = !bytes.Equal(s.vps, unit); isNew {
			s.vps = bytes.Clone(unit)
		}
	case spsSlot:
		isNew = s.learnSPS(unit)
	case ppsSlot:
		isNew = s.learnPPS(unit)
	}
	return isNew
}

func (s *parameterSets) learnSPS(unit []byte) (isNew bool) {
	if bytes.Equal(s.sps, unit) {
		return false
	}
	valid := isPlausibleSPS(s.codec, unit)
	if s.validSPS && !valid { // a stray one would spoil all further key frames
		return false
	}
	s.sps, s.validSPS, s.newSPS = bytes.Clone(unit), valid, true
	return true
}

// isPlausibleSPS reports whether a unit is a sequence parameter set that an encoder could have made. Many random
// octets parse as one, but few have a real profile, level and size.
func isPlausibleSPS(c video.Codec, unit []byte) bool {
	const maxSide, maxExtraBits = 16384, 8
	if roleOf(c, unit) != preface || setSlot(c, unit) != spsSlot || len(unit) > maxSet {
		return false
	}
	hasSize := func(width, height int) bool { return min(width, height) > 0 && max(width, height) <= maxSide }
	if c == video.H265 {
		const lastProfile, lastChromaFormat = 11, 3
		var sps h265.SPS
		return sps.Unmarshal(unit) == nil && sps.ProfileTierLevel.GeneralProfileIdc <= lastProfile &&
			sps.ProfileTierLevel.GeneralProfileSpace == 0 && sps.ChromaFormatIdc <= lastChromaFormat &&
			sps.BitDepthLumaMinus8 <= maxExtraBits && hasSize(sps.Width(), sps.Height())
	}
	const lastLevel, reservedBits = 62, 0x03
	profiles := []uint8{44, 66, 77, 88, 100, 110, 122, 244} // ITU-T H.264 annex A
	var sps h264.SPS
	return sps.Unmarshal(unit) == nil && slices.Contains(profiles, sps.ProfileIdc) && sps.LevelIdc <= lastLevel &&
		unit[2]&reservedBits == 0 && sps.BitDepthLumaMinus8 <= maxExtraBits && hasSize(sps.Width(), sps.Height())
}

// explain reports whether the header of a picture's first slice parses, and refers to one of the sets (ITU-T H.264
// §7.3.3, H.265 §7.3.6.1).
func (s *parameterSets) explain(slice []byte) bool {
	const lastH264Type = 9
	head, _, _ := layout(s.codec)
	at := 1
	if s.codec == video.H264 {
		kind, err := bits.ReadGolombUnsigned(slice[head:], &at)
		if err != nil || kind > lastH264Type || (isKeyFrameUnit(s.codec, slice) && !s.isIntra(slice)) {
			return false
		}
	} else if isKeyFrameUnit(s.codec, slice) {
		at++ // no_output_of_prior_pics_flag
	}
	id, err := bits.ReadGolombUnsigned(slice[head:], &at)
	return err == nil && slices.ContainsFunc(s.ppss, func(pps []byte) bool { return s.ppsID(pps) == id })
}

func (s *parameterSets) learnPPS(unit []byte) (isNew bool) {
	if s.newSPS {
		s.ppss, s.newSPS = nil, false
	}
	if slices.ContainsFunc(s.ppss, func(old []byte) bool { return bytes.Equal(old, unit) }) {
		return false
	}
	s.ppss = slices.DeleteFunc(s.ppss, func(old []byte) bool { return s.ppsID(old) == s.ppsID(unit) })
	s.ppss = append(s.ppss[max(0, len(s.ppss)+1-maxPPSs):], bytes.Clone(unit))
	return true
}

func (s *parameterSets) ppsID(unit []byte) uint32 {
	head, _, _ := layout(s.codec)
	id, _ := bits.ReadGolombUnsigned(unit[head:], new(int))
	return id
}

// complete reports whether a decoder could begin with these sets.
func (s *parameterSets) complete() bool {
	return s.sps != nil && len(s.ppss) > 0 && (s.vps != nil || s.codec == video.H264)
}

// appendTo appends all sets to a byte stream.
func (s *parameterSets) appendTo(stream []byte) []byte {
	if s.vps != nil {
		stream = AppendUnit(stream, s.vps)
	}
	stream = AppendUnit(stream, s.sps)
	for _, pps := range s.ppss {
		stream = AppendUnit(stream, pps)
	}
	return stream
}

// hasFields reports whether an H.264 picture may come as two fields. sps is the newest one, or nil.
func (s *parameterSets) hasFields(sps []byte) bool {
	if sps == nil {
		sps = s.sps
	}
	var parsed h264.SPS
	return s.codec == video.H264 && len(sps) > 0 && parsed.Unmarshal(sps) == nil && !parsed.FrameMbsOnlyFlag
}

// isIntra reports whether the first slice of a picture that is no key frame needs no other picture (ITU-T H.264
// §7.3.3, H.265 §7.3.6.1). Its header begins with a bit that is set.
func (s *parameterSets) isIntra(slice []byte) bool {
	const intraType, h264Types = 2, 5
	at := 1
	if s.codec == video.H264 {
		kind, err := bits.ReadGolombUnsigned(slice[1:], &at)
		return err == nil && kind%h264Types == intraType
	}
	id, err := bits.ReadGolombUnsigned(slice[2:], &at)
	i := slices.IndexFunc(s.ppss, func(pps []byte) bool { return s.ppsID(pps) == id })
	var pps h265.PPS
	if err != nil || i < 0 || pps.Unmarshal(s.ppss[i]) != nil {
		return false
	}
	at += int(pps.NumExtraSliceHeaderBits)
	kind, err := bits.ReadGolombUnsigned(slice[2:], &at)
	return err == nil && kind == intraType
}
