package telephone

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// serveTrunk returns a server with one trunk to a gateway.
func serveTrunk(t *testing.T, cfg Trunk) (*gateway, *fakeSwitchboard, *Server) {
	t.Helper()
	g, b := newGateway(t), newSwitchboard(t)
	cfg.Name, cfg.Hosts = "x", []string{g.addr}
	s := serve(t, Config{UDP: "127.0.0.1:0", Trunks: []Trunk{cfg}}, accountList{}, b, b)
	t.Cleanup(func() { g.acceptAll.Store(true) })
	return g, b, s
}

// Most carriers refuse requests that aren't for their own domain.
func TestATrunkIsAddressedByItsDomain(t *testing.T) {
	g, _, s := serveTrunk(t, Trunk{User: "8000", Password: "secret", Domain: "carrier.example", Register: true})
	req, reply := g.next(t, sip.REGISTER)
	if !containsAll("REGISTER sip:carrier.example SIP/2.0\r\n", "To: <sip:8000@carrier.example>", "From: <sip:8000@carrier.example>")(req.String()) {
		t.Errorf("registered by\n%s", req)
	}
	reply(200, "Contact: "+req.Contact().Value()+";expires=600\n", "")
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
		t.Fatal(err)
	}
	if req, _ = g.next(t, sip.INVITE); !containsAll("INVITE sip:110@carrier.example SIP/2.0\r\n", "To: <sip:110@carrier.example>")(req.String()) {
		t.Errorf("called by\n%s", req)
	}
}

func TestOnlyOurOwnContactsTimeCounts(t *testing.T) {
	ours := &sip.ContactHeader{Address: sip.Uri{Scheme: "sip", User: "8000", Host: "192.0.2.1", Port: 5060}}
	for answer, want := range map[string]time.Duration{
		"Contact: <sip:8000@192.0.2.1:5060>;expires=600\r\nContact: <sip:8000@192.0.2.3:5060>;expires=20\r\n": 600 * time.Second,
		"Contact: <sip:8000@192.0.2.3:5060>;expires=20, <sip:8000@192.0.2.1>;expires=300\r\n":                 300 * time.Second,
		"Contact: <sip:8000@192.0.2.1:5060>\r\nExpires: 120\r\n":                                              120 * time.Second,
		// The exchange has rewritten our address.
		"m: <sip:8000@198.51.100.1:40000>;expires=90\r\nm: <sip:8000@192.0.2.3:5060>;expires=20\r\n": 90 * time.Second,
		"Contact: <sip:8000@192.0.2.1:5060>;expires=7200\r\n":                                        time.Hour,
		"": time.Hour,
	} {
		m, err := sip.ParseMessage([]byte("SIP/2.0 200 OK\r\nCSeq: 1 REGISTER\r\n" + answer + "\r\n"))
		if err != nil {
			t.Fatalf("%q: %v", answer, err)
		}
		if got := granted(m.(*sip.Response), ours, time.Hour); got != want {
			t.Errorf("%q: %v, want %v", answer, got, want)
		}
	}
}

// With four proxies and a header or two from each, an answer is longer than a packet.
func TestAnAnswerMayBeLongerThanAPacket(t *testing.T) {
	b := newSwitchboard(t)
	s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, b, b)
	far := newFarEnd(t, "udp", s.Addr("udp").String(), "127.0.0.1")
	hangUpOnCleanup(t, s)
	var headers strings.Builder
	for range 4 {
		headers.WriteString("Via: SIP/2.0/UDP 192.0.2.9;branch=z9hG4bK" + strings.Repeat("x", 200) + "\r\nRecord-Route: <sip:192.0.2.9;lr;ftag=" + strings.Repeat("y", 200) + ">\r\n")
	}
	far.send("INVITE", 1, headers.String(), sdpAt("127.0.0.1", 4000))
	far.send("INVITE", 2, headers.String()+far.login("INVITE"), sdpAt("127.0.0.1", 4000))
	if res := far.awaitOKAndAck(2); len(res.String()) < 1500 {
		t.Errorf("%d octets are no long answer", len(res.String()))
	}
	b.wait("a seat", b.has("seated"))
}

