package datadir

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// JoinedFile marks a node that has joined an existing site. It is written last, when the join is complete.
const JoinedFile = "joined.json"

// HasJoined reports whether this node has joined a site instead of founding one.
func (d *Dir) HasJoined() bool {
	_, err := os.Stat(d.KeyFile(JoinedFile))
	return err == nil
}

// KnownNodesFile lists the keys of the nodes that this one has met.
const KnownNodesFile = "known-nodes"

// HasMetNodes reports whether this node's site has, or once had, other nodes. It needs no open record.
func (d *Dir) HasMetNodes() bool {
	_, err := os.Stat(filepath.Join(d.Config.Data, KnownNodesFile))
	return err == nil || d.HasJoined()
}

// Join joins this node to a site, once. A later start with the same invitation finds that it has joined
// already.
func (d *Dir) Join(ctx context.Context, invitation string) error {
	if invitation == "" || d.HasJoined() {
		return nil
	}
	if _, err := os.Stat(d.KeyFile("ca.pem")); err == nil {
		return fmt.Errorf("%s belongs to a site already; a node joins with an empty data directory", d.Config.Data)
	}
	token, address, err := member.ParseInvitation(invitation)
	if err != nil {
		return err
	}
	if token.Site != d.Config.Site.Number {
		return fmt.Errorf("the token is for site %d, the configuration names site %d", token.Site, d.Config.Site.Number)
	}
	announce, err := AddressForJoining(d.Config.Nodes)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Join(d.Config.Data, "keys"), 0o700); err != nil {
		return err
	}
	key, request, err := pki.NewNodeKey(rand.Reader)
	if err != nil {
		return err
	}
	grant, err := member.Join(ctx, token, address, d.Config.Node, announce, request, time.Now)
	if err != nil {
		return err
	}
	joinInfo, err := json.Marshal(map[string]any{"site": grant.Site, "name": grant.SiteName, "realm": grant.Realm,
		"by": address})
	if err != nil {
		return err
	}
	return errors.Join(d.Vault.WriteFile(d.KeyFile("node.key"), key),
		osdir.WriteFile(d.KeyFile("node.pem"), grant.Chain),
		d.Vault.WriteFile(d.KeyFile("ca.key"), grant.CAKey), d.SetIncarnation(grant.Incarnation),
		osdir.WriteFile(d.KeyFile("ca.pem"), grant.CA),
		osdir.WriteFile(d.KeyFile(JoinedFile), joinInfo))
}
