package kv_test

import (
	"errors"
	"testing"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

const table kv.Table = 't'

// broken is a store that can't be read.
type broken struct{ *kv.Memory }

var errBroken = errors.New("the disk is gone")

func (broken) Get([]byte) ([]byte, error) { return nil, errBroken }

func TestNothingIsStoredAfterAFailure(t *testing.T) {
	mem := kv.NewMemory()
	o := kv.NewOverlay(broken{mem})
	o.Save(table.Seq(1), "before")
	if _, found := kv.Get[string](o, table.Seq(2)); found {
		t.Error("a failed read reports a record")
	}
	o.Save(table.Seq(3), "after")
	if err := o.Flush(mem); !errors.Is(err, errBroken) || mem.Len() != 0 {
		t.Errorf("%v, %d records", err, mem.Len())
	}
	if _, err := kv.Ask(broken{mem}, func(r kv.Source) bool { return kv.Has(r, table.Seq(1)) }); !errors.Is(err, errBroken) {
		t.Error(err)
	}
}

func TestAnOverlayShowsItsWritesOverTheStore(t *testing.T) {
	mem := kv.NewMemory()
	first := kv.NewOverlay(mem)
	for i, s := range []string{"a", "b", "c"} {
		first.Save(table.Seq(uint64(i)), s)
	}
	if err := first.Flush(mem); err != nil {
		t.Fatal(err)
	}
	o := kv.NewOverlay(mem)
	o.Delete(table.Seq(0), table.Seq(9))
	inner := kv.NewOverlay(o)
	inner.Save(table.Seq(1), "B")
	inner.Save(table.Seq(5), "d")
	inner.Merge(o)
	got := ""
	for _, s := range kv.List[string](o, table.Key()) {
		got += s
	}
	if got != "Bcd" || len(kv.List[string](kv.NewOverlay(mem), table.Key())) != 3 {
		t.Errorf("%q", got)
	}
}