// If the connection ends without an answer, the call goes over UDP.
func TestALongRequestGoesByTCPWhereTheExchangeHasIt(t *testing.T) {
	t.Parallel()
	for _, listensTCP := range []bool{true, false} {
		g, _, s := serveTrunk(t, Trunk{Headers: map[string]string{"X-Site": strings.Repeat("x", 1000)}})
		overTCP := make(chan string, 1)
		if listensTCP {
			l, err := net.Listen("tcp", g.addr)
			if err != nil {
				t.Skip("the port is taken by TCP: ", err)
			}
			defer func() { _ = l.Close() }()
			go func() {
				if conn, err := l.Accept(); err == nil {
					buf := make([]byte, 4096)
					n, _ := conn.Read(buf)
					overTCP <- string(buf[:n])
					_ = conn.Close()
				}
			}()
		}
		if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
			t.Fatal(err)
		}
		if !listensTCP {
			if req, _ := g.next(t, sip.INVITE); len(req.String()) < longRequest {
				t.Errorf("%d octets are no long request", len(req.String()))
			}
			continue
		}
		select {
		case text := <-overTCP:
			if !containsAll("INVITE sip:110@", "Via: SIP/2.0/TCP ")(text) {
				t.Errorf("%q came by TCP", text)
			}
		case <-time.After(20 * time.Second):
			t.Error("nothing came by TCP")
		}
		if req, _ := g.next(t, sip.INVITE); req.Transport() != "UDP" {
			t.Errorf("the second try came by %s", req.Transport())
		}
		if st := s.Trunks()[0]; !st.Up {
			t.Errorf("the exchange takes no calls by TCP, and is shown as away: %+v", st)
		}
	}
}

func TestTheCallerOfATrunk(t *testing.T) {
	s := &Server{}
	for headers, want := range map[string]switchboard.Caller{
		"From: <tel:+8613900001234>;tag=1\r\n":                               {Digits: "+8613900001234"},
		"From: <tel:+86-139-0000-1234;phone-context=+86>;tag=1\r\n":          {Digits: "+8613900001234"},
		"From: \"张\" <sip:%2B8613900001234;npdi=yes@10.0.0.1>;tag=1\r\n":     {Digits: "+8613900001234", Name: "张"},
		"From: <sip:zhang@10.0.0.1>;tag=1\r\n":                               {Digits: "zhang"},
		"From: \"Anonymous\" <sip:anonymous@anonymous.invalid>;tag=1\r\n":    {Digits: "anonymous", Name: withheldName, Withheld: true},
		"From: <sip:13900001234@10.0.0.1>;tag=1\r\nPrivacy: id;critical\r\n": {Digits: "13900001234", Name: withheldName, Withheld: true},
		"From: \"Anonymous\" <sip:anonymous@anonymous.invalid>;tag=1\r\nP-Asserted-Identity: \"a, b\" <sip:ims@10.0.0.1;x=1>, <tel:+8613900001234>\r\nPrivacy: id\r\n": {
			Digits: "+8613900001234", Name: withheldName, Withheld: true},
		"From: <sip:10.0.0.1>;tag=1\r\nP-Asserted-Identity: <tel:+8613900001234>\r\n":                                      {Digits: "+8613900001234", Name: withheldName, Withheld: true},
		"From: <sip:Unknown@10.0.0.1>;tag=1\r\nRemote-Party-ID: <sip:13900001234@10.0.0.1>;party=calling;privacy=full\r\n": {Digits: "13900001234", Name: withheldName, Withheld: true},
	} {
		m, err := sip.ParseMessage([]byte("INVITE sip:110@x SIP/2.0\r\nCSeq: 1 INVITE\r\n" + headers + "\r\n"))
		if err != nil {
			t.Fatalf("%q: %v", headers, err)
		}
		req := m.(*sip.Request)
		req.SetSource("192.0.2.1:5060")
		want.Trunk, want.Addr = "x", "192.0.2.1:5060"
		if got := s.callerOf(req, Account{}, &trunk{cfg: Trunk{Name: "x"}}); got != want {
			t.Errorf("%q: %+v, want %+v", headers, got, want)
		}
	}
}

