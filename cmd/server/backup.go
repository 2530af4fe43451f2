package server

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cluster/backup/schedule"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// progressEvery is the shortest interval between progress reports.
const progressEvery = time.Second

// answerBackup writes a backup for the "guantong backup" process on conn. It stops when that process exits.
func (s *backups) answerBackup(ctx context.Context, conn net.Conn, words []string) error {
	if err := conn.SetDeadline(time.Time{}); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		_, _ = io.Copy(io.Discard, conn) // returns when the client has disconnected
		cancel()
	}()
	replies := json.NewEncoder(conn)
	var last time.Time
	res, err := s.writeBackup(ctx, words, func(p backup.Progress) {
		if now := time.Now(); now.Sub(last) >= progressEvery {
			last = now
			_ = replies.Encode(controlapi.BackupReply{Progress: &p}) // the goroutine above notices a disconnect
		}
	})
	if err != nil {
		return replies.Encode(controlapi.BackupReply{Error: err.Error()})
	}
	return replies.Encode(controlapi.BackupReply{Done: &res})
}

// writeBackup writes and audits a backup. words is the request: "backup ESCAPED_DIR [HEX_KEY]".
func (s *backups) writeBackup(ctx context.Context, words []string, onProgress func(backup.Progress)) (res backup.Result,
	err error) {
	if len(words) < 2 || len(words) > 3 {
		return res, cmdline.ErrUsage
	}
	dir, err := url.QueryUnescape(words[1])
	if err != nil {
		return res, err
	}
	key, err := s.manualKey(dir, strings.Join(words[2:], ""))
	if err != nil {
		return res, err
	}
	data, err := filepath.Abs(s.cfg.Data)
	insideData := dir == data || strings.HasPrefix(dir, data+string(filepath.Separator))
	if err != nil || insideData {
		return res, errors.Join(err, errors.New("a backup within the data directory would be lost with it"))
	}
	source, err := s.backupSource(ctx)
	if err != nil {
		return res, err
	}
	opt := backup.Options{Dir: dir, Key: key, Random: rand.Reader, Note: onProgress}
	if controlapi.IsStream(dir) {
		res, err = s.streamBackup(ctx, dir, opt, source)
	} else if opt.Room, err = s.schedule.RoomForManual(dir, uint64(s.cfg.Disk.Reserve)); err == nil {
		res, err = backup.Write(ctx, opt, source)
	}
	result := "ok"
	if err != nil {
		result = fusion.ReasonOf(err)
	}
	s.auditOperator(ctx, "site.backup", dir, result)
	if err == nil {
		s.schedule.NoteManual(time.UnixMilli(res.About.At))
	}
	if errors.Is(err, fs.ErrPermission) {
		err = fmt.Errorf("the server writes the backup as its own user, not as you: %w. Name a new directory that "+
			"this user can reach, such as /srv/backup, or write a file yourself: guantong backup -to - >FILE", err)
	}
	return res, err
}

// manualKey returns the key that the operator has named, else that of a sealed site, else that of automatic backups.
func (s *backups) manualKey(to, named string) ([]byte, error) {
	switch {
	case named != "":
		key, err := hex.DecodeString(named)
		if err != nil {
			return nil, errors.New("the key cannot be read")
		}
		return key, nil
	case s.data.Key != nil:
		return s.data.Key, nil
	case controlapi.IsStream(to):
		return s.schedule.KeyForManual("")
	}
	return s.schedule.KeyForManual(to)
}

func (s *backups) backupSource(ctx context.Context) (backup.Source, error) {
	source, err := repair.BackupSource(ctx, s.data, func(hash string) (io.ReadCloser, error) {
		return s.storage.library().Open(context.Background(), hash)
	})
	if err == nil {
		source.About.Consoles, source.About.Ports, err = repair.SiteAddresses(s.data)
	}
	source.Mend = func(file io.Reader) error {
		err := s.storage.uploadRoom(0)
		if err == nil {
			_, err = s.storage.files.Take(file)
		}
		return err
	}
	return source, err
}

// outgoingDir holds the object that is being sent into a pipe or onto a tape, in the data directory.
const outgoingDir = "outgoing"

// streamBackup writes a backup into a pipe or a device.
func (s *backups) streamBackup(ctx context.Context, path string, opt backup.Options,
	source backup.Source) (backup.Result, error) {
	f, err := controlapi.OpenStream(ctx, path)
	if err != nil {
		return backup.Result{}, err
	}
	opt.Dir, opt.Stream = filepath.Join(s.cfg.Data, outgoingDir), f
	opt.Room = datadir.FreeSpaceCheck(s.cfg.Data, uint64(s.cfg.Disk.Reserve))
	res, err := backup.Write(ctx, opt, source)
	return res, errors.Join(err, f.Close(), os.RemoveAll(opt.Dir))
}

var errRehearsalBackup = errors.New("this is a rehearsal of a restore: it makes no automatic backups")

// answerBackups answers "status LANGUAGE" and "now LANGUAGE".
func (s *backups) answerBackups(ctx context.Context, words []string) (string, error) {
	switch {
	case len(words) != 2:
		return "", cmdline.ErrUsage
	case s.rehearsal:
		return "", errRehearsalBackup
	case words[0] == "now":
		done, err := s.schedule.BackUp(ctx, false)
		for _, t := range done {
			s.auditOperator(ctx, "site.backup", t.Name, "ok")
		}
		if err != nil {
			return "", err
		}
	}
	var lines []problem.Phrase
	for _, node := range s.schedule.Site() {
		for _, t := range node.Targets {
			lines = append(lines, describeBackupTarget(node.Node, t)...)
		}
	}
	if s.cfg.Backup.Every == 0 {
		lines = append(lines, problem.Say("本节点已关闭自动备份（backup.every）。",
			"This node makes no automatic backups (backup.every)."))
	}
	return language.Lines(lines, words[1]), nil
}

func describeBackupTarget(node string, t schedule.TargetStatus) (lines []problem.Phrase) {
	say := func(holds bool, zh, en string, details ...any) {
		if holds {
			lines = append(lines, problem.Say(zh, en).With(details...))
		}
	}
	say(true, "{0} → {1}", "{0} → {1}", node, t.Name)
	say(t.Generation == "", "  尚无备份", "  no backup yet")
	say(t.Generation != "", "  {0} 已备份并回读校验：{1}，{2} MB", "  backed up and read back at {0}: {1}, {2} MB",
		t.Made.Local().Format(time.DateTime+" MST"), t.Generation, t.Octets>>20+1)
	say(!t.Reaches.IsZero(), "  注意：只到 {0} 为止。该节点当时未能与其他节点同步，之后的更改可能缺失",
		"  WARNING: it reaches only to {0}. The node couldn't catch up with the others, so later changes may be missing",
		t.Reaches.Local().Format(time.DateTime+" MST"))
	say(t.Missing > 0, "  缺少 {0} 个该节点没有的文件", "  it lacks {0} files that the node didn't have", t.Missing)
	say(t.OnDataDisk, "  与数据在同一块硬盘上，硬盘损坏时会一起丢失：请在 backup.to 中另设位置",
		"  it is on the data's disk, and would be lost with it: name another place in backup.to")
	say(t.Error != "", "  失败：{0}", "  FAILS: {0}", problem.Say(t.ErrorZh, t.Error))
	return lines
}
