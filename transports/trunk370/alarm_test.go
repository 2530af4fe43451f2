package trunk370

import (
	"slices"
	"sync"
	"testing"
	"time"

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
		if want := []Alarm{{"a", 0, 10001, 2001}, {"a", 0, 0, 2002}, {"a", 0, 10001, 2003}}; !slices.Equal(got, want) {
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
