package dmr

import "github.com/guantong-net/guantong/transports/trunk370/dmr/fec"

// A link control (LC) says who calls whom, or carries a part of the talker's name or position. Each
// superframe of speech has room for one: burst A has the sync word in its centre, bursts B to E have a
// fragment of four octets each, and burst F has none.

// Side says whether a repeater (base) or a radio (mobile) sends. Each has its own sync words.
type Side bool

// The sides.
const (
	Base   Side = false
	Mobile Side = true
)

// Voice returns the side's sync word for speech.
func (s Side) Voice() Sync {
	if s == Mobile {
		return MobileVoice
	}
	return BaseVoice
}

// Data returns the side's sync word for data.
func (s Side) Data() Sync {
	if s == Mobile {
		return MobileData
	}
	return BaseData
}

// Superframe is the number of voice bursts from one sync word to the next: A to F, 360 ms.
const Superframe = 6

// Writer makes the bursts of one call: headers, speech, a terminator.
type Writer struct {
	side    Side
	colour  byte
	call    LC
	privacy bool
	// embedded is what the superframes carry in turn: the call, and between that the parts of the talker's
	// alias and position.
	embedded    [][4][4]byte
	voiceBursts int // made so far
	cycleStart  int // superframes sent before the last Tell
	nextCall    *LC // the call's options from the next superframe on; nil: unchanged
}

// NewWriter begins a call. alias is the talker's name, or empty.
func NewWriter(side Side, colour byte, call Call, alias string) *Writer {
	w := &Writer{side: side, colour: colour, call: call.LC(), privacy: call.Options&Privacy != 0}
	w.embedded = append(w.embedded, fec.EncodeEmbedded(w.call))
	w.Tell(Alias(alias)...)
	return w
}

// Become changes the options of the call from its next superframe on, for example when it becomes an
// emergency.
func (w *Writer) Become(call Call) {
	lc := call.LC()
	w.nextCall = &lc
}

// Tell replaces what the call says about its talker: the parts of an alias, a position. Call it only between
// two superframes. It starts with the first part, or radios would mix old and new parts.
func (w *Writer) Tell(about ...LC) {
	w.embedded, w.cycleStart = w.embedded[:1], w.voiceBursts/Superframe
	for i, part := range about {
		if i > 0 {
			w.embedded = append(w.embedded, w.embedded[0]) // the call again, so that radios can join late
		}
		w.embedded = append(w.embedded, fec.EncodeEmbedded(part))
	}
}

// Header makes the burst that begins the call. It is sent more than once, in case one gets lost.
func (w *Writer) Header() Burst {
	return NewVoiceLC(w.side.Data(), SlotType{w.colour, VoiceHeader}, w.call)
}

// Voice makes the next voice burst and returns its position in the superframe, 0 to 5.
func (w *Writer) Voice(frames [3]Frame) (b Burst, index int) {
	index = w.voiceBursts % Superframe
	b.SetFrames(frames)
	w.Mark(&b, index)
	w.voiceBursts++
	return b, index
}

// Mark rewrites the centre of a voice burst: the sync word, or the colour code and embedded link control. The
// speech stays the same.
func (w *Writer) Mark(b *Burst, index int) {
	if index == 0 {
		if w.nextCall != nil {
			w.change(*w.nextCall)
		}
		b.SetSync(w.side.Voice())
		return
	}
	emb, fragment := EMB{Colour: w.colour, Privacy: w.privacy}, [4]byte{}
	if index < Superframe-1 {
		emb.Part = [...]Part{First, Continued, Continued, Last}[index-1]
		turn := (w.voiceBursts/Superframe - w.cycleStart) % len(w.embedded)
		fragment = w.embedded[turn][index-1]
	}
	b.SetEmbedded(emb, fragment)
}

// change replaces every copy of the call's link control.
func (w *Writer) change(call LC) {
	old, updated := w.embedded[0], fec.EncodeEmbedded(call)
	for i, part := range w.embedded {
		if part == old {
			w.embedded[i] = updated
		}
	}
	w.call, w.nextCall = call, nil
}

// Whole reports whether the last superframe is complete. A call must end with a complete one (clause
// 5.1.2.3), so the caller fills it with silence.
func (w *Writer) Whole() bool { return w.voiceBursts%Superframe == 0 }

// End makes the terminator.
func (w *Writer) End() Burst {
	return NewVoiceLC(w.side.Data(), SlotType{w.colour, Terminator}, w.call)
}

// Traffic is a burst on its way between a repeater or modem and us, with all that is known about it.
type Traffic struct {
	Slot   byte   // 1 or 2
	Call   Call   // Options are known only if the link control was heard
	Stream uint32 // the same for all bursts of a call or packet
	Seq    byte   // counts the bursts of a stream, so a gap shows a loss
	Data   bool
	Type   DataType // for data
	Index  byte     // for speech: the position in the superframe, 0 to 5
	Burst  Burst
}
