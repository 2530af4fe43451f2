package shortwave

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/serial"
)

// An ARQ modem, such as VARA, calls one station, stays linked with it and repeats lost data. Two things are
// shared: radio.gate gives the transmitter to one of our senders at a time, and radio.air takes turns with
// people who talk on the same frequency (air.begin waits for data's turn, air.end gives it back).

// Limits for a modem that repeats lost data itself.
const (
	// The modem ends a call itself. Mercury calls for 5 minutes, and may wait up to 10 for a busy station.
	callLimit      = 11 * time.Minute
	callShare      = 2 * time.Minute // after this a call yields to an equally urgent packet for another station
	hangUpLimit    = 2 * time.Minute
	firstBackoff   = 15 * time.Second
	callAttemptGap = 15 * time.Second // between two attempts of a call, with some reserve
	maxBackoff     = 5 * time.Minute  // longest pause after unanswered calls
	drainLimit     = 5 * time.Minute  // until the modem has sent what it has
	maxCommandLine = 256              // octets of a command line
	answerWithin   = 2 * time.Second
)

// backoff is the pause before an unanswered station is called again.
type backoff struct {
	length time.Duration
	until  time.Time
}

// longer returns the next pause after another unanswered call. If two stations call each other, one of them
// waits longer. Otherwise they could always call at the same moment and never hear each other.
func (s backoff) longer(limit time.Duration, waitsLonger bool) backoff {
	s.length = min(max(2*s.length, firstBackoff), limit)
	s.until = time.Now().Add(s.length)
	if waitsLonger {
		s.until = s.until.Add(s.length/3 + callAttemptGap)
	}
	return s
}

// modem is a session with an ARQ modem.
type modem struct {
	radio    *Radio
	data     serial.Port
	commands serial.Port
	stations *stations

	mu             sync.Mutex
	linkedWith     callSign // the station that we are linked with; zero if there is none
	calling        bool     // a call was made, and the modem hasn't reported the result
	unsent         int      // octets that the modem has yet to send
	lastTraffic    time.Time
	changed        chan struct{} // closed when any of these fields has changed
	answer         string        // to the last command of ask
	gone           bool          // the modem is gone
	backoffs       map[callSign]backoff
	urgentBackoffs map[callSign]backoff // for flash and above, so that less urgent calls don't delay them
}

