package media

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/srtp/v3"

	"github.com/guantong-net/guantong/fusion/video"
)

// Lost packets are asked for with a NACK, and come again on a separate retransmission stream (RTX). The
// reader is the goroutine of Conn that reads the socket.

const (
	feedbackEvery = 100 * time.Millisecond
	keptPackets   = 512 // sent packets kept for each layer, to repeat them
	maxGap        = 64  // after a longer gap the client asks for a key frame instead of the packets
	nackEvery     = 50 * time.Millisecond
	maxNACKs      = 20
)

// VideoConfig configures a client for pictures. Defaults for zero members are in brackets.
type VideoConfig struct {
	Screens int         // slots for watching [0]
	Layers  int         // layers that it sends, up to video.MaxLayers [0: it sends nothing]
	Codec   video.Codec // codec that it sends [video.H264]

	// Receive is called for each packet, always by the same goroutine. The packet is valid only during the
	// call. [packets are only counted]
	Receive func(slot int, p *video.Packet)
	// KeyFrame is called by the same goroutine when the server needs a layer's key frame. [ignored]
	KeyFrame func(layer uint8)

	Consent     time.Duration              // as in Config
	Certificate *tls.Certificate           // as in Config
	Drop        func(datagram []byte) bool // as in Config
	DropInbound func(datagram []byte) bool // the same for incoming packets [nothing is lost]
}

// VideoStats are the counters of a client for pictures.
type VideoStats struct {
	Received uint64 // packets
	Lost     uint64 // gaps in the slots' sequence numbers, without packets that came later
	Again    uint64 // packets that were received or sent again
	Bad      uint64 // packets that couldn't be decrypted or belong to no slot
}

// Video is a client's connection for pictures, with slots for watching and layers that it sends. Any
// goroutine may call its methods.
type Video struct {
	cfg             VideoConfig
	conn            *Conn
	retransmissions atomic.Uint64
	slots           []slotState    // only for the reader
	arrivals        *twcc.Recorder // arrival times, for the server's congestion control
	lastFeedback    time.Time

	mu     sync.Mutex // never locked while Conn.mu is held
	layers []sentLayer
}

// slotState is the reader's state of a slot.
type slotState struct {
	ssrc    uint32
	begun   bool
	nextSeq uint16

	missing []missingPacket
}

// missingPacket is a packet that the client asks for until it arrives, up to maxNACKs times.
type missingPacket struct {
	seq      uint16
	tries    int
	lastNACK time.Time
}

// sentLayer is a layer that the client sends: one size of the same pictures (simulcast).
type sentLayer struct {
	ssrc, rtxSSRC uint32
	rtxSeq        uint16
	kept          [keptPackets]keptPacket
}

type keptPacket struct {
	video.Packet
	filled bool
}

// DialVideo connects a client for pictures and returns when it can send and receive. It fails if ctx ends
// first.
func DialVideo(ctx context.Context, cfg VideoConfig, signal Signal) (*Video, error) {
	cfg.Codec = cmp.Or(cfg.Codec, video.H264)
	outOfRange := cfg.Layers < 0 || cfg.Layers > video.MaxLayers || cfg.Screens < 0
	if outOfRange || cfg.Screens+cfg.Layers == 0 {
		return nil, errors.New("media: video: nothing to watch nor to film, or too much")
	}
	c, err := open(Config{Slots: 1, Consent: cfg.Consent, Certificate: cfg.Certificate, Drop: cfg.Drop})
	if err != nil {
		return nil, fmt.Errorf("media: open: %w", err)
	}
	v := &Video{
		cfg: cfg, conn: c, slots: make([]slotState, cfg.Screens), arrivals: twcc.NewRecorder(c.ssrc),
		layers: make([]sentLayer, cfg.Layers),
	}
	for i := range v.layers {
		var b [10]byte
		_, _ = rand.Read(b[:]) // never fails
		// One SSRC is odd and the other even, so they differ.
		v.layers[i].ssrc = binary.BigEndian.Uint32(b[:]) | 1
		v.layers[i].rtxSSRC = binary.BigEndian.Uint32(b[4:]) &^ 1
		v.layers[i].rtxSeq = binary.BigEndian.Uint16(b[8:]) & 0x7FFF // far from a rollover (RFC 3711 §3.3.1)
	}
	c.video = v
	if err := c.negotiate(ctx, v.offer(), signal); err != nil {
		return nil, err
	}
	return v, nil
}

