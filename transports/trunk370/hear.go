package trunk370

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// A burst here is DMR's: one packet of a time slot, every 60 ms. A call consists of a header, superframes of
// six speech bursts each, and a terminator. Any of them may be lost.

// slot is a time slot. It passes radios' speech to its channel, and the channel's speech to the radios.
type slot struct {
	gateway *Gateway
	cfg     Slot
	channel *radio.Channel

	mu            sync.Mutex
	talking       bool // a radio is talking
	call          dmr.Call
	name          string // the talker's alias
	stream        uint32
	lastCallBurst time.Time
	lastAnyBurst  time.Time
	seq           byte // of the call's last burst
	index         byte // that burst's place in its superframe
	encrypted     bool
	encryptedRun  int           // bursts in a row that claim to be encrypted
	colour        byte          // the colour code of the last of them
	parts         dmr.Collector // joins the fragments of signalling that come embedded in speech
	names         dmr.Namer     // joins the pieces of the talker's alias
	positionAt    time.Time     // when the caller's position was last passed on
	data          dmr.Assembler
	caller        uint32 // the last radio that made a unit call here
	text          lastText
	alarms        alarms
	unreadable    unreadableSeries

	air                air // what we transmit
	texts, urgentTexts chan queuedPacket
}

// callTimeout is how long a call without a terminator lasts after its last speech was played. It is longer than a
// fade, and longer than a pause of a busy machine.
const callTimeout = 900 * time.Millisecond

// encryptedAfter is how many bursts in a row must claim to be encrypted if the header was lost. In a weak
// signal, bit errors produce such a claim now and then.
const encryptedAfter = 3

// maxLostBursts is how many missing bursts in a row are made up for.
const maxLostBursts = 8

// frameOctets is the length of a vocoder frame. A burst carries three.
const frameOctets = 9

// handleBurst handles a burst from the radio system.
func (s *slot) handleBurst(t *dmr.Traffic, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastAnyBurst = now
	switch {
	case !t.Data:
		s.speech(t, now)
	case t.Type == dmr.VoiceHeader:
		// Take the call's options (emergency, privacy) from the header's link control, if that names this
		// call.
		if lc, ok := t.Burst.VoiceLC(t.Type); ok {
			if call, isCall := lc.Call(); isCall && call.Source == t.Call.Source && call.Destination == t.Call.Destination {
				t.Call.Options = call.Options
			}
		}
		s.begin(t, now)
	case t.Type == dmr.PrivacyHeader:
		s.begin(t, now)
		s.muteEncrypted()
	case t.Type == dmr.Terminator:
		if t.Stream == s.stream {
			s.end()
		}
	case t.Type == dmr.Control:
		s.control(t, now)
	default:
		s.receiveData(t)
	}
}

// begin reports a new call to the channel. It does nothing if the call is known.
func (s *slot) begin(t *dmr.Traffic, now time.Time) {
	// The channel doesn't hear an encrypted call, and so doesn't end it.
	encryptedIsOver := s.encrypted && now.Sub(s.lastCallBurst) > callTimeout
	if s.talking && (s.stream != t.Stream || encryptedIsOver) {
		s.end() // the end of the last call was lost
	}
	s.lastCallBurst = now
	if s.talking {
		return
	}
	s.talking = true
	s.call, s.stream, s.seq = t.Call, t.Stream, t.Seq
	s.index = dmr.Superframe - 1 // so that the burst with index 0 is expected next
	s.encrypted, s.encryptedRun = false, 0
	s.name = s.gateway.deps.Talkers.profileOf(t.Call.Source, now).name // from its last call
	s.parts, s.names, s.positionAt = dmr.Collector{}, dmr.Namer{}, time.Time{}
	if t.Call.Options&dmr.Privacy != 0 {
		s.muteEncrypted()
		return
	}
	if t.Call.Unit { // a call to one radio, not to a group
		s.caller = t.Call.Source
	}
	s.reportTalker()
}

// reportTalker reports the talker to the channel, with all that is known so far.
func (s *slot) reportTalker() {
	address := s.call.Destination
	if s.call.Unit {
		address |= UnitCall
	}
	s.channel.Carrier(radio.Call{Address: address, Unit: s.call.Source, Name: s.name,
		Emergency: s.call.Options&dmr.Emergency != 0})
}

// muteEncrypted silences an encrypted call. We have no key, and even radios that have it would hear only
// noise, because the header is lost on the way.
func (s *slot) muteEncrypted() {
	if !s.encrypted {
		s.encrypted = true
		s.gateway.count("encrypted")
		if s.call.Options&dmr.Emergency != 0 { // its speech is lost, but not its call for help
			s.raise(s.call.Source, s.groupAt(s.call.Destination), s.lastCallBurst, newEmergencyAfter)
		}
		s.channel.Gone() // for the channel, the talker has stopped
	}
}

func (s *slot) end() {
	if s.talking {
		s.talking = false
		s.channel.Gone()
	}
}

func (s *slot) speech(t *dmr.Traffic, now time.Time) {
	first := !s.talking || s.stream != t.Stream
	s.begin(t, now)
	missing := 0
	if !first {
		missing = s.missing(t)
	}
	s.seq, s.index = t.Seq, t.Index
	s.embedded(t, missing, now) // reads the embedded signalling, which may reveal encryption
	if s.encrypted {
		return
	}
	var payload [3 * frameOctets]byte
	for i, f := range t.Burst.Frames() {
		copy(payload[frameOctets*i:], f[:])
	}
	s.channel.Speech(payload[:], missing)
}

// missing returns how many bursts were lost before this one. It compares the sequence numbers of the stream,
// or the positions in the superframe if the sender doesn't count.
func (s *slot) missing(t *dmr.Traffic) int {
	if t.Seq != s.seq {
		return min(int(t.Seq-s.seq-1), maxLostBursts)
	}
	return int(t.Index+dmr.Superframe-s.index-1) % dmr.Superframe
}

// endQuietCall ends a call whose terminator is lost.
func (s *slot) endQuietCall() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.talking {
		s.gateway.count("without_end")
		s.end()
	}
}
