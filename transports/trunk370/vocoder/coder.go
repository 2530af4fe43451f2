package vocoder

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/dsp"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// A vocoder chip has an encoding and a decoding half, each for one stream at a time. The voice switch can't
// wait for a chip, so each call sends a frame and fetches the answers to earlier ones.

// decodingLead is the delay, in frames, before samples are fetched. It has room for the three frames that
// DMR sends at once. A jitter buffer conceals as many frames when speech ends, which brings the last
// syllable out of the chip.
const decodingLead = 3

// maxFrames is the largest number of frames in a packet: 120 ms.
const maxFrames = 6

// pipe is a stream's connection to one half of a chip. It takes a half when there is speech, and keeps it
// while speech continues.
type pipe struct {
	ports       []*Port
	pickHalf    func(*Port) *half // chooses a chip's encoding or decoding half
	half        *half             // nil: none yet
	initialLead int               // frames until the first answer is due
	lead        int               // how many of these are still to come
	late        int               // answers that weren't ready in time, and so come later than planned
}

// acquire gets a half if the pipe has none. It returns false if all are in use.
func (p *pipe) acquire() bool {
	now := time.Now()
	if p.half != nil {
		if ok, isNew := p.half.take(p, now); ok {
			if isNew {
				p.lead, p.late = p.initialLead, 0
			}
			return true
		}
	}
	for _, port := range p.ports {
		if !port.up() {
			continue
		}
		if ok, _ := p.pickHalf(port).take(p, now); ok {
			p.half, p.lead, p.late = p.pickHalf(port), p.initialLead, 0
			return true
		}
	}
	return false
}

func (p *pipe) holdsHalf() bool { return p.half != nil && p.half.has(p) }

// anyUp reports whether at least one chip is connected.
func anyUp(ports []*Port) bool { return slices.ContainsFunc(ports, (*Port).up) }

// fetch returns the answer that is due. ok is false if there is none.
func (p *pipe) fetch(b *block) (ok bool) {
	if p.lead > 0 {
		p.lead--
		return false
	}
	for {
		select {
		case *b = <-p.half.out:
			// The chip has caught up, so skip an answer that silence has replaced.
			if p.late > 0 && len(p.half.out) > 0 {
				p.late--
				continue
			}
			return true
		default:
			p.late++
			return false
		}
	}
}

// Close frees the half for other streams.
func (p *pipe) Close() error {
	if p.half != nil {
		p.half.free(p)
	}
	return nil
}

// encoder turns PCM into vocoder frames.
type encoder struct {
	*pipe
	down *dsp.Resampler
	pcm  []int16
}

func newEncoder(ports []*Port) (codec.Encoder, error) {
	down, err := dsp.NewResampler(codec.PCMRate, 8000)
	if err != nil {
		return nil, err
	}
	p := &pipe{ports: ports, pickHalf: func(port *Port) *half { return port.encode }}
	return &encoder{pipe: p, down: down, pcm: make([]int16, 0, 4*frameSamples)}, nil
}

// Encode implements codec.Encoder. It appends the frames that are ready, if any. The rest comes with later
// calls, which is fine because the sender has a buffer.
func (e *encoder) Encode(dst []byte, pcm []int16) ([]byte, error) {
	if len(pcm) != codec.FrameSamples {
		return dst, codec.ErrFrameLength
	}
	if !anyUp(e.ports) {
		return dst, ErrAway
	}
	if !e.acquire() {
		return dst, ErrBusy
	}
	e.pcm = e.down.Append(e.pcm, pcm)
	var b block
	if len(e.pcm) >= frameSamples {
		b.n = len(speechPacket(b.octets[:0], e.pcm[:frameSamples]))
		e.half.put(&b)
		e.pcm = e.pcm[:copy(e.pcm, e.pcm[frameSamples:])]
	}
	for range maxFrames {
		select {
		case b = <-e.half.out:
			if f, err := readFrame(b.bytes()); err == nil {
				dst = append(dst, f[:]...)
			}
		default:
			return dst, nil
		}
	}
	return dst, nil
}

// decoder turns vocoder frames into PCM.
type decoder struct {
	*pipe
	up   *dsp.Resampler
	fifo []int16
}

func newDecoder(ports []*Port) (codec.Decoder, error) {
	up, err := dsp.NewResampler(8000, codec.PCMRate)
	if err != nil {
		return nil, err
	}
	p := &pipe{ports: ports, pickHalf: func(port *Port) *half { return port.decode }, initialLead: decodingLead}
	return &decoder{pipe: p, up: up, fifo: make([]int16, 0, 2*codec.MaxPacketSamples)}, nil
}

// Decode implements codec.Decoder.
func (d *decoder) Decode(dst []int16, payload []byte) ([]int16, error) {
	const octets = len(dmr.Frame{})
	if len(payload) == 0 || len(payload)%octets != 0 || len(payload)/octets*codec.FrameSamples > codec.MaxPacketSamples {
		return dst, codec.ErrMalformed
	}
	if !anyUp(d.ports) {
		return dst, ErrAway
	}
	if !d.acquire() {
		return dst, ErrBusy
	}
	for ; len(payload) > 0; payload = payload[octets:] {
		d.exchange(dmr.Frame(payload[:octets]))
		dst = d.takeSamples(dst, codec.FrameSamples)
	}
	return dst, nil
}

// Conceal implements codec.Decoder. It replaces a lost frame by silence. At the end of speech it returns what
// is still in the chip.
func (d *decoder) Conceal(dst []int16, n int) []int16 {
	n = max(0, min(n, codec.PCMRate)) // at most one second
	for n > 0 && d.holdsHalf() && anyUp(d.ports) {
		if len(d.fifo) == 0 {
			d.exchange(dmr.Silence())
		}
		part := min(n, max(len(d.fifo), 1))
		dst, n = d.takeSamples(dst, part), n-part
	}
	return d.takeSamples(dst, n)
}

// exchange sends a frame to the chip, and takes the samples that are due.
func (d *decoder) exchange(f dmr.Frame) {
	var b block
	b.n = len(framePacket(b.octets[:0], f))
	d.half.put(&b)
	var pcm [frameSamples]int16
	if d.fetch(&b) {
		if got, err := readSpeech(b.bytes()); err == nil {
			pcm = got
		}
	}
	d.fifo = d.up.Append(d.fifo, pcm[:])
}

// takeSamples moves n samples to dst, and fills up with silence.
func (d *decoder) takeSamples(dst []int16, n int) []int16 {
	have := min(n, len(d.fifo))
	dst = append(dst, d.fifo[:have]...)
	d.fifo = d.fifo[:copy(d.fifo, d.fifo[have:])]
	for range n - have {
		dst = append(dst, 0)
	}
	return dst
}
