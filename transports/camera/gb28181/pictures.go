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
	picture func(video.Codec, frame.Picture)
	// The payload is valid only during the call; nil: sound isn't needed.
	speech  func(kind byte, payload []byte)
	missing func() // called for a picture that is left out because it is incomplete

	reader *ps.Reader
	now    uint32 // RTP timestamp of the packet that is being read
	codec  video.Codec

	data       []byte // the picture so far
	open       bool
	incomplete bool
	time       uint32 // when it is shown
	begun      uint32 // RTP timestamp of its first packet
	kind       byte   // stream type in the program stream map

	marked bool // the previous packet had a marker
	marks  int  // correct markers in a row
}

// trustedMarkers is how many markers must have been correct before they are used.
const trustedMarkers = 3

func newGatherer(picture func(video.Codec, frame.Picture), speech func(byte, []byte), missing func()) *assembler {
	g := &assembler{picture: picture, speech: speech, missing: missing}
	g.reader = ps.NewReader(g.piece)
	return g
}

// push takes the payload of the next RTP packet. gap says that packets before it are missing.
func (g *assembler) push(payload []byte, time uint32, mark, gap bool) {
	if gap {
		g.reader.Lost()
		g.incomplete, g.marked = g.open, false
	}
	if g.marked {
		if bytes.HasPrefix(payload, []byte{0, 0, 1, 0xba}) {
			g.marks++
		} else {
			g.marks = -1 << 30 // its markers mean something else
		}
	}
	g.now, g.marked = time, mark
	g.reader.Write(payload)
	if mark && g.marks >= trustedMarkers && g.open && !g.reader.Middle() {
		g.finish()
	}
}

func (g *assembler) piece(p ps.Piece) {
	if !p.Video {
		if g.speech != nil && len(p.Data) > 0 {
			g.speech(p.Type, p.Data)
		}
		return
	}
	if p.Starts {
		at := g.now
		if p.HasPTS {
			at = uint32(p.PTS)
		}
		if g.open && (g.now != g.begun || p.HasPTS && at != g.time) {
			g.finish()
		}
		if !g.open {
			g.open, g.begun, g.time, g.kind, g.data = true, g.now, at, p.Type, make([]byte, 0, len(g.data)+len(g.data)/4+512)
		}
	}
	if !g.open || len(g.data)+len(p.Data) > frame.MaxPicture {
		g.incomplete = g.open
		return
	}
	g.data = append(g.data, p.Data...)
}

// finish passes on the picture so far.
func (g *assembler) finish() {
	data, spoilt := g.data, g.incomplete
	g.open, g.incomplete = false, false
	if !spoilt && !bytes.HasPrefix(data, []byte{0, 0, 1}) && !bytes.HasPrefix(data, []byte{0, 0, 0, 1}) {
		spoilt = len(data) > 0 // its beginning is missing
	}
	if spoilt {
		g.missing()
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
	g.picture(g.codec, frame.Picture{Time: g.time, Key: frame.Key(g.codec, data), Data: data})
}

// codecOf detects the codec from the parameter sets of a picture, whatever the map says. It returns 0 if
// there are none.
func codecOf(data []byte) video.Codec {
	for unit := range frame.Units(data) {
		if len(unit) < 2 {
			continue
		}
		switch kind := unit[0] >> 1 & 0x3f; {
		case unit[0]&0x81 == 0 && unit[1] == 1 && kind >= 32 && kind <= 34:
			return video.H265
		case unit[0]&0x9f == 7 && unit[0]&0x60 != 0:
			return video.H264
		}
	}
	return 0
}
