package rig

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// commandTimeout is the time for one command, and tries is the number of connections that it may use.
const (
	commandTimeout = 2 * time.Second
	tries          = 3
)

// Limits for answers.
const (
	maxLine  = 512 // octets
	maxLines = 64
)

// ErrAnswer means that rigctld's answer is invalid.
var ErrAnswer = errors.New("rig: the answer of rigctld cannot be read")

// Refusal is an error that rigctld reports, by Hamlib's number (negative).
type Refusal int

func (r Refusal) Error() string {
	names := map[Refusal]string{
		-1: "the radio cannot do that, or is not set up for it", -2: "invalid configuration", -4: "not implemented", -5: "the radio does not answer", -6: "input or output failed",
		-8: "protocol error", -9: "the radio refuses", -11: "the radio cannot do that, or is not set up for it", -14: "bus error",
	}
	if n, ok := names[r]; ok {
		return "rig: " + n
	}
	return "rig: Hamlib error " + strconv.Itoa(int(r))
}

const (
	invalidParameter Refusal = -1
	notImplemented   Refusal = -4
	rejected         Refusal = -9 // some radios answer this to a command that they don't have
	notAvailable     Refusal = -11
)

// Never reports whether the radio can't do that at all. Other refusals may be temporary.
func (r Refusal) Never() bool {
	return r == invalidParameter || r == notImplemented || r == notAvailable
}

// Rig is one transceiver. It is safe for concurrent use, and sends one command at a time.
type Rig struct {
	address string

	microphoneOnly atomic.Bool // the radio can't transmit from its data input

	mu     sync.Mutex
	conn   net.Conn
	reader *bufio.Reader
}

// New returns a Rig for the rigctld at host:port. The first command connects to it.
func New(address string) *Rig { return &Rig{address: address} }

// Address returns the address of rigctld.
func (r *Rig) Address() string { return r.address }

// Hamlib's values of set_ptt. On many radios transmit sends the microphone's sound. If a radio makes no
// difference, Hamlib treats transmitData like transmit.
const (
	receive      = "0"
	transmit     = "1"
	transmitData = "3"
)

// Transmit keys or releases the transmitter (set_ptt). It transmits from the data input if the radio has one.
func (r *Rig) Transmit(ctx context.Context, on bool) error {
	if !on {
		_, err := r.do(ctx, "set_ptt", receive)
		return err
	}
	if !r.microphoneOnly.Load() {
		_, err := r.do(ctx, "set_ptt", transmitData)
		var refused Refusal
		// Fall back to the microphone only if the radio refuses the data input.
		dataInputRefused := errors.As(err, &refused) && (refused.Never() || refused == rejected)
		if !dataInputRefused {
			return err
		}
		r.microphoneOnly.Store(refused.Never())
	}
	_, err := r.do(ctx, "set_ptt", transmit)
	return err
}

// Transmits reports whether the radio transmits (get_ptt).
func (r *Rig) Transmits(ctx context.Context) (bool, error) {
	v, err := r.getValue(ctx, "get_ptt", "PTT")
	return v != "0", err
}

// Open reports whether the squelch is open: somebody is heard (get_dcd).
func (r *Rig) Open(ctx context.Context) (bool, error) {
	v, err := r.getValue(ctx, "get_dcd", "DCD")
	return v == "1", err
}

// Strength returns the signal in dB over S9 (get_level STRENGTH). S9 is -73 dBm on shortwave.
func (r *Rig) Strength(ctx context.Context) (int, error) {
	lines, err := r.do(ctx, "get_level", "STRENGTH")
	if err != nil {
		return 0, err
	}
	if len(lines) != 1 {
		return 0, ErrAnswer
	}
	v, err := strconv.Atoi(lines[0])
	if err != nil || v < -200 || v > 200 {
		return 0, fmt.Errorf("%w: %q", ErrAnswer, lines[0])
	}
	return v, nil
}

// Frequency returns the frequency in Hz.
func (r *Rig) Frequency(ctx context.Context) (uint64, error) {
	v, err := r.getValue(ctx, "get_freq", "Frequency")
	if err != nil {
		return 0, err
	}
	hz, err := strconv.ParseFloat(v, 64)
	if err != nil || hz < 0 || hz > 1e12 {
		return 0, fmt.Errorf("%w: %q", ErrAnswer, v)
	}
	return uint64(hz), nil
}

