package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet/tcpcl"
	"github.com/guantong-net/guantong/transports/internet/udpcl"
)

// hubNode is the number of a foreign node between two sites.
const hubNode = 5001

// hub forwards bundles between two sites by their destination.
type hub struct {
	links  chan transports.BundleLink
	queues [3]chan bearer.Bundle // indexed by the destination's site number
}

func newHub() *hub {
	h := &hub{links: make(chan transports.BundleLink, 16)}
	for i := range h.queues {
		h.queues[i] = make(chan bearer.Bundle, 10_000)
	}
	return h
}

// run serves links. SiteOf returns the site at the other end of a link.
func (h *hub) run(ctx context.Context, siteOf func(transports.BundleLink) int) {
	for {
		select {
		case l := <-h.links:
			go h.receive(ctx, l)
			go h.send(ctx, l, h.queues[siteOf(l)])
		case <-ctx.Done():
			return
		}
	}
}

func (h *hub) receive(ctx context.Context, l transports.BundleLink) {
	for {
		p, err := l.ReceiveBundle(ctx)
		if err != nil {
			return
		}
		if p.Answer != bearer.NoAnswer {
			continue
		}
		if b, err := bundle.Decode(p.Data, bundle.Limits{}); err == nil && b.Primary.Destination.Node() < uint32(len(h.queues)) {
			h.queues[b.Primary.Destination.Node()] <- bearer.Bundle{Data: p.Data}
		}
		_ = l.SendBundle(bearer.Bundle{Answer: bearer.Taken, Transfer: p.Transfer})
	}
}

func (h *hub) send(ctx context.Context, l transports.BundleLink, from <-chan bearer.Bundle) {
	for {
		select {
		case p := <-from:
			_ = l.SendBundle(p)
		case <-l.Done():
			return
		case <-ctx.Done():
			return
		}
	}
}

// sitePair is two sites with one process each. They know each other, and their configurations contain their
// only connection.
type sitePair struct {
	sites [2]*site.Site
	group fusion.Number
}

func startSitePair(t *testing.T, bundles func(i int) string) *sitePair {
	t.Helper()
	needsProgram(t)
	u := &sitePair{group: fusion.NewNumber(1, 1)}
	for i := range u.sites {
		more := fmt.Sprintf("site:\n  number: %d\n  name: 站%d\n%s", i+1, i+1, bundles(i+1))
		s, err := site.Start(t.Context(), context.WithoutCancel(t.Context()), site.Config{Binary: program, Dir: filepath.Join(t.TempDir(), "site"), Nodes: 1, More: more})
		if err != nil {
			t.Fatal(err)
		}
		u.sites[i] = s
		t.Cleanup(func() {
			if err := s.Close(); err != nil {
				t.Error(err)
			}
		})
	}
	var cards [2]string
	for i := range u.sites {
		cards[i] = u.command(t, i, "site card")
	}
	for i := range u.sites {
		u.command(t, i, "site admit "+cards[1-i]+" wait")
	}
	u.command(t, 0, "site share 1 2")
	return u
}

