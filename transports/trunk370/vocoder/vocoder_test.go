package vocoder

import (
	"bufio"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"io"
	"math"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/trunked"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

func waitFor(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(30 * time.Second); !ok(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s: not in 30 s", what)
		}
	}
}

// fakePort has a chip that can be unplugged.
type fakePort struct {
	mu        sync.Mutex
	chip      *trunked.Chip
	plug      net.Conn
	unplugged bool
}

func (b *fakePort) open(context.Context) (io.ReadWriteCloser, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.unplugged {
		return nil, errors.New("no such port")
	}
	ours, theirs := net.Pipe()
	b.plug = theirs
	go func() { _ = b.chip.Serve(theirs) }()
	return ours, nil
}

func (b *fakePort) setUnplugged(out bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.unplugged = out
	if out {
		_ = b.plug.Close()
	}
}

func plugIn(t *testing.T, b *fakePort) *Port {
	t.Helper()
	p := New(Config{Open: b.open, Again: time.Millisecond})
	leaks.New(t).Run(p.Run)
	waitFor(t, "the chip is there", func() bool { return p.State().Up })
	return p
}

// TestSpeechComesBackWhole sends a tone through encoder and decoder, and looks for all of it at the other
// end, from the first frame to the last.
func TestSpeechComesBackWhole(t *testing.T) {
	chip := trunked.NewChip(new(trunked.Codebook))
	p := plugIn(t, &fakePort{chip: chip})
	if got := p.State().Product; got != "AMBE3000F" {
		t.Errorf("the chip's product name is %q", got)
	}
	bank := NewBank(p)
	enc, err := bank.NewEncoder(codec.Params{ID: codec.AMBE2})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := bank.NewEncoder(codec.Params{ID: codec.PCMA}); err != nil {
		t.Error(err)
	}
	const frames = 30
	const frameOctets, burstOctets = 9, 27
	var coded []byte
	for i := range frames + 2 {
		pcm := make([]int16, codec.FrameSamples)
		if i < frames {
			tone(pcm, i)
		}
		if coded, err = enc.Encode(coded, pcm); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "answers", func() bool { return len(coded)/frameOctets+len(p.encode.out) >= i })
	}
	codec.Close(enc)

	dec, err := bank.NewDecoder(codec.AMBE2)
	if err != nil {
		t.Fatal(err)
	}
	var heard []int16
	for packet := coded; len(packet) > 0; packet = packet[min(burstOctets, len(packet)):] {
		waitFor(t, "answers", func() bool { return len(p.decode.out) >= 3 || len(heard) == 0 })
		if heard, err = dec.Decode(heard, packet[:min(burstOctets, len(packet))]); err != nil {
			t.Fatal(err)
		}
	}
	waitFor(t, "answers", func() bool { return len(p.decode.out) >= decodingLead-1 })
	heard = dec.Conceal(heard, 3*codec.FrameSamples)
	loud := 0
	for i := 0; i+codec.FrameSamples <= len(heard); i += codec.FrameSamples {
		if power(heard[i:i+codec.FrameSamples]) > 1e6 {
			loud++
		}
	}
	if loud < frames || loud > frames+1 {
		t.Errorf("%d of %d frames are heard", loud, frames)
	}
	if faults := chip.Faults(); len(faults) > 0 {
		t.Error(faults)
	}
}

// TestARecordingIsDecodedWholeAndGivesWayToWhoTalks replays a recording while speech comes through the only
// chip.
func TestARecordingIsDecodedWholeAndGivesWayToWhoTalks(t *testing.T) {
	book := new(trunked.Codebook)
	p := plugIn(t, &fakePort{chip: trunked.NewChip(book)})
	bank := NewBank(p)
	const frames = 40
	var coded [][]byte
	for i := range frames {
		pcm, low := make([]int16, 2*frameSamples), [frameSamples]int16{}
		tone(pcm, i)
		for k := range low {
			low[k] = pcm[2*k]
		}
		f := book.Encode(low)
		coded = append(coded, f[:])
	}
	dec, err := bank.Recordings().NewDecoder(codec.AMBE2)
	if err != nil {
		t.Fatal(err)
	}
	defer codec.Close(dec)
	live, err := bank.NewDecoder(codec.AMBE2)
	if err != nil {
		t.Fatal(err)
	}
	var heard []int16
	for i, f := range coded {
		if heard, err = dec.Decode(heard, f); err != nil {
			t.Fatal(err)
		}
		if i == frames/2 { // somebody presses the key and says a word
			if _, err := live.Decode(nil, f); err != nil {
				t.Errorf("a live talker isn't decoded while a recording is replayed: %v", err)
			}
			codec.Close(live)
		}
	}
	if power(heard[codec.FrameSamples:]) < 1e6 || len(heard) < (frames-1)*codec.FrameSamples {
		t.Errorf("%d samples of %d frames, power %.0f", len(heard), frames, power(heard))
	}
}

func tone(pcm []int16, frame int) {
	for i := range pcm {
		pcm[i] = int16(8000 * math.Sin(2*math.Pi*440*float64(frame*len(pcm)+i)/codec.PCMRate))
	}
}

