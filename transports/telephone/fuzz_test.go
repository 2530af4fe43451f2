package telephone

import (
	"net/netip"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

func FuzzSDP(f *testing.F) {
	f.Add([]byte(linphoneOffer))
	f.Add([]byte("v=0\r\no=- 1 1 IN IP4 1.1.1.1\r\ns=-\r\nt=0 0\r\nm=audio 65535 RTP/SAVP 8\r\nc=IN IP6 ::1\r\na=crypto:1 AEAD_AES_128_GCM inline:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA==\r\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		d, err := parseSDP(b)
		if err != nil {
			return
		}
		s, err := agree(d, defaultCodecs(), true)
		if err != nil {
			return
		}
		if s.in != nil {
			s.out = s.in
		}
		_ = new(media).useSRTPKeys(s)
		_ = local{addr: netip.MustParseAddrPort("192.0.2.1:30000")}.answer(s)
	})
}

func FuzzRTP(f *testing.F) {
	f.Add([]byte{0x80, 8, 0, 1, 0, 0, 0, 160, 1, 2, 3, 4, 0xd5})
	f.Add([]byte{0xb1, 0x80 | 101, 0, 1, 0, 0, 0, 160, 1, 2, 3, 4, 1, 1, 1, 1, 0xbe, 0xde, 0, 1, 0, 0, 0, 0, 10, 0x80, 1, 64, 1})
	f.Fuzz(func(t *testing.T, b []byte) {
		p, ok := parseRTP(b)
		if ok {
			if len(p.payload) > len(b)-rtpHeader {
				t.Fatal("payload beyond the datagram")
			}
			if e, ok := parseEvent(p.payload); ok {
				_ = e.key()
			}
		}
		_, _ = parseRTCP(b)
	})
}

func FuzzRTCPOfOurs(f *testing.F) {
	f.Add(uint32(1), uint32(2), true, true)
	f.Fuzz(func(t *testing.T, ssrc, peer uint32, sent, heard bool) {
		b := report{ssrc: ssrc, peer: peer, sent: sent, heard: heard, ntp: ntp(time.Unix(1000, 5))}.append(nil)
		if _, ok := parseRTCP(b); !ok || len(b)%4 != 0 {
			t.Fatalf("our report does not parse: %x", b)
		}
	})
}

func FuzzTelephoneEvent(f *testing.F) {
	f.Add([]byte{10, 0x80, 3, 0x20})
	f.Fuzz(func(t *testing.T, b []byte) {
		if e, ok := parseEvent(b); ok {
			_ = e.key()
		}
	})
}

func FuzzInfo(f *testing.F) {
	f.Add("application/dtmf-relay", []byte("Signal=*\r\nDuration=160"))
	f.Fuzz(func(t *testing.T, typ string, b []byte) { _, _ = parseInfo(typ, b) })
}

// FuzzStranger passes requests to the screen as a stranger's.
func FuzzStranger(f *testing.F) {
	for _, m := range methods {
		f.Add([]byte(request(m, 1, "")))
	}
	f.Add([]byte("INVITE sip:x SIP/2.0\r\nv: SIP/2.0/UDP 1.1.1.1;branch=z9hG4bKx\r\nf: <sip:a@b>;tag=1\r\nt: <sip:a@b>\r\ni: 1\r\nCSeq: 1 INVITE\r\nAuthorization: Digest username=\"x\", nonce=\"y\", response=\"z\"\r\n\r\n"))
	s := &Server{now: time.Now, calls: newCalls(), nonces: sipstack.NewNonces(time.Minute, 100)}
	s.deps.Accounts = accountList{extension(11001, "1001")}
	src := netip.MustParseAddrPort("192.0.2.1:5060")
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := sip.ParseMessage(b)
		if err != nil {
			return
		}
		req, ok := m.(*sip.Request)
		if !ok || !sipstack.Complete(req) {
			return
		}
		pass, answer := s.stranger(req, src)
		if pass {
			t.Fatal("a request without a valid nonce passed the screen")
		}
		if answer != nil {
			_ = answer.String()
		}
	})
}
