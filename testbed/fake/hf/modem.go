package hf

import (
	"bufio"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// The times of Mercury's defaults. VARA sends IAMALIVE as often.
const (
	aliveEvery       = time.Minute
	mercuryCallTime  = 300 * time.Second
	mercuryCallPause = 24 * time.Second
)

// Modem is a VARA or Mercury shortwave modem as a program sees it, with a port for commands and one for data.
type Modem struct {
	air  *Air
	busy bool // the last BUSY notice; guarded by Air.mu

	detectsBusy atomic.Bool
	hung        atomic.Bool

	mu       sync.Mutex
	callSign string
	p2p      bool // set by P2P SESSION: the other stations aren't mail servers
	listens  bool
	calling  bool
	peer     *Modem // the other end of the link; nil: no link
	buffer   []byte
	commands net.Conn
	data     net.Conn
}

// Modem adds a modem to the frequency.
func (a *Air) Modem() *Modem {
	m := &Modem{air: a}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.modems = append(a.modems, m)
	return m
}

// Commands opens the port for commands. It closes an earlier connection.
func (m *Modem) Commands() net.Conn { return m.open(&m.commands, m.serveCommands) }

// Data opens the port for data. It closes an earlier connection.
func (m *Modem) Data() net.Conn { return m.open(&m.data, m.serveData) }

func (m *Modem) open(port *net.Conn, serve func(net.Conn)) net.Conn {
	outside, inside := net.Pipe()
	m.mu.Lock()
	defer m.mu.Unlock()
	if *port != nil {
		_ = (*port).Close() // its other end notices
	}
	*port = inside
	m.air.runs.Go(func() { serve(inside) })
	return outside
}

// Off closes both ports and forgets everything, like a modem that loses power.
func (m *Modem) Off() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, c := range []net.Conn{m.commands, m.data} {
		if c != nil {
			_ = c.Close()
		}
	}
	m.peer, m.buffer = nil, nil
	m.callSign = ""
	m.detectsBusy.Store(false)
	m.p2p, m.listens, m.calling = false, false, false
}

// Hang lets the modem ignore commands and say nothing, with its ports open, or ends that.
func (m *Modem) Hang(on bool) { m.hung.Store(on) }

func (m *Modem) notify(format string, args ...any) {
	m.mu.Lock()
	c := m.commands
	m.mu.Unlock()
	if c != nil && !m.hung.Load() {
		_, _ = fmt.Fprintf(c, format+"\r", args...) // nobody reads a closed port
	}
}

// serveCommands executes commands until the port is closed.
func (m *Modem) serveCommands(c net.Conn) {
	closed := make(chan struct{})
	defer close(closed)
	m.air.runs.Go(func() { m.keepAlive(closed) })
	r := bufio.NewReader(c)
	for {
		line, err := r.ReadString('\r')
		if err != nil {
			return
		}
		switch {
		case m.hung.Load():
		case line == "VERSION\r":
			m.notify("VERSION emulated")
		case line == "BUSYDETECT ON\r" && !m.air.cfg.Mercury: // no fault: a program can't know which modem it has
			m.notify("WRONG")
		case m.command(strings.Fields(line)):
			m.notify("OK")
		default:
			m.air.countFault()
			m.notify("WRONG")
		}
	}
}

func (m *Modem) keepAlive(closed <-chan struct{}) {
	for {
		select {
		case <-time.After(aliveEvery):
			m.notify("IAMALIVE")
		case <-closed:
			return
		}
	}
}

