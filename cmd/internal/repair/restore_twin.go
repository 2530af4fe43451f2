package repair

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
)

// A copy of a site that still runs would use its links and gateways. So a backup names the site's addresses, and a
// restore asks there first.

const maxCAFile = 64 << 10 // octets

// SiteAddresses returns the consoles and the node ports of a running site. The record lists no lone server.
func SiteAddresses(d *datadir.Dir) (consoles, ports []string, err error) {
	own := config.Nodes{Listen: d.Config.Console.Listen, Announce: d.Config.Console.Announce}
	if address, err := datadir.AnnouncedAddress(own, ""); err == nil {
		consoles = append(consoles, hostAndPort("https://"+address))
	}
	nodes, err := state.Look(d.Record, (*state.View).Nodes)
	for _, n := range nodes {
		if n.Role != state.NodeRemoved {
			consoles, ports = append(consoles, hostAndPort(n.Console)), append(ports, n.Address)
		}
	}
	return distinct(consoles), distinct(ports), err
}

// hostAndPort returns "" for what is no console's URL.
func hostAndPort(console string) string {
	u, err := url.Parse(console)
	if err != nil || u.Hostname() == "" {
		return ""
	}
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "443"))
}

// distinct sorts addresses, and drops repeated and empty ones.
func distinct(addresses []string) []string {
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(addresses))), func(a string) bool { return a == "" })
}

// refuseTwin fails if a server shows a certificate of the backup's site at one of its addresses.
func refuseTwin(ctx context.Context, opt backup.Options, about backup.About) error {
	ca, err := backup.ReadExtra(ctx, opt, "keys/ca.pem", maxCAFile)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	ctx, cancel := context.WithTimeout(ctx, ProbeTimeout)
	defer cancel()
	addresses := slices.Concat(about.Consoles, about.Ports)
	var calls sync.WaitGroup
	for i, address := range addresses {
		conf := &tls.Config{RootCAs: roots, ServerName: datadir.HostOfURL("https://" + address)}
		if isPort := i >= len(about.Consoles); isPort { // joining needs no certificate of ours
			conf.ServerName, conf.NextProtos = pki.NodeHost, []string{mux.Join}
		}
		calls.Go(func() {
			if !answers(ctx, address, conf) {
				addresses[i] = ""
			}
		})
	}
	calls.Wait()
	if living := distinct(addresses); len(living) > 0 {
		return language.Errorf("本站仍在 %s 运行，未做任何恢复。验证备份请加 -rehearse；正式恢复请先停止原服务器，停不了时加 -force",
			"nothing was restored, because the site still runs at %s. To try the backup, add -rehearse. "+
				"Otherwise stop the old servers first, or add -force if you can't", strings.Join(living, ", "))
	}
	return nil
}

func answers(ctx context.Context, address string, conf *tls.Config) bool {
	conn, err := transports.DialTCP(ctx, address)
	if err != nil {
		return false
	}
	defer func() { _ = conn.Close() }()
	return tls.Client(conn, conf).HandshakeContext(ctx) == nil
}
