package satphone

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"time"
)

// Commands returns a Config.Sound that runs two commands, such as arecord and aplay. Record prints the
// caller's voice, and play reads the sound for the caller.
func Commands(record, play []string) func(context.Context) (Sound, error) {
	return func(ctx context.Context) (Sound, error) {
		ctx, cancel := context.WithCancel(ctx)
		recorder := exec.CommandContext(ctx, record[0], record[1:]...)
		player := exec.CommandContext(ctx, play[0], play[1:]...)
		recorder.WaitDelay, player.WaitDelay = time.Second, time.Second
		recorded, err := recorder.StdoutPipe()
		toPlay, pipeErr := player.StdinPipe()
		if err := errors.Join(err, pipeErr); err != nil {
			cancel()
			return nil, fmt.Errorf("open audio port: %w", err)
		}
		if err := recorder.Start(); err != nil {
			cancel()
			return nil, fmt.Errorf("open audio port: %w", err)
		}
		if err := player.Start(); err != nil {
			cancel()
			return nil, errors.Join(fmt.Errorf("open audio port: %w", err), recorder.Wait())
		}
		return &commands{recorded, toPlay, recorder, player, cancel}, nil
	}
}

type commands struct {
	io.Reader
	io.WriteCloser
	recorder, player *exec.Cmd
	cancel           context.CancelFunc
}

// Close ends both commands.
func (c *commands) Close() error {
	_ = c.WriteCloser.Close()
	c.cancel()
	_ = errors.Join(c.recorder.Wait(), c.player.Wait()) // killed by cancel
	return nil
}
