package relay_test

import (
	"bytes"
	"context"
	"crypto/ecdh"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// Properties of typical thin bearers.
var (
	beidou    = bearer.Profile{Name: "beidou", Rate: 1240, Delay: 10 * time.Second, Frame: 78, Period: time.Minute, Lowest: fusion.Priority}
	shortwave = bearer.Profile{Name: "shortwave", Rate: 300, Delay: time.Second, Frame: 32, HalfDuplex: true, Lowest: fusion.Routine}
)

func boxKey(t testing.TB, s fusion.Site) *ecdh.PrivateKey {
	k, err := ecdh.X25519().NewPrivateKey(bytes.Repeat([]byte{byte(s)}, 32))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// startThin starts two sites that know each other's keys.
func startThin(t *testing.T, texts *relay.Texts) *pair { return startThinNodes(t, texts, nil) }

func startThinNodes(t *testing.T, texts *relay.Texts, elsewhere func() []fusion.Site) *pair {
	p := &pair{}
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for i := range 2 {
		self, other := fusion.Site(i+1), fusion.Site(2-i)
		p.records[i] = newRecord(t, self, other)
		p.relays[i] = relay.New(relay.Config{Self: self, Key: siteKey(self), Record: p.records[i], Box: boxKey(t, self),
			Texts: texts, Elsewhere: elsewhere})
		running.Go(func() { _ = p.relays[i].Run(ctx, func(context.Context) {}) })
	}
	t.Cleanup(func() {
		stop()
		running.Wait()
	})
	synctest.Wait()
	return p
}

// trafficMeter counts what crosses a thin link.
type trafficMeter struct {
	mu      sync.Mutex
	packets int
	octets  int
	lose    func() bool
}

func (w *trafficMeter) cross(packet []byte) (lost bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.packets++
	w.octets += len(packet)
	return w.lose != nil && w.lose()
}

func (w *trafficMeter) count() (packets, octets int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.packets, w.octets
}

func (p *pair) connectThin(profile bearer.Profile, lose func() bool) *trafficMeter {
	w := &trafficMeter{lose: lose}
	a, b := newThinPipe(1, 2, profile, w.cross)
	p.relays[0].UpThin(a)
	p.relays[1].UpThin(b)
	return w
}

func TestAMessageCrossesAThinBearerAndThenThereIsSilence(t *testing.T) {
	texts := new(relay.Texts)
	for _, profile := range []bearer.Profile{beidou, shortwave} {
		t.Run(profile.Name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				p := startThin(t, texts)
				w := p.connectThin(profile, nil)
				time.Sleep(5 * time.Minute)
				before, octets := w.count()
				t.Logf("%d packets, %d octets for a new site's definitions", before, octets)
				text := "塌方已致道路中断，三十五人被困，请求直升机增援"
				id := p.records[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: text, Precedence: fusion.Flash})
				began := time.Now()
				for p.records[1].texts(t)[id] != text {
					if time.Sleep(time.Second); time.Since(began) > 3*time.Minute {
						t.Fatal("the message didn't arrive")
					}
				}
				took := time.Since(began)
				time.Sleep(5 * time.Minute)
				st, err := p.relays[0].Status()
				if err != nil || st[0].Waiting != 0 {
					t.Errorf("%+v, %v", st, err)
				}
				packets, after := w.count()
				t.Logf("delivered in %v, %d packets, %d octets in both directions", took, packets-before, after-octets)
				time.Sleep(20 * time.Minute)
				if still, _ := w.count(); still != packets {
					t.Errorf("%d packets in twenty idle minutes", still-packets)
				}
			})
		})
	}
}

func TestWhatIsLostOnAThinBearerIsSentAgainAndComesOnce(t *testing.T) {
	texts := new(relay.Texts)
	for _, profile := range []bearer.Profile{beidou, shortwave} {
		t.Run(profile.Name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				p, rnd := startThin(t, texts), rand.New(rand.NewPCG(1, 2))
				p.connectThin(profile, func() bool { return rnd.IntN(5) == 0 })
				for i := range 4 {
					m := numberedMessage(i)
					m.Precedence, m.Text = fusion.Precedence(i%3), strings.Repeat(m.Text, 1+8*i*i)
					p.records[0].do(t, command.MessagePost, m)
				}
				time.Sleep(30 * time.Minute)
				if got := p.records[1].texts(t); len(got) != 4 {
					t.Errorf("%d messages of 4", len(got))
				}
				time.Sleep(30 * time.Minute)
				if st, err := p.relays[0].Status(); err != nil || st[0].Waiting != 0 {
					t.Errorf("%+v, %v", st, err)
				}
			})
		})
	}
}

