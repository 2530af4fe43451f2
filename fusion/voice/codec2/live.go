package codec2

import (
	"encoding/binary"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/dsp"
)

const (
	maxBacklog = 4                      // frames that may wait to be sent; more would delay all that follow
	staleAfter = 100 * time.Millisecond // after a pause like this, waiting frames are outdated
)

// encoder encodes live speech. Each call returns an earlier frame, so that nobody waits for the helper
// program c2enc, which the supervisor keeps running.
type encoder struct {
	*supervisor
	out      chan [frameOctets]byte
	down     *dsp.Resampler
	pcm      []int16
	lastCall time.Time
	now      func() time.Time
}

func (p *Programs) newEncoder() (*encoder, error) {
	down, err := dsp.NewResampler(codec.PCMRate, rate)
	if err != nil {
		return nil, err
	}
	e := &encoder{out: make(chan [frameOctets]byte, queueSize), down: down, pcm: make([]int16, 0, 2*frameSamples), now: time.Now}
	e.supervisor = &supervisor{start: func() (*helper, error) {
		return start(p.encoderSlots, p.encoder, frameOctets, func(b []byte) {
			select {
			case e.out <- [frameOctets]byte(b):
			default: // the encoder isn't used any more
			}
		})
	}}
	return e, nil
}

// Encode implements codec.Encoder. It returns one frame, or none while the program is behind.
func (e *encoder) Encode(dst []byte, pcm []int16) ([]byte, error) {
	if len(pcm) != codec.FrameSamples {
		return dst, codec.ErrFrameLength
	}
	now := e.now()
	keep := maxBacklog
	if now.Sub(e.lastCall) > staleAfter {
		keep = 0
	}
	e.lastCall = now
	for len(e.out) > keep {
		<-e.out
	}
	e.pcm = e.down.Append(e.pcm, pcm)
	for len(e.pcm) >= frameSamples {
		err := e.put(octetsOf(e.pcm[:frameSamples]))
		e.pcm = e.pcm[:copy(e.pcm, e.pcm[frameSamples:])] // also after an error, or old speech would pile up
		if err != nil {
			return dst, err
		}
	}
	select {
	case f := <-e.out:
		return append(dst, f[:]...), nil
	default:
		return dst, nil
	}
}

func octetsOf(pcm []int16) []byte {
	b := make([]byte, 0, 2*len(pcm))
	for _, s := range pcm {
		b = binary.NativeEndian.AppendUint16(b, uint16(s))
	}
	return b
}

func samplesOf(dst []int16, b []byte) []int16 {
	for i := 0; i+1 < len(b); i += 2 {
		dst = append(dst, int16(binary.NativeEndian.Uint16(b[i:])))
	}
	return dst
}

// Decoder decodes live speech to PCM.
type Decoder struct{ *supervisor }

// Decoder starts a decoder. Its goroutine calls onPCM with 20 ms at codec.PCMRate for each frame, valid until
// onPCM returns.
func (p *Programs) Decoder(onPCM func(pcm []int16)) (*Decoder, error) {
	up, err := dsp.NewResampler(rate, codec.PCMRate)
	if err != nil {
		return nil, err
	}
	var fifo, narrowband []int16
	return &Decoder{&supervisor{start: func() (*helper, error) {
		return start(p.decoderSlots, p.decoder, 2*frameSamples, func(b []byte) {
			narrowband = samplesOf(narrowband[:0], b)
			fifo = up.Append(fifo, narrowband)
			for len(fifo) >= codec.FrameSamples {
				onPCM(fifo[:codec.FrameSamples])
				fifo = fifo[:copy(fifo, fifo[codec.FrameSamples:])]
			}
		})
	}}}, nil
}

// Put decodes a frame. It doesn't wait.
func (d *Decoder) Put(frame []byte) error {
	if len(frame) != frameOctets {
		return codec.ErrMalformed
	}
	return d.put(append([]byte(nil), frame...))
}
