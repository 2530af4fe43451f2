package transports_test

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"log/slog"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/analogue"
	"github.com/guantong-net/guantong/transports/telephone/sipradio"
	"github.com/guantong-net/guantong/transports/trunk370"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
	"github.com/guantong-net/guantong/transports/usrp"
)

const (
	radioGroup fusion.Number = 10001
	wordTime                 = 240 * time.Millisecond
	frameTime                = 20 * time.Millisecond
)

// farRadio is the far end of a radio gateway. Both functions send at once.
type farRadio struct {
	say     func(word int) // presses the key if need be
	release func()
}

// radioGateways start each kind of gateway.
var radioGateways = map[string]func(*testing.T, radio.Deps) farRadio{
	"usrp": startUSRP, "sip": startSIPRadio, "dmr": startDMR, "analogue": startAnalogue, "adapter": startAdapter,
}

// wordFrames returns a word as frames of a tone, whose level tells the word's number. Word -1 is silence.
func wordFrames(word, rate int) [][]int16 {
	frame := make([]int16, rate/50)
	for i := range frame {
		frame[i] = int16(float64(word+1) * 1000 * math.Sin(2*math.Pi*500*float64(i)/float64(rate)))
	}
	return slices.Repeat([][]int16{frame}, int(wordTime/frameTime))
}

func wordIn(p *voice.Packet) int {
	if p.Codec != codec.L16 {
		return int(p.Payload[0])
	}
	power := 0.0
	for sample := range slices.Chunk(p.Payload, 2) {
		power += math.Pow(float64(int16(binary.NativeEndian.Uint16(sample))), 2)
	}
	return int(math.Round(math.Sqrt(4*power/float64(len(p.Payload)))/1000)) - 1
}

func runRadio(t *testing.T, g transports.Gateway, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	leaks.New(t).Run(g.Run)
	await(t, "the channel is up", func() bool { return g.State().Channels[0].Up })
}

// await waits long, because the machine may be busy.
func await(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !ok(); time.Sleep(frameTime) {
		if time.Now().After(end) {
			t.Fatalf("not within a minute: %s", what)
		}
	}
}

// usrpBridge starts a gateway, and returns its bridge's socket.
func usrpBridge(t *testing.T, d radio.Deps) (transports.Gateway, net.Conn) {
	ports, err := peer.FreePorts(2)
	if err != nil {
		t.Fatal(err)
	}
	at := func(i int) *net.UDPAddr { return &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: ports[i]} }
	conn, err := net.DialUDP("udp", at(1), at(0))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	g, err := usrp.New(usrp.Settings{Name: "usrp", Listen: at(0).String(), Bridge: at(1).String(),
		Groups: []fusion.Number{radioGroup}}, d)
	runRadio(t, g, err)
	return g, conn
}

func usrpPacket(keyed, kind uint32, sound []int16) []byte {
	b, _ := binary.Append([]byte("USRP"), binary.BigEndian, [7]uint32{2: keyed, 4: kind})
	b, _ = binary.Append(b, binary.LittleEndian, sound)
	return b
}

func startUSRP(t *testing.T, d radio.Deps) farRadio {
	_, bridge := usrpBridge(t, d)
	return farRadio{
		say: func(word int) {
			for _, frame := range wordFrames(word, 8000) {
				_, _ = bridge.Write(usrpPacket(1, 0, frame))
			}
		},
		release: func() { _, _ = bridge.Write(usrpPacket(0, 0, nil)) },
	}
}

// sipBox is a SIP radio gateway that answers each call at once.
type sipBox struct {
	serve            func(context.Context, transports.Call)
	listener         atomic.Value
	rejects, garbles atomic.Bool
	hangUps          chan struct{}
	calls            atomic.Int32
}

func (b *sipBox) Line(_ transports.LineTarget, serve func(context.Context, transports.Call)) transports.Line {
	b.serve = serve
	return b
}

func (b *sipBox) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		call, end := context.WithCancel(ctx)
		var serving sync.WaitGroup
		b.calls.Add(1)
		serving.Go(func() { b.serve(call, b) })
		select {
		case <-b.hangUps:
		case <-ctx.Done():
		}
		end()
		serving.Wait()
	}
	return nil
}

