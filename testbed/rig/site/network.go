package site

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"syscall"
)

// unsharedEnv is set in the environment of processes that Unshare has put into separate namespaces.
const unsharedEnv = "GUANTONG_DRILL_OWN_PLACE"

// Unshared reports whether this process is in separate namespaces, made by Unshare.
func Unshared() bool { return os.Getenv(unsharedEnv) != "" }

// Unshare prepares a command to run in separate network and mount namespaces, with private mounts. It needs
// root.
func Unshare(cmd *exec.Cmd) {
	if cmd.Env == nil {
		cmd.Env = os.Environ()
	}
	cmd.Env = append(cmd.Env, unsharedEnv+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGTERM}
}

// RaiseLoopback makes loopback usable, which is down in a new namespace.
func RaiseLoopback(ctx context.Context) error {
	if !Unshared() {
		return nil
	}
	return new(network).ip(ctx, "link set lo up")
}

// AddOutsideAddress gives this process an address that all nodes reach when they are apart, for the systems that it plays.
func AddOutsideAddress(ctx context.Context) (netip.Addr, error) {
	a := netip.AddrFrom4([4]byte{10, 77, 0, 1})
	if !Unshared() {
		return a, errNoNamespaces
	}
	return a, new(network).ipAll(ctx, []string{"link set lo up", fmt.Sprintf("address add %s/32 dev lo", a)})
}

var errNoNamespaces = errors.New("links can only be cut in namespaces of our own")

// network connects nodes that are "apart", each in its own network namespace. This process's namespace is
// the router between them, so its routing rules can cut any link.
type network struct {
	nodes  int
	ipv6   bool // IPv6 only
	tunnel bool // between any two nodes
	mesh   bool // its bridge exists
}

// tunnelMTU is the smallest MTU that IPv6 allows. WireGuard and similar tunnels often use it.
const tunnelMTU = 1280

// netnsDir is where iproute2 keeps the names of namespaces. In our mount namespace it is a separate file
// system.
const netnsDir = "/run/netns"

func newNetwork(ctx context.Context, c Config) (*network, error) {
	if !Unshared() {
		return nil, errNoNamespaces
	}
	if err := os.MkdirAll(netnsDir, 0o755); err != nil {
		return nil, fmt.Errorf("namespaces: %w", err)
	}
	if err := syscall.Mount("names", netnsDir, "tmpfs", 0, "mode=755"); err != nil {
		return nil, fmt.Errorf("namespaces: %w", err)
	}
	w := &network{ipv6: c.IPv6, tunnel: c.Tunnel}
	if err := RaiseLoopback(ctx); err != nil {
		return nil, err
	}
	if w.tunnel {
		if err := w.blockICMP(ctx, "add"); err != nil {
			return nil, err
		}
	}
	forwarding := "/proc/sys/net/ipv4/ip_forward"
	if w.ipv6 {
		forwarding = "/proc/sys/net/ipv6/conf/all/forwarding"
	}
	if err := os.WriteFile(forwarding, []byte("1"), 0o644); err != nil {
		return nil, fmt.Errorf("namespaces: %w", err)
	}
	return w, w.grow(ctx, c.Nodes)
}

// grow adds nodes.
func (w *network) grow(ctx context.Context, nodes int) error {
	for range nodes {
		w.nodes++
		if err := w.addNode(ctx, w.nodes-1); err != nil {
			return err
		}
	}
	return nil
}

// addNode creates a node's namespace and its link to this process.
func (w *network) addNode(ctx context.Context, i int) error {
	bits, flags, outside := 24, "", Outside(w.address(i))
	if w.ipv6 {
		bits, flags = 64, "nodad"
	}
	own := netip.PrefixFrom(w.address(i), bits)
	lines := []string{
		fmt.Sprintf("netns add %s", w.name(i)),
		fmt.Sprintf("link add %s type veth peer name eth0 netns %s", w.link(i), w.name(i)),
		fmt.Sprintf("link set %s up", w.link(i)),
		fmt.Sprintf("address add %s/%d dev %s %s", outside, bits, w.link(i), flags),
		fmt.Sprintf("-n %s link set lo up", w.name(i)),
		fmt.Sprintf("-n %s link set eth0 up", w.name(i)),
		fmt.Sprintf("-n %s address add %s dev eth0 %s", w.name(i), own, flags),
		fmt.Sprintf("-n %s route add default via %s", w.name(i), outside),
	}
	if w.tunnel {
		lines = append(lines, fmt.Sprintf("route replace %s dev %s mtu lock %d", own.Masked(), w.link(i), tunnelMTU))
	}
	return w.ipAll(ctx, lines)
}

func (w *network) ipAll(ctx context.Context, lines []string) error {
	for _, line := range lines {
		if err := w.ip(ctx, line); err != nil {
			return err
		}
	}
	return nil
}

// blockICMP blocks our ICMP messages to the nodes, so that they don't learn that a packet is too large for
// the tunnel. verb is "add" to block them, or "del" to let them pass again.
func (w *network) blockICMP(ctx context.Context, verb string) error {
	return errors.Join(
		w.ip(ctx, fmt.Sprintf("rule %s iif lo ipproto icmp blackhole priority 50", verb)),
		w.ip(ctx, fmt.Sprintf("-6 rule %s iif lo ipproto ipv6-icmp blackhole priority 50", verb)),
	)
}

