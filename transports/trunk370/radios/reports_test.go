package radios

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
	"github.com/guantong-net/guantong/transports/trunk370"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// radioSite has units 10821 to 10824. All but the last one are members of the radios' group.
func radioSite(t *testing.T) (*Reports, func(command.Type, any)) {
	t.Helper()
	r, err := memstate.New()
	if err != nil {
		t.Fatal(err)
	}
	do := func(typ command.Type, payload any) {
		t.Helper()
		if err := r.Do(typ, payload); err != nil {
			t.Fatal(err)
		}
	}
	do(command.GroupSet, state.Group{Number: 10001, Name: "搜救", Kind: state.TalkGroup})
	for unit := fusion.Number(10821); unit <= 10824; unit++ {
		do(command.UnitSet, state.Unit{Number: unit, Name: unit.String(), Kind: state.PersonUnit})
		if unit < 10824 {
			do(command.MemberSet, state.Member{Group: 10001, Unit: unit, Talk: true})
		}
	}
	cfg := trunk370.Config{Slots: []trunk370.Slot{{Number: 1, Unit: 10870, Routes: []radio.Route{{Group: 10001, Address: 1}}}, {Number: 2, Unit: 10870}}}
	return NewReports(1, cfg, carrying(4602002, 10824), Deps{
		Record: r, Namesakes: NewNamesakes(r, time.Now().Add(-time.Second), gossip.Alone), Log: slog.New(slog.DiscardHandler),
	}), do
}

func TestAPositionIsOfTheUnitThatCarriesTheRadio(t *testing.T) {
	w, do := radioSite(t)
	now := state.Millis(time.Now().UnixMilli())
	phone, radio := state.Fix{Unit: 10822, Lat: 28, Lon: 120, At: now}, state.Fix{Unit: 10823, Lat: 28, Lon: 120, At: now}
	do(command.FixSet, phone)
	do(command.FixSet, radio)
	w.deps.Namesakes.note(radio)
	for name, test := range map[string]struct {
		radio uint32
		want  []fusion.Number
	}{
		"the repeater":                            {0, []fusion.Number{10870}},
		"a radio that is listed":                  {4602002, []fusion.Number{10824}},
		"one with the number of a member":         {10821, []fusion.Number{10821}},
		"one whose unit's telephone says where":   {10822, nil},
		"one that said itself where it was":       {10823, []fusion.Number{10823}},
		"one with the number of somebody else":    {10824, nil},
		"one with the number of another site":     {20821, nil},
		"one with a number that no unit can have": {7, nil},
	} {
		if got := w.unitsAt(test.radio); !slices.Equal(got, test.want) {
			t.Errorf("%s, %d: %v, want %v", name, test.radio, got, test.want)
		}
	}
}

func TestAPositionThatTheRecordDidNotTakeHoldsUpNoneAfterIt(t *testing.T) {
	w, do := radioSite(t)
	fix := state.Fix{Unit: 10823, Lat: 28, Lon: 120, At: state.Millis(time.Now().UnixMilli())}
	do(command.FixSet, fix)
	for range 3 { // only the first one is in the record
		w.deps.Namesakes.note(fix)
		if got := w.unitsAt(10823); !slices.Equal(got, []fusion.Number{10823}) {
			t.Fatalf("%v", got)
		}
		fix.At++
	}
}

func TestAnAlarmIsOfTheUnitThatCarriesTheRadio(t *testing.T) {
	w, _ := radioSite(t)
	for radio, want := range map[uint32]fusion.Number{4602002: 10824, 10821: 10821, 555: 10870} {
		a := w.alert(trunk370.Alarm{Gateway: "yantan", Unit: 10870, Group: 10001, Radio: radio})
		if a.Unit != want || a.Group != 10001 {
			t.Errorf("radio %d: %+v", radio, a)
		}
	}
}

// The slot's own unit and the listed one are unknown, but another slot's unit is known.
func TestAnAlarmOfAnUnknownUnitIsOfTheRepeater(t *testing.T) {
	w, do := radioSite(t)
	do(command.UnitSet, state.Unit{Number: 10870, Name: "鱼滩中继台", Kind: state.GatewayUnit})
	w.people = carrying(555, 10899)
	if got := w.alert(trunk370.Alarm{Radio: 555, Unit: 10898}); got.Unit != 10870 {
		t.Errorf("%+v", got)
	}
}

// bus carries the messages of a topic between nodes.
type bus []gossip.Handler

func (b *bus) open(_ string, h gossip.Handler) gossip.Topic {
	*b = append(*b, h)
	return busTopic{b, h}
}

type busTopic struct {
	bus *bus
	own gossip.Handler
}

func (busTopic) Send(string, []byte) {}

func (t busTopic) Broadcast(m []byte) {
	for _, h := range *t.bus {
		if h != t.own {
			h.Hear("other", m)
		}
	}
}

// The radio moves from the repeater of one node to that of another.
func TestEveryNodeKnowsWhichPositionsCameFromRadios(t *testing.T) {
	w, do := radioSite(t)
	var site bus
	began := time.Now().Add(-time.Minute)
	a, b := NewNamesakes(w.deps.Record, began, site.open), NewNamesakes(w.deps.Record, began, site.open)
	now := time.Now()
	fix := state.Fix{Unit: 10821, Lat: 28, Lon: 120, At: state.Millis(now.Add(-time.Second).UnixMilli())}
	for range 2 * maxFixesKept { // only the first one is in the record
		a.note(fix)
		if len(b.radioFixes[10821]) == 1 {
			do(command.FixSet, fix)
		}
		if !a.carries(10821, w.groups(), now) || !b.carries(10821, w.groups(), now) {
			t.Fatal("the other node takes the radio's position for the telephone's")
		}
		fix.At++
	}
	fix.At = state.Millis(now.UnixMilli())
	do(command.FixSet, fix) // from the telephone
	if a.carries(10821, w.groups(), now) || b.carries(10821, w.groups(), now) {
		t.Error("the radio moves the unit although its telephone says where it is")
	}
}

func TestAPositionIsWrittenDown(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w, _ := radioSite(t)
		server := leaks.New(t)
		defer leaks.New(t).Run(newAir(t).texts.Run)()
		defer server.Run(func(ctx context.Context) error { w.Run(ctx); return nil })()
		w.Located(trunk370.Fix{Radio: 10821, Place: dmr.Place{Latitude: 28, Longitude: 120}})
		synctest.Wait()
		if at, known := state.Find(w.deps.Record, (*state.View).Fix, 10821); !known || at.Lat != 28 {
			t.Errorf("%+v", at)
		}
	})
}

func TestARepeatedAlarmRaisesAnAlertOnceTheLastIsCleared(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r, do := radioSite(t)
		r.deps.Raise = func(_ string, alert func() state.Alert) { do(command.AlertRaise, alert()) }
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go r.Run(ctx)
		alarm := trunk370.Alarm{Gateway: "消防", Radio: 4602002}
		r.Alarmed(alarm)
		for range 2 {
			r.AlarmedAgain(alarm)
			synctest.Wait()
			open, _ := state.Look(r.deps.Record, (*state.View).OpenAlerts)
			if len(open) != 1 || open[0].Presses > 1 {
				t.Fatalf("%+v", open)
			}
			do(command.AlertClear, state.AlertChange{ID: open[0].ID})
		}
	})
}

func carrying(radio uint32, unit fusion.Number) owners.System {
	return (*owners.Book)(nil).System([]owners.Handset{{Number: fmt.Sprint(radio), Unit: unit}})
}
