package journey

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func TestOnlyTheReceiversRecordMakesAnArrival(t *testing.T) {
	var l Log
	k := Key{To: "county"}
	expect := func(want Totals) {
		t.Helper()
		if _, got := l.List(1); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	l.Came(k, "beidou")
	expect(Totals{})
	l.Written(k, Message{From: "hilltop"})
	l.Written(k, Message{From: "hilltop"})
	expect(Totals{Waiting: 1})
	l.Recorded(k, 7, time.Now())
	l.Recorded(k, 7, time.Now())
	expect(Totals{Arrived: 1})
	l.Recorded(k, 8, time.Now())
	expect(Totals{Arrived: 1, Doubled: 1})
}

func TestAJourneyKeepsEachChoiceUntilTheFirstCopyComes(t *testing.T) {
	var l Log
	k := Key{To: "county"}
	l.Written(k, Message{From: "hilltop"})
	for _, bearers := range [][]string{{"fibre"}, {"fibre"}, nil, nil, {"beidou"}} {
		l.Routed(k, bearers)
	}
	l.Came(k, "beidou")
	l.Routed(k, []string{"fibre"})
	l.Came(k, "fibre")
	list, _ := l.List(1)
	if got := fmt.Sprint(list[0].Tried, " ", list[0].By); got != "[[fibre] [] [beidou]] beidou" {
		t.Error(got)
	}
}

func TestArrivalsDoNotHideAMessageThatWaits(t *testing.T) {
	var l Log
	for i := range byte(10) {
		k := Key{ID: fusion.ID{i}}
		l.Written(k, Message{From: "hilltop"})
		if i > 0 {
			l.Recorded(k, 1, time.Now())
		}
	}
	if list, _ := l.List(1); len(list) != 2 || list[0].ID[0] != 9 || list[1].ID[0] != 0 {
		t.Errorf("%+v", list)
	}
}
