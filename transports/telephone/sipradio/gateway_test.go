package sipradio

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

const group fusion.Number = 10001

// box is a gateway at the end of a line whose call is always up.
type box struct {
	transports.CallListener
	gateway *Gateway
	serve   func(context.Context, transports.Call)
	held    atomic.Bool

	mu  sync.Mutex
	got []byte // each key, "." for a silent frame, and "s" for one with sound
}

func (b *box) Line(_ transports.LineTarget, serve func(context.Context, transports.Call)) transports.Line {
	b.serve = serve
	return b
}

func (b *box) Run(ctx context.Context) error {
	b.serve(ctx, b)
	return nil
}

func (b *box) State() transports.LineState      { return transports.LineState{Up: true} }
func (b *box) Listen(l transports.CallListener) { b.CallListener = l }
func (b *box) Held() bool                       { return b.held.Load() }
func (b *box) Facts() []transports.Fact         { return nil }

func (b *box) CheckPath() transports.SoundPath { return transports.SoundPath{} }
func (b *box) Hang()                           {}

func (b *box) Press(key byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.got = append(b.got, key)
}

func (b *box) Send(pcm []int16) {
	if audible(pcm) > 0 {
		b.Press('s')
	} else {
		b.Press('.')
	}
}

func (b *box) received() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return string(b.got)
}

// recorder notes who has talked.
type recorder struct{ talkers chan string }

func (r recorder) Begin(b talk.BurstInfo) talk.Recording {
	r.talkers <- fmt.Sprintf("%s (%s)", b.Name, b.Talker)
	return r
}
func (recorder) Packet(*voice.Packet)  {}
func (recorder) End(string, time.Time) {}

// attach puts gateways on different nets into one group.
func attach(t *testing.T, settings ...Config) (boxes []*box, recorded chan string) {
	newID := func() (id fusion.ID) {
		_, _ = rand.Read(id[:])
		return id
	}
	recorded = make(chan string, 100)
	log, sw := slog.New(slog.DiscardHandler), voice.New(voice.Config{}, voice.Deps{})
	talks := talk.New(talk.Deps{Switch: sw, Recorder: recorder{recorded}, NewID: newID, Self: "n1", Site: 1, Log: log,
		Groups:   func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, Admits: func(_, _ string) bool { return true }, Note: func(talk.FloorEvent) {}})
	t.Cleanup(sw.Close)
	t.Cleanup(talks.Close)
	deps := radio.Deps{Talks: talks, Nets: radio.NewNets("n1"), NewID: newID, Log: log}
	for i, c := range settings {
		c.Name, c.Unit, c.Groups = fmt.Sprint("radio", i), fusion.Number(10870+i), []fusion.Number{group}
		b := &box{}
		var err error
		if b.gateway, err = New(c, b, deps); err != nil {
			t.Fatal(err)
		}
		leaks.New(t).Run(b.gateway.Run)
		boxes = append(boxes, b)
	}
	synctest.Wait()
	return boxes, recorded
}

func TestEachWayOfKeyingFramesTheSpeech(t *testing.T) {
	for want, cfg := range map[string]Config{
		`^\.{10,14}s{20,22}\.{4,24}$`:                         {},
		`^\.{50,}s{20,22}\.{80,}$`:                            {Key: ByLevel},
		`^#\.{50,}\*\.{10,14}s{20,22}\.{4,24}#\.{45,55}#\.+$`: {Key: ByDTMF},
		`^\.{50,}A1\.{25,29}s{20,22}\.{4,24}A1\.+$`:           {Key: ByDTMF, KeyOn: "A1", KeyOff: "A1", Lead: 500 * time.Millisecond},
	} {
		bubble.Test(t, func(t *testing.T) {
			boxes, _ := attach(t, Config{}, cfg)
			play(boxes[0], "pause:1000 say:400 pause:3000", frameTime)
			if got := boxes[1].received(); !regexp.MustCompile(want).MatchString(got) {
				t.Errorf("key %q: the gateway got %s, want %s", cfg.Key, got, want)
			}
			if got := boxes[0].received(); got != "" {
				t.Errorf("the talker's own gateway got %s", got)
			}
		})
	}
}

func TestAReleaseDuringAHoldIsSentAfterIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		boxes, _ := attach(t, Config{}, Config{Key: ByDTMF, KeyOn: "0", KeyOff: "0"})
		play(boxes[0], "say:400", frameTime)
		for i, held := range []bool{true, false} {
			boxes[1].held.Store(held)
			time.Sleep(5 * time.Second)
			if got := strings.Count(boxes[1].received(), "0"); got != i+1 {
				t.Errorf("on hold %t: %d codes, want %d", held, got, i+1)
			}
		}
	})
}

func TestEachBurstIsRecordedUnderTheUnitAndTheTalker(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		boxes, recorded := attach(t, Config{PTTID: 4})
		play(boxes[0], "tones:4402 say:400 pause:1000 say:400 pause:1000", frameTime)
		for _, want := range []string{"radio0 · 4402 (10870)", "radio0 (10870)"} {
			if got := <-recorded; got != want {
				t.Errorf("recorded %q, want %q", got, want)
			}
		}
	})
}