// Tune sets the frequency in Hz.
func (r *Rig) Tune(ctx context.Context, hz uint64) error {
	_, err := r.do(ctx, "set_freq", strconv.FormatUint(hz, 10))
	return err
}

// Mode sets the mode by Hamlib's name (USB, FM, PKTUSB) and the passband in Hz; 0 is the radio's usual one.
func (r *Rig) Mode(ctx context.Context, mode string, passband int) error {
	if mode == "" || strings.ContainsAny(mode, " \r\n") {
		return fmt.Errorf("rig: %q is no mode", mode)
	}
	_, err := r.do(ctx, "set_mode", mode+" "+strconv.Itoa(passband))
	return err
}

// Info returns the radio's description of itself.
func (r *Rig) Info(ctx context.Context) (string, error) { return r.getValue(ctx, "get_info", "Info") }

// Close closes the connection. The next command makes a new one.
func (r *Rig) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.drop()
}

func (r *Rig) drop() error {
	if r.conn == nil {
		return nil
	}
	err := r.conn.Close()
	r.conn = nil
	return err
}

// getValue returns the named value of an answer.
func (r *Rig) getValue(ctx context.Context, command, name string) (string, error) {
	lines, err := r.do(ctx, command, "")
	if err != nil {
		return "", err
	}
	for _, l := range lines {
		if v, ok := strings.CutPrefix(l, name+":"); ok {
			return strings.TrimSpace(v), nil
		}
	}
	return "", fmt.Errorf("%w: %s without %s", ErrAnswer, command, name)
}

// do sends a command in rigctld's extended protocol, and returns the lines of the answer. If the connection
// breaks, do repeats the command on a new one. That may break too: when another client hangs up, rigctld of
// Hamlib 4.5 may close our connection as well.
func (r *Rig) do(ctx context.Context, command, value string) (lines []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	r.mu.Lock()
	defer r.mu.Unlock()
	var refused Refusal
	for range tries {
		lines, err = r.exchange(ctx, command, value)
		if err == nil {
			return lines, nil
		}
		if errors.As(err, &refused) || errors.Is(err, syscall.ECONNREFUSED) || ctx.Err() != nil {
			break
		}
	}
	return nil, fmt.Errorf("%s: %w", command, err)
}

func (r *Rig) exchange(ctx context.Context, command, value string) (lines []string, err error) {
	if r.conn == nil {
		var d net.Dialer
		if r.conn, err = d.DialContext(ctx, "tcp", r.address); err != nil {
			r.conn = nil
			return nil, err
		}
		r.reader = bufio.NewReaderSize(r.conn, maxLine)
	}
	defer func() {
		// Only a refusal is a complete answer. After any other error the connection can't be used again.
		var refused Refusal
		if err != nil && !errors.As(err, &refused) {
			err = errors.Join(err, r.drop())
		}
	}()
	end, _ := ctx.Deadline()
	if err := r.conn.SetDeadline(end); err != nil {
		return nil, err
	}
	if _, err := fmt.Fprintf(r.conn, "+\\%s\n", strings.TrimSpace(command+" "+value)); err != nil {
		return nil, err
	}
	return readAnswer(r.reader, command)
}

// readAnswer reads an answer: "command: value", lines, "RPRT n".
func readAnswer(r *bufio.Reader, command string) (lines []string, err error) {
	for n := range maxLines {
		b, err := r.ReadSlice('\n')
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrAnswer, err)
		}
		line := strings.TrimRight(string(b), "\r\n")
		if n == 0 {
			if !strings.HasPrefix(line, command+":") {
				return nil, fmt.Errorf("%w: not to %s", ErrAnswer, command)
			}
			continue
		}
		if code, ok := strings.CutPrefix(line, "RPRT "); ok {
			v, err := strconv.Atoi(code)
			switch {
			case err != nil || v > 0:
				return nil, fmt.Errorf("%w: %q", ErrAnswer, line)
			case v < 0:
				return nil, Refusal(v)
			}
			return lines, nil
		}
		lines = append(lines, line)
	}
	return nil, fmt.Errorf("%w: more than %d lines", ErrAnswer, maxLines)
}
