package protocol

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestParseSaysWhatIsWrongAndKeepsWhatItCan(t *testing.T) {
	for _, c := range []struct {
		role       Role
		line, flaw string
		usable     bool
	}{
		{Packets, `{"type":"packet","from":7,"data":"C0ff","later":[1]}` + "\r\n", "", true},
		{Packets, `ready`, "one JSON object", false},
		{Packets, `{"type":"packet","from":"7","data":"c0f"}`, "hexadecimal", false},
		{Packets, `{"type":"packet","from":"7"}`, "needs from, and data", false},
		{Packets, `{"type":"sos","id":"1","from":"7"}`, "has no type", false},
		{Packets, `{"type":"hello","version":1,"role":"radio"}`, "started for", false},
		{Packets, `{"type":"hello","version":1,"role":"packets","max_packet":"200"}`, "max_packet can't be a JSON string", false},
		{Radio, `{"type":"hello","version":1,"role":"radio","sample_rate":44100}`, "sample_rate", false},
		{Radio, `{"type":"speech","data":"00"}`, "whole samples", false},
		{Handsets, `{"type":"status"}`, "needs up", false},
		{Handsets, `{"type":"place","from":"7","lat":119.4,"lon":28.4}`, "lat and lon in degrees", false},
		{Handsets, `{"type":"text","text":"水深"}`, "needs id and from", true},
		{Handsets, `{"type":"text","id":"1","from":"7","text":"水深","time":1799026800000}`, "in seconds", true},
		{Handsets, `{"type":"sos","id":"1","from":"7","lat":28.4}`, "come together", true},
		{Handsets, `{"type":"text","id":"1","from":"7","text":"` + strings.Repeat("a", MaxLine) + `"}`, "longer than", false},
	} {
		_, usable, err := Parse(c.role, []byte(c.line))
		if usable != c.usable || (err == nil) != (c.flaw == "") || (err != nil && !strings.Contains(err.Error(), c.flaw)) {
			t.Errorf("%.80s: usable %v, %v; want %v, %q", c.line, usable, err, c.usable, c.flaw)
		}
	}
}

func TestABrokenLineStillCallsForHelp(t *testing.T) {
	for _, line := range []string{
		`{"type": "sos", "id": "k1", "from": "242407", "lat": NaN, "lon": NaN}`,
		`{"type":"sos","id":"k1","from":242407,"lat":"28.4","lon":"119.5"}`,
		`debug: {"type":"sos","id":"k1","from":"242407"}`,
		`{"type":"sos","id":"k1","from":"242407","text":"` + strings.Repeat("救", MaxLine) + `"}`,
	} {
		m, usable, err := Parse(Handsets, []byte(line))
		if !usable || err == nil || m.Type != SOS || m.ID != "k1" || m.From != "242407" || m.Lat != nil {
			t.Errorf("%.80s gives %+v, %v, %v", line, m, usable, err)
		}
	}
}

func TestATextInGBKIsRead(t *testing.T) {
	m, usable, err := Parse(Handsets, []byte(`{"type":"text","id":"1","from":"7","text":"`+"\xbe\xc8\xc3\xfc\xb0\xa1"+`"}`))
	if !usable || err == nil || m.Text != "救命啊" {
		t.Errorf("got %q, %v, %v", m.Text, usable, err)
	}
}

func TestATimeThatCannotBeRightIsNow(t *testing.T) {
	now := time.Unix(1_799_026_800, 0)
	for seconds, want := range map[float64]time.Time{0: now, 1_799_026_900: now, 1_600_000_000: now,
		1_799_026_799.5: now.Add(-time.Second / 2)} {
		if got := (Message{Time: seconds}).At(now); !got.Equal(want) {
			t.Errorf("%f gives %v, want %v", seconds, got, want)
		}
	}
}

func TestLinesGoOnAfterAnOverlongOneAndLeaveOutACutOne(t *testing.T) {
	stream, paced := "a\n"+strings.Repeat("b", 10*MaxLine)+"\ncc\ncut", 0
	var sizes []int
	for line := range Lines(strings.NewReader(stream), func(n int) { paced += n }) {
		sizes = append(sizes, min(len(line), MaxLine+1))
	}
	if !slices.Equal(sizes, []int{2, MaxLine + 1, 3}) || paced != len(stream)-len("cut") {
		t.Errorf("the lines have %v octets, and %d of %d were paced", sizes, paced, len(stream))
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(`{"type":"sos","id":"1","from":"7","text":"落水","lat":28.4,"lon":119.5}`))
	f.Add([]byte(`{"type":"speech","data":"0000"}`))
	for _, data := range []string{`"0aFf"}`, `""}`, `"00"}`, `"000g"}`, `"0000"`, `"0000","id":1}`, `"0000"}}`} {
		f.Add([]byte(`{"type": "speech", "data": ` + data + "\r\n"))
	}
	for _, where := range []string{`"talkgroup": "9001"`, `"call":"k\u0037"`, `"talkgroup":9001`, `"call":"7","talkgroup":"1"`} {
		f.Add([]byte(`{"type":"speech",` + where + `,"data":"0aff"}`))
	}
	f.Add([]byte(`{"type":"sos","id":{"a":1},"lat":NaN`))
	f.Fuzz(func(t *testing.T, line []byte) {
		for _, role := range []Role{Packets, Handsets, Radio, Join(Radio, Handsets)} {
			m, usable, err := Parse(role, line)
			quick, quickUsable, quickErr := NewParser(role).Parse(line)
			if !reflect.DeepEqual(quick, m) || quickUsable != usable || (quickErr == nil) != (err == nil) {
				t.Fatalf("a Parser reads %+v (%v), and Parse %+v (%v)", quick, quickErr, m, err)
			}
			if !usable && err == nil {
				t.Fatal("an unusable line has no flaw")
			}
			if usable && (check(role, m) != nil || len(m.ID) > MaxWord || len(m.From) > MaxWord || len(m.Text) > MaxText) {
				t.Fatalf("%+v passed", m)
			}
		}
	})
}