// close removes the nodes' namespaces, links and cuts, so that the next site can use their names and addresses.
func (w *network) close() error {
	ctx := context.Background()
	errs := []error{w.ip(ctx, w.family()+"rule flush priority 100")}
	for i := range w.nodes {
		errs = append(errs, w.ip(ctx, "link del "+w.link(i)), w.ip(ctx, "netns del "+w.name(i)))
	}
	if w.mesh {
		errs = append(errs, w.ip(ctx, "link del "+meshDevice))
	}
	if w.tunnel {
		errs = append(errs, w.blockICMP(ctx, "del"))
	}
	if err := syscall.Unmount(netnsDir, 0); err != nil {
		errs = append(errs, fmt.Errorf("namespaces: %w", err))
	}
	return errors.Join(errs...)
}

func (w *network) name(i int) string { return fmt.Sprintf("node%d", i+1) }
func (w *network) link(i int) string { return fmt.Sprintf("to-node%d", i+1) }

// family is the option of ip that names the nodes' kind of address.
func (w *network) family() string {
	if w.ipv6 {
		return "-6 "
	}
	return ""
}

func (w *network) address(i int) netip.Addr {
	if w.ipv6 {
		return netip.AddrFrom16([16]byte{0: 0xfd, 1: 0x77, 7: byte(i + 1), 15: 2})
	}
	return netip.AddrFrom4([4]byte{10, 77, byte(i + 1), 2})
}

// FirstApart is the address of the first node of a site whose nodes are apart.
func FirstApart() netip.Addr { return new(network).address(0) }

// Outside returns the caller's address on the link to a node, which is the address that the node sees.
func Outside(node netip.Addr) netip.Addr { return node.Prev() }

// within returns the prefix that runs a command in a node's namespace. nsenter execs the command, so the
// process ID stays the same.
func (w *network) within(i int) []string {
	return []string{"nsenter", "--net=" + netnsDir + "/" + w.name(i), "--"}
}

func (w *network) ip(ctx context.Context, line string) error {
	out, err := exec.CommandContext(ctx, "ip", strings.Fields(line)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("ip %s: %w: %s", line, err, out)
	}
	return nil
}

// cut silently drops everything between two nodes if verb is "add", and lets it pass again if verb is "del".
func (w *network) cut(ctx context.Context, verb string, a, b int) error {
	family := w.family()
	return errors.Join(
		w.ip(ctx, fmt.Sprintf("%srule %s from %s to %s blackhole priority 100", family, verb, w.address(a), w.address(b))),
		w.ip(ctx, fmt.Sprintf("%srule %s from %s to %s blackhole priority 100", family, verb, w.address(b), w.address(a))),
	)
}

// place returns the node's index in its network, which other sites may share.
func (n *Node) place() int { return n.site.firstIndex + n.index }

var errOneNetwork = errors.New("site: the nodes are not apart")

// Cut silently cuts the link between two nodes in both directions. Clients still reach both.
func (s *Site) Cut(ctx context.Context, a, b *Node) error {
	if s.net == nil {
		return errOneNetwork
	}
	return s.net.cut(ctx, "add", a.place(), b.place())
}

// Heal restores a link that was cut.
func (s *Site) Heal(ctx context.Context, a, b *Node) error {
	if s.net == nil {
		return errOneNetwork
	}
	return s.net.cut(ctx, "del", a.place(), b.place())
}

// CutClients silently cuts all clients of this process from all nodes, as a failing radio network does. The nodes
// still reach each other.
func (s *Site) CutClients(ctx context.Context) error { return s.cutClients(ctx, "add") }

// HealClients is the opposite of CutClients.
func (s *Site) HealClients(ctx context.Context) error { return s.cutClients(ctx, "del") }

func (s *Site) cutClients(ctx context.Context, verb string) error {
	if s.net == nil {
		return errOneNetwork
	}
	family := s.net.family()
	var errs []error
	for _, n := range s.Nodes {
		i := n.place()
		errs = append(errs,
			s.net.ip(ctx, fmt.Sprintf("%srule %s iif lo to %s blackhole priority 90", family, verb, s.net.address(i))),
			s.net.ip(ctx, fmt.Sprintf("-n %s %srule %s to %s blackhole priority 90", s.net.name(i), family, verb, Outside(s.net.address(i)))))
	}
	return errors.Join(errs...)
}

// Unplug disconnects a node from the others and from all clients. Plug connects it again.
func (s *Site) Unplug(ctx context.Context, n *Node) error { return s.plug(ctx, n, "down") }

// Plug is the opposite of Unplug.
func (s *Site) Plug(ctx context.Context, n *Node) error { return s.plug(ctx, n, "up") }

func (s *Site) plug(ctx context.Context, n *Node, state string) error {
	if s.net == nil {
		return errOneNetwork
	}
	return s.net.ip(ctx, fmt.Sprintf("link set %s %s", s.net.link(n.place()), state))
}

// Rerun runs this program again in separate namespaces, with the same arguments, if it runs as root and isn't
// there yet. If done is true, the program has finished, and status is its exit status. Tests that need
// namespaces call Rerun in their TestMain.
func Rerun() (status int, done bool) {
	if os.Geteuid() != 0 || Unshared() {
		return 0, false
	}
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	Unshare(cmd)
	err := cmd.Run()
	var exit *exec.ExitError
	switch {
	case errors.As(err, &exit):
		return exit.ExitCode(), true
	case errors.Is(err, os.ErrPermission): // root in a container
		return 0, false
	case err != nil:
		fmt.Fprintln(os.Stderr, err)
		return 1, true
	}
	return 0, true
}

// Box is a machine with its own network namespace, and so with all ports free.
type Box struct {
	Host   string
	Within []string // the command that runs a program there
}

// NewBoxes makes machines that reach each other and this process. A drill that uses it starts no site apart.
func NewBoxes(ctx context.Context, n int) (list []Box, _ error) {
	w, err := newNetwork(ctx, Config{Nodes: n})
	for i := 0; i < n && err == nil; i++ {
		list = append(list, Box{w.address(i).String(), w.within(i)})
	}
	return list, err
}
