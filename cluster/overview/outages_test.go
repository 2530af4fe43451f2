package overview

import (
	"maps"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/duty/outage"
)

func TestWhatWasTakenAwayHasNotFailed(t *testing.T) {
	got := Outages([]wire.NodeState{{Node: "a", State: "serving"}, {Node: "b", State: "removed"}, {Node: "c", State: "island"}},
		[]wire.SiteState{{Name: "永嘉", State: "cut_off", Heard: 1}, {Name: "平阳", State: "expelled"}, {Name: "泰顺", State: "cut_off"}})
	want := map[outage.Thing]bool{{Name: "a"}: false, {Name: "c"}: true, {Link: true, Name: "永嘉"}: true, {Link: true, Name: "泰顺"}: false}
	if !maps.Equal(got, want) {
		t.Errorf("%v", got)
	}
}
