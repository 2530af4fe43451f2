package escalation

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// alertRecord is a record that refuses alerts while err is set. It also collects the alerts that sound.
type alertRecord struct {
	*memstate.Record
	mu      sync.Mutex
	err     error
	delay   time.Duration
	held    bool
	written []state.Alert
	sounded []state.Alert
}

func newAlertRecord(t *testing.T, err error) *alertRecord {
	t.Helper()
	r, setupErr := memstate.New()
	if setupErr == nil {
		setupErr = r.Do(command.UnitSet, state.Unit{Number: 10821, Name: "李强", Kind: state.PersonUnit})
	}
	if setupErr != nil {
		t.Fatal(setupErr)
	}
	return &alertRecord{Record: r, err: err}
}

func (r *alertRecord) ProposeOrHold(_ context.Context, cmd command.Command) (res state.Result, held bool, err error) {
	r.mu.Lock()
	delay := r.delay
	r.mu.Unlock()
	time.Sleep(delay)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err == nil {
		var a state.Alert
		err = command.Unmarshal(cmd.Payload, &a)
		r.written = append(r.written, a)
		return res, r.held, err
	}
	return res, false, r.err
}

func (r *alertRecord) sound(a state.Alert) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sounded = append(r.sounded, a)
}

func (r *alertRecord) setBehaviour(err error, delay time.Duration, held bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.err, r.delay, r.held = err, delay, held
}

// all returns the alerts that were written and sounded so far.
func (r *alertRecord) all() (written, sounded []state.Alert) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.written), slices.Clone(r.sounded)
}

func (r *alertRecord) run(t *testing.T) (*Alarms, func()) {
	a := NewAlarms(r, anyID, r.sound, slog.New(slog.DiscardHandler))
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { _ = a.Run(ctx); close(done) }()
	return a, func() { stop(); <-done }
}

func alertWith(id byte) func() state.Alert {
	return func() state.Alert { return state.Alert{ID: fusion.ID{id}, Unit: 10821} }
}

func anyID() fusion.ID { return fusion.ID{9} }

func TestARadiosAlarmIsTriedUntilItIsRecorded(t *testing.T) {
	for name, err := range map[string]error{
		"no quorum": fusion.E(fusion.CutOff, "no_leader", ""),
		"busy site": fusion.E(fusion.Busy, "too_many_pending", ""),
		"no unit":   fusion.E(fusion.NotFound, "unit_unknown", ""),
		"full disk": fusion.E(fusion.Full, "disk_reserve", ""),
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				r := newAlertRecord(t, err)
				a, stop := r.run(t)
				defer stop()
				pressed := state.Millis(time.Now().UnixMilli())
				a.Raise("radio 10821", alertWith(0))
				synctest.Wait()
				_, sounded := r.all()
				if len(sounded) != 1 || sounded[0].Unit != 10821 {
					t.Fatalf("the dispatchers hear %+v", sounded)
				}
				time.Sleep(10 * time.Minute)
				a.Raise("radio 10821", alertWith(0)) // the radio repeats it
				r.setBehaviour(nil, 0, false)
				time.Sleep(maxRetryPause)
				synctest.Wait()
				if written, _ := r.all(); len(written) != 1 || written[0].ID != sounded[0].ID || written[0].Raised != pressed {
					t.Errorf("recorded: %+v", written)
				}
			})
		})
	}
}

func TestAnAlarmSoundsWhileTheRecordIsSlow(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := newAlertRecord(t, nil)
		a, stop := r.run(t)
		defer stop()
		a.Raise("1", alertWith(1))
		synctest.Wait()
		if written, sounded := r.all(); len(written) != 1 || len(sounded) != 0 {
			t.Errorf("with a fast record: written %+v, sounded %+v", written, sounded)
		}
		r.setBehaviour(nil, 10*time.Second, false)
		a.Raise("2", alertWith(2))
		time.Sleep(2 * soundAfter)
		if _, sounded := r.all(); len(sounded) != 1 {
			t.Errorf("with a slow record: sounded %+v, want one alert", sounded)
		}
		time.Sleep(10 * time.Second)
		r.setBehaviour(nil, 0, true)
		a.Raise("3", alertWith(3))
		time.Sleep(time.Minute)
		if written, sounded := r.all(); len(sounded) != 2 || len(written) != 3 {
			t.Errorf("with an alert held in the outbox: written %+v, sounded %+v", written, sounded)
		}
	})
}

