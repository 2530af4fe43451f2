package usrp

import (
	"encoding/binary"
	"time"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/dsp"
	"github.com/guantong-net/guantong/transports"
)

const (
	burstTimeout = 500 * time.Millisecond // with nothing left to play
	talkerLife   = 2 * time.Second        // in which speech must follow a talker's number
	maxLate      = 5                      // packets; a longer step back begins a new count
	maxLost      = 25                     // packets; likewise for a step forward
)

// The reasons for which packets are counted as unusable.
const (
	notListed  = "wrong_address"
	malformed  = "not_understood"
	otherCodec = "other_codec"
	notKeyed   = "not_keyed"
	late       = "late"
	lost       = "lost"
)

// listener is the part of a radio.Channel that hears.
type listener interface {
	Carrier(radio.Call)
	Speech(payload []byte, missing int)
	Gone()
}

// receiver turns the bridge's packets into bursts. It isn't safe for concurrent use.
type receiver struct {
	channel listener
	bad     map[string]uint64
	ear     transports.Ear
	meter   *meter // nil unless a test runs

	sequence uint32
	counts   bool // the last packet has raised the sequence number
	packetAt time.Time
	talking  bool
	talker   radio.Call
	namedAt  time.Time

	up      *dsp.Resampler
	narrow  [frameSamples]int16
	wide    []int16
	payload []byte
}

func newReceiver(channel listener) *receiver {
	up, _ := dsp.NewResampler(rate, codec.PCMRate) // fails only for other rates
	return &receiver{channel: channel, bad: make(map[string]uint64), up: up}
}

func (r *receiver) take(b []byte, now time.Time) {
	p, ok := parse(b)
	if !ok {
		r.cannotRead(malformed)
		return
	}
	missing, isNew := r.follow(p.sequence, now)
	switch {
	case !isNew:
		r.bad[late]++
	case p.kind == typeText:
		r.name(p.body, now)
	case p.kind == typeADPCM || p.kind == typeULaw:
		r.cannotRead(otherCodec)
	case p.kind != typeVoice: // pings, DTMF and the like
	case !p.keyed && r.talking:
		r.end()
	case !p.keyed && len(p.body) > 0:
		r.bad[notKeyed]++
	case p.keyed && len(p.body) == bodySize:
		r.speak(p.body, missing, now)
	case p.keyed && len(p.body) > 0:
		r.cannotRead(malformed)
	}
}

func (r *receiver) cannotRead(reason string) {
	r.bad[reason]++
	r.ear.Hear(nil)
}

// follow counts the packets that are missing before one. A bridge may give all packets one number, or begin each
// burst at 0.
func (r *receiver) follow(sequence uint32, now time.Time) (missing int, isNew bool) {
	step := int32(sequence - r.sequence)
	isRecent := now.Sub(r.packetAt) < burstTimeout
	if r.counts && isRecent && sequence != 0 && step <= 0 && step >= -maxLate {
		return 0, false
	}
	r.counts = isRecent && step > 0
	r.sequence, r.packetAt = sequence, now
	if r.talking && step > 1 && step <= maxLost {
		missing = int(step) - 1
		r.bad[lost] += uint64(missing)
	}
	return missing, true
}

// name takes a text packet. Another talker means that the end of the last burst was lost.
func (r *receiver) name(body []byte, now time.Time) {
	talker, ok := talkerIn(body)
	if !ok {
		return
	}
	if r.talking && r.talker != (radio.Call{}) && !isSame(r.talker, talker) {
		r.end()
	}
	if r.talker, r.namedAt = talker, now; r.talking {
		r.channel.Carrier(talker)
	}
}

func isSame(a, b radio.Call) bool { return a.Unit == b.Unit && (a.Unit != 0 || a.Name == b.Name) }

func (r *receiver) speak(body []byte, missing int, now time.Time) {
	r.ear.Understood()
	if !r.talking {
		if now.Sub(r.namedAt) > talkerLife {
			r.talker = radio.Call{}
		}
		r.talking = true
		r.up.Reset()
		r.channel.Carrier(r.talker)
	}
	for i := range r.narrow {
		r.narrow[i] = int16(binary.LittleEndian.Uint16(body[2*i:]))
	}
	r.wide, r.payload = r.up.Append(r.wide[:0], r.narrow[:]), r.payload[:0]
	for _, sample := range r.wide {
		r.payload = binary.NativeEndian.AppendUint16(r.payload, uint16(sample))
	}
	r.channel.Speech(r.payload, missing)
	if r.meter != nil {
		r.meter.add(r.wide, r.talker)
	}
}

// end ends the burst, if there is one.
func (r *receiver) end() {
	if r.talking {
		r.talking, r.talker = false, radio.Call{}
		r.channel.Gone()
	}
}