func TestACardIsSparedWhatHasArrivedByAWire(t *testing.T) {
	texts := new(relay.Texts)
	bubble.Test(t, func(t *testing.T) {
		p := startThin(t, texts)
		w := p.connectThin(beidou, nil)
		time.Sleep(5 * time.Minute)
		m := numberedMessage(1)
		m.Precedence, m.Text = fusion.Priority, ""
		for rnd := rand.New(rand.NewPCG(1, 2)); len(m.Text) < 3000; {
			m.Text += string(rune('一' + rnd.IntN(5000))) // text that can't be compressed
		}
		id := p.records[0].do(t, command.MessagePost, m)
		time.Sleep(3 * time.Minute)
		p.connect()
		time.Sleep(time.Minute)
		if p.records[1].texts(t)[id] != m.Text {
			t.Fatal("the message didn't arrive by the wire")
		}
		before, _ := w.count()
		time.Sleep(20 * time.Minute)
		if after, _ := w.count(); after-before > 5 { // the other end requests the rest a few times
			t.Errorf("%d Beidou packets in the twenty minutes after delivery", after-before)
		}
	})
}

func TestAnOrderOvertakesTheAnnouncementsOfEmergencyCalls(t *testing.T) {
	texts := new(relay.Texts)
	bubble.Test(t, func(t *testing.T) {
		p, group := startThin(t, texts), []fusion.Number{10100}
		p.connectThin(beidou, nil)
		p.records[0].do(t, command.MessagePost, state.Message{From: 10001, To: group, Text: "试", Precedence: fusion.Flash})
		time.Sleep(10 * time.Minute)
		const calls = 5
		for range calls {
			p.records[0].do(t, command.BurstIndex, state.Burst{Groups: group, Talker: 10001, Name: "张",
				Start: state.MillisOf(time.Now()), Duration: 8000, Heard: 8000, Codec: "opus", Size: 9000,
				File: "sha256:" + strings.Repeat("a7", 32), Precedence: fusion.FlashOverride, Emergency: true})
			time.Sleep(10 * time.Second)
		}
		order := state.Message{From: 10001, To: group, Text: "立即撤离", Precedence: fusion.Flash}
		id, given := p.records[0].do(t, command.MessagePost, order), time.Now()
		for p.records[1].texts(t)[id] == "" && time.Since(given) < time.Hour {
			time.Sleep(time.Second)
		}
		if took := time.Since(given); took > beidou.Period+beidou.Delay {
			t.Errorf("the order took %v, more than one slot", took)
		}
		time.Sleep(time.Hour)
		announced, err := state.Find(p.records[1], (*state.View).Bursts, state.BurstFilter{})
		if len(announced) != calls {
			t.Errorf("%d calls are announced: %v", len(announced), err)
		}
	})
}

func TestABusyNodeUsesItsCardOnceAnotherNodesFibreIsGone(t *testing.T) {
	texts := new(relay.Texts)
	bubble.Test(t, func(t *testing.T) {
		cut := time.Now().Add(10 * time.Second)
		p := startThinNodes(t, texts, func() []fusion.Site {
			if time.Now().Before(cut) {
				return []fusion.Site{2}
			}
			return nil
		})
		p.connectThin(shortwave, nil)
		time.Sleep(5 * time.Second)
		id := p.records[0].do(t, command.MessagePost, numberedMessage(int(fusion.Routine)))
		for i := range fusion.Number(120) {
			p.records[0].do(t, command.UnitSet, state.Unit{Number: 10200 + i, Name: "队员", Kind: state.PersonUnit})
			time.Sleep(time.Second / 2)
		}
		if p.records[1].texts(t)[id] == "" {
			t.Error("the message is still left to the other node")
		}
	})
}
