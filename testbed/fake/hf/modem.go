package hf

import (
	"bufio"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"
)

// Modem is a modem as a program sees it, with a port for commands and one for data.
type Modem struct {
	air  *Air
	busy bool // the last BUSY notice; guarded by Air.mu

	mu       sync.Mutex
	call     string
	peers    bool // set by P2P SESSION: the other stations aren't mail servers
	listens  bool
	calling  bool
	with     *Modem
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
func (m *Modem) Commands() net.Conn { return m.open(&m.commands, m.obey) }

// Data opens the port for data. It closes an earlier connection.
func (m *Modem) Data() net.Conn { return m.open(&m.data, m.take) }

func (m *Modem) open(at *net.Conn, serve func(net.Conn)) net.Conn {
	outside, inside := net.Pipe()
	m.mu.Lock()
	defer m.mu.Unlock()
	if *at != nil {
		_ = (*at).Close() // its other end notices
	}
	*at = inside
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
	m.with, m.buffer, m.call, m.peers, m.listens, m.calling = nil, nil, "", false, false, false
}

func (m *Modem) tell(format string, args ...any) {
	m.mu.Lock()
	c := m.commands
	m.mu.Unlock()
	if c != nil {
		_, _ = fmt.Fprintf(c, format+"\r", args...) // nobody reads a closed port
	}
}

// obey executes commands until the port is closed.
func (m *Modem) obey(c net.Conn) {
	r := bufio.NewReader(c)
	for {
		line, err := r.ReadString('\r')
		if err != nil {
			return
		}
		if m.command(strings.Fields(line)) {
			m.tell("OK")
		} else {
			m.air.wrong()
			m.tell("WRONG")
		}
	}
}

func (m *Modem) command(words []string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case strings.Join(words, " ") == "P2P SESSION":
		m.peers = true
	case len(words) == 2 && words[0] == "MYCALL":
		m.call = words[1]
	case len(words) == 2 && words[0] == "LISTEN":
		m.listens = words[1] == "ON"
	case len(words) == 3 && words[0] == "CONNECT":
		if !m.peers || m.call == "" || words[1] != m.call || m.with != nil || m.calling {
			return false
		}
		m.calling = true
		m.air.runs.Go(func() { m.reach(words[2]) })
	case len(words) == 1 && words[0] == "ABORT":
		m.calling, m.with = false, nil
	case len(words) == 1 && words[0] == "DISCONNECT":
		m.with = nil // the link ends after the present frame
	default:
		return false
	}
	return true
}

// reach tries several times to call another station.
func (m *Modem) reach(call string) {
	for range 5 {
		heard := m.air.sends(m, m.air.cfg.Setup)
		m.mu.Lock()
		wanted, linked := m.calling, m.with != nil
		m.mu.Unlock()
		if linked { // the other station called first
			return
		}
		if !wanted {
			break
		}
		if other := m.air.find(call); heard && other != nil && other != m && other.accept(m) {
			m.mu.Lock()
			m.calling, m.with = false, other
			m.mu.Unlock()
			for _, x := range []*Modem{m, other} {
				x.tell("CONNECTED %s %s 500", m.call, call)
			}
			m.air.converse(m, other)
			return
		}
	}
	m.mu.Lock()
	m.calling = false
	m.mu.Unlock()
	m.tell("DISCONNECTED")
}

func (m *Modem) answers(call string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.call == call && m.listens
}

func (m *Modem) accept(by *Modem) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.with != nil {
		return false
	}
	m.with, m.calling = by, false
	return true
}

func (m *Modem) linkedTo(other *Modem) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.with == other
}

// part ends the link at this modem.
func (m *Modem) part() {
	m.mu.Lock()
	m.with, m.buffer = nil, nil
	m.mu.Unlock()
	m.tell("DISCONNECTED")
}

// take reads data to send until the port is closed.
func (m *Modem) take(c net.Conn) {
	b := make([]byte, 1024)
	for {
		n, err := c.Read(b)
		if err != nil {
			return
		}
		m.mu.Lock()
		linked := m.with != nil
		if linked {
			m.buffer = append(m.buffer, b[:n]...)
		}
		waits := len(m.buffer)
		m.mu.Unlock()
		if !linked {
			m.air.wrong()
		}
		m.tell("BUFFER %d", waits)
	}
}

// next returns the next data to transmit. It stays in the buffer until it was received.
func (m *Modem) next(most int) []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	return append([]byte(nil), m.buffer[:min(most, len(m.buffer))]...)
}

func (m *Modem) sent(n int) {
	m.mu.Lock()
	m.buffer = m.buffer[min(n, len(m.buffer)):]
	waits := len(m.buffer)
	m.mu.Unlock()
	m.tell("BUFFER %d", waits)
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
