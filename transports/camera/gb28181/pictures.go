package gb28181

import (
	"bytes"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/transports/camera/gb28181/ps"
)

// assembler joins whole pictures from a program stream in RTP packets. A picture normally ends when the next
// one begins. If a device marks the last packet of each picture correctly (RFC 2250 §2.1), the picture ends
// there, which saves a frame of delay.
type assembler struct {
	onPicture func(video.Codec, frame.Picture)
	// The payload is valid only during the call; nil: sound isn't needed.
	onSound   func(kind byte, payload []byte)
	onMissing func() // called for a picture that is left out because it is incomplete

	reader     *ps.Reader
	packetTime uint32 // RTP timestamp of the packet that is being read
	codec      video.Codec

	data            []byte // the picture so far
	collecting      bool   // a picture is being collected
	incomplete      bool
	time            uint32 // when it is shown
	firstPacketTime uint32 // RTP timestamp of its first packet
	kind            byte   // stream type in the program stream map

	marked      bool // the previous packet had a marker
	goodMarkers int  // correct markers in a row
}

// trustedMarkers is how many markers must have been correct before they are used.
const trustedMarkers = 3

const (
	neverTrusted = -1 << 30 // a value of goodMarkers that stays below trustedMarkers
	packHeader   = 0xba     // follows the start code 00 00 01 at the beginning of a pack

	// NAL unit types.
	h264SPS = 7
	h265VPS = 32 // followed by SPS and PPS
	h265PPS = 34
)

func newAssembler(onPicture func(video.Codec, frame.Picture), onSound func(byte, []byte), onMissing func()) *assembler {
	g := &assembler{onPicture: onPicture, onSound: onSound, onMissing: onMissing}
	g.reader = ps.NewReader(g.handlePiece)
	return g
}

// push takes the payload of the next RTP packet. gap says that packets before it are missing.
func (g *assembler) push(payload []byte, time uint32, mark, gap bool) {
	if gap {
		g.reader.Lost()
		g.incomplete = g.collecting // the loss damages the picture that is being collected, if any
		g.marked = false
	}
	if g.marked {
		if bytes.HasPrefix(payload, []byte{0, 0, 1, packHeader}) {
			g.goodMarkers++
		} else {
			g.goodMarkers = neverTrusted // this device's markers don't mean the end of a picture
		}
	}
	g.packetTime, g.marked = time, mark
	g.reader.Write(payload)
	endMarked := mark && g.goodMarkers >= trustedMarkers
	if endMarked && g.collecting && !g.reader.Middle() { // Middle: a packet of the program stream is unfinished
		g.finish()
	}
}

func (g *assembler) handlePiece(p ps.Piece) {
	if !p.Video {
		if g.onSound != nil && len(p.Data) > 0 {
			g.onSound(p.Type, p.Data)
		}
		return
	}
	if p.Starts {
		at := g.packetTime
		if p.HasPTS {
			at = uint32(p.PTS)
		}
		newTimestamp := g.packetTime != g.firstPacketTime || (p.HasPTS && at != g.time)
		if g.collecting && newTimestamp { // a new timestamp begins a new picture
			g.finish()
		}
		if !g.collecting {
			g.collecting, g.kind = true, p.Type
			g.firstPacketTime, g.time = g.packetTime, at
			g.data = make([]byte, 0, len(g.data)+len(g.data)/4+512) // a little more than the previous picture
		}
	}
	if !g.collecting || len(g.data)+len(p.Data) > frame.MaxPicture {
		g.incomplete = g.collecting
		return
	}
	g.data = append(g.data, p.Data...)
}

// finish passes on the picture so far.
func (g *assembler) finish() {
	data, damaged := g.data, g.incomplete
	g.collecting, g.incomplete = false, false
	if !damaged && !bytes.HasPrefix(data, []byte{0, 0, 1}) && !bytes.HasPrefix(data, []byte{0, 0, 0, 1}) {
		damaged = len(data) > 0 // no start code: its beginning is missing
	}
	if damaged {
		g.onMissing()
		return
	}
	if c := codecOf(data); c != 0 {
		g.codec = c
	} else if g.codec == 0 {
		g.codec = map[byte]video.Codec{ps.H264: video.H264, ps.H265: video.H265}[g.kind]
	}
	if g.codec == 0 || len(data) == 0 {
		return // wait for the parameter sets, which tell the codec
	}
	g.onPicture(g.codec, frame.Picture{Time: g.time, Key: frame.Key(g.codec, data), Data: data})
}

// codecOf detects the codec from the parameter sets of a picture, whatever the program stream map says. It
// returns 0 if there are none.
func codecOf(data []byte) video.Codec {
	for unit := range frame.Units(data) {
		if len(unit) < 2 {
			continue
		}
		switch kind := unit[0] >> 1 & 0x3f; {
		// The forbidden bit, the layer and the temporal ID are 0.
		case unit[0]&0x81 == 0 && unit[1] == 1 && kind >= h265VPS && kind <= h265PPS:
			return video.H265
		// The forbidden bit is 0, and nal_ref_idc isn't.
		case unit[0]&0x9f == h264SPS && unit[0]&0x60 != 0:
			return video.H264
		}
	}
	return 0
}
