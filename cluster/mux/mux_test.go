package mux_test

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// testTimeout is generous, because a busy machine may pause for seconds.
const testTimeout = 30 * time.Second

func authority(t testing.TB) *pki.Authority {
	t.Helper()
	a, err := pki.NewAuthority("test", rand.Reader, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func nodeCertificate(t testing.TB, a *pki.Authority, name pki.NodeName) tls.Certificate {
	t.Helper()
	key, request, err := pki.NewNodeKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	chain, err := a.IssueNode(request, name, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c, err := tls.X509KeyPair(chain, key)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func open(t testing.TB, a *pki.Authority, name pki.NodeName, change func(*mux.Config)) *mux.Mux {
	t.Helper()
	cfg := mux.Config{
		Listen: "127.0.0.1:0", Self: name, Certificate: pki.Always(nodeCertificate(t, a, name)), Roots: a.Pool(),
		Handshake: testTimeout,
	}
	if change != nil {
		change(&cfg)
	}
	m, err := mux.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = m.Close() })
	return m
}

func named(id string) pki.NodeName { return pki.NodeName{Site: 1, Node: id} }

// echo sends back what it receives, and reports the names of the connected nodes.
func echo(l net.Listener) <-chan string {
	who := make(chan string, 16)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			name, _ := mux.Peer(c)
			who <- name.Node
			go func() { _, _ = io.Copy(c, c) }()
		}
	}()
	return who
}

// roundTrip sends an octet and waits for its echo. With TLS 1.3 a client notices a refusal only when it
// reads.
func roundTrip(c net.Conn) error {
	if err := c.SetDeadline(time.Now().Add(testTimeout)); err != nil {
		return err
	}
	if _, err := c.Write([]byte("x")); err != nil {
		return err
	}
	_, err := io.ReadFull(c, make([]byte, 1))
	return err
}

func TestNodesConnectByProtocol(t *testing.T) {
	a := authority(t)
	m1, m2 := open(t, a, named("node-1"), nil), open(t, a, named("node-2"), nil)
	raft, forward := echo(m1.Listener(mux.Raft)), echo(m1.Listener(mux.Forward))
	for proto, who := range map[string]<-chan string{mux.Raft: raft, mux.Forward: forward} {
		c, err := m2.Dial(t.Context(), m1.Addr().String(), "node-1", proto)
		if err != nil {
			t.Fatal(err)
		}
		if err := roundTrip(c); err != nil {
			t.Fatal(err)
		}
		if got := <-who; got != "node-2" {
			t.Errorf("%s: peer is %q", proto, got)
		}
		_ = c.Close()
	}
	if _, err := m2.Dial(t.Context(), m1.Addr().String(), "node-3", mux.Raft); fusion.ReasonOf(err) != "other_node" {
		t.Errorf("another node than was asked for: %v", err)
	}
}

func TestNewConnectionsUseARenewedCertificate(t *testing.T) {
	a := authority(t)
	var cert atomic.Pointer[tls.Certificate]
	setCert := func(c tls.Certificate) { cert.Store(&c) }
	setCert(nodeCertificate(t, authority(t), named("node-2"))) // an invalid certificate, like an expired one
	m1, m2 := open(t, a, named("node-1"), nil), open(t, a, named("node-2"), func(c *mux.Config) { c.Certificate = cert.Load })
	echo(m1.Listener(mux.Raft))
	echo(m2.Listener(mux.Raft))
	connect := func(from, to *mux.Mux, node string) error {
		c, err := from.Dial(t.Context(), to.Addr().String(), node, mux.Raft)
		if err == nil {
			defer func() { _ = c.Close() }()
			err = roundTrip(c)
		}
		if err != nil {
			return err
		}
		p, err := from.DialPath(t.Context(), to.Addr().String(), node)
		if err == nil {
			err = p.Close("done")
		}
		return err
	}
	if connect(m1, m2, "node-2") == nil || connect(m2, m1, "node-1") == nil {
		t.Fatal("a bad certificate was accepted")
	}
	setCert(nodeCertificate(t, a, named("node-2")))
	if err := errors.Join(connect(m1, m2, "node-2"), connect(m2, m1, "node-1")); err != nil {
		t.Error(err)
	}
}

