package conformance

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

const (
	maxHeard   = 50_000 // lines of one run
	maxFlaws   = 5
	maxStderr  = 200 // lines that are shown
	maxWritten = 4096
)

// process is a running adapter; child.Process implements it.
type process interface {
	io.ReadWriter
	Stderr() io.Reader
	CloseInput()
	Signal(os.Signal) error
	Ended() <-chan struct{}
	Stop() error
	Close()
}

// bench is one run of the program. Like a server, it pings each second and acknowledges inputs.
type bench struct {
	*test
	process process
	hello   protocol.Message
	sentAt  time.Time // of the last packet or text
	written chan [][]byte
	closed  chan struct{}
	running sync.WaitGroup

	isEnding atomic.Bool // the program was told to end
	isSilent atomic.Bool // nothing is written any more

	mu    sync.Mutex
	heard []heard
	flaws []error
	first protocol.Message // the first text or SOS, which is acknowledged only by a check
}

// heard is a usable line of the program.
type heard struct {
	protocol.Message
	at time.Time
}

func start(t *test) (*bench, error) {
	p, err := t.start()
	if err != nil {
		return nil, err
	}
	b := &bench{test: t, process: p, written: make(chan [][]byte, maxWritten), closed: make(chan struct{})}
	b.running.Go(b.read)
	b.running.Go(b.write)
	b.running.Go(b.showStderr)
	return b, nil
}

func (b *bench) close() {
	b.isEnding.Store(true)
	close(b.closed)
	_ = b.process.Stop()
	b.running.Wait()
	b.process.Close()
}

func (b *bench) showStderr() {
	shown := 0
	for line := range protocol.Lines(b.process.Stderr(), func(int) {}) {
		if shown++; shown <= maxStderr {
			b.printf("      stderr: %s\n", input.Excerpt(strings.TrimSpace(string(line))))
		}
	}
}

func (b *bench) write() {
	for {
		select {
		case pieces := <-b.written:
			for i, piece := range pieces {
				if i > 0 {
					time.Sleep(100 * time.Millisecond) // so that the program reads them apart
				}
				_, _ = b.process.Write(piece) // the check that waits for the answer tells
			}
		case <-b.closed:
			return
		}
	}
}

// put writes whole lines, in one piece or several.
func (b *bench) put(pieces ...[]byte) {
	if b.isSilent.Load() {
		return
	}
	select {
	case b.written <- pieces:
	default: // the program doesn't read, and the next request tells
	}
}

func (b *bench) tell(m protocol.Message) { b.put(m.Line()) }

func (b *bench) read() {
	for line := range protocol.Lines(b.process, func(int) {}) {
		m, usable, flaw := protocol.Parse(b.Role, line)
		if flaw != nil {
			b.addFlaw(fmt.Errorf("%w, in: %s", flaw, input.Excerpt(strings.TrimSpace(string(line)))))
		}
		if usable {
			b.take(m)
		} else if m.Type == protocol.Hello {
			b.crash() // nothing else can be tried
		}
	}
}

func (b *bench) take(m protocol.Message) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.heard) < maxHeard {
		b.heard = append(b.heard, heard{m, time.Now()})
	}
	if isTextOrSOS(m) && b.first.ID == "" {
		b.first = m
	}
	if m.ID != "" && m.ID != b.first.ID && !isAnswer(m) {
		b.tell(protocol.Message{Type: protocol.OK, ID: m.ID})
	}
}

func isTextOrSOS(m protocol.Message) bool { return m.Type == protocol.Text || m.Type == protocol.SOS }
func isAnswer(m protocol.Message) bool    { return m.Type == protocol.OK || m.Type == protocol.Error }

func (b *bench) addFlaw(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.flaws) < maxFlaws {
		b.flaws = append(b.flaws, err)
	}
}

// flaw returns what was wrong with the lines so far.
func (b *bench) flaw() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.heard) == maxHeard {
		return fmt.Errorf("it floods: %d lines", maxHeard)
	}
	return errors.Join(b.flaws...)
}
