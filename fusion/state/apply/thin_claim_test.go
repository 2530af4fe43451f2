package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func TestEveryKindOfOpSaysWhatItIsOnAThinLink(t *testing.T) {
	for typ, of := range opPayloads {
		const emptyMap = 0xa0
		claim, err := rulebook.Current.View(kv.NewMemory()).Claim(&op.Op{Type: typ, Payload: []byte{emptyMap}}, 2)
		if err != nil || claim.Class == 0 || (typ.FastOnly() && claim.Class != op.Later) {
			t.Errorf("op %d (%s) has class %d; declare thin or claim: %v", typ, of, claim.Class, err)
		}
	}
}
