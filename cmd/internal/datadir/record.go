package datadir

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/audit"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// SingleNodeWriteDeadline is how long the disk of a lone node may hang before its log counts as failed. No
// other node waits to take over, and the memory cards of small machines pause for seconds.
const SingleNodeWriteDeadline = 10 * time.Second

// RecordConfig returns the configuration with which offline commands open the record, without other nodes.
func (d *Dir) RecordConfig() cluster.Config {
	return cluster.Config{Dir: filepath.Join(d.Config.Data, "record"), NodeID: d.Config.Node, Key: d.RecordKey(),
		Logger: d.Log, Reserve: uint64(d.Config.Disk.Reserve), WriteDeadline: SingleNodeWriteDeadline,
		Holds: IsOldVersion} // only a running server finishes an upgrade, after its backup
}

// OpenRecord opens the record without a port for other nodes, for a command of a stopped server.
func (d *Dir) OpenRecord(ctx context.Context) (err error) {
	c := d.RecordConfig()
	c.Retention = d.Config.Retention
	d.Record, err = cluster.Open(ctx, c)
	return err
}

// IsOldVersion reports whether data of a cluster version is that of the previous release, to which a site can
// go back. Earlier data is migrated to that version when it is opened.
func IsOldVersion(v uint32) bool { return v >= state.PreviousVersion && v < state.ClusterVersion }

// SiteVersion returns the site's cluster version, or 0 while the record can't be read.
func (d *Dir) SiteVersion() uint32 {
	v, _ := state.Look(d.Record, (*state.View).ClusterVersion)
	return v
}

// SiteOf reads the site. Its number is 0 if there is none yet.
func SiteOf(r state.Record) (site state.Site, err error) {
	site, err = state.Look(r, (*state.View).Site)
	if fusion.FaultOf(err) == fusion.NotFound {
		err = nil
	}
	return site, err
}

// WriteAsOperator commits a command on behalf of an operator of this machine.
func (d *Dir) WriteAsOperator(ctx context.Context, t command.Type, payload any) error {
	return d.Record.WriteAs(ctx, t, fusion.ID{}, "operator", "control socket of "+d.Config.Node, payload)
}

// VerifyAudit checks the audit chain and, if a head is given, that the chain contains it. Without a head, a
// chain that was shortened or computed anew looks intact.
func (d *Dir) VerifyAudit(ctx context.Context, since audit.Head) (head audit.Head, err error) {
	if err := d.Open(); err != nil {
		return head, err
	}
	if err := d.OpenRecord(ctx); errors.Is(err, cluster.ErrNoTransport) {
		// The site has several nodes, and this command has no port to reach the others: only read the record.
		d.Record, err = cluster.Open(ctx,
			cluster.Config{Dir: filepath.Join(d.Config.Data, "record"), ReadOnly: true, Key: d.RecordKey(),
				Logger: d.Log})
		if err != nil {
			return head, err
		}
	} else if err != nil {
		return head, err
	}
	return audit.VerifyTo(audit.Entries(d.Record), since)
}

// SiteName returns the name of another site.
func (d *Dir) SiteName(n fusion.Site) string {
	p, ok := state.Find(d.Record, (*state.View).Peer, n)
	if !ok || p.Name == "" {
		return fmt.Sprintf("站点 %d", n) // "site 3"
	}
	return p.Name
}

// TreeHealth returns the state of the tree of sites.
func (d *Dir) TreeHealth() state.TreeHealth {
	h, _ := state.Look(d.Record, (*state.View).TreeHealth) // an unreadable record shows in the status by itself
	return h
}
