package codec2

import (
	"errors"
	"fmt"
	"os/exec"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Errors of this package.
var (
	ErrAbsent = errors.New("codec2: the programs c2enc and c2dec are not installed (Debian package codec2)")
	ErrBusy   = errors.New("codec2: as many programs run as may")
	ErrAway   = errors.New("codec2: the program has ended")
)

const (
	maxProcesses = 16     // for each of the two programs
	rate         = 8000   // Hz, of the programs' PCM: 16 bit, native byte order
	liveMode     = "2400" // bit/s of live speech, as the programs' first argument
	frameOctets  = 6      // in liveMode
	frameSamples = rate / 50
)

// Programs are the installed helper programs. Safe for concurrent use.
type Programs struct {
	encoder, decoder           string        // paths
	encoderSlots, decoderSlots chan struct{} // semaphores
}

// Find looks for the programs. It fails with ErrAbsent if one is missing.
func Find() (*Programs, error) {
	enc, err := exec.LookPath("c2enc")
	dec, err2 := exec.LookPath("c2dec")
	if err := errors.Join(err, err2); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrAbsent, err)
	}
	return &Programs{encoder: enc, decoder: dec,
		encoderSlots: make(chan struct{}, maxProcesses), decoderSlots: make(chan struct{}, maxProcesses)}, nil
}

// Coders adds a Codec2 encoder for live speech to other coders.
type Coders struct {
	codec.Coders
	Programs *Programs // nil: not installed
}

// NewEncoder implements codec.Coders.
func (c Coders) NewEncoder(p codec.Params) (codec.Encoder, error) {
	if p.ID != codec.Codec2 || c.Programs == nil {
		return c.Coders.NewEncoder(p)
	}
	return c.Programs.newEncoder()
}
