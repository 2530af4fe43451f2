package telephone

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// guessedAt returns a server with one extension, and with only the parts that count wrong passwords.
func guessedAt() *Server {
	var l Limits
	l.defaults()
	return &Server{cfg: Config{Limits: l}, deps: Deps{Accounts: accountList{extension(11001, "1001")}},
		registrar: newRegistrar(sipstack.NewGuard(l.guardLimits(), time.Now), nil),
		failures:  quota.NewLockouts[failKey](l.Sources, lockoutLife)}
}

func TestWrongPasswordsSlowDownTheirSourceOnly(t *testing.T) {
	s, now := guessedAt(), time.Unix(1000, 0)
	bad := failKey{netip.MustParseAddr("203.0.113.9"), "1001"}
	for range 6 {
		s.failures.Fail(bad, now)
	}
	if !s.lockedOut(bad, now) || s.lockedOut(bad, now.Add(10*time.Minute)) {
		t.Error("the guesser isn't blocked, or is still blocked after 10 minutes")
	}
	if s.lockedOut(failKey{netip.MustParseAddr("198.51.100.1"), "1001"}, now) {
		t.Error("the telephone itself is locked out")
	}
}

// With IPv6 a guesser has a new address for each try.
func TestANetworkOfIPv6GuessesAsOne(t *testing.T) {
	s, now := guessedAt(), time.Unix(1000, 0)
	at := func(i int) netip.Addr { return netip.AddrFrom16([16]byte{0x20, 1, 15: byte(i)}) }
	for i := range 6 {
		s.failures.Fail(s.failKeyOf(at(i), "1001"), now)
	}
	if !s.lockedOut(s.failKeyOf(at(9), "1001"), now) {
		t.Error("another address of the same network isn't blocked")
	}
	phone := netip.AddrPortFrom(at(9), 5060)
	if err := s.registrar.add(&binding{unit: 11001, flow: phone, source: phone}, 5, 10); err != nil {
		t.Fatal(err)
	}
	if s.lockedOut(s.failKeyOf(at(9), "1001"), now) {
		t.Error("the telephone itself is locked out")
	}
}

func TestOnePressHeardTwoWaysIsOne(t *testing.T) {
	var k keys
	now := time.Unix(1000, 0)
	for i, c := range []struct {
		key  byte
		mode dtmfMode
		at   time.Duration
		want bool
	}{
		{'*', byEvent, 0, true}, {'*', byInfo, 100 * time.Millisecond, false}, {'*', byTone, 300 * time.Millisecond, false},
		{'#', byTone, 350 * time.Millisecond, true}, {'#', byTone, 600 * time.Millisecond, true}, {'#', byEvent, 2 * time.Second, true},
	} {
		if got := k.fresh(c.key, c.mode, now.Add(c.at)); got != c.want {
			t.Errorf("press %d: %v", i, got)
		}
	}
}

const linphoneOffer = "v=0\r\no=1001 2890 1 IN IP4 192.0.2.10\r\ns=Talk\r\nc=IN IP4 192.0.2.10\r\nt=0 0\r\n" +
	"m=video 9078 RTP/AVP 96\r\na=rtpmap:96 VP8/90000\r\n" +
	"m=audio 7078 RTP/AVP 96 8 0 101 97\r\na=rtpmap:96 opus/48000/2\r\na=rtpmap:101 telephone-event/48000\r\na=rtpmap:97 telephone-event/8000\r\na=rtcp:7090\r\n"

func TestAnswerKeepsTheOffersOrderAndLines(t *testing.T) {
	d, err := parseSDP([]byte(linphoneOffer))
	if err != nil {
		t.Fatal(err)
	}
	s, err := agree(d, []codec.ID{codec.PCMA, codec.Opus}, false)
	if err != nil {
		t.Fatal(err)
	}
	if s.codec != codec.Opus || s.event != 101 || s.rtcp.Port() != 7090 || s.addr.String() != "192.0.2.10:7078" {
		t.Fatalf("%+v", s)
	}
	l := local{addr: netip.MustParseAddrPort("192.0.2.1:30000"), origin: origin{1, 1, netip.MustParseAddr("192.0.2.1")}}
	a := string(l.answer(s))
	video, audio := strings.Index(a, "m=video 0 "), strings.Index(a, "m=audio 30000 RTP/AVP 96 101")
	if video < 0 || audio < video {
		t.Fatalf("answer:\n%s", a)
	}
	if _, err := parseSDP([]byte(a)); err != nil {
		t.Fatalf("our answer does not parse: %v", err)
	}
	if s, err = agree(d, []codec.ID{codec.PCMA}, false); err != nil || s.codec != codec.PCMA || s.event != 97 {
		t.Fatalf("PCMA: %+v %v", s, err)
	}
	if _, err = agree(d, []codec.ID{codec.G722}, false); err == nil {
		t.Fatal("an offer without a common codec is accepted")
	}
}

