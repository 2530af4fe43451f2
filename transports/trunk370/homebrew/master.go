package homebrew

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/transports/capture"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// The master is the server that DMR repeaters log in to. A log-in has three steps: the repeater asks for a
// salt (cmdLogin), sends a hash of salt and password (cmdProof), and describes itself (cmdDescribe).

// Limits of the master.
const (
	Away         = 35 * time.Second // log-out after so long without a ping; repeaters send one every 5 to 10 s
	sweepEvery   = 5 * time.Second
	saltLife     = 30 * time.Second
	strangerRate = 20 // packets a second that are handled from addresses that aren't logged in, all together
)

// Account is a repeater that may log in.
type Account struct {
	ID       uint32
	Password string
	From     []netip.Prefix     // the addresses it may use; empty: any
	Heard    func(*dmr.Traffic) // gets its bursts and may keep them; it must not block
	Told     func(Notice)       // gets its notices; it must not block, and may be nil
}

// MasterConfig configures a master.
type MasterConfig struct {
	Listen   string // an empty address listens on port 62031 of every interface
	Accounts []Account
	Log      *slog.Logger
	Now      func() time.Time
}

// Master accepts the log-ins of repeaters.
type Master struct {
	cfg           MasterConfig
	conn          atomic.Pointer[net.UDPConn]
	key           [32]byte // makes the salts, so that a log-in takes no memory
	strangerLimit *rate.Limiter
	tap           capture.Tap
	hosts         map[uint32]*host
	byAddress     map[netip.AddrPort]*host // by the address where each last logged in; used only by Run's goroutine

	mu        sync.Mutex
	strangers map[string]uint64 // refused packets, by reason
	unknown   []Stranger        // repeaters that were refused because they aren't listed
}

// host is a repeater that has an Account. Its Station holds its state and handles its bursts.
type host struct {
	*Station
	account Account

	// Only Run's goroutine uses what follows.
	provedFrom netip.AddrPort // it proved the password from this address, and hasn't described itself yet
	movedAt    time.Time      // when it last logged in from a different address
	moves      int            // how often it did so in quick succession
	claimedAt  time.Time      // when another repeater last claimed its number
}

// NewMaster makes a master.
func NewMaster(cfg MasterConfig) *Master {
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	m := &Master{
		cfg: cfg, hosts: make(map[uint32]*host), byAddress: make(map[netip.AddrPort]*host),
		strangerLimit: rate.NewLimiter(strangerRate, 2*strangerRate), strangers: make(map[string]uint64),
	}
	_, _ = rand.Read(m.key[:]) // Read never fails
	for _, a := range cfg.Accounts {
		send := func(b []byte, to netip.AddrPort) error { return m.send(a.ID, b, to) }
		m.hosts[a.ID] = &host{Station: newStation(a.ID, a.Heard, send, cfg.Now), account: a}
		m.hosts[a.ID].onNotice = a.Told
	}
	return m
}

// Station returns the repeater with a number, or nil if it isn't listed.
func (m *Master) Station(id uint32) *Station {
	if h := m.hosts[id]; h != nil {
		return h.Station
	}
	return nil
}

// Strangers counts packets from addresses that aren't logged in, by reason.
func (m *Master) Strangers() map[string]uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	out := make(map[string]uint64, len(m.strangers))
	maps.Copy(out, m.strangers)
	return out
}

// Open opens the socket.
func (m *Master) Open(ctx context.Context) error {
	c, err := (&net.ListenConfig{}).ListenPacket(ctx, "udp", m.cfg.Listen)
	if err != nil {
		return fmt.Errorf("listen for DMR repeaters: %w", err)
	}
	m.conn.Store(c.(*net.UDPConn))
	return nil
}

// Listening reports whether the socket is open.
func (m *Master) Listening() bool { return m.conn.Load() != nil }

// Addr returns the address that the master listens on.
func (m *Master) Addr() netip.AddrPort { return m.conn.Load().LocalAddr().(*net.UDPAddr).AddrPort() }

func (m *Master) send(repeater uint32, b []byte, to netip.AddrPort) error {
	conn := m.conn.Load()
	if conn == nil {
		return ErrAway
	}
	m.tapPacket(m.hosts[repeater], capture.Server, to, b)
	_, err := conn.WriteToUDPAddrPort(b, to)
	return err
}

