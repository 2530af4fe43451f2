package internet_test

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/contract"
	"github.com/guantong-net/guantong/transports/internet"
)

// site is one site's node port with the bearer on it.
type site struct {
	number    fusion.Site
	authority *pki.Authority
	port      *mux.Mux
	bearer    *internet.Bearer
	links     chan transports.Link

	mu    sync.Mutex
	peers []transports.Peer
	dials atomic.Bool

	elsewhere atomic.Pointer[func() bool]
}

func newSite(t *testing.T, number fusion.Site) *site {
	t.Helper()
	a, err := pki.NewAuthority("test", rand.Reader, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return openSite(t, number, a, "node-1")
}

func openSite(t *testing.T, number fusion.Site, a *pki.Authority, node string) *site {
	t.Helper()
	s := &site{number: number, authority: a, links: make(chan transports.Link, 16)}
	name := pki.NodeName{Site: number, Incarnation: 1, Node: node}
	key, request, err := pki.NewNodeKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	chain, err := a.IssueNode(request, name, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	cert, err := tls.X509KeyPair(chain, key)
	if err != nil {
		t.Fatal(err)
	}
	if s.port, err = mux.Open(t.Context(), mux.Config{Listen: "127.0.0.1:0", Self: name, Certificate: pki.Always(cert), Roots: a.Pool()}); err != nil {
		t.Fatal(err)
	}
	s.bearer = internet.New(internet.Config{Self: name, Certificate: pki.Always(cert), Every: 50 * time.Millisecond, Dials: s.dials.Load, Peers: s.enrolledPeers,
		Elsewhere: func(fusion.Site) bool { f := s.elsewhere.Load(); return f != nil && (*f)() }})
	s.bearer.Open(s.port.Guests(internet.Protocol, s.bearer.ServerTLS()))
	t.Cleanup(func() { _ = s.port.Close() })
	leaks.New(t).Run(func(ctx context.Context) error {
		return s.bearer.Run(ctx, func(l transports.Link) { s.links <- l })
	})
	return s
}

func (s *site) enrolledPeers() []transports.Peer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.peers
}

// enrol tells a site about another one, with its address if it is to be dialled.
func (s *site) enrol(o *site, dial bool) {
	p := transports.Peer{Site: o.number, CA: o.authority.Root().Raw}
	if dial {
		p.Addresses = []string{o.port.Addr().String()}
		s.dials.Store(true)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.peers = append(s.peers, p)
}

func (s *site) link(t *testing.T) transports.Link {
	t.Helper()
	select {
	case l := <-s.links:
		return l
	case <-time.After(10 * time.Second):
		t.Fatal("no link comes up")
		return nil
	}
}

func TestContract(t *testing.T) {
	contract.Test(t, func(t *testing.T) (transports.Link, transports.Link) {
		a, b := newSite(t, 1), newSite(t, 2)
		b.enrol(a, false)
		a.enrol(b, true)
		la, lb := a.link(t), b.link(t)
		a.dials.Store(false)
		return la, lb
	})
}

func TestUnknownSiteGetsNoLink(t *testing.T) {
	a, b := newSite(t, 1), newSite(t, 2)
	a.enrol(b, true)
	select {
	case l := <-b.links:
		t.Errorf("a link of site %d", l.Neighbour())
	case <-time.After(500 * time.Millisecond):
	}
}

func TestSiteWithAForeignCAGetsNoLink(t *testing.T) {
	a, b := newSite(t, 1), newSite(t, 2)
	impostor := newSite(t, 1)
	b.enrol(a, false)
	impostor.enrol(b, true)
	select {
	case l := <-b.links:
		t.Errorf("a link of site %d", l.Neighbour())
	case <-time.After(500 * time.Millisecond):
	}
}

func TestLinkComesBack(t *testing.T) {
	a, b := newSite(t, 1), newSite(t, 2)
	b.enrol(a, false)
	a.enrol(b, true)
	la := a.link(t)
	b.link(t) // else the first link may be over before b has it
	la.Close("test")
	a.link(t)
	if l := b.link(t); l.Neighbour() != 1 {
		t.Error(l.Neighbour())
	}
}

// TestBothEndsKeepTheSameOfTwoLinks has both sites dial each other at once.
func TestBothEndsKeepTheSameOfTwoLinks(t *testing.T) {
	a, b := newSite(t, 1), newSite(t, 2)
	a.enrol(b, true)
	b.enrol(a, true)
	last := func(s *site) transports.Link {
		l := s.link(t)
		for {
			select {
			case l = <-s.links:
			case <-time.After(700 * time.Millisecond):
				return l
			}
		}
	}
	la, lb := last(a), last(b)
	if la.Outgoing() == lb.Outgoing() {
		t.Fatal("they keep different links")
	}
	if err := la.Send(fusion.Flash, []byte("one link")); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	if f, err := lb.Receive(ctx); err != nil || string(f) != "one link" {
		t.Errorf("%q, %v", f, err)
	}
}

func TestALeaderStopsDiallingWhileAnotherNodeHasTheLink(t *testing.T) {
	city, follower := newSite(t, 1), newSite(t, 2)
	follower.enrol(city, false)
	city.enrol(follower, true)
	kept := city.link(t)
	city.dials.Store(false)

	leader, answers := openSite(t, 2, follower.authority, "node-2"), make(chan bool)
	leader.elsewhere.Store(new(func() bool { return <-answers }))
	stopAnswering := sync.OnceFunc(func() { close(answers) })
	defer stopAnswering()
	leader.enrol(city, true)
	for asked := 0; asked < 5; {
		select {
		case answers <- true:
			for asked++; asked == 1 && len(leader.links) > 0; {
				<-leader.links
			}
		case <-leader.links:
			if asked > 0 {
				t.Fatal("the leader has dialled again")
			}
		case <-time.After(10 * time.Second):
			t.Fatal("the leader doesn't ask about the other node")
		}
	}
	kept.Close("its node has died")
	stopAnswering()
	city.link(t)
}

func TestEachSideOfAPartedSiteKeepsALink(t *testing.T) {
	city, majority := newSite(t, 1), newSite(t, 2)
	city.enrol(majority, false)
	majority.enrol(city, true)
	displaced := city.link(t)
	openSite(t, 2, majority.authority, "node-2").enrol(city, true)
	links := []transports.Link{city.link(t), city.link(t)}
	<-displaced.Done()
	select {
	case <-links[0].Done():
		t.Error("the majority has displaced the other side in turn")
	case <-links[1].Done():
		t.Error("the majority has lost its link again")
	case <-time.After(500 * time.Millisecond):
	}
}
