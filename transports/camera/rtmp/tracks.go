package rtmp

import (
	"bytes"
	"encoding/binary"
	"time"

	"github.com/bluenviron/gortmplib/pkg/message"
	"github.com/bluenviron/mediacommon/v2/pkg/codecs/mpeg4audio"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports/camera"
)

// tracks passes a stream's first pictures and its first sound to a source, message by message. So each track may
// begin at any time.
type tracks struct {
	pictures *camera.Feed
	sound    camera.Microphone
	aac      *mpeg4audio.AudioSpecificConfig
	onStray  func()
	stream   []byte // reused
}

func (t *tracks) take(m message.Message) {
	switch m := m.(type) {
	case *message.Video:
		codec := map[uint8]video.Codec{message.CodecH264: video.H264, message.CodecH265: video.H265}[m.Codec]
		if m.AU != nil {
			t.takePicture(codec, m.DTS+m.PTSDelta, m.AU)
		} else {
			t.takeHeader(&message.VideoExSequenceStart{AVCConfig: m.AVCConfig, HEVCConfig: m.HEVCConfig})
		}
	case *message.VideoExSequenceStart:
		t.takeHeader(m)
	case *message.VideoExCodedFrames:
		t.takePicture(codecOf(m.FourCC), m.DTS+m.PTSDelta, m.Payload)
	case *message.VideoExFramesX:
		t.takePicture(codecOf(m.FourCC), m.DTS, m.Payload)
	case *message.Audio:
		t.takeAudio(m)
	case *message.AudioExSequenceStart:
		t.aac = m.AACConfig
	case *message.AudioExCodedFrames:
		t.takeSound(map[message.FourCC]sound.Coding{message.FourCCOpus: sound.Opus, message.FourCCMP4A: sound.AAC,
			message.FourCCMP3: sound.MPEG}[m.FourCC], m.Payload)
	case *message.VideoExMultitrack:
		if m.TrackID == 0 {
			t.take(m.Wrapped)
		}
	case *message.AudioExMultitrack:
		if m.TrackID == 0 {
			t.take(m.Wrapped)
		}
	}
}

func codecOf(name message.FourCC) video.Codec {
	switch name {
	case message.FourCCAVC:
		return video.H264
	case message.FourCCHEVC:
		return video.H265
	}
	return 0
}

func (t *tracks) takeHeader(m *message.VideoExSequenceStart) {
	if c := m.AVCConfig; c != nil {
		for _, set := range append(c.SequenceParameterSets, c.PictureParameterSets...) {
			t.pictures.Use(video.H264, set.NALUnit)
		}
	}
	if c := m.HEVCConfig; c != nil {
		for _, sets := range c.NaluArrays {
			for _, set := range sets.Nalus {
				t.pictures.Use(video.H265, set.NALUnit)
			}
		}
	}
}

// takePicture takes a message with any part of the pictures. Once they come, only a header changes the codec.
func (t *tracks) takePicture(codec video.Codec, at time.Duration, body []byte) {
	stream, ok := t.byteStream(body)
	if ok && codec != 0 && t.pictures.Codec() == 0 {
		t.pictures.Use(codec)
	}
	if !ok || codec != t.pictures.Codec() {
		t.pictures.Stray(body)
		t.onStray()
		return
	}
	t.pictures.Write(uint32(at.Milliseconds()*(video.ClockRate/1000)), stream)
	t.pictures.End()
}

// byteStream replaces the length in front of each unit by a start code. Some senders leave the start codes in.
func (t *tracks) byteStream(body []byte) (stream []byte, ok bool) {
	t.stream = t.stream[:0]
	rest := body
	for len(rest) >= 4 && int64(binary.BigEndian.Uint32(rest)) <= int64(len(rest)-4) {
		end := 4 + binary.BigEndian.Uint32(rest)
		t.stream, rest = frame.AppendUnit(t.stream, rest[4:end]), rest[end:]
	}
	if len(rest) == 0 {
		return t.stream, true
	}
	return body, bytes.HasPrefix(body, []byte{0, 0, 0, 1}) || bytes.HasPrefix(body, []byte{0, 0, 1})
}

func (t *tracks) takeAudio(m *message.Audio) {
	switch {
	case m.AACConfig != nil:
		t.aac = m.AACConfig
	case m.Codec == message.CodecMPEG4Audio:
		t.takeSound(sound.AAC, m.AU)
	case m.Codec == message.CodecMPEG1Audio:
		t.takeSound(sound.MPEG, m.AU)
	case m.Codec == message.CodecPCMA && !m.IsStereo:
		t.takeSound(sound.PCMA, m.AU)
	case m.Codec == message.CodecPCMU && !m.IsStereo:
		t.takeSound(sound.PCMU, m.AU)
	}
}

func (t *tracks) takeSound(c sound.Coding, piece []byte) {
	t.pictures.Sound()
	switch {
	case len(piece) == 0:
	case c != sound.AAC:
		t.sound.Push(c, piece)
	case t.aac != nil:
		t.sound.Push(c, camera.ADTS(t.aac, [][]byte{piece}))
	}
}
