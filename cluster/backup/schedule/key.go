package schedule

import (
	"errors"

	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// ErrNeedsKey refuses a backup that would leave the data's disk unencrypted.
var ErrNeedsKey = errors.New("a backup that leaves the data's disk needs a key: run guantong backup key")

var backupUnencrypted = problem.Kind{Name: "backup_unencrypted",
	What: problem.Say("节点 {0} 存到别处的备份没有加密", "Backups leave node {0} without encryption"),
	Why: problem.Say("拿到备份的人能看到全部记录，还能冒充本站。",
		"Anybody who gets one can read the whole record, and pose as this site."),
	Do: problem.Say("运行 guantong backup key，抄下密钥并妥善保管，然后运行 guantong backup now。",
		"Run guantong backup key, and write the key down. Then run guantong backup now."),
}

// KeyForManual returns the key of a backup that an operator writes into a directory, or with "" into a stream.
func (k *Keeper) KeyForManual(dir string) ([]byte, error) {
	const mayBeRoutine = true // a script may have made it each night
	if dir == "" {
		return k.key(true, mayBeRoutine)
	}
	where, err := placeOf(dir)
	if err != nil {
		return nil, err
	}
	return k.key(!k.isOnDataDisk(where), mayBeRoutine)
}

// key returns the key of a backup. An upgraded node that has never had a key goes on with its routine backups,
// because a key that nobody has written down would be lost with the server, and the backups with it.
func (k *Keeper) key(leavesDisk, isRoutine bool) ([]byte, error) {
	key, err := k.cfg.Key(leavesDisk)
	switch {
	case err != nil || key != nil || !leavesDisk:
		return key, err
	case k.Status().NeedsKey || !isRoutine:
		return nil, ErrNeedsKey
	}
	k.change(func(s *Status) { s.Unencrypted = true })
	return nil, nil
}

// noticeKey ends the unencrypted backups of an upgraded node for good, as soon as it has a key.
func (k *Keeper) noticeKey() {
	if k.Status().NeedsKey {
		return
	}
	if key, _ := k.cfg.Key(true); key != nil { // a backup reports the error
		k.change(func(s *Status) { s.NeedsKey, s.Unencrypted = true, false })
	}
}
