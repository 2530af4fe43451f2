package timeline_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
)

func (p *province) press(text string, lat float64) {
	p.township.Do(command.AlertRaise,
		state.Alert{Unit: warden, Group: shared, Device: "phone", Text: text, Lat: &lat, Lon: new(119.0)})
}

func TestAFurtherPressHasItsOwnTimeAndPlace(t *testing.T) {
	p := newProvince(t)
	p.press("脚扭了", 28)
	p.run(25 * time.Second)
	p.press("房子塌了", 29)
	p.run(time.Minute)
	gathered := p.review(p.county)
	gathered.gather(3)
	for _, r := range []review{p.review(p.township), p.review(p.county), gathered} {
		var rows []any
		for _, x := range r.items(only(timeline.Alert)) {
			rows = append(rows, x.What, x.Text, x.Place.Lat, x.Known >= p.began+25e3)
		}
		wantText(t, "the rows", rows, "[raised 脚扭了 28 false again 房子塌了 29 true]")
		a := r.figures().Alerts
		wantText(t, "asked and answered", []int{a.Asked, a.Delays.Count}, "[1 0]")
	}
}

func TestTheLastRowOfAnAlertTakesInThePressesBeyondTheLimit(t *testing.T) {
	p := newProvince(t)
	for i := range 34 {
		p.press(fmt.Sprintf("第%d次", i+1), 28)
		p.run(time.Second)
	}
	rows := p.review(p.township).items(only(timeline.Alert))
	last := rows[len(rows)-1]
	wantText(t, "the last row", []any{len(rows), last.At - p.began, last.Text}, "[32 33000 第32次\n第33次\n第34次]")
}

func TestAnAlertThatItsCallerWithdrawsIsUnanswered(t *testing.T) {
	p := newProvince(t)
	id := p.township.Do(command.AlertRaise, state.Alert{Unit: warden})
	p.run(time.Minute)
	p.township.Do(command.AlertClear, state.AlertChange{ID: id, Result: "没人理"})
	p.run(time.Minute)
	a := p.review(p.township).figures().Alerts
	wantText(t, "the alerts", []any{a.Delays.Count, a.Unanswered[0].Reason}, "[0 withdrawn]")
}

func TestAnAlertFromBeforeTheTimelineHasWaitedSinceItsPress(t *testing.T) {
	p := newProvince(t)
	id := p.township.Do(command.AlertRaise, state.Alert{Unit: warden, Raised: p.now() - 60e3, Came: p.now()})
	p.run(12 * time.Second)
	p.township.Do(command.AlertAck, state.AlertChange{ID: id})
	p.run(time.Minute)
	wantText(t, "its wait", p.review(p.township).figures().Alerts.Delays.Least, "72000")
}

func TestTheMapHasAnAlertThatHasBeenOpenForHours(t *testing.T) {
	p := newProvince(t)
	p.township.Do(command.AlertRaise, state.Alert{Unit: warden, Device: state.ZoneDevice + "1"})
	p.run(3 * time.Hour)
	p.began = p.now() - 60e3
	wantText(t, "the scene", len(must(p.review(p.township).reader().Scene(t.Context(), p.began))), "1")
}

func TestAnEscalationIsARowButNoAnswer(t *testing.T) {
	p := newProvince(t)
	id := p.township.Do(command.AlertRaise, state.Alert{Unit: warden})
	p.run(time.Minute)
	p.township.Do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3})
	p.run(time.Minute)
	r := p.review(p.county)
	r.gather(3)
	rows := r.want(only(timeline.Alert), "0 alert raised 网格员", "60 alert escalated 网格员")
	wantText(t, "to whom, and unanswered", []any{rows[1].To, len(r.figures().Alerts.Unanswered)}, "[[松阳县] 1]")
}

func TestTheReportNamesThoseInAZoneWhomNobodyHasTaken(t *testing.T) {
	p := newProvince(t)
	enter := func(name string) fusion.ID {
		defer p.run(time.Second)
		return p.township.Do(command.AlertRaise, state.Alert{Unit: warden, Device: state.ZoneDevice + "1", Text: name})
	}
	first := enter("渔民")
	enter("村民")
	wantText(t, "at first", p.review(p.township).figures().Zones.Unanswered[0].Text, "渔民\n村民")
	p.township.Do(command.AlertAck, state.AlertChange{ID: first})
	enter("游客")
	wantText(t, "after the taking", p.review(p.township).figures().Zones.Unanswered[0].Text, "游客")
}
