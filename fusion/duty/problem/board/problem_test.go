package board

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
)

type memory[V any] struct{ saved map[string]V }

func (m *memory[V]) Load() (map[string]V, error) { return maps.Clone(m.saved), nil }
func (m *memory[V]) Save(v map[string]V) error   { m.saved = maps.Clone(v); return nil }

var (
	spring = time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)
	down   = problem.Kind{Name: "down", What: problem.Say("{0}中断", "{0} is down")}
)

func TestADetailStaysText(t *testing.T) {
	if got := problem.Say("{0} {1}", "{1}").With("{1}", -49*time.Hour); got != problem.Say("{1} 2 天", "2 days") {
		t.Error(got)
	}
}

func TestAProblemKeepsItsDateOverARestartUntilItIsGone(t *testing.T) {
	store, summer := &memory[int64]{}, spring.AddDate(0, 4, 0)
	l := NewList(nil, store)
	if l.Update(spring, []problem.Problem{down.Of("北斗")}, nil); store.saved != nil {
		t.Error("the list waits for the disk")
	}
	l.Save()
	l = NewList(nil, store)
	l.Update(summer, nil, nil)
	urgent := problem.Problem{Kind: "full", Urgent: true}
	got := l.Update(summer, []problem.Problem{down.Of("北斗").From(summer)}, []problem.Problem{down.Of("北斗"), urgent})
	if len(got) != 2 || !got[0].Urgent || got[1].Since != spring.UnixMilli() {
		t.Fatal(got)
	}
	again := summer.Add(4 * time.Second)
	l.Update(summer, nil, nil)
	if got := l.Update(again, []problem.Problem{down.Of("北斗")}, nil); got[0].Since != again.UnixMilli() {
		t.Error(got)
	}
}

func TestAnOutageIsNotDatedByAnEarlierMilderFault(t *testing.T) {
	l, began := NewList(nil, &memory[int64]{}), spring.Add(time.Hour)
	l.Update(spring, []problem.Problem{down.Of("短信")}, nil)
	outage := down.Of("短信").From(began)
	outage.Urgent = true
	if got := l.Update(began.Add(time.Second), []problem.Problem{outage}, nil); got[0].Since != began.UnixMilli() {
		t.Error(got)
	}
}

func TestReportsFollowLastingChanges(t *testing.T) {
	var texts []string
	var failure error
	send := func(_ context.Context, r Report) error {
		if failure == nil {
			texts = append(texts, r.Text("zh", 70))
		}
		return failure
	}
	c := ReporterConfig{SiteName: "县", After: time.Minute, Store: &memory[Sent]{}, Recipients: []Recipient{{Send: send}}}
	r, now := NewReporter(c), spring
	pass := func(d time.Duration, list ...problem.Problem) {
		for end := now.Add(d); now.Before(end); now = now.Add(10 * time.Second) {
			r.Step(t.Context(), now, list)
		}
	}
	expect := func(want ...string) {
		t.Helper()
		if !slices.Equal(texts, want) {
			t.Errorf("got %q, want %q", texts, want)
		}
		texts = nil
	}
	a, b := down.Of("甲"), down.Of("乙")
	pass(30*time.Second, a)
	pass(time.Hour)
	expect("县：目前没有问题。今后有问题会这样通知您。")
	pass(time.Hour, b)
	r = NewReporter(c)
	pass(20 * time.Second) // a device's fault shows a little after the start
	pass(time.Hour, b)
	expect("县有1项问题：乙中断")

	failure = errors.New("no credit")
	if pass(time.Hour, b, a); len(r.Problems()) != 1 {
		t.Error("the failure isn't a problem")
	}
	failure = nil
	pass(time.Hour, b, a)
	pass(remindEvery+time.Hour, a)
	pass(time.Hour)
	expect("县有2项问题：甲中断；乙中断", "县已消除1项问题，还有1项：甲中断", "县有1项问题：甲中断", "县：问题已全部消除。")

	for range 30 {
		pass(2*time.Minute, a)
		pass(2 * time.Minute)
	}
	if len(texts) > reportBurst+4 || len(r.Problems()) > 0 {
		t.Errorf("%d texts in two hours; %v", len(texts), r.Problems())
	}
}

// wire carries one node's gossip to the other.
type wire struct {
	gossip.Handler
	queue [][]byte
}

func (w *wire) Send(_ string, m []byte) { w.Broadcast(m) }
func (w *wire) Broadcast(m []byte)      { w.queue = append(w.queue, m) }

func TestOneNodeReportsAndTheNextIfThatFails(t *testing.T) {
	names, wires, senders, broken := []string{"a", "b"}, []*wire{{}, {}}, "", ""
	var reporters []*Reporter
	for i, name := range names {
		send := func(context.Context, Report) error {
			if name == broken {
				return errors.New("unplugged")
			}
			senders += name
			return nil
		}
		open := func(_ string, h gossip.Handler) gossip.Topic { wires[i].Handler = h; return wires[i] }
		reporters = append(reporters, NewReporter(ReporterConfig{Node: name, Open: open, Store: &memory[Sent]{},
			Recipients: []Recipient{{Address: "mobile", Send: send}}}))
		wires[i].Up(names[1-i])
	}
	now := spring
	pass := func(list ...problem.Problem) {
		for step := range 100 {
			i, other := step%2, 1-step%2
			for _, m := range wires[other].queue {
				wires[i].Hear(names[other], m)
			}
			wires[other].queue, now = nil, now.Add(time.Second)
			reporters[i].Step(t.Context(), now, list)
		}
	}
	pass()
	broken = "a"
	pass(down.Of("甲"))
	broken = ""
	if pass(); senders != "aba" || len(reporters[0].Problems()) > 0 {
		t.Error(senders, reporters[0].Problems())
	}
}

func TestAnUndeliveredReportIsAProblemAndIsRepeated(t *testing.T) {
	var sent []Report
	send := func(_ context.Context, r Report) error { sent = append(sent, r); return nil }
	r := NewReporter(ReporterConfig{Store: &memory[Sent]{}, Recipients: []Recipient{{Send: send}}})
	step := func(d time.Duration) { r.Step(t.Context(), spring.Add(d), []problem.Problem{down.Of("甲")}) }
	step(0)
	step(time.Hour)
	sent[0].Undelivered()
	if step(2 * time.Hour); len(sent) != 1 || len(r.Problems()) != 1 {
		t.Fatal(sent, r.Problems())
	}
	if step(time.Hour + resendAfter); len(sent) != 2 || len(sent[1].All()) != 1 || len(r.Problems()) != 0 {
		t.Error(sent, r.Problems())
	}
}
