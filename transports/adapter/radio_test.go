package adapter

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

const group fusion.Number = 10001

// talkGroup is a real talk group that records its bursts and alerts.
type talkGroup struct {
	deps   radio.Deps
	mu     sync.Mutex
	bursts []talk.BurstInfo
	alerts []state.Alert
}

func (g *talkGroup) Packet(*voice.Packet)  {}
func (g *talkGroup) End(string, time.Time) {}

func (g *talkGroup) Begin(b talk.BurstInfo) talk.Recording {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.bursts = append(g.bursts, b)
	return g
}

func (g *talkGroup) raise(_ context.Context, a state.Alert) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.alerts = append(g.alerts, a)
	return nil
}

func newTalkGroup(t *testing.T) *talkGroup {
	g, sw := &talkGroup{}, voice.New(voice.Config{}, voice.Deps{})
	newID := func() fusion.ID { return fusion.ID{}.Derive(rand.Text()) }
	talks := talk.New(talk.Deps{Switch: sw, Recorder: g, NewID: newID, Self: "n1", Site: 1, Log: quiet(),
		Groups:   func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, Note: func(talk.FloorEvent) {}})
	t.Cleanup(func() { talks.Close(); sw.Close() })
	g.deps = radio.Deps{Talks: talks, Nets: radio.NewNets("n1"), NewID: newID, Log: quiet()}
	return g
}

func answerRequests(f *fake, m protocol.Message) {
	if m.Type == protocol.Key || m.Type == protocol.Unkey {
		f.ok(m)
	}
}

func (g *talkGroup) join(t *testing.T, name, rate string, script func(*fake, protocol.Message)) (*Adapter, *fakes) {
	s := Settings{Name: name, Role: protocol.Radio, Command: []string{"fake"}, Groups: []fusion.Number{group},
		Handsets: handset.Config{Unit: 10800, People: []handset.Person{{Number: "7012345", Unit: 10821}}}}
	a := newAdapter(s, quiet())
	if _, err := a.addRadio(g.deps, 0, s.Handsets.Owners(nil), g.raise); err != nil {
		t.Fatal(err)
	}
	runs := runFakes(t, a, `"role":"radio","sample_rate":`+rate, script)
	synctest.Wait()
	return a, runs
}

// speak says a level of 4096 in pieces of 30 ms at 8 kHz, which are no whole frames.
func (f *fake) speak(length time.Duration) {
	for range length / (30 * time.Millisecond) {
		f.say(`{"type":"speech","data":"%s"}`, strings.Repeat("0010", 240))
		time.Sleep(30 * time.Millisecond)
	}
}

// loudness returns how long a program at 16 kHz has been given that level.
func (f *fake) loudness() (length time.Duration) {
	for _, m := range f.lines(protocol.Speech) {
		for sample := range slices.Chunk(m.Data, 2) {
			if v := int16(binary.LittleEndian.Uint16(sample)); v > 3500 && v < 4700 {
				length += time.Second / 16000
			}
		}
	}
	return length
}

func TestSpeechCrossesWithItsTalkersNumberAndEndsWhenItStops(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		g := newTalkGroup(t)
		_, talkers := g.join(t, "PDT", "8000", answerRequests)
		_, listeners := g.join(t, "other", "16000", answerRequests)
		talkers.latest().say(`{"type":"talk","from":"7012345"}`)
		for range 2 { // without end, and then without talk
			talkers.latest().speak(990 * time.Millisecond)
			time.Sleep(10 * time.Second)
		}
		l := listeners.latest()
		keys, heard := l.lines(protocol.Key), l.loudness()
		if len(keys) != 2 || keys[1].Name != "PDT · 7012345" || len(l.lines(protocol.Unkey)) != 3 || heard < 1900*time.Millisecond {
			t.Errorf("it got the keys %+v, %d unkeys and %v of speech", keys, len(l.lines(protocol.Unkey)), heard)
		}
	})
}

func TestAProgramThatDiesFreesTheFloorAndItsSuccessorIsUnkeyed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		g := newTalkGroup(t)
		_, talkers := g.join(t, "PDT", "8000", answerRequests)
		other, listeners := g.join(t, "other", "16000", answerRequests)
		talkers.latest().speak(time.Second)
		_ = talkers.latest().Stop()
		time.Sleep(quietAfter / 2)
		if c := other.State().Channels[0]; c.Sent != 1 || c.Sends != "" {
			t.Errorf("after the talker's death, the listener's channel is %+v", c)
		}
		time.Sleep(time.Minute)
		talkers.latest().speak(time.Second)
		if next := listeners.kill(); len(next.lines(protocol.Unkey)) == 0 {
			t.Error("the next program wasn't told to unkey")
		}
	})
}

