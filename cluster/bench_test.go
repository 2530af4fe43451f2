package cluster_test

import (
	"bytes"
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func benchKey() []byte { return bytes.Repeat([]byte{7}, 32) }

// BenchmarkPropose commits 256-octet messages from 1, 16 and 128 writers at once, including fsync, with and
// without encryption.
func BenchmarkPropose(b *testing.B) {
	for _, kind := range []struct {
		name    string
		writers int
		key     []byte
	}{
		{"1", 1, nil}, {"1 sealed", 1, benchKey()}, {"16", 16, nil}, {"16 sealed", 16, benchKey()}, {"128", 128, nil}, {"128 sealed", 128, benchKey()},
	} {
		b.Run(kind.name, func(b *testing.B) {
			writers := kind.writers
			n, err := cluster.Open(b.Context(), cluster.Config{Dir: b.TempDir(), Key: kind.key, Reserve: 1 << 20})
			if err != nil {
				b.Fatal(err)
			}
			defer func() { _ = n.Close() }()
			addFixtures(b, n)
			text := strings.Repeat("a water level", 20)[:256]
			b.ReportAllocs()
			b.ResetTimer()
			var left atomic.Int64
			left.Store(int64(b.N))
			done := make(chan error, writers)
			for range writers {
				go func() {
					for left.Add(-1) >= 0 {
						cmd, err := n.Command(command.MessagePost, fusion.ID{}, "zhang", message(text))
						if err == nil {
							_, err = n.Propose(context.Background(), cmd)
						}
						if err != nil {
							done <- err
							return
						}
					}
					done <- nil
				}()
			}
			for range writers {
				if err := <-done; err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "commits/s")
		})
	}
}
