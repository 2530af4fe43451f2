package gb28181

import (
	"bufio"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
)

var methods = []string{"REGISTER", "MESSAGE", "NOTIFY", "INVITE", "INFO", "SUBSCRIBE", "BYE", "ACK", "CANCEL", "OPTIONS", "UPDATE", "PUBLISH"}

// request returns a request with every header but the given ones.
func request(method string, n int, without ...string) string {
	text := method + " sip:" + serverID + "@3402000000 SIP/2.0\r\n"
	for _, h := range []string{
		fmt.Sprintf("Via: SIP/2.0/UDP 127.0.0.1:5060;rport;branch=z9hG4bK%s%d", method, n), "From: <sip:" + deviceID + "@3402000000>;tag=1", "To: <sip:" + serverID + "@3402000000>",
		fmt.Sprintf("Call-ID: %s%d", method, n), "CSeq: 1 " + method, "Contact: <sip:" + deviceID + "@127.0.0.1:5060>", "Max-Forwards: 70",
	} {
		omit := false
		for _, w := range without {
			omit = omit || strings.HasPrefix(h, w+":")
		}
		if !omit {
			text += h + "\r\n"
		}
	}
	return text + "Content-Length: 0\r\n\r\n"
}

// Requests without required headers are refused and break nothing.
func TestRequestsWithoutTheirHeaders(t *testing.T) {
	x := newSite(t, Config{Secret: password}, 1)
	x.registered(gbcamera.Config{}) // from here on, datagrams from this address are read
	for _, network := range []string{"tcp", "udp"} {
		n := 0
		for _, method := range methods {
			for _, without := range []string{"From", "To", "Call-ID", "CSeq", "Via", "Contact"} {
				n++
				c, err := net.Dial(network, x.server.Addr())
				if err != nil {
					t.Fatal(err)
				}
				if _, err := c.Write([]byte(request(method, n, without))); err != nil {
					t.Fatal(err)
				}
				if method != "ACK" && without != "Contact" {
					_ = c.SetReadDeadline(time.Now().Add(30 * time.Second))
					if line, err := bufio.NewReader(c).ReadString('\n'); err != nil || !strings.HasPrefix(line, "SIP/2.0 400 ") {
						t.Errorf("%s by %s without %s: %q, %v", method, network, without, line, err)
					}
				}
				_ = c.Close()
			}
		}
	}
	if x.server.bad.malformed.Load() == 0 {
		t.Error("the malformed requests weren't counted")
	}
	x.registered(gbcamera.Config{})
}

// If a device's answers lack a header, it gives no pictures and breaks nothing.
func TestAnswersWithoutTheirHeaders(t *testing.T) {
	for _, without := range []string{"From", "To", "Call-ID"} { // the stack drops answers without Via or CSeq
		t.Run(without, func(t *testing.T) {
			t.Parallel()
			x := newSite(t, Config{Secret: password, Devices: []Device{{ID: deviceID, Unit: 10801, Groups: []fusion.Number{group}}}}, 5)
			x.registered(gbcamera.Config{Clip: &gbcamera.Clip{}, Quirks: gbcamera.Quirks{Without: without}})
			src, err := x.video.Add(video.Info{ID: fusion.ID{9}, Name: "x", Online: true}, nil)
			if err != nil {
				t.Fatal(err)
			}
			x.server.mu.Lock()
			d := x.server.devices[deviceID]
			x.server.mu.Unlock()
			ended := make(chan string, 1)
			d.startSession(deviceID, src, nil, callPurpose{kind: "Play", onEnded: func(_ *session, why string) { ended <- why }})
			if why := <-ended; why != "device_silent" {
				t.Errorf("%q", why)
			}
		})
	}
}

// idleServer returns a gateway that isn't running, with a device registered from 127.0.0.1.
func idleServer(t testing.TB) *Server {
	s, err := New(Config{Name: "gb", ID: serverID, Listen: "127.0.0.1:0", Low: 41000, High: 42999, Secret: password}, Deps{Video: video.New(video.Deps{})})
	if err != nil {
		t.Fatal(err)
	}
	if d, _, _ := s.admit(deviceID, Device{ID: deviceID}, registration("1", 1), time.Hour); d == nil {
		t.Fatal("the device wasn't admitted")
	}
	return s
}

func registration(callID sip.CallIDHeader, seq uint32) *sip.Request {
	req := sip.NewRequest(sip.REGISTER, sip.Uri{Scheme: "sip", User: serverID, Host: "127.0.0.1"})
	req.AppendHeader(&callID)
	req.AppendHeader(&sip.CSeqHeader{SeqNo: seq, MethodName: sip.REGISTER})
	req.AppendHeader(sip.NewHeader("Authorization", fmt.Sprintf(`Digest username="x", nonce="%d", response="x"`, seq)))
	req.SetTransport("UDP")
	req.SetSource("127.0.0.1:5060")
	return req
}

// discardingTx receives the answers to a request. It implements sip.ServerTransaction.
type discardingTx struct{ sip.ServerTransaction }

func (discardingTx) Acks() <-chan *sip.Request { return nil }

func (discardingTx) Respond(res *sip.Response) error {
	_ = res.String()
	return nil
}

// FuzzRequest passes messages to the handlers like those from TCP, of a stranger and of a registered device.
func FuzzRequest(f *testing.F) {
	for _, m := range methods {
		f.Add([]byte(request(m, 1)))
		f.Add([]byte(request(m, 1, "From", "To")))
	}
	f.Add([]byte(strings.Replace(request("REGISTER", 1), "Max-", `Authorization: Digest username="x", realm="3402000000", nonce="x", uri="sip:x", response="0", algorithm=MD5`+"\r\nMax-", 1)))
	s := idleServer(f)
	f.Fuzz(func(t *testing.T, b []byte) {
		_ = sip.NewParser().NewSIPStream().ParseSIPStream(b, func(m sip.Message) {
			req, ok := m.(*sip.Request)
			if !ok {
				return
			}
			for _, from := range []string{"127.0.0.1:5060", "192.0.2.1:5060"} {
				req.SetTransport("TCP")
				req.SetSource(from)
				s.handle(req, discardingTx{})
			}
		})
	})
}
