package schedule

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/fusion"
)

const (
	attemptLimit = 12 * time.Hour // the next attempt continues
	retryAfter   = 10 * time.Second
	// retryFactor lengthens the pause after a long attempt, so that failures use little of the machine.
	retryFactor = 10
	otherSpare  = 4 << 20 // octets that stay free on a disk that holds neither the system nor the data
)

// folderFormat names a node's folder by its site's number and its name.
const folderFormat = "site-%d-%s"

func (k *Keeper) series(store backup.Store) backup.Series {
	return backup.Series{Store: store, Folder: fmt.Sprintf(folderFormat, k.cfg.Site, url.QueryEscape(k.cfg.Node))}
}

// backUp makes one attempt, and notes its result. The caller uses the target.
func (k *Keeper) backUp(ctx context.Context, t *target, forUpgrade bool) error {
	begun := k.cfg.Now()
	err := k.write(ctx, t, forUpgrade)
	if errors.Is(err, ErrNeedsKey) {
		if failure := k.backUpInInterim(ctx); failure != nil { // this is the worse news: there is no backup at all
			err = fmt.Errorf("%v; the one in %s failed too: %w", err, interimDir, failure)
		}
	}
	if err == nil || ctx.Err() != nil {
		t.retryAt = time.Time{}
		return err
	}
	now := k.cfg.Now()
	pause := max(retryAfter, retryFactor*now.Sub(begun))
	if k.statusOf(t).Made.After(begun) { // only pruning failed, and each attempt would add a generation
		pause = k.cfg.Every
	}
	t.retryAt = now.Add(min(pause, k.cfg.Every))
	last, cause := k.statusOf(t), explain(err)
	if last.Error == "" {
		k.cfg.Log.ErrorContext(ctx, "a backup failed", "to", t.Name(), "error", err)
		last.FailedSince = now
	}
	if last.Error != cause.En {
		last.Error, last.ErrorZh = cause.En, cause.Zh
		last.Cause = causeOf(err)
		k.change(func(s *Status) { s.Targets[t.index] = last })
	}
	return err
}

func (k *Keeper) write(ctx context.Context, t *target, forUpgrade bool) error {
	ctx, cancel := context.WithTimeout(ctx, attemptLimit)
	defer cancel()
	store, err := t.Open()
	if err != nil {
		return err
	}
	series := k.series(store)
	opt, where, err := k.prepare(t, series.Folder)
	if err != nil {
		return err
	}
	source, err := k.cfg.Source(ctx)
	if err != nil {
		return err
	}
	g, res, err := series.Add(ctx, opt, source, forUpgrade)
	if isFull(err) { // give the room back
		return cmp.Or(err, series.Prune(ctx, k.cfg.Keep, k.cfg.Now()))
	} else if err != nil {
		return err
	}
	k.cfg.Log.InfoContext(ctx, "backed up and read back", "to", t.Name(), "generation", g.Name(), "behind", res.About.Behind)
	made := TargetStatus{Name: t.Name(), Generation: g.Name(), Made: k.cfg.Now().Round(0), Release: k.cfg.Release,
		Octets: res.Octets, Missing: res.Missing, Mount: where.mount, OnDataDisk: k.isOnDataDisk(where)}
	if res.About.Behind {
		made.Reaches = g.At
	}
	k.change(func(s *Status) { s.Targets[t.index], s.Newest = made, later(s.Newest, g.At) })
	if err = series.Prune(ctx, k.cfg.Keep, k.cfg.Now()); err == nil && opt.Key != nil {
		err = k.endInterim()
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errNotPruned, err)
	}
	return nil
}

func isFull(err error) bool {
	return err != nil && (fusion.FaultOf(err) == fusion.Full || errors.Is(err, syscall.ENOSPC))
}

// prepare chooses the place for temporary files: a directory's own disk, or the data directory for a bucket.
func (k *Keeper) prepare(t *target, folder string) (opt backup.Options, where place, err error) {
	opt.Random = rand.Reader
	if t.Dir != "" {
		if where, err = k.locate(t); err != nil {
			return opt, where, err
		}
	}
	if opt.Key, err = k.key(where); err != nil {
		return opt, where, err
	}
	if t.Dir == "" {
		opt.Dir, opt.Room = filepath.Join(k.cfg.Data, fmt.Sprint("uploading-", t.index)), room(k.cfg.Data, k.cfg.Spare)
		return opt, where, nil
	}
	hasRoom := k.roomAt(t.Dir, where, k.cfg.Spare)
	opt.Dir = filepath.Join(t.Dir, folder, "unfinished")
	opt.Room = func(octets int64) error {
		if deviceOf(t.Dir) != where.device {
			return errUnmounted
		}
		return hasRoom(octets)
	}
	return opt, where, os.MkdirAll(t.Dir, 0o700)
}

// ErrNeverMade means that no target has got a backup from this node.
var ErrNeverMade = errors.New("this node has made no automatic backup: run guantong backup now")

// WithLast calls read with this node's last backup, which isn't removed meanwhile.
func (k *Keeper) WithLast(ctx context.Context, read func(backup.Options) error) error {
	t := slices.MaxFunc(k.targets, func(a, b *target) int { return k.statusOf(a).Made.Compare(k.statusOf(b).Made) })
	return t.use(ctx, func() error {
		generation := k.statusOf(t).Generation
		if generation == "" {
			return ErrNeverMade
		}
		store, err := t.Open()
		if err == nil {
			err = read(backup.Options{Dir: t.Name()}.In(ctx, k.series(store), generation))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", t.Name(), err)
		}
		return nil
	})
}
