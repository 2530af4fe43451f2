package timeline_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
)

func (r review) spells() (lines []string) {
	for _, s := range r.figures().Outages {
		lines = append(lines, fmt.Sprintf("%s %s %d s, %d down", s.Name, s.What, (s.Until-s.From)/1000, s.ServerDown/1000))
	}
	return lines
}

func TestAServerThatWasDownExplainsTheCutAbove(t *testing.T) {
	p := newProvince(t)
	cut := state.Condition{Links: []state.LinkCondition{{Site: 3, State: "cut_off"}}}
	p.county.Do(command.ConditionReport, state.ConditionReport{Own: &cut})
	p.run(70 * time.Second)
	down := state.Downtime{From: p.began + 10e3, Until: p.began + 60e3}
	p.township.Do(command.DowntimeAdd, down)
	p.township.Do(command.DowntimeAdd, down)
	p.county.Do(command.ConditionReport, state.ConditionReport{Own: &state.Condition{}})
	own := p.review(p.township)
	own.want(only(timeline.Link), "10 link server_down 古市镇", "60 link server_up 古市镇")
	wantText(t, "gaps", own.overview().Gaps, fmt.Sprintf("[{3 古市镇 {server_down %d %d}}]", down.From, down.Until))

	above := p.review(p.county)
	wantText(t, "before gathering", above.spells(), "[松阳县 cut_off 70 s, 0 down]")
	above.gather(3)
	wantText(t, "after gathering", above.spells(), "[松阳县 cut_off 70 s, 50 down 古市镇 server_down 50 s, 0 down]")
	if gaps := above.overview().Gaps; len(gaps) != 1 || gaps[0].Site != 3 || gaps[0].Reason != "server_down" {
		t.Errorf("the gaps are %+v", gaps)
	}
	p.township.Do(command.Expire, state.ExpireChange{Now: p.now(), Messages: p.now()})
	own.want(only(timeline.Link))
}

func TestASiteThatWasDownOftenCanStillBeGathered(t *testing.T) {
	p := newProvince(t)
	for range 20 {
		p.run(time.Minute)
		p.township.Do(command.DowntimeAdd, state.Downtime{From: p.now() - 20e3, Until: p.now()})
	}
	r := p.review(p.county)
	r.gather(3)
	o := r.overview()
	wantText(t, "the copy", []any{o.Below[0].State, o.Gaps[7].Reason, len(r.spells())}, "[complete often_down 20]")
}

func TestASiteOutsideATreeKeepsWhatItLivedOn(t *testing.T) {
	p := newProvince(t)
	alone := p.Add(9, "海岛乡")
	for i, step := range []struct {
		problem string
		news    bool
	}{{"disk_low", false}, {"on_battery", true}, {"ups_unknown", false}, {"battery_low", false}, {"disk_low", true}} {
		own := state.Condition{Problems: []string{step.problem}}
		if due := must(alone.State().OutageDue(own, p.now())); due != step.news {
			t.Fatalf("step %d is news: %t", i, due)
		} else if due {
			alone.Do(command.OutageNote, own)
		}
		p.run(time.Minute)
	}
	wantText(t, "outages", p.review(alone).spells(), "[海岛乡 battery 180 s, 0 down]")
}
