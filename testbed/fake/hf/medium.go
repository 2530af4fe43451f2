package hf

import (
	"cmp"
	"math/rand/v2"
	"time"
)

// The usual channel access of a KISS modem.
const (
	persistence = 0.25
	slotTime    = 100 * time.Millisecond
	senseAfter  = 150 * time.Millisecond // a younger carrier isn't noticed
	framing     = 6                      // octets of flags, checksum and stuffed bits
	modemQueue  = 64                     // frames
)

// ChannelConfig describes a frequency with KISS modems, which are numbered from 0.
type ChannelConfig struct {
	Stations int
	Rate     int64         // bit/s; 0: 300
	Keying   time.Duration // before each frame; 0: 300 ms
	Loss     float64       // share of frames that a receiver loses, one by one
	Faded    float64       // share of the time in which a path is gone, both ways
	Fade     time.Duration // mean length of a fade; 0: 10 s
	Seed     uint64
	Room     int  // longer frames are cut to so many octets; 0: no limit
	KISSType byte // with which Channel's modems pass frames on; 1 or 2 in an old Mercury
	// Waveform returns what a receiver decodes of an undisturbed frame, or nil. It is optional.
	Waveform func(frame []byte) []byte
}

// MercuryRoom is the longest frame that Mercury's KISS port carries with DATAC3, in octets.
const MercuryRoom = DATAC3Frame - 3

// MercuryChannel describes Mercury's KISS ports with DATAC3, where all frames take the same time.
func MercuryChannel(stations int) ChannelConfig {
	return ChannelConfig{Stations: stations, Rate: 1_000_000, Keying: 3600 * time.Millisecond, Room: MercuryRoom}
}

// Traffic counts what was transmitted.
type Traffic struct {
	Packets    int
	Collisions int           // packets that overlapped another at some station in range
	AirTime    time.Duration // of all transmitters together
}

// Reception is a frame that a station has received.
type Reception struct {
	From, To int
	Frame    []byte
}

// Medium is the model behind Channel. It has no clock, so a simulation on it is repeatable.
type Medium struct {
	cfg     ChannelConfig
	rnd     *rand.Rand
	modems  []kissModem
	deaf    map[[2]int]bool // by receiver and sender
	fades   map[[2]int]*fade
	traffic Traffic
}

type kissModem struct {
	queue   [][]byte
	due     time.Time // the next slot, or the end of the transmission
	keyed   time.Time // zero while it listens
	spoiled []bool    // by receiver: the transmission has overlapped another there
}

// NewMedium returns a frequency on which all stations hear each other.
func NewMedium(cfg ChannelConfig) *Medium {
	cfg.Rate = cmp.Or(cfg.Rate, 300)
	cfg.Keying = cmp.Or(cfg.Keying, 300*time.Millisecond)
	cfg.Fade = cmp.Or(cfg.Fade, 10*time.Second)
	return &Medium{cfg: cfg, rnd: rand.New(rand.NewPCG(cfg.Seed, 0x4b53)), modems: make([]kissModem, cfg.Stations),
		deaf: map[[2]int]bool{}, fades: map[[2]int]*fade{}}
}

// Traffic returns the counters.
func (m *Medium) Traffic() Traffic { return m.traffic }

// Send gives a station's modem an AX.25 frame.
func (m *Medium) Send(now time.Time, station int, frame []byte) {
	if m.cfg.Room > 0 {
		frame = frame[:min(len(frame), m.cfg.Room)]
	}
	k := &m.modems[station]
	if len(k.queue) == 0 {
		k.due = now
	}
	if len(k.queue) < modemQueue {
		k.queue = append(k.queue, frame)
	}
}

// Next returns when Advance has something to do, or the zero time.
func (m *Medium) Next() (at time.Time) {
	for _, k := range m.modems {
		if len(k.queue) > 0 && (at.IsZero() || k.due.Before(at)) {
			at = k.due
		}
	}
	return at
}

// Advance runs the modems until now.
func (m *Medium) Advance(now time.Time) (received []Reception) {
	for at := m.Next(); !at.IsZero() && !at.After(now); at = m.Next() {
		for i := range m.modems {
			switch k := &m.modems[i]; {
			case len(k.queue) == 0 || k.due.After(at):
			case !k.keyed.IsZero():
				received = append(received, m.unkey(at, i)...)
			case m.sensesCarrier(at, i) || m.rnd.Float64() >= persistence:
				k.due = at.Add(slotTime)
			default:
				m.key(at, i)
			}
		}
	}
	return received
}
