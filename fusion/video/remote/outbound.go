package remote

import (
	"encoding/binary"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// Packets are cut into pieces that fill datagrams, and datagrams are grouped into blocks. On a link with a
// long delay, a block ends with repair datagrams (Reed-Solomon), from which the receiver restores lost ones.
// On other links each datagram is a block by itself.

const (
	ringSize     = 1024                   // datagrams of a stream that are kept, to be sent or repeated
	blockTime    = 200 * time.Millisecond // longest time to fill a block
	maxOpenTime  = 20 * time.Millisecond  // how long a datagram waits for more data of its picture
	maxBacklog   = 400 * time.Millisecond // a key frame replaces a backlog that is longer than this
	minPieceRoom = 48                     // octets that must be free in a datagram to add another piece
)

// outbound is one outgoing stream. To our switch it is a viewer. peer.mu guards its fields, except views.
type outbound struct {
	peer     *peer
	sourceID fusion.ID
	stream   uint16
	// A single view, or one for each layer. views[0] is nil if the stream was refused. Guarded by
	// peer.controlMu.
	views     [video.MaxLayers]*video.View
	perLayer  bool // one view for each layer; never changes
	request   streamRequest
	limit     uint64 // the view's limit in bit/s
	ended     bool
	satisfied bool // its viewers get all that they want

	buffers  [ringSize]datagramBuffer
	finished uint32 // number after the last finished datagram
	sent     uint32 // number of the next datagram to send
	backlog  int    // octets of the finished datagrams that haven't been sent

	open         bool // buffer(finished) is being filled
	openedAt     time.Time
	layer        uint8  // the layer of its packets
	seq          uint16 // expected number of the next packet
	time         uint32 // RTP timestamp of the current picture
	datagramSize int    // limit for the picture datagrams of this block, in octets
	blockStart   uint32 // number of the block's first datagram
	blockBegun   time.Time
	fresh        bool // this block tells the receiver not to wait for earlier datagrams
	withRepair   bool // blocks get repair datagrams
	codec        video.Codec
	inKeyFrame   bool   // the current picture is a key frame
	keyEnd       uint32 // number of the first datagram after the last key frame

	standingBacklog, minBacklog time.Duration // smallest backlog in the previous standingSpan, and in this one
	spanBegun                   time.Time
	rate                        rateMeter // measures what is sent
}

// datagramBuffer is the buffer of one datagram.
type datagramBuffer struct{ data []byte }

func (o *outbound) buffer(n uint32) *datagramBuffer { return &o.buffers[n%ringSize] }

// Outlet implements video.Sink.
func (o *outbound) Outlet() video.Outlet { return o }

// Begin implements video.Sink.
func (o *outbound) Begin(video.Info) (handle int, ok bool) { return 0, true }

// Show implements video.Sink.
func (o *outbound) Show(_ int, now video.Shown) {
	o.peer.withLock(func(*peer) { o.satisfied = now.Step == video.Moving && now.Why == video.AsAsked })
	o.peer.sendReport(o, reportOf(o.stream, now))
}

// End implements video.Sink.
func (o *outbound) End(_ int, reason string) {
	o.peer.sendReport(o, &streamReport{Stream: o.stream, Step: uint8(video.Nothing), Ended: reason})
}

// Deliver implements video.Outlet.
func (o *outbound) Deliver(p *video.Packet, to []video.Target) {
	o.peer.mu.Lock()
	defer o.peer.mu.Unlock()
	if o.ended {
		return
	}
	now := o.peer.exchange.cfg.Now()
	for i := range to {
		o.add(p, to[i].Seq, to[i].Time, now)
	}
	o.peer.flush()
}

// add puts a packet into datagrams.
func (o *outbound) add(p *video.Packet, seq uint16, timestamp uint32, now time.Time) {
	layer := uint8(0)
	if o.perLayer {
		layer = p.Layer
	}
	if o.open && (seq != o.seq || timestamp != o.time || layer != o.layer) {
		o.closeDatagram(now)
	}
	if p.Codec != o.codec {
		if o.finished != o.blockStart { // end the block: it has only one codec
			o.addRepairs()
		}
		o.codec = p.Codec
	}
	if timestamp != o.time || layer != o.layer {
		o.beginPicture(p)
	}
	o.layer = layer
	continued := false
	for rest := p.Payload; len(rest) > 0; {
		if !o.open {
			o.beginDatagram(seq, timestamp, continued, now)
		}
		buf := o.buffer(o.finished)
		room := o.datagramSize - len(buf.data) - pieceHeaderSize
		// Start a new datagram rather than split off a tiny piece, unless this one is still empty.
		if room < len(rest) && room < minPieceRoom && len(buf.data) > pictureHeaderSize {
			o.closeDatagram(now)
			continue
		}
		n := min(max(room, minPieceRoom), len(rest))
		continued = n < len(rest)
		buf.data = appendPiece(buf.data, piece{data: rest[:n], marker: p.Marker, continues: continued})
		rest = rest[n:]
		if continued {
			o.closeDatagram(now)
		}
	}
	o.seq, o.time = seq+1, timestamp
	if p.Marker {
		o.closeDatagram(now)
		if o.inKeyFrame {
			o.inKeyFrame, o.keyEnd = false, o.finished
		}
	}
}

// beginPicture begins another picture. A key frame replaces the backlog, unless that contains a key frame
// too: otherwise none would ever get through.
func (o *outbound) beginPicture(p *video.Packet) {
	o.inKeyFrame = p.Codec.Begins(p.Payload)
	lastKeyFrameSent := int32(o.sent-o.keyEnd) >= 0
	if o.inKeyFrame && o.backlogTime() > maxBacklog && lastKeyFrameSent {
		o.dropBacklog()
	}
}

func (o *outbound) beginDatagram(seq uint16, timestamp uint32, continued bool, now time.Time) {
	if o.finished-o.sent >= ringSize/2 {
		o.dropBacklog() // otherwise it would overwrite waiting datagrams
	}
	if o.finished == o.blockStart { // the first datagram of a block
		o.blockBegun, o.datagramSize, o.withRepair = now, o.peer.room.Size, o.peer.longDelay
		if o.withRepair {
			o.datagramSize -= repairHeaderSize - headerSize + shardHeaderSize // repair datagrams are longer
		}
	}
	h := o.header(o.finished)
	h.kind = pictureKind(o.layer, continued)
	buf := o.buffer(o.finished)
	buf.data = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(h.append(buf.data[:0]), seq), timestamp)
	o.open, o.openedAt = true, now
}

