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
	over     sync.WaitGroup

	state sync.Mutex
	salt  [4]byte
	step  string // the last successful step of the login
	from  *net.UDPAddr
	signs uint32
}

// Sign changes the repeater number in the bursts that the master sends, like software that links networks.
func (m *Master) Sign(id uint32) {
	m.state.Lock()
	defer m.state.Unlock()
	m.signs = id
}

// StartMaster starts a master on a free port of loopback.
func StartMaster(id uint32, password string) (*Master, error) {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, fmt.Errorf("trunked: listen: %w", err)
	}
	m := &Master{Radios: NewRadios(), id: id, password: password, conn: conn}
	m.over.Go(m.listen)
	return m, nil
}

// Addr returns its address.
func (m *Master) Addr() string { return m.conn.LocalAddr().String() }

// Close ends it without notice.
func (m *Master) Close() {
	_ = m.conn.Close()
	m.over.Wait()
}

func (m *Master) listen() {
	buf := make([]byte, 600)
	for {
		n, from, err := m.conn.ReadFromUDP(buf)
		if err != nil {
			return
		}
		m.state.Lock()
		if err := m.take(buf[:n], from); err != nil {
			m.step = ""
			_, _ = m.conn.WriteToUDP(m.word("MSTNAK"), from)
			m.stumble("%v", err)
		}
		m.state.Unlock()
	}
}

func (m *Master) word(word string) []byte {
	return binary.BigEndian.AppendUint32([]byte(word), m.id)
}

// take checks the order of login steps as strictly as real masters.
func (m *Master) take(b []byte, from *net.UDPAddr) error {
	word, known := "", map[string]int{"RPTL": 8, "RPTK": 40, "RPTC": 302, "RPTPING": 11, "RPTCL": 9, "DMRD": len(b)}
	for w, length := range known {
		if len(b) == length && string(b[:len(w)]) == w {
			word = w
		}
	}
	if word == "" {
		return fmt.Errorf("not understood: %.12q of %d octets", b, len(b))
	}
	if word != "DMRD" && binary.BigEndian.Uint32(b[len(word):]) != m.id {
		return fmt.Errorf("%s of another repeater", word)
	}
	reply := m.word("RPTACK")
	switch {
	case word == "RPTL":
		_, _ = rand.Read(m.salt[:])
		reply = append([]byte("RPTACK"), m.salt[:]...)
	case word == "RPTK" && m.step == "RPTL":
		if sha256.Sum256(append(m.salt[:], m.password...)) != [32]byte(b[8:]) {
			return fmt.Errorf("a wrong password")
		}
	case word == "RPTC" && m.step == "RPTK", word == "RPTCL":
	case m.step != "RPTC" || from.String() != m.from.String():
		return fmt.Errorf("%s before the log-in", word)
	case word == "RPTPING":
		_, _ = m.conn.WriteToUDP(m.word("MSTPONG"), from)
		return nil
	default:
		id, t, err := readBurst(b)
		if err != nil || id != m.id {
			return fmt.Errorf("a burst of repeater %d: %w", id, err)
		}
		m.Hear(t, true)
		return nil
	}
	m.step, m.from = word, from
	if word != "RPTCL" {
		_, _ = m.conn.WriteToUDP(reply, from)
	}
	return nil
}

// LoggedIn reports whether the repeater is logged in.
func (m *Master) LoggedIn() bool {
	m.state.Lock()
	defer m.state.Unlock()
	return m.step == "RPTC"
}

// Talk sends speech from another part of the master's network.
func (m *Master) Talk(ctx context.Context, s Speech) error {
	return talk(ctx, s, func(t dmr.Traffic) error {
		m.state.Lock()
		defer m.state.Unlock()
		_, err := m.conn.WriteToUDP(burstPacket(cmp.Or(m.signs, m.id), t), m.from)
		return err
	})
}
