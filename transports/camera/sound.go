package camera

import (
	"github.com/bluenviron/mediacommon/v2/pkg/codecs/mpeg4audio"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports"
)

// WithSound returns a source's capability flags, with video.Sounds set only if we can decode the codec c.
func WithSound(p video.Power, c sound.Coding, decoder *sound.Helper) video.Power {
	if c.Heard(decoder) {
		return p | video.Sounds
	}
	return p &^ video.Sounds
}

// SoundFacts adds the microphone's codec for the console's gateway page. It marks one that we can't decode,
// since an operator can change the camera's setting.
func SoundFacts(facts []transports.Fact, c sound.Coding, decoder *sound.Helper) []transports.Fact {
	switch {
	case c == 0: // no microphone, or an unknown codec
		return facts
	case !c.Heard(decoder):
		return append(facts, transports.Fact{Name: "sound_unheard", Value: c.String()})
	}
	return append(facts, transports.Fact{Name: "sound", Value: c.String()})
}

// ADTS writes AAC access units as a stream that includes the codec's parameters.
func ADTS(c *mpeg4audio.AudioSpecificConfig, units [][]byte) []byte {
	ps := make(mpeg4audio.ADTSPackets, len(units))
	for i, u := range units {
		ps[i] = &mpeg4audio.ADTSPacket{Type: c.Type, SampleRate: c.SampleRate, ChannelConfig: c.ChannelConfig, AU: u}
	}
	b, err := ps.Marshal()
	if err != nil {
		return nil // ADTS can't express these parameters, so this sound isn't heard
	}
	return b
}

// Microphone passes on the sound of a stream whose codec shows only when it comes, which may be long after the
// first picture. It is for one goroutine.
type Microphone struct {
	Source  *video.Source
	Decoder *sound.Helper

	coding sound.Coding
	feed   *sound.Feed // nil: the sound can't be decoded
}

// Push takes the next piece of sound. The first codec that comes stays, so a stray message changes nothing.
func (m *Microphone) Push(c sound.Coding, piece []byte) {
	if m.coding == 0 && c.Heard(m.Decoder) {
		info := m.Source.Info()
		m.coding, info.Powers = c, WithSound(info.Powers, c, m.Decoder)
		m.Source.Change(info)
		if feed, err := sound.NewFeed(m.Source, c, m.Decoder); err == nil { // the pictures count without it
			m.feed = feed
		}
	}
	if m.feed != nil && c == m.coding {
		m.feed.Push(piece)
	}
}

// Close ends the sound. The next piece may have another codec.
func (m *Microphone) Close() {
	if m.feed != nil {
		m.feed.Close()
	}
	m.coding, m.feed = 0, nil
}