func power(pcm []int16) (sum float64) {
	for _, s := range pcm {
		sum += float64(s) * float64(s) / float64(len(pcm))
	}
	return sum
}

func TestChipThatIsPulledOutAndPutBackWorksAgain(t *testing.T) {
	b := &fakePort{chip: trunked.NewChip(new(trunked.Codebook))}
	p := plugIn(t, b)
	enc, err := newEncoder([]*Port{p})
	if err != nil {
		t.Fatal(err)
	}
	b.setUnplugged(true)
	waitFor(t, "it is gone", func() bool { return !p.State().Up })
	if _, err := enc.Encode(nil, make([]int16, codec.FrameSamples)); !errors.Is(err, ErrAway) {
		t.Error(err)
	}
	if _, err := NewBank(p).NewDecoder(codec.AMBE2); !errors.Is(err, codec.ErrNoVocoder) {
		t.Error(err)
	}
	if p.State().Why == "" {
		t.Error("the state gives no reason for the missing chip")
	}
	b.setUnplugged(false)
	waitFor(t, "it is back", func() bool { return p.State().Up })
	if _, err := enc.Encode(nil, make([]int16, codec.FrameSamples)); err != nil {
		t.Error(err)
	}
}

func TestChipGoesFromOneTalkerToTheNext(t *testing.T) {
	h := newHalf(initDecoder)
	first, second, now := new(int), new(int), time.Now()
	for _, step := range []struct {
		user *int
		at   time.Duration
		ok   bool
	}{{first, 0, true}, {second, keepFor / 2, false}, {first, keepFor, true}, {second, 3 * keepFor, true}, {first, 3*keepFor + 1, false}, {second, 9 * keepFor, true}} {
		if ok, _ := h.take(step.user, now.Add(step.at)); ok != step.ok {
			t.Errorf("at %v: %v", step.at, ok)
		}
	}
	h.free(first) // it no longer has the half
	if !h.has(second) {
		t.Error("the previous user's free took the half from the current user")
	}
}

func TestChipThatBeganAnewIsSetUpAgain(t *testing.T) {
	chip := trunked.NewChip(new(trunked.Codebook))
	p := plugIn(t, &fakePort{chip: chip})
	enc, err := newEncoder([]*Port{p})
	if err != nil {
		t.Fatal(err)
	}
	chip.Reset()
	before := chip.Coded()
	waitFor(t, "it codes again", func() bool {
		_, _ = enc.Encode(nil, make([]int16, codec.FrameSamples)) // fails while the chip is away
		return chip.Coded() > before
	})
}

func TestPacketsAreThoseOfTheManual(t *testing.T) {
	for want, got := range map[string][]byte{
		"610004003f002f14":               parityOff(),
		"6100010030":                     packet(nil, typeControl, fieldProduct),
		"610002000921":                   packet(nil, typeControl, fieldRate, rateDMR),
		"61000b010148b9e881526173002a6b": framePacket(nil, dmr.Silence()),
		"6101420200a0":                   speechPacket(nil, nil),
	} {
		if hex.EncodeToString(got) != want {
			t.Errorf("%x, want %s", got, want)
		}
	}
}

func TestNoiseBetweenPacketsIsSkipped(t *testing.T) {
	var line []byte
	line = append(line, "boot 61\x61\x00\x00\x00"...)
	line = packet(line, typeControl, fieldRate, 0)
	r, buf := bufio.NewReader(bytes.NewReader(line)), make([]byte, maxFields)
	if kind, fields, err := readPacket(r, buf); err != nil || kind != typeControl || !bytes.Equal(fields, []byte{fieldRate, 0}) {
		t.Error(kind, fields, err)
	}
	if _, _, err := readPacket(r, buf); !errors.Is(err, io.EOF) {
		t.Error(err)
	}
}

func TestCodingAllocatesNothing(t *testing.T) {
	p := New(Config{})
	p.state.Up = true
	enc, err := newEncoder([]*Port{p})
	if err != nil {
		t.Fatal(err)
	}
	dec, err := newDecoder([]*Port{p})
	if err != nil {
		t.Fatal(err)
	}
	pcm, frames, heard := make([]int16, codec.FrameSamples), make([]byte, 0, 100), make([]int16, 0, 4000)
	silence := dmr.Silence()
	if n := testing.AllocsPerRun(100, func() {
		_, _ = enc.Encode(frames, pcm)
		_, _ = dec.Decode(heard, silence[:])
	}); n > 0 {
		t.Errorf("%v allocations", n)
	}
}

func FuzzReadPacket(f *testing.F) {
	f.Add(parityOff())
	f.Add(framePacket(nil, dmr.Silence()))
	f.Add(speechPacket(nil, make([]int16, frameSamples)))
	f.Fuzz(func(t *testing.T, line []byte) {
		r, buf := bufio.NewReader(bytes.NewReader(line)), make([]byte, maxFields)
		for {
			_, fields, err := readPacket(r, buf)
			if err != nil {
				return
			}
			_, _ = readFrame(fields)
			_, _ = readSpeech(fields)
		}
	})
}
