package peer

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// API is a client of clients/wire/PROTOCOL.md over HTTPS. It is written from that text and shares no code
// with the server or with clients/sdk. So a drill also finds behaviour on which those two agree but which the
// text doesn't describe.
type API struct {
	base  string // https://127.0.0.1:port
	http  *http.Client
	tls   *tls.Config
	token string
	// For the WebSocket; nil: the default dialer.
	dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// NewAPI returns a client that accepts only this certificate from the server.
func NewAPI(address string, trust *x509.Certificate) *API { return NewAPIWith(address, Pinned(trust)) }

// NewAPIWith returns a client with its own rule for the server's certificate.
func NewAPIWith(address string, c *tls.Config) *API {
	return &API{base: "https://" + address, tls: c, http: &http.Client{
		Timeout:   30 * time.Second,
		Transport: &http.Transport{TLSClientConfig: c, MaxIdleConnsPerHost: 64, ForceAttemptHTTP2: false},
	}}
}

// Pinned returns a TLS configuration that accepts only this certificate, no matter who signed it.
func Pinned(trust *x509.Certificate) *tls.Config { return PinnedAny([]*x509.Certificate{trust}) }

// PinnedAny is Pinned for the nodes of a site.
func PinnedAny(trust []*x509.Certificate) *tls.Config {
	return &tls.Config{
		MinVersion:         tls.VersionTLS12,
		InsecureSkipVerify: true, // VerifyConnection below is stricter
		VerifyConnection: func(s tls.ConnectionState) error {
			if len(s.PeerCertificates) == 0 || !slices.ContainsFunc(trust, s.PeerCertificates[0].Equal) {
				return errors.New("peer: the server shows another certificate")
			}
			return nil
		},
	}
}

// Certificate fetches a server's certificate.
func Certificate(ctx context.Context, address string) (*x509.Certificate, error) {
	// No data is sent on this connection.
	d := tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS12}}
	conn, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("peer: certificate: %w", err)
	}
	defer conn.Close()
	return conn.(*tls.Conn).ConnectionState().PeerCertificates[0], nil
}

// With returns a client for another session. It shares the connections.
func (a *API) With(token string) *API {
	out := *a
	out.token = token
	return &out
}

// Token returns the session's token, for use in other clients.
func (a *API) Token() string { return a.token }

// From returns a client that connects from its own address in 127/8, like another machine. The server limits
// requests by address.
func (a *API) From(local netip.Addr) *API {
	out := *a
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: local.AsSlice()}}
	out.http = &http.Client{Timeout: a.http.Timeout, Transport: &http.Transport{TLSClientConfig: a.tls, MaxIdleConnsPerHost: 64, DialContext: dialer.DialContext}}
	out.dial = dialer.DialContext
	return &out
}

// Login logs in and returns a client for the session.
func (a *API) Login(ctx context.Context, user, password string) (*API, wire.LoginReply, error) {
	var reply wire.LoginReply
	if err := a.Call(ctx, http.MethodPost, "/login", wire.LoginRequest{User: user, Password: password}, &reply); err != nil {
		return nil, reply, err
	}
	if reply.Token == "" {
		return nil, reply, fmt.Errorf("peer: log-in of %s gave no token (second factor %v)", user, reply.NeedsTOTP)
	}
	return a.With(reply.Token), reply, nil
}

// Call sends a request under /api/v1 and decodes the answer into out, which may be nil.
func (a *API) Call(ctx context.Context, method, path string, body, out any) error {
	return a.CallAs(ctx, fusion.ID{}, method, path, body, out)
}

