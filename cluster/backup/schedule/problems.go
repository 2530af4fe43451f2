package schedule

import (
	"cmp"
	"errors"
	"io/fs"
	"time"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cluster/backup/s3"
	"github.com/guantong-net/guantong/fusion/duty/problem"
)

var (
	backupOld = problem.Kind{Name: "backup_old",
		What: problem.Say("本站已有 {1}没有成功备份", "The site has had no backup for {1}"),
		Why: problem.Say("硬盘损坏或服务器丢失时，这段时间的记录无法恢复。",
			"If the disks fail or the servers are lost, the record of that time can't be restored."),
		Do: problem.Say("在服务器上运行 guantong backup now，并检查配置中的 backup.to 和 backup.every。",
			"Run guantong backup now on a server, and check backup.to and backup.every in its configuration."),
	}
	backupFailed = problem.Kind{Name: "backup_failed",
		What: problem.Say("无法备份到 {0}：{1}", "The backup to {0} fails: {1}"),
		Why:  problem.Say("该位置没有最新的记录可供恢复。", "The latest records can't be restored from there."),
		Do: problem.Say("插好并挂载备份盘，检查空间和权限；对象存储请检查网络和密钥。然后运行 guantong backup now。",
			"Plug in and mount the disk, and check its room and owner; for a bucket, check the network and the key. "+
				"Then run guantong backup now."),
	}
)

const (
	// oldWithoutSchedule is when a backup is old at a node that makes none by itself.
	oldWithoutSchedule = 7 * 24 * time.Hour
	// oldGrace is the time to make a backup, or to hear of one, after a long power-off or a jump of the clock.
	oldGrace = 30 * time.Second
)

// Problems implements problem.Check.
func (k *Keeper) Problems() (list []problem.Problem) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, t := range k.status.Targets {
		if t.Error != "" && k.cfg.Every != 0 {
			failed := failureBy(t.Cause).Of(t.Name, problem.Say(t.ErrorZh, t.Error))
			list = append(list, failed.At(k.cfg.Node).From(t.FailedSince))
		}
	}
	now, last, limit := k.cfg.Now(), cmp.Or(k.status.Newest, k.status.Since), k.oldAfter()
	if now.Sub(last) < limit {
		k.oldSince = time.Time{}
		return list
	}
	k.oldSince = cmp.Or(k.oldSince, now)
	if now.Sub(k.oldSince) >= oldGrace {
		list = append(list, backupOld.Of("", now.Sub(last)).From(last.Add(limit)))
	}
	return list
}

var errNotPruned = errors.New("the backup was made, but old generations weren't removed")

// Causes of a failure, besides those of a bucket.
const (
	notPruned = "not_pruned"
	noKey     = "no_key"
)

func causeOf(err error) string {
	switch {
	case errors.Is(err, errNotPruned):
		return notPruned
	case errors.Is(err, ErrNeedsKey):
		return noKey
	}
	return s3.CauseOf(err)
}

// failureBy returns the problem with the advice for a cause.
func failureBy(cause string) problem.Kind {
	kind := backupFailed
	switch cause {
	case notPruned:
		kind.What = problem.Say("{0} 的备份已完成，但{1}", "At {0} {1}")
		kind.Why = problem.Say("新备份可以恢复，但占用的空间会越来越多。", "The new backup can be restored, but they take ever more room.")
		kind.Do = problem.Say("允许 Guantong 在那里删除文件；对象存储请检查密钥的权限和保留策略。",
			"Let Guantong delete files there. For a bucket, check the key's rights and the retention policy.")
	case noKey:
		kind.Why = problem.Say("新的备份暂时只存在数据所在的硬盘上，服务器损毁时会一起丢失。",
			"New backups stay on the data's disk for now, and would be lost with the server.")
		kind.Do = problem.Say("在服务器上运行 guantong backup key，抄下密钥并妥善保管。备份随后自动继续。",
			"Run guantong backup key on a server, and write the key down. The backups then go on by themselves.")
	case s3.BucketInPath:
		kind.Do = problem.Say("在 backup.to 的这一项里加上 bucket_in_host: true。",
			"Add bucket_in_host: true to this entry of backup.to.")
	case s3.NoBucket:
		kind.Do = problem.Say("创建存储桶，或改正 url 中的桶名。", "Create the bucket, or correct its name in the url.")
	case s3.WrongKey:
		kind.Do = problem.Say("核对 key_id 和 secret_file。", "Check key_id and secret_file.")
	case s3.WrongRegion:
		kind.Do = problem.Say("把 url 和 region 改为存储桶所在的地域。", "Put the bucket's region into url and region.")
	case s3.WrongClock:
		kind.Do = problem.Say("校准本机的时间。", "Set this server's clock.")
	case s3.Denied:
		kind.Do = problem.Say("给这个密钥读、写、列举和删除该桶对象的权限。", "Let the key read, write, list and delete the bucket's objects.")
	}
	return kind
}

// explain gives the usual causes of a failure in both languages.
func explain(err error) problem.Phrase {
	cause := problem.Say("{0}", "{0}")
	switch {
	case errors.Is(err, errNotPruned):
		cause.Zh = "旧备份删不掉（{0}）"
	case errors.Is(err, errUnmounted):
		cause.Zh = "备份盘已拔出或未挂载"
	case errors.Is(err, ErrNeedsKey):
		cause.Zh = "存到别处的备份必须加密，但还没有密钥"
	case errors.Is(err, errGone):
		cause.Zh = "目录不见了，请挂载备份盘或重建目录"
	case errors.Is(err, errInData):
		cause.Zh = "备份不能放在数据目录之内"
	case isFull(err):
		cause.Zh = "磁盘空间不足"
	case errors.Is(err, fs.ErrPermission):
		cause.Zh = "运行服务的用户没有权限（{0}）"
	case errors.Is(err, backup.ErrDamaged):
		cause.Zh = "回读校验未通过（{0}）"
	}
	return cause.With(err)
}