func (b *sipBox) Hang() { jobs.Poke(b.hangUps) }

func (b *sipBox) CheckPath() transports.SoundPath {
	return transports.SoundPath{Rejected: b.rejects.Load(), Unreadable: b.garbles.Load()}
}

func (b *sipBox) Listen(l transports.CallListener) { b.listener.Store(l) }
func (b *sipBox) server() transports.CallListener  { return b.listener.Load().(transports.CallListener) }
func (*sipBox) State() transports.LineState        { return transports.LineState{Up: true} }
func (*sipBox) Send([]int16)                       {}
func (*sipBox) Press(byte)                         {}
func (*sipBox) Held() bool                         { return false }
func (*sipBox) Facts() []transports.Fact           { return nil }

func sipRadio(t *testing.T, d radio.Deps, key sipradio.Keying) (transports.Gateway, *sipBox) {
	box := &sipBox{hangUps: make(chan struct{}, 1)}
	g, err := sipradio.New(sipradio.Config{Name: "sip", Unit: 10870, Groups: []fusion.Number{radioGroup}, Key: key,
		Net: rand.Text()}, box, d)
	runRadio(t, g, err)
	return g, box
}

func startSIPRadio(t *testing.T, d radio.Deps) farRadio {
	_, box := sipRadio(t, d, sipradio.ByLevel)
	return squelchedRadio(func(frame []int16) { box.server().Sound(frame) })
}

// squelchedRadio is a radio whose release is a silence.
func squelchedRadio(send func(frame []int16)) farRadio {
	say := func(word int) {
		for _, frame := range wordFrames(word, codec.PCMRate) {
			send(frame)
		}
	}
	return farRadio{say: say, release: func() { say(-1); say(-1); say(-1); say(-1) }}
}

// analogueRadio starts a gateway whose sound card is two FIFOs.
func analogueRadio(t *testing.T, d radio.Deps) (g transports.Gateway, record, play *os.File) {
	fifo := func(name string) *os.File {
		path := filepath.Join(t.TempDir(), name)
		if err := syscall.Mkfifo(path, 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = f.Close() })
		return f
	}
	record, play = fifo("record"), fifo("play")
	g, err := analogue.New(analogue.Config{Name: "analogue", Groups: []fusion.Number{radioGroup}, Key: "vox",
		Record: []string{"file:" + record.Name()}, Play: []string{"file:" + play.Name()}}, d)
	runRadio(t, g, err)
	return g, record, play
}

func startAnalogue(t *testing.T, d radio.Deps) farRadio {
	_, record, _ := analogueRadio(t, d)
	return squelchedRadio(func(frame []int16) { _ = binary.Write(record, binary.LittleEndian, frame) })
}

// repeater is a DMR system without a network.
type repeater struct{ heard func(*dmr.Traffic) }

func (*repeater) Run(ctx context.Context) error  { <-ctx.Done(); return nil }
func (*repeater) Send(*dmr.Traffic) error        { return nil }
func (*repeater) State() transports.GatewayState { return transports.GatewayState{Up: true} }

func startDMR(t *testing.T, d radio.Deps) farRadio {
	r, route := &repeater{}, radio.Route{Group: radioGroup, Net: "dmr", Address: 9}
	g, err := trunk370.New(trunk370.Config{Name: "dmr", Radio: 1, Slots: []trunk370.Slot{{Number: 1, Routes: []radio.Route{route}}}},
		trunk370.Deps{Radio: d}, func(heard func(*dmr.Traffic)) trunk370.System { r.heard = heard; return r })
	runRadio(t, g, err)
	call, stream := dmr.Call{Source: 7, Destination: route.Address}, uint32(1)
	w := dmr.NewWriter(dmr.Base, 0, call, "")
	return farRadio{
		say: func(word int) {
			for range wordTime / (3 * frameTime) {
				b, index := w.Voice([3]dmr.Frame{{byte(word)}})
				r.heard(&dmr.Traffic{Slot: 1, Call: call, Stream: stream, Index: byte(index), Burst: b})
			}
		},
		release: func() {
			r.heard(&dmr.Traffic{Slot: 1, Call: call, Stream: stream, Data: true, Type: dmr.Terminator, Burst: w.End()})
			w, stream = dmr.NewWriter(dmr.Base, 0, call, ""), stream+1
		},
	}
}

