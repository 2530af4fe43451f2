package load

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thesyncim/gopus"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/speech"
)

// opusRate gives packets of about 80 octets, like those in earlier measurements of other servers.
const opusRate = 32000

// OpusFrames encodes speech as Opus packets of 20 ms.
func OpusFrames(s speech.Sound) ([][]byte, error) {
	enc, err := codec.NewEncoder(codec.Params{ID: codec.Opus, Bitrate: opusRate})
	if err != nil {
		return nil, fmt.Errorf("load: opus: %w", err)
	}
	var out [][]byte
	for _, frame := range s.Frames(codec.PCMRate) {
		packet, err := enc.Encode(nil, frame)
		if err != nil {
			return nil, fmt.Errorf("load: opus: %w", err)
		}
		out = append(out, packet)
	}
	return out, nil
}

// ThinOpusPackets encodes speech as a browser on a thin link does when the server asks: 60 ms at a constant 12 kbit/s.
func ThinOpusPackets(s speech.Sound) ([][]byte, error) {
	const rate, frames = 12_000, 3
	enc, err := gopus.NewEncoder(gopus.EncoderConfig{SampleRate: codec.PCMRate, Channels: 1,
		Application: gopus.ApplicationVoIP})
	if err == nil {
		enc.SetVBR(false)
		err = errors.Join(enc.SetBitrate(rate), enc.SetFrameSize(frames*codec.FrameSamples))
	}
	if err != nil {
		return nil, fmt.Errorf("load: opus: %w", err)
	}
	var out [][]byte
	for all := s.Frames(codec.PCMRate); len(all) >= frames; all = all[frames:] {
		packet := make([]byte, codec.MaxPayload)
		n, err := enc.EncodeInt16(slices.Concat(all[:frames]...), packet)
		if err != nil {
			return nil, fmt.Errorf("load: opus: %w", err)
		}
		out = append(out, packet[:n])
	}
	return out, nil
}

// talk requests the floor, waits until it is granted, and sends 50 packets a second.
func (l *browserLeg) talk(ctx context.Context, seconds float64) (int, error) {
	sentence, err := speech.Load("pilot")
	if err != nil {
		return 0, err
	}
	frames, err := OpusFrames(sentence.Loop(0.1, min(seconds, 5))) // with pauses of 0.1 s
	if err != nil {
		return 0, err
	}
	press := map[string]any{"t": "press", "id": 3, "talks": []string{l.group},
		"request": fmt.Sprintf("%032x", time.Now().UnixNano()), "precedence": "routine"}
	if err := l.socket.Send(press); err != nil {
		return 0, err
	}
	select {
	case <-l.granted:
	case <-time.After(3 * time.Second):
		return 0, fmt.Errorf("load: the talker was not granted the floor")
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	total := int(seconds * 50)
	const frameSamples = 960 // 20 ms at 48 kHz
	for i := range total {
		if err := l.media.Send(frames[i%len(frames)], frameSamples, i == 0); err != nil {
			return i, err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return i, ctx.Err()
		}
	}
	return total, l.socket.Send(map[string]any{"t": "release", "id": 4, "talks": []string{l.group}})
}
