package telephones

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	rtpHeader   = 12   // octets
	rtpVersion  = 2    // in the top two bits of the first octet
	rtpMarker   = 0x80 // in the second octet
	rtpTypeMask = 0x7f // in the second octet
)

// media is the state of a call's media. The call's lock guards it.
type media struct {
	ours   []format // as in this telephone's last description
	theirs []format
	to     netip.AddrPort
	out    format // format for sending
	key    format // for key presses; number 0: there is none
	enc    codec.Encoder
	seq    uint16
	stamp  uint32
	ssrc   uint32
}

// negotiate chooses the formats according to the server's description.
func (s *media) negotiate(to netip.AddrPort, theirs []format, useLastCodec bool) error {
	var out []format
	s.key = format{}
	for _, f := range theirs {
		if !slices.ContainsFunc(s.ours, func(o format) bool { return o.id == f.id }) {
			continue
		}
		if f.id == codec.None { // telephone-event: key presses
			s.key = f
			continue
		}
		out = append(out, f)
	}
	if len(out) == 0 {
		return fmt.Errorf("telephones: no common codec in %v", theirs)
	}
	chosen := out[0]
	if useLastCodec {
		chosen = out[len(out)-1]
	}
	if s.ssrc == 0 { // the call's first negotiation
		s.ssrc, s.seq, s.stamp = rand.Uint32(), uint16(rand.Uint32()), rand.Uint32()
	}
	same := s.enc != nil && s.out.id == chosen.id
	s.to, s.theirs, s.out = to, theirs, chosen
	if same {
		return nil
	}
	params := codec.Params{ID: chosen.id}
	if chosen.id == codec.Opus {
		params.Bitrate = 24000
	}
	var err error
	s.enc, err = codec.NewEncoder(params)
	return err
}

// chosen returns the formats in use: one codec, and keys.
func (c *Call) chosen() []format {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := []format{c.speech.out}
	if c.speech.key.number != 0 {
		list = append(list, c.speech.key)
	}
	return list
}

// codecOf returns the codec of a payload type, from this telephone's description or else from the server's.
func (c *Call) codecOf(number uint8) codec.ID {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range slices.Concat(c.speech.ours, c.speech.theirs) {
		if f.number == number {
			return f.id
		}
	}
	return codec.None
}

// receiveRTP receives from a socket until it is closed.
func (c *Call) receiveRTP(conn *net.UDPConn) {
	decoders, b := make(map[codec.ID]codec.Decoder), make([]byte, 2048)
	for {
		n, err := conn.Read(b)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil || n <= rtpHeader || b[0]>>6 != rtpVersion {
			continue
		}
		id := c.codecOf(b[1] & rtpTypeMask)
		if id == codec.None {
			continue
		}
		if c.phone.cfg.Heard != nil {
			c.phone.cfg.Heard(time.Now(), b[:n])
		}
		if c.phone.cfg.Hear == nil {
			continue
		}
		if decoders[id] == nil {
			decoders[id], _ = codec.NewDecoder(id) // the telephone has offered it, so it is supported
		}
		if pcm, err := decoders[id].Decode(nil, b[rtpHeader:n]); err == nil {
			c.phone.cfg.Hear(pcm)
		}
	}
}

// packets encodes frames of 20 ms, and cuts the result into packets of the make's length.
func (c *Call) packets(frames [][]int16) (list [][]byte, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var all []byte
	for _, f := range frames {
		packet, err := c.speech.enc.Encode(nil, f)
		if err != nil {
			return nil, err
		}
		if c.speech.out.id == codec.Opus { // Opus can't be cut: each frame is a packet
			list = append(list, packet)
		}
		all = append(all, packet...)
	}
	if list == nil {
		list = slices.Collect(slices.Chunk(all, 8*c.phone.cfg.ptime())) // 64 kbit/s
	}
	return list, nil
}

// Say sends speech: PCM at codec.PCMRate, in frames of 20 ms.
func (c *Call) Say(ctx context.Context, frames [][]int16) error {
	packets, err := c.packets(frames)
	if err != nil {
		return err
	}
	pace := time.Duration(c.phone.cfg.ptime()) * time.Millisecond
	tick := time.NewTicker(pace)
	defer tick.Stop()
	for i, packet := range packets {
		c.mu.Lock()
		c.send(c.speech.out.number, i == 0, packet)
		c.speech.stamp += uint32(int(pace/time.Millisecond) * c.speech.out.id.Clock() / 1000)
		c.mu.Unlock()
		select {
		case <-tick.C:
		case <-c.done:
			return errors.New("the call has ended")
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// sendSilence sends a moment of silence. Real telephones send all the time, and a NAT admits packets only
// after that.
func (c *Call) sendSilence(ctx context.Context) error {
	return c.Say(ctx, [][]int16{make([]int16, codec.FrameSamples), make([]int16, codec.FrameSamples)})
}

// send sends one packet. The caller holds the lock.
func (c *Call) send(number uint8, marker bool, payload []byte) {
	b := make([]byte, rtpHeader, rtpHeader+len(payload))
	b[0], b[1] = rtpVersion<<6, number
	if marker {
		b[1] |= rtpMarker
	}
	binary.BigEndian.PutUint16(b[2:], c.speech.seq)
	binary.BigEndian.PutUint32(b[4:], c.speech.stamp)
	binary.BigEndian.PutUint32(b[8:], c.speech.ssrc)
	c.speech.seq++
	_, _ = c.rtp.WriteToUDPAddrPort(append(b, payload...), c.speech.to) // speech packets may get lost
}
