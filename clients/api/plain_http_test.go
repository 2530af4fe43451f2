package api_test

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
)

func TestABrowserThatComesByPlainHTTPIsSentToHTTPS(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	ln := must[net.Listener](t)(net.Listen("tcp", "127.0.0.1:0"))
	ctx, stop := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() {
		served <- h.API.Serve(ctx, ln, &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return nil, net.ErrClosed }})
	}()
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	address := ln.Addr().String()
	r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), "GET", "http://"+address+"/?a=1", nil))
	res := must[*http.Response](t)(client.Do(r))
	_ = res.Body.Close()
	if to := res.Header.Get("Location"); res.StatusCode != 307 || to != "https://"+address+"/?a=1" {
		t.Errorf("%d to %q", res.StatusCode, to)
	}
	r.Method = "POST" // it may contain a password, which must not be sent twice
	res = must[*http.Response](t)(client.Do(r))
	_ = res.Body.Close()
	if res.StatusCode != 400 {
		t.Errorf("a plain POST: %d", res.StatusCode)
	}
	raw := must[net.Conn](t)(net.Dial("tcp", address))
	must[int](t)(io.WriteString(raw, "GET / HTTP/1.1\r\nHost: a\nSet-Cookie:b=c\r\n\r\n"))
	if answer := must[[]byte](t)(io.ReadAll(raw)); strings.Contains(string(answer), "Set-Cookie") {
		t.Errorf("the request's host adds a header: %q", answer)
	}
	_ = raw.Close()
	stop()
	if err := <-served; err != nil {
		t.Error(err)
	}
}

// chunkedListener's connections return at most size octets per Read.
type chunkedListener struct {
	net.Listener
	size int
}

func (l chunkedListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return chunkedConn{c, l.size}, err
}

type chunkedConn struct {
	net.Conn
	size int
}

func (c chunkedConn) Read(p []byte) (int, error) { return c.Conn.Read(p[:min(len(p), c.size)]) }

func TestAPlainRequestMayComeInPieces(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	request := "GET /map HTTP/1.1\r\nHost: a.example:8443\r\nCookie: " + strings.Repeat("c", 2000) + "\r\n\r\n"
	for _, size := range []int{1, 5, len("GET /map HTTP/1.1"), 30, 4096} {
		ln := chunkedListener{must[net.Listener](t)(net.Listen("tcp", "127.0.0.1:0")), size}
		ctx, stop := context.WithCancel(t.Context())
		served := make(chan error, 1)
		go func() { served <- h.API.Serve(ctx, ln, &tls.Config{Certificates: []tls.Certificate{{}}}) }()
		roundTrip := func(text string) string {
			c := must[net.Conn](t)(net.Dial("tcp", ln.Addr().String()))
			defer func() { _ = c.Close() }()
			must[int](t)(io.WriteString(c, text))
			if err := c.(*net.TCPConn).CloseWrite(); err != nil {
				t.Fatal(err)
			}
			return string(must[[]byte](t)(io.ReadAll(c)))
		}
		if answer := roundTrip(request); !strings.Contains(answer, "\r\nLocation: https://a.example:8443/map\r\n") {
			t.Errorf("in pieces of %d: %q", size, answer)
		}
		for _, broken := range []string{"GET /map HTTP/1.1", "GET /map HTTP/1.1\r\nHost: a", "GET /map HTTP/1.0\r\n\r\n"} {
			if answer := roundTrip(broken); !strings.HasPrefix(answer, "HTTP/1.0 400") {
				t.Errorf("%q in pieces of %d: %q", broken, size, answer)
			}
		}
		stop()
		if err := <-served; err != nil {
			t.Error(err)
		}
	}
}
