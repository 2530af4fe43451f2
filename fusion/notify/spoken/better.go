package spoken

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion/program"
)

// The better voice is an optional synthesiser (VoiceDeps.Better) that is tried first. If it fails or is too slow, the
// default speech program reads the text.

// Synthesiser returns a sound file in which a text is read.
type Synthesiser func(ctx context.Context, text string) ([]byte, error)

// Program returns the Synthesiser of a command that reads standard input and writes to standard output.
func Program(command []string) Synthesiser {
	return func(ctx context.Context, text string) ([]byte, error) {
		return program.Run(ctx, command, []byte(respell(command[0], text)+"\n"))
	}
}

// betterRest is how long a better voice isn't tried after a failure, so that not every text waits for it.
const betterRest = time.Minute

type failure struct {
	cause error
	at    time.Time
}

// BetterFault returns why the better voice failed at its last try, or nil.
func (v *Voice) BetterFault() error {
	if f := v.betterFailure.Load(); f != nil {
		return f.cause
	}
	return nil
}

func (v *Voice) betterRests() bool {
	f := v.betterFailure.Load()
	return f != nil && time.Since(f.at) < betterRest && v.Check() == nil // the default voice must work
}

// readBetter returns nil if there is no better voice, or if it fails.
func (v *Voice) readBetter(ctx context.Context, text string) (pcm []int16) {
	if v.deps.Better == nil {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, v.deps.BetterWait)
	defer cancel()
	file, err := v.deps.Better(limited, text)
	if err == nil {
		pcm, err = decode(ctx, file)
	} else if errors.Is(limited.Err(), context.DeadlineExceeded) {
		err = fmt.Errorf("no sound within %v", v.deps.BetterWait)
	}
	switch {
	case err == nil:
		v.betterFailure.Store(nil)
	case ctx.Err() == nil:
		v.betterFailure.Store(&failure{err, time.Now()})
		v.deps.Log.WarnContext(ctx, "the better voice has failed; the default voice reads instead", "error", err)
	}
	return pcm
}
