package rival

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/guantong-net/guantong/testbed/peer"
)

// mumbleConfig keeps the server on loopback. It names no registration, Ice or D-Bus, so these are off. The
// limits are raised so that nobody is refused, and clients needn't ping.
const mumbleConfig = `host=127.0.0.1
port=%d
users=%d
sslCert=%s
sslKey=%s
database=%s
bonjour=false
allowping=false
logfile=
logdays=-1
autobanAttempts=0
bandwidth=558000
opusthreshold=0
kdfIterations=1000
timeout=3600
`

// Mumble is a mumble-server whose clients are all in one channel.
type Mumble struct {
	*peer.Process
	address netip.AddrPort
	tls     *tls.Config
	clients []*MumbleClient
}

// StartMumble starts a server for some users, with its files in dir. The program is a path, or a name in
// $PATH. ctx limits the start, and the server runs until life ends.
func StartMumble(ctx, life context.Context, program, dir string, users int) (*Mumble, error) {
	path, err := exec.LookPath(program)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotInstalled, err)
	}
	id, err := newIdentity(dir)
	if err != nil {
		return nil, err
	}
	ports, err := peer.FreePorts(1)
	if err != nil {
		return nil, err
	}
	file := filepath.Join(dir, "mumble.ini")
	config := fmt.Appendf(nil, mumbleConfig, ports[0], users+1, id.cert, id.key, filepath.Join(dir, "mumble.sqlite"))
	if err := os.WriteFile(file, config, 0o600); err != nil {
		return nil, fmt.Errorf("rival: mumble: %w", err)
	}
	m := &Mumble{
		address: netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), uint16(ports[0])),
		tls:     &tls.Config{RootCAs: id.pool, MinVersion: tls.VersionTLS12},
	}
	if m.Process, err = peer.StartProcess(life, dir, nil, path, "-fg", "-ini", file); err != nil {
		return nil, err
	}
	if err := retry(ctx, "mumble", m.accepts); err != nil {
		m.Close()
		return nil, fmt.Errorf("%w\n%s", err, m.Log().Tail(400))
	}
	return m, nil
}

func (m *Mumble) accepts(ctx context.Context) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", m.address.String())
	if err != nil {
		return err
	}
	return conn.Close()
}

// Join logs a client in from a loopback address. It returns when the server reaches the client over UDP.
func (m *Mumble) Join(ctx context.Context, from netip.Addr) (*MumbleClient, error) {
	dialer := tls.Dialer{Config: m.tls, NetDialer: &net.Dialer{LocalAddr: &net.TCPAddr{IP: from.AsSlice()}}}
	control, err := dialer.DialContext(ctx, "tcp", m.address.String())
	if err != nil {
		return nil, fmt.Errorf("rival: mumble: %w\n%s", err, m.Log().Tail(400))
	}
	speech, err := net.DialUDP("udp4", &net.UDPAddr{IP: from.AsSlice()}, net.UDPAddrFromAddrPort(m.address))
	if err != nil {
		_ = control.Close()
		return nil, fmt.Errorf("rival: mumble: %w", err)
	}
	c := &MumbleClient{control: control, speech: speech}
	m.clients = append(m.clients, c)
	defer context.AfterFunc(ctx, c.close)()
	if err := c.start(fmt.Sprintf("user%d", len(m.clients))); err != nil {
		return nil, fmt.Errorf("rival: mumble: join: %w\n%s", err, m.Log().Tail(400))
	}
	return c, nil
}

// Heard counts the speech packets that all clients have received over UDP.
func (m *Mumble) Heard() (packets int) {
	for _, c := range m.clients {
		packets += int(c.heard.Load())
	}
	return packets
}

// Close ends the server and its clients.
func (m *Mumble) Close() {
	m.Kill()
	for _, c := range m.clients {
		c.close()
	}
}
