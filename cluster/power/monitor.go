package power

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"time"
)

// Config selects the UPS, which is read through upsd, the daemon of Network UPS Tools.
// Zero fields get the defaults in brackets.
type Config struct {
	UPS   string        // name@host, or name@host:port [3493]
	Every time.Duration // [2 s]
	Limit time.Duration // for one query, including the connection [3 s]
	Stale time.Duration // how long the last reading is valid [15 s]
	Dial  func(ctx context.Context, network, address string) (net.Conn, error)
	Now   func() time.Time
	Log   *slog.Logger
}

// State is the state of a UPS.
type State struct {
	Known     bool          // false: there was no answer for too long; Fault says why
	OnBattery bool          // mains has failed
	Testing   bool          // the UPS is testing or calibrating its battery (CAL)
	Low       bool          // the battery is nearly empty
	Replace   bool          // the battery is worn out
	Forced    bool          // upsmon is shutting down this machine (FSD)
	Charge    int           // %; -1: not known
	Runtime   time.Duration // -1: not known
	Status    string        // the original status text
	Since     time.Time     // when the UPS switched to battery; zero: it is on mains
	At        time.Time     // when upsd reported this
	Fault     string
}

// Critical reports whether the node will lose its power within minutes: it is on battery, and the battery is
// nearly empty. A low battery that is charging isn't critical.
func (s State) Critical() bool { return s.Known && s.OnBattery && s.Low }

// Monitor asks one UPS at regular intervals.
type Monitor struct {
	cfg       Config
	ups, host string

	mu      sync.Mutex
	last    State // the last reading
	lastErr error // why there was no reading since
}

const defaultPort = "3493" // of upsd

// Parse splits name@host:port.
func Parse(text string) (ups, address string, err error) {
	ups, host, found := strings.Cut(text, "@")
	badName := ups == "" || len(ups) > maxShown || strings.ContainsAny(ups, " \t\r\n\"\\")
	if !found || badName || host == "" {
		return "", "", fmt.Errorf("power: %q is not name@host:port", text)
	}
	if _, _, err := net.SplitHostPort(host); err != nil {
		host = net.JoinHostPort(strings.Trim(host, "[]"), defaultPort)
	}
	if h, port, err := net.SplitHostPort(host); err != nil || h == "" || port == "" {
		return "", "", fmt.Errorf("power: %q is not name@host:port", text)
	}
	return ups, host, nil
}

// New returns a Monitor.
func New(cfg Config) (*Monitor, error) {
	m := &Monitor{cfg: cfg}
	for _, d := range []struct {
		field *time.Duration
		value time.Duration
	}{{&m.cfg.Every, 2 * time.Second}, {&m.cfg.Limit, 3 * time.Second}, {&m.cfg.Stale, 15 * time.Second}} {
		if *d.field <= 0 {
			*d.field = d.value
		}
	}
	if m.cfg.Dial == nil {
		m.cfg.Dial = (&net.Dialer{}).DialContext
	}
	if m.cfg.Now == nil {
		m.cfg.Now = time.Now
	}
	m.cfg.Log = cmp.Or(m.cfg.Log, slog.New(slog.DiscardHandler))
	var err error
	m.ups, m.host, err = Parse(cfg.UPS)
	return m, err
}

// State returns the current state.
func (m *Monitor) State() State {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.last.Known && m.cfg.Now().Sub(m.last.At) < m.cfg.Stale {
		return m.last
	}
	s := State{Charge: unknownValue, Runtime: unknownValue, At: m.last.At, Fault: "upsd has not been asked yet"}
	if m.lastErr != nil {
		why := m.lastErr.Error()
		s.Fault = printable(why[:min(len(why), maxFault)])
	}
	return s
}

// Run asks until ctx ends. It keeps one connection, and makes a new one after a failure.
func (m *Monitor) Run(ctx context.Context) error {
	tick := time.NewTicker(m.cfg.Every)
	defer tick.Stop()
	var c *session
	for {
		c = m.poll(ctx, c)
		select {
		case <-tick.C:
		case <-ctx.Done():
			c.close()
			return nil
		}
	}
}

// session is one connection to upsd.
type session struct {
	net.Conn
	in *bufio.Reader
}

func (c *session) close() {
	if c != nil {
		_ = c.Close()
	}
}

// poll makes one reading. It returns the connection if that can be used again.
func (m *Monitor) poll(ctx context.Context, c *session) *session {
	queryCtx, cancel := context.WithTimeout(ctx, m.cfg.Limit)
	defer cancel()
	var err error
	if c == nil {
		c, err = m.connect(queryCtx)
	}
	var s State
	if err == nil {
		s, err = m.read(queryCtx, c)
	}
	if ctx.Err() == nil {
		m.note(ctx, s, err)
	}
	if _, refused := errors.AsType[Refusal](err); err != nil && !refused {
		c.close()
		return nil
	}
	return c
}

func (m *Monitor) connect(ctx context.Context) (*session, error) {
	conn, err := m.cfg.Dial(ctx, "tcp", m.host)
	if err != nil {
		return nil, fmt.Errorf("reach upsd: %w", err)
	}
	return &session{conn, bufio.NewReaderSize(conn, maxLine)}, nil
}

func (m *Monitor) read(ctx context.Context, c *session) (State, error) {
	stop := context.AfterFunc(ctx, func() { _ = c.Close() }) // also ends an answer that trickles in
	defer stop()
	if _, err := io.WriteString(c, "LIST VAR "+m.ups+"\n"); err != nil {
		return State{}, fmt.Errorf("ask upsd: %w", err)
	}
	vars, err := readVars(c.in, m.ups)
	if ctx.Err() != nil {
		return State{}, fmt.Errorf("ask upsd: no answer within %s", m.cfg.Limit)
	}
	if err != nil {
		return State{}, err
	}
	return stateFromVars(vars)
}

// note records a reading or an error. It logs changes only.
func (m *Monitor) note(ctx context.Context, s State, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil {
		if m.lastErr == nil {
			m.cfg.Log.WarnContext(ctx, "the UPS is not heard", "ups", m.cfg.UPS, "error", err)
		}
		m.lastErr = err
		return
	}
	s.At = m.cfg.Now()
	if s.OnBattery {
		s.Since = m.last.Since
		if s.Since.IsZero() {
			s.Since = s.At
		}
	}
	if m.lastErr != nil || s.Status != m.last.Status {
		m.cfg.Log.InfoContext(ctx, "the UPS says", "ups", m.cfg.UPS, "status", s.Status, "charge", s.Charge, "runtime", s.Runtime)
	}
	m.last, m.lastErr = s, nil
}
