package gb28181

import (
	"bytes"

	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	cameras "github.com/guantong-net/guantong/transports/camera"
	"github.com/guantong-net/guantong/transports/camera/gb28181/ps"
)

// demuxer passes the RTP packets of a call to a feed. They hold a program stream, or plain H.264 or H.265.
type demuxer struct {
	feed    *cameras.Feed
	formats map[int]string // by payload type, as the device's SDP names them
	// The payload is valid only during the call; nil: sound isn't needed.
	onSound func(kind byte, payload []byte)

	reader      *ps.Reader
	isProgram   [128]bool // by payload type; some devices send a program stream whatever their SDP says
	payloadType uint8     // of the pictures, once one has come
	seq         uint16    // counts the packets of plain pictures
	packetTime  uint32    // RTP timestamp of the packet that is being read
	timedPacket uint32    // that of the last packet that had a time of the program stream
	time        uint32    // when the picture is shown
}

// NAL unit types.
const (
	h264SPS = 7
	h265VPS = 32 // followed by SPS and PPS
	h265PPS = 34
)

func newDemuxer(feed *cameras.Feed, formats map[int]string, onSound func(byte, []byte)) *demuxer {
	d := &demuxer{feed: feed, formats: formats, onSound: onSound}
	d.reader = ps.NewReader(d.handlePiece)
	return d
}

// push takes the next packet. gap says that packets before it are missing.
func (d *demuxer) push(p *rtp.Packet, gap bool) {
	if gap {
		d.seq++
		d.reader.Lost()
		d.feed.Lost()
	}
	if d.feed.Pictures() > 0 && p.PayloadType != d.payloadType {
		return // a stray packet
	}
	d.payloadType = p.PayloadType
	codec := map[string]video.Codec{"H264/90000": video.H264, "H265/90000": video.H265}[d.formats[int(p.PayloadType)]]
	// A program stream begins with the start code 00 00 01; plain H.264 or H.265 never does.
	if codec == 0 || d.isProgram[p.PayloadType] || bytes.HasPrefix(p.Payload, []byte{0, 0, 1}) {
		d.isProgram[p.PayloadType], d.packetTime = true, p.Timestamp
		d.reader.Write(p.Payload)
		if p.Marker && !d.reader.Middle() {
			d.feed.End()
		}
		return
	}
	d.seq++
	p.SequenceNumber = d.seq
	d.feed.Use(codec)
	d.feed.Packet(p)
}

func (d *demuxer) handlePiece(p ps.Piece) {
	if !p.Video {
		d.feed.Sound()
		if d.onSound != nil && len(p.Data) > 0 {
			d.onSound(p.Type, p.Data)
		}
		return
	}
	if p.Starts && p.HasPTS {
		d.time, d.timedPacket = uint32(p.PTS), d.packetTime
	} else if p.Starts {
		d.time, d.timedPacket = d.time+d.packetTime-d.timedPacket, d.packetTime
	}
	codec := codecOf(p.Data)
	if codec == 0 && d.feed.Codec() == 0 {
		codec = map[byte]video.Codec{ps.H264: video.H264, ps.H265: video.H265}[p.Type]
	}
	if codec != 0 {
		d.feed.Use(codec)
	}
	d.feed.Write(d.time, p.Data)
}

// codecOf detects the codec from the parameter sets in a piece, whatever the program stream map says. It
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
