package county

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/testbed/peer"
)

// node is a server of a site.
type node struct {
	machine
	settings settings
	api      *peer.API // without a log-in
}

// site is the servers of one place, and the demonstration's log-in there.
type site struct {
	sitePlan
	nodes          []*node
	ca             *x509.Certificate
	admin, visitor peer.Account

	started   atomic.Bool // from then on a visitor's click gets the first answer, also a refusal
	loggingIn sync.Mutex
	session   atomic.Value // the administrator's token
}

func newSite(plan sitePlan, c Config) (*site, error) {
	s := &site{sitePlan: plan}
	name := plan.name.ZH
	if plan.isTownship() {
		name += "（演示）"
	}
	for i := range plan.nodeCount {
		id := fmt.Sprint(plan.id, "-", i+1)
		nodes, err1 := freeAddress(loopback)
		console, err2 := freeAddress(loopback)
		proxy, err3 := freeAddress(plan.id + ".localhost") // cookies tell names apart, but not ports
		n := &node{
			machine:  machine{id: id, dir: filepath.Join(c.Dir, id), program: c.Server, command: "serve"},
			settings: settings{Site: plan.number, Name: name, Node: id, Nodes: nodes, Console: console, Proxy: proxy},
		}
		if err := errors.Join(err1, err2, err3, n.makeFolder()); err != nil {
			return nil, err
		}
		s.nodes = append(s.nodes, n)
	}
	return s, nil
}

// deviceNode is the node with the radios. It isn't the first leader, so that the tour can kill that.
func (s *site) deviceNode() *node { return s.nodes[len(s.nodes)-1] }

// usualNode gets all requests while it runs, since another node may not have the last change yet. It is the middle
// one, so that a desk hears the radio across nodes.
func (s *site) usualNode() *node { return s.nodes[len(s.nodes)/2] }

// liveNode returns a node that runs.
func (s *site) liveNode() (*node, error) {
	for _, n := range append([]*node{s.usualNode()}, s.nodes...) {
		if n.running() {
			return n, nil
		}
	}
	return nil, refuse(Text{"%s已断电，请先恢复供电。", "%s has no power. Switch it on first."}.with(s.name))
}

func (s *site) operate(ctx context.Context, command string, args ...any) (string, error) {
	n, err := s.liveNode()
	if err != nil {
		return "", err
	}
	return s.operateAt(ctx, n, command, args...)
}

func (s *site) operateAt(ctx context.Context, n *node, command string, args ...any) (printed string, err error) {
	err = s.ask(ctx, func() error {
		printed, err = n.operate(ctx, command, args...)
		return err
	})
	return printed, err
}

func (s *site) ask(ctx context.Context, request func() error) error {
	if s.started.Load() {
		return request()
	}
	return insist(ctx, request)
}

// call sends the administrator's request to any node.
func (s *site) call(ctx context.Context, method, path string, body, answer any) error {
	n, err := s.liveNode()
	if err != nil {
		return err
	}
	return s.callAt(ctx, n, method, path, body, answer)
}

func (s *site) callAt(ctx context.Context, n *node, method, path string, body, answer any) error {
	id := sdk.NewID()
	return s.ask(ctx, func() error {
		token := s.token()
		err := n.api.With(token).CallAs(ctx, id, method, path, body, answer)
		if refusal, ok := errors.AsType[*peer.Refusal](err); !ok || refusal.Status != http.StatusUnauthorized {
			return err
		}
		if err := s.renewSession(ctx, n, token); err != nil {
			return err
		}
		return n.api.With(s.token()).CallAs(ctx, id, method, path, body, answer)
	})
}

func (s *site) put(ctx context.Context, body any, path ...any) error {
	return s.call(ctx, http.MethodPut, fmt.Sprint(path...), body, nil)
}

func (s *site) token() string { return s.session.Load().(string) }

func (s *site) renewSession(ctx context.Context, n *node, ended string) error {
	s.loggingIn.Lock()
	defer s.loggingIn.Unlock()
	if s.token() != ended {
		return nil
	}
	api, _, err := n.api.Login(ctx, s.admin.User, s.admin.Password)
	if err == nil {
		s.session.Store(api.Token())
	}
	return err
}

// trust accepts any certificate of the site's CA, since a node makes a new one when the computer's addresses change.
func (s *site) trust() *tls.Config {
	roots := x509.NewCertPool()
	roots.AddCert(s.ca)
	return &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots, ServerName: loopback}
}

// client returns a client that isn't logged in. Nodes announce their proxies, which it goes round.
func (s *site) client() *sdk.Client {
	consoles, urls := make(map[string]string), []string{}
	for _, n := range s.nodes {
		address := n.settings.Console
		consoles[address], consoles[n.settings.Proxy] = address, address
		urls = append(urls, "https://"+address)
	}
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, consoles[address])
	}
	direct := &http.Client{Transport: &http.Transport{TLSClientConfig: s.trust(), DialContext: dial}}
	const idlePace = 20 * time.Second // between heartbeats, as for a phone in a pocket
	return sdk.New("https://"+s.usualNode().settings.Console,
		sdk.Options{HTTP: direct, Dial: dial, Nodes: urls, Pace: idlePace})
}

// items returns the first page of a list.
func items[T any](ctx context.Context, s *site, path string) ([]T, error) {
	var page sdk.Page[T]
	err := s.call(ctx, http.MethodGet, path, nil, &page)
	return page.Items, err
}
