package state

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

func TestEveryKindOfOpSaysWhatItIsOnAThinLink(t *testing.T) {
	for typ, rule := range declared.ops {
		const emptyMap = 0xa0
		claim, err := NewView(kv.NewMemory()).Claim(&op.Op{Type: typ, Payload: []byte{emptyMap}}, 2)
		if err != nil || claim.Class == 0 || (typ.FastOnly() && claim.Class != op.Later) {
			t.Errorf("op %d (%s) has class %d; declare thin or claim: %v", typ, rule.payload, claim.Class, err)
		}
	}
}