// command runs a command at a site. A new site accepts some commands only after a moment.
func (u *sitePair) command(t *testing.T, i int, line string) (output string) {
	t.Helper()
	err := u.sites[i].Await(t.Context(), strings.Fields(line)[1], func() bool {
		var err error
		output, err = u.sites[i].Nodes[0].Command(t.Context(), line)
		return err == nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return output
}

func (u *sitePair) get(t *testing.T, i int, path string, into any) {
	t.Helper()
	if err := u.sites[i].Nodes[0].Admin().Call(t.Context(), http.MethodGet, path, nil, into); err != nil {
		t.Fatal(err)
	}
}

// exchange sends messages both ways, and waits until both sites have acknowledged all.
func (u *sitePair) exchange(t *testing.T, bearer string, viaForeignNode, unencrypted bool) {
	t.Helper()
	const n = 20
	photo := u.sendPhoto(t, 100_000)
	for k := range n {
		i := k % 2
		m := wire.MessageRequest{To: []fusion.Number{u.group}, Text: fmt.Sprint("第", k), Precedence: fusion.Precedence(k % 5)}
		err := u.sites[i].Await(t.Context(), "a message to be taken", func() bool {
			return u.sites[i].Nodes[0].Admin().CallAs(t.Context(), sdk.NewID(), http.MethodPost, "/messages", m, nil) == nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	want := map[bool]string{true: "forwarded", false: "reachable"}[viaForeignNode]
	for i := range u.sites {
		var peerState wire.SiteState
		err := u.sites[i].Await(t.Context(), "all to be there and acknowledged, and the link to be shown", func() bool {
			var texts struct {
				Items []state.Message `json:"items"`
			}
			var sites struct {
				Items []wire.SiteState `json:"items"`
			}
			u.get(t, i, "/messages?limit=500", &texts)
			u.get(t, i, "/sites", &sites)
			peerState = sites.Items[0]
			// Links and what they lead to are shown once a second, so the messages may be faster.
			return len(texts.Items) == n+1 && peerState.Waiting == 0 && len(peerState.Links) > 0 && peerState.State == want
		})
		if err != nil {
			t.Fatalf("%v: %+v", err, peerState)
		}
		if len(peerState.Links) != 1 || peerState.Links[0].Bearer != bearer ||
			peerState.Links[0].Others != viaForeignNode || peerState.Links[0].Clear != unencrypted {
			t.Errorf("links of site %d: %+v", i+1, peerState.Links)
		}
	}
	u.wantFile(t, photo, 100_000)
}

// client returns the administrator's client at a site.
func (u *sitePair) client(t *testing.T, i int) *sdk.Client {
	t.Helper()
	trust, err := u.sites[i].Trust()
	if err != nil {
		t.Fatal(err)
	}
	n := u.sites[i].Nodes[0]
	c := sdk.New("https://"+n.HTTP, sdk.Options{TLS: trust})
	if _, err := c.Login(t.Context(), n.User, n.Pass, ""); err != nil {
		t.Fatal(err)
	}
	return c
}

// sendPhoto has site 1 send a message with an attachment.
func (u *sitePair) sendPhoto(t *testing.T, octets int) (hash string) {
	t.Helper()
	a, err := u.client(t, 0).Upload(t.Context(), "现场.jpg", "image/jpeg", bytes.NewReader(bytes.Repeat([]byte("现场照片"), octets/12+1)[:octets]))
	if err != nil {
		t.Fatal(err)
	}
	m := wire.MessageRequest{To: []fusion.Number{u.group}, Text: "照片", Attachments: []state.Attachment{a}, Precedence: fusion.Priority}
	if err := u.sites[0].Nodes[0].Admin().CallAs(t.Context(), sdk.NewID(), http.MethodPost, "/messages", m, nil); err != nil {
		t.Fatal(err)
	}
	return a.Hash
}

// wantFile waits until site 2 has a file.
func (u *sitePair) wantFile(t *testing.T, hash string, octets int) {
	t.Helper()
	c := u.client(t, 1)
	err := u.sites[1].Await(t.Context(), "the photo to be there", func() bool {
		r, err := c.File(t.Context(), hash, 0)
		if err != nil {
			return false
		}
		defer r.Close()
		data, err := io.ReadAll(r)
		return err == nil && len(data) == octets
	})
	if err != nil {
		t.Error(err)
	}
}

func TestTCPCLConnectsTwoSites(t *testing.T) {
	t.Parallel()
	ports, err := peer.FreePorts(1)
	if err != nil {
		t.Fatal(err)
	}
	address := fmt.Sprintf("127.0.0.1:%d", ports[0])
	u := startSitePair(t, func(i int) string {
		if i == 1 {
			return fmt.Sprintf("bundles:\n  peers: [{name: county, by: tcpcl, site: 2, address: %q}]\n", address)
		}
		return fmt.Sprintf("bundles:\n  tcpcl: %q\n  peers: [{name: province, by: tcpcl, site: 1, from: [127.0.0.0/8]}]\n", address)
	})
	u.exchange(t, "tcpcl", false, false)
}

func TestForeignNodeForwardsByTCPCL(t *testing.T) {
	t.Parallel()
	h := newHub()
	loopback := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	b := tcpcl.New(tcpcl.Config{Self: hubNode, Listen: "127.0.0.1:0", Peers: []*tcpcl.Peer{
		{Name: "1", Node: bundle.IPN(1, 0), Plain: true, From: loopback}, {Name: "2", Node: bundle.IPN(2, 0), Plain: true, From: loopback},
	}})
	if err := b.Open(t.Context()); err != nil {
		t.Fatal(err)
	}
	go func() { _ = b.Run(t.Context(), func(l transports.BundleLink) { h.links <- l }) }()
	go h.run(t.Context(), func(l transports.BundleLink) int {
		if strings.HasPrefix(l.Remote(), "1,") {
			return 1
		}
		return 2
	})
	// The two sites share keys that the hub doesn't have.
	sign, seal := filepath.Join(t.TempDir(), "sign"), filepath.Join(t.TempDir(), "seal")
	if err := errors.Join(os.WriteFile(sign, []byte(strings.Repeat("a1", 32)), 0o600), os.WriteFile(seal, []byte(strings.Repeat("b2", 32)), 0o600)); err != nil {
		t.Fatal(err)
	}
	u := startSitePair(t, func(i int) string {
		return fmt.Sprintf("bundles:\n  peers: [{name: hub, by: tcpcl, node: ipn:%d.0, address: %q, clear: true, carries: [%d], sign: %s, seal: %s, reports: true}]\n", hubNode, b.Addr(), 3-i, sign, seal)
	})
	u.exchange(t, "tcpcl", true, true)
	c := b.Counters()
	if c.Sessions.Load() < 2 || c.Offences.Load()+c.Stalled.Load()+c.Failed.Load() > 0 {
		t.Errorf("%d sessions, %d offences, %d stalled, %d failed", c.Sessions.Load(), c.Offences.Load(), c.Stalled.Load(), c.Failed.Load())
	}
}

func TestForeignNodeForwardsByUDPCL(t *testing.T) {
	t.Parallel()
	h := newHub()
	ports, err := peer.FreePorts(4) // two for the hub, then one for each site
	if err != nil {
		t.Fatal(err)
	}
	address := func(i int) string { return fmt.Sprintf("127.0.0.1:%d", ports[i]) }
	loopback := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	for i := range 2 { // a socket for each site, because both have the same address
		b := udpcl.New(udpcl.Config{Listen: address(i), Peers: []*udpcl.Peer{{Name: fmt.Sprint(i + 1), Node: bundle.IPN(uint32(i+1), 0), Address: address(2 + i), From: loopback, Datagram: 300}}})
		if err := b.Open(t.Context()); err != nil {
			t.Fatal(err)
		}
		go func() { _ = b.Run(t.Context(), func(l transports.BundleLink) { h.links <- l }) }()
	}
	go h.run(t.Context(), func(l transports.BundleLink) int {
		if strings.HasPrefix(l.Remote(), "1,") {
			return 1
		}
		return 2
	})
	u := startSitePair(t, func(i int) string {
		return fmt.Sprintf("bundles:\n  udpcl: %q\n  peers: [{name: hub, by: udpcl, node: ipn:%d.0, address: %q, clear: true, carries: [%d], datagram: 300}]\n", address(1+i), hubNode, address(i-1), 3-i)
	})
	begin := time.Now()
	u.exchange(t, "udpcl", true, true)
	t.Logf("in %s", time.Since(begin))
}