// Close sends close_notify and frees everything.
func (v *Video) Close() error { return v.conn.Close() }

// Done is closed after the server has closed the connection or Close was called.
func (v *Video) Done() <-chan struct{} { return v.conn.Done() }

// Stats gives the counters.
func (v *Video) Stats() VideoStats {
	st := v.conn.Stats()
	return VideoStats{Received: st.Received, Lost: st.Lost, Again: v.retransmissions.Load(), Bad: st.Bad}
}

// Send sends one packet of a layer with the packet's own number and timestamp. frame.Packer makes such
// packets from pictures.
func (v *Video) Send(p *video.Packet) error {
	if int(p.Layer) >= len(v.layers) {
		return fmt.Errorf("media: video: layer %d of %d", p.Layer, len(v.layers))
	}
	l := &v.layers[p.Layer]
	v.mu.Lock()
	k := &l.kept[p.Seq%keptPackets]
	k.Packet, k.filled = *p, true
	k.Payload = append([]byte(nil), p.Payload...)
	v.mu.Unlock()
	return v.write(p, l.ssrc, p.Seq, payloadTypeOf(v.cfg.Codec), extRid, p.Payload)
}

// write sends a packet with header extensions that name its m-line and layer (RFC 8852, RFC 9143).
func (v *Video) write(p *video.Packet, ssrc uint32, seq uint16, pt, ridExtension uint8, payload []byte) error {
	h := rtp.Header{Version: 2, Marker: p.Marker, PayloadType: pt, SequenceNumber: seq, Timestamp: p.Time, SSRC: ssrc}
	err := errors.Join(h.SetExtension(extMid, []byte(v.sendMid())), h.SetExtension(ridExtension, []byte{'0' + p.Layer}))
	if err != nil {
		return fmt.Errorf("media: video: %w", err)
	}
	plain, err := (&rtp.Packet{Header: h, Payload: payload}).Marshal()
	if err != nil {
		return fmt.Errorf("media: video: %w", err)
	}
	return v.conn.send(func(out *srtp.Context) ([]byte, error) { return out.EncryptRTP(nil, plain, nil) })
}

func (v *Video) sendRTCP(packets ...rtcp.Packet) {
	b, err := rtcp.Marshal(packets)
	if err != nil || len(packets) == 0 {
		return
	}
	// An error is like a lost report.
	_ = v.conn.send(func(out *srtp.Context) ([]byte, error) { return out.EncryptRTCP(nil, b, nil) })
}

// AskKeyFrame asks for a key frame, without which a slot can't continue. Call it only in Receive.
func (v *Video) AskKeyFrame(slot int) {
	v.sendRTCP(&rtcp.PictureLossIndication{SenderSSRC: v.conn.ssrc, MediaSSRC: v.slots[slot].ssrc})
}

// handleRTP handles one packet of a slot. Only the reader calls it.
func (v *Video) handleRTP(plain, data []byte, h *rtp.Header) {
	c := v.conn
	if v.cfg.DropInbound != nil && v.cfg.DropInbound(data) {
		return
	}
	in, ssrc := c.srtpIn.Load(), binary.BigEndian.Uint32(data[ssrcOffset:])
	slot, known := c.answer.slots[ssrc]
	isRTX := false
	if !known {
		slot, isRTX = c.answer.rtxSlots[ssrc]
	}
	if in == nil || (!known && !isRTX) || slot >= len(v.slots) {
		c.counts.bad.Add(1)
		return
	}
	plain, err := in.DecryptRTP(plain, data, h)
	if err != nil {
		c.counts.bad.Add(1)
		return
	}
	v.recordArrival(h)
	payload, seq := plain[h.MarshalSize():], h.SequenceNumber
	if isRTX { // the payload begins with the original sequence number (RFC 4588 §4)
		if len(payload) <= 2 {
			return
		}
		seq, payload = binary.BigEndian.Uint16(payload), payload[2:]
		v.retransmissions.Add(1)
	} else {
		v.slots[slot].ssrc = ssrc
	}
	if v.trackSequence(slot, seq) && v.cfg.Receive != nil {
		v.cfg.Receive(slot, &video.Packet{Marker: h.Marker, Seq: seq, Time: h.Timestamp, Payload: payload, Codec: codecOf(h.PayloadType)})
	}
}

