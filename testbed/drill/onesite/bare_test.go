package onesite

import (
	"bytes"
	"context"
	"encoding/json"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestTheBareSenderSendsAll(t *testing.T) {
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	to := conn.LocalAddr().(*net.UDPAddr).AddrPort()
	for _, batched := range []bool{false, true} {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		in, err := json.Marshal(bareConfig{To: []netip.AddrPort{to, to, to}, Octets: 172, Ticks: 5, Batched: batched})
		if err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		if err := BareCommand(ctx, bytes.NewReader(in), &out); err != nil {
			t.Fatal(err)
		}
		cancel()
		if v, err := strconv.ParseFloat(strings.TrimSpace(out.String()), 64); err != nil || v < 0 {
			t.Errorf("CPU time %q", out.String())
		}
		for i := range 15 {
			var b [2048]byte
			if err := conn.SetReadDeadline(time.Now().Add(5 * time.Second)); err != nil {
				t.Fatal(err)
			}
			if n, err := conn.Read(b[:]); err != nil || n != 172 {
				t.Fatalf("batched %v, packet %d: %d octets, %v", batched, i, n, err)
			}
		}
	}
}