// CallAs is Call with a request ID (Idempotency-Key).
func (a *API) CallAs(ctx context.Context, request fusion.ID, method, path string, body, out any) error {
	var in io.Reader
	contentType := "application/json"
	switch b := body.(type) {
	case nil:
	case []byte:
		in, contentType = bytes.NewReader(b), "application/octet-stream"
	default:
		raw, err := json.Marshal(b)
		if err != nil {
			return fmt.Errorf("peer: %s %s: %w", method, path, err)
		}
		in = bytes.NewReader(raw)
	}
	header := http.Header{"Content-Type": {contentType}}
	if !request.IsZero() {
		header.Set("Idempotency-Key", request.String())
	}
	raw, err := a.Raw(ctx, method, "/api/v1"+path, header, in)
	if err != nil || out == nil {
		return err
	}
	if err := json.Unmarshal(raw, out); err != nil {
		return fmt.Errorf("peer: %s %s: %w: %.200s", method, path, err, raw)
	}
	return nil
}

// Refusal is an error that the server returned.
type Refusal struct {
	Status int
	Fault  string
	Reason string
	Detail string
}

func (r *Refusal) Error() string {
	return fmt.Sprintf("%d %s: %s: %s", r.Status, r.Fault, r.Reason, r.Detail)
}

// maxAnswer limits the size of an answer. Uploads may have 50 MB.
const maxAnswer = 64 << 20

// Raw sends any request and returns the body of a 2xx answer. Any other answer is a *Refusal. After a 429 it
// repeats only GET and HEAD, when the server allows it.
func (a *API) Raw(ctx context.Context, method, path string, header http.Header, body io.Reader) ([]byte, error) {
	for tries := 0; ; tries++ {
		raw, retryAfter, err := a.sendOnce(ctx, method, path, header, body)
		if retryAfter == 0 || tries == maxTries || (method != http.MethodGet && method != http.MethodHead) {
			return raw, err
		}
		if !jobs.Pause(ctx, retryAfter) {
			return nil, errors.Join(err, ctx.Err())
		}
	}
}

const maxTries = 20

// sendOnce sends a request once. retryAfter is 0 unless the server was busy.
func (a *API) sendOnce(ctx context.Context, method, path string, header http.Header,
	body io.Reader) (raw []byte, retryAfter time.Duration, err error) {
	req, err := http.NewRequestWithContext(ctx, method, a.base+path, body)
	if err != nil {
		return nil, 0, fmt.Errorf("peer: %s %s: %w", method, path, err)
	}
	maps.Copy(req.Header, header)
	if a.token != "" {
		req.Header.Set("Authorization", "Bearer "+a.token)
	}
	res, err := a.http.Do(req)
	if err != nil {
		return nil, 0, fmt.Errorf("peer: %s %s: %w", method, path, err)
	}
	defer res.Body.Close()
	raw, err = io.ReadAll(io.LimitReader(res.Body, maxAnswer))
	if err != nil {
		return nil, 0, fmt.Errorf("peer: %s %s: %w", method, path, err)
	}
	if res.StatusCode/100 == 2 {
		return raw, 0, nil
	}
	var refusal struct {
		Error struct{ Fault, Reason, Detail string }
	}
	_ = json.Unmarshal(raw, &refusal) // if the answer isn't JSON, only its status is known
	if res.StatusCode == http.StatusTooManyRequests {
		seconds, _ := strconv.Atoi(res.Header.Get("Retry-After")) // without the header, the minimum applies
		retryAfter = max(200*time.Millisecond, time.Duration(min(seconds, 5))*time.Second)
	}
	return nil, retryAfter, fmt.Errorf("peer: %s %s: %w", method, path,
		&Refusal{res.StatusCode, refusal.Error.Fault, refusal.Error.Reason, refusal.Error.Detail})
}

// List returns the items of all pages of a list.
func List[T any](ctx context.Context, a *API, path string) ([]T, error) {
	var out []T
	sep := "?"
	if strings.Contains(path, "?") {
		sep = "&"
	}
	for cursor := ""; ; {
		var page struct {
			Items []T    `json:"items"`
			Next  string `json:"next"`
		}
		pagePath := path
		if cursor != "" {
			pagePath += sep + "before=" + cursor
		}
		if err := a.Call(ctx, http.MethodGet, pagePath, nil, &page); err != nil {
			return nil, err
		}
		out = append(out, page.Items...)
		if page.Next == "" || page.Next == cursor || len(page.Items) == 0 {
			return out, nil
		}
		cursor = page.Next
	}
}
