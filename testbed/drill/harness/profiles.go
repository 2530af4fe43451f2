package harness

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/testbed/peer"
)

// BeginProfiles starts a CPU profile of a server, which may still be starting. The returned function ends it,
// and writes it and a heap profile to files whose names begin with prefix.
func BeginProfiles(ctx context.Context, s *peer.Server, prefix string) (save func() error, err error) {
	if err := os.MkdirAll(filepath.Dir(prefix), 0o755); err != nil {
		return nil, err
	}
	var conn net.Conn
	Await(ctx, func() bool { conn, err = net.Dial("tcp", s.Profile); return err == nil })
	if err != nil {
		return nil, fmt.Errorf("profile: %w", err)
	}
	if _, err := io.WriteString(conn, "GET /debug/pprof/profile?seconds=3600 HTTP/1.0\r\n\r\n"); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return func() error {
		cpu, err1 := endProfile(conn.(*net.TCPConn))
		heap, err2 := Profile(ctx, s, "heap")
		if err := errors.Join(err1, err2); err != nil {
			return err
		}
		return errors.Join(os.WriteFile(prefix+".cpu.pprof", cpu, 0o644), os.WriteFile(prefix+".heap.pprof", heap, 0o644))
	}, nil
}

// endProfile closes the sending half of the connection, upon which net/http/pprof stops early and answers.
func endProfile(conn *net.TCPConn) ([]byte, error) {
	defer conn.Close()
	if err := errors.Join(conn.SetDeadline(time.Now().Add(time.Minute)), conn.CloseWrite()); err != nil {
		return nil, fmt.Errorf("profile: %w", err)
	}
	res, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return nil, fmt.Errorf("profile: %w", err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("profile: %s", res.Status)
	}
	return io.ReadAll(res.Body)
}
