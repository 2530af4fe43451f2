package server

import "testing"

func TestSpareHeapIsReleasedOnlyWhenLittleIsAllocated(t *testing.T) {
	const mib = 1 << 20
	for now, want := range map[heapUse]bool{
		{allocatedEver: 5 * mib, live: 250 * mib, kept: 500 * mib}:   true,
		{allocatedEver: 100 * mib, live: 250 * mib, kept: 500 * mib}: false,
		{allocatedEver: 5 * mib, live: 30 * mib, kept: 60 * mib}:     false,
	} {
		if now.isWorthReleasing(heapUse{}) != want {
			t.Errorf("%+v: want %t", now, want)
		}
	}
	if h := readHeapUse(); h.allocatedEver == 0 || h.kept == 0 {
		t.Errorf("the runtime says %+v", h)
	}
}
