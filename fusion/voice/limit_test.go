package voice

import (
	"bytes"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestATalkersPacketsPassOnlyWhileTheyKeepTheListenersLimit(t *testing.T) {
	const silk20ms, silk60ms = 9 << 3, 11 << 3 // first octets of wideband packets
	packet := func(toc byte, octets int) []byte { return append([]byte{toc}, make([]byte, octets-1)...) }
	thrifty := packet(silk60ms, 90) // 12 kbit/s
	phone := codec.Params{ID: codec.Opus, Bitrate: 12_000, Limit: true, Packet: 60 * time.Millisecond}
	for name, c := range map[string]struct {
		format codec.Params
		later  []byte // follows five thrifty packets
		passed int
	}{
		"the same rate":        {phone, thrifty, 10},
		"an octet more":        {phone, packet(silk60ms, 91), 5},
		"shorter packets":      {phone, packet(silk20ms, 20), 5},
		"a lower limit":        {codec.Params{ID: codec.Opus, Bitrate: 6000, Limit: true, Packet: phone.Packet}, thrifty, 0},
		"a link between sites": {codec.Params{ID: codec.Opus, Bitrate: 12_000, Limit: true}, thrifty, 0},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				sw := New(Config{}, Deps{})
				defer sw.Close()
				s, out := sw.Open(info(1), codec.Opus, nil, nil), newFakeOutlet()
				listener := newFakeSink(t, out, codec.Opus, false)
				listener.format = c.format
				s.Attach(listener, true)
				var spoken, heard time.Duration
				for i := range 10 {
					payload := thrifty
					if i >= 5 {
						payload = c.later
					}
					s.Push(&Packet{Codec: codec.Opus, Seq: uint16(i), Time: codec.Opus.Ticks(spoken), Payload: payload,
						Arrived: time.Now()})
					length, _ := codec.OpusDuration(payload)
					spoken += length
					time.Sleep(length)
				}
				s.Close()
				<-s.Done()
				passed := 0
				for _, p := range out.packets(listener) {
					length, _ := codec.OpusDuration(p.Payload)
					heard += length
					if rate := 8000 * len(p.Payload) / int(length.Milliseconds()); rate > c.format.Bitrate {
						t.Errorf("a packet of %d bit/s", rate)
					}
					if bytes.Equal(p.Payload, thrifty) {
						passed++
					}
				}
				if passed != c.passed || heard < spoken {
					t.Errorf("%d packets passed, want %d; %v of %v were heard", passed, c.passed, heard, spoken)
				}
				if decoded := sw.Stats().Frames; c.passed == 10 && decoded > 0 {
					t.Errorf("%d frames were decoded", decoded)
				}
			})
		})
	}
}
