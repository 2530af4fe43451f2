package onesite

import (
	"net"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/testbed/fake/sip"
)

// exchange is the far end of a trunk. It notes each call, and answers that the number is busy.
type exchange struct {
	net.PacketConn
	mu      sync.Mutex
	dialled map[string]string // the address of each call, by its Call-ID
}

func newExchange() (*exchange, error) {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	x := &exchange{PacketConn: conn, dialled: make(map[string]string)}
	go x.serve()
	return x, nil
}

func (x *exchange) serve() {
	buf := make([]byte, 64<<10)
	for {
		n, from, err := x.ReadFrom(buf)
		if err != nil {
			return
		}
		m, err := sip.Parse(buf[:n])
		if err != nil || m.Method == "" || m.Method == "ACK" { // responses and ACKs get no reply
			continue
		}
		reply := m.Reply(200, "OK", "exchange")
		if m.Method == "INVITE" {
			reply = m.Reply(486, "Busy Here", "exchange")
			x.mu.Lock()
			x.dialled[m.Get("call-id")] = sip.Angled(m.Get("to"))
			x.mu.Unlock()
		}
		_, _ = x.WriteTo(reply.Bytes(), from) // the server repeats its request
	}
}

// calls counts the calls to a number, or to any if it is empty.
func (x *exchange) calls(number string) (n int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, to := range x.dialled {
		if number == "" || strings.HasPrefix(to, "sip:"+number+"@") {
			n++
		}
	}
	return n
}
