package relay

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/relay/queue"
)

func FuzzCarriedContents(f *testing.F) {
	r := New(Config{Self: 1, Now: func() time.Time { return time.UnixMilli(1_800_000_000_000) }})
	for i, c := range []contentPayload{{Hash: queue.Hash{1}, Size: 10, Offset: 5, Data: []byte("speech")[:5]},
		{Lacks: []missingContent{{queue.Hash{2}, 9}}}, {}} {
		data, err := r.contentBundle(2, c, uint64(i))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		c, ok, err := decodeContentBundle(data)
		if ok && err == nil && (c.Offset < 0 || c.Offset+int64(len(c.Data)) > c.Size) {
			t.Fatalf("%+v", c)
		}
	})
}
