package situation

import (
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestWhatIsOutOfTouchIsNamedOnce(t *testing.T) {
	down := []wire.SiteLink{{Node: "a", Bearer: "vsat", Down: 70}, {Node: "a", Bearer: "tcp"}}
	g := collector{out: &wire.Situation{Counts: map[string]int{}}}
	g.Gateways = []wire.GatewayState{{Name: "good", Up: true}, {Name: "dmr", Up: true, Fault: "no_signal", Since: 9}, {Name: "beidou", Fault: "unplugged", Since: 5}}
	g.Sites = []wire.SiteState{
		{Site: 2, Name: "reached", State: "reachable", Links: down},
		{Site: 3, Name: "cut", State: "cut_off", Links: down, Heard: 60, Queue: []wire.SiteQueue{{Count: 1}, {Count: 2}, {Count: 4}}},
		{Site: 4, Name: "lost", State: "cut_off", Heard: 50, Lost: &state.Lost{}},
		{Site: 5, Name: "heard again", State: "cut_off", Heard: 80, Lost: &state.Lost{Heard: 70}},
		{Site: 6, Name: "expelled", State: "expelled", Links: down},
	}
	g.sites()
	g.gateways()
	var got []string
	for _, x := range g.out.Items {
		got = append(got, fmt.Sprint(x.Kind, " ", x.State, " ", x.Who, " ", x.Since, " ", x.Count))
	}
	// Each item reads: kind, state, name, since, count.
	want := "site lost lost 50 0, site cut_off cut 60 3, site cut_off heard again 80 0, link  reached 70 0, gateway down beidou 5 0, gateway faulty dmr 9 0"
	if all := strings.Join(got, ", "); all != want {
		t.Errorf("got  %s\nwant %s", all, want)
	}
}
