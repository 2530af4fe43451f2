package checkup

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

type testSite struct {
	*testing.T
	record *memstate.Record
	alive  sync.Map
}

func inSite(t *testing.T, test func(*testSite)) {
	bubble.Test(t, func(t *testing.T) {
		record, err := memstate.New()
		if err != nil {
			t.Fatal(err)
		}
		s := &testSite{T: t, record: record}
		test(s)
	})
}

func (s *testSite) do(t command.Type, payload any) {
	s.Helper()
	if err := s.record.Do(t, payload); err != nil {
		s.Fatal(err)
	}
}

func background(t *testing.T, run func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = run(ctx) })
	t.Cleanup(running.Wait)
	return func() { cancel(); running.Wait() }
}

// start starts a node. Node a leads.
func (s *testSite) start(node string, settings Settings, probes ...Probe) (r *Runner, stop func()) {
	r = NewRunner(settings, Deps{Node: node, Record: s.record, Leads: func() bool { return node == "a" },
		Others: func() []string { return nil }, Alive: func(n string) bool { _, ok := s.alive.Load(n); return ok },
		Probes: func(bool) []Probe { return probes }, Obstacle: func() error { return nil },
		NewID: func() fusion.ID { return fusion.ID{} }, Log: slog.New(slog.DiscardHandler)})
	s.alive.Store(node, true)
	end := background(s.T, r.Run)
	return r, func() { s.alive.Delete(node); end() }
}

func (s *testSite) begin(nodes ...string) {
	s.do(command.CheckupBegin, state.CheckupStart{Nodes: nodes})
	time.Sleep(5 * time.Second)
}

func (s *testSite) wantEnded(causes ...string) state.Checkup {
	s.Helper()
	x, err := state.Look(s.record, (*state.View).LastCheckup)
	var got []string
	for _, l := range x.Lines {
		if l.Cause != tookPart {
			got = append(got, l.Cause)
		}
	}
	if err != nil || x.Ended == 0 || !slices.Equal(got, causes) {
		s.Errorf("%+v, %v; want %v", x, err, causes)
	}
	return x
}

func endless(name string) Probe {
	return Probe{NewThing(Text, name, name), func(ctx context.Context) Finding {
		<-ctx.Done()
		return Finding{Cause: textRefused}
	}}
}

func TestAFailedLineIsAProblemUntilItPassesOrIsRemoved(t *testing.T) {
	inSite(t, func(s *testSite) {
		for _, step := range []struct {
			gateway, cause string
			problems       int
		}{{"甲", noReport, 0}, {"甲", undelivered, 1}, {"甲", noReport, 1}, {"甲", delivered, 0},
			{"甲", textRefused, 1}, {"乙", delivered, 0}} {
			r, stop := s.start("a", Settings{}, Known(NewThing(Text, step.gateway, step.gateway), step.cause, ""))
			s.begin("a")
			text := SheetOf(s.wantEnded(step.cause), nil).Text("县", "zh")
			if len(r.Problems()) != step.problems || !strings.Contains(text, causes[step.cause].found.Zh) {
				s.Errorf("%+v: %+v\n%s", step, r.Problems(), text)
			}
			for _, p := range r.Problems() {
				if !strings.Contains(p.What.Zh, causes[step.cause].found.Zh) {
					s.Errorf("%+v: the problem has an earlier cause: %s", step, p.What.Zh)
				}
			}
			stop()
		}
		if entries, err := state.Look(s.record, func(v *state.View) ([]state.Entry, error) {
			return v.Entries(0, state.MillisOf(time.Now()), fusion.ID{}, 100)
		}); len(entries) != 12 {
			s.Errorf("the duty log has %d entries: %v", len(entries), err)
		}
	})
}

func TestNodesCallTheMobileInTurn(t *testing.T) {
	inSite(t, func(s *testSite) {
		var calls atomic.Int32
		for _, node := range []string{"a", "b"} {
			s.start(node, Settings{}, Probe{NewThing(Trunk, "pstn", node), func(ctx context.Context) Finding {
				defer calls.Add(-1)
				if calls.Add(1) > 1 || !jobs.Pause(ctx, 40*time.Second) {
					return Finding{Cause: InUse}
				}
				return Finding{Cause: keyPressed}
			}})
		}
		s.begin("a", "b")
		time.Sleep(90 * time.Second)
		s.wantEnded(keyPressed, keyPressed)
	})
}

func TestACheckupEndsThoughNodesDieOrRestart(t *testing.T) {
	inSite(t, func(s *testSite) {
		_, stopA := s.start("a", Settings{}, endless("a"))
		_, stopB := s.start("b", Settings{}, endless("b"))
		s.begin("a", "b", "c")
		stopA()
		stopB()
		s.start("a", Settings{}, endless("a"))
		time.Sleep(time.Minute)
		s.wantEnded(nodeSilent, interrupted, interrupted)
	})
}

func TestACallForHelpStopsACheckupAndFailsNothing(t *testing.T) {
	inSite(t, func(s *testSite) {
		r, _ := s.start("a", Settings{}, endless("a"))
		s.begin("a")
		s.do(command.UnitSet, state.Unit{Number: 10001, Name: "张", Kind: state.PersonUnit})
		s.do(command.AlertRaise, state.Alert{Unit: 10001})
		time.Sleep(time.Second)
		s.wantEnded(gaveWay)
		if _, err := r.Prepare(); fusion.ReasonOf(err) != "checkup_alert" || len(r.Problems()) > 0 {
			s.Errorf("%v, %v", err, r.Problems())
		}
	})
}

func TestAnUnreadTextHoldsNoCheckupUp(t *testing.T) {
	inSite(t, func(s *testSite) {
		r, _ := s.start("a", Settings{})
		s.do(command.SiteSet, state.Site{Number: 1, Name: "松阳县", Realm: "test", Incarnation: 1})
		for i, c := range []struct {
			kind state.Carried
			want string
		}{{state.CarriedUnread, ""}, {state.CarriedPlea, "checkup_alert"}} {
			id := fusion.ID{byte(i + 1)}
			s.do(command.AlertCarry, state.Carrying{Matter: id, Kind: c.kind, Parts: []fusion.ID{id},
				Since: state.MillisOf(time.Now()), Text: "短信"})
			alerts, _ := state.Look(s.record, (*state.View).OpenAlerts)
			_, err := r.Prepare()
			if len(alerts) != i+1 || (err == nil) != (c.want == "") || (err != nil && fusion.ReasonOf(err) != c.want) {
				s.Errorf("%s: %v with %d alerts", c.kind, err, len(alerts))
			}
		}
	})
}

func TestTheScheduleBeginsOneCheckup(t *testing.T) {
	inSite(t, func(s *testSite) {
		at := time.Now().Add(time.Minute).In(fusion.Beijing())
		s.start("a", Settings{Days: []string{at.Format("*-02")}, At: at.Format("15:04")})
		time.Sleep(3 * time.Minute)
		if x := s.wantEnded(); x.Serial != 1 {
			s.Errorf("%d checkups", x.Serial)
		}
	})
}
