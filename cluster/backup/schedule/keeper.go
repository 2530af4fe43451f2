package schedule

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
)

// Config configures a Keeper.
type Config struct {
	Settings
	Default string // the directory that is used if Settings name no target
	Data    string // the data directory
	Spare   uint64 // octets that stay free on the disks of the data and of the system
	Site    fusion.Site
	Node    string
	Release string // a new release makes a backup at once

	Source   func(context.Context) (backup.Source, error)
	Key      func(leavesDisk bool) ([]byte, error) // nil if there is none, or a backup on the data's disk needs none
	CaughtUp func() bool                           // whether this node has the leader's record
	Topics   gossip.Open
	Now      func() time.Time
	Log      *slog.Logger
}

const (
	lookEvery = 2 * time.Second
	// firstAfter is when a new site's first backup goes to the default directory. A configured target is tried at
	// once, so that its mistakes show while the administrator is there.
	firstAfter = time.Hour
	// repeatAfter is when a backup that was behind is made again. The pause keeps an unsteady node from pushing out
	// the older generations.
	repeatAfter = time.Hour
)

// Keeper makes a node's backups. It is safe for concurrent use.
type Keeper struct {
	cfg     Config
	targets []*target
	others  *gossip.Table[Status]
	saving  sync.Mutex // orders the changes of the status; locked before mu

	interim     sync.Mutex // held while interimDir is changed
	interimMade time.Time

	mu       sync.Mutex
	status   Status
	oldSince time.Time // when the newest backup was first found to be old
}

type target struct {
	Target
	index int // in Status.Targets

	busy         chan struct{} // held while the target is used; guards the fields below
	retryAt      time.Time
	listedDevice uint64
}

// New returns a Keeper that continues where the last one in the data directory stopped.
func New(cfg Config) *Keeper {
	k := &Keeper{cfg: cfg}
	k.others = gossip.NewTable[Status](gossip.TableConfig{Open: cfg.Topics, Name: "backups", Limit: 1, Log: cfg.Log})
	targets := cfg.To
	if len(targets) == 0 {
		targets = []Target{{Dir: cfg.Default}}
	}
	for i, t := range targets {
		k.targets = append(k.targets, &target{Target: t, index: i, busy: make(chan struct{}, 1)})
	}
	k.load()
	return k
}

// Run makes backups until ctx ends. A slow target doesn't delay the others.
func (k *Keeper) Run(ctx context.Context) {
	var workers sync.WaitGroup
	defer workers.Wait()
	for _, t := range k.targets {
		workers.Go(func() {
			for range jobs.Every(ctx, lookEvery) {
				_ = t.use(ctx, func() error { return k.backUpIfDue(ctx, t) }) // the status has the error
			}
		})
	}
	k.change(func(*Status) {}) // saves and shares it
	for range jobs.Every(ctx, lookEvery) {
		k.followSite()
	}
}

func (t *target) use(ctx context.Context, f func() error) error {
	select {
	case t.busy <- struct{}{}:
		defer func() { <-t.busy }()
		return f()
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (k *Keeper) backUpIfDue(ctx context.Context, t *target) error {
	if k.cfg.Every == 0 || k.cfg.Now().Before(t.retryAt) || !k.isDue(ctx, t) {
		return nil
	}
	return k.backUp(ctx, t, false)
}

func (k *Keeper) isDue(ctx context.Context, t *target) bool {
	last, now := k.statusOf(t), k.cfg.Now()
	switch age := now.Sub(last.Made); {
	case last.Error != "":
		return true
	case last.Generation == "":
		return len(k.cfg.To) > 0 || now.Sub(k.Status().Since) >= min(firstAfter, k.cfg.Every)
	case age >= k.cfg.Every, age < -clockSlack, last.Release != k.cfg.Release:
		return true
	case !last.Reaches.IsZero() && age >= repeatAfter && k.cfg.CaughtUp():
		return true
	case t.Dir == "":
		return false
	}
	if _, err := k.locate(t); err != nil {
		return true // the attempt reports it
	}
	// Another stick, or an emptied directory, lacks the last generation.
	there, _ := k.series(backup.Directory(t.Dir)).Generations(ctx)
	return !slices.ContainsFunc(there, func(g backup.Generation) bool { return g.Name() == last.Generation })
}

// BackUp makes a backup to every target now. It returns those that have it, and the errors of the others.
func (k *Keeper) BackUp(ctx context.Context, forUpgrade bool) (done []TargetStatus, err error) {
	for _, t := range k.targets {
		err = errors.Join(err, t.use(ctx, func() error {
			if err := k.backUp(ctx, t, forUpgrade); err != nil {
				return fmt.Errorf("%s: %w", t.Name(), err)
			}
			done = append(done, k.statusOf(t))
			return nil
		}))
	}
	return done, err
}
