package internet

import (
	"crypto/tls"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/quic-go/quic-go"
)

func TestAPathThatDropsLongPacketsIsToldFromADeadOne(t *testing.T) {
	listen := func() net.PacketConn {
		socket, err := (&net.ListenConfig{}).ListenPacket(t.Context(), "udp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = socket.Close() })
		return socket
	}
	node := &quic.Transport{Conn: listen(), StatelessResetKey: &quic.StatelessResetKey{1}}
	defer func() { _ = node.Close() }()
	if _, err := node.Listen(&tls.Config{Certificates: []tls.Certificate{newCertificate(t)}}, nil); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		at   net.PacketConn
		err  error
		want string
	}{
		{node.Conn, &quic.IdleTimeoutError{}, "MTU"},
		{listen(), &quic.IdleTimeoutError{}, "bundles.tcpcl"},
		{node.Conn, errors.New("bad certificate"), "bad certificate"},
	} {
		got := ""
		for try := 0; try < 10 && !strings.Contains(got, c.want); try++ { // a busy machine may answer too late
			got = explain(t.Context(), c.at.LocalAddr().String(), c.err).Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
