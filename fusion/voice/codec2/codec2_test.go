package codec2

import (
	"errors"
	"math"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

func programs(t *testing.T) *Programs {
	t.Helper()
	needs.Programs(t, "c2enc", "c2dec")
	p, err := Find()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// tone returns 20 ms of a voice-like sound.
func tone(k int) []int16 {
	pcm := make([]int16, codec.FrameSamples)
	for i := range pcm {
		at := float64(k*len(pcm)+i) / codec.PCMRate
		for h := 1.0; h < 8; h++ {
			pcm[i] += int16(2500 / h * math.Sin(2*math.Pi*h*140*at))
		}
	}
	return pcm
}

// await encodes until it gets a packet.
func await(t *testing.T, enc codec.Encoder) []byte {
	t.Helper()
	for k := 0; ; k++ {
		select {
		case <-t.Context().Done():
			t.Fatal("no packet comes")
		case <-time.After(5 * time.Millisecond):
		}
		b, err := enc.Encode(nil, tone(k))
		if err != nil && !errors.Is(err, ErrAway) {
			t.Fatal(err)
		}
		if len(b) > 0 {
			return b
		}
	}
}

func TestAHelperThatDiesIsStartedAgain(t *testing.T) {
	enc, err := programs(t).newEncoder()
	if err != nil {
		t.Fatal(err)
	}
	defer codec.Close(enc)
	if d, err := codec.Duration(codec.Codec2, await(t, enc)); err != nil || d != 20*time.Millisecond {
		t.Errorf("a packet plays %v: %v", d, err)
	}
	enc.mu.Lock()
	died := enc.helper
	enc.mu.Unlock()
	died.stop()
	<-died.exited
	for len(enc.out) > 0 {
		<-enc.out
	}
	await(t, enc)
}

func TestThereIsABoundToHelpers(t *testing.T) {
	p := programs(t)
	var all []*Decoder
	defer func() {
		for _, d := range all {
			codec.Close(d)
		}
	}()
	for range maxProcesses + 1 {
		d, err := p.Decoder(func([]int16) {})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, d)
		if err := d.Put(make([]byte, frameOctets)); (err != nil) != (len(all) > maxProcesses) {
			t.Errorf("decoder %d: %v", len(all), err)
		}
	}
	// Closing one decoder makes room for the one that was refused.
	codec.Close(all[0])
	<-all[0].helper.exited
	all[maxProcesses].startedAt = time.Time{} // skip the restart delay
	if err := all[maxProcesses].Put(make([]byte, frameOctets)); err != nil {
		t.Errorf("the refused decoder doesn't start after another has exited: %v", err)
	}
}

func TestWithoutProgramsNothingElseChanges(t *testing.T) {
	c := Coders{Coders: codec.Builtin{}}
	if _, err := c.NewEncoder(codec.Params{ID: codec.Codec2}); !errors.Is(err, codec.ErrNoVocoder) {
		t.Errorf("an encoder without its program: %v", err)
	}
	if _, err := c.NewEncoder(codec.Params{ID: codec.PCMA}); err != nil {
		t.Error(err)
	}
	t.Setenv("PATH", t.TempDir())
	if _, err := Find(); !errors.Is(err, ErrAbsent) {
		t.Errorf("programs that are not there: %v", err)
	}
}

func TestWhatIsNoRecordingIsRefused(t *testing.T) {
	p := programs(t)
	// Empty, another format, a partial frame, another mode, too long.
	for _, file := range []string{"", "OggS", fileHeader + "12345678", "\xc0\xde\xc2\x01\x00\x08\x001234", fileHeader + string(make([]byte, 70_000))} {
		if _, err := p.Decode(t.Context(), []byte(file)); !errors.Is(err, codec.ErrMalformed) {
			t.Errorf("%.10q: %v", file, err)
		}
	}
	// Encode keeps only the first minute.
	long := make([]int16, 70*codec.PCMRate)
	file, err := p.Encode(t.Context(), long)
	if err != nil || Length(len(file)) != MaxRecording {
		t.Errorf("of 70 s %v is kept: %v", Length(len(file)), err)
	}
}
