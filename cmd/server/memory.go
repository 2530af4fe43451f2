package server

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// After a storm Go keeps twice the heap that is in use, for the next one. A quiet server gives that back.
const (
	heapCheckEvery  = 5 * time.Second
	quietAllocation = 32 << 20  // octets between two checks
	spareHeap       = 128 << 20 // less isn't worth a collection
)

// heapUse is in octets.
type heapUse struct{ allocatedEver, live, kept int64 }

func readHeapUse() heapUse {
	s := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/free:bytes"}}
	metrics.Read(s)
	at := func(i int) int64 { return int64(s[i].Value.Uint64()) }
	return heapUse{allocatedEver: at(0), live: at(1), kept: at(2) + at(3)}
}

func (h heapUse) isWorthReleasing(before heapUse) bool {
	return h.allocatedEver-before.allocatedEver < quietAllocation && h.kept-h.live > spareHeap
}

func releaseHeap(ctx context.Context) error {
	before := readHeapUse()
	for range jobs.Every(ctx, heapCheckEvery) {
		now := readHeapUse()
		if now.isWorthReleasing(before) {
			debug.FreeOSMemory()
		}
		before = now
	}
	return nil
}
