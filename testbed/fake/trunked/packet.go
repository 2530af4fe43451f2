package trunked

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// burstPacket encodes a burst as repeaters and masters send it, in 55 octets.
func burstPacket(id uint32, t dmr.Traffic) []byte {
	b := make([]byte, 55)
	copy(b, "DMRD")
	b[4] = t.Seq
	binary.BigEndian.PutUint32(b[4:], uint32(t.Seq)<<24|t.Call.Source)
	binary.BigEndian.PutUint32(b[7:], uint32(b[7])<<24|t.Call.Destination)
	binary.BigEndian.PutUint32(b[11:], id)
	b[15] = (t.Slot - 1) << 7
	if t.Call.Unit {
		b[15] |= 0x40
	}
	switch {
	case t.Data:
		b[15] |= 0x20 | byte(t.Type)
	case t.Index == 0:
		b[15] |= 0x10
	default:
		b[15] |= t.Index
	}
	binary.BigEndian.PutUint32(b[16:], t.Stream)
	copy(b[20:], t.Burst[:])
	return b
}

// readBurst decodes a packet. Like repeater software, it accepts only these lengths.
func readBurst(b []byte) (id uint32, t dmr.Traffic, err error) {
	if len(b) != 55 && len(b) != 71 {
		return 0, t, fmt.Errorf("a burst of %d octets", len(b))
	}
	t = dmr.Traffic{
		Seq: b[4], Slot: 1 + b[15]>>7, Stream: binary.BigEndian.Uint32(b[16:]), Burst: dmr.Burst(b[20:53]),
		Call: dmr.Call{Source: binary.BigEndian.Uint32(b[4:]) & 0xFFFFFF, Destination: binary.BigEndian.Uint32(b[7:]) & 0xFFFFFF, Unit: b[15]&0x40 != 0},
	}
	switch b[15] & 0x30 {
	case 0x20:
		t.Data, t.Type = true, dmr.DataType(b[15]&0xF)
	case 0x10:
		if b[15]&0xF != 0 {
			return 0, t, fmt.Errorf("a voice sync with number %d", b[15]&0xF)
		}
	case 0x00:
		if t.Index = b[15] & 0xF; t.Index == 0 || t.Index > 5 {
			return 0, t, fmt.Errorf("voice without sync has number %d", t.Index)
		}
	default:
		return 0, t, fmt.Errorf("frame type 3")
	}
	return binary.BigEndian.Uint32(b[11:]), t, nil
}

// Speech is what a radio sends.
type Speech struct {
	Slot   byte
	Call   dmr.Call
	Name   string // the talker alias
	Place  dmr.Place
	Frames []dmr.Frame

	// NoHeader and NoEnd drop the header and the terminator on the air.
	NoHeader, NoEnd bool
	Lose            func(burst int) bool // reports whether a burst with speech is lost, counted from 0
	Pace            time.Duration        // between bursts; 0: 60 ms, as in reality
}

// Bursts returns the bursts of the speech. The last superframe is padded with silence. The header comes
// twice, as from real repeaters.
func (s Speech) Bursts(stream uint32) (out []dmr.Traffic) {
	w, about := dmr.NewWriter(dmr.Base, 1, s.Call, ""), dmr.Alias(s.Name)
	if s.Place != (dmr.Place{}) {
		about = append(about, s.Place.LC())
	}
	w.Tell(about...)
	add := func(t dmr.Traffic) {
		t.Slot, t.Call, t.Stream, t.Seq = s.Slot, s.Call, stream, byte(len(out))
		out = append(out, t)
	}
	for range 2 {
		add(dmr.Traffic{Data: true, Type: dmr.VoiceHeader, Burst: w.Header()})
	}
	for i := 0; i < len(s.Frames) || !w.Whole(); i += 3 {
		frames := [3]dmr.Frame{dmr.Silence(), dmr.Silence(), dmr.Silence()}
		if i < len(s.Frames) {
			copy(frames[:], s.Frames[i:])
		}
		b, index := w.Voice(frames)
		add(dmr.Traffic{Index: byte(index), Burst: b})
	}
	add(dmr.Traffic{Data: true, Type: dmr.Terminator, Burst: w.End()})
	return out
}

// lost reports whether a burst is lost.
func (s Speech) lost(t *dmr.Traffic, n int) bool {
	if t.Data {
		return t.Type == dmr.VoiceHeader && s.NoHeader || t.Type == dmr.Terminator && s.NoEnd
	}
	return s.Lose != nil && s.Lose(n)
}
