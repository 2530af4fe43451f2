package trunk370

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/trunked"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
	"github.com/guantong-net/guantong/transports/trunk370/dmr/fec"
	"github.com/guantong-net/guantong/transports/trunk370/homebrew"
)

// site is a node's conversations without a journal.
type site struct {
	t       *testing.T
	sw      *voice.Switch
	talks   *talk.Exchange
	nets    *radio.Nets
	talkers *Talkers
	ids     atomic.Uint64
	stops   []func() // end its gateways
}

func newSite(t *testing.T) *site {
	s := &site{t: t, nets: radio.NewNets("n1"), talkers: NewTalkers(), sw: voice.New(voice.Config{}, voice.Deps{})}
	s.talks = talk.New(talk.Deps{
		Switch: s.sw, Recorder: noRecorder{}, Groups: func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, NewID: s.newID, Note: func(talk.FloorEvent) {}, Self: "n1", Site: 1, Log: slog.New(slog.DiscardHandler),
	})
	return s
}

func (s *site) close() {
	for _, stop := range s.stops {
		stop()
	}
	s.talks.Close()
	s.sw.Close()
}

func (s *site) newID() (id fusion.ID) {
	binary.BigEndian.PutUint64(id[:], s.ids.Add(1))
	return id
}

type noRecorder struct{}

func (noRecorder) Begin(talk.BurstInfo) talk.Recording { return noRecorder{} }
func (noRecorder) Packet(*voice.Packet)                {}
func (noRecorder) End(string, time.Time)               {}

// fakeSystem is a radio system that is connected without delay.
type fakeSystem struct {
	*trunked.Radios
	heard func(*dmr.Traffic)
	down  atomic.Bool
	sent  atomic.Int32 // bursts
	host  hostQueue
}

// hostQueue is the queue of MMDVMHost at the far end, which sends one burst every 60 ms.
type hostQueue struct {
	mu      sync.Mutex
	empty   time.Time     // when everything is sent
	longest time.Duration // the longest queue so far
}

// hostRoom is the size of MMDVMHost's queue.
const hostRoom = 138 * burstTime

