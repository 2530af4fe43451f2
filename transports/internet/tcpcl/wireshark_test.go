package tcpcl_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/transports/internet/tcpcl"
)

// recorder records what is sent in each direction of a connection, in order.
type recorder struct {
	mu     sync.Mutex
	chunks []chunk
	done   sync.WaitGroup
}

type chunk struct {
	fromServer bool
	data       []byte
}

// proxyTo listens, and forwards everything to an address.
func (w *recorder) proxyTo(t *testing.T, to string) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	w.done.Go(func() {
		client, err := l.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp", to)
		if err != nil {
			_ = client.Close()
			return
		}
		w.done.Go(func() { w.copy(server, client, true) })
		w.copy(client, server, false)
	})
	return l.Addr().String()
}

func (w *recorder) copy(from, to net.Conn, fromServer bool) {
	defer to.Close()
	for {
		b := make([]byte, 8<<10)
		n, err := from.Read(b)
		if n > 0 {
			w.mu.Lock()
			w.chunks = append(w.chunks, chunk{fromServer, b[:n]})
			w.mu.Unlock()
			_, _ = to.Write(b[:n])
		}
		if err != nil {
			return
		}
	}
}

// capture returns the recorded connection as a capture file with TCP packets to the port of TCPCL.
func (w *recorder) capture() []byte {
	le, be := binary.LittleEndian, binary.BigEndian
	out := le.AppendUint32(nil, 0xa1b2c3d4)                           // pcap magic number
	out = append(out, 2, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 4, 0) // version 2.4, snapshot length 256 KiB
	out = le.AppendUint32(out, 228)                                   // raw IPv4
	seq := [2]uint32{1000, 5000}
	packet := func(fromServer bool, flags byte, data []byte) {
		i, ports := 0, [2]uint16{50000, 4556}
		if fromServer {
			i, ports = 1, [2]uint16{4556, 50000}
		}
		n := uint32(40 + len(data))               // with IPv4 and TCP headers
		out = append(out, 0, 0, 0, 0, 0, 0, 0, 0) // record header: time, then both lengths
		out = le.AppendUint32(le.AppendUint32(out, n), n)
		out = be.AppendUint16(append(out, 0x45, 0), uint16(n)) // IPv4 header
		out = append(out, 0, 0, 0, 0, 64, 6, 0, 0, 192, 0, 2, byte(1+i), 192, 0, 2, byte(2-i))
		out = be.AppendUint16(be.AppendUint16(out, ports[0]), ports[1]) // TCP header
		out = be.AppendUint32(be.AppendUint32(out, seq[i]), seq[1-i])
		out = append(out, 0x50, flags, 0xff, 0xff, 0, 0, 0, 0)
		out = append(out, data...)
		seq[i] += uint32(len(data))
	}
	const syn, ack = 2, 16
	packet(false, syn, nil)
	seq[0]++
	packet(true, syn|ack, nil)
	seq[1]++
	packet(false, ack, nil)
	for _, x := range w.chunks {
		packet(x.fromServer, ack, x.data)
	}
	return out
}

// TestWiresharkReadsASession checks a whole session with Wireshark's dissector, which the authors of the RFC
// wrote.
func TestWiresharkReadsASession(t *testing.T) {
	needs.Programs(t, "tshark")
	w := &recorder{}
	x, y := newSite(t, 1), newSite(t, 1500)
	at := y.open(t, []*tcpcl.Peer{{Name: "1", Node: bundle.Site(1), Plain: true, From: loopback()}})
	x.open(t, []*tcpcl.Peer{{Name: "1500", Node: bundle.Site(1500), Plain: true, Address: w.proxyTo(t, at), Carries: []fusion.Site{2}}})
	a, b := x.link(t), y.link(t)
	for i, size := range []int{100, 40_000, 7} {
		raw, err := bundle.New(bundle.Primary{CRC: bundle.CRC32C, Destination: bundle.IPN(2, 1), Source: bundle.Site(1), Created: bundle.Timestamp{Time: 1, Seq: uint64(i)}, Lifetime: 1000},
			bytes.Repeat([]byte("x"), size)).Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		send(t, a, bearer.Bundle{Transfer: uint64(i), Data: raw})
		send(t, b, bearer.Bundle{Answer: bearer.Taken, Transfer: next(t, b).Transfer})
		if p := next(t, a); p.Answer != bearer.Taken {
			t.Fatalf("%+v", p)
		}
	}
	a.Close("test")
	for _, done := range []<-chan struct{}{a.Done(), b.Done()} {
		select {
		case <-done:
		case <-time.After(10 * time.Second):
			t.Fatal("the session didn't end")
		}
	}
	file := filepath.Join(t.TempDir(), "session.pcap")
	w.mu.Lock()
	recorded := w.capture()
	w.mu.Unlock()
	if err := os.WriteFile(file, recorded, 0o600); err != nil {
		t.Fatal(err)
	}
	var errOut bytes.Buffer
	// -2 reads twice, since some packets make sense only with later ones.
	cmd := exec.CommandContext(t.Context(), "tshark", "-2", "-r", file, "-V")
	cmd.Stderr = &errOut
	raw, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, errOut.String())
	}
	text := string(raw)
	for want, n := range map[string]int{
		"TCPCLv4 Message: SESS_INIT": 2, "Node ID Data (UTF8): ipn:1.0": 1, "Node ID Data (UTF8): ipn:1500.0": 1, "TCPCLv4 Message: XFER_SEGMENT": 5,
		"TCPCLv4 Message: XFER_ACK": 5, "TCPCLv4 Message: SESS_TERM": 2, "DTN Bundle Protocol Version 7": 3, "Malformed": 0, "Expert Info (Error": 0,
		"Expert Info (Warning": 3, // for the payloads, whose service Wireshark doesn't know
	} {
		if got := strings.Count(text, want); got != n {
			t.Errorf("%q is there %d times, want %d", want, got, n)
		}
	}
	if t.Failed() {
		_, _ = io.WriteString(t.Output(), text)
	}
}
