package recorder

import (
	"encoding/binary"

	"github.com/bluenviron/mediacommon/v2/pkg/formats/fmp4"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// soundSample is one packet of sound in a fragment of a film (an MP4 file).
type soundSample struct {
	at   int64  // since the start of the film, in units of video.SoundClock
	span uint32 // duration, in the same units
	data []byte
}

const (
	soundTrack      = 2
	soundSlack      = video.SoundClock / 5 // how far the microphone's clock may differ from ours
	maxSoundSamples = 1000                 // most packets in a fragment
)

// soundTicks converts ticks of pictures to ticks of sound.
func soundTicks(ticks int64) int64 { return ticks * video.SoundClock / second }

// addSound takes the next packet of sound. stamp is the microphone's own time, arrival the time by
// Recorder.steady. If the film has no track for sound yet, the next key frame begins a film with one.
func (c *cutter) addSound(data []byte, stamp uint32, arrival int64) {
	d, err := codec.OpusDuration(data)
	if err != nil {
		return
	}
	c.hasMicrophone = true
	if c.film == nil || !c.headHasSound || len(c.soundSamples) >= maxSoundSamples {
		return
	}
	// Follow the microphone's clock while it is close to ours, and never overlap the previous packet.
	at := c.soundAt + int64(int32(stamp-c.soundStamp))
	if wall := (arrival - c.steadyStart) * (video.SoundClock / 1000); at < wall-soundSlack || at > wall+soundSlack {
		at = wall
	}
	at = max(at, c.soundEnd)
	span := codec.Opus.Ticks(d)
	c.soundSamples = append(c.soundSamples, soundSample{at, span, append([]byte(nil), data...)})
	c.soundAt, c.soundStamp, c.soundEnd = at, stamp, at+int64(span)
}

// takeSound adds the sound up to a time to a fragment, and keeps the rest. It returns the time of the first
// packet added.
func (c *cutter) takeSound(p *fmp4.Part, until int64) (first int64) {
	n := 0
	for n < len(c.soundSamples) && c.soundSamples[n].at < soundTicks(until) {
		n++
	}
	if n == 0 {
		return 0
	}
	track := &fmp4.PartTrack{ID: soundTrack, BaseTime: uint64(c.soundSamples[0].at)}
	for i, s := range c.soundSamples[:n] {
		if i+1 < n {
			s.span = uint32(c.soundSamples[i+1].at - s.at) // a gap between two packets is silence
		}
		track.Samples = append(track.Samples, &fmp4.Sample{Duration: s.span, Payload: s.data})
	}
	p.Tracks = append(p.Tracks, track)
	first = c.soundSamples[0].at
	c.soundSamples = append(c.soundSamples[:0], c.soundSamples[n:]...)
	return first
}

// soundAt returns the offset of the second track's time in a fragment written by fmp4. It is as far into its
// traf box as the first track's time (at timeAt) is, so the size of the first traf box lies between the two.
func soundAt(data []byte) uint32 {
	const firstTrack = timeAt - 36 // offset of the first traf box, which begins with its size
	return timeAt + binary.BigEndian.Uint32(data[firstTrack:])
}