func (h *hostQueue) take(t *dmr.Traffic) {
	bursts := 1
	switch {
	case t.Data && t.Type == dmr.Control:
		bursts = 15 // MMDVMHost makes 15 preambles out of one
	case t.Data && t.Type == dmr.DataHeader:
		bursts = 3 // and adds two pauses
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if now := time.Now(); h.empty.Before(now) {
		h.empty = now
	}
	h.empty = h.empty.Add(time.Duration(bursts) * burstTime)
	h.longest = max(h.longest, time.Until(h.empty))
}

func (w *fakeSystem) Run(ctx context.Context) error {
	<-ctx.Done()
	return nil
}

func (w *fakeSystem) Send(t *dmr.Traffic) error {
	w.sent.Add(1)
	w.host.take(t)
	w.Hear(*t, true)
	return nil
}

func (w *fakeSystem) State() transports.GatewayState {
	return transports.GatewayState{Up: !w.down.Load()}
}

// talk sends a call, and returns at its end.
func (w *fakeSystem) talk(s trunked.Speech, stream uint32) {
	voice := -1
	for _, t := range s.Bursts(stream) {
		if !t.Data {
			voice++
		}
		lost := t.Data && (t.Type == dmr.VoiceHeader && s.NoHeader || t.Type == dmr.Terminator && s.NoEnd) || !t.Data && s.Lose != nil && s.Lose(voice)
		if !lost {
			w.heard(&t)
		}
		time.Sleep(burstTime)
	}
}

// radio adds a system whose slot 1 is in the given groups. Radios know group 10001 as 11001, and so on.
func (s *site) radio(name string, texts func(Text), groups ...fusion.Number) (*Gateway, *fakeSystem) {
	s.t.Helper()
	var routes []radio.Route
	for i, g := range groups {
		routes = append(routes, radio.Route{Group: g, Net: name + "/" + g.String(), Address: uint32(g) + 1000, Priority: uint8(10 - i)})
	}
	return s.slot(name, texts, routes...)
}

// slot adds a system with one slot.
func (s *site) slot(name string, texts func(Text), routes ...radio.Route) (*Gateway, *fakeSystem) {
	s.t.Helper()
	w := &fakeSystem{Radios: trunked.NewRadios()}
	slot := Slot{Number: 1, Routes: routes}
	var keep func(Text, func())
	if texts != nil {
		keep = func(t Text, kept func()) { texts(t); kept() }
	}
	g, err := New(Config{Name: name, Colour: 1, Radio: 9999, Slots: []Slot{slot}, OwnKind: true}, Deps{
		Radio: radio.Deps{Talks: s.talks, Nets: s.nets, NewID: s.newID, Log: slog.New(slog.DiscardHandler)}, Text: keep, Talkers: s.talkers,
	}, func(heard func(*dmr.Traffic)) System {
		w.heard = heard
		return w
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.stops = append(s.stops, leaks.New(s.t).Run(g.Run))
	time.Sleep(time.Second)
	return g, w
}

// frames makes vocoder frames that name their speaker.
func frames(speaker byte, n int) (list []dmr.Frame) {
	for i := range n {
		list = append(list, dmr.Frame{0x55, speaker, byte(i >> 8), byte(i)})
	}
	return list
}

// framesOf returns one speaker's frames of a call.
func framesOf(c trunked.Heard, speaker byte) (list []dmr.Frame) {
	for _, f := range c.Frames {
		if f[0] == 0x55 && f[1] == speaker {
			list = append(list, f)
		}
	}
	return list
}

func TestSpeechPassesUntouchedBetweenDMRSystems(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		_, a := s.radio("a", nil, 10001)
		_, b := s.radio("b", nil, 10001)
		sent := frames(1, 60)
		a.talk(trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2001, Destination: 11001, Options: dmr.Emergency}, Name: "岩坦一号", Frames: sent}, 7)
		time.Sleep(3 * time.Second)
		calls := b.Calls()
		if len(calls) != 1 || !slices.Equal(framesOf(calls[0], 1), sent) || calls[0].Ended.IsZero() {
			t.Fatalf("%d calls; of %d frames %d came", len(calls), len(sent), len(framesOf(calls[0], 1)))
		}
		if c := calls[0]; c.Call.Destination != 11001 || c.Call.Options&dmr.Emergency == 0 || c.Name == "" {
			t.Errorf("%+v, called %q", c.Call, c.Name)
		}
		if got := a.Calls(); len(got) != 0 {
			t.Errorf("%d calls came back to where they came from", len(got))
		}
		if faults := append(a.Faults(), b.Faults()...); len(faults) > 0 {
			t.Error(faults)
		}
	})
}

func TestOtherSystemsShowWhoTalksAndWhere(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		_, a := s.radio("a", nil, 10001)
		_, b := s.radio("b", nil, 10001)
		place := dmr.Place{Latitude: 28.125, Longitude: 112.5, Accuracy: 20} // exact in the units of DMR
		sendCall := func(stream uint32, name string, frames []dmr.Frame) {
			a.talk(trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2001, Destination: 11001}, Name: name, Place: place, Frames: frames}, stream)
			time.Sleep(3 * time.Second)
		}
		sendCall(1, "李四", frames(1, 250)) // his name comes in the middle of the call
		sendCall(2, "", frames(2, 250))   // his name is known by now
		calls := b.Calls()
		if len(calls) != 2 {
			t.Fatalf("%d calls", len(calls))
		}
		for _, c := range calls {
			if c.Name != "2001 李四 a" || c.Place != place {
				t.Errorf("the other radios show %q at %+v", c.Name, c.Place)
			}
		}
		if faults := b.Faults(); len(faults) > 0 {
			t.Error(faults)
		}
	})
}

// Callers from outside have no number in the radio system.
func TestRadiosShowWhoRaisesAnEmergencyAfterAnotherCaller(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		names, silence := []string{"13800001111", "13900002222"}, dmr.Silence()
		for i, name := range names {
			if err := g.slots[0].Key(radio.Transmission{Name: name, Emergency: i == 1, Route: radio.Route{Address: 11001}}); err != nil {
				t.Fatal(err)
			}
			for range 60 {
				g.slots[0].Send(slices.Repeat(silence[:], 3))
				time.Sleep(burstTime)
			}
		}
		g.slots[0].Unkey()
		var shown []string
		for _, c := range a.Calls() {
			shown = append(shown, c.Name)
		}
		if !slices.Equal(shown, names) {
			t.Errorf("the radios show %q", shown)
		}
	})
}

