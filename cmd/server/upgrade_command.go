package server

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// answerUpgrade answers "VERB LANGUAGE". The answer to undo is the site's cluster version.
func (s *upgrade) answerUpgrade(ctx context.Context, words []string) (string, error) {
	if len(words) != 2 {
		return "", cmdline.ErrUsage
	}
	switch verb := words[0]; verb {
	case "undo":
		return fmt.Sprint(s.stop(ctx)), nil
	case "confirm", "force":
		if err := s.confirm(ctx, verb == "force"); err != nil {
			return "", err
		}
		return s.answerConfirmed(s.data.SiteVersion(), words[1])
	}
	return language.Lines(s.describeUpgrade(s.data.SiteVersion()), words[1]), nil
}

// answerConfirmed fails unless the upgrade is finished, since scripts go by the exit status.
func (s *upgrade) answerConfirmed(version uint32, in string) (string, error) {
	text := language.Lines(s.describeUpgrade(version), in)
	if version < state.PreviousVersion || version > state.ClusterVersion {
		return "", errors.New(text)
	}
	return text, nil
}

// confirm carries out an operator's confirmation, which also overrides an undo at this node.
func (s *upgrade) confirm(ctx context.Context, withoutBackup bool) error {
	from := s.data.SiteVersion()
	if !datadir.IsOldVersion(from) || s.rehearsal {
		return nil
	}
	if err := checkUpgraded(s.nodes.overview.All(), s.cfg.Program.Version, s.knownAt); err != nil {
		return err
	}
	if !withoutBackup { // the backup of the first start may be a week old
		if err := s.makeUpgradeBackup(ctx); err != nil {
			return fmt.Errorf("not confirmed, because the backup failed; mend that, or add -force: %w", err)
		}
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	wasUndone := s.progress().Undone
	s.change(func(p *upgradeProgress) { p.Tried, p.Undone = true, false })
	if err := s.awaitNewVersion(ctx); err != nil {
		s.change(func(p *upgradeProgress) { p.Undone = p.Undone || wasUndone })
		return err
	}
	auditing, stop := context.WithTimeout(context.WithoutCancel(ctx), controlapi.Timeout) // the operator may have gone
	defer stop()
	s.auditOperator(auditing, "site.upgrade_confirm", s.cfg.Program.Version, "ok")
	return nil
}

// awaitNewVersion asks all nodes to agree, and returns when the site has the new cluster version. A confirmation
// that fails is withdrawn, so that it doesn't finish the upgrade later, when its backup is old.
func (s *upgrade) awaitNewVersion(ctx context.Context) error {
	count := func(n int) {
		s.change(func(p *upgradeProgress) {
			s.confirmations += n
			if p.Confirming = s.confirmations > 0; !p.Confirming {
				s.agreed.Store(false)
			}
		})
	}
	count(+1)
	defer count(-1)
	waiting, cancel := context.WithTimeout(ctx, controlapi.Timeout)
	defer cancel()
	for s.data.SiteVersion() < state.ClusterVersion && jobs.Pause(waiting, upgradeTick) {
	}
	if s.data.SiteVersion() < state.ClusterVersion {
		return fmt.Errorf("not confirmed, because a node isn't ready; confirm again when it is:\n%s",
			language.Lines(s.describeNodeUpgrades(), "en"))
	}
	return nil
}

// checkUpgraded names the nodes that keep an upgrade from finishing. A node that was just upgraded may not have
// told its cluster version or its build yet, so it counts as old only if both are old.
func checkUpgraded(nodes []wire.NodeState, version string, knownAt func(node string) uint32) error {
	var causes, unsure []string
	for _, n := range nodes {
		switch {
		case n.Here || n.State == "removed":
		case n.State == "unreachable":
			causes = append(causes, n.Node+" doesn't answer (start or remove it)")
		case knownAt(n.Node) < state.ClusterVersion && n.Status != nil && n.Status.Version != version:
			causes = append(causes, n.Node+" still runs the old program "+n.Status.Version+" (upgrade it)")
		case knownAt(n.Node) < state.ClusterVersion:
			unsure = append(unsure, n.Node+" may still run the old program (check it)")
		}
	}
	if len(causes) == 0 {
		return nil
	}
	causes = append(causes, unsure...) // no reason to refuse, but the operator should hear of all at once
	return fmt.Errorf("not confirmed, because %s. Confirm again afterwards", strings.Join(causes, ", and "))
}

// knownAt returns the highest cluster version that another node's program knows, or 0 if it hasn't said that.
func (s *upgrade) knownAt(node string) uint32 {
	if p, _ := s.others.Of(node, upgradeKey); !p.Undone { // after an undo, the old program may be back already
		return p.Knows
	}
	return 0
}

func (s *upgrade) describeUpgrade(from uint32) []problem.Phrase {
	if from < state.PreviousVersion {
		return []problem.Phrase{problem.Say("升级未完成：数据尚未转换。如果还有服务器在运行旧程序，\n"+
			"请停止本站全部服务器，逐台装好新程序后再启动。",
			"Not finished: the data isn't converted yet. If a server still runs the old program,\n"+
				"stop all servers of the site, install the new program on each, and start them.")}
	}
	if from > state.ClusterVersion {
		return []problem.Phrase{problem.Say("本节点的程序比本站旧，请升级。",
			"This node is older than its site: upgrade it.")}
	}
	if !datadir.IsOldVersion(from) {
		return []problem.Phrase{problem.Say("升级已完成，没有待确认的升级：版本 {0}，集群版本 {1}。",
			"Finished. No upgrade is waiting: release {0}, cluster version {1}.").With(s.cfg.Program.Version, from)}
	}
	// The data doesn't say which release has written it, since older data is converted at the first start.
	lines := []problem.Phrase{problem.Say("到 {1} 的升级尚未确认。确认后启用新功能：guantong upgrade confirm\n"+
		"数据现为 {0} 的格式，仍可改用 {0}：guantong upgrade undo\n"+
		"要退回更早的版本，须恢复用那个版本做的备份。",
		"The upgrade to {1} isn't confirmed. New functions start when it is: guantong upgrade confirm\n"+
			"The data has the format of release {0}, so the site can still go to that one: guantong upgrade undo\n"+
			"An earlier release needs a backup that it has made.").
		With(repair.ReleaseAt(from).Number, s.cfg.Program.Version)}
	return slices.Concat(lines, s.describeNodeUpgrades(), repair.ChangesSince(from))
}

func (s *upgrade) describeNodeUpgrades() []problem.Phrase {
	wait := s.upgradeWait()
	lines := []problem.Phrase{s.progress().describe(s.cfg.Node, wait)}
	others, _ := state.Look(s.node, s.otherNodes)
	for _, node := range slices.Sorted(maps.Keys(others)) {
		line := problem.Say("  {0}：未运行，或仍是旧程序", "  {0}: is down, or has the old program").With(node)
		if p, heard := s.others.Of(node, upgradeKey); heard {
			line = p.describe(node, wait)
		}
		lines = append(lines, line)
	}
	return lines
}

func (p upgradeProgress) describe(node string, wait time.Duration) problem.Phrase {
	line := problem.Say("  {0}：再运行 {1}后自动完成；备份：{2}", "  {0}: finishes by itself in {1}; backup: {2}")
	switch {
	case p.Undone:
		line = problem.Say("  {0}：已撤销，请换回旧程序；重启新程序则重新开始升级",
			"  {0}: undone; install the old program, or restart this one to begin the upgrade anew")
	case !p.Tried:
		line = problem.Say("  {0}：正在备份", "  {0}: is making its backup")
	case p.Backup == "":
		line = problem.Say("  {0}：备份失败，见 guantong backup status；没有备份不会自动完成",
			"  {0}: its backup FAILED, see guantong backup status; the upgrade won't finish without one")
	case p.WaitOver:
		line = problem.Say("  {0}：等待期已满，所有节点就绪且新备份成功后完成；上次备份：{2}",
			"  {0}: has waited, and finishes when all nodes are ready and a new backup succeeds; last backup: {2}")
	}
	return line.With(node, max(0, wait-p.Waited), p.Backup)
}