// Small sites run the exchange on the machine of this server and a telephone.
func TestAnExchangeMayShareItsAddressWithATelephone(t *testing.T) {
	outside := newSwitchboard(t)
	exchange := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, outside, outside)
	d := officeTest{t, newOffice(t, Config{}, exchange, extension(11001, "1001"))}
	for !d.office.TrunkUp("exchange") {
		time.Sleep(time.Millisecond)
	}
	far := d.colleague("1001")
	far.to, far.id = "<sip:119@127.0.0.1>", "call"
	far.send("INVITE", 10, "", sdpAt("127.0.0.1", 4000))
	far.send("INVITE", 11, far.login("INVITE"), sdpAt("127.0.0.1", 4000))
	outside.wait("the call", outside.has("incoming 119"))
}

func TestAForwardedTelephoneHasTheOtherOneRing(t *testing.T) {
	d := newOfficeTest(t)
	second, third := d.colleague("1002"), d.colleague("1003")
	first := d.call("first", "1002")
	invite := second.awaitInvite()
	res := sip.NewResponseFromRequest(invite, 302, "Moved", nil)
	res.AppendHeader(sip.NewHeader("Contact", "<sip:1003@127.0.0.1>"))
	if _, err := second.conn.Write([]byte(res.String())); err != nil {
		t.Fatal(err)
	}
	third.accept(third.awaitInvite())
	first.awaitOKAndAck(2)
}

// If an exchange redirects to another number, that is called through the same exchange, even if the answer
// names another host.
func TestATrunkMayNameAnotherNumber(t *testing.T) {
	g, b, s := serveTrunk(t, Trunk{})
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "12345"}); err != nil {
		t.Fatal(err)
	}
	_, reply := g.next(t, sip.INVITE)
	reply(302, "Contact: <sip:67890@192.0.2.99>\n", "")
	req, reply := g.next(t, sip.INVITE)
	if !strings.HasPrefix(req.String(), "INVITE sip:67890@127.0.0.1:") {
		t.Errorf("called by\n%s", req)
	}
	reply(302, "Contact: <sip:67890@192.0.2.99>\n", "") // the same redirection again
	b.wait("the end", func() bool { return strings.Contains(strings.Join(b.events, ","), "ended") })
}

func TestAnotherNumberIsProvenAnew(t *testing.T) {
	g, b, s := serveTrunk(t, Trunk{User: "8000", Password: "secret"})
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "12345"}); err != nil {
		t.Fatal(err)
	}
	for i, number := range []string{"12345", "67890"} {
		_, reply := g.next(t, sip.INVITE)
		reply(407, fmt.Sprintf("Proxy-Authenticate: Digest realm=\"exchange\", nonce=\"n%d\", algorithm=MD5, qop=\"auth\"\n", i), "")
		req, reply := g.next(t, sip.INVITE)
		if !containsAll(fmt.Sprintf(`nonce="n%d"`, i), `uri="sip:`+number+"@")(req.String()) {
			t.Fatalf("the INVITE to %s lacks its own credentials:\n%s", number, req)
		}
		if i == 0 {
			reply(302, "Contact: <sip:67890@192.0.2.99>\n", "")
			continue
		}
		reply(200, "", sdpWith(4000, "8"))
	}
	b.wait("the answer", b.has("answered"))
}

// After a power cut the exchange's name is often resolved late.
func TestATrunkIsUpAgainWhenItsNameIsFound(t *testing.T) {
	x := newTrunk(&Server{now: time.Now}, Trunk{Name: "x"})
	x.recordCheck(x.noAddress())
	if !errors.Is(x.fault.err, errNoName) {
		t.Errorf("%v", x.fault.err)
	}
	if x.recordCheck(nil); x.fault.err != nil {
		t.Errorf("the trunk has an address, but still the fault %v", x.fault.err)
	}
	// A good check doesn't clear a refusal of calls.
	x.recordAnswer(401, true)
	if x.recordCheck(nil); !errors.Is(x.fault.err, errPassword) {
		t.Errorf("calls are refused, and the fault is %v", x.fault.err)
	}
}

func TestATrunkSaysWhyItIsOfNoUse(t *testing.T) {
	g, _, s := serveTrunk(t, Trunk{User: "8000", Password: "secret", Register: true})
	const challenge = "WWW-Authenticate: Digest realm=\"x\", nonce=\"n\", qop=\"auth\"\n"
	for range 2 {
		_, reply := g.next(t, sip.REGISTER)
		reply(401, challenge, "")
	}
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(time.Millisecond) {
		st := s.Trunks()[0]
		if st.Fault == transports.FaultRefused && st.Why == errPassword.Error() && !st.Up && !st.Since.IsZero() {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%+v", st)
		}
	}
}