func TestCallWithoutItsHeaderOrEndIsHeard(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		_, b := s.radio("b", nil, 10001)
		for i := range 2 {
			a.talk(trunked.Speech{
				Slot: 1, Call: dmr.Call{Source: 2001, Destination: 11001}, Frames: frames(byte(i), 36), NoHeader: true, NoEnd: true, Lose: func(n int) bool { return n == 4 || n == 5 },
			}, uint32(i+1))
			time.Sleep(5 * time.Second)
		}
		calls := b.Calls()
		if len(calls) != 2 {
			t.Fatalf("%d calls", len(calls))
		}
		for i, c := range calls {
			if got := framesOf(c, byte(i)); len(got) != 30 || c.Ended.IsZero() {
				t.Errorf("call %d: %d frames, ended %v", i, len(got), c.Ended)
			}
		}
		if st := g.State(); st.Bad["without_end"] != 2 {
			t.Error(st.Bad)
		}
		if faults := b.Faults(); len(faults) > 0 {
			t.Error(faults)
		}
	})
}

func TestAWeakCallerIsNotTakenForAnEncryptedOne(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		_, b := s.radio("b", nil, 10001)
		// sendCall sends a call without its header. private says which voice bursts claim to be encrypted.
		sendCall := func(stream uint32, private func(n int) bool) {
			n := 0
			for _, x := range (trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2001, Destination: 11001}, Frames: frames(byte(stream), 54)}).Bursts(stream) {
				if !x.Data {
					if emb, fragment, ok := x.Burst.Embedded(); ok && x.Index > 0 && private(n) {
						emb.Privacy = true
						x.Burst.SetEmbedded(emb, fragment)
					}
					n++
				}
				if x.Type != dmr.VoiceHeader || !x.Data {
					a.heard(&x)
				}
				time.Sleep(burstTime)
			}
			time.Sleep(5 * time.Second)
		}
		sendCall(1, func(n int) bool { return n%6 == 2 || n%6 == 3 })
		sendCall(2, func(int) bool { return true })
		calls := b.Calls()
		if len(calls) == 0 || len(framesOf(calls[0], 1)) != 54 {
			t.Errorf("%d calls; the weak caller is cut off", len(calls))
		}
		if len(calls) > 1 && len(framesOf(calls[1], 2)) > 12 {
			t.Errorf("noise is heard: %d frames", len(framesOf(calls[1], 2)))
		}
		if n := g.State().Bad["encrypted"]; n != 1 {
			t.Errorf("%d encrypted calls", n)
		}
	})
}

func TestRadioChoosesItsGroup(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001, 10002)
		_, one := s.radio("one", nil, 10001)
		_, two := s.radio("two", nil, 10002)
		a.talk(trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2001, Destination: 11002}, Frames: frames(1, 18)}, 1)
		time.Sleep(5 * time.Second)
		// These reach nobody: a number without a talk group, an unused slot, an encrypted call.
		a.talk(trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2001, Destination: 777}, Frames: frames(2, 18)}, 2)
		a.talk(trunked.Speech{Slot: 2, Call: dmr.Call{Source: 2001, Destination: 11002}, Frames: frames(2, 18)}, 3)
		a.talk(trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2001, Destination: 11002, Options: dmr.Privacy}, Frames: frames(2, 18)}, 4)
		time.Sleep(5 * time.Second)
		if n, m := len(one.Calls()), len(two.Calls()); n != 0 || m != 1 {
			t.Errorf("%d and %d calls", n, m)
		}
		if bad := g.State().Bad; bad["other_slot"] == 0 || bad["encrypted"] != 1 {
			t.Error(bad)
		}
	})
}

