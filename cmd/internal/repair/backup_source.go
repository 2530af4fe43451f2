package repair

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
)

// catchUpTimeout is longer than a leader pauses before it sends entries to a node that was off.
const catchUpTimeout = 30 * time.Second

// BackupSource returns what a backup contains: the record, its files, the site's CA, and this node's floor
// logs and configuration. It waits until the node has caught up.
func BackupSource(ctx context.Context, d *datadir.Dir,
	file func(hash string) (io.ReadCloser, error)) (backup.Source, error) {
	at, behind, err := catchUp(ctx, d)
	if err != nil {
		return backup.Source{}, err
	}
	site, err := datadir.SiteOf(d.Record)
	if err != nil {
		return backup.Source{}, err
	}
	clusterVersion, err := state.Look(d.Record, (*state.View).ClusterVersion)
	if err != nil {
		return backup.Source{}, err
	}
	return backup.Source{
		About: backup.About{
			Site: site.Number, SiteName: site.Name, Incarnation: site.Incarnation, Node: d.Config.Node,
			Version: d.Config.Program.Version, Cluster: clusterVersion,
			At: at, Behind: behind, Unsealed: d.Key == nil,
		},
		Reading: func() (backup.Reading, error) { return d.Record.Reading() },
		File:    file,
		Extra:   func() ([]string, error) { return smallFiles(d) },
		Open:    func(name string) (io.ReadCloser, error) { return openSmallFile(d, name) },
	}, nil
}

// catchUp returns the time up to which the record holds all that the site has acknowledged. A node that can't catch
// up, as without a quorum, must still save what it has, so it gives the time of its last change.
func catchUp(ctx context.Context, d *datadir.Dir) (at int64, behind bool, err error) {
	begun := time.Now().UnixMilli()
	waitCtx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	if d.Record.ViewCurrent(waitCtx, func(*state.View) error { return nil }) == nil {
		return begun, false, nil
	}
	last, err := state.Look(d.Record, (*state.View).LastHLC)
	return min(clock.Stamp(last).Millis(), begun), true, cmp.Or(ctx.Err(), err)
}

// openSmallFile opens one of the files that smallFiles lists, and decrypts it.
func openSmallFile(d *datadir.Dir, name string) (io.ReadCloser, error) {
	path := filepath.Join(d.Config.Data, filepath.FromSlash(name))
	switch {
	case name == configurationEntry:
		b, err := packConfiguration(d.Config, d.Log)
		return io.NopCloser(bytes.NewReader(b)), err
	case isFloorLog(name):
		f, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		return struct {
			io.Reader
			io.Closer
		}{d.Vault.LogReader(f, journal.FloorPurpose), f}, nil
	case datadir.IsSecret(name):
		b, err := d.Vault.ReadFile(path)
		return io.NopCloser(bytes.NewReader(b)), err
	}
	return os.Open(path)
}

// smallFiles lists the small files that a backup contains. The node's own keys are left out, because a
// restored server is a new node.
func smallFiles(d *datadir.Dir) ([]string, error) {
	out := []string{"keys/ca.pem", "keys/ca.key", "keys/" + datadir.BackupKeyFile, configurationEntry,
		config.GivenToSite}
	logs, err := os.ReadDir(filepath.Join(d.Config.Data, "journal"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, l := range logs {
		if l.Type().IsRegular() && strings.HasPrefix(l.Name(), "floor-") {
			out = append(out, "journal/"+l.Name())
		}
	}
	return out, nil
}

// isFloorLog reports whether a small file of a backup is a floor log.
func isFloorLog(name string) bool { return strings.HasPrefix(name, "journal/floor-") }
