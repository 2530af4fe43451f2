package kv_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

func TestAMemoFollowsItsRecord(t *testing.T) {
	var m kv.Memo[string]
	o, key := kv.NewOverlay(kv.NewMemory()), kv.Key("k")
	for _, want := range []string{"a", "a", "b", "a"} {
		o.Save(key, want)
		if got, found := m.Get(o, key); got != want || !found {
			t.Errorf("%q, want %q", got, want)
		}
	}
	o.Delete(key)
	if got, found := m.Get(o, key); found {
		t.Errorf("%q after its deletion", got)
	}
	o.Set(key, []byte{0xff})
	if _, found := m.Get(o, key); found || o.Failed() == nil {
		t.Error("a damaged record is not reported")
	}
}