func TestManyTextsInARowReachTheRadios(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		var want []string
		for i := range 8 {
			want = append(want, fmt.Sprint(i, strings.Repeat("岩坦溪水位上涨", 1+4*i)))
			if err := g.Write(Outgoing{Slot: 1, Group: 10001, From: 10811, Body: want[i]}); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(2 * time.Minute)
		var got []string
		for _, text := range a.Texts() {
			got = append(got, text.Body)
		}
		if got = slices.Compact(got); !slices.Equal(got, want) {
			t.Errorf("%q arrived", got)
		}
		if a.host.longest > hostRoom/2 {
			t.Errorf("%v wait at the repeater, which has room for %v", a.host.longest, hostRoom)
		}
	})
}

func TestATextWaitsUntilTheSlotIsQuiet(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		b := dmr.NewControl(dmr.MobileData, dmr.SlotType{Colour: 1, Type: dmr.Control}, dmr.EmergencyAlarm(2001, 11001))
		a.heard(&dmr.Traffic{Slot: 1, Stream: 1, Data: true, Type: dmr.Control, Burst: b})
		if err := g.Write(Outgoing{Slot: 1, Group: 10001, From: 10811, Body: "撤离到学校"}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(400 * time.Millisecond)
		a.host.mu.Lock()
		early := a.host.longest > 0
		a.host.mu.Unlock()
		if early {
			t.Error("the text is sent right after another transmission, where hblink3 drops it")
		}
		time.Sleep(20 * time.Second)
		if texts := a.Texts(); len(texts) == 0 {
			t.Error("the text isn't sent at all")
		}
	})
}

func TestTheTalkersAliasAndPositionAreTaken(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		var fixes []Fix
		g.deps.Located = func(f Fix) { fixes = append(fixes, f) }
		place := dmr.Place{Latitude: 28.125, Longitude: 112.5, Accuracy: 20} // exact in the units of DMR
		// sendCall sends a call with a position in its speech, the way MMDVMHost passes it on.
		sendCall := func(stream uint32, from uint32, embedded []dmr.LC) {
			n, parts := 0, [4][4]byte{}
			for _, x := range (trunked.Speech{Slot: 1, Call: dmr.Call{Source: from, Destination: 11001}, Frames: frames(1, 72)}).Bursts(stream) {
				if emb, _, ok := x.Burst.Embedded(); !x.Data && ok && x.Index > 0 && x.Index < 5 && n/6 < len(embedded) {
					parts = fec.EncodeEmbedded(embedded[n/6])
					x.Burst.SetEmbedded(emb, parts[x.Index-1])
				}
				if !x.Data {
					n++
				}
				a.heard(&x)
				time.Sleep(burstTime)
			}
		}
		sendCall(1, 2001, []dmr.LC{place.LC(), place.LC()})
		if want := []Fix{{"a", 2001, place}}; !slices.Equal(fixes, want) {
			t.Errorf("%+v", fixes)
		}
		// During the next call, alias and position come as the repeater's notices.
		go sendCall(2, 2002, nil)
		time.Sleep(time.Second)
		for _, lc := range dmr.Alias("Li Si") {
			g.Told(homebrew.Notice{Radio: 2001, LC: lc}) // from another radio
			g.Told(homebrew.Notice{Radio: 2002, LC: lc})
		}
		g.Told(homebrew.Notice{Radio: 2002, LC: place.LC()})
		g.Told(homebrew.Notice{Place: place})
		time.Sleep(100 * time.Millisecond)
		if heard := g.State().Channels[0].Heard; heard != "Li Si 2002" {
			t.Errorf("%q talks", heard)
		}
		if want := []Fix{{"a", 2001, place}, {"a", 2002, place}, {"a", 0, place}}; !slices.Equal(fixes, want) {
			t.Errorf("%+v", fixes)
		}
		time.Sleep(5 * time.Second)
	})
}

func TestTextsGoBothWaysAndOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		var got []Text
		g, a := s.radio("a", func(text Text) { got = append(got, text) }, 10001)
		// From radios, each twice: to a group, to the gateway, and to another radio.
		for i, to := range []dmr.Address{{Source: 2001, Destination: 11001, Group: true}, {Source: 2002, Destination: 9999}, {Source: 2003, Destination: 5}} {
			for again := range 2 {
				p, err := dmr.Text{Address: to, Dialect: dmr.Dialect(i), Body: "水位上涨"}.Packet(1)
				if err != nil {
					t.Fatal(err)
				}
				if !to.Group {
					p.Format, p.Service, p.Wanted = dmr.Confirmed, dmr.IP, true
				}
				bursts, err := p.Bursts(dmr.MobileData, 1, 2)
				if err != nil {
					t.Fatal(err)
				}
				for n, b := range bursts {
					typ, _ := b.SlotType()
					a.heard(&dmr.Traffic{Slot: 1, Stream: uint32(10*i + again), Seq: byte(n), Data: true, Type: typ.Type, Burst: b, Call: dmr.Call{Source: to.Source, Destination: to.Destination, Unit: !to.Group}})
				}
			}
		}
		if want := []Text{{"a", 1, 10001, 2001, "水位上涨"}, {"a", 1, 0, 2002, "水位上涨"}}; !slices.Equal(got, want) {
			t.Errorf("%+v", got)
		}
		// To radios: to the group, and to one radio.
		if err := g.Write(Outgoing{Slot: 1, Group: 10001, From: 10811, Body: "撤离到学校"}); err != nil {
			t.Fatal(err)
		}
		if err := g.Write(Outgoing{Slot: 1, Group: 10001, Radio: 2001, Body: "收到"}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(20 * time.Second)
		texts := slices.Compact(a.Texts())
		if len(texts) != 2 || texts[0] != (dmr.Text{Address: dmr.Address{Source: 10811, Destination: 11001, Group: true}, Body: "撤离到学校"}) || texts[1].Source != 9999 || texts[1].Destination != 2001 {
			t.Errorf("%+v", texts)
		}
		if faults := a.Faults(); len(faults) > 0 {
			t.Error(faults)
		}
	})
}

func TestATextIsAcknowledgedOnlyOnceItIsKept(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		var kept func()
		g.deps.Text = func(_ Text, f func()) { kept = f }
		p, err := dmr.Text{Address: dmr.Address{Source: 2002, Destination: 9999}, Dialect: 1, Body: "水位上涨"}.Packet(1)
		p.Format, p.Service, p.Wanted = dmr.Confirmed, dmr.IP, true
		bursts, err2 := p.Bursts(dmr.MobileData, 1, 2)
		if err != nil || err2 != nil {
			t.Fatal(err, err2)
		}
		send := func(stream uint32) {
			for n, b := range bursts {
				typ, _ := b.SlotType()
				a.heard(&dmr.Traffic{Slot: 1, Stream: stream, Seq: byte(n), Data: true, Type: typ.Type, Burst: b,
					Call: dmr.Call{Source: 2002, Destination: 9999, Unit: true}})
			}
		}
		isAnswered := func() bool {
			time.Sleep(duplicateWindow / 3)
			return a.sent.Swap(0) > 0
		}
		send(1)
		if send(2); isAnswered() {
			t.Error("it is acknowledged before it is kept")
		}
		if kept(); !isAnswered() {
			t.Error("it isn't acknowledged")
		}
		if send(3); !isAnswered() {
			t.Error("its repetition isn't acknowledged")
		}
	})
}

func TestARadioRaisesAnAlarmWithoutAWord(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		var got []Alarm
		g.deps.Alarm = func(a Alarm) { got = append(got, a) }
		press := func(radio, group uint32) {
			block := dmr.EmergencyAlarm(radio, group)
			for n := range 4 { // a radio sends several for each try
				b := dmr.NewControl(dmr.MobileData, dmr.SlotType{Colour: 1, Type: dmr.Control}, block)
				a.heard(&dmr.Traffic{Slot: 1, Stream: radio, Seq: byte(n), Data: true, Type: dmr.Control, Burst: b})
				time.Sleep(burstTime)
			}
		}
		press(2001, 11001)
		press(2002, 777)
		time.Sleep(newAlarmAfter / 2)
		press(2001, 11001) // a repetition, since nobody has acknowledged the alarm
		time.Sleep(2 * newAlarmAfter)
		press(2001, 11001)
		if want := []Alarm{{"a", 0, 10001, 2001, ""}, {"a", 0, 0, 2002, ""}, {"a", 0, 10001, 2001, ""}}; !slices.Equal(got, want) {
			t.Errorf("%+v", got)
		}
	})
}

