package telephone

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const sdpHead = "v=0\r\no=- 1 1 IN IP4 192.0.2.7\r\ns=-\r\nc=IN IP4 192.0.2.7\r\nt=0 0\r\n"

// The offers are like those of real exchanges and telephones. Port 0 in the answer refuses a line.
func TestOffersAsDevicesWriteThem(t *testing.T) {
	const key = "a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:WVNfX19zZW1jdGwgKCkgewkyMjA7fQp9CnVubGVz|2^20\r\n"
	for name, c := range map[string]struct {
		offer  string
		tls    bool
		answer []string // media lines, in this order; none: refused
	}{
		"speech and fax":       {sdpHead + "m=audio 4000 RTP/AVP 8\r\nm=image 4002 udptl t38\r\na=T38FaxVersion:0\r\n", false, []string{"m=audio 30000 RTP/AVP 8", "m=image 0 udptl t38"}},
		"fax alone":            {sdpHead + "m=image 4002 udptl t38\r\n", false, nil},
		"a second speech line": {sdpHead + "m=audio 4000 RTP/AVP 8\r\nm=audio 4010 RTP/AVP 0\r\n", false, []string{"m=audio 30000 RTP/AVP 8", "m=audio 0 RTP/AVP 0"}},
		"slides and video":     {sdpHead + "m=application 9 TCP/BFCP *\r\nm=video 9 RTP/AVP 96\r\nm=audio 4000/2 RTP/AVP 0\r\n", false, []string{"m=application 0 TCP/BFCP *", "m=video 0 RTP/AVP 96", "m=audio 30000 RTP/AVP 0"}},
		"SRTP first":           {sdpHead + "m=audio 4000 RTP/SAVP 8\r\n" + key + "m=audio 4000 RTP/AVP 8\r\n", false, []string{"m=audio 0 RTP/SAVP 8", "m=audio 30000 RTP/AVP 8"}},
		"SRTP last, over TLS":  {sdpHead + "m=audio 4000 RTP/AVP 8\r\nm=audio 4000 RTP/SAVP 8\r\n" + key, true, []string{"m=audio 0 RTP/AVP 8", "m=audio 30000 RTP/SAVP 8"}},
		"a codec we lack":      {sdpHead + "m=audio 4000 RTP/AVP 18\r\nm=audio 4002 RTP/AVP 8\r\n", false, []string{"m=audio 0 RTP/AVP 18", "m=audio 30000 RTP/AVP 8"}},
		"line feeds alone":     {strings.ReplaceAll(sdpHead+"m=audio 4000 RTP/AVP 8\r\n", "\r\n", "\n"), false, []string{"m=audio 30000 RTP/AVP 8"}},
		"blanks, other lines":  {sdpHead + "b=AS:64\r\n\r\nm=audio 4000 RTP/AVP 8 \r\ni=speech\r\nk=clear:x\r\n", false, []string{"m=audio 30000 RTP/AVP 8"}},
		"no session name":      {"v=0\r\nc=IN IP4 192.0.2.7\r\nm=audio 4000 RTP/AVP 8\r\n", false, []string{"m=audio 30000 RTP/AVP 8"}},
		"a host's name":        {"v=0\r\nc=IN IP4 desk-7.example\r\nm=audio 4000 RTP/AVP 8\r\n", false, []string{"m=audio 30000 RTP/AVP 8"}},
		"names without clock":  {sdpHead + "m=audio 4000 RTP/AVP 97 98\r\na=rtpmap:97 PCMA\r\na=rtpmap:98 telephone-event\r\n", false, []string{"m=audio 30000 RTP/AVP 97 98"}},
		"G.722 by its rate":    {sdpHead + "m=audio 4000 RTP/AVP 9\r\na=rtpmap:9 G722/16000\r\n", false, []string{"m=audio 30000 RTP/AVP 9"}},
		"speech refused":       {sdpHead + "m=audio 0 RTP/AVP 8\r\n", false, nil},
		"nothing":              {"v=0\r\n", false, nil},
	} {
		d, err := parseSDP([]byte(c.offer))
		var s session
		if err == nil {
			s, err = agree(d, defaultCodecs(), c.tls)
		}
		if (err == nil) != (c.answer != nil) {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if err != nil {
			continue
		}
		s.out = s.in
		var lines []string
		for line := range strings.Lines(string(local{addr: netip.MustParseAddrPort("192.0.2.1:30000")}.answer(s))) {
			if strings.HasPrefix(line, "m=") {
				lines = append(lines, strings.TrimSpace(line))
			}
		}
		if strings.Join(lines, "|") != strings.Join(c.answer, "|") {
			t.Errorf("%s: answered %q, want %q", name, lines, c.answer)
		}
	}
}

// A telephone sends with the payload types of our offer and wants to receive those of its answer.
func TestEveryCodecOfAnAnswerIsHeard(t *testing.T) {
	d, err := parseSDP([]byte(sdpHead + "m=audio 4000 RTP/AVP 8 0 107 100\r\na=rtpmap:107 opus/48000/2\r\na=rtpmap:100 telephone-event/8000\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	s, err := agree(d, defaultCodecs(), false)
	if err != nil {
		t.Fatal(err)
	}
	s.acceptOurTypes(offerFormats(defaultCodecs(), session{}))
	for pt, want := range map[uint8]codec.ID{8: codec.PCMA, 0: codec.PCMU, 96: codec.Opus, 107: codec.Opus} {
		if f, ok := s.format(pt); !ok || f.id != want {
			t.Errorf("%d is %v, want %v", pt, f.id, want)
		}
	}
	for _, pt := range []uint8{100, 101} {
		if f, ok := s.format(pt); !ok || !f.event {
			t.Errorf("payload type %d isn't a telephone-event", pt)
		}
	}
	if _, ok := s.format(9); ok {
		t.Error("G.722 is heard, which the answer refused")
	}
	if s.codec != codec.PCMA || s.pt != 8 {
		t.Errorf("we send %v as %d", s.codec, s.pt)
	}
}

// A payload type keeps its meaning for the whole call (RFC 3264 §8.3.2).
func TestALaterOfferKeepsItsNumbersAndLines(t *testing.T) {
	d, err := parseSDP([]byte(sdpHead + "m=image 4002 udptl t38\r\nm=audio 4000 RTP/AVP 0 96 102\r\na=rtpmap:96 telephone-event/8000\r\na=rtpmap:102 G722/8000\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	s, err := agree(d, defaultCodecs(), false)
	if err != nil {
		t.Fatal(err)
	}
	offer := string(local{addr: netip.MustParseAddrPort("192.0.2.1:30000")}.offer(defaultCodecs(), s))
	for _, want := range []string{"m=image 0 udptl t38\r\nm=audio 30000 RTP/AVP 0 ", "a=rtpmap:96 telephone-event/8000", "a=rtpmap:102 G722/8000", "a=rtpmap:103 opus/48000/2", "a=rtpmap:8 PCMA/8000"} {
		if !strings.Contains(offer, want) {
			t.Errorf("%q is missing in\n%s", want, offer)
		}
	}
	if strings.Count(offer, "rtpmap:96 ") != 1 || strings.Count(offer, "rtpmap:102 ") != 1 {
		t.Errorf("a number has two meanings:\n%s", offer)
	}
}
