package conformance

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/transports/adapter/connection"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// The test's keys, in Trial.Keys. They are kept, so that the other machine needs them only once.
const (
	caFile    = "test-ca.pem"
	caKeyFile = "test-ca.key"
	tokenFile = "test.token"
)

// silentWithin is how soon an adapter must give up a node that says nothing.
const silentWithin = 5 * time.Second

// listen plays a node at Trial.Listen, and makes the test take connections instead of starting a program.
func (t *test) listen() (stop func(), _ error) {
	host, _, _ := net.SplitHostPort(t.Listen) // Check has seen to it
	certificate, err := certificateFor(host, t.Keys)
	if err != nil {
		return nil, err
	}
	const perSecond = 10
	door, err := httpgate.NewDoor(filepath.Join(t.Keys, tokenFile), perSecond)
	if err != nil {
		return nil, err
	}
	l, err := tls.Listen("tcp", t.Listen, &tls.Config{Certificates: []tls.Certificate{certificate}})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(t.ctx)
	arrived := make(chan net.Conn)
	server := &http.Server{ReadHeaderTimeout: 10 * time.Second, ErrorLog: log.New(t, "      ", 0),
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if err := door.Serve(w, r, func() error { return pass(ctx, w, r, arrived) }); err != nil {
				t.printf("      refused: %v\n", err)
			}
		})}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(l) }) // it ends with Close
	t.printf("      Within %v, connect the adapter to %s, with %s and %s from %s.\n", t.Wait, t.Listen, caFile, tokenFile, t.Keys)
	t.start = func() (process, error) {
		select {
		case c := <-arrived:
			return &remote{Conn: c, ended: make(chan struct{})}, nil
		case <-time.After(t.Wait + t.Slack):
			return nil, fmt.Errorf("it hasn't connected within %v", t.Wait)
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return func() { cancel(); _ = server.Close(); serving.Wait() }, nil
}

func pass(ctx context.Context, w http.ResponseWriter, r *http.Request, to chan<- net.Conn) error {
	c, err := connection.Accept(w, r)
	if err != nil {
		return err
	}
	select {
	case to <- c:
	case <-ctx.Done():
		_ = c.Close()
	}
	return nil
}

// certificateFor makes the keys that a directory lacks.
func certificateFor(host, dir string) (c tls.Certificate, _ error) {
	in := func(name string) string { return filepath.Join(dir, name) }
	if _, err := os.Stat(in(caKeyFile)); errors.Is(err, os.ErrNotExist) {
		ca, err := pki.NewAuthority("adapter test", rand.Reader, time.Now())
		if err != nil {
			return c, err
		}
		key, err := ca.Key()
		if err := errors.Join(err, os.WriteFile(in(caFile), ca.Certificate(), 0o644),
			os.WriteFile(in(tokenFile), []byte(rand.Text()+"\n"), 0o600), os.WriteFile(in(caKeyFile), key, 0o600)); err != nil {
			return c, err
		}
	}
	root, err1 := os.ReadFile(in(caFile))
	rootKey, err2 := os.ReadFile(in(caKeyFile))
	ca, err3 := pki.LoadAuthority(root, rootKey, rand.Reader)
	if err := errors.Join(err1, err2, err3); err != nil {
		return c, err
	}
	chain, key, err := ca.Issue([]string{host}, time.Now())
	if err != nil {
		return c, err
	}
	return tls.X509KeyPair(chain, key)
}

// remote is one connection of an adapter, as a process. A signal or a stop closes it.
type remote struct {
	net.Conn
	ending sync.Once
	ended  chan struct{}
}

func (r *remote) Read(p []byte) (int, error) {
	n, err := r.Conn.Read(p)
	if err != nil {
		r.Close()
	}
	return n, err
}

func (r *remote) Close() {
	r.ending.Do(func() {
		_ = r.Conn.Close()
		close(r.ended)
	})
}

func (r *remote) Stop() error            { r.Close(); return errors.New("its connection is closed") }
func (r *remote) Signal(os.Signal) error { r.Close(); return nil }
func (r *remote) CloseInput()            { r.Close() }
func (r *remote) Ended() <-chan struct{} { return r.ended }
func (r *remote) Stderr() io.Reader      { return strings.NewReader("") }

// leavesSilentNode plays a node that has lost its power, and so closes nothing.
func (b *bench) leavesSilentNode() {
	b.acknowledgeFirst()
	b.isEnding.Store(true)
	b.isSilent.Store(true)
	var err error
	select {
	case <-b.process.Ended():
	case <-time.After(silentWithin + b.Slack):
		err = fmt.Errorf("it still waits after %v without a line", silentWithin)
	}
	b.check("gives up a node that says nothing", err)
}
