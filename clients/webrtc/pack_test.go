package webrtc

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// encodeTone encodes some frames of a tone as the voice switch does for a thin link.
func encodeTone(t *testing.T, ptime, frames int) []*voice.Packet {
	t.Helper()
	e, err := codec.NewEncoder(formatOf(ptime))
	if err != nil {
		t.Fatal(err)
	}
	var out []*voice.Packet
	pcm := make([]int16, codec.FrameSamples)
	for f := range frames {
		for i := range pcm {
			pcm[i] = int16(8000 * math.Sin(float64(f*len(pcm)+i)/9))
		}
		payload, err := e.Encode(nil, pcm)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, &voice.Packet{Codec: codec.Opus, Marker: f == 0, Seq: uint16(f), Time: uint32(f) * opusFrame, Payload: payload})
	}
	return out
}

func decoded(t *testing.T, payloads [][]byte) (pcm []int16) {
	t.Helper()
	d, err := codec.NewDecoder(codec.Opus)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range payloads {
		if pcm, err = d.Decode(pcm, p); err != nil {
			t.Fatal(err)
		}
	}
	return pcm
}

func TestATalkersLongPacketIsSentAtOnce(t *testing.T) {
	const silk60ms = 11 << 3
	k, dst := &packer{maxFrames: longPtime / defaultPtime}, make([]byte, payloadMax)
	long := &voice.Packet{Codec: codec.Opus, Payload: []byte{silk60ms, 1, 2, 3}}
	if _, n := k.add(long, dst); !slices.Equal(dst[:n], long.Payload) {
		t.Errorf("sent %x", dst[:n])
	}
}

func TestLongPacketsSoundLikeTheFramesInThem(t *testing.T) {
	for _, ptime := range []int{longPtime, longestPtime} {
		frames := encodeTone(t, ptime, 20)
		k, dst := &packer{maxFrames: ptime / defaultPtime}, make([]byte, payloadMax)
		var single, joined [][]byte
		var seqs []uint16
		keep := func(p voice.Packet, n int) {
			if n > 0 {
				joined, seqs = append(joined, slices.Clone(dst[:n])), append(seqs, p.Seq)
			}
		}
		for _, p := range frames {
			single = append(single, p.Payload)
			keep(k.add(p, dst))
		}
		keep(k.flush(dst)) // the burst's end
		if d, err := codec.OpusDuration(joined[0]); err != nil || d != time.Duration(ptime)*time.Millisecond {
			t.Errorf("packets of %v, %v", d, err)
		}
		if !slices.Equal(decoded(t, joined), decoded(t, single)) {
			t.Errorf("packets of %d ms sound different", ptime)
		}
		for i, seq := range seqs {
			if int(seq) != i {
				t.Errorf("numbered %v", seqs)
				break
			}
		}
		// IPv4, UDP, RTP and AES-GCM add 56 octets.
		rate := 8 * 1000 / ptime * (len(joined[1]) + 56)
		t.Logf("%d ms: %d bit/s with all headers", ptime, rate)
		if maxRate := map[int]int{longPtime: 20_000, longestPtime: 10_000}[ptime]; rate > maxRate {
			t.Errorf("packets of %d ms take %d bit/s", ptime, rate)
		}
	}
}

func TestAPauseEndsALongPacket(t *testing.T) {
	frames := encodeTone(t, longPtime, 4)
	frames[2].Time += 10 * opusFrame
	frames[3].Time += 10 * opusFrame
	k, dst := &packer{maxFrames: 3}, make([]byte, payloadMax)
	var lengths []time.Duration
	// Two frames, a pause, two frames, a packet that already has three frames, and a frame to push that out.
	for _, p := range append(frames, &voice.Packet{Time: 99, Payload: []byte{0xff, 3, 1, 2, 3}}, frames[0]) {
		if _, n := k.add(p, dst); n > 0 {
			d, err := codec.OpusDuration(dst[:n])
			if err != nil {
				t.Fatal(err)
			}
			lengths = append(lengths, d/time.Millisecond)
		}
	}
	if want := []time.Duration{40, 40, 60}; !slices.Equal(lengths, want) {
		t.Errorf("packets of %v ms, want %v", lengths, want)
	}
}

func TestAClientGetsThePacketsThatItAsksFor(t *testing.T) {
	for asked, want := range map[string]int{
		"": 20, "a=ptime:20\r\n": 20, "a=ptime:60\r\n": 60, "a=ptime:120\r\n": 120, "a=ptime:x\r\n": 20,
		"a=ptime:20\r\na=ptime:120\r\n": 120,
	} {
		o, err := parseOffer(strings.TrimRight(goldenOffer, "\r\n")+"\r\n"+asked, 8)
		if err != nil {
			t.Fatal(err)
		}
		if o.ptime != want {
			t.Errorf("%q gives packets of %d ms", asked, o.ptime)
		}
	}
}
