package dispatch_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestASignersKeyDoesNotSeeWhatWaitsForTheSigner(t *testing.T) {
	for _, byKey := range []bool{false, true} {
		vis := dispatch.Visibility{Actor: &dispatch.Actor{Unit: state.Unit{Number: 10002}, ByKey: byKey}}
		if vis.SeesSignoff(state.Signoff{Signers: []fusion.Number{10002}}) == byKey {
			t.Errorf("by a key: %t", byKey)
		}
	}
}