func (o *outbound) header(n uint32) header {
	return header{kind: kindPicture, stream: o.stream, number: uint16(n), index: uint8(n - o.blockStart), codec: o.codec,
		fresh: o.fresh}
}

// closeDatagram finishes a datagram, and its block if that is full.
func (o *outbound) closeDatagram(now time.Time) {
	o.open = false
	o.enqueue()
	if !o.withRepair {
		o.blockStart, o.fresh = o.finished, false
	} else if o.finished-o.blockStart == maxBlock || now.Sub(o.blockBegun) >= blockTime {
		o.addRepairs()
	}
}

func (o *outbound) enqueue() {
	o.backlog += len(o.buffer(o.finished).data) + o.peer.room.Overhead
	o.finished++
}

// addRepairs ends a block with its repair datagrams.
func (o *outbound) addRepairs() {
	pictures := int(o.finished - o.blockStart)
	repairs := repairCount(pictures, o.request.Loss)
	if encoder, err := o.peer.exchange.encoders.get(pictures, repairs); repairs > 0 && err == nil {
		shards, longest := make([][]byte, pictures+repairs), 0
		for i := range pictures {
			shards[i] = appendShard(make([]byte, 0, o.datagramSize+shardHeaderSize), o.buffer(o.blockStart+uint32(i)).data)
			longest = max(longest, len(shards[i]))
		}
		for i := range shards {
			shards[i] = append(shards[i], make([]byte, longest-len(shards[i]))...)
		}
		if encoder.Encode(shards) == nil {
			for _, b := range shards[pictures:] {
				h := o.header(o.finished)
				h.kind = kindRepair
				buf := o.buffer(o.finished)
				buf.data = append(append(h.append(buf.data[:0]), byte(pictures), byte(repairs)), b...)
				o.enqueue()
			}
		}
	}
	o.blockStart, o.fresh = o.finished, false
}

// dropBacklog drops the unsent datagrams. freshBit in the next one tells the receiver not to wait for them.
func (o *outbound) dropBacklog() {
	o.peer.skipped += uint64(o.finished - o.sent)
	o.open = false
	o.sent, o.backlog = o.finished, 0
	o.blockStart, o.fresh = o.finished, true
}

// backlogTime returns how long the backlog will take. Streams are sent in turn, so up to the same amount of
// each other stream goes meanwhile.
func (o *outbound) backlogTime() time.Duration {
	if o.backlog == 0 {
		return 0
	}
	octets := 0
	for _, other := range o.peer.outbound {
		octets += min(other.backlog, o.backlog)
	}
	return time.Duration(float64(octets*8) / float64(max(o.peer.room.Rate, 1)) * float64(time.Second))
}

// tick finishes a datagram or block that has waited long enough, and measures the backlog.
func (o *outbound) tick(now time.Time) {
	if o.open && now.Sub(o.openedAt) >= maxOpenTime {
		o.closeDatagram(now)
	}
	blockOverdue := o.finished > o.blockStart && now.Sub(o.blockBegun) >= blockTime
	if !o.open && o.withRepair && blockOverdue {
		o.addRepairs()
	}
	o.minBacklog = min(o.minBacklog, o.backlogTime())
	if now.Sub(o.spanBegun) >= standingSpan {
		o.standingBacklog, o.minBacklog, o.spanBegun = o.minBacklog, unmeasuredBacklog, now
	}
}

// standingSpan is long enough for a key frame to get through. A backlog that never vanishes within it is
// permanent.
const standingSpan = 1500 * time.Millisecond

// unmeasuredBacklog is minBacklog's value at the start of a span, so that the first measurement replaces it.
const unmeasuredBacklog = time.Hour

// rateMeter measures the rate of a stream.
type rateMeter struct {
	since  time.Time
	octets int
	bps    int64
}

func (r *rateMeter) add(octets int) { r.octets += octets }

// update averages the latest measurement into the rate, at most once a second, and returns the rate in bit/s.
func (r *rateMeter) update(now time.Time) int64 {
	if d := now.Sub(r.since); d >= time.Second || d < 0 {
		if d < 10*time.Second && d > 0 { // otherwise it is the first call, a long pause or a clock jump
			r.bps = (r.bps + int64(float64(r.octets*8)/d.Seconds())) / 2
		}
		r.since, r.octets = now, 0
	}
	return r.bps
}
