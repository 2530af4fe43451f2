package server

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/duty/problem"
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
	others *gossip.Table[[]byte] // nil says that a node has no key

	telling sync.Mutex
	told    atomic.Pointer[[]byte] // needs no lock, so that a disk that hangs doesn't stop the list of problems
}

func newBackupKeys(data *datadir.Dir, topics gossip.Open) *backupKeys {
	return &backupKeys{data: data,
		others: gossip.NewTable[[]byte](gossip.TableConfig{Open: topics, Name: "backup-key", Limit: 1})}
}

// choose implements schedule.Config.Key. A backup beside unencrypted data needs no key to be restored.
func (b *backupKeys) choose(leavesDisk bool) ([]byte, error) {
	switch file := b.data.Config.Backup.KeyFile; {
	case file != "":
		return sealed.ReadKey(file)
	case b.data.Key != nil || !leavesDisk:
		return b.data.Key, nil
	}
	return b.siteKey()
}

// siteKey returns this node's copy. If that is missing or damaged, it takes another node's.
func (b *backupKeys) siteKey() ([]byte, error) {
	key, err := b.data.BackupKey()
	if key != nil {
		return key, nil
	}
	b.others.Each(backupKeyEntry, func(_ string, theirs []byte, _ bool) {
		if theirs != nil {
			key = theirs
		}
	})
	if key == nil {
		return nil, err
	}
	return key, b.data.SaveBackupKey(key)
}

// share looks at the file again and again, because "guantong backup key" writes it while the server runs.
func (b *backupKeys) share(ctx context.Context) {
	for range jobs.NowAndEvery(ctx, shareBackupKeyEvery) {
		_, _ = b.tell() // a backup that needs the key reports the error
	}
}

// tell gives the other nodes this node's key, or says that it has none, and returns the key.
func (b *backupKeys) tell() ([]byte, error) {
	b.telling.Lock()
	defer b.telling.Unlock()
	key, err := b.siteKey()
	if before := b.told.Swap(&key); before == nil || !bytes.Equal(key, *before) {
		b.others.Set(backupKeyEntry, key)
	}
	return key, err
}

// await returns once this node has the key, or all others have said that they have none. When ctx ends first, it
// returns the silent ones. members reports false while the other nodes aren't known.
func (b *backupKeys) await(ctx context.Context, members func() ([]string, bool)) (silent []string, err error) {
	for {
		nodes, known := members()
		silent = slices.DeleteFunc(nodes, func(node string) bool {
			_, answered := b.others.Of(node, backupKeyEntry)
			return answered && b.others.IsUp(node)
		})
		if key, err := b.tell(); key != nil { // after the count, so that no counted answer is missed
			return nil, err
		}
		if known && len(silent) == 0 {
			return nil, nil
		}
		if jobs.Pause(ctx, shareBackupKeyEvery/10) {
			continue
		}
		if !known {
			return nil, errStillJoining
		}
		return silent, nil
	}
}

var errStillJoining = errors.New("this server hasn't reached its site yet: try again when it has joined")

// answerKey lets a command wait before it makes a key, and names the nodes that were silent. They don't prevent a
// key, since release 0.4 never answers, and a last server needs its backups most.
func (s *backups) answerKey(ctx context.Context, _ []string) (string, error) {
	wait, cancel := context.WithTimeout(ctx, controlapi.BackupKeyWait)
	defer cancel()
	silent, err := s.keys.await(wait, func() (names []string, known bool) {
		for _, other := range s.node.OtherNodes() {
			names = append(names, other.Node)
		}
		return names, len(names) > 0 || s.node.Leads()
	})
	return strings.Join(silent, ", "), cmp.Or(ctx.Err(), err) // a server that stops hasn't waited long enough
}

var backupKeysDiffer = problem.Kind{Name: "backup_keys_differ",
	What: problem.Say("各服务器的备份密钥不一致：{1}", "The servers have different backup keys: {1}"),
	Why: problem.Say("备份只能用加密它的那个密钥恢复。只抄了一个密钥，其余服务器的备份就打不开。",
		"A backup opens only with the key that made it. With one key on paper, some backups can't be restored."),
	Do: problem.Say("在每台服务器上运行 guantong backup key，把不同的密钥都抄下来，妥善保管。抄好后，"+
		"在密钥与别人不同的那台上删除数据目录里的 keys/backup.key，它会自动改用其他服务器的密钥。",
		"Run guantong backup key on each server, and write both keys down. Then, on the server that differs, "+
			"delete keys/backup.key in the data directory: it takes the others' key.")}

// problems names the nodes in groups that have the same key.
func (b *backupKeys) problems() []problem.Problem {
	holders := make(map[string][]string)
	add := func(node string, key []byte, _ bool) {
		if key != nil {
			holders[string(key)] = append(holders[string(key)], node)
		}
	}
	if own := b.told.Load(); own != nil {
		add(b.data.Config.Node, *own, true)
	}
	b.others.Each(backupKeyEntry, add)
	if len(holders) < 2 {
		return nil
	}
	var groups []string
	for _, nodes := range holders {
		slices.Sort(nodes)
		groups = append(groups, strings.Join(nodes, ", "))
	}
	slices.Sort(groups)
	return []problem.Problem{backupKeysDiffer.Of("", strings.Join(groups, " ≠ "))}
}
