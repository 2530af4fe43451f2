package cluster

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/raftlog"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// Config configures a node. Zero fields get the defaults named here.
type Config struct {
	Dir    string       // the node keeps all its files below it
	NodeID string       // unique in the site, never changes; default "node-1"
	Key    []byte       // encrypts the stored data: 16, 24 or 32 octets; nil stores it unencrypted
	Logger *slog.Logger // default: discards

	Now  func() time.Time // default time.Now
	Rand io.Reader        // for request IDs; default crypto/rand

	Reserve       uint64                 // octets that must stay free; default store.DefaultReserve
	Free          func() (uint64, error) // free octets on the disk; default statfs(2) of Dir
	WriteDeadline time.Duration          // for one write of the log; default raftlog.DefaultDeadline
	MaxPending    int                    // proposals at the same time; default 4096

	// Transport carries Raft between the nodes of a site; nil if the node is alone. With Join the node
	// doesn't create a site but waits until an existing one adds it.
	Transport raft.Transport
	Join      bool
	// ReadOnly opens the applied state for View only. The node doesn't run Raft.
	ReadOnly bool
	// Serves marks a server's node, as opposed to a tool's. It checks and repairs its data, opens even on a
	// full disk, and keeps a ballast file, which it deletes to make room when the disk fills up.
	Serves bool
	// Peers sends requests to other nodes; nil if the node is alone. Hold is how long a proposal waits for a
	// leader; default 10 s.
	Peers Peers
	Hold  time.Duration
	// Moves reports nodes that have moved or were copied. May be nil.
	Moves Moves
	// Low reports that this node will lose its power within minutes. It then gives leadership away if another
	// voter has power. May be nil.
	Low func() bool
	// Holds reports that the site must stay at its cluster version, so that an upgrade can still be undone. One
	// node that holds is enough. May be nil.
	Holds func(version uint32) bool
	// Files stores the files that a command names on enough disks before the command is proposed; nil skips
	// that.
	Files Files
	// Election is the heartbeat and election timeout of a site with several voters; default 300 ms, on eMMC
	// or SD cards 1 to 1.5 s. See "Failover" in DESIGN.md.
	Election time.Duration

	Retention Retention
	Watchdog  Watchdog

	wrapLog  func(raft.LogStore) raft.LogStore // tests: a disk that fails on demand
	loadStep func(string)                      // tests: is told each step of loading a snapshot
	machine  *apply.Machine                    // tests: a state machine of another version
	clocks   func() (time.Time, time.Duration) // tests: a wall clock that jumps, and the uptime
}

func (c *Config) machineOrNew() *apply.Machine {
	if c.machine != nil {
		return c.machine
	}
	return rulebook.Current
}

// Retention says how long things are kept. Zero fields get the defaults.
type Retention struct {
	Messages   time.Duration `yaml:"messages"`   // default 180 days; alerts and calls too
	Recordings time.Duration `yaml:"recordings"` // default 180 days
	Audit      time.Duration `yaml:"audit"`      // default 3 years
	Events     int           `yaml:"-"`          // how many events stay for streams to resume from; default 200 000
	Every      time.Duration `yaml:"-"`          // how often expired things are removed; default 1 minute
}

const day = 24 * time.Hour

func (c *Config) defaults() error {
	if c.Dir == "" {
		return errors.New("cluster: no directory")
	}
	c.NodeID = cmp.Or(c.NodeID, "node-1")
	c.Reserve = cmp.Or(c.Reserve, store.DefaultReserve)
	c.WriteDeadline = cmp.Or(c.WriteDeadline, raftlog.DefaultDeadline)
	c.MaxPending = cmp.Or(c.MaxPending, 4096)
	c.Election = cmp.Or(c.Election, 300*time.Millisecond)
	c.Hold = cmp.Or(c.Hold, 10*time.Second)
	c.Retention.Messages = cmp.Or(c.Retention.Messages, 180*day)
	c.Retention.Recordings = cmp.Or(c.Retention.Recordings, 180*day)
	c.Retention.Audit = cmp.Or(c.Retention.Audit, 3*365*day)
	c.Retention.Events = cmp.Or(c.Retention.Events, 200_000)
	c.Retention.Every = cmp.Or(c.Retention.Every, time.Minute)
	c.Watchdog.defaults()
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Rand == nil {
		c.Rand = rand.Reader
	}
	if c.Free == nil {
		c.Free = store.FreeAt(c.Dir)
	}
	return nil
}

// aloneTimeout is the election timeout of a node without others. It can be long, because such a node starts
// its election at once (Node.startElection).
const aloneTimeout = time.Second

func (c *Config) raft(alone bool) *raft.Config {
	r := raft.DefaultConfig()
	r.LocalID = raft.ServerID(c.NodeID)
	r.HeartbeatTimeout, r.ElectionTimeout, r.LeaderLeaseTimeout = c.Election, c.Election, c.Election*2/3
	snapshotInterval := 30 * time.Second
	if alone {
		snapshotInterval = 5 * time.Second // most are cheap checkpoints, which shorten the next start
		r.HeartbeatTimeout, r.ElectionTimeout, r.LeaderLeaseTimeout = aloneTimeout, aloneTimeout, aloneTimeout
	}
	// Followers learn of a commit within this time; a shorter one costs CPU on an idle node.
	r.CommitTimeout = 30 * time.Millisecond
	r.MaxAppendEntries = 256
	r.BatchApplyCh = true
	r.ShutdownOnRemove = false
	r.NoSnapshotRestoreOnStart = true
	r.NoLegacyTelemetry = true
	r.SnapshotInterval = snapshotInterval
	r.SnapshotThreshold = 8192
	r.TrailingLogs = math.MaxUint64 // the compactor trims the log, because Raft would trim at checkpoints too
	r.Logger = newHCLog(c.Logger)
	return r
}
