package gb28181

import (
	"fmt"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// recordingTx is a transaction that keeps the last answer.
type recordingTx struct {
	sip.ServerTransaction
	res *sip.Response
}

func (k *recordingTx) Respond(res *sip.Response) error {
	k.res = res
	return nil
}

// Some devices use tel addresses for themselves and for us.
func TestADeviceRegistersByATelAddress(t *testing.T) {
	const id = "34020000001320000002"
	s, p := idleServer(t), sipstack.Proof{User: id, Password: password}
	res, err := p.Send(func() *sip.Request {
		m, err := sip.ParseMessage([]byte(strings.ReplaceAll(request("REGISTER", 1), "sip:"+deviceID+"@3402000000", "tel:"+id)))
		if err != nil {
			t.Fatal(err)
		}
		return m.(*sip.Request)
	}, func(req *sip.Request) (*sip.Response, error) {
		req.SetTransport("TCP")
		req.SetSource("127.0.0.1:5070")
		tx := &recordingTx{}
		s.handle(req, tx)
		return tx.res, nil
	})
	if err != nil || res.StatusCode != 200 || s.devices[id] == nil || !s.devices[id].online {
		t.Errorf("%v, %v", res, err)
	}
}

func TestDocumentsAndDescriptionsAmongOtherBodies(t *testing.T) {
	const xml, sdp = "<?xml version=\"1.0\"?>\r\n<Notify>\r\n<CmdType>Keepalive</CmdType>\r\n<SN>1</SN>\r\n</Notify>", "v=0\r\ns=Play\r\n"
	const mixed = "--x\r\nContent-Type: text/plain\r\n\r\nhello\r\n--x\r\nContent-Type: %s\r\n\r\n%s\r\n--x--\r\n"
	message := func(kind, body string) sip.Message {
		req := sip.NewRequest(sip.MESSAGE, sip.Uri{Host: "x"})
		req.AppendHeader(sip.NewHeader("Content-Type", kind))
		req.SetBody([]byte(body))
		return req
	}
	for kind, body := range map[string]string{
		"Application/MANSCDP+xml": xml, "": xml, "text/plain": xml, "application/sdp": xml,
		"multipart/mixed;boundary=x": fmt.Sprintf(mixed, "Application/MANSCDP+xml", xml), "multipart/mixed; boundary=\"x\"": fmt.Sprintf(mixed, "application/xml", xml),
	} {
		if got := document(message(kind, body)); string(got) != xml {
			t.Errorf("%q: %q", kind, got)
		}
	}
	for kind, body := range map[string]string{"APPLICATION/SDP": sdp, "": sdp, "application/x": sdp, "multipart/mixed;boundary=x": fmt.Sprintf(mixed, "application/sdp", sdp)} {
		if got := sdpOf(message(kind, body)); strings.TrimSpace(got) != strings.TrimSpace(sdp) {
			t.Errorf("%q: %q", kind, got)
		}
	}
}
