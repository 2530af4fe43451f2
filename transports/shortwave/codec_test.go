package shortwave

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"testing"
	"time"
)

func TestGoldenFrame(t *testing.T) {
	to, err := parseCall("BY4QA-7")
	if err != nil {
		t.Fatal(err)
	}
	from, err := parseCall("ba1aa")
	if err != nil {
		t.Fatal(err)
	}
	frame := appendKISS(nil, append(appendHead([]byte{kissData}, to, from), fend, 'x', fesc))
	const want = "c00084b268a28240ee84826282824061" + "03f0dbdc78dbddc0"
	if got := hex.EncodeToString(frame); got != want {
		t.Errorf("%s, not %s", got, want)
	}
	back, err := readKISS(bufio.NewReader(bytes.NewReader(frame)))
	if err != nil {
		t.Fatal(err)
	}
	if a, b, rest, ok := parseHead(back[1:]); !ok || a != to || b != from || !bytes.Equal(rest, []byte{0xc0, 'x', 0xdb}) {
		t.Errorf("%x %x %x %v", a, b, rest, ok)
	}
	for _, bad := range []string{"", "ABCDEFG", "BA1AA-16", "BA1AA-", "BA 1", "京1AA", "BA1AA-07"} {
		if _, err := parseCall(bad); err == nil {
			t.Errorf("%q is taken for a call sign", bad)
		}
	}
}

func TestReaderRecoversAtTheNextFrame(t *testing.T) {
	// A wrong escape, a frame that is too long, and a good frame.
	stream := append([]byte{1, 2, fesc, 9, 3}, appendKISS(appendKISS(nil, bytes.Repeat([]byte{7}, maxFrame+1)), []byte("good"))...)
	if got, err := readKISS(bufio.NewReader(bytes.NewReader(stream))); err != nil || string(got) != "good" {
		t.Errorf("%q, %v", got, err)
	}
}

func FuzzReadKISS(f *testing.F) {
	f.Add([]byte{fend, 0, fesc, tfend, fend})
	f.Add([]byte{fend, fesc, fend, 1, fend})
	f.Fuzz(func(t *testing.T, data []byte) {
		r := bufio.NewReader(bytes.NewReader(data))
		for {
			x, err := readKISS(r)
			if err != nil {
				return
			}
			if len(x) == 0 || len(x) > maxFrame {
				t.Fatalf("%d octets", len(x))
			}
			parseHead(x[1:])
			if again, err := readKISS(bufio.NewReader(bytes.NewReader(appendKISS(nil, x)))); err != nil || !bytes.Equal(again, x) {
				t.Fatalf("%x came back as %x, %v", x, again, err)
			}
		}
	})
}

func TestPlanGivesTheFrequencyOfTheHour(t *testing.T) {
	zone := time.FixedZone("CST", 8*3600)
	r := Tuner{Zone: zone, Plan: []Slot{{From: 19 * time.Hour, Frequency: 3_850_000}, {From: 7 * time.Hour, Frequency: 7_050_000}}}
	for _, c := range []struct {
		hour, minute int
		want         uint64
		rest         time.Duration
	}{{0, 0, 3_850_000, 7 * time.Hour}, {7, 0, 7_050_000, 12 * time.Hour}, {18, 30, 7_050_000, 30 * time.Minute}, {23, 0, 3_850_000, 8 * time.Hour}} {
		s, rest := r.At(time.Date(2026, 8, 1, c.hour, c.minute, 0, 0, zone).UTC())
		if s.Frequency != c.want || rest != c.rest {
			t.Errorf("%02d:%02d: %d for %v", c.hour, c.minute, s.Frequency, rest)
		}
	}
}
