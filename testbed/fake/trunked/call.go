package trunked

import (
	"fmt"
	"sync"
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// In DMR a slot is one of a channel's two time slots, and a burst has 60 ms of speech. A call is a header,
// superframes of six voice bursts, and a terminator. Its link control (LC) says who calls whom. Burst 0 of a
// superframe has a sync word; the others have embedded signalling, which repeats the LC in fragments.

// Heard is a call that an emulated radio has heard, perhaps unfinished.
type Heard struct {
	Slot   byte
	Call   dmr.Call
	Name   string // the talker alias
	Place  dmr.Place
	Frames []dmr.Frame
	Began  time.Time
	Ended  time.Time // zero while it lasts
	Late   bool      // the radio missed the header
}

// Radios emulate the receiving side of radios. They follow each slot like real ones, and record anything that
// would confuse one.
type Radios struct {
	mu     sync.Mutex
	slots  [2]slot
	calls  []*Heard
	texts  []dmr.Text
	faults []string
}

type slot struct {
	current       *Heard
	lc            dmr.LC // the call's link control
	stream        uint32
	seq           byte
	voiceBursts   int // since the header
	lcFragments   dmr.Collector
	talkerAlias   dmr.Namer
	dataBlocks    dmr.Assembler
	colourPlusOne int // the call's colour code (its network's ID) + 1; 0: not known yet
}

// NewRadios returns radios that have heard nothing yet.
func NewRadios() *Radios { return &Radios{} }

// Faults returns everything that would have confused a real radio.
func (r *Radios) Faults() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return append([]string(nil), r.faults...)
}

// Calls returns the calls heard so far. The last one may be unfinished.
func (r *Radios) Calls() []Heard {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := make([]Heard, len(r.calls))
	for i, c := range r.calls {
		out[i] = *c
		out[i].Frames = append([]dmr.Frame(nil), c.Frames...)
	}
	return out
}

// Texts returns the text messages received.
func (r *Radios) Texts() []dmr.Text {
	r.mu.Lock()
	defer r.mu.Unlock()
	return append([]dmr.Text(nil), r.texts...)
}

func (r *Radios) fault(format string, args ...any) {
	r.faults = append(r.faults, fmt.Sprintf(format, args...))
}

// lockAndFault is fault for callers that don't hold mu.
func (r *Radios) lockAndFault(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fault(format, args...)
}

// Hear receives a burst in a slot. If numbered is true, its stream and sequence numbers are checked.
func (r *Radios) Hear(t dmr.Traffic, numbered bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := &r.slots[t.Slot-1]
	if numbered {
		if s.current != nil && t.Stream != s.stream {
			r.fault("slot %d: a new stream while a call lasts", t.Slot)
			s.current = nil
		}
		if t.Stream == s.stream && t.Seq != s.seq+1 {
			r.fault("slot %d: sequence %d after %d", t.Slot, t.Seq, s.seq)
		}
		s.stream, s.seq = t.Stream, t.Seq
	}
	if t.Data {
		r.hearData(s, &t)
		return
	}
	r.hearVoice(s, &t)
}

func (r *Radios) hearData(s *slot, t *dmr.Traffic) {
	sync, synced := t.Burst.Sync()
	typ, ok := t.Burst.SlotType()
	hasDataSync := synced && !sync.Voice()
	typeAgrees := ok && typ.Type == t.Type
	if !hasDataSync || !typeAgrees {
		r.fault("slot %d: a burst of type %d says %d (sync %v, readable %v)", t.Slot, t.Type, typ.Type, synced, ok)
		return
	}
	switch t.Type {
	case dmr.VoiceHeader:
		lc, ok := t.Burst.VoiceLC(t.Type)
		call, isCall := lc.Call()
		switch {
		case !ok || !isCall:
			r.fault("slot %d: a header without link control", t.Slot)
		case s.current == nil:
			r.begin(s, t, call, headerHeard)
		case s.lc != call.LC():
			r.fault("slot %d: another header in a call", t.Slot)
		}
	case dmr.Terminator:
		r.end(s, t)
	default:
		if s.current != nil {
			r.fault("slot %d: data (type %d) in a call", t.Slot, t.Type)
		}
		if p, ok := s.dataBlocks.Add(t.Type, &t.Burst); ok {
			if text, ok := dmr.ReadText(p); ok {
				r.texts = append(r.texts, text)
			}
		}
	}
}

