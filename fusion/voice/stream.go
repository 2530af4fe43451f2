package voice

import (
	"sync"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/jitter"
)

// Stream is the speech of one talker while it lasts. Push is for one goroutine at a time, all other methods
// for any.
type Stream struct {
	sw     *Switch
	serial uint64
	info   Info
	source codec.ID
	tap    Tap
	self   Sink
	done   chan struct{}

	// Guarded by Switch.mu.
	members      map[Sink]*member
	direct       audience // those who take the talker's packets unchanged
	sharedFeed   *feed    // decodes for all others; nil while none is needed
	privateFeeds int      // decoders that each let one late listener catch up
	draining     bool     // closed; the last frames may still be going out
	retired      bool     // over for all members; its buffer is released

	mu          sync.Mutex // held only for moments, and during no call to another package
	closed      bool
	pushing     int          // deliveries in progress
	parked      []*member    // members whose End waits for those deliveries
	burst       *burst       // buffer of the last packets; nil once retired
	jitterStats jitter.Stats // of the last shared feed
	bounds      packetBounds
	strictest   params // the limits of all members that take the packets unchanged
	packets     uint64
	dropped     uint64
}

// StreamStats describe one stream.
type StreamStats struct {
	Packets, Dropped uint64
	Listeners        int
	Decoded          bool         // some listener needs it decoded
	Jitter           jitter.Stats // of the present or last decoding
}

// Open begins a stream. Source is the codec of its packets. Tap (or nil) sees each packet. Self (or nil) is
// the talker's own sink, which never gets the stream.
func (sw *Switch) Open(info Info, source codec.ID, tap Tap, self Sink) *Stream {
	s := &Stream{sw: sw, info: info, source: source, tap: tap, self: self, done: make(chan struct{})}
	s.members = make(map[Sink]*member)
	s.burst, _ = sw.bursts.Get().(*burst)
	s.burst.reset(sw.cfg.Burst)
	sw.mu.Lock()
	defer sw.mu.Unlock()
	sw.serial++
	s.serial = sw.serial
	if sw.closed {
		s.closed = true
		sw.retire(s)
		return s
	}
	sw.streams[s] = struct{}{}
	return s
}

// Info gives the stream's description.
func (s *Stream) Info() Info { return s.info }

// Source gives the codec of the stream's packets.
func (s *Stream) Source() codec.ID { return s.source }

// Done is closed when the last packets are out and every sink has had its End.
func (s *Stream) Done() <-chan struct{} { return s.done }

// Push sends one packet to all listeners and to the tap, on the caller's goroutine. It allocates nothing.
// Packets of another codec, malformed ones, and those after Close are dropped and counted.
func (s *Stream) Push(p *Packet) {
	s.keepLimits(p)
	if !s.admit(p) {
		s.sw.stats.dropped.Add(1)
		return
	}
	s.sw.stats.packets.Add(1)
	s.sw.stats.bytes.Add(uint64(len(p.Payload)))
	if s.tap != nil {
		s.tap.Packet(p)
	}
	f := s.direct.borrow()
	for _, b := range f.batches {
		if sent := b.stage == needsPreRoll && s.preRoll(f, b, p); !sent {
			f.deliver(b, p)
		}
	}
	s.direct.giveBack(f)
	s.delivered()
}

// delivered ends a delivery. Members that left meanwhile get their End now.
func (s *Stream) delivered() {
	s.mu.Lock()
	s.pushing--
	var parked []*member
	if s.pushing == 0 {
		parked, s.parked = s.parked, nil
	}
	finished := s.closed && s.pushing == 0
	s.mu.Unlock()
	s.sw.settleAll(parked)
	if finished {
		s.sw.mu.Lock()
		s.sw.retire(s)
		s.sw.mu.Unlock()
	}
}

// admit checks and keeps a packet. If it is true, a delivery has begun.
func (s *Stream) admit(p *Packet) bool {
	_, err := codec.Duration(s.source, p.Payload)
	s.mu.Lock()
	defer s.mu.Unlock()
	malformed := err != nil || len(p.Payload) > codec.MaxPayload
	if malformed || p.Codec != s.source || s.closed {
		s.dropped++
		return false
	}
	s.packets++
	s.pushing++
	s.burst.add(p)
	return true
}

// preRoll delivers the end of the burst to newcomers, at most Config.PreRoll of it. It reports whether that
// included more than the present packet. When the stream closes, current has no payload and
// only gives the time.
func (s *Stream) preRoll(f *fanout, b batch, current *Packet) bool {
	s.mu.Lock()
	if s.burst == nil {
		s.mu.Unlock()
		return false
	}
	i := s.burst.since(current.Arrived.Add(-s.sw.cfg.PreRoll))
	onlyCurrent := i+1 == s.burst.tail && current.Payload != nil
	if onlyCurrent {
		s.mu.Unlock()
		return false
	}
	s.mu.Unlock()
	for first := true; ; first = false {
		s.mu.Lock()
		if s.burst != nil {
			i = max(i, s.burst.head)
		}
		if s.burst == nil || i == s.burst.tail {
			s.mu.Unlock()
			return !first
		}
		r := *s.burst.packet(i)
		n := copy(f.payload[:], s.burst.payload(&r))
		s.mu.Unlock()
		f.packet = Packet{Codec: s.source, Marker: first || r.marker, Seq: r.seq, Time: r.stamp,
			Payload: f.payload[:n], Arrived: r.arrived}
		b.outlet.Deliver(&f.packet, b.to)
		i++
	}
}

// Listeners counts the sinks that hear the stream now.
func (s *Stream) Listeners() int {
	s.sw.mu.Lock()
	defer s.sw.mu.Unlock()
	n := 0
	for _, m := range s.members {
		if m.begun && m.attached {
			n++
		}
	}
	return n
}

// Stats gives the stream's counters.
func (s *Stream) Stats() StreamStats {
	n := s.Listeners()
	s.sw.mu.Lock()
	decoded := s.sharedFeed != nil
	s.sw.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	return StreamStats{Packets: s.packets, Dropped: s.dropped, Listeners: n, Decoded: decoded, Jitter: s.jitterStats}
}
