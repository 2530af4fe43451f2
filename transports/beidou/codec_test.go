package beidou

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"
)

// feed passes data to a Splitter in pieces, and returns the sentences that it finds.
func feed(in []byte, size int) (found []string, bad int) {
	var s Splitter
	for len(in) > 0 {
		n := min(size, len(in))
		s.Feed(in[:n], func(x Sentence) { found = append(found, strings.TrimRight(string(x.Append(nil)), "\r\n")) })
		in = in[n:]
	}
	return found, s.Bad
}

func TestGoldenSentencesAreRead(t *testing.T) {
	position := Report{Card: 242407, Lat: 23 + 2.2434/60, Lon: 113 + 23.6667/60, Clock: 8*time.Hour + 49*time.Minute + 36*time.Second + 500*time.Millisecond, Accuracy: 100}
	for line, want := range map[string]any{
		"$CCICA,0,00*7B":    nil,
		"$CCRMO,BSI,2,0*26": nil,
		"$CCICR,0,00*68":    nil,
		"$BDICI,0242286,00242286,0000011,6,60,3,N,0*38":                              Card{Number: 242286, Generation: 2, Period: time.Minute, Level: 3, Bits: 628, Broadcast: 11},
		"$BDICI,0000000,00000000,0000000,0,0,0,N,0*0B":                               Card{Generation: 2, Period: time.Minute},
		"$BDICI,4207733,0,0,3,60,2,N,22*3A":                                          Card{Number: 4207733, Generation: 2, Period: time.Minute, Level: 2, Bits: 408, Guessed: true},
		"$BDFKI,000000,TCQ,Y,5,0*74":                                                 Feedback{Command: "TCQ"},
		"$BDFKI,TXA,Y,Y,0,0000*13":                                                   Feedback{Command: "TXA"},
		"$BDFKI,TXA,N,Y,4*2C":                                                        Feedback{Command: "TXA", Reason: NoSignal},
		"$BDFKI,DWA,N,Y,0,0058*16":                                                   Feedback{Command: "DWA", Reason: PeriodNotOver, Wait: 58 * time.Second},
		"$BDICP,4216930,0,0,3,0,N,2,N,1,0,0,3,1,60,2,0,0,1,1,21,0,0,0*4E":            Card{Number: 4216930, Generation: 3, Period: time.Minute, Level: 2, Bits: 1835},
		"$BDICP,15240507,2032472,1,3,0,N,1,Y,1,0,0,3,1,1,5,1,1,2,2,500,100,10,10*65": Card{Number: 15240507, Generation: 3, Period: time.Second, Level: 5, Bits: 14000, Broadcast: 2032472},
		"$BDTCI,4204986,4204990,2,142204,2,0,3A642B500000000000000A01F35B41EC036542EE74F5*40": Received{From: 4204986, To: 4204990, Coding: Code,
			Payload: []byte("\x3A\x64\x2B\x50\x00\x00\x00\x00\x00\x00\x0A\x01\xF3\x5B\x41\xEC\x03\x65\x42\xEE\x74\xF5")},
		"$BDTXR,1,4207733,1,2337,90000000000065C1FAF4B2E2CAD4*3F":                  Received{From: 4207733, Coding: Code, Payload: []byte("\x90\x00\x00\x00\x00\x00\x65\xC1\xFA\xF4\xB2\xE2\xCA\xD4")},
		"$BDPWI,023628.00,00,04,2,51,44,0,4,50,43,0,11,43,36,0,16,51,44,0*42":      Beams{{2, 51}, {4, 50}, {11, 43}, {16, 51}},
		"$BDDWR,3,0242407,084936.50,2302.2434,N,11323.6667,E,14,M,-6,M,1,V,V,L*1D": position,
		"$BDWAA,0,,0312194,072236.37,3802.69000,N,11426.16000,E,61,M*05":           Report{Card: 312194, Lat: 38 + 2.69/60, Lon: 114 + 26.16/60, Clock: 7*time.Hour + 22*time.Minute + 36*time.Second + 369*time.Millisecond},
	} {
		s, err := ParseSentence([]byte(line))
		if err != nil {
			t.Errorf("%s: %v", line, err)
			continue
		}
		if again := string(s.Append(nil)); again != line+"\r\n" {
			t.Errorf("%s is written %q", line, again)
		}
		got, err := Read(s)
		if err != nil || !reflect.DeepEqual(got, want) && fmt.Sprintf("%.5v", got) != fmt.Sprintf("%.5v", want) {
			t.Errorf("%s\n is %+v, %v\n not %+v", line, got, err, want)
		}
	}
}