// groupLog records what a group gets.
type groupLog struct {
	mu     sync.Mutex
	bursts [][]int // the words of each
	ended  int
	since  time.Time // of the first packet
	sound  time.Duration
	early  time.Duration // the most by which speech was ahead of a talker who is a fifth faster

	word    int
	wordFor time.Duration
}

func newGroup(t *testing.T) (*groupLog, radio.Deps) {
	g, log, sw := &groupLog{}, slog.New(slog.DiscardHandler), voice.New(voice.Config{}, voice.Deps{})
	newID := func() fusion.ID { return fusion.ID{}.Derive(rand.Text()) }
	talks := talk.New(talk.Deps{Switch: sw, Recorder: g, NewID: newID, Self: "n1", Site: 1, Log: log,
		Groups:   func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, Note: func(talk.FloorEvent) {}})
	t.Cleanup(func() { talks.Close(); sw.Close() })
	return g, radio.Deps{Talks: talks, Nets: radio.NewNets("n1"), NewID: newID, Log: log}
}

func (g *groupLog) Begin(talk.BurstInfo) talk.Recording {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.bursts = append(g.bursts, nil)
	return g
}

func (g *groupLog) Packet(p *voice.Packet) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.since.IsZero() {
		g.since = p.Arrived
	}
	length, _ := codec.Duration(p.Codec, p.Payload)
	g.early, g.sound = max(g.early, g.sound*5/6-time.Since(g.since)), g.sound+length
	if word := wordIn(p); word != g.word {
		g.word, g.wordFor = word, 0
	}
	if g.wordFor += length; g.word >= 0 && g.wordFor == wordTime*3/4 {
		g.bursts[len(g.bursts)-1] = append(g.bursts[len(g.bursts)-1], g.word)
	}
}

func (g *groupLog) End(string, time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.ended++
}

// TestEveryRadioGatewayPlaysEarlySpeechInOrder runs in real time. Its pauses are longer than any gateway's timeout,
// and much shorter than the speech that is left, so a busy machine changes nothing.
func TestEveryRadioGatewayPlaysEarlySpeechInOrder(t *testing.T) {
	const release, pause = -1, -2
	words := func(first, end int) (list []int) {
		for n := first; n < end; n++ {
			list = append(list, n)
		}
		return list
	}
	timings := map[string]struct {
		steps []int
		want  [][]int
	}{
		"all at once":   {append(words(0, 12), release), [][]int{words(0, 12)}},
		"without end":   {words(0, 12), [][]int{words(0, 12)}},
		"clumps":        {slices.Concat(words(0, 18), []int{pause}, words(18, 24), []int{release}), [][]int{words(0, 24)}},
		"two together":  {slices.Concat(words(0, 8), []int{release}, words(8, 16), []int{release}), [][]int{words(0, 8), words(8, 16)}},
		"a brief first": {slices.Concat(words(0, 1), []int{release}, words(1, 8)), [][]int{words(0, 1), words(1, 8)}},
	}
	var all sync.WaitGroup // not t.Parallel, which would run only a few at a time
	defer all.Wait()
	for gateway, start := range radioGateways {
		for timing, c := range timings {
			all.Go(func() {
				t.Run(gateway+"/"+timing, func(t *testing.T) {
					group, deps := newGroup(t)
					far := start(t, deps)
					for _, step := range c.steps {
						switch step {
						case release:
							far.release()
						case pause:
							time.Sleep(2200 * time.Millisecond)
						default:
							far.say(step)
						}
					}
					await(t, "the bursts have ended", func() bool {
						group.mu.Lock()
						defer group.mu.Unlock()
						return group.ended >= len(c.want)
					})
					group.mu.Lock()
					defer group.mu.Unlock()
					if fmt.Sprint(group.bursts) != fmt.Sprint(c.want) || group.early > 300*time.Millisecond {
						t.Errorf("the words %v, up to %v early; want %v", group.bursts, group.early, c.want)
					}
				})
			})
		}
	}
}
