package field

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os/exec"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/jitter"
)

// Sound is recorded and played by commands, such as arecord, aplay or sox. They use raw PCM: 16 kHz, mono,
// signed 16 bit, little-endian.

const frameOctets = 2 * codec.FrameSamples

// capture runs a recording command until ctx ends, and passes on its frames of 20 ms. The slice is valid only
// during the call.
func capture(ctx context.Context, command []string, frame func([]int16) error) error {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.WaitDelay = time.Second
	out, err := cmd.StdoutPipe()
	if err != nil {
		return fmt.Errorf("record: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("record: %w", err)
	}
	var raw [frameOctets]byte
	var pcm [codec.FrameSamples]int16
	for err == nil {
		if _, err = io.ReadFull(out, raw[:]); err == nil {
			for i := range pcm {
				pcm[i] = int16(binary.LittleEndian.Uint16(raw[2*i:]))
			}
			err = frame(pcm[:])
		}
	}
	if ctx.Err() != nil {
		_ = cmd.Wait() // it was stopped
		return nil
	}
	_, _ = io.Copy(io.Discard, out)
	exitErr := cmd.Wait()
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = exitErr // the command has ended; its exit status counts
	}
	if err != nil {
		return fmt.Errorf("record: %w", err)
	}
	return nil
}

// speaker plays received speech. Each stream has its own buffer; one command plays all of them.
type speaker struct {
	command []string
	log     *slog.Logger

	mu      sync.Mutex
	players map[int]*playback // by slot
	wake    chan struct{}
}

type playback struct {
	*jitter.Player
	last time.Time // when the last packet came
}

// speakerIdle is how long after the last packet the command ends, because other programs may need the sound
// card.
const speakerIdle = 2 * time.Second

func newSpeaker(command []string, log *slog.Logger) *speaker {
	return &speaker{command: command, log: log, players: make(map[int]*playback), wake: make(chan struct{}, 1)}
}

// put adds a received packet.
func (s *speaker) put(p media.Packet) {
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	stream := s.players[p.Slot]
	if stream == nil {
		player, err := jitter.New(codec.Opus, jitter.Config{})
		if err != nil {
			return
		}
		stream = &playback{Player: player}
		s.players[p.Slot] = stream
	}
	stream.Put(p.Seq, p.Time, p.Payload, now)
	stream.last = now
	jobs.Poke(s.wake)
}

// mix adds up the next 20 ms of all streams. It returns false if there are none.
func (s *speaker) mix(now time.Time, sum *[codec.FrameSamples]int32) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(sum[:])
	var one [codec.FrameSamples]int16
	for slot, stream := range s.players {
		if now.Sub(stream.last) > speakerIdle {
			delete(s.players, slot)
			continue
		}
		stream.Frame(now, &one)
		for i, v := range one {
			sum[i] += int32(v)
		}
	}
	return len(s.players) > 0
}

// run plays until ctx ends.
func (s *speaker) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
		}
		if err := s.play(ctx); err != nil && ctx.Err() == nil {
			s.log.WarnContext(ctx, "speech cannot be played", "error", err)
			jobs.Pause(ctx, 5*time.Second)
		}
	}
}

// play runs the command while there is something to play.
func (s *speaker) play(ctx context.Context) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cmd := exec.CommandContext(ctx, s.command[0], s.command[1:]...)
	cmd.WaitDelay = time.Second
	in, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, in.Close())
		timer := time.AfterFunc(5*time.Second, cancel) // lets it play the rest
		defer timer.Stop()
		_ = cmd.Wait() // its exit status doesn't matter
	}()
	return s.feed(ctx, in)
}

// feed writes a frame every 20 ms while there is something to play.
func (s *speaker) feed(ctx context.Context, in io.Writer) error {
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	var sum [codec.FrameSamples]int32
	raw := make([]byte, frameOctets)
	for s.mix(time.Now(), &sum) {
		for i, v := range sum {
			binary.LittleEndian.PutUint16(raw[2*i:], uint16(int16(max(min(v, 32767), -32768))))
		}
		if _, err := in.Write(raw); err != nil {
			return err
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
	}
	return nil
}
