package usrp

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/radio"
)

// transcript writes down what a channel is told: <talker, a dot for each frame after its missing ones, and >.
type transcript struct{ strings.Builder }

func (t *transcript) Carrier(c radio.Call) { t.WriteString("<" + c.Who()) }
func (t *transcript) Gone()                { t.WriteString(">") }

func (t *transcript) Speech(payload []byte, missing int) {
	t.WriteString(strings.Repeat("_", missing) + strings.Repeat(".", len(payload)/(2*bodySize)))
}

func voicePacket(sequence uint32) []byte {
	return packet{sequence: sequence, keyed: true, body: make([]byte, bodySize)}.append(nil)
}

func endPacket(sequence uint32) []byte { return packet{sequence: sequence}.append(nil) }

func namePacket(sequence, number uint32, name string) []byte {
	body := infoBody(number, 9, "")
	copy(body[nameAt:], name)
	return packet{sequence: sequence, kind: typeText, body: body}.append(nil)
}

func TestPacketsBecomeBursts(t *testing.T) {
	v, end, name := voicePacket, endPacket, namePacket
	bigEndian := name(1, 7, "")
	binary.BigEndian.PutUint32(bigEndian[typeAt:], typeText)
	other := func(p packet) []byte { return p.append(nil) }
	const second = time.Second
	for title, c := range map[string]struct {
		steps     []any // a datagram, or a pause
		want, bad string
	}{
		"a burst":                   {[]any{v(1), v(2), end(3)}, "<..>", ""},
		"a number holds for one":    {[]any{name(1, 4602002, "BG5ABC"), v(2), end(3), v(4)}, "<BG5ABC 4602002.><.", ""},
		"a number comes late":       {[]any{v(1), name(2, 7, ""), v(3)}, "<.<7.", ""},
		"a number without speech":   {[]any{name(1, 7, ""), 3 * second, v(2)}, "<.", ""},
		"a name in JSON":            {[]any{name(1, 7, `{"call":"BG5ABC","name":"X"}`), v(2)}, "<BG5ABC 7.", ""},
		"a name that is the number": {[]any{name(1, 7, "7"), v(2)}, "<7.", ""},
		"an odd name": {[]any{name(1, 0, "A\n\xff\u202e"+strings.Repeat("B", 99)), v(2)},
			"<A " + strings.Repeat("B", 30) + ".", ""},
		"a big-endian type":       {[]any{bigEndian, v(2)}, "<7.", ""},
		"the end is lost":         {[]any{name(1, 7, ""), v(2), second, v(4)}, "<7.><.", ""},
		"another talker follows":  {[]any{name(1, 7, ""), v(2), name(3, 8, ""), v(4)}, "<7.><8.", ""},
		"packets are lost":        {[]any{v(1), v(4)}, "<.__.", "lost:2"},
		"packets are late":        {[]any{v(1), v(3), v(2), v(3), end(4), v(3)}, "<._.>", "late:3 lost:1"},
		"all are numbered 0":      {[]any{v(0), v(0), end(0)}, "<..>", ""},
		"all are numbered 1":      {[]any{v(1), v(1), v(1), end(1)}, "<...>", ""},
		"each burst begins at 0":  {[]any{v(0), v(1), end(2), v(0), v(1)}, "<..><..", ""},
		"each burst begins at 1":  {[]any{v(1), v(2), end(3), second, v(1), v(2)}, "<..><..", ""},
		"the count wraps":         {[]any{v(1<<32 - 1), v(0), v(1)}, "<...", ""},
		"a ping in a burst":       {[]any{v(1), other(packet{sequence: 2, kind: typePing}), v(3)}, "<..", ""},
		"another codec":           {[]any{other(packet{kind: typeULaw, keyed: true})}, "", "other_codec:1"},
		"speech without the key":  {[]any{other(packet{body: make([]byte, bodySize)})}, "", "not_keyed:1"},
		"a cut and a foreign one": {[]any{v(1)[:99], []byte("hello")}, "", "not_understood:2"},
	} {
		var got transcript
		r, now := newReceiver(&got), time.Unix(1e9, 0)
		for _, step := range c.steps {
			if pause, ok := step.(time.Duration); ok {
				now = now.Add(pause)
				r.end() // as the channel does
			} else {
				r.take(step.([]byte), now)
			}
		}
		if bad := fmt.Sprint(r.bad); got.String() != c.want || bad != "map["+c.bad+"]" {
			t.Errorf("%s: %q and %s, want %q and %q", title, got.String(), bad, c.want, c.bad)
		}
	}
}

type nowhere struct{}

func (nowhere) Carrier(radio.Call) {}
func (nowhere) Speech([]byte, int) {}
func (nowhere) Gone()              {}
func (nowhere) write([]byte)       {}

func TestSpeechAllocatesNothing(t *testing.T) {
	r, s, in, out := newReceiver(nowhere{}), newSender(Settings{}, nowhere{}), voicePacket(0), make([]byte, 2*bodySize)
	_ = s.Key(radio.Transmission{})
	if n := testing.AllocsPerRun(100, func() { r.take(in, time.Time{}); s.Send(out) }); n > 0 {
		t.Errorf("%v allocations for each frame", n)
	}
}

func FuzzReceiver(f *testing.F) {
	f.Add(namePacket(1, 7, `{"call":"A"}`), voicePacket(2))
	f.Fuzz(func(t *testing.T, first, second []byte) {
		var got transcript
		r, now := newReceiver(&got), time.Unix(1e9, 0)
		r.take(first, now)
		r.take(second, now)
		if r.end(); got.Len() > 0 && !strings.HasSuffix(got.String(), ">") {
			t.Errorf("a burst stays open: %q", got.String())
		}
	})
}
