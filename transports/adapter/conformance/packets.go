package conformance

import (
	"bytes"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

func (b *bench) packets() {
	if b.carriesPacket("a packet of one octet", []byte{0}) &&
		b.carriesPacket("a packet of max_packet octets", awkwardOctets(b.hello.MaxPacket)) && !b.Echo {
		b.prompt("send a packet from the far side")
		_, err := b.await("a packet", time.Time{}, b.Wait, ofType(protocol.Packet))
		b.check("brings a packet", err)
	}
	b.endByClosingStdin()
}

// awkwardOctets begin with those that devices take for control characters.
func awkwardOctets(n int) []byte {
	data := []byte{0xc0, 0x00, '\r', '\n', 0xff, 0xdb, 0x1a, 0x11, 0x13, '$', '*', ',', '"', '\\'}
	for i := len(data); i < n; i++ {
		data = append(data, byte(i))
	}
	return data
}

func (b *bench) carriesPacket(what string, data []byte) bool {
	sent := time.Now()
	if !b.check("sends "+what, b.send(protocol.Message{Type: protocol.Packet, Data: data})) {
		return false
	}
	return !b.Echo || b.check("brings it back unchanged", b.echoes(sent, data))
}

func (b *bench) echoes(since time.Time, data []byte) error {
	back, err := b.await("the packet", since, b.Wait, func(m protocol.Message) bool {
		return m.Type == protocol.Packet && bytes.Equal(m.Data, data)
	})
	if others := b.lines(since, ofType(protocol.Packet)); err != nil && len(others) > 0 {
		return fmt.Errorf("%.40x (%d octets) came back as %.40x (%d octets)",
			data, len(data), []byte(others[0].Data), len(others[0].Data))
	}
	if err == nil && string(back.From) != b.To {
		return fmt.Errorf("it came from %q and not from %q: a server would drop it", back.From, b.To)
	}
	return err
}
