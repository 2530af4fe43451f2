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
		c := newReplays()
		running, converted, got := 0, 0, make(chan string, 8)
		ask := func(ctx context.Context, file string, release <-chan struct{}) {
			out, err := c.get(ctx, c.turn, file, func() (replay, error) {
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
		first, leave := context.WithCancel(t.Context())
		go ask(first, "a", release)
		synctest.Wait()
		waits, giveUp := context.WithCancel(t.Context())
		go ask(waits, "b", release)
		for range 3 {
			go ask(t.Context(), "a", release)
		}
		synctest.Wait()
		if running != 1 {
			t.Errorf("%d are converted at once", running)
		}
		giveUp()
		synctest.Wait()
		if x := <-got; x != "gone" || running != 1 {
			t.Errorf("who waits and leaves gets %q", x)
		}
		leave()
		synctest.Wait()
		if x := <-got; x != "gone" || running != 1 {
			t.Errorf("who leaves while it is converted gets %q, and %d are converted for the others", x, running)
		}
		close(release)
		for range 3 {
			if x := <-got; x != "a" {
				t.Errorf("got %q", x)
			}
		}
		if converted != 1 {
			t.Errorf("converted %d times", converted)
		}
	})
}

func TestAConversionEndsWithWhoAskedForIt(t *testing.T) {
	f := open(t, t.TempDir())
	rec := f.Begin(info(codec.PCMA))
	say(t, rec, codec.PCMA, 50)
	rec.End("released", info(codec.PCMA).Start)
	b := f.run(t, 1)[0]
	ctx, leave := context.WithCancel(t.Context())
	leave()
	audio, err := f.open(b)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = audio.Close() }()
	if _, err := f.convert(ctx, audio, b); !errors.Is(err, context.Canceled) {
		t.Errorf("it goes on: %v", err)
	}
}
