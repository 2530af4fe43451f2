package proxy

import (
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"

	"github.com/gorilla/websocket"
)

type proxy struct {
	host, node        string
	trust             *tls.Config
	toBrowser, toNode *strings.Replacer
	requests          *httputil.ReverseProxy
}

// New returns the proxy of the node at host:port. All proxies of a site have one name, such as county.localhost.
func New(name, node string, trust *tls.Config) http.Handler {
	site := "://" + name + ":"
	p := &proxy{
		host: name, node: node, trust: trust,
		toBrowser: strings.NewReplacer("https"+site, "http"+site, "wss"+site, "ws"+site),
		toNode:    strings.NewReplacer("http"+site, "https"+site),
	}
	p.requests = &httputil.ReverseProxy{
		Transport:      &http.Transport{TLSClientConfig: trust, MaxIdleConnsPerHost: 8},
		Rewrite:        p.rewriteRequest,
		ModifyResponse: p.rewriteResponse,
		ErrorHandler:   func(http.ResponseWriter, *http.Request, error) { hangUp() },
		ErrorLog:       log.New(io.Discard, "", 0), // nodes are killed on purpose
	}
	return p
}

// hangUp drops the connection, since a page takes any answer for a sign that its node lives.
func hangUp() { panic(http.ErrAbortHandler) }

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	// Another name would be a foreign page's that resolves to loopback.
	if host, _, _ := net.SplitHostPort(r.Host); host != p.host {
		http.Error(w, "this is "+p.host, http.StatusMisdirectedRequest)
	} else if websocket.IsWebSocketUpgrade(r) {
		p.serveSocket(w, r)
	} else {
		p.requests.ServeHTTP(w, r)
	}
}

func (p *proxy) rewriteRequest(r *httputil.ProxyRequest) {
	r.Out.URL.Scheme, r.Out.URL.Host = "https", p.node
	r.Out.Header.Del("Accept-Encoding") // the transport then unpacks the answer
	replaceIn(r.Out.Header, p.toNode)
}

func (p *proxy) rewriteResponse(r *http.Response) error {
	replaceIn(r.Header, p.toBrowser)
	if !strings.HasPrefix(r.Header.Get("Content-Type"), "application/json") {
		return nil
	}
	body, err := io.ReadAll(r.Body)
	err = errors.Join(err, r.Body.Close())
	r.Body = io.NopCloser(strings.NewReader(p.toBrowser.Replace(string(body))))
	r.Header.Del("Content-Length")
	return err
}

func replaceIn(h http.Header, r *strings.Replacer) {
	for _, values := range h {
		for i, v := range values {
			values[i] = r.Replace(v)
		}
	}
}
