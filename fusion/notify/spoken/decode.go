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

// Layout of a WAV file, in octets.
const (
	riffHeaderSize  = 12 // "RIFF", length, "WAVE"
	chunkHeaderSize = 8  // name, length

	fmtChannelsOffset = 2
	fmtRateOffset     = 4
	fmtBitsOffset     = 14
	fmtChunkSize      = 16
)

// formatPCM is the format tag with which the "fmt " chunk of uncompressed sound begins.
const formatPCM = 1

// readWAV returns the sound at codec.PCMRate. Programs that write to a pipe can't know the length of the
// data, so it reaches to the end of the file if its length is impossible.
func readWAV(file []byte) ([]int16, error) {
	if len(file) < riffHeaderSize || string(file[:4]) != "RIFF" || string(file[8:12]) != "WAVE" {
		return nil, errNotWAV
	}
	le, rate, channels := binary.LittleEndian, 0, 0
	for rest := file[riffHeaderSize:]; len(rest) >= chunkHeaderSize; {
		name, body := string(rest[:4]), rest[chunkHeaderSize:]
		size := int(min(uint64(le.Uint32(rest[4:])), uint64(len(body))))
		switch {
		case name == "fmt " && size >= fmtChunkSize && le.Uint16(body) == formatPCM &&
			le.Uint16(body[fmtBitsOffset:]) == 16:
			channels, rate = int(le.Uint16(body[fmtChannelsOffset:])), int(le.Uint32(body[fmtRateOffset:]))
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
		rest = body[min(size+size%2, len(body)):] // chunks are padded to an even length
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
	out, stderr := limitedBuffer{limit: maxRecording}, limitedBuffer{limit: 64 << 10}
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = bytes.NewReader(input), &out, &stderr, 10*time.Second
	if err := cmd.Run(); err != nil {
		message := strings.ToValidUTF8(strings.Join(strings.Fields(string(stderr.data)), " "), "")
		return nil, fmt.Errorf("run %s: %w %s", command[0], err, fusion.Shorten(message, 100))
	}
	return out.data, nil
}

// limitedBuffer is a buffer that fails when it is full, which ends the program that writes to it.
type limitedBuffer struct {
	data  []byte
	limit int
}

func (c *limitedBuffer) Write(b []byte) (int, error) {
	if len(c.data)+len(b) > c.limit {
		return 0, errors.New("the program writes too much")
	}
	c.data = append(c.data, b...)
	return len(b), nil
}