// Values of begin's parameter late.
const headerHeard, headerMissed = false, true

func (r *Radios) begin(s *slot, t *dmr.Traffic, call dmr.Call, late bool) {
	s.current = &Heard{Slot: t.Slot, Call: call, Began: time.Now(), Late: late}
	s.lc = call.LC()
	s.voiceBursts, s.colourPlusOne = 0, 0
	s.lcFragments, s.talkerAlias = dmr.Collector{}, dmr.Namer{}
	r.calls = append(r.calls, s.current)
}

func (r *Radios) end(s *slot, t *dmr.Traffic) {
	lc, ok := t.Burst.VoiceLC(t.Type)
	switch {
	case s.current == nil:
		return // repeated, or without a call: real radios ignore it
	case !ok || lc != s.lc:
		r.fault("slot %d: a terminator of another call", t.Slot)
	case s.voiceBursts%dmr.Superframe != 0:
		r.fault("slot %d: a call ends in the middle of a superframe (%d bursts)", t.Slot, s.voiceBursts)
	}
	s.current.Ended = time.Now()
	s.current = nil
}

// maxBuffered is how much speech a radio can buffer.
const maxBuffered = 10 * 60 * time.Millisecond

func (r *Radios) hearVoice(s *slot, t *dmr.Traffic) {
	if s.current == nil {
		r.fault("slot %d: speech without a header", t.Slot)
		r.begin(s, t, t.Call, headerMissed)
	}
	if int(t.Index) != s.voiceBursts%dmr.Superframe {
		r.fault("slot %d: burst %d where %d belongs", t.Slot, t.Index, s.voiceBursts%dmr.Superframe)
		s.voiceBursts = int(t.Index)
	}
	s.voiceBursts++
	sync, synced := t.Burst.Sync()
	wantsSync := t.Index == 0
	if synced != wantsSync || (synced && !sync.Voice()) {
		r.fault("slot %d: burst %d and its sync word %x", t.Slot, t.Index, uint64(sync))
	}
	speechReceived := time.Duration(s.voiceBursts) * 60 * time.Millisecond
	if time.Since(s.current.Began)+maxBuffered < speechReceived {
		r.fault("slot %d: speech faster than it is said", t.Slot)
	}
	frames := t.Burst.Frames()
	s.current.Frames = append(s.current.Frames, frames[:]...)
	if t.Index != 0 {
		r.readEmbedded(s, t)
	}
}

func (r *Radios) readEmbedded(s *slot, t *dmr.Traffic) {
	emb, fragment, ok := t.Burst.Embedded()
	colourChanged := s.colourPlusOne != 0 && s.colourPlusOne != 1+int(emb.Colour)
	if !ok || colourChanged {
		r.fault("slot %d: embedded signalling is broken or of another colour", t.Slot)
		return
	}
	s.colourPlusOne = 1 + int(emb.Colour)
	lc, ok := s.lcFragments.Add(emb, fragment)
	if !ok {
		// Bursts 1 to 4 of a superframe carry the link control, so it must be complete after burst 4.
		if t.Index == 4 && s.voiceBursts > 4 {
			r.fault("slot %d: an embedded link control is broken", t.Slot)
		}
		return
	}
	if call, isCall := lc.Call(); isCall && call.LC() != s.lc {
		r.changeLC(s, t, call)
	}
	if name, ok := s.talkerAlias.Add(lc); ok {
		s.current.Name = name
	}
	if place, ok := lc.Place(); ok {
		s.current.Place = place
	}
}

// changeLC handles link control that changes during a call. The only allowed change is to an emergency.
func (r *Radios) changeLC(s *slot, t *dmr.Traffic, call dmr.Call) {
	escalated := s.current.Call
	escalated.Options |= dmr.Emergency
	if call != escalated {
		r.fault("slot %d: embedded link control of another call: %+v", t.Slot, call)
		return
	}
	s.current.Call, s.lc = call, call.LC()
}
