package decoded

import (
	"reflect"
	"testing"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

type cachingMemory struct {
	*kv.Memory
	cache *Cache
}

func (m cachingMemory) DecodeCache() kv.DecodeCache { return m.cache }

type nested struct {
	Name   string
	List   [][]int
	Fixed  [1][]int
	Next   *struct{ List []int }
	ByName map[string][]int
	Empty  []int
	None   []int
}

func sample() nested {
	return nested{Name: "a", List: [][]int{{1}}, Fixed: [1][]int{{2}}, Next: &struct{ List []int }{[]int{3}},
		ByName: map[string][]int{"b": {4}}, Empty: []int{}}
}

func TestEachReaderOfACachedRecordGetsItsOwn(t *testing.T) {
	m := cachingMemory{kv.NewMemory(), New()}
	o, k := kv.NewOverlay(m), kv.Table('a').Key()
	o.Save(k, sample())
	for range 4 {
		got, _ := kv.Get[nested](o, k)
		if !reflect.DeepEqual(got, sample()) {
			t.Fatalf("got %+v", got)
		}
		got.List[0][0], got.Fixed[0][0], got.Next.List[0], got.ByName["b"][0], got.ByName["c"] = 0, 0, 0, 0, nil
	}
	if p, _ := m.cache.placeOf(o.Encode(sample())); p.record.Load() == nil {
		t.Error("the record was never kept")
	}
	if other, _ := kv.Get[map[string]any](o, k); other["Name"] != "a" {
		t.Errorf("the same octets as another type: %v", other)
	}
}

func TestTypesThatCannotBeCopiedAreNotKept(t *testing.T) {
	type chain struct{ Next *chain }
	for _, v := range []any{chain{}, struct{ Any any }{}, struct{ hidden []int }{nil}, map[*int]int{}} {
		if newCopier(reflect.TypeOf(v), nil).possible {
			t.Errorf("%T counts as copyable", v)
		}
	}
}
