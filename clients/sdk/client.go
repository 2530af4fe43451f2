package sdk

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

// Options say how a Client reaches its site. Defaults are in brackets.
type Options struct {
	TLS      *tls.Config   // usually with the site's CA; nil: the system's CAs
	HTTP     *http.Client  // used instead of TLS and Dial
	Dial     Dial          // opens connections; nil: as the system does
	Nodes    []string      // further nodes of the site; nodes that answer name the others too
	Patience time.Duration // how long to wait for a node's answer, if there are other nodes [20 s]
	Pace     time.Duration // how often a server sends something on a WebSocket, 400 ms to 30 s [its own choice]
}

// Dial opens a connection to a host:port, like net.Dialer.DialContext. It may choose one of several networks,
// for example.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

// Client sends requests to a site through one of its nodes. If that node doesn't answer, it uses the next
// one. Any goroutine may call its methods.
type Client struct {
	http          *http.Client
	tls           *tls.Config
	dial          Dial
	answerTimeout time.Duration
	pace          time.Duration

	mu          sync.Mutex
	token       string
	incarnation uint64      // the site's, from the server's last greeting on a WebSocket
	nodes       []*endpoint // the present one comes first

	silences silenceHistory // when nodes recently fell silent on a WebSocket
}

// New makes a client that begins with the node at base ("https://host:8443"). It sends nothing yet.
func New(base string, opt Options) *Client {
	hc := opt.HTTP
	if hc == nil {
		hc = &http.Client{Transport: &http.Transport{TLSClientConfig: opt.TLS, DialContext: opt.Dial, MaxIdleConnsPerHost: 32, Proxy: http.ProxyFromEnvironment}}
	}
	tc := opt.TLS
	if t, ok := hc.Transport.(*http.Transport); ok && tc == nil {
		tc = t.TLSClientConfig
	}
	c := &Client{http: hc, tls: tc, dial: opt.Dial, answerTimeout: opt.Patience, pace: opt.Pace}
	if c.answerTimeout <= 0 {
		c.answerTimeout = 20 * time.Second
	}
	for _, url := range append([]string{base}, opt.Nodes...) {
		c.addNode(url)
	}
	return c
}

// NewID makes a random request ID.
func NewID() fusion.ID {
	var random [8]byte
	_, _ = rand.Read(random[:]) // never fails
	return fusion.DatedID(random, time.Now().Unix())
}

// Token gives the session's token. It is empty before Login.
func (c *Client) Token() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.token
}

// SetToken continues a session that another client has begun.
func (c *Client) SetToken(token string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.token = token
}

// request is one HTTP request.
type request struct {
	method, path   string
	query          url.Values
	body           any // encoded as JSON, unless it is an io.Reader
	contentType    string
	idempotencyKey fusion.ID // zero: none
	header         http.Header
}

// do sends a request and decodes the answer into out, which may be nil.
func (c *Client) do(ctx context.Context, q request, out any) error {
	res, err := c.send(ctx, q)
	if err != nil {
		return err
	}
	defer func() { _ = res.Body.Close() }()
	if out == nil || res.StatusCode == http.StatusNoContent {
		_, err := io.Copy(io.Discard, io.LimitReader(res.Body, 1<<20))
		return err
	}
	if err := json.NewDecoder(res.Body).Decode(out); err != nil {
		return fusion.E(fusion.CutOff, "broken_off", "%s %s: the answer cannot be read: %v", q.method, q.path, err)
	}
	return nil
}

// sendTo sends a request to one node and returns a successful response, whose body the caller must close.
func (c *Client) sendTo(ctx context.Context, node *endpoint, q request) (*http.Response, error) {
	body, err := q.reader()
	if err != nil {
		return nil, err
	}
	address := node.url + q.path
	if len(q.query) > 0 {
		address += "?" + q.query.Encode()
	}
	r, err := http.NewRequestWithContext(ctx, q.method, address, body)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", q.method, q.path, err)
	}
	maps.Copy(r.Header, q.header)
	if q.contentType != "" {
		r.Header.Set("Content-Type", q.contentType)
	} else if q.body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	if !q.idempotencyKey.IsZero() {
		r.Header.Set("Idempotency-Key", q.idempotencyKey.String())
	}
	if t := c.Token(); t != "" {
		r.Header.Set("Authorization", "Bearer "+t)
	}
	res, err := c.http.Do(r)
	if err != nil {
		if ctx.Err() != nil {
			return nil, fmt.Errorf("%s %s: %w", q.method, q.path, ctx.Err())
		}
		cut := fusion.E(fusion.CutOff, "unreachable", "%s %s: %v", q.method, q.path, err)
		if dialFailed(err) {
			return nil, unsent{cut} // the request never left, so repeating it is safe
		}
		return nil, cut
	}
	if res.StatusCode >= http.StatusBadRequest {
		defer func() { _ = res.Body.Close() }()
		return nil, readRefusal(res)
	}
	return res, nil
}

