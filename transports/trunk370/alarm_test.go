package trunk370

import (
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/trunked"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

func TestAnEmergencyCallRaisesAnAlarmEvenIfNobodyCanHearIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		var mu sync.Mutex
		var got []Alarm
		g.slots[0].mu.Lock()
		g.deps.Alarm = func(a Alarm) { mu.Lock(); defer mu.Unlock(); got = append(got, a) }
		g.slots[0].mu.Unlock()
		for i, call := range []dmr.Call{
			{Source: 2000, Destination: 11001},
			{Source: 2001, Destination: 11001, Options: dmr.Emergency},
			{Source: 2001, Destination: 11001, Options: dmr.Emergency}, // the same emergency
			{Source: 2002, Destination: 777, Options: dmr.Emergency},   // no group here
			{Source: 2003, Destination: 11001, Options: dmr.Emergency | dmr.Privacy},
		} {
			a.talk(trunked.Speech{Slot: 1, Call: call, Frames: frames(1, 36)}, uint32(i+1))
			time.Sleep(2 * newAlarmAfter)
		}
		mu.Lock()
		defer mu.Unlock()
		if want := []Alarm{{"a", 0, 10001, 2001, ""}, {"a", 0, 0, 2002, ""}, {"a", 0, 10001, 2003, ""}}; !slices.Equal(got, want) {
			t.Errorf("%+v", got)
		}
	})
}

func TestNoAlarmIsDroppedWhenManyRadiosAreInAnEmergency(t *testing.T) {
	known, now := make(alarms), time.Now()
	for radio := range uint32(maxAlarms + 10) {
		if !known.fresh(radio, now, newAlarmAfter) {
			t.Fatalf("the alarm of radio %d is dropped", radio)
		}
	}
	if len(known) != maxAlarms {
		t.Errorf("%d radios are remembered", len(known))
	}
}

func TestAnEmergencyCallJustAfterTheLogInRaisesAnAlarm(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		alarms := make(chan Alarm, 8)
		g.slots[0].mu.Lock()
		g.deps.Alarm = func(a Alarm) { alarms <- a }
		g.slots[0].mu.Unlock()
		a.down.Store(true)
		time.Sleep(time.Second + time.Millisecond)
		a.down.Store(false)
		call := dmr.Call{Source: 2001, Destination: 11001, Options: dmr.Emergency}
		a.talk(trunked.Speech{Slot: 1, Call: call, Frames: frames(1, 36)}, 1)
		if time.Sleep(time.Second); len(alarms) != 1 {
			t.Errorf("%d alarms", len(alarms))
		}
	})
}

func TestAnEncryptedEmergencyCallWithoutItsHeaderRaisesAnAlarm(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		defer s.close()
		g, a := s.radio("a", nil, 10001)
		alarms := make(chan Alarm, 8)
		g.slots[0].mu.Lock()
		g.deps.Alarm = func(a Alarm) { alarms <- a }
		g.slots[0].mu.Unlock()
		call := dmr.Call{Source: 2001, Destination: 11001, Options: dmr.Emergency | dmr.Privacy}
		for _, x := range (trunked.Speech{Slot: 1, Call: call, Frames: frames(1, 54)}).Bursts(1) {
			if !x.Data {
				x.Call.Options = 0 // a repeater's packets don't carry them
				a.heard(&x)
			}
			time.Sleep(burstTime)
		}
		if time.Sleep(time.Second); len(alarms) != 1 {
			t.Errorf("%d alarms", len(alarms))
		}
	})
}

// smallest starts a system whose configuration has one slot with one group, and these further keys.
func (s *site) smallest(keys string) (*fakeSystem, *[]Alarm) {
	var system SystemSettings
	text := "{name: a, id: 9999, slots: [{slot: 1, groups: [{group: 10001, radios: 11001}]" + keys + "}]}"
	if err := yaml.Unmarshal([]byte(text), &system); err != nil {
		s.t.Fatal(err)
	}
	w, got := &fakeSystem{Radios: trunked.NewRadios()}, new([]Alarm)
	g, err := New(system.Config(Settings{}), Deps{
		Radio: radio.Deps{Talks: s.talks, Nets: s.nets, NewID: s.newID, Log: slog.New(slog.DiscardHandler)},
		Alarm: func(a Alarm) { *got = append(*got, a) },
	}, func(heard func(*dmr.Traffic)) System { w.heard = heard; return w })
	if err != nil {
		s.t.Fatal(err)
	}
	s.stops = append(s.stops, leaks.New(s.t).Run(g.Run))
	time.Sleep(time.Second)
	return w, got
}

func TestEveryCallForHelpSoundsWithTheSmallestConfiguration(t *testing.T) {
	for _, keys := range []string{"", ", emergency: false"} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			defer s.close()
			a, got := s.smallest(keys)
			key := dmr.NewControl(dmr.MobileData, dmr.SlotType{Type: dmr.Control}, dmr.EmergencyAlarm(2001, 11001))
			a.heard(&dmr.Traffic{Slot: 1, Stream: 1, Data: true, Type: dmr.Control, Burst: key})
			call := dmr.Call{Source: 2002, Destination: 11001, Options: dmr.Emergency}
			a.talk(trunked.Speech{Slot: 1, Call: call, Frames: frames(1, 36)}, 2)
			time.Sleep(newAlarmAfter)
			synctest.Wait()
			a.write(t, dmr.Address{Source: 2003, Destination: 11001, Group: true}, "有人被困")
			a.write(t, dmr.Address{Source: 2004, Destination: 11001, Group: true}, "一切正常")
			a.write(t, dmr.Address{Source: 2005, Destination: 5}, "快来吃饭") // to another radio
			a.write(t, dmr.Address{Source: 2006, Destination: 5}, "救命")
			want := []Alarm{{"a", 0, 10001, 2001, ""}, {"a", 0, 10001, 2002, ""}, {"a", 0, 10001, 2003, "有人被困"},
				{"a", 0, 0, 2006, "救命"}}
			if !slices.Equal(*got, want) {
				t.Errorf("with %q: %+v", keys, *got)
			}
		})
	}
}

// write has a radio send a text on slot 1.
func (w *fakeSystem) write(t *testing.T, to dmr.Address, body string) {
	p, err := dmr.Text{Address: to, Body: body}.Packet(1)
	if err != nil {
		t.Fatal(err)
	}
	bursts, err := p.Bursts(dmr.MobileData, 0, 2)
	if err != nil {
		t.Fatal(err)
	}
	for n, b := range bursts {
		typ, _ := b.SlotType()
		w.heard(&dmr.Traffic{Slot: 1, Stream: to.Source, Seq: byte(n), Data: true, Type: typ.Type, Burst: b})
	}
}
