package homebrew

import (
	"net/netip"
	"slices"
)

// Stranger is a repeater that was refused because it isn't listed or speaks an unsupported protocol.
type Stranger struct {
	ID   uint32
	From netip.Addr
	Way  Way
}

// Way is the protocol of a log-in.
type Way byte

// The protocols. MMDVMHost is the software of a repeater, and DMRGateway the program that connects it to us.
const (
	ByLogin    Way = iota // our protocol: only the number isn't listed
	ByHost                // MMDVMHost without DMRGateway
	ByTrunking            // DMRGateway with TrunkingEnabled=1
)

// The first octets of log-ins in other protocols. The repeater's number follows.
const (
	hostLogin     = "DMRC"
	trunkingLogin = "DTCL"
)

const maxStrangers = 8 // how many are remembered, the newest first

// Unknown lists the repeaters that were refused last.
func (m *Master) Unknown() []Stranger {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.unknown)
}

// remember records a refused repeater, so that people see which number to add.
func (m *Master) remember(b []byte, from netip.AddrPort) {
	for way, word := range []string{ByLogin: cmdLogin, ByHost: hostLogin, ByTrunking: trunkingLogin} {
		id, ok := idAfter(b, word)
		// A log-in ends after the number; only MMDVMHost's has more.
		lengthOK := len(b) == len(word)+4 || Way(way) == ByHost
		if !ok || !lengthOK {
			continue
		}
		s := Stranger{id, from.Addr(), Way(way)}
		m.mu.Lock()
		m.unknown = slices.DeleteFunc(m.unknown, func(o Stranger) bool { return o == s })
		m.unknown = slices.Insert(m.unknown, 0, s)
		m.unknown = m.unknown[:min(len(m.unknown), maxStrangers)]
		m.mu.Unlock()
		return
	}
}

// forget removes a repeater from the list of refused ones after its log-in.
func (m *Master) forget(id uint32) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.unknown = slices.DeleteFunc(m.unknown, func(s Stranger) bool { return s.ID == id })
}
