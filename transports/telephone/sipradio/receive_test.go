package sipradio

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
)

// bursts is a channel that notes each burst as "TALKER:MILLISECONDS of sound".
type bursts struct {
	list   []string
	open   bool
	talker uint32
	sound  time.Duration

	hold  time.Duration
	quiet *time.Timer
}

func (b *bursts) EndQuietBursts(after time.Duration, end func()) {
	b.hold, b.quiet = after, time.AfterFunc(after, end)
	b.quiet.Stop()
}

func (b *bursts) Carrier(c radio.Call) {
	b.quiet.Reset(b.hold)
	if !b.open { // the floor takes only the first name
		b.open, b.talker, b.sound = true, c.Unit, 0
	}
}

func (b *bursts) Speech(payload []byte, _ int) {
	b.quiet.Reset(b.hold)
	b.sound += audible(samples(payload))
}

func (b *bursts) Gone() {
	b.quiet.Stop()
	b.open, b.list = false, append(b.list, fmt.Sprintf("%d:%d", b.talker, b.sound.Milliseconds()))
}

func samples(payload []byte) []int16 {
	pcm := make([]int16, len(payload)/2)
	_, _ = binary.Decode(payload, binary.NativeEndian, pcm)
	return pcm
}

// audible measures sound in steps of 10 ms.
func audible(pcm []int16) (d time.Duration) {
	for block := range slices.Chunk(pcm, codec.PCMRate/100) {
		if tone.Level(block) > -25 {
			d += 10 * time.Millisecond
		}
	}
	return d
}

// play plays a script such as "key:* say:400 pause:1000" in packets of a length, in real or virtual time.
func play(to transports.CallListener, script string, packet time.Duration) {
	send := func(p tone.Pattern) {
		pcm := make([]int16, codec.PCMRate*packet/time.Second)
		for g := tone.NewGenerator(p); g.Read(pcm) > 0; time.Sleep(packet) {
			to.Sound(pcm)
		}
	}
	for step := range strings.FieldsSeq(script) {
		what, value, _ := strings.Cut(step, ":")
		d, _ := time.ParseDuration(value + "ms")
		switch what {
		case "say":
			send(tone.Pattern{Parts: []tone.Part{{For: d, Hz: [2]float64{500}, Level: -15}}})
		case "noise":
			send(tone.Pattern{Parts: []tone.Part{{For: d, Hz: [2]float64{500}, Level: -48}}})
		case "silence":
			send(tone.Pattern{Parts: []tone.Part{{For: d}}})
		case "pause":
			time.Sleep(d)
		case "tones":
			p, _ := tone.DTMF(value, 80*time.Millisecond, 80*time.Millisecond)
			send(p)
		case "keys":
			for _, key := range []byte(value) {
				to.Key(key)
				time.Sleep(160 * time.Millisecond)
			}
		case "asserted":
			to.Talker(value)
		}
	}
}

func TestTheReceiverFindsWholeBursts(t *testing.T) {
	packets, level, dtmf := Config{}, Config{Squelch: ByLevel}, Config{Squelch: ByDTMF}
	for name, c := range map[string]struct {
		cfg          Config
		script, want string
	}{
		"packets that stop end a burst":    {packets, "say:400 pause:400 say:600 pause:400", "0:400 0:600"},
		"late packets and pauses end none": {packets, "say:400 pause:200 say:200 silence:2000 say:200 pause:400", "0:800"},
		"a keep-alive begins none":         {packets, "silence:20 pause:15000 silence:20 pause:400", ""},
		"endless silence blocks nothing":   {packets, "silence:20000 say:400 silence:5100", "0:0 0:400"},
		"level ignores noise":              {level, "noise:2000 say:400 noise:500 say:200 noise:800 say:200 noise:800", "0:600 0:200"},
		"level ends when packets stop":     {level, "say:400 pause:800 say:400 pause:800", "0:400 0:400"},
		"codes as signals":                 {dtmf, "say:400 silence:400 keys:* say:400 pause:2000 say:200 keys:# say:400", "0:600"},
		"codes as tones":                   {dtmf, "tones:* say:400 silence:40 tones:# say:400", "0:400"},
		"a lost code blocks nothing":       {dtmf, "keys:* say:400 silence:5200 say:200 pause:5100", "0:400 0:200"},
		"long codes": {Config{Squelch: ByDTMF, KeyOn: "*11", KeyOff: "*10"},
			"keys:*1 pause:2000 keys:1 say:200 silence:400 keys:5*11 say:400 keys:*10", "0:400"},
		"a code that toggles, sent both ways": {Config{Squelch: ByDTMF, KeyOn: "0", KeyOff: "0"},
			"keys:0 tones:0 say:400 keys:0 tones:0 silence:400 keys:0 say:600 keys:0", "0:400 0:600"},
		"a lost toggle drops nothing": {Config{Squelch: ByDTMF, KeyOn: "0", KeyOff: "0"},
			"say:200 keys:0 noise:2000 keys:0 say:400 keys:0 noise:2000 keys:0 say:600 keys:0", "0:200 0:400 0:600"},
		"a PTT ID as tones": {Config{PTTID: 4}, "silence:300 tones:4402 say:400 pause:400 say:200 pause:400", "4402:400 0:200"},
		"a PTT ID as signals": {Config{Squelch: ByDTMF, PTTID: 4},
			"keys:* silence:200 keys:4402 say:400 keys:# keys:* say:800 keys:#", "4402:400 0:800"},
		"a trailing ID doesn't name the next talker": {Config{PTTID: 4}, "say:800 keys:4402 pause:400 say:200 pause:400", "0:800 0:200"},
		"an asserted number names one burst": {packets,
			"asserted:7001 say:400 pause:400 say:200 pause:400 asserted:7002 pause:4000 say:200 pause:400", "7001:400 0:200 0:200"},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				heard := &bursts{}
				r := newReceiver(c.cfg.withDefaults(), heard)
				play(r, c.script, frameTime)
				r.close()
				if got := strings.Join(heard.list, " "); got != c.want || heard.open {
					t.Errorf("bursts %q, one still open: %t; want %q", got, heard.open, c.want)
				}
			})
		})
	}
}

func TestPacketsOfAnyLengthLoseNothing(t *testing.T) {
	for _, packet := range []time.Duration{10 * time.Millisecond, 30 * time.Millisecond, 90 * time.Millisecond} {
		for _, cfg := range []Config{{}, {PTTID: 4}} {
			bubble.Test(t, func(t *testing.T) {
				heard := &bursts{}
				r := newReceiver(cfg.withDefaults(), heard)
				play(r, "say:270 pause:400 say:90 pause:400", packet)
				synctest.Wait()
				r.close()
				if got := strings.Join(heard.list, " "); got != "0:270 0:90" {
					t.Errorf("packets of %v, ptt_id %d: bursts %q", packet, cfg.PTTID, got)
				}
			})
		}
	}
}

func FuzzKeys(f *testing.F) {
	f.Add([]byte("*4402#"))
	f.Fuzz(func(t *testing.T, keys []byte) {
		r := keyReader{cfg: Config{Squelch: ByDTMF, PTTID: maxIDDigits}.withDefaults()}
		for i, key := range keys {
			if m, number := r.read(key, i%3 == 0, time.Unix(0, 0)); (m == talkerID) != (number != 0) || len(r.sequence) > maxIDDigits+1 {
				t.Fatalf("meaning %d with number %d, %d keys kept", m, number, len(r.sequence))
			}
		}
	})
}