// trackSequence finds gaps and asks for missing packets. It reports whether this packet is new.
func (v *Video) trackSequence(slot int, seq uint16) bool {
	state, counts := &v.slots[slot], &v.conn.counts
	defer v.sendNACKs(state)
	gap := int16(seq - state.nextSeq)
	switch {
	case !state.begun:
		state.begun = true
	case gap < 0: // an earlier packet, which was counted as lost when its gap appeared
		i := slices.IndexFunc(state.missing, func(m missingPacket) bool { return m.seq == seq })
		if i < 0 {
			return false // a repeated packet, or one that came too late
		}
		state.missing = slices.Delete(state.missing, i, i+1)
		counts.received.Add(1)
		counts.lost.Add(minusOne)
		counts.late.Add(1)
		return true
	case gap > 0:
		counts.lost.Add(uint64(gap))
		if gap > maxGap {
			v.AskKeyFrame(slot)
			break
		}
		for m := state.nextSeq; m != seq; m++ {
			state.missing = append(state.missing, missingPacket{seq: m})
		}
	}
	state.nextSeq = seq + 1
	counts.received.Add(1)
	return true
}

// sendNACKs asks for missing packets, each several times (RFC 4585 §6.2.1).
func (v *Video) sendNACKs(state *slotState) {
	if len(state.missing) == 0 {
		return
	}
	now := time.Now()
	var due []uint16
	for i := range state.missing {
		if m := &state.missing[i]; now.Sub(m.lastNACK) >= nackEvery {
			m.lastNACK, m.tries = now, m.tries+1
			due = append(due, m.seq)
		}
	}
	state.missing = slices.DeleteFunc(state.missing, func(m missingPacket) bool { return m.tries > maxNACKs })
	if len(due) > 0 {
		v.sendRTCP(&rtcp.TransportLayerNack{
			SenderSSRC: v.conn.ssrc, MediaSSRC: state.ssrc, Nacks: rtcp.NackPairsFromSequenceNumbers(due),
		})
	}
}

// recordArrival notes when a packet arrived, and regularly reports that to the server, as browsers do.
func (v *Video) recordArrival(h *rtp.Header) {
	b := h.GetExtension(extTransportSeq)
	if len(b) != 2 {
		return
	}
	now := time.Now()
	v.arrivals.Record(h.SSRC, binary.BigEndian.Uint16(b), now.UnixMicro())
	if now.Sub(v.lastFeedback) >= feedbackEvery {
		v.lastFeedback = now
		v.sendRTCP(v.arrivals.BuildFeedbackPacket()...)
	}
}

// handleRTCP handles the server's reports on the pictures that this client sends. Only the reader calls it.
func (v *Video) handleRTCP(plain, data []byte) {
	in := v.conn.srtpIn.Load()
	if in == nil {
		return
	}
	plain, err := in.DecryptRTCP(plain, data, nil)
	if err != nil {
		v.conn.counts.bad.Add(1)
		return
	}
	packets, err := rtcp.Unmarshal(plain)
	if err != nil {
		v.conn.counts.bad.Add(1)
		return
	}
	for _, p := range packets {
		switch p := p.(type) {
		case *rtcp.PictureLossIndication:
			if i := v.layerOf(p.MediaSSRC); i >= 0 && v.cfg.KeyFrame != nil {
				v.cfg.KeyFrame(uint8(i))
			}
		case *rtcp.TransportLayerNack:
			if i := v.layerOf(p.MediaSSRC); i >= 0 {
				for _, pair := range p.Nacks {
					for _, seq := range pair.PacketList() {
						v.retransmit(&v.layers[i], seq)
					}
				}
			}
		}
	}
}

func (v *Video) layerOf(ssrc uint32) int {
	for i := range v.layers {
		if v.layers[i].ssrc == ssrc {
			return i
		}
	}
	return -1
}

// retransmit sends a packet again (RFC 4588 §4).
func (v *Video) retransmit(l *sentLayer, seq uint16) {
	v.mu.Lock()
	k := l.kept[seq%keptPackets]
	l.rtxSeq++
	rtxSeq := l.rtxSeq
	v.mu.Unlock()
	if !k.filled || k.Seq != seq {
		return
	}
	v.retransmissions.Add(1)
	payload := append([]byte{byte(seq >> 8), byte(seq)}, k.Payload...)
	rtxType := payloadTypeOf(v.cfg.Codec) + 1 // in our offer, the RTX type follows its codec's
	// The server asks again if it is lost.
	_ = v.write(&k.Packet, l.rtxSSRC, rtxSeq, rtxType, extRepairedRid, payload)
}
