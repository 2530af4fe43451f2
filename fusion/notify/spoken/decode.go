package spoken

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/dsp"
)

// decode reads WAV itself, and leaves the formats in which browsers and telephones record to ffmpeg.
func decode(ctx context.Context, file []byte) ([]int16, error) {
	pcm, err := readWAV(file)
	if err != nil && len(file) > 0 {
		var raw []byte
		raw, err = run(ctx, []string{
			"ffmpeg", "-nostdin", "-loglevel", "error", "-threads", "1", "-protocol_whitelist", "pipe",
			"-format_whitelist", "wav,ogg,matroska,mov,mp3,aac,amr", "-i", "pipe:0",
			"-t", fmt.Sprint(maxSpeech.Seconds()), "-vn", "-ac", "1", "-ar", fmt.Sprint(codec.PCMRate), "-f", "s16le", "pipe:1",
		}, file)
		pcm = firstChannel(raw, 1)
	}
	if err == nil && !slices.ContainsFunc(pcm, audible) {
		err = errors.New("the sound is empty or silent")
	}
	if err != nil {
		return nil, err
	}
	return pcm[:min(len(pcm), samples(maxSpeech))], nil
}

// audible lets a recording from a muted microphone fail, so that the text is read instead.
func audible(sample int16) bool { return sample > 200 || sample < -200 }

var errNotWAV = errors.New("the sound is not WAV with 16-bit PCM")

// readWAV returns the sound at codec.PCMRate. Programs that write to a pipe can't know the length of the
// data, so it reaches to the end of the file if its length is impossible.
func readWAV(file []byte) ([]int16, error) {
	if len(file) < 12 || string(file[:4]) != "RIFF" || string(file[8:12]) != "WAVE" {
		return nil, errNotWAV
	}
	le, rate, channels := binary.LittleEndian, 0, 0
	for rest := file[12:]; len(rest) >= 8; {
		name, body := string(rest[:4]), rest[8:]
		size := int(min(uint64(le.Uint32(rest[4:])), uint64(len(body))))
		switch {
		case name == "fmt " && size >= 16 && le.Uint16(body) == 1 && le.Uint16(body[14:]) == 16:
			channels, rate = int(le.Uint16(body[2:])), int(le.Uint32(body[4:]))
		case name == "data" && channels > 0:
			resampler, err := dsp.NewResampler(rate, codec.PCMRate)
			if err != nil {
				return nil, err
			}
			if size > 0 {
				body = body[:size]
			}
			return resampler.Append(nil, firstChannel(body, channels)), nil
		}
		rest = body[min(size+size%2, len(body)):]
	}
	return nil, errNotWAV
}

func firstChannel(data []byte, channels int) []int16 {
	pcm := make([]int16, len(data)/2/channels)
	for i := range pcm {
		pcm[i] = int16(binary.LittleEndian.Uint16(data[2*i*channels:]))
	}
	return pcm
}

// run starts a program without a shell, and returns its standard output.
func run(ctx context.Context, command []string, input []byte) ([]byte, error) {
	out, complaints := capped{room: maxRecording}, capped{room: 64 << 10}
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = bytes.NewReader(input), &out, &complaints, 10*time.Second
	if err := cmd.Run(); err != nil {
		said := strings.ToValidUTF8(strings.Join(strings.Fields(string(complaints.data)), " "), "")
		return nil, fmt.Errorf("run %s: %w %s", command[0], err, fusion.Shorten(said, 100))
	}
	return out.data, nil
}

// capped is a buffer that fails when it is full, which ends the program that writes to it.
type capped struct {
	data []byte
	room int
}

func (c *capped) Write(b []byte) (int, error) {
	if len(c.data)+len(b) > c.room {
		return 0, errors.New("the program writes too much")
	}
	c.data = append(c.data, b...)
	return len(b), nil
}
