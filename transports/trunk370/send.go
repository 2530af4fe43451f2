package trunk370

import (
	"math/rand/v2"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// air is the transmitting half of a slot. It sends one call or one packet at a time.
type air struct {
	mu     sync.Mutex
	writer *dmr.Writer // the call on the air; nil: none
	stream outStream
	// drainedAt is when a repeater has sent all of the last call. If a new call begins earlier, MMDVMHost
	// (the repeater's software) drops the rest.
	drainedAt time.Time

	name string // the talker's name from Transmission

	// For a caller on a radio of another system.
	channel   string
	caller    radio.Call
	announced profile // what the bursts say about the caller
}

// outStream numbers the bursts of a stream.
type outStream struct {
	slot   byte
	call   dmr.Call
	stream uint32
	seq    byte
}

// headerRepeats is how often the header is sent, since one may get lost.
const headerRepeats = 2

// hostDelay is the delay of MMDVMHost in bursts. It buffers 360 ms, and sends the header more often than we
// do.
const hostDelay = 8

// send numbers a burst and sends it.
func (n *outStream) send(system System, t *dmr.Traffic) error {
	t.Slot, t.Call, t.Stream, t.Seq = n.slot, n.call, n.stream, n.seq
	n.seq++
	return system.Send(t)
}

func (s *slot) put(t dmr.Traffic) error { return s.air.stream.send(s.gateway.system, &t) }

// Key implements radio.Air.
func (s *slot) Key(t radio.Transmission) error {
	call, err := s.callFor(t)
	if err != nil {
		return err
	}
	if s.air.upgradeToEmergency(call, t.Name, s.gateway.cfg.Radio) {
		return nil
	}
	s.air.mu.Lock()
	defer s.air.mu.Unlock()
	s.finish()
	if !t.Emergency && time.Now().Before(s.air.drainedAt) {
		return radio.Later{At: s.air.drainedAt}
	}
	s.air.stream = outStream{slot: s.cfg.Number, call: call, stream: rand.Uint32()}
	s.air.name = t.Name
	alias := t.Name
	var fromRadio bool
	// The name of a talker on a radio contains its channel and the radio's number.
	s.air.channel, s.air.caller, fromRadio = radio.Caller(t.Name)
	if fromRadio {
		alias = radio.Alias(s.air.channel, s.air.caller)
	}
	s.air.announced = profile{}
	w := dmr.NewWriter(dmr.Base, s.gateway.cfg.Colour, call, alias)
	for range headerRepeats {
		if err := s.put(dmr.Traffic{Data: true, Type: dmr.VoiceHeader, Burst: w.Header()}); err != nil {
			return err
		}
	}
	s.air.writer = w
	return nil
}

// upgradeToEmergency turns the current call into an emergency call if next differs from it in nothing else,
// and reports whether it did. Starting a new call would cut off the talker's last words.
func (a *air) upgradeToEmergency(next dmr.Call, name string, gateway uint32) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	upgraded := a.stream.call
	upgraded.Options |= dmr.Emergency
	raised := upgraded == next && a.stream.call != next
	// Talkers without a number all use the gateway's, so they are told apart by name.
	otherTalker := next.Source == gateway && name != a.name
	if a.writer == nil || !raised || otherTalker {
		return false
	}
	a.stream.call = next
	a.writer.Become(next)
	return true
}

// updateTalkerInfo embeds the calling radio's latest alias and position in the call. It allocates only if they
// have changed, because speech waits for it.
func (a *air) updateTalkerInfo(w *dmr.Writer, known *Talkers) {
	if a.caller.Unit == 0 { // the talker isn't on a radio
		return
	}
	info := known.profileOf(a.caller.Unit, time.Now())
	if info == a.announced {
		return
	}
	a.announced = info
	if info.name != "" {
		a.caller.Name = info.name
	}
	parts := dmr.Alias(radio.Alias(a.channel, a.caller))
	if info.place != (dmr.Place{}) {
		parts = append(parts, info.place.LC())
	}
	w.Tell(parts...)
}

// callFor returns the parties of a call as radios see them.
func (s *slot) callFor(t radio.Transmission) (call dmr.Call, err error) {
	call = dmr.Call{Source: uint32(t.Talker), Destination: t.Route.Address}
	if t.Talker == 0 || t.Talker > maxNumber {
		call.Source = s.gateway.cfg.Radio
	}
	if _, caller, ok := radio.Caller(t.Name); ok && caller.Unit <= maxNumber {
		// All radios of a slot use the same unit here, but other radios know them by their own numbers.
		call.Source = caller.Unit
	}
	if t.Emergency {
		call.Options = dmr.Emergency
	}
	if t.Route.Address&UnitCall != 0 { // a one-to-one route: answer the radio that called last
		s.mu.Lock()
		call.Unit, call.Destination = true, s.caller
		s.mu.Unlock()
		if call.Destination == 0 {
			return call, radio.ErrNobody
		}
	}
	return call, nil
}

// Send implements radio.Air.
func (s *slot) Send(payload []byte) {
	var frames [3]dmr.Frame
	for i := range frames {
		copy(frames[i][:], payload[frameOctets*i:])
	}
	s.air.mu.Lock()
	defer s.air.mu.Unlock()
	s.voice(frames)
}

func (s *slot) voice(frames [3]dmr.Frame) {
	if s.air.writer == nil {
		return
	}
	if s.air.writer.Whole() { // between two superframes (six bursts of 60 ms each)
		s.air.updateTalkerInfo(s.air.writer, s.gateway.deps.Talkers)
	}
	b, index := s.air.writer.Voice(frames)
	if err := s.put(dmr.Traffic{Index: byte(index), Burst: b}); err != nil {
		s.gateway.count("not_sent")
	}
}

// Unkey implements radio.Air.
func (s *slot) Unkey() {
	s.air.mu.Lock()
	defer s.air.mu.Unlock()
	s.finish()
}

// finish ends the current call, after filling up its superframe.
func (s *slot) finish() {
	w := s.air.writer
	if w == nil {
		return
	}
	silence := dmr.Silence()
	for !w.Whole() {
		s.voice([3]dmr.Frame{silence, silence, silence})
	}
	if !s.gateway.cfg.Modem {
		s.air.drainedAt = time.Now().Add(hostDelay * burstTime)
	}
	if err := s.put(dmr.Traffic{Data: true, Type: dmr.Terminator, Burst: w.End()}); err != nil {
		s.gateway.count("not_sent")
	}
	s.air.writer = nil
}
