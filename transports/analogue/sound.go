package analogue

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	frameTime   = 20 * time.Millisecond
	frameOctets = 2 * codec.FrameSamples
)

type frame = [codec.FrameSamples]int16

// stream is sound from or to a command or a file. Close ends the command.
type stream struct {
	*os.File
	stopCommand func() error // nil for a file
}

func (s *stream) Close() error {
	err := s.File.Close()
	if s.stopCommand != nil {
		err = errors.Join(err, s.stopCommand())
	}
	return err
}

// open starts a command or opens a file.
func open(ctx context.Context, command []string, forWriting bool) (*stream, error) {
	if path, ok := strings.CutPrefix(command[0], "file:"); ok && len(command) == 1 {
		f, err := os.OpenFile(path, os.O_RDWR, 0) // O_RDWR: a FIFO without another end doesn't block
		if err != nil {
			return nil, err
		}
		return &stream{File: f}, nil
	}
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(ctx)
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.WaitDelay = time.Second
	ours, theirs := r, w
	if forWriting {
		ours, theirs = w, r
		cmd.Stdin = r
		shorten(w)
	} else {
		cmd.Stdout = w
	}
	if err := errors.Join(cmd.Start(), theirs.Close()); err != nil {
		stop()
		return nil, errors.Join(fmt.Errorf("%s: %w", command[0], err), ours.Close())
	}
	return &stream{File: ours, stopCommand: func() error {
		stop()
		_ = cmd.Wait() // it was killed, so its result doesn't matter
		return nil
	}}, nil
}

// readFrame reads 20 ms. If that fails, a part that has arrived is kept for the next call.
func readFrame(r *bufio.Reader, pcm *frame) error {
	raw, err := r.Peek(frameOctets)
	if err != nil {
		return err
	}
	for i := range pcm {
		pcm[i] = int16(binary.LittleEndian.Uint16(raw[2*i:]))
	}
	_, err = r.Discard(frameOctets)
	return err
}

// gain converts decibels to a fixed-point factor with 12 fractional bits (Q12).
func gain(db float64) int32 { return int32(math.Round(4096 * math.Pow(10, db/20))) }

// amplify applies a gain, and returns how many samples were clipped.
func amplify(pcm []int16, q12 int32) (clipped int) {
	for i, s := range pcm {
		v := int64(s) * int64(q12) >> 12
		if v > math.MaxInt16 || v < math.MinInt16 {
			clipped++
			v = max(math.MinInt16, min(v, math.MaxInt16))
		}
		pcm[i] = int16(v)
	}
	return clipped
}
