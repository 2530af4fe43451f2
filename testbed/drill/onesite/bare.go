package onesite

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/netip"

	"golang.org/x/net/ipv4"

	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// bareConfig tells the bare sender to send as many packets as the server forwarded.
type bareConfig struct {
	To      []netip.AddrPort `json:"to"`
	Octets  int              `json:"octets"` // UDP payload
	Ticks   int              `json:"ticks"`  // 20 ms each
	Batched bool             `json:"batched"`
}

// BareCommand runs the bare sender: one socket that sends one packet to each destination every 20 ms. It
// prints its own CPU time in seconds. Packets go one by one or, if Batched, with sendmmsg.
func BareCommand(ctx context.Context, in io.Reader, out io.Writer) error {
	var c bareConfig
	if err := json.NewDecoder(in).Decode(&c); err != nil {
		return fmt.Errorf("bare: %w", err)
	}
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return fmt.Errorf("bare: %w", err)
	}
	defer conn.Close()
	before := harness.CPUTime()
	packet := make([]byte, c.Octets)
	send := func() error {
		for _, to := range c.To {
			if _, err := conn.WriteToUDPAddrPort(packet, to); err != nil {
				return err
			}
		}
		return nil
	}
	if c.Batched {
		send = batches(conn, packet, c.To)
	}
	if err := harness.Paced(ctx, make([]struct{}, c.Ticks), func(int, struct{}) error { return send() }); err != nil {
		return fmt.Errorf("bare: %w", err)
	}
	after := harness.CPUTime()
	_, err = fmt.Fprintf(out, "%.6f\n", (after - before).Seconds())
	return err
}

// batchSize is the number of packets in one sendmmsg. Larger batches gain nothing.
const batchSize = 64

func batches(conn *net.UDPConn, packet []byte, to []netip.AddrPort) func() error {
	p := ipv4.NewPacketConn(conn)
	all := make([]ipv4.Message, len(to))
	for i, a := range to {
		all[i] = ipv4.Message{Buffers: [][]byte{packet}, Addr: net.UDPAddrFromAddrPort(a)}
	}
	return func() error {
		for at := 0; at < len(all); {
			n, err := p.WriteBatch(all[at:min(at+batchSize, len(all))], 0)
			if err != nil {
				return err
			}
			at += n
		}
		return nil
	}
}
