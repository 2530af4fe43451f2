package agree

import (
	"bytes"
	"io"
	"testing"

	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

func TestInAShortNightBothSitesAgreeWithTheModel(t *testing.T) {
	var progress bytes.Buffer
	drill := harness.Scenario{Kind: "run", Name: "agree", Prepare: Prepare}
	args := []string{"-seeds", "1", "-steps", "10", "-faults=false", "-pages=false"}
	if passed, err := harness.RunScenario(t.Context(), drill, args, io.Discard, &progress); err != nil || !passed {
		t.Fatalf("%v\n%s", err, &progress)
	}
}

func TestEachWayOfDifferingFromTheModelHasItsFigure(t *testing.T) {
	s := &subject{mark: "zq001", home: township}
	m := model{subjects: []*subject{s}}
	m.come(s, plea, "被困 zq001", true)
	m.take(s, &user{name: "li", site: township})
	row := func(words, taker string) queue.QueueItem {
		p := queue.QueuePart{Kind: plea, Who: s.mark, Words: words, TakenBy: taker}
		return queue.QueueItem{Lead: p, Parts: []queue.QueuePart{p}}
	}
	right := row("被困 zq001", "li@2")
	for _, x := range []struct {
		want string
		rows []queue.QueueItem
	}{
		{"", []queue.QueueItem{right}},
		{vanished, nil},
		{vanished, []queue.QueueItem{row("", "li@2")}},
		{doubled, []queue.QueueItem{right, right}},
		{disagreed, []queue.QueueItem{row("被困 zq001", "wu@2")}},
	} {
		var v sight
		v.queue.Items = x.rows
		if got, what := v.compareRows(s, county); got != x.want {
			t.Errorf("%s counts as %q (%s), want %q", describe(x.rows), got, what, x.want)
		}
	}
}
