package schedule

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/cluster/backup"
)

// ErrNeedsKey refuses a backup that would leave the data's disk unencrypted.
var ErrNeedsKey = errors.New("a backup that leaves the data's disk needs a key: run guantong backup key, " +
	"and write the key down")

// interimDir has the backups of a node that waits for its key. It is in the data directory, since no other place is
// sure to be on the data's disk.
const interimDir = "interim-backups"

// KeyForManual returns the key of a backup that an operator writes into a directory, or with "" into a stream.
func (k *Keeper) KeyForManual(dir string) ([]byte, error) {
	if dir == "" {
		return k.key(place{})
	}
	where, err := placeOf(dir)
	if err != nil {
		return nil, err
	}
	return k.key(where)
}

func (k *Keeper) key(where place) ([]byte, error) {
	leavesDisk := !k.isOnDataDisk(where)
	key, err := k.cfg.Key(leavesDisk)
	if err == nil && key == nil && leavesDisk {
		return nil, ErrNeedsKey
	}
	return key, err
}

// backUpInInterim keeps the schedule on the data's disk while the targets are refused for want of a key.
func (k *Keeper) backUpInInterim(ctx context.Context) error {
	k.interim.Lock()
	defer k.interim.Unlock()
	dir, now := filepath.Join(k.cfg.Data, interimDir), k.cfg.Now()
	if k.cfg.Every == 0 || now.Sub(k.interimMade).Abs() < k.cfg.Every {
		return nil
	}
	source, err := k.cfg.Source(ctx)
	if err != nil {
		return err
	}
	series := k.series(backup.Directory(dir))
	opt := backup.Options{Dir: filepath.Join(dir, series.Folder, "unfinished"), Random: rand.Reader,
		Room: room(k.cfg.Data, k.cfg.Spare)}
	if _, _, err = series.Add(ctx, opt, source, false); err == nil {
		k.interimMade = now
	}
	return errors.Join(err, series.Prune(ctx, k.cfg.Keep, now))
}

// endInterim removes those backups, once an encrypted one was read back.
func (k *Keeper) endInterim() error {
	k.interim.Lock()
	defer k.interim.Unlock()
	return os.RemoveAll(filepath.Join(k.cfg.Data, interimDir))
}