// Run serves until ctx ends, and then logs the repeaters out. Call Open first.
func (m *Master) Run(ctx context.Context) error {
	conn := m.conn.Load()
	defer m.shutDown()
	buf, sweptAt := make([]byte, maxPacket+1), time.Time{}
	// A deadline in the past interrupts the read when ctx ends.
	stop := context.AfterFunc(ctx, func() { _ = conn.SetReadDeadline(time.Unix(1, 0)) })
	defer stop()
	for ctx.Err() == nil {
		if now := m.cfg.Now(); now.Sub(sweptAt) >= sweepEvery || now.Before(sweptAt) {
			sweptAt = now
			m.sweep(now)
			// If the socket is closed, the next read reports it.
			_ = conn.SetReadDeadline(time.Now().Add(sweepEvery))
			if ctx.Err() != nil { // the new deadline may have replaced the interrupting one
				return nil
			}
		}
		n, from, err := conn.ReadFromUDPAddrPort(buf)
		switch {
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("read from DMR repeaters: %w", err)
		case err != nil: // the deadline, or an ICMP error caused by a packet of ours
			sweptAt = time.Time{} // sweep now, which also sets a new deadline
			continue
		case n > maxPacket:
			m.countStranger("too_long")
			continue
		}
		m.handlePacket(buf[:n], netip.AddrPortFrom(from.Addr().Unmap(), from.Port()))
	}
	return nil
}

func (m *Master) shutDown() {
	for id, h := range m.hosts {
		h.mu.Lock()
		if h.state.Up {
			// If this gets lost, the repeater finds out by its pings.
			_ = m.send(id, command(cmdMasterClose, id), h.state.Address)
			h.setState(false, Silent)
		}
		h.mu.Unlock()
	}
	_ = m.conn.Swap(nil).Close()
}

// sweep marks repeaters that have been silent for too long.
func (m *Master) sweep(now time.Time) {
	for id, h := range m.hosts {
		h.mu.Lock()
		if h.state.Up && now.Sub(h.lastPacket) > Away {
			h.setState(false, Silent)
			m.cfg.Log.Warn("a DMR repeater is silent", "repeater", id, "address", h.state.Address)
		}
		// Doubled means that two repeaters claim the number. It ends when the second one has given up.
		if h.state.Fault == Doubled && now.Sub(h.claimedAt) > movesWithin {
			h.state.Fault = NoFault
		}
		h.mu.Unlock()
	}
}

func (m *Master) countStranger(why string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.strangers[why]++
}

// handlePacket handles a packet. Bursts from the address of a repeater that is logged in belong to that
// repeater, whatever number they contain.
func (m *Master) handlePacket(b []byte, from netip.AddrPort) {
	m.tapPacket(m.senderOf(b, from), capture.Device, from, b)
	loggedIn := m.byAddress[from]
	if loggedIn != nil && !loggedIn.touch(from) {
		loggedIn = nil
	}
	if loggedIn != nil && len(b) >= 4 && string(b[:4]) == cmdTraffic {
		loggedIn.handleTraffic(b)
		return
	}
	word, id := m.parseCommand(b)
	named := m.hosts[id]
	isCommand := word != ""
	// A command with another repeater's number is treated below, like a stranger's.
	if loggedIn != nil && (loggedIn == named || !isCommand) {
		if handled := m.handleLoggedIn(loggedIn, word, b, from); handled {
			return
		}
	}
	if !m.strangerLimit.AllowN(m.cfg.Now(), 1) {
		m.countStranger("flood")
		return
	}
	if named != nil && isCommand && !named.allowedFrom(from) {
		m.countStranger("wrong_address")
		m.reply(cmdNak, id, from)
		return
	}
	if named == nil || !isCommand {
		m.countStranger("not_listed")
		m.remember(b, from) // for the list of refused repeaters
		m.reply(cmdNak, id, from)
		return
	}
	m.loginStep(named, word, b, from)
}

// parseCommand returns a packet's command word and its repeater's number, or "" and 0. It also reads bursts,
// so that the sender can be told that it isn't logged in.
func (m *Master) parseCommand(b []byte) (word string, id uint32) {
	for _, word := range []string{cmdLogout, cmdPing, cmdLogin, cmdProof, cmdDescribe, cmdOptions} {
		id, ok := idAfter(b, word)
		// A description ("RPTC") looks like a log-out ("RPTCL") if the first octet of its number is an L, but
		// it is longer.
		if ok && (word != cmdLogout || len(b) == len(cmdLogout)+4) {
			return word, id
		}
	}
	if len(b) >= repeaterAt+4 && string(b[:4]) == cmdTraffic {
		return cmdTraffic, binary.BigEndian.Uint32(b[repeaterAt:])
	}
	return "", 0
}

