package server

import (
	"context"
	"errors"
	"time"

	"github.com/guantong-net/guantong/cluster/backup/schedule"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	"github.com/guantong-net/guantong/fusion/duty/problem"
)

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
		if node.Unencrypted {
			lines = append(lines, repair.UnencryptedNote)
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
