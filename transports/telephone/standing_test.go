package telephone

import (
	"fmt"
	"net"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/telephone/standing"
)

// told is a listener that passes on keys and talkers.
type told chan string

func (told) Sound([]int16)          {}
func (l told) Key(key byte)         { l <- "key " + string(key) }
func (l told) Talker(number string) { l <- "talker " + number }

func received[T any](t *testing.T, what string, from <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-from:
	case <-time.After(30 * time.Second):
		t.Fatalf("waited in vain for %s", what)
	}
	return v
}

func TestAStandingLineBypassesTheSwitchboard(t *testing.T) {
	b := newSwitchboard(t)
	s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, b, b)
	taken := make(chan standing.Call, 1)
	s.Standing().Claim(transports.LineTarget{Unit: 11001, Groups: []fusion.Number{10001}}, func(c standing.Call) { taken <- c })
	call := func(number string) *farEnd {
		far := newFarEnd(t, "udp", s.Addr("udp").String(), "127.0.0.1")
		far.to, far.id = "<sip:"+number+"@127.0.0.1>", number
		far.send("INVITE", 1, "", sdpAt("127.0.0.1", 4000))
		far.send("INVITE", 2, far.login("INVITE"), sdpAt("127.0.0.1", 4000))
		far.awaitOKAndAck(2)
		return far
	}
	far, listener := call("0001"), make(told, 2)
	c := received(t, "the call", taken)
	c.Listen(listener)
	far.send("INFO", 3, "P-Asserted-Identity: <sip:7001@127.0.0.1>\r\nContent-Type: application/dtmf\r\n", "*")
	if got := received(t, "the talker", listener) + ", " + received(t, "the key", listener); got != "talker 7001, key *" {
		t.Errorf("the line was told %q", got)
	}
	far.send("BYE", 4, "", "")
	received(t, "the end", c.Ended())
	call("110")
	hangUpOnCleanup(t, s)
	b.wait("the ordinary call", func() bool { return strings.Join(b.events, ", ") == "incoming 110, seated" })
}

func TestOnlyItsOwnNumberIsALineOnATrunk(t *testing.T) {
	s := &Server{cfg: Config{Site: 1}}
	s.standing.server = s
	s.standing.Claim(transports.LineTarget{Unit: 10870, Trunk: "x", Number: "601", Groups: []fusion.Number{10001}}, nil)
	for call, want := range map[[3]string]bool{
		{"x", "601", "0001"}: true, {"x", "601", "10870"}: true,
		{"x", "13900001234", "0001"}: false, {"y", "601", "0001"}: false, {"x", "601", "0002"}: false,
	} {
		if got := claims(s, switchboard.Caller{Trunk: call[0], Digits: call[1]}, call[2]); got != want {
			t.Errorf("trunk, caller and dialled number %q: a standing call: %t", call, got)
		}
	}
}

func claims(s *Server, from switchboard.Caller, dialled string) bool {
	c := &call{server: s, caller: from}
	s.standing.incoming(c, dialled)
	return c.standing != nil
}

// dialStanding returns a standing call to a gateway on a trunk, and the gateway's RTP socket.
func dialStanding(t *testing.T, formats string) (*gateway, *Server, standing.Call, *net.UDPConn) {
	g, _, s := serveTrunk(t, Trunk{})
	rtp, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = rtp.Close() })
	c, err := s.Standing().Dial(t.Context(), transports.LineTarget{Unit: 10870, Trunk: "x", Number: "601"})
	if err != nil {
		t.Fatal(err)
	}
	_, reply := g.next(t, sip.INVITE)
	reply(200, "", strings.Replace(sdpAt("127.0.0.1", rtp.LocalAddr().(*net.UDPAddr).Port), "AVP 8\r\n", "AVP "+formats, 1))
	received(t, "the answer", c.Answered())
	return g, s, c, rtp
}

func readRTP(t *testing.T, from *net.UDPConn) rtpPacket {
	t.Helper()
	_ = from.SetReadDeadline(time.Now().Add(30 * time.Second))
	for buf := make([]byte, rtpMax); ; {
		n, err := from.Read(buf)
		if err != nil {
			t.Fatal(err)
		}
		if p, ok := parseRTP(buf[:n]); ok && !isRTCP(buf[:n]) {
			return p
		}
	}
}

