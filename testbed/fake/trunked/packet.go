package trunked

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// Offsets in a DMRD packet, which carries one DMR burst between repeater and master. Source and destination
// have 24 bits, so each is read and written as 32 bits together with the octet before it.
const (
	seqAt         = 4
	sourceAt      = 5
	destinationAt = 8
	repeaterAt    = 11
	flagsAt       = 15
	streamAt      = 16
	burstAt       = 20
	burstEnd      = 53
)

// The flags. The top bit is the slot; the low four bits are the data type, or the index of a voice burst.
const (
	flagUnitCall   = 0x40
	frameTypeMask  = 0x30
	frameData      = 0x20
	frameVoiceSync = 0x10
	frameVoice     = 0x00
)

// burstPacket encodes a burst as repeaters and masters send it, in 55 octets.
func burstPacket(id uint32, t dmr.Traffic) []byte {
	b := make([]byte, 55)
	copy(b, "DMRD")
	b[seqAt] = t.Seq
	binary.BigEndian.PutUint32(b[sourceAt-1:], uint32(t.Seq)<<24|t.Call.Source)
	binary.BigEndian.PutUint32(b[destinationAt-1:], uint32(b[destinationAt-1])<<24|t.Call.Destination)
	binary.BigEndian.PutUint32(b[repeaterAt:], id)
	b[flagsAt] = (t.Slot - 1) << 7
	if t.Call.Unit {
		b[flagsAt] |= flagUnitCall
	}
	switch {
	case t.Data:
		b[flagsAt] |= frameData | byte(t.Type)
	case t.Index == 0:
		b[flagsAt] |= frameVoiceSync
	default:
		b[flagsAt] |= t.Index
	}
	binary.BigEndian.PutUint32(b[streamAt:], t.Stream)
	copy(b[burstAt:], t.Burst[:])
	return b
}

// readBurst decodes a packet. Like repeater software, it accepts only 55 or 71 octets.
func readBurst(b []byte) (id uint32, t dmr.Traffic, err error) {
	if len(b) != 55 && len(b) != 71 {
		return 0, t, fmt.Errorf("a burst of %d octets", len(b))
	}
	t = dmr.Traffic{
		Seq: b[seqAt], Slot: 1 + b[flagsAt]>>7, Stream: binary.BigEndian.Uint32(b[streamAt:]),
		Burst: dmr.Burst(b[burstAt:burstEnd]),
		Call: dmr.Call{
			Source:      binary.BigEndian.Uint32(b[sourceAt-1:]) & 0xFFFFFF,
			Destination: binary.BigEndian.Uint32(b[destinationAt-1:]) & 0xFFFFFF,
			Unit:        b[flagsAt]&flagUnitCall != 0,
		},
	}
	switch b[flagsAt] & frameTypeMask {
	case frameData:
		t.Data, t.Type = true, dmr.DataType(b[flagsAt]&0xF)
	case frameVoiceSync:
		if b[flagsAt]&0xF != 0 {
			return 0, t, fmt.Errorf("a voice sync with number %d", b[flagsAt]&0xF)
		}
	case frameVoice:
		if t.Index = b[flagsAt] & 0xF; t.Index == 0 || t.Index > 5 {
			return 0, t, fmt.Errorf("voice without sync has number %d", t.Index)
		}
	default:
		return 0, t, fmt.Errorf("frame type 3")
	}
	return binary.BigEndian.Uint32(b[repeaterAt:]), t, nil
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
	const colourCode, noAlias = 1, ""
	w := dmr.NewWriter(dmr.Base, colourCode, s.Call, noAlias)
	embedded := dmr.Alias(s.Name)
	if s.Place != (dmr.Place{}) {
		embedded = append(embedded, s.Place.LC())
	}
	w.Tell(embedded...) // the voice bursts carry these beside the speech
	add := func(t dmr.Traffic) {
		t.Slot, t.Call, t.Stream, t.Seq = s.Slot, s.Call, stream, byte(len(out))
		out = append(out, t)
	}
	for range 2 {
		add(dmr.Traffic{Data: true, Type: dmr.VoiceHeader, Burst: w.Header()})
	}
	for i := 0; i < len(s.Frames) || !w.Whole(); i += 3 { // Whole: the last superframe is complete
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
func (s Speech) lost(t *dmr.Traffic, voiceIndex int) bool {
	if t.Data {
		return (t.Type == dmr.VoiceHeader && s.NoHeader) || (t.Type == dmr.Terminator && s.NoEnd)
	}
	return s.Lose != nil && s.Lose(voiceIndex)
}
