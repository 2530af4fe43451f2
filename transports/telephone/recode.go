package telephone

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// recoder converts speech into the codec that a telephone changed to during the call, since conversations
// know a line by one codec for the whole call. The media's lock guards it.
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
	begins := !m.src.running || p.Marker
	if !begins && voice.Late(p.Seq, m.src.seq) {
		return
	}
	begins = begins || p.Seq-m.src.seq > maxSeqJump
	m.src = stream{running: true, seq: p.Seq, time: p.Time}
	if !r.decode(p, begins) {
		m.counters.SendFailed.Add(1)
		return
	}
	frame := uint32(m.agreed.codec.Clock() / framesPerSecond)
	i := 0
	for ; len(r.pcm)-i >= codec.FrameSamples; i += codec.FrameSamples {
		out, err := r.enc.Encode(r.buf.plain[rtpHeader:rtpHeader], r.pcm[i:i+codec.FrameSamples])
		if err != nil {
			m.counters.SendFailed.Add(1)
			break
		}
		advance := frame
		if begins {
			advance = m.elapsed(now)
		}
		m.emit(&r.buf, len(out), begins, 1, advance, now)
		begins = false
	}
	r.pcm = append(r.pcm[:0], r.pcm[i:]...)
}

// decode appends a packet's speech to the rest of the last one, and conceals what was lost in between.
func (r *recoder) decode(p *voice.Packet, begins bool) bool {
	lost := int(int32(p.Time-r.end)) * codec.PCMRate / p.Codec.Clock()
	if begins {
		r.pcm = r.pcm[:0]
	} else if lost > 0 && lost <= codec.MaxPacketSamples {
		r.pcm = r.dec.Conceal(r.pcm, lost)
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
