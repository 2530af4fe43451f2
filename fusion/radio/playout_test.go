package radio_test

import (
	"encoding/binary"
	"log/slog"
	"math"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A word is a tone of 200 ms, whose pitch tells its number.
const wordFrames, frameTime = 10, 20 * time.Millisecond

func phaseOf(word, sample int) float64 {
	return 2 * math.Pi * float64((400+100*word)*sample) / codec.PCMRate
}

// sayWords gives a channel the frames from first to before end at once.
func sayWords(c *radio.Channel, first, end int) {
	for n := first; n < end; n++ {
		var b []byte
		for i := range codec.FrameSamples {
			b = binary.NativeEndian.AppendUint16(b, uint16(int16(6000*math.Sin(phaseOf(n/wordFrames, i)))))
		}
		c.Speech(b, 0)
	}
}

// telephone hears one stream of G.711. It is also the recorder.
type telephone struct {
	console
	decoder codec.Decoder

	mu          sync.Mutex
	frames      []int // the word in each frame that has just one
	recordings  []talk.BurstInfo
	recordedFor time.Duration
}

func (*telephone) Format() codec.Params   { return codec.Params{ID: codec.PCMA} }
func (*telephone) SingleStream() bool     { return true }
func (p *telephone) Outlet() voice.Outlet { return p }

func (p *telephone) Deliver(packet *voice.Packet, _ []voice.Target) {
	p.mu.Lock()
	defer p.mu.Unlock()
	pcm, _ := p.decoder.Decode(nil, packet.Payload)
	var found []int
	for word := range 30 {
		var re, im float64
		for i, v := range pcm {
			sin, cos := math.Sincos(phaseOf(word, i))
			re, im = re+float64(v)*cos, im+float64(v)*sin
		}
		if 2*math.Hypot(re, im)/float64(len(pcm)) > 3000 {
			found = append(found, word)
		}
	}
	if len(found) == 1 {
		p.frames = append(p.frames, found[0])
	}
}

// words returns the words of which at least half was heard.
func (p *telephone) words() (list []int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	run := 0
	for i, word := range p.frames {
		if i > 0 && word != p.frames[i-1] {
			run = 0
		}
		if run++; run == wordFrames/2 {
			list = append(list, word)
		}
	}
	return list
}

func (p *telephone) recorded() ([]talk.BurstInfo, time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.recordings), p.recordedFor
}

type recorderAt struct{ *telephone }

func (r recorderAt) Begin(b talk.BurstInfo) talk.Recording {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.recordings = append(r.recordings, b)
	return r
}

func (r recorderAt) Packet(*voice.Packet) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.recordedFor += frameTime
}

func (recorderAt) End(string, time.Time) {}

// radioAndTelephone returns a channel of PCM whose bursts end after 300 ms, and a telephone in its group.
func radioAndTelephone(t *testing.T) (*radio.Channel, *telephone) {
	p := &telephone{}
	p.decoder, _ = codec.NewDecoder(codec.PCMA)
	node := newTestNodeWith(t, newEther(0), recorderAt{p})
	t.Cleanup(func() { node.exchange.Close(); node.voiceSwitch.Close() })
	if _, err := node.exchange.Join(t.Context(), fusion.GroupTalk(groupA), p, talk.JoinOptions{Name: "phone"}); err != nil {
		t.Fatal(err)
	}
	c, err := radio.NewChannel(radio.Config{Name: "bridge", Format: codec.L16, HearsOnly: true, MayEmergency: true,
		Routes: []radio.Route{{Group: groupA, Net: "n"}}},
		radio.Deps{Talks: node.exchange, Nets: node.nets, NewID: node.newID, Log: slog.New(slog.DiscardHandler)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	c.EndQuietBursts(300*time.Millisecond, c.Gone)
	c.Up(true)
	leaks.New(t).Run(c.Run)
	synctest.Wait()
	return c, p
}

func TestATelephoneHearsEveryWordOfAnyClumps(t *testing.T) {
	for _, clump := range []int{1, 3, 10, 20, 30, 50, 100, 150, 300} { // frames
		bubble.Test(t, func(t *testing.T) {
			c, phone := radioAndTelephone(t)
			c.Carrier(radio.Call{})
			for n := 0; n < 300; n += clump {
				sayWords(c, n, n+clump)
				time.Sleep(time.Duration(clump) * frameTime)
			}
			time.Sleep(time.Second)
			recordings, length := phone.recorded()
			if got := phone.words(); !slices.Equal(got, upTo(30)) || len(recordings) != 1 || length != 6*time.Second {
				t.Errorf("clumps of %d frames: the words %v, and %d recordings of %v", clump, got, len(recordings), length)
			}
			if c.State().InCall() {
				t.Errorf("clumps of %d frames: the burst hasn't ended by itself", clump)
			}
		})
	}
}

func TestPressesThatComeTogetherAreHeardOneAfterTheOther(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, phone := radioAndTelephone(t)
		for i, words := range [][2]int{{0, 10}, {10, 12}, {12, 30}} {
			c.Carrier(radio.Call{Unit: uint32(1 + i)})
			sayWords(c, words[0]*wordFrames, words[1]*wordFrames)
			c.Gone()
		}
		time.Sleep(7 * time.Second)
		recordings, _ := phone.recorded()
		if got := phone.words(); !slices.Equal(got, upTo(30)) || len(recordings) != 3 || recordings[2].Name != "bridge · 3" {
			t.Errorf("the words %v, and the recordings %+v", got, recordings)
		}
	})
}

func TestTheDelayOfAStallIsMadeUp(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, phone := radioAndTelephone(t)
		c.Carrier(radio.Call{})
		sayWords(c, 0, 50)
		for range 500 {
			time.Sleep(frameTime)
			sayWords(c, 0, 1)
		}
		time.Sleep(2 * frameTime)
		if _, length := phone.recorded(); length != 11*time.Second {
			t.Errorf("%v of 11 s have passed", length)
		}
	})
}

func TestAnEmergencyDoesNotWaitBehindEarlySpeech(t *testing.T) {
	for name, sameTalker := range map[string]bool{"of another press": false, "of its own talker": true} {
		bubble.Test(t, func(t *testing.T) {
			c, phone := radioAndTelephone(t)
			c.Carrier(radio.Call{Unit: 1})
			sayWords(c, 0, 250)
			if time.Sleep(time.Second); !sameTalker {
				c.Gone()
			}
			c.Carrier(radio.Call{Unit: 1, Emergency: true})
			sayWords(c, 250, 300)
			c.Gone()
			synctest.Wait()
			if recordings, _ := phone.recorded(); !recordings[len(recordings)-1].Emergency {
				t.Errorf("%s: the emergency waits", name)
			}
			time.Sleep(7 * time.Second)
			if _, length := phone.recorded(); length != 6*time.Second || !slices.Contains(phone.words(), 29) {
				t.Errorf("%s: %v of 6 s are recorded, and the words %v heard", name, length, phone.words())
			}
		})
	}
}

func TestAtMostHalfAMinuteOfSpeechWaits(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, phone := radioAndTelephone(t)
		c.Carrier(radio.Call{})
		for range 8 {
			sayWords(c, 0, 250)
			synctest.Wait()
		}
		if _, length := phone.recorded(); length != 10*time.Second {
			t.Errorf("%v of 40 s have passed at once, want 10 s", length)
		}
	})
}
