package codec2

import (
	"context"
	"io"
	"os/exec"
	"sync"
	"time"
)

// queueSize is how many pieces may wait for a helper: one second of speech.
const queueSize = 50

// helper is a running c2enc or c2dec. It converts a stream of pieces.
type helper struct {
	in     chan []byte
	exited chan struct{} // closed when the program has ended
	stop   context.CancelFunc
}

// start runs a program, or fails with ErrBusy if the semaphore is full. The helper's goroutine calls emit
// with each piece of output, which is valid until emit returns.
func start(semaphore chan struct{}, program string, pieceSize int, emit func([]byte)) (*helper, error) {
	select {
	case semaphore <- struct{}{}:
	default:
		return nil, ErrBusy
	}
	ctx, stop := context.WithCancel(context.Background())
	h := &helper{in: make(chan []byte, queueSize), exited: make(chan struct{}), stop: stop}
	go func() {
		defer close(h.exited)
		defer func() { <-semaphore }()
		defer stop()
		h.run(ctx, exec.CommandContext(ctx, program, liveMode, "-", "-"), pieceSize, emit)
	}()
	return h, nil
}

// run serves the program until it ends or ctx is cancelled.
func (h *helper) run(ctx context.Context, cmd *exec.Cmd, pieceSize int, emit func([]byte)) {
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil || cmd.Start() != nil {
		return
	}
	var reading sync.WaitGroup
	ended := make(chan struct{})
	reading.Go(func() {
		defer close(ended)
		piece := make([]byte, pieceSize)
		for {
			if _, err := io.ReadFull(stdout, piece); err != nil {
				return
			}
			emit(piece)
		}
	})
	for open := true; open; {
		select {
		case b := <-h.in:
			_, err := stdin.Write(b)
			open = err == nil
		case <-ended:
			open = false
		case <-ctx.Done():
			open = false
		}
	}
	h.stop()
	reading.Wait()
	_ = cmd.Wait() // the caller needn't know whether it was killed or crashed
}

// put takes ownership of a piece. If the queue is full, the piece is lost. It returns false only if the
// program has ended.
func (h *helper) put(b []byte) bool {
	select {
	case <-h.exited:
		return false
	default:
	}
	select {
	case h.in <- b:
	default:
	}
	return true
}

// restartAfter is the minimum time between two starts of a helper.
const restartAfter = time.Second

// supervisor keeps a helper running for one encoder or decoder.
type supervisor struct {
	start func() (*helper, error)

	mu        sync.Mutex
	helper    *helper
	closed    bool
	startedAt time.Time
}

// put gives the helper a piece, and restarts the helper if it has died.
func (k *supervisor) put(b []byte) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.helper != nil && k.helper.put(b) {
		return nil
	}
	now := time.Now()
	if k.closed || now.Sub(k.startedAt) < restartAfter {
		return ErrAway
	}
	k.startedAt = now
	h, err := k.start()
	if err != nil {
		return err
	}
	k.helper = h
	h.put(b)
	return nil
}

// Close ends the helper.
func (k *supervisor) Close() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.closed = true
	if k.helper != nil {
		k.helper.stop()
	}
	return nil
}
