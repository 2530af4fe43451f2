package telephone

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// recoder converts speech into the codec that a telephone changed to during the call, since a conversation
// goes on sending in the codec that the call began with. media.mu guards it.
type recoder struct {
	from, to codec.ID
	dec      codec.Decoder
	enc      codec.Encoder
	end      uint32 // timestamp after the last packet
	pcm      []int16
	buf      scratch
}

func newRecoder(from codec.ID, to codec.Params) (*recoder, error) {
	dec, err := codec.NewDecoder(from)
	if err != nil {
		return nil, err
	}
	enc, err := codec.NewEncoder(to)
	if err != nil {
		return nil, err
	}
	return &recoder{from: from, to: to.ID, dec: dec, enc: enc, pcm: make([]int16, 0, 2*codec.MaxPacketSamples)}, nil
}

// recode sends a packet of a stream in the telephone's codec. The caller holds the lock.
func (m *media) recode(p *voice.Packet, now time.Time) {
	r := m.recoder
	if r == nil || r.from != p.Codec || r.to != m.agreed.codec {
		to := codec.Params{ID: m.agreed.codec}
		if to.ID == codec.Opus {
			to.Bitrate = m.bitrate
		}
		var err error
		if r, err = newRecoder(p.Codec, to); err != nil {
			m.counters.SendFailed.Add(1)
			return
		}
		m.recoder = r
	}
	startsStream := !m.forwarded.running || p.Marker
	if !startsStream && voice.Late(p.Seq, m.forwarded.seq) {
		return
	}
	startsStream = startsStream || p.Seq-m.forwarded.seq > maxSeqJump
	m.forwarded = stream{running: true, seq: p.Seq, time: p.Time}
	if !r.decode(p, startsStream) {
		m.counters.SendFailed.Add(1)
		return
	}
	frameTicks := uint32(m.agreed.codec.Clock() / framesPerSecond)
	i := 0
	for ; len(r.pcm)-i >= codec.FrameSamples; i += codec.FrameSamples {
		// Encode straight into the packet, behind the room for its header.
		out, err := r.enc.Encode(r.buf.plain[rtpHeader:rtpHeader], r.pcm[i:i+codec.FrameSamples])
		if err != nil {
			m.counters.SendFailed.Add(1)
			break
		}
		advance := frameTicks // of the RTP timestamp
		if startsStream {
			advance = m.elapsed(now)
		}
		const seqStep = 1
		m.emit(&r.buf, len(out), startsStream, seqStep, advance, now)
		startsStream = false
	}
	r.pcm = append(r.pcm[:0], r.pcm[i:]...)
}

// decode appends a packet's speech to the samples left over from the last one, and conceals what was lost.
func (r *recoder) decode(p *voice.Packet, startsStream bool) bool {
	lostSamples := int(int32(p.Time-r.end)) * codec.PCMRate / p.Codec.Clock()
	if startsStream {
		r.pcm = r.pcm[:0]
	} else if lostSamples > 0 && lostSamples <= codec.MaxPacketSamples {
		r.pcm = r.dec.Conceal(r.pcm, lostSamples)
	}
	n := len(r.pcm)
	pcm, err := r.dec.Decode(r.pcm, p.Payload)
	if err != nil {
		return false
	}
	r.pcm = pcm
	r.end = p.Time + uint32((len(pcm)-n)*p.Codec.Clock()/codec.PCMRate)
	return true
}