// awaitRefusals waits until the number of refusals is reached. The other end gets the alert a moment before
// the refusal is counted.
func awaitRefusals(t *testing.T, m *mux.Mux, want uint64) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(testTimeout); m.Stats().Refused != want && time.Now().Before(end); {
		<-tick.C
	}
	if s := m.Stats(); s.Refused != want {
		t.Errorf("%+v, want %d refused", s, want)
	}
}

func TestStrangersAreRefused(t *testing.T) {
	a, other := authority(t), authority(t)
	var mu sync.Mutex
	reported := make(map[string]int)
	removed := fusion.E(fusion.NotAllowed, "removed", "")
	m := open(t, a, named("node-1"), func(c *mux.Config) {
		c.Admit = func(n pki.NodeName, _ string) error {
			if n.Node == "gone" {
				return removed
			}
			return nil
		}
		c.Refused = func(_, reason string, err error) {
			mu.Lock()
			defer mu.Unlock()
			if reported[reason]++; err == nil {
				t.Error("Refused was called without an error")
			}
		}
	})
	echo(m.Listener(mux.Raft))
	chain, key, err := a.Issue([]string{"console"}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	console, err := tls.X509KeyPair(chain, key)
	if err != nil {
		t.Fatal(err)
	}
	for name, cert := range map[string]tls.Certificate{
		"another CA":          nodeCertificate(t, other, named("node-2")),
		"another site":        nodeCertificate(t, a, pki.NodeName{Site: 2, Node: "node-2"}),
		"another incarnation": nodeCertificate(t, a, pki.NodeName{Site: 1, Incarnation: 7, Node: "node-2"}),
		"a later incarnation": nodeCertificate(t, a, pki.NodeName{Site: 1, Incarnation: 3<<32 | 7, Node: "node-2"}),
		"a removed node":      nodeCertificate(t, a, named("gone")),
		"a console":           console,
		"nobody":              {},
	} {
		for _, protocols := range [][]string{{mux.Raft}, {mux.Join, mux.Raft}, {"h2"}, nil} {
			c, err := tls.Dial("tcp", m.Addr().String(), &tls.Config{Certificates: []tls.Certificate{cert}, RootCAs: a.Pool(), ServerName: pki.NodeHost, NextProtos: protocols})
			if err == nil {
				err = roundTrip(c)
				_ = c.Close()
			}
			if err == nil {
				t.Errorf("%s was let in by %v", name, protocols)
			}
		}
	}
	awaitRefusals(t, m, 28) // 7 certificates, each with 4 lists of protocols
	mu.Lock()
	defer mu.Unlock()
	for _, reason := range []string{"other_ca", "other_site", "other_incarnation", "removed"} {
		if reported[reason] == 0 {
			t.Errorf("Refused was not called for %s: %v", reason, reported)
		}
	}
	if m.Stats().Newer != 3<<32|7 {
		t.Errorf("Stats.Newer lacks the later incarnation: %+v", m.Stats())
	}
}

func TestAServerOfAnotherCAIsNotTrusted(t *testing.T) {
	m := open(t, authority(t), named("node-1"), nil)
	mine := open(t, authority(t), named("node-2"), nil)
	var unknown x509.UnknownAuthorityError
	if _, err := mine.Dial(t.Context(), m.Addr().String(), "", mux.Raft); !errors.As(err, &unknown) {
		t.Error(err)
	}
}

func TestBothEndsNoticeANodeThatWasSetUpAsAnotherSite(t *testing.T) {
	emptied, fellow := open(t, authority(t), named("node-1"), nil), open(t, authority(t), named("node-2"), nil)
	if _, err := fellow.Dial(t.Context(), emptied.Addr().String(), "node-1", mux.Raft); err == nil {
		t.Fatal("it was trusted")
	}
	awaitRefusals(t, emptied, 1)
	if got := fellow.ForeignAnswers(); len(got) != 1 || got[0] != emptied.Addr().String() {
		t.Errorf("answers: %v", got)
	}
	if got := emptied.ForeignCallers(); len(got) != 1 || got[0] != "127.0.0.1" {
		t.Errorf("callers: %v", got)
	}
}

func TestGarbageAndSilentConnectionsAreClosed(t *testing.T) {
	a := authority(t)
	// On a busy machine the handshake of a real node may take a second.
	limited := func(c *mux.Config) { c.Handshake, c.MaxPerSource = 2*time.Second, 4 }
	m := open(t, a, named("node-1"), limited)
	for _, garbage := range []string{"GET / HTTP/1.1\r\n\r\n", "\x16\x03\x01\xff\xff", "\x00\x00\x00\x00"} {
		c, err := net.Dial("tcp", m.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		_, _ = c.Write([]byte(garbage))
		_ = c.SetReadDeadline(time.Now().Add(10 * time.Second))
		_, err = io.Copy(io.Discard, c)
		if n, ok := errors.AsType[net.Error](err); ok && n.Timeout() {
			t.Errorf("%q was not closed", garbage)
		}
		_ = c.Close()
	}
	awaitRefusals(t, m, 3)
	m = open(t, a, named("node-1"), limited)
	echo(m.Listener(mux.Raft))
	// Of five silent connections the fifth is closed at once, the others after the handshake's limit.
	var silent []net.Conn
	for range 5 {
		c, err := net.Dial("tcp", m.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		silent = append(silent, c)
	}
	for _, c := range silent {
		_ = c.SetReadDeadline(time.Now().Add(10 * time.Second))
		_, err := io.Copy(io.Discard, c)
		if n, ok := errors.AsType[net.Error](err); ok && n.Timeout() {
			t.Error("a silent connection was not closed")
		}
	}
	if s := m.Stats(); s.Limited != 1 || s.Open != 0 {
		t.Errorf("%+v", s)
	}
	c, err := open(t, a, named("node-2"), nil).Dial(context.Background(), m.Addr().String(), "node-1", mux.Raft)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := roundTrip(c); err != nil {
		t.Error("a node is kept out: ", err)
	}
}

func TestPathsCarryAStreamAndDatagramsBetweenNodes(t *testing.T) {
	a := authority(t)
	one, two := open(t, a, named("node-1"), nil), open(t, a, named("node-2"), nil)
	p, err := one.DialPath(t.Context(), two.Addr().String(), "node-2")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Write([]byte("hello")); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	q, err := two.AcceptPath(ctx)
	if err != nil || q.Node() != "node-1" || p.Node() != "node-2" {
		t.Fatalf("%v", err)
	}
	b := make([]byte, 5)
	if _, err := io.ReadFull(q, b); err != nil || string(b) != "hello" {
		t.Fatalf("%q %v", b, err)
	}
	if err := q.SendDatagram(make([]byte, mux.MaxDatagram)); err != nil {
		t.Fatal(err)
	}
	if d, err := p.ReceiveDatagram(ctx); err != nil || len(d) != mux.MaxDatagram {
		t.Fatalf("%d octets, %v", len(d), err)
	}
	if err := q.Close("done"); err != nil {
		t.Fatal(err)
	}
	select {
	case <-p.Done():
	case <-ctx.Done():
		t.Error("the other end does not know that the path is over")
	}
}

func TestNodesConnectOverIPv4AndIPv6(t *testing.T) {
	needs.IPv6(t)
	a := authority(t)
	for _, listen := range []string{"127.0.0.1:0", "[::1]:0", linkLocal(t)} {
		if listen == "" {
			continue
		}
		at := func(c *mux.Config) { c.Listen = listen }
		one, two := open(t, a, named("node-1"), at), open(t, a, named("node-2"), at)
		two.Listener(mux.Forward)
		c, err := one.Dial(t.Context(), two.Addr().String(), "node-2", mux.Forward)
		if err != nil {
			t.Fatal(err)
		}
		_ = c.Close()
		p, err := one.DialPath(t.Context(), two.Addr().String(), "node-2")
		if err != nil {
			t.Fatal(err)
		}
		_ = p.Close("done")
	}
}

// linkLocal returns an address like [fe80::1%lo]:0 on loopback, or "". Only a network namespace prepared for
// it has one.
func linkLocal(t *testing.T) string {
	t.Helper()
	lo, err := net.InterfaceByName("lo")
	if err != nil {
		return ""
	}
	addresses, err := lo.Addrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range addresses {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsLinkLocalUnicast() && n.IP.To4() == nil {
			return "[" + n.IP.String() + "%lo]:0"
		}
	}
	return ""
}

func TestRefusedPathsAreCountedAndReported(t *testing.T) {
	a, other := authority(t), authority(t)
	reported := make(chan string, 8)
	m := open(t, a, named("node-1"), func(c *mux.Config) { c.Refused = func(_, reason string, _ error) { reported <- reason } })
	for want, cert := range map[string]tls.Certificate{
		"other_ca":          nodeCertificate(t, other, named("node-2")),
		"other_site":        nodeCertificate(t, a, pki.NodeName{Site: 2, Node: "node-2"}),
		"other_incarnation": nodeCertificate(t, a, pki.NodeName{Site: 1, Incarnation: 7, Node: "node-2"}),
	} {
		conn, err := quic.DialAddr(t.Context(), m.Addr().String(), &tls.Config{
			Certificates: []tls.Certificate{cert}, RootCAs: a.Pool(), ServerName: pki.NodeHost, NextProtos: []string{mux.Live},
		}, &quic.Config{EnableDatagrams: true})
		if err == nil { // with TLS 1.3 a client notices the refusal later
			<-conn.Context().Done()
		}
		select {
		case reason := <-reported:
			if reason != want {
				t.Errorf("%s instead of %s", reason, want)
			}
		case <-time.After(20 * time.Second):
			t.Errorf("Refused was not called for %s", want)
		}
	}
	awaitRefusals(t, m, 3)
}

func TestRestartedNodeResetsOldPaths(t *testing.T) {
	a := authority(t)
	one, cert := open(t, a, named("node-1"), nil), nodeCertificate(t, a, named("node-2"))
	same := func(c *mux.Config) { c.Certificate = pki.Always(cert) }
	two := open(t, a, named("node-2"), same)
	address := two.Addr().String()
	p, err := one.DialPath(t.Context(), address, "node-2")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Write([]byte("hello")); err != nil {
		t.Fatal(err)
	}
	if _, err := two.AcceptPath(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := two.Vanish(); err != nil {
		t.Fatal(err)
	}
	open(t, a, named("node-2"), func(c *mux.Config) { same(c); c.Listen = address })
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for range 40 { // 2 s, counted in ticks so that a pause of the machine doesn't use them up
		select {
		case <-p.Done():
			return
		case <-tick.C:
			_ = p.SendDatagram(make([]byte, 100)) // the path may be closed already
		}
	}
	t.Fatal("the old path is still open after the restart")
}

func TestStrangersGetNoPath(t *testing.T) {
	a, b := authority(t), authority(t)
	gone := fusion.E(fusion.NotAllowed, "node_removed", "removed")
	two := open(t, a, named("node-2"), func(c *mux.Config) {
		c.Admit = func(name pki.NodeName, _ string) error {
			if name.Node == "node-9" {
				return gone
			}
			return nil
		}
	})
	for what, m := range map[string]*mux.Mux{
		"another CA":          open(t, b, named("node-1"), nil),
		"another site":        open(t, a, pki.NodeName{Site: 2, Node: "node-1"}, nil),
		"another incarnation": open(t, a, pki.NodeName{Site: 1, Incarnation: 7, Node: "node-1"}, nil),
		"a removed node":      open(t, a, named("node-9"), nil),
	} {
		p, err := m.DialPath(t.Context(), two.Addr().String(), "node-2")
		if err == nil { // with TLS 1.3 a client may notice the refusal later
			_, _ = p.Write([]byte("x"))
			select {
			case <-p.Done():
			case <-time.After(3 * time.Second):
				t.Errorf("%s got a path", what)
			}
		}
	}
	if _, err := open(t, a, named("node-1"), nil).DialPath(t.Context(), two.Addr().String(), "node-3"); err == nil {
		t.Error("node-2 was taken for node-3")
	}
	// Garbage on the UDP port doesn't keep a real node out.
	udp, err := net.Dial("udp", two.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = udp.Close() }()
	for i := range 200 {
		_, _ = udp.Write(make([]byte, 7*i))
	}
	p, err := open(t, a, named("node-1"), nil).DialPath(t.Context(), two.Addr().String(), "node-2")
	if err != nil {
		t.Fatalf("after garbage: %v", err)
	}
	_ = p.Close("done")
}