// useModem uses an ARQ modem until one of its ports fails.
func (r *Radio) useModem(ctx context.Context, p serial.Port) error {
	commands, err := r.tapped(r.cfg.Commands, "commands")(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	m := &modem{radio: r, data: p, commands: commands, stations: newStations(), changed: make(chan struct{}),
		backoffs: make(map[callSign]backoff), urgentBackoffs: make(map[callSign]backoff)}
	failed := make(chan error, 3)
	var running sync.WaitGroup
	running.Go(func() { failed <- m.readReports() })
	running.Go(func() { failed <- m.readData() })
	running.Go(func() { m.hangUpWhenIdle(ctx) })
	running.Go(func() {
		if err := m.setUp(ctx); err != nil {
			failed <- err
			return
		}
		m.stations.offerLinks(ctx, r, m.transmit)
	})
	select {
	case err = <-failed:
	case <-ctx.Done():
		err = ctx.Err()
	}
	cancel()
	r.key.Release() // the modem can't send PTT OFF any more
	m.updateState(func() { m.gone = true })
	r.air.busy(false)
	r.air.end()
	err = errors.Join(err, p.Close(), commands.Close())
	running.Wait()
	m.stations.runs.Wait()
	return err
}

func (m *modem) sendCommand(command string) error {
	if _, err := m.commands.Write([]byte(command + "\r")); err != nil {
		return fmt.Errorf("tell the modem %s: %w", command, err)
	}
	return nil
}

// updateState changes the state and wakes everybody who waits for that.
func (m *modem) updateState(f func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	f()
	close(m.changed)
	m.changed = make(chan struct{})
}

// readReports handles the modem's answers and reports.
func (m *modem) readReports() error {
	r := bufio.NewReaderSize(m.commands, maxCommandLine)
	watchdog := m.startWatchdog()
	defer watchdog.stop()
	for {
		line, err := r.ReadSlice('\r')
		if watchdog.fired.Load() {
			return errHung
		}
		watchdog.feed()
		if errors.Is(err, bufio.ErrBufferFull) {
			continue // skip the start of an overlong line
		}
		if err != nil {
			return fmt.Errorf("read what the modem says: %w", err)
		}
		words := strings.Fields(string(line))
		if len(words) == 0 {
			continue
		}
		switch words[0] {
		case "CONNECTED":
			m.handleConnected(words[1:])
		case "DISCONNECTED":
			m.updateState(func() { m.linkedWith, m.unsent, m.calling = callSign{}, 0, false })
			m.radio.air.end()
		case "BUSY": // whether the modem hears a signal on the frequency
			m.radio.air.busy(len(words) > 1 && words[1] == "ON")
		case "OK":
			m.updateState(func() { m.answer = "OK" })
		case "WRONG":
			m.handleRefusal()
			m.updateState(func() { m.answer = "WRONG" })
		case "BUFFER":
			if n, err := strconv.Atoi(strings.Join(words[1:], "")); err == nil {
				m.updateState(func() { m.unsent = n })
			}
		case "PTT": // the modem wants the transmitter on or off
			if on := len(words) > 1 && words[1] == "ON"; !on {
				m.radio.key.Release()
			} else if err := m.radio.key.Press(); err != nil && m.radio.keysTransmitter() {
				m.radio.cfg.Log.Warn("the transmitter is not keyed", "radio", m.radio.cfg.Name, "error", err)
			}
		}
	}
}

// handleRefusal ends a call that the modem rejects. The modem rejects calls while it has a link that we
// don't know of, so we disconnect that link.
func (m *modem) handleRefusal() {
	m.mu.Lock()
	calling := m.calling
	m.mu.Unlock()
	if calling {
		_ = m.sendCommand("DISCONNECT") // if the modem is gone, reading from it fails
		m.updateState(func() { m.calling = false })
	}
}

// handleConnected handles a new link, whichever end has requested it. A link with an unlisted station is
// closed.
func (m *modem) handleConnected(words []string) {
	for _, w := range words[:min(2, len(words))] { // the call signs of both ends
		c, err := parseCall(w)
		if err != nil || c == m.radio.self {
			continue
		}
		if m.stations.linkTo(c) == nil {
			m.radio.counters.Strange.Add(1)
			_ = m.sendCommand("DISCONNECT") // if the modem is gone, reading from it fails
			return
		}
		m.radio.air.linked()
		m.updateState(func() {
			m.linkedWith, m.lastTraffic, m.calling = c, time.Now(), false
			delete(m.backoffs, c)
			delete(m.urgentBackoffs, c)
		})
		return
	}
}

func (m *modem) readData() error {
	r := bufio.NewReader(m.data)
	for {
		p, err := readKISS(r) // KISS framing separates the packets in the stream
		if err != nil {
			return fmt.Errorf("read from the modem: %w", err)
		}
		m.mu.Lock()
		from := m.linkedWith
		m.lastTraffic = time.Now()
		m.mu.Unlock()
		if l := m.stations.linkTo(from); l != nil && len(p) <= m.radio.cfg.Packet {
			m.radio.receive(l, p)
		} else {
			m.radio.counters.Strange.Add(1)
		}
	}
}

// wait waits until condition, called with mu held, is true. It returns false if the time, ctx or the modem
// ends first.
func (m *modem) wait(ctx context.Context, limit time.Duration, condition func() bool) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	for {
		m.mu.Lock()
		met, gone, changed := condition(), m.gone, m.changed
		m.mu.Unlock()
		if met || gone {
			return met
		}
		select {
		case <-changed:
		case <-timer.C:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// isUrgent reports whether level is flash or more urgent.
func isUrgent(level fusion.Precedence) bool { return !fusion.Flash.Above(level) }

// transmit makes sure that there is a link with the station, and passes the packet to the modem. It returns
// when the modem has at most one packet left to send.
func (m *modem) transmit(ctx context.Context, to *link, level fusion.Precedence, packet []byte) error {
	m.mu.Lock()
	remaining := time.Until(m.backoffs[to.call].until)
	if isUrgent(level) {
		remaining = time.Until(m.urgentBackoffs[to.call].until)
	}
	m.mu.Unlock()
	if remaining > 0 { // sit out the pause after an unanswered call, unless the link comes up meanwhile
		linked := m.wait(ctx, remaining, func() bool { return m.linkedWith == to.call })
		if !linked && ctx.Err() != nil {
			return transports.ErrNotSent
		}
	}
	if err := m.radio.gate.enter(ctx, level); err != nil {
		return err
	}
	defer m.radio.gate.leave()
	if err := m.ensureLinked(ctx, to, level); err != nil {
		return err
	}
	octets := appendKISS(nil, packet)
	m.updateState(func() { m.unsent, m.lastTraffic = m.unsent+len(octets), time.Now() })
	if _, err := m.data.Write(octets); err != nil {
		to.Close("the modem takes nothing")
		return fmt.Errorf("write to the modem: %w", err)
	}
	m.radio.counters.Sent.Add(1)
	m.wait(context.WithoutCancel(ctx), drainLimit, func() bool {
		return m.unsent <= m.radio.cfg.Packet || m.linkedWith != to.call
	})
	return nil
}

// ensureLinked requests a link with a station, after closing one with another station.
func (m *modem) ensureLinked(ctx context.Context, to *link, level fusion.Precedence) error {
	m.mu.Lock()
	current := m.linkedWith
	m.mu.Unlock()
	if current == to.call {
		return nil
	}
	if current != (callSign{}) {
		if err := m.sendCommand("DISCONNECT"); err != nil {
			return err
		}
		m.wait(ctx, hangUpLimit, func() bool { return m.linkedWith == callSign{} })
	}
	// From here on a more urgent sender may cancel ctx. Earlier it would gain nothing, since it too would
	// have to wait for the old link to close.
	ctx, done := m.radio.gate.preemptible(ctx)
	defer done()
	if err := m.awaitTurn(ctx, level); err != nil {
		return err
	}
	m.mu.Lock()
	current = m.linkedWith
	m.mu.Unlock()
	switch current {
	case to.call: // the wanted station has called us meanwhile
		return nil
	case callSign{}: // still no link
		if ctx.Err() != nil {
			m.radio.air.end()
			return transports.ErrNotSent
		}
	default: // another station has called us
		return transports.ErrNotSent
	}
	m.radio.counters.Calls.Add(1)
	m.updateState(func() { m.calling = true })
	if err := m.sendCommand("CONNECT " + m.radio.cfg.Call + " " + to.station.Call); err != nil {
		return err
	}
	if m.awaitAnswer(ctx, to) {
		return nil
	}
	if !errors.Is(context.Cause(ctx), errPreempted) { // a preempted call doesn't show that the station is absent
		m.noteUnanswered(to, level)
	}
	m.abort()
	return transports.ErrNotSent
}

// awaitAnswer lets a call run to its end, since the modem makes its most robust attempts late. It gives up
// earlier only for speech, or for packets to other stations.
func (m *modem) awaitAnswer(ctx context.Context, to *link) (connected bool) {
	const checkEvery = time.Second
	isOver := func() bool {
		connected = m.linkedWith == to.call
		return connected || !m.calling || m.gone
	}
	for began := time.Now(); !m.wait(ctx, checkEvery, isOver) && ctx.Err() == nil; {
		lasted := time.Since(began)
		if lasted >= callLimit || m.radio.air.linkMustYield() || lasted >= callShare && m.radio.gate.hasRival() {
			return false
		}
	}
	return connected
}

// noteUnanswered lengthens the pause before the station is called again.
func (m *modem) noteUnanswered(to *link, level fusion.Precedence) {
	m.radio.counters.Unanswered.Add(1)
	m.updateState(func() {
		waitsLonger := m.radio.cfg.Call > to.station.Call // true at exactly one of the two stations
		m.backoffs[to.call] = m.backoffs[to.call].longer(maxBackoff, waitsLonger)
		if isUrgent(level) {
			m.urgentBackoffs[to.call] = m.urgentBackoffs[to.call].longer(maxBackoff, waitsLonger)
		}
	})
}

// abort ends a running call. It waits for the modem to confirm that, which could otherwise be taken for the
// end of the next call.
func (m *modem) abort() {
	m.mu.Lock()
	calling := m.calling
	m.mu.Unlock()
	if calling {
		_ = m.sendCommand("ABORT") // if the modem is gone, reading from it fails
	}
	m.radio.air.end()
	m.wait(context.Background(), callAttemptGap, func() bool { return !m.calling })
	m.updateState(func() { m.calling = false })
}

// awaitTurn waits for data's turn on the frequency, or for a link that another station has requested.
func (m *modem) awaitTurn(ctx context.Context, level fusion.Precedence) error {
	waitCtx, stop := context.WithCancel(ctx)
	linkCameUp := make(chan bool, 1)
	go func() {
		linkCameUp <- m.wait(waitCtx, time.Hour, func() bool { return m.linkedWith != callSign{} })
		stop()
	}()
	err := m.radio.air.begin(waitCtx, level)
	stop()
	if <-linkCameUp {
		return nil
	}
	return err
}

// hangUpWhenIdle closes the link when both ends are silent, or when speech is waiting for the frequency.
func (m *modem) hangUpWhenIdle(ctx context.Context) {
	ticker := time.NewTicker(max(m.radio.cfg.Idle/4, time.Second))
	defer ticker.Stop()
	for {
		m.mu.Lock()
		changed := m.changed
		m.mu.Unlock()
		select {
		case <-ctx.Done():
			return
		case <-changed:
			continue
		case <-m.radio.air.emergency(): // an emergency call needs the frequency
			_ = m.sendCommand("ABORT")
			m.radio.air.end()
			continue
		case <-ticker.C:
		}
		m.mu.Lock()
		linked := m.linkedWith != callSign{}
		idle := m.unsent == 0 && time.Since(m.lastTraffic) >= m.radio.cfg.Idle
		m.mu.Unlock()
		if linked && (idle || m.radio.air.linkMustYield()) {
			_ = m.sendCommand("DISCONNECT") // if the modem is gone, reading from it fails
		}
	}
}
