package journal

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestOneRecordingIsConvertedAtATimeAndOnceForAll(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newReplayCache()
		running, converted, got := 0, 0, make(chan string, 8)
		request := func(ctx context.Context, file string, release <-chan struct{}) {
			out, err := c.get(ctx, c.cpuSlot, file, func() (replay, error) {
				running++
				defer func() { running-- }()
				select {
				case <-release:
					converted++
					return replay{data: []byte(file)}, nil
				case <-ctx.Done():
					return replay{}, ctx.Err()
				}
			})
			if err != nil {
				out.data = []byte("gone")
			}
			got <- string(out.data)
		}
		release := make(chan struct{})
		firstCtx, cancelFirst := context.WithCancel(t.Context())
		go request(firstCtx, "a", release)
		synctest.Wait()
		waiterCtx, cancelWaiter := context.WithCancel(t.Context())
		go request(waiterCtx, "b", release)
		for range 3 {
			go request(t.Context(), "a", release)
		}
		synctest.Wait()
		if running != 1 {
			t.Errorf("%d are converted at once", running)
		}
		cancelWaiter()
		synctest.Wait()
		if result := <-got; result != "gone" || running != 1 {
			t.Errorf("a request that was cancelled while waiting got %q", result)
		}
		cancelFirst()
		synctest.Wait()
		if result := <-got; result != "gone" || running != 1 {
			t.Errorf("the cancelled conversion gave %q; %d run for the other requests, want 1", result, running)
		}
		close(release)
		for range 3 {
			if result := <-got; result != "a" {
				t.Errorf("got %q", result)
			}
		}
		if converted != 1 {
			t.Errorf("converted %d times", converted)
		}
	})
}

func TestAConversionEndsWithWhoAskedForIt(t *testing.T) {
	f := openFixture(t, t.TempDir())
	rec := f.Begin(burstInfo(codec.PCMA))
	recordTone(t, rec, codec.PCMA, 50)
	rec.End("released", burstInfo(codec.PCMA).Start)
	b := f.run(t, 1)[0]
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	audio, err := f.open(b)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = audio.Close() }()
	if _, err := f.convert(ctx, audio, b); !errors.Is(err, context.Canceled) {
		t.Errorf("convert after cancellation: %v, want context.Canceled", err)
	}
}
