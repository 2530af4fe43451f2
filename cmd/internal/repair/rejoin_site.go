package repair

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/cluster/rejoin"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// requestRejoin presents the token to the site, and returns what the site grants.
func requestRejoin(ctx context.Context, d *datadir.Dir,
	invitation string) (grant member.Grant, address string, err error) {
	token, address, err := member.ParseInvitation(invitation)
	if err != nil {
		return grant, "", err
	}
	ownIncarnation, err := d.Incarnation()
	switch {
	case err != nil:
		return grant, "", err
	case token.Site != d.Config.Site.Number || token.CA != sha256.Sum256(d.Authority.Root().Raw):
		return grant, "", fmt.Errorf("the token is from another site than this node's data. " +
			"To join that site, run guantong serve -join with an empty data directory")
	}
	announce, err := datadir.AddressForJoining(d.Config.Nodes)
	if err != nil {
		return grant, "", err
	}
	key, err := d.Vault.ReadFile(d.KeyFile("node.key"))
	if err != nil {
		return grant, "", err
	}
	request, err := pki.RequestFor(key, rand.Reader)
	if err != nil {
		return grant, "", err
	}
	if grant, err = member.Join(ctx, token, address, d.Config.Node, announce, request, time.Now); err != nil {
		return grant, "", err
	}
	// Only a part of an incarnation's number counts up, so different incarnations may have the same count.
	if datadir.IncarnationCount(grant.Incarnation) < datadir.IncarnationCount(ownIncarnation) {
		return grant, "", fmt.Errorf("the site is of incarnation %s, this node of %s: there is nothing to rejoin. "+
			"Run guantong node remove %s at the site, then guantong serve -join here, with a new token and an empty "+
			"data directory. Read this node's calls for help at its own desk first: only that directory may have them",
			state.IncarnationText(grant.Incarnation), state.IncarnationText(ownIncarnation), d.Config.Node)
	}
	isNextIncarnation := datadir.IncarnationCount(grant.Incarnation) == datadir.IncarnationCount(ownIncarnation)+1
	if state.IsRecovery(ownIncarnation) || !isNextIncarnation {
		// FromIndex and FromTerm name the log entry at which the site was recovered. Our log may have diverged
		// before that entry and match it only by chance. With term 0, our whole log is resubmitted.
		grant.FromTerm = 0
	}
	grant.CAKey = nil // this node has it already
	return grant, address, nil
}

// proposeSalvage resubmits the commands that only this node may have, then reports and audits the result.
func proposeSalvage(ctx context.Context, d *datadir.Dir, g member.Grant, address string, out io.Writer) error {
	key, err := d.Vault.ReadFile(d.KeyFile("node.key"))
	if err != nil {
		return err
	}
	cert, err := tls.X509KeyPair(g.Chain, key)
	if err != nil {
		return err
	}
	self := pki.NodeName{Site: g.Site, Incarnation: g.Incarnation, Node: d.Config.Node}
	port, err := openCallingPort(ctx, d, self, cert)
	if err != nil {
		return err
	}
	defer func() { _ = port.Close() }()
	store, err := openFiles(d)
	if err != nil {
		return err
	}
	proposer := &rejoin.Proposer{
		Address: address, Node: d.Config.Node, Store: store, NewID: newID,
		Dial: port.Dialer(mux.Files), Peers: forward.NewClient(port.Dialer(mux.Forward)),
	}
	defer func() { _ = proposer.Peers.Close() }()
	found, err := readSalvage(ctx, d, g, func(cmd command.Command) error { return proposer.Propose(ctx, cmd) })
	if err != nil {
		return fmt.Errorf("%w; what was proposed is applied once, the same command goes on", err)
	}
	return proposer.Report(ctx, found, out)
}

func readSalvage(ctx context.Context, d *datadir.Dir, g member.Grant, visit func(command.Command) error) (cluster.Salvage, error) {
	if own, err := d.Incarnation(); err == nil && own == g.Incarnation { // the node was removed, and nothing recovered
		return cluster.ReadOutbox(d.RecordConfig(), visit)
	}
	return cluster.ReadSalvage(ctx, d.RecordConfig(), cluster.Point{Index: g.FromIndex, Term: g.FromTerm}, visit)
}

// openCallingPort opens a node port through which the command of a stopped node calls other nodes.
func openCallingPort(ctx context.Context, d *datadir.Dir, self pki.NodeName, cert tls.Certificate) (*mux.Mux, error) {
	return mux.Open(ctx, mux.Config{Listen: "127.0.0.1:0", Self: self, Certificate: pki.Always(cert),
		Roots: d.Authority.Pool(), Log: slog.New(slog.DiscardHandler)})
}
