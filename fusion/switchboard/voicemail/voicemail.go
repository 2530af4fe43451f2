package voicemail

import (
	"bytes"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal/ogg"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

// The name and type of the attachment.
const (
	fileName = "电话留言.ogg"
	fileType = "audio/ogg"
)

const (
	bitrate    = 12_000 // a minute then takes 90 kB
	quiet      = -45    // dBm0; nobody speaks in a quieter frame
	margin     = 15     // frames that are kept around the speech
	oggSamples = 960    // of a frame, at 48 kHz
)

// message returns the message for a call. Its text crosses thin links, which the speech may not.
func message(x switchboard.Voicemail, speech []state.Attachment) state.Message {
	text := "【电话未接通】链路不通，没有留言。请设法联系。"
	if len(speech) > 0 {
		text = "【电话留言】链路不通，电话未接通。留言见附件。"
	}
	return state.Message{From: x.From, To: []fusion.Number{x.To}, Text: text, Attachments: speech,
		Precedence: fusion.Immediate, Sign: true, Exercise: x.Exercise}
}

// announcement stands in for a message whose speech can't be stored yet.
func announcement(x switchboard.Voicemail) state.Message {
	m := message(x, nil)
	m.Text = "【电话未接通】链路不通，留言随后送达。请设法联系。"
	return m
}

// encode returns speech as a file, without the silence at its ends. It returns nil if nobody has spoken.
func encode(speech []voice.Packet) ([]byte, error) {
	frames := slices.Collect(slices.Chunk(decode(speech), codec.FrameSamples))
	frames = slices.DeleteFunc(frames, func(f []int16) bool { return len(f) < codec.FrameSamples })
	first, last := -1, 0
	for i, f := range frames {
		if tone.Level(f) > quiet {
			if last = i; first < 0 {
				first = i
			}
		}
	}
	if first < 0 {
		return nil, nil
	}
	encoder, err := codec.NewEncoder(codec.Params{ID: codec.Opus, Bitrate: bitrate})
	if err != nil {
		return nil, err
	}
	var file bytes.Buffer
	w, err := ogg.NewWriter(&file, 1, nil)
	if err != nil {
		return nil, err
	}
	for _, f := range frames[max(first-margin, 0):min(last+margin, len(frames))] {
		packet, err := encoder.Encode(nil, f)
		if err == nil {
			err = w.Packet(packet, oggSamples)
		}
		if err != nil {
			return nil, err
		}
	}
	err = w.Close()
	return file.Bytes(), err
}

// decode leaves out what it can't read. A telephone may change its codec during a call.
func decode(speech []voice.Packet) (pcm []int16) {
	decoders := make(map[codec.ID]codec.Decoder)
	for _, p := range speech {
		if decoders[p.Codec] == nil {
			d, err := codec.NewDecoder(p.Codec)
			if err != nil {
				continue
			}
			decoders[p.Codec] = d
		}
		if more, err := decoders[p.Codec].Decode(pcm, p.Payload); err == nil {
			pcm = more
		}
	}
	return pcm
}