func TestHoldIsSeenInBothForms(t *testing.T) {
	for _, form := range []string{"a=sendonly\r\n", "a=inactive\r\n"} {
		if d, err := parseSDP([]byte(linphoneOffer + form)); err != nil || d.recv {
			t.Errorf("%q: recv %v, %v", form, d.recv, err)
		}
	}
	old := strings.ReplaceAll(linphoneOffer, "IN IP4 192.0.2.10\r\nt", "IN IP4 0.0.0.0\r\nt")
	if d, err := parseSDP([]byte(old)); err != nil || d.recv {
		t.Errorf("c=0.0.0.0: recv %v, %v", d.recv, err)
	}
}

func TestSessionTimer(t *testing.T) {
	now := time.Unix(1000, 0)
	st := sessionTimer{interval: 90 * time.Second}
	st.refreshed(now)
	if _, expired := st.due(now.Add(59 * time.Second)); expired {
		t.Error("expired too early")
	}
	if _, expired := st.due(now.Add(60 * time.Second)); !expired {
		t.Error("a peer that does not refresh stays")
	}
	st.weRefresh = true
	if refresh, expired := st.due(now.Add(46 * time.Second)); !refresh || expired {
		t.Error("our refresh isn't due after half the interval")
	}
}

func TestEveryCauseHasItsCode(t *testing.T) {
	for _, c := range []switchboard.Cause{switchboard.BusyHere, switchboard.NoAnswer, switchboard.NotAllowed, switchboard.NotFound, switchboard.Refused, switchboard.Overloaded, switchboard.Failed} {
		if code, _ := codeOf(c); causeOf(code) != c {
			t.Errorf("%s → %d → %s", c, code, causeOf(code))
		}
	}
}

func TestEveryPromptCanBePlayed(t *testing.T) {
	l := newLibrary()
	for _, p := range []codec.Params{{ID: codec.PCMA}, {ID: codec.G722}, {ID: codec.Opus, Bitrate: 24000}} {
		for _, tone := range []switchboard.Tone{switchboard.RingBack, switchboard.Waiting, switchboard.OnHold, switchboard.NotInGroup, switchboard.GroupJoined, switchboard.InExercise} {
			c, _, ok := toneClip(tone)
			f, err := l.frames(c, true, p)
			if !ok || err != nil || len(f) < 40 || len(f) > 500 {
				t.Errorf("%s by %v: %d frames, %v", tone, p, len(f), err)
			}
		}
		for _, name := range []string{"granted", "granted_alone", "denied", "queued", "revoked", "overruled"} {
			short, err := l.frames(floorClip(name), false, p)
			if err != nil || len(short) == 0 || len(short) > 30 {
				t.Errorf("%s by %v: %d frames, %v", name, p, len(short), err)
			}
			if _, err := l.frames(floorClip(name), true, p); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

func TestInfoBodies(t *testing.T) {
	for _, c := range []struct {
		typ, body string
		key       byte
	}{
		{"application/dtmf-relay", "Signal=*\r\nDuration=160\r\n", '*'}, {"application/dtmf-relay", "Signal= 11\r\nDuration=160", '#'},
		{"application/dtmf", "5", '5'}, {"Application/DTMF; charset=utf-8", "*\r\n", '*'}, {"text/plain", "5", 0},
		{"application/dtmf-relay", "Duration=160", 0}, {"application/dtmf", "55", 0},
	} {
		if key, ok := parseInfo(c.typ, []byte(c.body)); key != c.key || ok != (c.key != 0) {
			t.Errorf("%s %q: %q %v", c.typ, c.body, key, ok)
		}
	}
}

func TestRegistrarKeepsTheNewestContacts(t *testing.T) {
	l := Limits{}
	l.defaults()
	now := time.Unix(1000, 0)
	r := newRegistrar(sipstack.NewGuard(l.guardLimits(), func() time.Time { return now }), nil)
	from := func(i int) netip.AddrPort { return netip.AddrPortFrom(netip.MustParseAddr("192.0.2.1"), uint16(i+1)) }
	known := func() (n int) {
		for i := range 7 {
			if r.guard.Knows(from(i)) {
				n++
			}
		}
		return n
	}
	for i := range 7 {
		b := &binding{unit: 1, key: string(rune('a' + i)), flow: from(i), source: from(i),
			registration: sipstack.Registration{CallID: "x", Seq: uint32(i)}, expires: now.Add(time.Minute), contact: sip.Uri{}, transport: "TCP"}
		if err := r.add(b, 5, 10); err != nil {
			t.Fatal(err)
		}
	}
	got := r.contacts(1, now)
	if len(got) != 5 || got[0].key != "g" || known() != 5 {
		t.Fatalf("%d contacts, %d flows", len(got), known())
	}
	if err := r.add(&binding{unit: 1, key: "g", registration: sipstack.Registration{CallID: "x", Seq: 1}}, 5, 10); err == nil {
		t.Error("an old CSeq is taken")
	}
	r.flowClosed(got[0].flow)
	r.sweep(now.Add(2 * time.Minute))
	if r.count() != 0 || known() != 0 {
		t.Errorf("%d units, %d flows left", r.count(), known())
	}
}
