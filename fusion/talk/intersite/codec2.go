package intersite

import (
	"io"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Decoder converts Codec2 frames to PCM. Put doesn't wait.
type Decoder interface {
	Put(frame []byte) error
	io.Closer
}

// codec2ToOpus converts a burst that arrives in Codec2 to Opus, because each burst has only one codec at this
// site, whatever the link allows. It belongs to the session's goroutine, except for what happens inside the
// decoder.
type codec2ToOpus struct {
	decoder Decoder
	encoder codec.Encoder
	pending []header // headers of the frames that are still in the decoder
	packet  []byte
}

// maxDecoderLag is how many frames a decoder may be late.
const maxDecoderLag = 50

// decodedSound is a decoder's output on its way to the session's goroutine.
type decodedSound struct {
	stream *incoming
	pcm    []int16
}

// decodeCodec2 passes a frame to the decoder. If that isn't possible, the frame is lost.
func (l *session) decodeCodec2(s *incoming, h header, frame []byte) {
	if s.transcoder == nil && !l.openTranscoder(s) {
		l.dropped.Add(1)
		return
	}
	transcoder := s.transcoder
	if len(transcoder.pending) >= maxDecoderLag || transcoder.decoder.Put(frame) != nil {
		transcoder.pending = transcoder.pending[:0]
		l.dropped.Add(1)
		return
	}
	transcoder.pending = append(transcoder.pending, h)
}

func (l *session) openTranscoder(s *incoming) bool {
	if l.bridge.cfg.Codec2 == nil {
		return false
	}
	enc, err := codec.NewEncoder(codec.Params{ID: codec.Opus, Bitrate: 16_000})
	if err != nil {
		return false
	}
	dec, err := l.bridge.cfg.Codec2(func(pcm []int16) { l.post(event{sound: &decodedSound{s, slices.Clone(pcm)}}) })
	if err != nil {
		return false
	}
	s.transcoder = &codec2ToOpus{decoder: dec, encoder: enc}
	return true
}

// playDecoded plays a decoder's output.
func (in *inbound) playDecoded(sound *decodedSound, now time.Time) {
	transcoder := sound.stream.transcoder
	if transcoder == nil || len(transcoder.pending) == 0 {
		return
	}
	h := transcoder.pending[0]
	transcoder.pending = transcoder.pending[:copy(transcoder.pending, transcoder.pending[1:])]
	b, err := transcoder.encoder.Encode(transcoder.packet[:0], sound.pcm)
	if err != nil {
		return
	}
	transcoder.packet = b
	in.packet = voice.Packet{Codec: codec.Opus, Marker: h.marker, Seq: h.seq, Time: h.time, Payload: b, Arrived: now}
	sound.stream.push(&in.packet, now)
}

// drop removes a stream.
func (in *inbound) drop(id uint16) {
	if s := in.streams[id]; s != nil && s.transcoder != nil {
		codec.Close(s.transcoder.decoder)
		s.transcoder = nil
	}
	delete(in.streams, id)
}

// end removes all streams.
func (in *inbound) end() {
	for id := range in.streams {
		in.drop(id)
	}
}
