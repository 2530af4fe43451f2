package server

import (
	"bytes"
	"context"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

const (
	backupKeyEntry      = "key"
	shareBackupKeyEvery = time.Second
)

// backupKeys chooses the key of a backup. It shares the site's backup key with the other nodes, so that a person
// needs to write down only one.
type backupKeys struct {
	data   *datadir.Dir
	others *gossip.Table[[]byte]
}

func newBackupKeys(data *datadir.Dir, topics gossip.Open) backupKeys {
	return backupKeys{data, gossip.NewTable[[]byte](gossip.TableConfig{Open: topics, Name: "backup-key", Limit: 1})}
}

// choose implements schedule.Config.Key. A backup beside unencrypted data needs no key to be restored.
func (b backupKeys) choose(leavesDisk bool) ([]byte, error) {
	switch file := b.data.Config.Backup.KeyFile; {
	case file != "":
		return sealed.ReadKey(file)
	case b.data.Key != nil || !leavesDisk:
		return b.data.Key, nil
	}
	return b.siteKey()
}

// siteKey returns this node's copy. If that is missing or damaged, it takes another node's.
func (b backupKeys) siteKey() ([]byte, error) {
	key, err := b.data.BackupKey()
	if key != nil {
		return key, nil
	}
	b.others.Each(backupKeyEntry, func(_ string, theirs []byte, _ bool) { key = theirs })
	if key == nil {
		return nil, err
	}
	return key, b.data.SaveBackupKey(key)
}

// share looks at the file again and again, because "guantong backup key" writes it while the server runs.
func (b backupKeys) share(ctx context.Context) {
	var shared []byte
	for range jobs.NowAndEvery(ctx, shareBackupKeyEvery) {
		key, _ := b.siteKey() // a backup that needs the key reports the error
		if key != nil && !bytes.Equal(key, shared) {
			b.others.Set(backupKeyEntry, key)
			shared = key
		}
	}
}
