package homebrew

import (
	"errors"
	"maps"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/transports/capture"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// ErrAway reports that a burst can't be sent because the station isn't logged in.
var ErrAway = errors.New("homebrew: the station is not there")

// State is a station's state.
type State struct {
	Up        bool
	Since     time.Time      // when it last came up or went down
	Address   netip.AddrPort // its current or last address
	MovedFrom netip.Addr     // the address that it last left without logging out
	Fault     Fault
	Is        Description       // the description of a repeater that logged in to us
	Bad       map[string]uint64 // packets that couldn't be used, by reason
}

// Fault says why a station isn't usable.
type Fault byte

// The faults.
const (
	NoFault  Fault = iota
	Silent         // it doesn't answer
	Password       // its password is wrong, or ours
	Refused        // the master refuses us
	Doubled        // two repeaters claim this number
	Unknown        // its name can't be resolved
	Moving         // it logs in from a new address, and the old one hasn't been silent for long enough
)

// Station is the far end: a repeater that logs in to us, or the master that we log in to. All methods are
// safe for concurrent use.
type Station struct {
	onBurst  func(*dmr.Traffic)
	onNotice func(Notice) // may be nil
	send     func([]byte, netip.AddrPort) error
	id       uint32 // the repeater's number, at either end
	now      func() time.Time
	tap      capture.Tap

	mu         sync.Mutex
	state      State
	lastPacket time.Time // when its last packet came
	limit      *rate.Limiter
	slots      [2]track
}

// track follows the sequence numbers of a slot.
type track struct {
	stream uint32
	seq    byte
	burst  dmr.Burst
	begun  bool
}

func newStation(id uint32, onBurst func(*dmr.Traffic), send func([]byte, netip.AddrPort) error, now func() time.Time) *Station {
	s := &Station{onBurst: onBurst, send: send, id: id, now: now, state: State{Fault: Silent, Bad: make(map[string]uint64)}}
	s.limit = rate.NewLimiter(stationRate, 2*stationRate)
	return s
}

// stationRate limits the bursts a second. Two slots with one every 60 ms each make 33.
const stationRate = 50

// State returns the station's state.
func (s *Station) State() State {
	s.mu.Lock()
	defer s.mu.Unlock()
	state := s.state
	state.Bad = maps.Clone(state.Bad)
	return state
}

// Send sends a burst to the station. It fails with ErrAway or with the socket's error.
func (s *Station) Send(t *dmr.Traffic) error {
	s.mu.Lock()
	up, to := s.state.Up, s.state.Address
	s.mu.Unlock()
	if !up {
		return ErrAway
	}
	var room [fullTraffic]byte
	return s.send(AppendTraffic(room[:0], s.id, t), to)
}

// setState records that the station is up or down. s.mu is held.
func (s *Station) setState(up bool, fault Fault) {
	if s.state.Up != up || s.state.Since.IsZero() {
		s.state.Since = s.now()
	}
	s.state.Up, s.state.Fault = up, fault
	if up {
		s.slots = [2]track{}
	}
}

// bad counts a packet that can't be used.
func (s *Station) bad(reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.Bad[reason]++
}

// handleTraffic handles a burst from the station's address. It ignores the repeater's number in the packet,
// since some master programs (XLXD, DMR+) send a different one.
func (s *Station) handleTraffic(b []byte) {
	_, t, err := ParseTraffic(b)
	if err != nil {
		s.bad("malformed")
	} else if s.fresh(&t) {
		s.onBurst(&t)
	}
}

// notice handles any other packet from the station's address.
func (s *Station) notice(b []byte) {
	if !isNotice(b) {
		s.bad("not_understood")
		return
	}
	s.mu.Lock()
	allowed := s.limit.AllowN(s.now(), 1)
	s.mu.Unlock()
	if n, ok := parseNotice(b, s.id); ok && allowed && s.onNotice != nil {
		s.onNotice(n)
	}
}

// fresh reports whether to use a burst. It drops duplicates, bursts that arrive out of order, and bursts
// beyond the rate of two slots.
func (s *Station) fresh(t *dmr.Traffic) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.limit.AllowN(s.now(), 1) {
		s.state.Bad["flood"]++
		return false
	}
	track := &s.slots[t.Slot-1]
	if track.begun && track.stream == t.Stream {
		switch ahead := int8(t.Seq - track.seq); {
		case ahead == 0 && t.Burst == track.burst: // compare the content too: some senders never raise Seq
			s.state.Bad["doubled"]++
			return false
		case ahead < 0:
			s.state.Bad["late"]++
			return false
		case ahead > 1:
			s.state.Bad["lost"] += uint64(ahead - 1)
		}
	}
	*track = track.next(t)
	return true
}

func (track) next(t *dmr.Traffic) track {
	return track{stream: t.Stream, seq: t.Seq, burst: t.Burst, begun: true}
}
