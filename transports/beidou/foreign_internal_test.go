package beidou

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"
)

// hear gives sentences to a terminal that lists the handset 4207733, and returns what it passes on.
func hear(t *testing.T, lines ...string) string {
	var got []string
	var wire []byte
	for _, line := range lines {
		fields := strings.Split(line, ",")
		wire = NewSentence(fields[0], fields[1:]...).Append(wire)
	}
	s := &session{reports: make(chan any, len(lines)), port: struct {
		io.Reader
		io.WriteCloser
	}{Reader: bytes.NewReader(wire)}}
	s.Terminal = New(Config{IsHandset: func(n Number) bool { return n == 4207733 },
		Words:   func(from Number, text string) { got = append(got, fmt.Sprint(from, " ", text)) },
		Located: func(r Report, _ time.Time) { got = append(got, fmt.Sprintf("at %.2f %.2f", r.Lat, r.Lon)) },
		Help: func(from Number, text string, lat, _ *float64) {
			got = append(got, fmt.Sprint("SOS ", from, " ", text, " ", lat != nil))
		}})
	_ = s.read(t.Context()) // it ends with the data
	for len(s.reports) > 0 {
		s.handleReport(<-s.reports)
		s.runDeferred()
	}
	return strings.Join(got, "|")
}

func TestWhateverAListedHandsetSendsIsPassedOn(t *testing.T) {
	const (
		code, telephone, clock = "BDTXR,1,4207733,1,0930,", "0000000000", "6B3A0000"
		place, trapped         = "071F93F001B180900064", "B1BBC0A7" // 28.41, 119.51; 被困
		unreadable             = "4207733 无法识别，请回电或联系发送人。"
		at                     = "at 28.41 119.51|"
		salvaged               = unreadable + "可辨认的内容：被困"
	)
	for line, want := range map[string]string{
		code + trapped: "4207733 被困",
		code + "90" + telephone + clock + trapped:                          "4207733 被困",
		code + "91" + telephone + clock + place + trapped:                  at + "4207733 被困",
		code + "1300" + telephone + place + "010103" + trapped:             at + "SOS 4207733 被困（迷路，无法行走，3 人） true",
		code + "1300" + telephone + strings.Repeat("FF", 10) + "020002":    "SOS 4207733 （山洪，2 人） false",
		code + "A7" + telephone + "0102":                                   unreadable + "（可能是语音消息）",
		code + "1300" + telephone + strings.Repeat("FF", 13):               "SOS 4207733  false",
		code + "91" + telephone + clock + "00000000FFFFFFFF0000" + trapped: "4207733 被困",
		code + "7F0102" + trapped:                                          salvaged,
		code + "010288AB56F0":                                              salvaged,
		code + "A70102FF03":                                                unreadable,
		"BDTXR,1,4207733,2,0930,A4E8A2ABE59BB0":                            "4207733 被困",
		"BDTXR,1,4207733,2,0930,":                                          unreadable,
		"BDTXR,1,4207733,7,0930," + trapped:                                salvaged,

		"BDXYZ,4207733,28.41,N,119.51,E," + trapped: at + salvaged + "（位置 28.41000, 119.51000）",

		"BDEPI,4207733,1,1,013000.00,11930.60,E,2824.60,N,9,1,1,4," + trapped: at + "SOS 4207733 被困 true",

		"BDEPI,555,1,1,,,,,,,,,,": "SOS 0000555  false",
		"BDRTI,1,4207733,0":       "",
		"BDXYZ,555," + trapped:    "",
	} {
		if got := hear(t, line); got != want {
			t.Errorf("%s\n got %q\nwant %q", line, got, want)
		}
	}
}

func TestAStrangersCodeCountsIfItCanBeReadOrAsksForHelp(t *testing.T) {
	const telephone, trapped = "0000000000", "B1BBC0A7" // 被困
	for payload, want := range map[string]string{
		trapped: "0000555 被困",
		"90" + telephone + "6B3A0000" + "B2E2CAD4": "0000555 测试",
		"1300" + trapped: "0000555 无法识别，请回电或联系发送人。可辨认的内容：被困",
		"1300" + telephone + strings.Repeat("FF", 10) + "020002": "SOS 0000555 （山洪，2 人） false",
		"7F0102FF03800190": "",
	} {
		if got := hear(t, "BDTXR,1,555,1,0930,"+payload); got != want {
			t.Errorf("%s\n got %q\nwant %q", payload, got, want)
		}
	}
}

func TestARepeatedUnknownSentenceIsPassedOnOnce(t *testing.T) {
	got := hear(t, "BDXYZ,4207733,1", "BDXYZ,4207733,2", "BDXYZ,4207733,B1BBC0A7")
	if strings.Count(got, "无法识别") != 2 || !strings.Contains(got, "被困") {
		t.Errorf("the desk gets %q", got)
	}
}

func FuzzForeign(f *testing.F) {
	f.Add([]byte("\x13,1,28.4,N,119.5,E,B1BBC0A7,00000000"))
	f.Fuzz(func(t *testing.T, data []byte) {
		x, _ := foreignOf(Sentence{Name: emergencySentence, Fields: bytes.Split(data, []byte(","))}, func(Number) bool { return false })
		if c := contentOf(data); !x.isSOS || (c.text == "" && !c.isSOS) {
			t.Errorf("%x is lost", data)
		}
	})
}