func TestACallToNobodyIsNoFault(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		_, a := s.radio("a", nil, 10001)
		g, b := s.slot("b", nil, radio.Route{Group: 10001, Net: "b", Address: 9999 | UnitCall})
		talk := func(from *fakeSystem, call dmr.Call, stream uint32) {
			from.talk(trunked.Speech{Slot: 1, Call: call, Frames: frames(byte(stream), 60)}, stream)
			time.Sleep(5 * time.Second)
		}
		// No radio of b has called yet, so there is nobody to answer.
		talk(a, dmr.Call{Source: 2001, Destination: 11001}, 1)
		if state := g.State().Channels[0]; state.Failed > 0 || len(b.Calls()) > 0 {
			t.Errorf("%+v", state)
		}
		talk(b, dmr.Call{Source: 2002, Destination: 9999, Unit: true}, 2)
		talk(a, dmr.Call{Source: 2001, Destination: 11001}, 3)
		calls := b.Calls()
		if len(calls) != 1 || calls[0].Call != (dmr.Call{Source: 2001, Destination: 2002, Unit: true}) {
			t.Errorf("%+v", calls)
		}
	})
}

func TestTheSameWordsMayBeWrittenTwice(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		got := 0
		_, a := s.radio("a", func(Text) { got++ }, 10001)
		for _, sequence := range []byte{1, 1, 2, 2} { // the radio sends each text twice
			p, err := dmr.Text{Address: dmr.Address{Source: 2001, Destination: 11001, Group: true}, Body: "收到"}.Packet(sequence)
			if err != nil {
				t.Fatal(err)
			}
			bursts, err := p.Bursts(dmr.MobileData, 1, 0)
			if err != nil {
				t.Fatal(err)
			}
			for _, b := range bursts {
				typ, _ := b.SlotType()
				a.heard(&dmr.Traffic{Slot: 1, Stream: uint32(sequence), Data: true, Type: typ.Type, Burst: b})
			}
			time.Sleep(time.Second)
		}
		if got != 2 {
			t.Errorf("%d texts came", got)
		}
	})
}

// MMDVMHost drops what it hasn't sent when another call begins.
func TestACallWaitsForTheEndOfTheOneBefore(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		_, a := s.radio("a", nil, 10001)
		_, b := s.radio("b", nil, 10001)
		_, c := s.radio("c", nil, 10001)
		a.talk(trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2001, Destination: 11001}, Frames: frames(1, 90)}, 1)
		// The next call's header is lost, so the emergency becomes known only in the middle of the call.
		n := 0
		for _, x := range (trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2002, Destination: 11001, Options: dmr.Emergency}, Frames: frames(2, 96)}).Bursts(2) {
			x.Call.Options = 0 // UDP doesn't carry the options
			if !x.Data {
				n++
			}
			if n > 2 {
				b.heard(&x)
			}
			time.Sleep(burstTime)
		}
		time.Sleep(5 * time.Second)
		calls := c.Calls()
		if len(calls) != 2 || calls[1].Call.Options != dmr.Emergency || len(framesOf(calls[1], 2)) != 96-6 {
			t.Fatalf("%d calls, the last one %+v", len(calls), calls[len(calls)-1].Call)
		}
		if pause := calls[1].Began.Sub(calls[0].Ended); pause < hostDelay*burstTime {
			t.Errorf("the second call begins only %v after the end of the first", pause)
		}
		if faults := c.Faults(); len(faults) > 0 {
			t.Error(faults)
		}
	})
}

func TestTwoCallsOfOneTalkerInARowAreTwo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		_, a := s.radio("a", nil, 10001)
		_, b := s.radio("b", nil, 10001)
		for i := range 2 {
			a.talk(trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2001, Destination: 11001}, Frames: frames(byte(i), 36)}, uint32(i+1))
		}
		time.Sleep(5 * time.Second)
		calls := b.Calls()
		if len(calls) != 2 {
			t.Fatalf("%d calls", len(calls))
		}
		for i, c := range calls {
			if n := len(framesOf(c, byte(i))); n != 36 || c.Ended.IsZero() {
				t.Errorf("call %d: %d frames, ended %v", i, n, c.Ended)
			}
		}
	})
}
