package provisional

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

func TestALayerReadsLikeAStateThatHasItsWrites(t *testing.T) {
	key := func(least int) *rapid.Generator[[]byte] {
		return rapid.SliceOfN(rapid.SampledFrom([]byte{0, 1, 0xff}), least, 3)
	}
	rapid.Check(t, func(t *rapid.T) {
		base := kv.NewMemory()
		for _, k := range rapid.SliceOf(key(1)).Draw(t, "base") {
			_ = base.Set(k, []byte("old"))
		}
		model, l := base.Clone(), &layer{base: base, writes: new(writes)}
		for _, k := range rapid.SliceOf(key(1)).Draw(t, "written") {
			if rapid.Bool().Draw(t, "deleted") {
				_, _ = model.Delete(k), l.Delete(k)
			} else {
				_, _ = model.Set(k, []byte("new")), l.Set(k, []byte("new"))
			}
		}
		prefix, reverse := key(0).Draw(t, "prefix"), rapid.Bool().Draw(t, "reverse")
		limit := rapid.IntRange(1, 9).Draw(t, "limit")
		var from []byte
		if rapid.Bool().Draw(t, "has a start") {
			from = slices.Concat(prefix, key(1).Draw(t, "from"))
		}
		scan := func(r kv.Reader) (list []string) {
			_ = r.Scan(prefix, from, reverse, func(k, v []byte) (bool, error) {
				got, _ := r.Get(k)
				list = append(list, fmt.Sprintf("%x=%s=%s", k, v, got))
				return len(list) < limit, nil
			})
			return list
		}
		if got, want := scan(l), scan(model); !slices.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}
