package federation_test

import (
	"context"
	"flag"
	"fmt"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// TestMain runs the tests in separate namespaces if root can make them. Short tests need none.
func TestMain(m *testing.M) {
	flag.Parse()
	if !testing.Short() {
		if status, done := site.Rerun(); done {
			os.Exit(status)
		}
	}
	os.Exit(m.Run())
}

// seconds is the length of the speech.
const seconds = 2

// TestSpeechCrossesATunnel has two nodes of one site, and a second site. They reach each other only through a
// tunnel with an MTU of 1280 that silently drops larger packets.
func TestSpeechCrossesATunnel(t *testing.T) {
	needs.Root(t)
	needs.Programs(t, "ip")
	binary, err := peer.BuildServer(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for name, ipv6 := range map[string]bool{"IPv4": false, "IPv6": true} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
			defer cancel()
			before := tooLarge(t)
			c := site.Config{Binary: binary, Nodes: 2, Apart: true, Tunnel: true, IPv6: ipv6}
			province := start(ctx, t, c, 1)
			c.Nodes, c.Beside = 1, province
			county := start(ctx, t, c, 2)
			group := connectSites(ctx, t, province, county)

			talker, err := federation.NewSpeaker(ctx, province.Nodes[0], province.Nodes[0].Admin(), group, seconds)
			if err != nil {
				t.Fatal(err)
			}
			defer talker.Close()
			listeners := []*telephones.Handset{
				callFrom(ctx, t, province.Nodes[1], fusion.NewNumber(1, 812), group),
				callFrom(ctx, t, county.Nodes[0], fusion.NewNumber(2, 811), group),
			}
			if _, _, err := talker.Say(ctx); err != nil {
				t.Fatal(err)
			}
			const sent = int(seconds * time.Second / federation.FrameTime)
			for i, p := range listeners {
				if heard := p.Count().Packets; heard < sent*9/10 {
					t.Errorf("telephone %d heard %d of %d packets", i+1, heard, sent)
				}
			}
			if n := tooLarge(t) - before; n != 0 {
				t.Errorf("%d packets were too large for the tunnel", n)
			}
		})
	}
}

func start(ctx context.Context, t *testing.T, c site.Config, number fusion.Site) *site.Site {
	t.Helper()
	c.Dir, c.More = t.TempDir(), fmt.Sprintf("site:\n  number: %d\n", number)
	s, err := site.Start(ctx, ctx, c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// connectSites enrols site 2 at site 1, and returns a group that they share and hear live.
func connectSites(ctx context.Context, t *testing.T, one, two *site.Site) fusion.Number {
	t.Helper()
	var invitation string
	if err := one.Await(ctx, "an invitation", func() (ok bool) {
		var err error
		invitation, err = one.Nodes[0].Command(ctx, "site invite 2")
		return err == nil
	}); err != nil {
		t.Fatal(err)
	}
	if err := federation.Insist(ctx, two, "site enrol "+invitation); err != nil {
		t.Fatal(err)
	}
	f := federation.Federation{Sites: map[fusion.Site]*site.Site{1: one, 2: two}}
	group := fusion.NewNumber(1, 1)
	if err := f.Share(ctx, group, []fusion.Site{2}); err != nil {
		t.Fatal(err)
	}
	if err := two.Await(ctx, "the sites to hear each other", func() bool {
		states, err := federation.States(ctx, two.Nodes[0])
		return err == nil && len(states) == 1 && states[0].Live && states[0].LiveGroups > 0
	}); err != nil {
		t.Fatal(err)
	}
	return group
}

// callFrom registers a telephone at a node, and calls the group.
func callFrom(ctx context.Context, t *testing.T, n *site.Node, number, group fusion.Number) *telephones.Handset {
	t.Helper()
	a, err := federation.AddPhone(ctx, n.Site().Nodes[0].Admin(), "电话 "+n.ID, number)
	if err != nil {
		t.Fatal(err)
	}
	server := netip.MustParseAddrPort(n.SIP)
	p, err := telephones.NewHandset(telephones.Config{
		Server: server, Local: site.Outside(server.Addr()), User: a.User, Password: a.Password,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	// The node may not know the new extension yet.
	if err := delivery.Patiently(ctx, func(attempt context.Context) error { return p.Register(attempt) }); err != nil {
		t.Fatal(err)
	}
	if err := p.Dial(ctx, group.String()); err != nil {
		t.Fatal(err)
	}
	return p
}

// tooLarge counts the packets that this machine couldn't forward because of their size, and those that it
// split into fragments.
func tooLarge(t *testing.T) int {
	t.Helper()
	v4, err := os.ReadFile("/proc/net/snmp")
	if err != nil {
		t.Fatal(err)
	}
	v6, err := os.ReadFile("/proc/net/snmp6")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(v4), "\n") // the first two are the names and the values of IP
	names, values := strings.Fields(lines[0]), strings.Fields(lines[1])
	// Append the IPv4 counters in the format of snmp6: a name and a value on each line.
	for i, name := range names {
		v6 = fmt.Appendf(v6, "%s %s\n", name, values[i])
	}
	sum := 0
	for line := range strings.Lines(string(v6)) {
		if f := strings.Fields(line); strings.HasSuffix(f[0], "FragFails") || strings.HasSuffix(f[0], "FragCreates") {
			n, err := strconv.Atoi(f[1])
			if err != nil {
				t.Fatal(err)
			}
			sum += n
		}
	}
	return sum
}
