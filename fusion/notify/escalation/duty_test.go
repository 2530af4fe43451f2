package escalation

import (
	"log/slog"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// dutyRoom is a ringer with one duty telephone and a list of open alerts.
type dutyRoom struct {
	*DutyRinger
	t        *testing.T
	alerts   []state.Alert
	active   map[fusion.ID]switchboard.Call
	placed   []switchboard.CallRequest
	placeErr error
	tried    int
	logged   int
	clock    time.Time
}

func newDutyRoom(t *testing.T, alerts ...state.Alert) *dutyRoom {
	r := &dutyRoom{t: t, alerts: alerts, active: make(map[fusion.ID]switchboard.Call), clock: time.Unix(1e9, 0)}
	r.DutyRinger = NewDutyRinger(DutyDeps{
		Open:   func() ([]state.Alert, error) { return append([]state.Alert(nil), r.alerts...), nil },
		Leads:  func() bool { return true },
		Phones: func() []fusion.Number { return []fusion.Number{10803, 10803} },
		Place: func(_ switchboard.User, p switchboard.CallRequest) (switchboard.Call, error) {
			r.tried++
			if r.placeErr == nil {
				r.placed, r.active[p.ID] = append(r.placed, p), switchboard.Call{ID: p.ID}
			}
			return switchboard.Call{}, r.placeErr
		},
		Call:  func(id fusion.ID) (switchboard.Call, bool) { c, ok := r.active[id]; return c, ok },
		Hang:  func(id fusion.ID, _ switchboard.User) error { delete(r.active, id); return nil },
		NewID: func() fusion.ID { return fusion.ID{9, byte(r.tried >> 8), byte(r.tried)} }, Now: func() time.Time { return r.clock },
		Log: slog.New(slog.NewTextHandler(r, nil)),
	})
	return r
}

// Write counts the lines of the log.
func (r *dutyRoom) Write(b []byte) (int, error) { r.logged++; return len(b), nil }

// expect advances the clock, runs a round, and checks how many calls have been made so far.
func (r *dutyRoom) expect(when string, after time.Duration, calls int) {
	r.t.Helper()
	r.clock = r.clock.Add(after)
	r.round()
	if len(r.placed) != calls {
		r.t.Errorf("%s: %d calls, want %d", when, len(r.placed), calls)
	}
}

func dueAlert(n byte) state.Alert {
	return state.Alert{ID: fusion.ID{n}, Unit: 10101, Group: 10000 + fusion.Number(n), State: state.AlertRaised, Stage: DutyPhone}
}

func TestTheDutyPhoneRingsUntilTheAlertIsAcknowledged(t *testing.T) {
	r := newDutyRoom(t, dueAlert(1))
	r.alerts[0].Stage = Consoles
	r.expect("too early", 0, 0)
	r.alerts[0].Stage = DutyPhone
	r.expect("due", 0, 1)
	r.expect("it rings", ringInterval, 1)
	clear(r.active)
	r.placeErr = fusion.E(fusion.Busy, "not_reachable", "")
	r.expect("not there", ringInterval, 1)
	r.placeErr = nil
	r.expect("nobody answered", ringInterval, 2)
	r.alerts[0].State = state.AlertAcknowledged
	clear(r.active)
	r.expect("acknowledged", ringInterval, 2)
	if r.placed[0].Group != 10001 || r.placed[0].To != 10803 {
		t.Errorf("%+v", r.placed[0])
	}
}

func TestADutyPhoneRingsForOneAlertAtATime(t *testing.T) {
	r := newDutyRoom(t, dueAlert(1), dueAlert(2))
	r.expect("due", 0, 1)
	r.expect("it rings", ringInterval, 1)
	clear(r.active)
	r.expect("nobody answered: the other alert", ringInterval, 2)
	clear(r.active)
	r.expect("in turn", ringInterval, 3)
	r.active[r.phones[10803].last.call] = switchboard.Call{Answered: r.clock}
	r.expect("somebody speaks for one: it is called for the other", ringInterval, 4)
	for i, group := range []fusion.Number{10001, 10002, 10001, 10002} {
		if got := r.placed[i].Group; got != group {
			t.Errorf("call %d went into group %s, want %s", i, got, group)
		}
	}
}

func TestADeadDutyPhoneIsTriedOnceForThousandsOfAlerts(t *testing.T) {
	r := newDutyRoom(t)
	r.placeErr = fusion.E(fusion.Busy, "not_reachable", "")
	for i := range 250 { // each comes due shortly after the previous one
		r.alerts = append(r.alerts, dueAlert(byte(i+1)))
		r.expect("dead", ringInterval/100, 0)
	}
	if r.tried != 3 || r.logged != 1 {
		t.Errorf("%d attempts and %d lines of log within 25 s, want 3 and 1", r.tried, r.logged)
	}
}

func TestTheDutyPhoneStopsRingingWhenNoAlertIsDue(t *testing.T) {
	for answered, want := range map[time.Time]int{{}: 0, time.Unix(1e9, 0): 1} {
		r := newDutyRoom(t, dueAlert(1))
		r.expect("due", 0, 1)
		r.active[r.placed[0].ID], r.alerts = switchboard.Call{ID: r.placed[0].ID, Answered: answered}, nil
		if r.expect("cleared", ringInterval, 1); len(r.active) != want {
			t.Errorf("answered at %v: %d calls go on", answered, len(r.active))
		}
	}
}
