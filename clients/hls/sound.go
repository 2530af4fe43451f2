package hls

import (
	"time"

	"github.com/bluenviron/gohlslib/v2"
	"github.com/bluenviron/gohlslib/v2/pkg/codecs"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Times in ticks of video.SoundClock.
const (
	soundSlack = video.SoundClock / 2 // largest difference between the microphone's clock and the pictures'
	// How far sound may lag behind the pictures before silence fills it: a player would wait for the missing
	// sound.
	maxSoundLag  = video.SoundClock
	silenceTicks = video.SoundClock / 50 // length of one packet of silence
)

// silence is a packet with 20 ms of silence (RFC 6716 §3.1: CELT, full band, mono).
var silence = []byte{0xf8, 0xff, 0xfe}

// sound is the audio track of a packager. Only the packager's goroutine uses it.
type sound struct {
	expected    bool            // the source has a microphone
	arrived     bool            // sound has arrived
	held        []frame.Picture // pictures that wait until it is known whether there is sound
	heldOctets  int
	track       *gohlslib.Track // nil: no sound track
	lastRTPTime uint32
	start, end  int64 // of the last packet
}

// hold keeps the first pictures until sound arrives, for at most a second, since a player's tracks can't
// change later. It gives the pictures that can be packed now.
func (s *sound) hold(pic frame.Picture) []frame.Picture {
	if len(s.held) == 0 && !pic.Key {
		return nil
	}
	s.held = append(s.held, pic)
	s.heldOctets += len(pic.Data)
	awaitsSound := s.expected && !s.arrived
	withinFirstSecond := pic.Time-s.held[0].Time < video.ClockRate
	if awaitsSound && withinFirstSecond && s.heldOctets < maxSegment {
		return nil
	}
	list := s.held
	s.held = nil
	return list
}

// newTracks gives the sound track, if there is sound.
func (s *sound) newTracks() []*gohlslib.Track {
	if !s.arrived {
		return nil
	}
	s.track = &gohlslib.Track{ClockRate: video.SoundClock, Codec: &codecs.Opus{ChannelCount: 1}}
	return []*gohlslib.Track{s.track}
}

// packSound packs a packet of sound. It uses the microphone's clock unless that differs too much from the
// pictures'.
func (pk *packager) packSound(p video.Sound) {
	s := &pk.sound
	s.arrived = true
	d, err := codec.OpusDuration(p.Payload)
	if err != nil || s.track == nil {
		return
	}
	at := s.start + int64(int32(p.Time-s.lastRTPTime)) // int32: RTP times wrap around
	now := pk.pictureTime()
	if at < now-soundSlack || at > now+soundSlack {
		at = now
	}
	s.lastRTPTime = p.Time
	pk.writeSound(at, codec.Opus.Ticks(d), p.Payload)
}

// pictureTime gives the time of the last picture in ticks of video.SoundClock.
func (pk *packager) pictureTime() int64 { return pk.pts * video.SoundClock / video.ClockRate }

func (pk *packager) writeSound(at int64, ticks uint32, payload []byte) {
	s := &pk.sound
	s.start = max(at, s.end)
	s.end = s.start + int64(ticks)
	_ = pk.mux.WriteOpus(s.track, time.Now(), s.start, [][]byte{payload}) // a refused packet is only a gap
}

// fillSilence adds silence while the microphone sends nothing. Once sound lags by more than maxSoundLag, it
// is filled until it lags by half of that.
func (pk *packager) fillSilence() {
	s := &pk.sound
	if now := pk.pictureTime(); s.track != nil && s.end < now-maxSoundLag {
		s.end = max(s.end, now-2*maxSoundLag) // of a long gap, fill only the end
		for s.end < now-maxSoundLag/2 {
			pk.writeSound(s.end, silenceTicks, silence)
		}
	}
}
