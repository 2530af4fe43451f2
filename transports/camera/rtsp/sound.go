package rtsp

import (
	"github.com/bluenviron/gortsplib/v5/pkg/description"
	"github.com/bluenviron/gortsplib/v5/pkg/format"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports/camera"
)

// microphone is the sound track of a session.
type microphone struct {
	medium *description.Media // nil: there is none that we support
	format format.Format
	coding sound.Coding
}

// microphoneOf finds the first sound track that we support.
func microphoneOf(d *description.Session) microphone {
	for _, m := range d.Medias {
		if m.Type != description.MediaTypeAudio || m.IsBackChannel {
			continue
		}
		for _, f := range m.Formats {
			if c := codingOf(f); c != 0 {
				return microphone{m, f, c}
			}
		}
	}
	return microphone{}
}

func codingOf(f format.Format) sound.Coding {
	switch f := f.(type) {
	case *format.Opus:
		return sound.Opus
	case *format.G711:
		if f.SampleRate == 8000 && f.ChannelCount <= 1 {
			return map[bool]sound.Coding{true: sound.PCMU, false: sound.PCMA}[f.MULaw]
		}
	case *format.MPEG4Audio:
		if f.Config != nil {
			return sound.AAC
		}
	case *format.MPEG1Audio:
		return sound.MPEG
	}
	return 0
}

// startFeed starts passing the microphone's sound to src. onPacket is nil if the sound can't be decoded.
func (m microphone) startFeed(src *video.Source, decoder *sound.Helper) (onPacket func(*rtp.Packet), stop func()) {
	if !m.coding.Heard(decoder) { // no microphone, or its codec needs the external decoder, which is missing
		return nil, func() {}
	}
	feed, err := sound.NewFeed(src, m.coding, decoder)
	if err != nil {
		return nil, func() {}
	}
	onPacket = func(p *rtp.Packet) { feed.Push(p.Payload) }
	switch f := m.format.(type) {
	case *format.Opus: // the switch's own codec, which needs no conversion
		onPacket = func(p *rtp.Packet) { feed.Pass(p.SequenceNumber, p.Timestamp, p.Payload) }
	case *format.MPEG4Audio:
		d, err := f.CreateDecoder()
		if err != nil {
			return nil, func() {}
		}
		onPacket = func(p *rtp.Packet) {
			if units, err := d.Decode(p); err == nil { // lost sound stays silent
				feed.Push(camera.ADTS(f.Config, units))
			}
		}
	case *format.MPEG1Audio:
		d, err := f.CreateDecoder()
		if err != nil {
			return nil, func() {}
		}
		onPacket = func(p *rtp.Packet) {
			frames, err := d.Decode(p)
			for _, b := range frames {
				if err == nil {
					feed.Push(b)
				}
			}
		}
	}
	return onPacket, feed.Close
}
