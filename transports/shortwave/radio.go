package shortwave

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/capture"
	"github.com/guantong-net/guantong/transports/serial"
	"github.com/guantong-net/guantong/transports/serial/ptt"
)

// There are two kinds of modem. A KISS modem just transmits each packet. An ARQ modem (one "with a link
// state") first calls the other station, repeats lost data itself, and has a second port for commands.

// Station is a site or a field terminal with a radio.
type Station struct {
	Site fusion.Site
	Call string // its call sign, such as BD4ABC-7
}

// Config configures a Radio.
type Config struct {
	Name     string // shown to people
	Port     string // name of the modem's port, shown to people
	Call     string // our call sign
	Stations []Station
	// Open opens the modem: a KISS port, or the data port of a modem with a link state.
	Open func(context.Context) (serial.Port, error)
	// Commands opens the command port of a modem with a link state; nil for a KISS modem.
	Commands func(context.Context) (serial.Port, error)
	Rate     int64             // bit/s on the air
	Delay    time.Duration     // until a packet (KISS) or its answer (ARQ) is complete; 0: 1 s (KISS), 4 s (ARQ)
	Keying   time.Duration     // time that the transmitter needs before each packet; 0: 300 ms
	Packet   int               // largest packet in octets; 0: 107 (KISS), 132 (ARQ)
	Lowest   fusion.Precedence // the least urgent level that is sent
	Clear    bool              // the station's licence forbids encryption
	// Guard returns the command of a process that releases the transmitter through the rigctld at address if
	// this process dies (ptt.Command); nil for none.
	Guard func(address string) ([]string, error)
	Tuner *Tuner // tunes the radio; nil if people do
	// Nets coordinates data and speech if people talk on the same frequency. It is nil if nobody does. Net is
	// the name of this frequency's radio net.
	Nets *radio.Nets
	Net  string
	Idle time.Duration // a link without traffic for so long is closed; 0: 30 s
	Seed uint64        // for the net's random waits; 0: a random one
	Log  *slog.Logger
}

func (c Config) isARQ() bool { return c.Commands != nil }

// Check returns an error if the configuration can't work.
func (c Config) Check() error {
	if _, err := parseCall(c.Call); err != nil {
		return err
	}
	seen := map[callSign]bool{}
	for _, s := range c.Stations {
		x, err := parseCall(s.Call)
		if err != nil {
			return err
		}
		if seen[x] || !s.Site.Valid() {
			return fmt.Errorf("station %s of site %d: twice, or of no site", s.Call, s.Site)
		}
		seen[x] = true
	}
	switch {
	case len(c.Stations) == 0:
		return errors.New("no stations")
	case c.Rate < 50 || c.Rate > 1_000_000:
		return fmt.Errorf("rate %d is not 50 to 1000000 bit/s", c.Rate)
	case c.Packet != 0 && (c.Packet < minPacket || c.Packet > maxPacket):
		return fmt.Errorf("packets of %d bytes: %d to %d", c.Packet, minPacket, maxPacket)
	}
	return nil
}

const (
	minPacket        = 32
	defaultARQPacket = 132 // four frames of package compact/link, each after its length
	maxPacket        = 256 // octets that fit an AX.25 frame
	frameOverhead    = 6   // two marks, a checksum and some escaped octets
)

// A frame of codec2's DATAC3 has 126 octets. Mercury keeps 3 for itself, and cuts off what doesn't fit.
const (
	datac3Packet  = 126 - headSize
	mercuryPacket = datac3Packet - 3
)

// packet returns the size of the largest packet in octets.
func (c Config) packet() int {
	if c.isARQ() {
		return cmp.Or(c.Packet, defaultARQPacket)
	}
	meantForDATAC3 := c.Packet > mercuryPacket && c.Packet <= datac3Packet // the manual of 0.4 advised 110
	if c.Packet == 0 || meantForDATAC3 {
		return mercuryPacket
	}
	return c.Packet
}

// Counters count since the start.
type Counters struct {
	Sent, Received atomic.Uint64 // packets
	Echoes         atomic.Uint64 // our own packets that came back
	Strange        atomic.Uint64 // frames of unlisted stations, or for others
	Cut            atomic.Uint64 // frames of the net that have lost their end
	OtherTypes     atomic.Uint64 // KISS frames that aren't data
	Calls          atomic.Uint64 // requested links
	Unanswered     atomic.Uint64 // requested links that were not established
}

// Radio is a radio with its modem. It is safe for concurrent use.
type Radio struct {
	cfg      Config
	self     callSign
	gate     gate    // gives the transmitter to one sender at a time
	air      airtime // shares the frequency with speech
	key      *ptt.Key
	counters Counters
	tap      capture.Tap
	ear      transports.Ear
	fault    atomic.Pointer[string]  // why the modem doesn't work; empty if it does
	since    atomic.Int64            // when fault was last set, in Unix ms
	untuned  atomic.Pointer[string]  // why the radio isn't on its frequency; empty if it is
	trouble  atomic.Pointer[trouble] // nil if there is none
	up       chan transports.ThinLink
	net      *stationNet // nil with an ARQ modem

	lastPacket sync.Map // by callSign, the time.Time of a station's last plain packet
}