func TestAChannelThatCannotTransmitShowsAFault(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		boxes, _ := attach(t, Config{})
		b := boxes[0]
		expect := func(when, fault string) {
			if st := b.gateway.State(); st.Fault != fault || !st.Up {
				t.Errorf("%s: %+v, want the fault %q", when, st, fault)
			}
		}
		play(b, "noise:62000", 100*time.Millisecond)
		if c := b.gateway.State().Channels[0]; !c.Stuck || b.gateway.carriesSpeech() {
			t.Errorf("during endless noise: %+v", c)
		}
		play(b, "pause:1000", frameTime)
		expect("after the noise", "")
		b.held.Store(true)
		expect("on hold", transports.FaultTransmitter)
	})
}

func TestAGatewayThatShouldAlwaysSendIsFaultyWithoutPackets(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		boxes, _ := attach(t, Config{Key: ByLevel}, Config{})
		for _, step := range [][2]string{
			{"pause:11000", transports.FaultNoAnswer}, {"silence:11000", ""}, {"pause:9000", ""},
			{"pause:2000", transports.FaultNoAnswer},
		} {
			play(boxes[0], step[0], frameTime)
			if byLevel, byPackets := boxes[0].gateway.State(), boxes[1].gateway.State(); byLevel.Fault != step[1] || byPackets.Fault != "" {
				t.Errorf("after %s: %q by level, want %q; %q by packets", step[0], byLevel.Fault, step[1], byPackets.Fault)
			}
		}
	})
}

func TestATestNamesWrongSettings(t *testing.T) {
	for _, c := range []struct {
		cfg          Config
		script, want string
	}{
		{Config{PTTID: 4}, "keys:4402 say:1000", ""},
		{Config{}, "", "packets in"},
		{Config{}, "silence:100", "packets in"},
		{Config{Squelch: ByLevel}, "silence:1000", "packets in"},
		{Config{}, "say:1000 noise:3900", "squelch transmitter"},
		{Config{Squelch: ByLevel, Level: -50}, "noise:4900", "level in squelch transmitter"},
		{Config{Squelch: ByDTMF, PTTID: 4}, "keys:1 say:1000 keys:0", "squelch talker"},
	} {
		bubble.Test(t, func(t *testing.T) {
			boxes, _ := attach(t, c.cfg)
			go play(boxes[0], "pause:10 "+c.script, frameTime)
			found, err := boxes[0].gateway.Test(t.Context(), transports.Trial{Listen: 5 * time.Second, Transmit: true}, func(string) {})
			var bad []string
			for _, f := range found {
				if !f.Good {
					bad = append(bad, f.Name)
				}
			}
			if err != nil || strings.Join(bad, " ") != c.want {
				t.Errorf("%q: %+v, %v; want faults in %q", c.script, found, err, c.want)
			}
			beeps := regexp.MustCompile(`^\.{10}s{15}\.{10}s{15}\.{10}s{15}\.{5}$`).MatchString(boxes[0].received())
			if beeps == slices.Contains(bad, "transmitter") {
				t.Errorf("%q: the gateway got %s", c.script, boxes[0].received())
			}
		})
	}
}

func TestSettingsThatCannotWorkAreRefused(t *testing.T) {
	good := Config{Name: "a", Unit: 10870, Groups: []fusion.Number{group}}
	for _, c := range []struct {
		want   string
		change func(*Config)
	}{
		{"", func(*Config) {}},
		{"needs a unit of this site", func(c *Config) { c.Unit = 0 }},
		{"another gateway has the unit", func(c *Config) { c.Unit = good.Unit }},
		{"needs a group", func(c *Config) { c.Groups = nil }},
		{"number: needs", func(c *Config) { c.Trunk = "pdt" }},
		{"key: \"vox\"", func(c *Config) { c.Key = "vox" }},
		{"1 to 4 of the keys", func(c *Config) { c.KeyOn = "*x" }},
		{"a part of the other", func(c *Config) { c.KeyOff = "**" }},
		{"must not begin with a digit", func(c *Config) { c.Key, c.KeyOn, c.PTTID = ByDTMF, "1", 4 }},
		{"ptt_id: 10", func(c *Config) { c.PTTID = 10 }},
		{"lead and tail", func(c *Config) { c.Lead = -time.Second }},
		{"hold:", func(c *Config) { c.Hold = time.Millisecond }},
	} {
		second := Config{Name: "b", Unit: 10871, Groups: good.Groups}
		c.change(&second)
		_, err := describe([]Config{good, second}, kind.Node{Site: 1})
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

func TestClumpsOfSoundAreOneBurst(t *testing.T) {
	for _, cfg := range []Config{{}, {PTTID: 4}} {
		bubble.Test(t, func(t *testing.T) {
			boxes, recorded := attach(t, cfg)
			play(boxes[0], "say:6000 pause:1000", 400*time.Millisecond)
			if len(recorded) != 1 || boxes[0].gateway.carriesSpeech() {
				t.Errorf("ptt_id %d: %d recordings, and the channel is %+v", cfg.PTTID, len(recorded), boxes[0].gateway.State())
			}
		})
	}
}
