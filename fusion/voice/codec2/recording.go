package codec2

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/dsp"
)

const (
	storedMode        = "1300"
	fileHeader        = "\xc0\xde\xc2\x01\x00\x04\x00" // of a .c2 file: version 1.0, mode 1300, no flags
	storedFrameOctets = 7
	frameTime         = 40 * time.Millisecond
)

// Type is the media type of a recording in Codec2. Its content is a .c2 file as written by c2enc.
const Type = "audio/x-codec2"

// HeadLength is the number of octets that Is needs.
const HeadLength = len(fileHeader)

// MaxRecording is the longest recording that Encode makes.
const MaxRecording = time.Minute

// MaxOctets is the size of the longest recording.
const MaxOctets = int64(len(fileHeader)) + int64(MaxRecording/frameTime)*storedFrameOctets

// batchTimeout is the maximum time for converting a recording.
const batchTimeout = 20 * time.Second

// Is reports whether a file starts like a recording of this package.
func Is(file []byte) bool { return bytes.HasPrefix(file, []byte(fileHeader)) }

// Length returns the playing time of a recording of this size.
func Length(octets int) time.Duration {
	return time.Duration(max(octets-len(fileHeader), 0)/storedFrameOctets) * frameTime
}

// frameDigits is the size of a frame without its padding, in hexadecimal digits.
const frameDigits = 13

// Pack returns a recording without its header and its frames' padding, which take a fourteenth of it.
func Pack(file []byte) []byte {
	var digits []byte
	for frame := range slices.Chunk(file[HeadLength:], storedFrameOctets) {
		digits = append(digits, hex.EncodeToString(frame)[:frameDigits]...)
	}
	packed, _ := hex.AppendDecode(nil, append(digits, '0')) // it decodes all but an odd last digit
	return packed
}

// Unpack undoes Pack.
func Unpack(packed []byte) []byte {
	file := []byte(fileHeader)
	for digits := hex.EncodeToString(packed); len(digits) >= frameDigits; digits = digits[frameDigits:] {
		file, _ = hex.AppendDecode(file, []byte(digits[:frameDigits]+"0")) // it was just encoded
	}
	return file
}

// Encode makes a recording from PCM at codec.PCMRate. It uses the first minute only.
func (p *Programs) Encode(ctx context.Context, pcm []int16) ([]byte, error) {
	pcm = pcm[:min(len(pcm), int(MaxRecording.Seconds())*codec.PCMRate)]
	down, err := dsp.NewResampler(codec.PCMRate, rate)
	if err != nil {
		return nil, err
	}
	narrowband := down.Append(nil, pcm)
	const frame = int(rate * frameTime / time.Second)
	narrowband = append(narrowband, make([]int16, (frame-len(narrowband)%frame)%frame)...) // pad to whole frames
	out, err := batch(ctx, p.encoderSlots, p.encoder, octetsOf(narrowband))
	if err != nil {
		return nil, fmt.Errorf("code a recording: %w", err)
	}
	if len(out) != len(narrowband)/frame*storedFrameOctets {
		return nil, fmt.Errorf("code a recording: %d bytes of %d samples", len(out), len(narrowband))
	}
	return append([]byte(fileHeader), out...), nil
}

// Decode returns a recording's PCM at codec.PCMRate. It fails with codec.ErrMalformed.
func (p *Programs) Decode(ctx context.Context, file []byte) ([]int16, error) {
	if !Is(file) || (len(file)-len(fileHeader))%storedFrameOctets != 0 || Length(len(file)) > MaxRecording {
		return nil, codec.ErrMalformed
	}
	up, err := dsp.NewResampler(rate, codec.PCMRate)
	if err != nil {
		return nil, err
	}
	out, err := batch(ctx, p.decoderSlots, p.decoder, file[len(fileHeader):])
	if err != nil {
		return nil, fmt.Errorf("decode a recording: %w", err)
	}
	return up.Append(nil, samplesOf(nil, out)), nil
}

// batch runs a program on a whole recording. It waits if too many are running.
func batch(ctx context.Context, semaphore chan struct{}, program string, in []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()
	select {
	case semaphore <- struct{}{}:
		defer func() { <-semaphore }()
	case <-ctx.Done():
		return nil, errors.Join(ErrBusy, ctx.Err())
	}
	cmd := exec.CommandContext(ctx, program, storedMode, "-", "-")
	cmd.Stdin = bytes.NewReader(in)
	return cmd.Output()
}