func TestTextFollowsAForeignHeader(t *testing.T) {
	s, _ := ParseSentence([]byte("$BDTXR,1,4207733,1,2337,90000000000065C1FAF4B2E2CAD4*3F"))
	m, _ := Read(s)
	end := m.(Received)
	end.Payload = end.Payload[len(end.Payload)-4:] // some program's own header precedes it
	if got := end.Text(); got != "测试" {
		t.Errorf("it ends in %q, not in 测试", got)
	}
}

func TestBDS3MessageSizeFollowsTheLevel(t *testing.T) {
	for level, octets := range map[int]int{0: 1750, 1: 75, 2: 229, 3: 450, 4: 871, 5: 1750} {
		got, err := Read(NewSentence("BDICP", "4216930", "0", "0", "3", "0", "N", "2", "N", "1", "0", "0", "3", "1", "60", fmt.Sprint(level), "0"))
		if c, ok := got.(Card); err != nil || !ok || c.Octets(Code) != octets {
			t.Errorf("level %d: %+v, %v", level, got, err)
		}
	}
}

func TestMessagesWithFewerFieldsAreRead(t *testing.T) {
	for _, fields := range [][]string{
		{"4204986", "4204990", "2", "142204", "2", "0", "0102"},
		{"4204986", "4204990", "2", "142204", "2", "0102"},
	} {
		got, err := Read(NewSentence("BDTCI", fields...))
		if m, ok := got.(Received); err != nil || !ok || m.From != 4204986 || !bytes.Equal(m.Payload, []byte{1, 2}) {
			t.Errorf("%v is %+v, %v", fields, got, err)
		}
	}
}