// command executes a command. It returns false if that is unknown or doesn't fit the modem's state.
func (m *Modem) command(words []string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case strings.Join(words, " ") == "P2P SESSION":
		m.p2p = true
	case strings.Join(words, " ") == "BUSYDETECT ON":
		m.detectsBusy.Store(true)
	case len(words) == 2 && words[0] == "MYCALL":
		m.callSign = words[1]
	case len(words) == 2 && words[0] == "LISTEN":
		m.listens = words[1] == "ON"
	case len(words) == 3 && words[0] == "CONNECT": // CONNECT <own call sign> <other call sign>
		configured := m.p2p && m.callSign != "" && words[1] == m.callSign
		if !configured || m.peer != nil || m.calling {
			return false
		}
		m.calling = true
		m.air.runs.Go(func() { m.connect(words[2]) })
	case len(words) == 1 && words[0] == "ABORT":
		m.calling, m.peer = false, nil
	case len(words) == 1 && words[0] == "DISCONNECT":
		m.peer = nil // the link ends after the present frame
	default:
		return false
	}
	return true
}

// connect tries several times to call another station.
func (m *Modem) connect(callSign string) {
	for began, attempts := time.Now(), 0; m.callsAgain(began, attempts); attempts++ {
		heard := m.air.transmit(m, m.air.cfg.Setup)
		m.mu.Lock()
		wanted, linked := m.calling, m.peer != nil
		m.mu.Unlock()
		if linked { // the other station called first
			return
		}
		if !wanted {
			break
		}
		if other := m.air.find(callSign); heard && other != nil && other != m && other.accept(m) {
			m.mu.Lock()
			m.calling, m.peer = false, other
			caller := m.callSign
			m.mu.Unlock()
			for _, x := range []*Modem{m, other} {
				x.notify("CONNECTED %s %s 500", caller, callSign) // 500 is the bandwidth in Hz
			}
			m.air.runLink(m, other)
			return
		}
	}
	m.mu.Lock()
	m.calling = false
	linked := m.peer != nil // the other station has called during a pause
	m.mu.Unlock()
	if !linked {
		m.notify("DISCONNECTED")
	}
}

// callsAgain waits for the next attempt of a call, and returns false if there is none.
func (m *Modem) callsAgain(began time.Time, attempts int) bool {
	if !m.air.cfg.Mercury {
		return attempts < 5
	}
	for end := time.Now().Add(mercuryCallPause); attempts > 0 && time.Now().Before(end) && m.isCalling(); {
		time.Sleep(time.Second)
	}
	return m.isCalling() && time.Since(began) < mercuryCallTime
}

func (m *Modem) isCalling() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.calling
}

func (m *Modem) answers(callSign string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.callSign == callSign && m.listens
}

func (m *Modem) accept(caller *Modem) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.peer != nil {
		return false
	}
	m.peer, m.calling = caller, false
	return true
}

func (m *Modem) linkedTo(other *Modem) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.peer == other
}

// disconnect ends the link at this modem.
func (m *Modem) disconnect() {
	m.mu.Lock()
	m.peer, m.buffer = nil, nil
	m.mu.Unlock()
	m.notify("DISCONNECTED")
}

// serveData reads data to send until the port is closed.
func (m *Modem) serveData(c net.Conn) {
	b := make([]byte, 1024)
	for {
		n, err := c.Read(b)
		if err != nil {
			return
		}
		m.mu.Lock()
		linked := m.peer != nil
		if linked {
			m.buffer = append(m.buffer, b[:n]...)
		}
		buffered := len(m.buffer)
		m.mu.Unlock()
		if !linked {
			m.air.countFault()
		}
		m.notify("BUFFER %d", buffered)
	}
}

// next returns the next data to transmit. It stays in the buffer until it was received.
func (m *Modem) next(limit int) []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	return append([]byte(nil), m.buffer[:min(limit, len(m.buffer))]...)
}

func (m *Modem) sent(n int) {
	m.mu.Lock()
	m.buffer = m.buffer[min(n, len(m.buffer)):]
	buffered := len(m.buffer)
	m.mu.Unlock()
	m.notify("BUFFER %d", buffered)
}

func (m *Modem) deliver(data []byte) {
	m.mu.Lock()
	c := m.data
	m.mu.Unlock()
	if c != nil {
		_ = c.SetWriteDeadline(time.Now().Add(time.Minute))
		_, _ = c.Write(data) // nobody reads a closed port
	}
}
