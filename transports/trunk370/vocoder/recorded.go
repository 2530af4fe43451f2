package vocoder

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/dsp"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

const (
	maxChipWait = 30 * time.Second       // how long a recording waits for a free chip
	retryEvery  = 100 * time.Millisecond // pause between two attempts to get one
)

// Recordings decodes recorded speech. Its decoder waits for each answer of the chip, and gives the chip up
// when somebody talks.
type Recordings struct {
	codec.Builtin
	ports []*Port
}

// Recordings returns the bank's decoders for recordings.
func (b *Bank) Recordings() Recordings { return Recordings{ports: b.ports} }

// NewDecoder implements codec.Coders. For AMBE+2 it fails with codec.ErrNoVocoder if no chip is connected.
func (r Recordings) NewDecoder(id codec.ID) (codec.Decoder, error) {
	if id != codec.AMBE2 || !anyUp(r.ports) {
		return r.Builtin.NewDecoder(id)
	}
	up, err := dsp.NewResampler(8000, codec.PCMRate)
	return &recordingDecoder{ports: r.ports, up: up}, err
}

// recordingDecoder decodes a recording.
type recordingDecoder struct {
	ports []*Port
	half  *half // the decoding half of the chip that was last lent to us
	up    *dsp.Resampler
}

// Decode implements codec.Decoder.
func (d *recordingDecoder) Decode(dst []int16, payload []byte) ([]int16, error) {
	const octets = len(dmr.Frame{})
	if len(payload) == 0 || len(payload)%octets != 0 {
		return dst, codec.ErrMalformed
	}
	for ; len(payload) > 0; payload = payload[octets:] {
		pcm, err := d.exchange(dmr.Frame(payload[:octets]))
		if err != nil {
			return dst, err
		}
		dst = d.up.Append(dst, pcm[:])
	}
	return dst, nil
}

// exchange decodes a frame. If a talker takes the chip away, it tries again, perhaps with another chip.
func (d *recordingDecoder) exchange(f dmr.Frame) (pcm [frameSamples]int16, err error) {
	var b block
	b.n = len(framePacket(b.octets[:0], f))
	for end := time.Now().Add(maxChipWait); time.Now().Before(end); {
		if !d.acquire() {
			time.Sleep(retryEvery)
			continue
		}
		d.half.put(&b)
		select {
		case got := <-d.half.outYielding: // the answers for a user that gives way to talkers
			return readSpeech(got.bytes())
		case <-time.After(speechTimeout):
		}
	}
	return pcm, ErrBusy
}

func (d *recordingDecoder) acquire() bool {
	now := time.Now()
	if d.half != nil && d.half.has(d) {
		return d.half.takeIfFree(d, now)
	}
	for _, p := range d.ports {
		if p.up() && p.decode.takeIfFree(d, now) {
			d.half = p.decode
			return true
		}
	}
	return false
}

// Conceal implements codec.Decoder. It replaces missing parts of a recording by silence.
func (d *recordingDecoder) Conceal(dst []int16, n int) []int16 {
	return append(dst, make([]int16, max(0, min(n, 10*codec.PCMRate)))...)
}

// Close frees the chip for others.
func (d *recordingDecoder) Close() error {
	if d.half != nil {
		d.half.free(d)
	}
	return nil
}
