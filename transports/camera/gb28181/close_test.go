package gb28181

import (
	"io"
	"net"
	"testing"

	"github.com/emiago/sipgo/sip"
)

// A device that hangs keeps its connection open and reads nothing. Writes to it end when the gateway stops.
func TestADeviceThatReadsNothingDoesNotHoldUpAGatewayThatStops(t *testing.T) {
	s := idleServer(t)
	st, err := s.listen()
	if err != nil {
		t.Fatal(err)
	}
	s.read(st)
	device, err := net.Dial("tcp", st.tcp.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer device.Close()
	if _, err := io.WriteString(device, request("OPTIONS", 1)); err != nil {
		t.Fatal(err)
	}
	if _, err := device.Read(make([]byte, 1)); err != nil { // now the gateway knows the connection
		t.Fatal(err)
	}
	conn := st.ua.TransportLayer().Pool("tcp").Get(device.LocalAddr().String())
	long := sip.NewRequest(sip.MESSAGE, sip.Uri{Scheme: "sip", User: deviceID, Host: "127.0.0.1"})
	long.SetBody(make([]byte, 1<<20))
	s.jobs.Go(func() {
		for conn.WriteMsg(long) == nil {
		}
	})
	st.close(&s.jobs)
}
