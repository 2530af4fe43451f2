package gb28181

import (
	"bytes"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// g711Converter converts a microphone's sound from Opus to G.711, which higher platforms expect (GB/T 28181
// §C.2.4). It is for one goroutine.
type g711Converter struct {
	decoder  codec.Decoder
	encoder  codec.Encoder
	pcm      []int16
	coded    []byte
	nextTime uint32 // when the next piece is played, on the pictures' clock
}

const (
	soundQueue    = 50                // packets of sound that may wait: a second
	maxSoundDrift = videoClock / 5    // how far sound may drift from the pictures
	soundFrame    = videoClock / 50   // 20 ms
	ticksPerMS    = videoClock / 1000 // one millisecond on the pictures' clock
	silenceAfter  = time.Second / 5   // after this long without sound, silence is sent
)

func newG711Converter() (h *g711Converter, err error) {
	h = &g711Converter{}
	if h.decoder, err = codec.NewDecoder(codec.Opus); err != nil {
		return nil, err
	}
	h.encoder, err = codec.NewEncoder(codec.Params{ID: codec.PCMA})
	return h, err
}

// convert decodes an Opus packet. It returns the G.711 frames that are complete, valid until the next call,
// and their timestamp. now is the time on the pictures' clock.
func (h *g711Converter) convert(opus []byte, now uint32) (pcma []byte, at uint32) {
	var err error
	if h.pcm, err = h.decoder.Decode(h.pcm, opus); err != nil {
		return nil, 0
	}
	h.coded = h.coded[:0]
	rest := h.pcm
	for ; len(rest) >= codec.FrameSamples; rest = rest[codec.FrameSamples:] {
		if h.coded, err = h.encoder.Encode(h.coded, rest[:codec.FrameSamples]); err != nil {
			return nil, 0
		}
	}
	h.pcm = append(h.pcm[:0], rest...)
	// The microphone's clock drifts from the pictures' clock, so resynchronise.
	if drift := int32(now - h.nextTime); drift > maxSoundDrift || drift < -maxSoundDrift {
		h.nextTime = now
	}
	at = h.nextTime
	h.nextTime += soundFrame * uint32(len(h.coded)/pcmaPacket)
	return h.coded, at
}

// silence returns as much silence as is missing, valid until the next call, and when it is played. now is the
// time on the pictures' clock.
func (h *g711Converter) silence(now uint32) (pcma []byte, at uint32) {
	missing := int32(now - h.nextTime)
	if missing > maxSoundDrift || missing < -maxSoundDrift { // too far off: start again with one frame
		missing, h.nextTime = soundFrame, now-soundFrame
	}
	at, h.coded = h.nextTime, h.coded[:0]
	for ; missing >= soundFrame; missing -= soundFrame {
		h.coded = append(h.coded, quietFrame[:]...)
		h.nextTime += soundFrame
	}
	return h.coded, at
}

// quietFrame is 20 ms of silence in G.711 A-law.
var quietFrame = [pcmaPacket]byte(bytes.Repeat([]byte{0xD5}, pcmaPacket))

// Hear implements video.Listener.
func (w *platformCall) Hear(_ int, s *video.Sound) {
	select {
	case w.sounds <- append([]byte(nil), s.Payload...):
	default: // the network is slow: drop this packet, so that the delay doesn't grow
	}
}

func (t *programStream) hasSound() bool { return t.writer.Sound != 0 }

// addSound puts a piece of sound into the stream.
func (t *programStream) addSound(opus []byte) error {
	if !t.hasSound() || !t.keyFrameSent { // sound begins after the first picture
		return nil
	}
	t.soundAt = time.Now()
	now := t.pictureTimestamp + uint32(time.Since(t.pictureAt).Milliseconds())*ticksPerMS
	pcma, at := t.converter.convert(opus, now)
	return t.writeSound(pcma, at)
}

// silence fills gaps in the sound. Platforms go by the first list of tracks (program stream map), so we
// announce sound from the start. Players then wait for that track, so it must never be empty.
func (t *programStream) silence() error {
	if !t.hasSound() || time.Since(t.soundAt) < silenceAfter {
		return nil
	}
	return t.writeSound(t.converter.silence(t.pictureTimestamp))
}

func (t *programStream) writeSound(pcma []byte, at uint32) error {
	if len(pcma) == 0 {
		return nil
	}
	t.buf = t.writer.Speech(t.buf[:0], pcma, uint64(at))
	const isPicture = false
	return t.call.sendPackets(&t.rtpHeader, t.buf, at, isPicture)
}