// New returns a radio. Check must accept cfg.
func New(cfg Config) *Radio {
	cfg.Name = cmp.Or(cfg.Name, bearerName)
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	cfg.Packet = cfg.packet()
	cfg.Keying = cmp.Or(cfg.Keying, 300*time.Millisecond)
	cfg.Idle = cmp.Or(cfg.Idle, 30*time.Second)
	if cfg.Delay == 0 {
		cfg.Delay = time.Second
		if cfg.isARQ() {
			cfg.Delay = 4 * time.Second
		}
	}
	r := &Radio{cfg: cfg, air: airtime{nets: cfg.Nets, net: cfg.Net}, key: ptt.New(maxKeyTime),
		up: make(chan transports.ThinLink)}
	r.self, _ = parseCall(cfg.Call)
	if !cfg.isARQ() {
		r.net = newStationNet(r)
	}
	notOpened := "not opened yet"
	r.fault.Store(&notOpened)
	return r
}

// maxKeyTime is how long a modem with a link state may transmit without a pause, with some reserve. It then
// listens for the acknowledgement.
const maxKeyTime = 30 * time.Second

// keysTransmitter reports whether this program keys the transmitter.
func (r *Radio) keysTransmitter() bool { return r.cfg.Tuner != nil && r.cfg.Tuner.Keys }

// bearerName is the name of the bearer for all radios, because they fail together.
const bearerName = "shortwave"

// Name implements transports.Gateway.
func (r *Radio) Name() string { return r.cfg.Name }

// Counters returns the counters.
func (r *Radio) Counters() *Counters { return &r.counters }

// Bearer reports the links to the stations while Run runs.
func (r *Radio) Bearer() transports.ThinBearer { return bearer{r} }

type bearer struct{ radio *Radio }

// Name implements transports.ThinBearer.
func (bearer) Name() string { return bearerName }

// Run implements transports.ThinBearer.
func (b bearer) Run(ctx context.Context, up func(transports.ThinLink)) error {
	for {
		select {
		case l := <-b.radio.up:
			up(l)
		case <-ctx.Done():
			return nil
		}
	}
}

// packetTime returns how long a packet occupies the frequency.
func (r *Radio) packetTime(octets int) time.Duration {
	return r.cfg.Keying + time.Duration(octets+headSize+frameOverhead)*8*time.Second/time.Duration(r.cfg.Rate)
}

// profile describes a link. With a KISS modem, the rate is what remains after keying and headers.
func (r *Radio) profile() transports.Profile {
	p := transports.Profile{Name: bearerName, Rate: r.cfg.Rate, Delay: r.cfg.Delay, Frame: r.cfg.Packet,
		Lowest: r.cfg.Lowest, Device: r.cfg.Name, Clear: r.cfg.Clear}
	if !r.cfg.isARQ() {
		p.Rate = max(int64(float64(8*r.cfg.Packet)/r.packetTime(r.cfg.Packet).Seconds()), 1)
		p.HalfDuplex = true
	}
	return p
}

// Run implements transports.Gateway.
func (r *Radio) Run(ctx context.Context) error {
	use := r.useKISS
	if r.cfg.isARQ() {
		use = r.useModem
	}
	var running sync.WaitGroup
	defer running.Wait()
	if r.cfg.Tuner != nil && len(r.cfg.Tuner.Plan) > 0 {
		running.Go(func() { r.followPlan(ctx) })
	}
	if r.keysTransmitter() {
		r.key.Connect(r.cfg.Tuner.Rig.Transmit)
		running.Go(func() { r.key.Watch(ctx) })
		if r.cfg.Guard != nil {
			running.Go(func() { r.key.Guard(ctx, r.cfg.Log.With("radio", r.cfg.Name), r.cfg.Guard, r.cfg.Tuner.Rig.Address()) })
		}
		defer func() {
			r.key.Disconnect()
			_ = r.cfg.Tuner.Rig.Close() // an error doesn't matter any more
		}()
	}
	serial.Keep(ctx, r.tapped(r.cfg.Open, ""), use, func(err error) {
		text := ""
		if err != nil && !errors.Is(err, errHung) { // trouble shows that, until the modem answers again
			text = err.Error()
			r.cfg.Log.Warn("a radio modem does not work", "radio", r.cfg.Name, "error", err)
		}
		r.since.Store(time.Now().UnixMilli())
		r.fault.Store(&text)
	})
	return nil
}

// reofferAfter is the pause before a link that its user has closed is reported again.
const reofferAfter = 30 * time.Second

// sender makes the modem send a packet to a station.
type sender func(ctx context.Context, to *link, level fusion.Precedence, packet []byte) error

// stations holds the links of one session with the modem.
type stations struct {
	mu   sync.Mutex
	all  map[callSign]*link
	runs sync.WaitGroup
}

func newStations() *stations { return &stations{all: make(map[callSign]*link)} }

// offerLinks reports a link for each station until ctx ends.
func (s *stations) offerLinks(ctx context.Context, r *Radio, send sender) {
	for _, x := range r.cfg.Stations {
		c, _ := parseCall(x.Call) // Check has already parsed it
		s.runs.Go(func() {
			for ctx.Err() == nil {
				l := &link{station: x, profile: r.profile(), remote: x.Call, send: send, call: c, Packets: transports.NewPackets(keptPackets)}
				offered := r.net.join(l)
				s.mu.Lock()
				s.all[c] = l
				s.mu.Unlock()
				select {
				case r.up <- offered:
				case <-ctx.Done():
				}
				select {
				case <-l.Done():
				case <-ctx.Done():
				}
				l.Close("the modem is gone")
				jobs.Pause(ctx, reofferAfter)
			}
		})
	}
}

// linkTo returns the link to a station, or nil if it isn't listed.
func (s *stations) linkTo(c callSign) *link {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.all[c]
}
