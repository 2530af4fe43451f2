package transports

import (
	"fmt"
	"io"
	"sync"
	"time"
)

const (
	// gibberishFor is how long unreadable input must go on. A device may print a banner when it is switched on.
	gibberishFor = 10 * time.Second
	// gibberishLifetime ends the fault of a device that says nothing unless a station calls, such as a KISS modem.
	gibberishLifetime = time.Hour
	// unreadableSoundFor is shorter, since a radio sends only while somebody talks.
	unreadableSoundFor = time.Second
	sampleOctets       = 24
)

// Ear tells "nothing comes" from "something comes that I can't read" at a device's port. Its zero value is ready, and it
// is safe for concurrent use.
type Ear struct {
	mu          sync.Mutex
	first, last time.Time // of the input since the last that was understood; zero: there was none
	sample      []byte    // its beginning
}

// At returns a reader of a port, whose input the Ear notes.
func (e *Ear) At(port io.Reader) io.Reader { return io.TeeReader(port, earInput{e}) }

type earInput struct{ *Ear }

func (e earInput) Write(b []byte) (int, error) {
	e.Hear(b)
	return len(b), nil
}

// Hear notes input that isn't understood, or not yet.
func (e *Ear) Hear(b []byte) {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := time.Now()
	if now.Sub(e.last) > gibberishLifetime {
		e.first, e.sample = now, nil
	}
	e.last, e.sample = now, append(e.sample, b[:min(len(b), sampleOctets-len(e.sample))]...)
}

// Understood forgets the input so far. Call it when the device has said something in our protocol.
func (e *Ear) Understood() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.first, e.last = time.Time{}, time.Time{}
}

// Show marks a gateway as down if its port keeps saying what isn't understood. device is what should be there.
func (e *Ear) Show(s *GatewayState, device string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.isPuzzledFor(gibberishFor) {
		return
	}
	s.Up, s.Fault = false, FaultWrongDevice
	s.Why = fmt.Sprintf("the port says %+q, which isn't %s. Check the baud rate, and name the port by /dev/serial/by-id",
		e.sample, device)
}

// ShowSound marks a radio gateway as down if it keeps sending sound that can't be decoded.
func (e *Ear) ShowSound(s *GatewayState, advice string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.isPuzzledFor(unreadableSoundFor) {
		s.Up, s.Since, s.Fault, s.Why = false, e.first, FaultMisconfigured, "packets come that can't be played: "+advice
	}
}

// isPuzzledFor needs e.mu.
func (e *Ear) isPuzzledFor(d time.Duration) bool {
	return e.last.Sub(e.first) >= d && time.Since(e.last) <= gibberishLifetime
}
