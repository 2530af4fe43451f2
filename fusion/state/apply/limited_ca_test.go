package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestTheNewestLimitedCAsAreKept(t *testing.T) {
	s := sampleSite(t)
	s.refused("bad_ca", command.LimitedCAAdd, state.LimitedCA{Name: "no bridge", Root: []byte{1}})
	s.refused("bad_ca", command.LimitedCAAdd, state.LimitedCA{Name: "huge", Root: []byte{1}, Bridge: make([]byte, 9000)})
	for i := range byte(state.MaxLimitedCAs + 1) {
		s.do(command.LimitedCAAdd, state.LimitedCA{Name: "CA", Root: []byte{i}, Bridge: []byte{i}})
	}
	all := must[[]state.LimitedCA](t)(s.view().LimitedCAs())
	if len(all) != state.MaxLimitedCAs || all[0].Root[0] != state.MaxLimitedCAs || all[len(all)-1].Root[0] != 1 {
		t.Errorf("%+v", all)
	}
}
