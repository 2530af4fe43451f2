package baseradio

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// Rate is the number of samples a second.
const Rate = 16000

const (
	frameTime    = 20 * time.Millisecond
	frameSamples = Rate / 50
	audible      = 300                     // the amplitude from which a frame is sound
	endOfOver    = 1200 * time.Millisecond // silence after which the other side has finished
	maxHeard     = 500                     // frames that the person remembers
)

// Speech is sound in frames of 20 ms.
type Speech = [][]int16

// Radio is safe for concurrent use.
type Radio struct {
	toServer, fromServer *os.File
	answer               func(heard Speech) Speech

	mu        sync.Mutex
	heard     Speech
	lastSound time.Time
	unsaid    Speech
	talking   bool
}

// New makes the pipes from which the server records and to which it plays. The person replies to each
// transmission with the result of answer.
func New(record, play string, answer func(heard Speech) Speech) (*Radio, error) {
	toServer, err1 := openPipe(record)
	fromServer, err2 := openPipe(play)
	if err := errors.Join(err1, err2); err != nil {
		_, _ = toServer.Close(), fromServer.Close()
		return nil, fmt.Errorf("radio: %w", err)
	}
	return &Radio{toServer: toServer, fromServer: fromServer, answer: answer}, nil
}

func openPipe(name string) (*os.File, error) {
	if err := unix.Mkfifo(name, 0o600); err != nil {
		return nil, err
	}
	return os.OpenFile(name, os.O_RDWR, 0) // with both ends open, the server may come and go
}

// Say has the person talk as soon as the channel is free.
func (r *Radio) Say(s Speech) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unsaid = append(r.unsaid, s...)
}

// Idle reports whether the person has nothing to say, and the channel has been quiet for a time.
func (r *Radio) Idle(quiet time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.unsaid) == 0 && time.Since(r.lastSound) >= quiet
}

// Run carries sound until ctx ends, and closes the pipes.
func (r *Radio) Run(ctx context.Context) {
	var listening sync.WaitGroup
	listening.Go(r.listen)
	for due := time.Now(); jobs.Pause(ctx, time.Until(due)); due = due.Add(frameTime) {
		// The pipe fills while the server is dead. The sound is then lost, as at a sound card.
		_ = r.toServer.SetWriteDeadline(time.Now().Add(frameTime / 2))
		_ = binary.Write(r.toServer, binary.LittleEndian, r.nextFrame(time.Now()))
	}
	_, _ = r.toServer.Close(), r.fromServer.Close()
	listening.Wait()
}

func (r *Radio) listen() {
	for {
		frame := make([]int16, frameSamples)
		if binary.Read(r.fromServer, binary.LittleEndian, frame) != nil {
			return
		}
		r.hear(frame, time.Now())
	}
}

func (r *Radio) hear(frame []int16, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.talking {
		return
	}
	isSound := slices.Max(frame) >= audible
	if isSound {
		r.lastSound = now
	}
	if (isSound || len(r.heard) > 0) && len(r.heard) < maxHeard {
		r.heard = append(r.heard, frame)
	}
}

func (r *Radio) nextFrame(now time.Time) []int16 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.heard) > 0 && now.Sub(r.lastSound) >= endOfOver {
		r.unsaid, r.heard = append(r.unsaid, r.answer(r.heard)...), nil
	}
	r.talking = len(r.unsaid) > 0 && len(r.heard) == 0
	if !r.talking {
		return make([]int16, frameSamples)
	}
	frame := r.unsaid[0]
	r.unsaid, r.lastSound = r.unsaid[1:], now
	return frame
}
