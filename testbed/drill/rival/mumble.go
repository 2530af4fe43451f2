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

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/testbed/fake/mumbleapp"
	"github.com/guantong-net/guantong/testbed/peer"
)

// mumbleConfig keeps the server on loopback. It names no registration, Ice or D-Bus, so these are off. The
// limits are raised so that nobody is refused.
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
	if os.Geteuid() == 0 { // it would change to a user who can't read our folder
		config = append(config, "uname=root\n"...)
	}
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
		m.Kill()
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

// App returns the settings with which a user connects.
func (m *Mumble) App(user string) mumbleapp.Config {
	return mumbleapp.Config{Link: wire.MumbleLink{Address: m.address.String(), User: user}, TLS: m.tls}
}