// An exchange calls a registered trunk by the trunk's user name.
func TestTheNumberThatWasDialledBehindARegisteredTrunk(t *testing.T) {
	registered := &trunk{cfg: Trunk{Register: true, User: "8000"}}
	for _, c := range []struct {
		t                     *trunk
		target, headers, want string
	}{
		{registered, "8000", "To: <sip:110@x>\r\n", "110"},
		{registered, "8000", "To: <sip:8000@x>\r\nP-Called-Party-ID: \"x\" <tel:057188880110;phone-context=+86>\r\n", "057188880110"},
		{registered, "8000", "To: <sip:duty@x>\r\n", "8000"},
		{registered, "119", "To: <sip:110@x>\r\n", "119"},
		{&trunk{cfg: Trunk{User: "8000"}}, "8000", "To: <sip:110@x>\r\n", "8000"},
		{nil, "8000", "To: <sip:110@x>\r\n", "8000"}, // an extension's call
	} {
		m, err := sip.ParseMessage([]byte("INVITE sip:" + c.target + "@192.0.2.1 SIP/2.0\r\nCSeq: 1 INVITE\r\n" + c.headers + "\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		if got := c.t.called(m.(*sip.Request)); got != c.want {
			t.Errorf("%s, %q: %s, want %s", c.target, c.headers, got, c.want)
		}
	}
}

// An exchange that knows us by our address is asked whether it is up. If it never answers that, its silence
// doesn't count.
func TestAnExchangeThatIsAwayIsMissedWithoutARegistration(t *testing.T) {
	t.Parallel()
	for _, answers := range []bool{true, false} {
		var up atomic.Bool
		up.Store(answers)
		var probes atomic.Int32
		far := exchange(t, func(req *sip.Request, send func(*sip.Response)) {
			probes.Add(1)
			if up.Load() {
				send(sip.NewResponseFromRequest(req, 404, "Not Found", nil)) // counts as an answer
			}
		})
		b := newSwitchboard(t)
		s := serve(t, Config{
			UDP: "127.0.0.1:0", Trunks: []Trunk{{Name: "x", Hosts: []string{far}}},
			Timers: Timers{TrunkCheck: 100 * time.Millisecond, PingTimeout: time.Second},
		}, accountList{}, b, b)
		until := func(what string, ok func(transports.GatewayState) bool) {
			t.Helper()
			for deadline := time.Now().Add(20 * time.Second); !ok(s.Trunks()[0]); time.Sleep(time.Millisecond) {
				if time.Now().After(deadline) {
					t.Fatalf("not %s: %+v", what, s.Trunks()[0])
				}
			}
		}
		until("asked", func(transports.GatewayState) bool { return probes.Load() >= 3 })
		if st := s.Trunks()[0]; !st.Up {
			t.Errorf("%+v", st)
		}
		if !answers {
			continue
		}
		up.Store(false)
		until("missed", func(st transports.GatewayState) bool { return !st.Up && st.Fault == transports.FaultNoAnswer })
		up.Store(true)
		until("back", func(st transports.GatewayState) bool { return st.Up && len(st.Facts) == 1 })
	}
}

// While the first host is down, calls go to the one that answers.
func TestATrunkKeepsToTheHostThatAnswers(t *testing.T) {
	first, second := netip.MustParseAddrPort("192.0.2.1:5060"), netip.MustParseAddrPort("192.0.2.2:5060")
	x := newTrunk(&Server{guard: sipstack.NewGuard(sipstack.Limits{}, time.Now)}, Trunk{Name: "x", Hosts: []string{first.String(), second.String()}})
	x.resolve(t.Context())
	x.prefer(second)
	x.resolve(t.Context())
	if got := x.targets(t.Context()); !slices.Equal(got, []netip.AddrPort{second, first}) {
		t.Errorf("calls go to %v", got)
	}
	if got := x.addrsInConfigOrder(); !slices.Equal(got, []netip.AddrPort{first, second}) {
		t.Errorf("checks go to %v, want the configured order", got)
	}
}