func TestAStandingCallSendsKeysAndNoKeepAlive(t *testing.T) {
	_, s, c, rtp := dialStanding(t, "8 96\r\na=rtpmap:96 telephone-event/8000\r\n")
	s.calls.all()[0].tick(s.now()) // an ordinary call would send silence now
	c.Press('#')
	c.Send(make([]int16, codec.FrameSamples))
	first := readRTP(t, rtp)
	got := fmt.Sprintf("%d %x", first.pt, first.payload)
	for range 5 {
		p := readRTP(t, rtp)
		got += fmt.Sprintf(" %x+%d", p.payload, p.time-first.time)
	}
	if want := "96 0b0a00a0 0b0a0140+0 0b0a01e0+0 0b8a0280+0 0b8a0280+0 0b8a0280+0"; got != want || !first.marker {
		t.Errorf("the key came as %s, want %s", got, want)
	}
	if p := readRTP(t, rtp); p.pt != 8 || p.time-first.time < 960 {
		t.Errorf("the sound after the key has type %d, and begins %d samples after it", p.pt, p.time-first.time)
	}
}

func TestAStandingCallSendsTonesWhereEventsAreUnknown(t *testing.T) {
	_, _, c, rtp := dialStanding(t, "8\r\n")
	c.Press('5')
	dec, _ := codec.NewDecoder(codec.PCMA)
	var pcm []int16
	for range 6 {
		pcm, _ = dec.Decode(pcm, readRTP(t, rtp).payload)
	}
	if events := tone.NewDetector().Feed(pcm, nil); len(events) == 0 || events[0].Digit != '5' {
		t.Errorf("the gateway heard the keys %v", events)
	}
}

func TestAStandingCallEndsWhenItsDeviceHasForgottenIt(t *testing.T) {
	t.Parallel()
	g, _, c, _ := dialStanding(t, "8\r\n")
	_, reply := g.next(t, sip.INFO)
	reply(501, "", "") // so the next probe is a refresh
	_, reply = g.next(t, sip.INVITE)
	reply(481, "", "")
	received(t, "the end", c.Ended())
}

func TestTheCallOfADeadProcessIsHungUp(t *testing.T) {
	g, s, c, _ := dialStanding(t, "8\r\n")
	dialog := c.Dialog()
	s.calls.all()[0].Hang(switchboard.Moved) // the gateway isn't told
	s.Standing().HangUpLost(transports.LineTarget{Trunk: "x"}, dialog)
	bye, reply := g.next(t, sip.BYE)
	reply(200, "", "")
	if ack := <-g.acks; bye.CallID().Value() != ack.CallID().Value() || bye.To().Value() != ack.To().Value() {
		t.Errorf("the call was\n%s\nand the BYE is\n%s", ack, bye)
	}
}

func TestAStandingCallFindsWhatIsWrongWithItsPath(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux reports rejected packets")
	}
	_, s, c, rtp := dialStanding(t, "8\r\n")
	await := func(want transports.SoundPath) {
		t.Helper()
		for end := time.Now().Add(30 * time.Second); time.Now().Before(end); time.Sleep(frameTime) {
			if c.CheckPath() == want {
				return
			}
		}
		t.Fatalf("waited in vain for %+v", want)
	}
	await(transports.SoundPath{})
	_ = rtp.SetReadDeadline(time.Now().Add(30 * time.Second))
	if n, err := rtp.Read(make([]byte, rtpMax)); n != 0 || err != nil {
		t.Errorf("the probe has %d octets, and may key a transmitter: %v", n, err)
	}
	const g729 = 18
	packet := append([]byte{0x80, g729}, make([]byte, 30)...)
	_, _ = rtp.WriteToUDP(packet, &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: int(s.calls.all()[0].media.port)})
	await(transports.SoundPath{Unreadable: true})
	_ = rtp.Close()
	await(transports.SoundPath{Rejected: true})
}
