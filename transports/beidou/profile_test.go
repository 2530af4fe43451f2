package beidou_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/beidou"
)

const handsets = `handsets: [{number: "4207733", unit: 10812}, {number: "0242407", unit: 10813}]`

// The payloads of 测试 from a public app, and without an envelope.
const (
	enveloped = "2,0,90000000000065C1FAF4B2E2CAD4"
	plain     = "3,0,A4B2E2CAD4"
)

func settingsOf(yaml string) (s beidou.Settings, err error) {
	if err := yamlfile.Decode([]byte("{name: b, port: /dev/null, "+handsets+", "+yaml+"}"), &s); err != nil {
		return s, err
	}
	return s, s.Check(1, map[beidou.Number]fusion.Site{})
}

// requestsAfter has the handset 4207733 write some payloads, sends it a text, and returns the terminal's requests
// to send, from the coding on. The card holds 75 octets.
func requestsAfter(t *testing.T, yaml, text string, payloads ...string) (requests []string) {
	t.Helper()
	settings, err := settingsOf(yaml)
	if err != nil {
		t.Fatal(err)
	}
	host, device := net.Pipe()
	cfg := settings.Config()
	cfg.Cards = beidou.NewCards("", boot(time.Now()), time.Now)
	cfg.Open = func(context.Context) (io.ReadWriteCloser, error) { return host, nil }
	say := func(line string) {
		fields := strings.Split(line, ",")
		_, _ = device.Write(beidou.NewSentence(fields[0], fields[1:]...).Append(nil))
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for lines := bufio.NewScanner(device); lines.Scan(); {
			line, _, _ := strings.Cut(lines.Text(), "*")
			if request, ok := strings.CutPrefix(line, "$CCTCQ,4207733,2,1,"); ok {
				requests = append(requests, request)
				say("BDFKI,000000,TCQ,Y,0,0")
			} else if strings.HasPrefix(line, "$CCICR") {
				say("BDICP,4216930,0,0,0,0,N,0,0,0,0,0,0,0,60,1")
			}
		}
	})
	terminal := beidou.New(cfg)
	stop := leaks.New(t).Run(terminal.Run)
	for _, p := range payloads {
		say("BDTCI,4207733,4216930,2,000000," + p)
	}
	time.Sleep(time.Second)
	if _, err := terminal.Send(beidou.Message{To: 4207733, Text: text}); err != nil {
		t.Fatal(err)
	}
	time.Sleep(5 * time.Minute)
	stop()
	serving.Wait()
	return requests
}

func TestAHandsetIsAnsweredInItsOwnForm(t *testing.T) {
	const inEnvelope, inMixed = "2,90FFFFFFFFFF%08XB3B7C0EB,0", "3,A4B3B7C0EB,0" // 撤离
	for name, c := range map[string]struct {
		yaml     string
		payloads []string
		want     string
	}{
		"it hasn't written":         {"", nil, inMixed},
		"it wrote in an envelope":   {"", []string{enveloped}, inEnvelope},
		"it then wrote without":     {"", []string{enveloped, plain}, inMixed},
		"it then sent binary data":  {"", []string{enveloped, "2,0,7F0102"}, inEnvelope},
		"only its first octet fits": {"", []string{"2,0,90000000000000000001B2E2CAD4"}, inMixed},
		"all have a profile":        {"envelope: tdwt", []string{plain}, inEnvelope},
		"it has a profile":          {`envelopes: {"4207733": tdwt}`, nil, inEnvelope},
		"another has a profile":     {`envelopes: {"0242407": tdwt}`, nil, inMixed},
		"it is an exception":        {`envelope: tdwt, envelopes: {"4207733": plain}`, []string{enveloped}, inMixed},
		"the payload comes last":    {"payload_last: true", nil, "3,,A4B3B7C0EB"},
		"texts are in coding code":  {"coding: code", nil, "2,B3B7C0EB,0"},
		"texts are in raw GB 18030": {"coding: chinese", nil, "1,\xB3\xB7\xC0\xEB,0"},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				firstSlot := time.Now().Add(time.Minute).Unix()
				got := requestsAfter(t, c.yaml, "撤离", c.payloads...)
				if len(got) != 1 || !isRequest(got[0], c.want, firstSlot) {
					t.Errorf("the requests are %q, want %q", got, c.want)
				}
			})
		})
	}
}

// isRequest compares a request with a pattern, whose time may be a few seconds after the card's slot.
func isRequest(got, pattern string, slot int64) bool {
	return slices.ContainsFunc([]int64{0, 1, 2, 3, 4, 5}, func(late int64) bool {
		return got == strings.Replace(pattern, "%08X", fmt.Sprintf("%08X", slot+late), 1)
	})
}

func TestEachPartOfALongTextHasItsOwnEnvelope(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		got := requestsAfter(t, "envelope: tdwt", strings.Repeat("撤", 37)) // it would fit without the envelope
		const header = len("2,90FFFFFFFFFF00000000")
		if len(got) != 2 || got[0][:header] == got[1][:header] {
			t.Fatalf("want two parts with different times, got %q", got)
		}
		for _, request := range got {
			if !strings.HasPrefix(request, "2,90FF") || len(request) > len("2,,0")+2*75 {
				t.Errorf("%q has no envelope, or doesn't fit the card", request)
			}
		}
		if n := strings.Count(got[0][header:]+got[1][header:], "B3B7"); n != 37 {
			t.Errorf("%d of 37 characters were sent", n)
		}
	})
}

func TestUnknownEnvelopesAndCodingsAreRefused(t *testing.T) {
	for yaml, want := range map[string]string{
		"envelope: other":               `"other" is not one of ["plain" "tdwt"]`,
		`envelopes: {"4207733": other}`: `"other" is not one of`,
		`envelopes: {"5x5": tdwt}`:      `"5x5" is not the number of a card`,
		"coding: utf8":                  "is not mixed, chinese or code",
	} {
		if _, err := settingsOf(yaml); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", yaml, err, want)
		}
	}
}
