package trunked

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"net"
	"sync"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// Master is a DMR master with an account for one repeater.
type Master struct {
	*Radios
	id       uint32
	password string
	conn     *net.UDPConn
	running  sync.WaitGroup

	stateMu sync.Mutex
	salt    [4]byte
	step    string // the last successful step of the login
	from    *net.UDPAddr
	burstID uint32 // set by Sign; 0: use id
}

// Sign changes the repeater number in the bursts that the master sends, like software that links networks.
func (m *Master) Sign(id uint32) {
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	m.burstID = id
}

// StartMaster starts a master on a free port of loopback.
func StartMaster(id uint32, password string) (*Master, error) {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, fmt.Errorf("trunked: listen: %w", err)
	}
	m := &Master{Radios: NewRadios(), id: id, password: password, conn: conn}
	m.running.Go(m.listen)
	return m, nil
}

// Addr returns its address.
func (m *Master) Addr() string { return m.conn.LocalAddr().String() }

// Close ends it without notice.
func (m *Master) Close() {
	_ = m.conn.Close()
	m.running.Wait()
}

func (m *Master) listen() {
	buf := make([]byte, 600)
	for {
		n, from, err := m.conn.ReadFromUDP(buf)
		if err != nil {
			return
		}
		m.stateMu.Lock()
		if err := m.handle(buf[:n], from); err != nil {
			m.step = ""
			_, _ = m.conn.WriteToUDP(m.message("MSTNAK"), from)
			m.lockAndFault("%v", err)
		}
		m.stateMu.Unlock()
	}
}

func (m *Master) message(word string) []byte {
	return binary.BigEndian.AppendUint32([]byte(word), m.id)
}

// handle answers a packet. As strictly as real masters, it checks the order of the login: RPTL (request),
// RPTK (password hash), RPTC (configuration). RPTCL logs out, and DMRD carries a burst.
func (m *Master) handle(b []byte, from *net.UDPAddr) error {
	lengths := map[string]int{"RPTL": 8, "RPTK": 40, "RPTC": 302, "RPTPING": 11, "RPTCL": 9,
		"DMRD": len(b)} // readBurst checks a burst's length
	command := ""
	for w, length := range lengths {
		if len(b) == length && string(b[:len(w)]) == w {
			command = w
		}
	}
	if command == "" {
		return fmt.Errorf("not understood: %.12q of %d octets", b, len(b))
	}
	if command != "DMRD" && binary.BigEndian.Uint32(b[len(command):]) != m.id {
		return fmt.Errorf("%s of another repeater", command)
	}
	reply := m.message("RPTACK")
	switch {
	case command == "RPTL":
		_, _ = rand.Read(m.salt[:])
		reply = append([]byte("RPTACK"), m.salt[:]...)
	case command == "RPTK" && m.step == "RPTL":
		if sha256.Sum256(append(m.salt[:], m.password...)) != [32]byte(b[8:]) {
			return fmt.Errorf("a wrong password")
		}
	case command == "RPTC" && m.step == "RPTK", command == "RPTCL": // nothing to check; the step is noted below
	case m.step != "RPTC" || from.String() != m.from.String():
		return fmt.Errorf("%s before the log-in", command)
	case command == "RPTPING":
		_, _ = m.conn.WriteToUDP(m.message("MSTPONG"), from)
		return nil
	default:
		id, t, err := readBurst(b)
		if err != nil || id != m.id {
			return fmt.Errorf("a burst of repeater %d: %w", id, err)
		}
		m.Hear(t, true) // true: check the stream and sequence numbers
		return nil
	}
	m.step, m.from = command, from
	if command != "RPTCL" {
		_, _ = m.conn.WriteToUDP(reply, from)
	}
	return nil
}

// LoggedIn reports whether the repeater is logged in.
func (m *Master) LoggedIn() bool {
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	return m.step == "RPTC"
}

// Talk sends speech from another part of the master's network.
func (m *Master) Talk(ctx context.Context, s Speech) error {
	return talk(ctx, s, func(t dmr.Traffic) error {
		m.stateMu.Lock()
		defer m.stateMu.Unlock()
		_, err := m.conn.WriteToUDP(burstPacket(cmp.Or(m.burstID, m.id), t), m.from)
		return err
	})
}