func TestRawTextWithAHalfCharacter(t *testing.T) {
	words, err := simplifiedchinese.GB18030.NewEncoder().Bytes([]byte("山早村，房屋倒塌"))
	if err != nil {
		t.Fatal(err)
	}
	got, err := Read(Sentence{"BDTXR", [][]byte{{'1'}, []byte("0242286"), {'0'}, nil, words[:len(words)-1]}})
	if m, ok := got.(Received); err != nil || !ok || m.Text() != "山早村，房屋倒" {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestSplitterFindsCompleteSentences(t *testing.T) {
	const card, query = "$BDICI,0242286,00242286,0000011,6,60,3,N,0*38", "$CCICR,0,00*68"
	withLineFeed := string(Sentence{"BDTXR", [][]byte{[]byte("1"), []byte("7"), []byte("0"), nil, []byte("a\nb$c")}}.Append(nil))
	short := strings.TrimRight(string(NewSentence("BDTXR", "1", "7", "0", "", "5").Append(nil)), "\r\n")
	withChecksum := string(NewSentence("BDTXR", "1", "7", "0", "", short[len(short)-len("5*hh"):]+"箱").Append(nil))
	for name, c := range map[string]struct {
		in   string
		want []string
		bad  int
	}{
		"whole":                {card + "\r\n\r\n" + query + "\r\n", []string{card, query}, 0},
		"a half one before it": {"$BDTXR,1,42" + card + "\r\n", []string{card}, 1},
		"a half line before":   {"$BDTXR,1,42\r\n" + card + "\r\n", []string{card}, 1},
		"a wrong checksum":     {"$BDICI,0242286,00242286,0000011,6,60,3,N,0*39\r\n" + card + "\r\n", []string{card}, 1},
		"noise":                {"\x00\xff\xfe*\r\n" + card + "\r\n", []string{card}, 1},
		"a line feed in words": {withLineFeed, []string{strings.TrimRight(withLineFeed, "\r\n")}, 0},
		"a flood":              {strings.Repeat("$BDTXR,", 3000) + "\r\n" + card + "\r\n", []string{card}, 1},
		"no line ends":         {card + query + card, []string{card, query, card}, 0},
		"only CR":              {card + "\r" + query + "\r", []string{card, query}, 0},
		"noise, no line ends":  {strings.Repeat("\xff", 3*maxSentence) + card + query, []string{card, query}, 1},
		"a checksum in words":  {card + "\r\n" + withChecksum, []string{card, strings.TrimRight(withChecksum, "\r\n")}, 0},
	} {
		for _, size := range []int{1, 7, 1 << 20} {
			if got, bad := feed([]byte(c.in), size); !reflect.DeepEqual(got, c.want) || bad != c.bad {
				t.Errorf("%s in pieces of %d: %q, %d bad; want %q, %d", name, size, got, bad, c.want, c.bad)
			}
		}
	}
}

func TestRequestsFollowGenerationAndDialect(t *testing.T) {
	for _, c := range []struct {
		generation Generation
		dialect    Dialect
		coding     Coding
		want       string
	}{
		{2, Dialect{}, Code, "$CCTXA,0247718,1,1,3132333435*70"},
		{2, Dialect{}, Mixed, "$CCTXA,0247718,1,2,A43132333435*06"},
		{3, Dialect{}, Code, "$CCTCQ,0247718,2,1,2,3132333435,0*7A"},
		{3, Dialect{PayloadLast: true, Frequency: 3}, Code, "$CCTCQ,0247718,3,1,2,,3132333435*4B"},
	} {
		if got := strings.TrimSpace(string(c.dialect.request(c.generation, 247718, c.coding,
			[]byte("12345")).Append(nil))); got != c.want {
			t.Errorf("%s, not %s", got, c.want)
		}
	}
	card := Card{Bits: 628}
	if card.Octets(Code) != 78 || card.Octets(Mixed) != 77 || card.Octets(Chinese) != 88 {
		t.Errorf("%d, %d, %d octets in 628 bits", card.Octets(Code), card.Octets(Mixed), card.Octets(Chinese))
	}
}

func TestTextIsCutBetweenCharacters(t *testing.T) {
	b, err := encodeText(Mixed, "水位12米䶮危急")
	if err != nil {
		t.Fatal(err)
	}
	for room := range len(b) + 1 {
		n := cutText(b, room)
		head, tail := Received{Payload: b[:n]}, Received{Payload: b[n:]}
		if n > room || head.Text()+tail.Text() != "水位12米䶮危急" {
			t.Fatalf("room for %d: %q and %q", room, head.Text(), tail.Text())
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, s := range []string{"$BDICI,0242286,00242286,0000011,6,60,3,N,0*38\r\n", "$BDPWI,023628.00,00,04,2,51,44,0,4,50,43,0,11,43,36,0,16,51,44,0*42\r\n", "$BDTXR,1,4207733,1,2337,90000000000065C1FAF4B2E2CAD4*3F\r\n",
		"$BDFKI,000000,TCQ,Y,5,0*74\r\n", "$BDWAA,0,,0312194,072236.37,3802.69000,N,11426.16000,E,61,M*05\r\n"} {
		f.Add([]byte(s), "")
	}
	f.Add([]byte("BDZDX,4207733,036,"+strings.Repeat("0,", 21)+"60,2,1835,0,68.06,52,102706"), "x")
	f.Add([]byte("BDTXR,1,7,2,,A4B2"), "x")
	f.Fuzz(func(t *testing.T, b []byte, addChecksum string) {
		if addChecksum != "" { // a sentence with a valid checksum
			b = fmt.Appendf(nil, "$%s*%02X\r\n", b, checksum(b))
		}
		var s Splitter
		s.Feed(b, func(x Sentence) {
			if _, err := ParseSentence(x.Append(nil)); err != nil {
				t.Errorf("%q is not read again: %v", x.Append(nil), err)
			}
			got, err := Read(x)
			if m, ok := got.(Received); ok && err == nil {
				m.Text()
			}
			if r, ok := got.(Report); ok && err == nil && !(r.Lat >= -90 && r.Lat <= 90 && r.Lon >= -180 && r.Lon <= 180) {
				t.Errorf("a position of %v, %v", r.Lat, r.Lon)
			}
		})
	})
}