func (q request) reader() (io.Reader, error) {
	switch b := q.body.(type) {
	case nil:
		return nil, nil
	case io.Reader:
		return b, nil
	}
	data, err := json.Marshal(q.body)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", q.method, q.path, err)
	}
	return bytes.NewReader(data), nil
}

// readRefusal reads the server's error from a response.
func readRefusal(res *http.Response) error {
	var body wire.Refusal
	data, err := io.ReadAll(io.LimitReader(res.Body, 64<<10))
	if err == nil && json.Unmarshal(data, &body) == nil && body.Error.Fault != "" {
		return errorOf(body.Error)
	}
	return fusion.E(fusion.Broken, "http", "the server answered %s", res.Status)
}

func errorOf(e wire.Fault) error {
	fault := fusion.Broken
	for f := fusion.Broken; f <= fusion.Full; f++ { // all faults, from the first to the last
		if f.String() == e.Fault {
			fault = f
		}
	}
	return &fusion.Error{Fault: fault, Reason: e.Reason, Detail: e.Detail}
}

const v1 = "/api/v1"

// Login begins a session. If the reply has NeedsTOTP, call Login again with the second factor's code.
func (c *Client) Login(ctx context.Context, user, password, code string) (wire.LoginReply, error) {
	out, err := call[wire.LoginReply](ctx, c, request{method: "POST", path: v1 + "/login", body: wire.LoginRequest{User: user, Password: password, TOTP: code}})
	if err == nil && out.Token != "" {
		c.SetToken(out.Token)
	}
	c.learnNodes(out.Nodes)
	return out, err
}

// Logout ends the session.
func (c *Client) Logout(ctx context.Context) error {
	return c.do(ctx, request{method: "POST", path: v1 + "/logout"}, nil)
}

// Me gives the logged-in user and its rights.
func (c *Client) Me(ctx context.Context) (wire.Me, error) {
	return get[wire.Me](ctx, c, "/me", nil)
}

// ChangePassword changes the user's own password.
func (c *Client) ChangePassword(ctx context.Context, old, fresh string) error {
	return c.do(ctx, request{method: "POST", path: v1 + "/me/password", body: map[string]string{"old": old, "new": fresh}}, nil)
}

// call sends a request and returns the decoded answer.
func call[T any](ctx context.Context, c *Client, q request) (T, error) {
	var out T
	err := c.do(ctx, q, &out)
	return out, err
}

// get reads one object.
func get[T any](ctx context.Context, c *Client, path string, q url.Values) (T, error) {
	return call[T](ctx, c, request{method: "GET", path: v1 + path, query: q})
}

// Page is a part of a list. Next is the cursor of the following part, or empty.
type Page[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next"`
}

// noLimit makes list read all entries.
const noLimit = 0

// list reads a list part by part, up to limit entries.
func list[T any](ctx context.Context, c *Client, path string, q url.Values, limit int) ([]T, error) {
	if q == nil {
		q = url.Values{}
	}
	var out []T
	for {
		p, err := get[Page[T]](ctx, c, path, q)
		if err != nil {
			return out, err
		}
		out = append(out, p.Items...)
		if limit > 0 && len(out) >= limit {
			return out[:limit], nil
		}
		if p.Next == "" {
			return out, nil
		}
		q.Set("cursor", p.Next)
	}
}

// put creates or changes an object and returns its new state.
func put[T any](ctx context.Context, c *Client, path string, body any) (T, error) {
	return call[T](ctx, c, request{method: "PUT", path: v1 + path, body: body, idempotencyKey: NewID()})
}

// post sends a request under the given ID.
func post[T any](ctx context.Context, c *Client, path string, id fusion.ID, body any) (T, error) {
	return call[T](ctx, c, request{method: "POST", path: v1 + path, body: body, idempotencyKey: id})
}
