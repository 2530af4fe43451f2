package mp4

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/bluenviron/mediacommon/v2/pkg/formats/mp4/codecs"
	"github.com/bluenviron/mediacommon/v2/pkg/formats/pmp4"

	"github.com/guantong-net/guantong/fusion/journal/ogg"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Type is the media type of the files.
const Type = "audio/mp4"

const clock = 48000 // ticks of Opus in a second

// FromOgg puts the speech of an Ogg Opus file into MP4, without decoding it. The result isn't fragmented, since
// iPhones report the length of a fragmented file as twice the real one, or as 0.
func FromOgg(r io.Reader) ([]byte, error) {
	in, err := ogg.NewReader(r)
	if err != nil {
		return nil, fmt.Errorf("MP4 from Ogg: %w", err)
	}
	track := &pmp4.Track{ID: 1, TimeScale: clock, Codec: &codecs.Opus{ChannelCount: 1}}
	for {
		packet, err := in.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("MP4 from Ogg: %w", err)
		}
		length, err := codec.OpusDuration(packet)
		if err != nil {
			continue // no player could play it
		}
		data := bytes.Clone(packet)
		track.Samples = append(track.Samples, &pmp4.Sample{Duration: uint32(length * clock / time.Second), PayloadSize: uint32(len(data)),
			GetPayload: func() ([]byte, error) { return data, nil }})
	}
	var out bytes.Buffer
	if err := (pmp4.Presentation{Tracks: []*pmp4.Track{track}}).Marshal(&out); err != nil {
		return nil, fmt.Errorf("MP4 from Ogg: %w", err)
	}
	return out.Bytes(), nil
}
