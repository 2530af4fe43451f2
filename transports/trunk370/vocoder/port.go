package vocoder

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// Times and limits of a port.
const (
	controlTimeout = time.Second
	speechTimeout  = 500 * time.Millisecond // a chip needs about 20 ms
	reopenAfter    = 3 * time.Second
	// After so long without an answer, the chip is asked for a sign of life.
	probeAfter  = 10 * time.Second
	window      = 2 // packets that the chip's encoder, or its decoder, has at a time
	queueLength = 8 // packets that may wait for the chip
)

// ErrAway reports a vocoder that isn't connected or doesn't answer.
var ErrAway = errors.New("vocoder: no answer")

// Config configures a port.
type Config struct {
	// Open opens the connection to the chip: a serial port, mostly at 460800 baud, or a UDP socket. Closing
	// it must end a blocked read.
	Open  func(context.Context) (io.ReadWriteCloser, error)
	Again time.Duration // pause before it is opened again; 0: 3 s
	Log   *slog.Logger
}

// State is a port's state.
type State struct {
	Up      bool
	Since   time.Time
	Product string // the chip's name for itself
	Why     string // why it isn't up
	Busy    bool   // it encodes or decodes
	Lost    uint64 // packets without an answer
}

// Port is one chip. All methods are safe for concurrent use.
type Port struct {
	cfg            Config
	encode, decode *half

	mu    sync.Mutex
	state State
}

// New makes a port.
func New(cfg Config) *Port {
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	if cfg.Again <= 0 {
		cfg.Again = reopenAfter
	}
	return &Port{cfg: cfg, encode: newHalf(initEncoder), decode: newHalf(initDecoder)}
}

// State returns the port's state.
func (p *Port) State() State {
	busy := p.encode.busy() || p.decode.busy()
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.state
	s.Busy = busy
	return s
}

func (p *Port) up() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state.Up
}

// Run serves the chip until ctx ends, and opens it again whenever it is gone.
func (p *Port) Run(ctx context.Context) error {
	for {
		err := p.session(ctx)
		if ctx.Err() != nil {
			return nil
		}
		p.mu.Lock()
		if p.state.Up || p.state.Since.IsZero() {
			p.state.Since = time.Now()
			p.cfg.Log.Warn("a vocoder is away", "error", err)
		}
		wait := p.cfg.Again
		if p.state.Up { // it may only have restarted
			wait /= 10
		}
		p.state.Up, p.state.Why = false, err.Error()
		p.mu.Unlock()
		if !jobs.Pause(ctx, wait) {
			return nil
		}
	}
}

// answer is a packet from the chip.
type answer struct {
	kind byte
	block
}

func (p *Port) session(ctx context.Context) error {
	conn, err := p.cfg.Open(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	// There is room for all answers that can be due, so writing to the chip never waits for reading.
	answers, readDone := make(chan answer, 4*window), make(chan struct{})
	defer func() {
		cancel(nil)
		_ = conn.Close()
		<-readDone
	}()
	go func() {
		defer close(readDone)
		cancel(read(ctx, conn, answers))
	}()
	product, err := greet(ctx, conn, answers)
	if err != nil {
		return err
	}
	p.mu.Lock()
	p.state = State{Up: true, Since: time.Now(), Product: product, Lost: p.state.Lost}
	p.mu.Unlock()
	p.cfg.Log.Info("a vocoder is there", "product", product)
	return p.serve(ctx, conn, answers)
}

// read passes on the chip's packets until the connection is closed.
func read(ctx context.Context, conn io.Reader, to chan<- answer) error {
	r, buf := bufio.NewReaderSize(conn, 4096), make([]byte, maxFields)
	for {
		kind, fields, err := readPacket(r, buf)
		if err != nil {
			return err
		}
		a := answer{kind: kind}
		a.n = copy(a.octets[:], fields)
		select {
		case to <- a:
		case <-ctx.Done():
			return nil
		}
	}
}

// greet identifies the chip and sets it up for DMR. If it doesn't answer properly, greet resets it and tries
// again.
func greet(ctx context.Context, conn io.Writer, answers <-chan answer) (product string, err error) {
	for _, reset := range [][]byte{nil, packet(nil, typeControl, fieldReset)} {
		if reset != nil {
			if _, err := conn.Write(reset); err != nil {
				return "", fmt.Errorf("write to the vocoder: %w", err)
			}
			// No answer is no error: without parity the chip may say nothing, and the next questions will
			// tell.
			_, _ = ask(ctx, nil, conn, fieldReady, answers)
		}
		if _, err = ask(ctx, parityOff(), conn, fieldParityMode, answers); err != nil {
			continue
		}
		product, err = ask(ctx, packet(nil, typeControl, fieldProduct), conn, fieldProduct, answers)
		if err != nil {
			continue
		}
		if _, err = ask(ctx, packet(nil, typeControl, fieldRate, rateDMR), conn, fieldRate, answers); err != nil {
			continue
		}
		product, _, _ = strings.Cut(product, "\x00")
		return product, nil
	}
	return "", err
}

// ask sends a question and waits for the answer with a given field.
func ask(ctx context.Context, question []byte, conn io.Writer, field byte, answers <-chan answer) (string, error) {
	if _, err := conn.Write(question); err != nil {
		return "", fmt.Errorf("write to the vocoder: %w", err)
	}
	timer := time.NewTimer(controlTimeout)
	defer timer.Stop()
	for {
		select {
		case a := <-answers:
			if a.kind == typeControl && a.octets[0] == field {
				return string(a.bytes()[1:]), nil
			}
		case <-timer.C:
			return "", ErrAway
		case <-ctx.Done():
			return "", context.Cause(ctx)
		}
	}
}

// serve passes speech to the chip, and its answers back.
func (p *Port) serve(ctx context.Context, conn io.Writer, answers <-chan answer) error {
	p.encode.reset()
	p.decode.reset()
	timer := time.NewTicker(speechTimeout / 2)
	lastAnswer := time.Now()
	var lastProbe time.Time
	lastProgress := lastAnswer // when the last answer came, or none was due
	defer timer.Stop()
	for {
		var err error
		select {
		case b := <-p.encode.next():
			err = p.encode.send(conn, &b)
		case b := <-p.decode.next():
			err = p.decode.send(conn, &b)
		case a := <-answers:
			lastAnswer = time.Now()
			lastProgress = lastAnswer
			switch a.kind {
			case typeChannel:
				p.encode.answered(&a.block)
			case typeSpeech:
				p.decode.answered(&a.block)
			}
		case now := <-timer.C:
			due := p.encode.pending + p.decode.pending
			if due == 0 {
				lastProgress = now
			}
			lost := now.Sub(lastProgress) > speechTimeout
			if lost {
				p.mu.Lock()
				p.state.Lost += uint64(due)
				p.mu.Unlock()
				p.encode.reset()
				p.decode.reset()
			}
			// A chip that has restarted checks parity again, and ignores our packets. So a silent chip is
			// probed with a request for its name. If that gets no answer either, Run opens and sets it up anew.
			switch probing := lastProbe.After(lastAnswer); {
			case probing && now.Sub(lastProbe) > controlTimeout:
				return ErrAway
			case !probing && (now.Sub(lastAnswer) > probeAfter || lost):
				lastProbe = now
				_, err = conn.Write(packet(nil, typeControl, fieldProduct))
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		if err != nil {
			return fmt.Errorf("write to the vocoder: %w", err)
		}
	}
}