func TestAProgramThatCannotUnkeyIsRestarted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		g := newTalkGroup(t)
		_, talkers := g.join(t, "PDT", "8000", answerRequests)
		keyed := false
		stuck, _ := g.join(t, "stuck", "8000", func(f *fake, m protocol.Message) {
			if m.Type == protocol.Unkey && keyed {
				keyed = false
				time.Sleep(2 * protocol.KeyWithin)
				f.say(`{"type":"error","id":%q,"why":"the relay sticks"}`, m.ID)
				return
			}
			keyed = keyed || m.Type == protocol.Key
			answerRequests(f, m)
		})
		talkers.latest().speak(time.Second)
		time.Sleep(time.Minute)
		wantFault(t, stuck, true, transports.FaultRestarted, "can't switch the transmitter off: the relay sticks")
	})
}

func TestTheRedKeyAndAnEmergencyCallRaiseAlertsOnlyForTheUnitsThatWereGiven(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		g := newTalkGroup(t)
		_, runs := g.join(t, "PDT", "8000", answerRequests)
		f := runs.latest()
		for range 2 {
			f.say(`{"type":"sos","id":"1","from":"7012345","lat":28.5,"lon":119.5,"group":"10002"}`)
			time.Sleep(time.Second)
			f.say(`{"type":"talk","from":"10822","emergency":true}`)
			f.speak(time.Second)
			f.say(`{"type":"end"}`)
		}
		answers := f.lines(protocol.OK)
		g.mu.Lock()
		defer g.mu.Unlock()
		if len(g.alerts) != 2 || len(answers) != 2 || len(g.bursts) != 2 || !g.bursts[0].Emergency {
			t.Fatalf("the alerts are %+v, the answers %+v, the bursts %+v", g.alerts, answers, g.bursts)
		}
		if key, call := g.alerts[0], g.alerts[1]; key.Unit != 10821 || key.Group != group || *key.Lat != 28.5 || call.Unit != 10800 {
			t.Errorf("the alerts are %+v", g.alerts)
		}
	})
}

func TestAnEmergencyCallDuringOurTransmissionRaisesAnAlert(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		g := newTalkGroup(t)
		_, talkers := g.join(t, "PDT", "8000", answerRequests)
		_, listeners := g.join(t, "other", "8000", answerRequests)
		talkers.latest().speak(time.Second)
		listeners.latest().say(`{"type":"talk","from":"7012345"}` + "\n" + `{"type":"talk","emergency":true}`)
		keys := listeners.latest().lines(protocol.Key)
		g.mu.Lock()
		defer g.mu.Unlock()
		if len(keys) != 1 || len(g.alerts) != 1 || g.alerts[0].Unit != 10821 {
			t.Errorf("after %d keys the alerts are %+v", len(keys), g.alerts)
		}
	})
}

func TestARefusedFirstUnkeyIsRepeatedAndAFaultUntilItWorks(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		worksAt := time.Now().Add(2 * troubleLasts)
		a, _ := newTalkGroup(t).join(t, "PDT", "8000", func(f *fake, m protocol.Message) {
			if m.Type == protocol.Unkey && time.Now().Before(worksAt) {
				f.say(`{"type":"error","id":%q,"why":"the relay sticks"}`, m.ID)
			} else {
				answerRequests(f, m)
			}
		})
		time.Sleep(2*troubleLasts - time.Minute)
		wantFault(t, a, true, transports.FaultTransmitter, "switch the transmitter off: the relay sticks")
		time.Sleep(2 * time.Minute)
		wantFault(t, a, true, "", "")
	})
}

func TestAnEndlessBurstIsStuckUntilItsSpeechStops(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, runs := newTalkGroup(t).join(t, "PDT", "8000", answerRequests)
		for range 62 {
			runs.latest().say(`{"type":"speech","data":"%s"}`, strings.Repeat("0000", 160))
			time.Sleep(time.Second)
		}
		for _, stuck := range []bool{true, false} {
			if c := a.State().Channels[0]; c.Stuck != stuck {
				t.Errorf("want stuck %t: %+v", stuck, c)
			}
			time.Sleep(2 * quietAfter)
		}
	})
}
