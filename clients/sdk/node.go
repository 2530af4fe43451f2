package sdk

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

// maxNodes is the number of nodes that a client remembers.
const maxNodes = 16

// endpoint is a node that a client knows. Its context ends when the client gives up on the node, which ends the
// requests that are still running there.
type endpoint struct {
	url       string
	abandoned context.Context
	abandon   context.CancelFunc
}

func newEndpoint(url string) *endpoint {
	abandoned, abandon := context.WithCancel(context.Background())
	return &endpoint{url, abandoned, abandon}
}

// addNode adds a node to the end of the list.
func (c *Client) addNode(url string) {
	url = strings.TrimSuffix(url, "/")
	c.mu.Lock()
	defer c.mu.Unlock()
	known := slices.ContainsFunc(c.nodes, func(n *endpoint) bool { return n.url == url })
	if !known && len(c.nodes) < maxNodes {
		c.nodes = append(c.nodes, newEndpoint(url))
	}
}

// learnNodes adds the nodes that a node names. Nodes that it doesn't name stay in the list, since it may only be
// cut off from them.
func (c *Client) learnNodes(list []wire.NodeInfo) {
	for _, n := range list {
		if strings.HasPrefix(n.URL, "https://") {
			c.addNode(n.URL)
		}
	}
}

// Node gives the URL of the present node.
func (c *Client) Node() string { return c.currentNode().url }

// KnownNodes gives the URLs of all known nodes, the present one first.
func (c *Client) KnownNodes() []string {
	var out []string
	for _, n := range c.endpoints() {
		out = append(out, n.url)
	}
	return out
}

func (c *Client) currentNode() *endpoint {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes[0]
}

func (c *Client) endpoints() []*endpoint {
	c.mu.Lock()
	defer c.mu.Unlock()
	return append([]*endpoint(nil), c.nodes...)
}

// abandonNode gives up on a node that didn't answer: its running requests end, and the next node is used. It does
// nothing if the client has already moved or knows no other node.
func (c *Client) abandonNode(n *endpoint) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.nodes) < 2 || c.nodes[0] != n {
		return
	}
	n.abandon()
	c.nodes = append(c.nodes[1:], newEndpoint(n.url))
}

// switchTo makes a node the present one.
func (c *Client) switchTo(n *endpoint) {
	c.mu.Lock()
	defer c.mu.Unlock()
	previous := c.nodes[0]
	if previous == n || !slices.Contains(c.nodes, n) {
		return
	}
	previous.abandon()
	rest := slices.DeleteFunc(slices.Clone(c.nodes[1:]), func(x *endpoint) bool { return x == n })
	c.nodes = append(append([]*endpoint{n}, rest...), newEndpoint(previous.url))
}

// send sends a request and returns a successful response, whose body the caller must close. If a node doesn't
// answer, it tries the next one, unless repeating the request could do harm. Requests that change something
// carry an ID, so they are carried out once.
func (c *Client) send(ctx context.Context, q request) (*http.Response, error) {
	for tries := len(c.endpoints()); ; tries-- {
		node := c.currentNode()
		othersLeft := tries > 1
		res, err := c.try(ctx, node, q, othersLeft)
		if err == nil || ctx.Err() != nil || !unanswered(err) {
			return res, err
		}
		c.abandonNode(node)
		safeToRepeat := q.repeatable() || neverSent(err)
		if !othersLeft || !safeToRepeat {
			return nil, err
		}
	}
}

// unanswered reports whether an error means that no complete answer came.
func unanswered(err error) bool {
	reason := fusion.ReasonOf(err)
	return fusion.FaultOf(err) == fusion.CutOff && (reason == "unreachable" || reason == "broken_off")
}

// unsent wraps the error of a request that didn't reach the node.
type unsent struct{ error }

func (u unsent) Unwrap() error { return u.error }

func neverSent(err error) bool {
	var u unsent
	return errors.As(err, &u)
}

// dialFailed reports whether a request failed before anything was sent.
func dialFailed(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "dial"
}

// repeatable reports whether a request may be sent twice.
func (q request) repeatable() bool {
	if _, stream := q.body.(io.Reader); stream {
		return false
	}
	return q.method == http.MethodGet || !q.idempotencyKey.IsZero() || q.path == v1+"/login"
}

// try sends a request to one node. If withTimeout is true, the node has only c.answerTimeout to answer.
func (c *Client) try(ctx context.Context, node *endpoint, q request, withTimeout bool) (*http.Response, error) {
	inner, cancel := context.WithCancel(ctx)
	unlink := context.AfterFunc(node.abandoned, cancel)
	release := func() { unlink(); cancel() }
	if withTimeout {
		// The limit is for the beginning of the answer, not for its body.
		defer time.AfterFunc(c.answerTimeout, cancel).Stop()
	}
	res, err := c.sendTo(inner, node, q)
	if err != nil {
		if ctx.Err() == nil && inner.Err() != nil {
			err = fusion.E(fusion.CutOff, "unreachable", "%s %s: the node did not answer", q.method, q.path)
		}
		release()
		return nil, err
	}
	res.Body = &releasingBody{res.Body, release}
	return res, nil
}

// releasingBody releases a request's context when its answer is closed.
type releasingBody struct {
	io.ReadCloser
	release func()
}

func (b *releasingBody) Close() error {
	err := b.ReadCloser.Close()
	b.release()
	return err
}