func TestAnAlarmThatComesAsTheNodeStopsIsRecorded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := newAlertRecord(t, nil)
		a := NewAlarms(r, anyID, func(state.Alert) {}, slog.New(slog.DiscardHandler))
		a.Raise("1", alertWith(1))
		ctx, stop := context.WithCancel(t.Context())
		stop()
		err := a.Run(ctx)
		if written, _ := r.all(); err != nil || len(written) != 1 {
			t.Errorf("%+v, %v", written, err)
		}
	})
}

func TestEveryDeviceOfAFloodOfAlarmsSoundsAndIsRecorded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const devices, repeats = maxAlarms + 200, 5000
		r := newAlertRecord(t, fusion.E(fusion.Full, "disk_reserve", ""))
		a, stop := r.run(t)
		defer stop()
		raise := func(device string, key int) {
			a.RaiseOf(device, fmt.Sprint(device, "/", key), func() state.Alert { return state.Alert{Unit: 10821, Text: device} })
		}
		texts := func(list []state.Alert) map[string]bool {
			seen := make(map[string]bool)
			for _, x := range list {
				seen[x.Text] = true
			}
			return seen
		}
		for i := range devices - 1 {
			raise(fmt.Sprint(i), 0)
		}
		for i := range repeats {
			raise("记录仪", i)
		}
		synctest.Wait()
		if _, sounded := r.all(); len(texts(sounded)) != devices || len(a.backlog.order) != devices-maxAlarms {
			t.Errorf("%d devices sound, and the backlog has %d entries", len(texts(sounded)), len(a.backlog.order))
		}
		r.setBehaviour(nil, 0, false)
		time.Sleep(maxRetryPause)
		written, _ := r.all()
		if got := texts(written); len(written) != devices || len(got) != devices || !got["记录仪（共告警 5000 次）"] {
			t.Errorf("%d alerts of %d devices are recorded", len(written), len(got))
		}
	})
}

func TestAnAlertFitsTheRecord(t *testing.T) {
	r := newAlertRecord(t, nil)
	a := state.Alert{Unit: 10870, Group: 10009, Device: "radio 2001"}
	if sanitise(r, &a); a.Group != 0 || a.Unit != 10870 || a.Device == "" {
		t.Errorf("an unknown group must go, and an unknown unit stay: %+v", a)
	}
	if err := r.Do(command.GroupSet, state.Group{Number: 10001, Name: "搜救", Kind: state.TalkGroup}); err != nil {
		t.Fatal(err)
	}
	a.Unit, a.Group = 10821, 10001
	if sanitise(r, &a); a.Group != 10001 {
		t.Errorf("%+v", a)
	}
}

func TestAnAlarmOnAFullDiskIsRecordedAfterTheServerHasStartedOver(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := newAlertRecord(t, fusion.E(fusion.Full, "disk_reserve", ""))
		first, stop := r.run(t)
		pressed := state.Millis(time.Now().UnixMilli())
		first.Raise("radio 1", alertWith(1))
		time.Sleep(time.Minute)
		stop()

		r.setBehaviour(nil, 0, false)
		second, stop := r.run(t)
		defer stop()
		second.Resume(first.Unrecorded())
		synctest.Wait()
		if written, _ := r.all(); len(written) != 1 || written[0].ID != (fusion.ID{1}) || written[0].Raised != pressed {
			t.Errorf("written: %+v", written)
		}
	})
}
