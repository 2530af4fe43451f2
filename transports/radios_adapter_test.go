package transports_test

import (
	"bufio"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
	"github.com/guantong-net/guantong/transports/kind"
)

// connectAdapter plays an adapter on another machine, with one talkgroup. It answers each request with ok.
func connectAdapter(t *testing.T, d radio.Deps) (transports.Gateway, io.Writer) {
	const token = "a token of enough length"
	k, file := adapter.Kind(), filepath.Join(t.TempDir(), "token")
	devices, err := k.Settings.Devices(&[]adapter.Settings{{Name: "PDT", Role: protocol.Radio, TokenFile: file,
		Talkgroups: []adapter.Talkgroup{{Number: "9", Group: radioGroup}}}}, kind.Node{})
	if err = errors.Join(err, os.WriteFile(file, []byte(token), 0o600)); err != nil {
		t.Fatal(err)
	}
	host := kind.Host{Log: d.Log, Radio: d, Turn: func(string) time.Duration { return 0 }}
	host.Shared = k.Shared(host)
	parts, err := devices[0].Open(host)
	if err != nil {
		t.Fatal(err)
	}
	leaks.New(t).Run(parts.Gateways[0].Run)
	server := httptest.NewTLSServer(parts.Handler)
	t.Cleanup(server.Close)
	conn, err := tls.Dial("tcp", server.Listener.Addr().String(), server.Client().Transport.(*http.Transport).TLSClientConfig)
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(conn, "GET / HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer %s\r\nUpgrade: guantong-adapter\r\n\r\n", token)
	lines := bufio.NewReader(conn)
	if _, err := http.ReadResponse(lines, nil); err != nil {
		t.Fatal(err)
	}
	tell := func(m protocol.Message) { _, _ = conn.Write(m.Line()) }
	tell(protocol.Message{Type: protocol.Hello, Version: protocol.Version, Role: protocol.Radio, SampleRate: 16000})
	var answering sync.WaitGroup
	answering.Go(func() {
		for in, m := json.NewDecoder(lines), (protocol.Message{}); in.Decode(&m) == nil; m = (protocol.Message{}) {
			if m.ID != "" {
				tell(protocol.Message{Type: protocol.OK, ID: m.ID})
			}
		}
	})
	t.Cleanup(func() { _ = conn.Close(); answering.Wait() })
	await(t, "the channel is up", func() bool { return parts.Gateways[0].State().Channels[0].Up })
	return parts.Gateways[0], conn
}

func adapterThatSays(line string) func(*testing.T, radio.Deps) transports.Gateway {
	return func(t *testing.T, d radio.Deps) transports.Gateway {
		g, conn := connectAdapter(t, d)
		fmt.Fprintln(conn, line)
		return g
	}
}

func startAdapter(t *testing.T, d radio.Deps) farRadio {
	_, conn := connectAdapter(t, d)
	tell := func(m protocol.Message) { _, _ = conn.Write(m.Line()) }
	return farRadio{
		say: func(word int) {
			for _, frame := range wordFrames(word, 16000) {
				samples, _ := binary.Append(nil, binary.LittleEndian, frame)
				tell(protocol.Message{Type: protocol.Speech, Talkgroup: "9", Data: samples})
			}
		},
		release: func() { tell(protocol.Message{Type: protocol.End, Talkgroup: "9"}) },
	}
}