func (m *Master) reply(word string, id uint32, to netip.AddrPort) {
	_ = m.send(id, command(word, id), to)
}

// touch reports whether the repeater is logged in from an address, and notes that it is alive.
func (h *host) touch(from netip.AddrPort) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.state.Up || h.state.Address != from {
		return false
	}
	h.lastPacket = h.now()
	if h.state.Fault == Moving { // it is still here, so the other log-in was a second repeater's
		h.state.Fault = Doubled
	}
	return true
}

func (h *host) allowedFrom(from netip.AddrPort) bool {
	return len(h.account.From) == 0 ||
		slices.ContainsFunc(h.account.From, func(p netip.Prefix) bool { return p.Contains(from.Addr().WithZone("")) })
}

// handleLoggedIn handles a packet from a repeater that is logged in. It returns false for a new log-in.
func (m *Master) handleLoggedIn(h *host, word string, b []byte, from netip.AddrPort) bool {
	switch word {
	case cmdPing:
		m.reply(cmdPong, h.id, from)
	case cmdLogout:
		h.mu.Lock()
		h.setState(false, Silent)
		h.mu.Unlock()
		m.cfg.Log.Info("a DMR repeater has logged out", "repeater", h.id)
	case cmdDescribe:
		if desc, err := parseDescription(b); err == nil {
			h.mu.Lock()
			h.state.Is = desc // what the repeater says about itself
			h.mu.Unlock()
		}
		m.reply(cmdAck, h.id, from) // the first answer may have been lost
	case cmdOptions:
		m.reply(cmdAck, h.id, from)
	case cmdLogin, cmdProof:
		return false
	default: // the repeater stays logged in, whatever it sends
		h.notice(b) // it may be a Notice for Account.Told
	}
	return true
}

// loginStep handles one step of a log-in.
func (m *Master) loginStep(h *host, word string, b []byte, from netip.AddrPort) {
	now := m.cfg.Now()
	switch word {
	case cmdLogin:
		salt := m.salt(h.id, from, now)
		_ = m.send(h.id, append([]byte(cmdAck), salt[:]...), from)
		return
	case cmdProof:
		if m.validProof(h, b, from, now) {
			h.provedFrom = from
			m.reply(cmdAck, h.id, from)
			return
		}
		m.cfg.Log.Warn("a DMR repeater has a wrong password", "repeater", h.id, "address", from)
		h.mu.Lock()
		h.state.Bad["wrong_password"]++
		if !h.state.Up {
			h.state.Fault, h.state.Address = Password, from
		}
		h.mu.Unlock()
	case cmdDescribe:
		desc, err := parseDescription(b)
		if err == nil && h.provedFrom == from && m.admit(h, desc, from, now) {
			m.reply(cmdAck, h.id, from)
			return
		}
	}
	m.reply(cmdNak, h.id, from) // the repeater then starts its log-in again
}

func (m *Master) validProof(h *host, b []byte, from netip.AddrPort, now time.Time) bool {
	if len(b) != len(cmdProof)+4+sha256.Size {
		return false
	}
	// The salt may have been made in the previous period.
	for _, at := range []time.Time{now, now.Add(-saltLife)} {
		want := passwordHash(m.salt(h.id, from, at), h.account.Password)
		if subtle.ConstantTimeCompare(want[:], b[len(b)-sha256.Size:]) == 1 {
			return true
		}
	}
	return false
}

// salt computes the salt from the number, the address and the time.
func (m *Master) salt(id uint32, from netip.AddrPort, now time.Time) (salt [4]byte) {
	mac := hmac.New(sha256.New, m.key[:])
	b, _ := from.MarshalBinary() // MarshalBinary never fails
	b = binary.BigEndian.AppendUint32(b, id)
	mac.Write(binary.BigEndian.AppendUint64(b, uint64(now.UnixNano()/int64(saltLife))))
	copy(salt[:], mac.Sum(nil))
	return salt
}
