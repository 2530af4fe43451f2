package server

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// maxConfirmPause limits the doubling pause between a node's attempts to confirm an upgrade by itself.
const maxConfirmPause = 24 * time.Hour

var errBackupBehind = errors.New("it lacks the latest changes, since this node couldn't catch up with the others")

// upgradeWait returns how long an upgrade can be undone. Developers' trial sites don't wait.
func (s *upgrade) upgradeWait() time.Duration {
	site, _ := datadir.SiteOf(s.node)
	if builtFromSource := s.cfg.Program.File == ""; site.Trial && builtFromSource && !s.cfg.Upgrade.Trial {
		return 0
	}
	return s.cfg.Upgrade.Wait
}

// backUpForUpgrade makes a backup if the site has an old cluster version. A node that joins learns that late.
func (s *upgrade) backUpForUpgrade(ctx context.Context) {
	for range jobs.NowAndEvery(ctx, upgradeTick) {
		current := s.data.SiteVersion()
		if current >= state.ClusterVersion || s.progress().Tried {
			return
		}
		if datadir.IsOldVersion(current) {
			s.log.InfoContext(ctx, "new functions wait while the upgrade can be undone: see guantong upgrade status")
			_ = s.makeUpgradeBackup(ctx) // a failure is on the list of problems
		}
	}
}

// makeUpgradeBackup fails unless a target has got a backup with the whole record, and has given it back unchanged.
func (s *upgrade) makeUpgradeBackup(ctx context.Context) error {
	done, err := s.backups.schedule.BackUp(ctx, true)
	s.change(func(p *upgradeProgress) {
		p.Tried = p.Tried || ctx.Err() == nil
		for _, t := range done {
			p.Backup, err = t.Name+" -generation "+t.Generation, errBackupBehind
			if t.Reaches.IsZero() {
				err = nil
				return
			}
		}
	})
	return err
}

// confirmAfterWait confirms the upgrade as an operator would, once the wait is over at every node.
func (s *upgrade) confirmAfterWait(ctx context.Context) {
	pause := time.Second
	for range jobs.Every(ctx, upgradeTick) {
		current := s.data.SiteVersion()
		if current >= state.ClusterVersion {
			return
		}
		if !datadir.IsOldVersion(current) || !s.haveAllWaited() {
			continue
		}
		err := s.makeUpgradeBackup(ctx)
		if err == nil {
			err = s.awaitNewVersion(ctx)
		}
		if err != nil && ctx.Err() == nil {
			s.log.WarnContext(ctx, "the upgrade stays unconfirmed", "error", err, "retry_in", pause)
			jobs.Pause(ctx, pause)
			pause = min(2*pause, maxConfirmPause)
		}
	}
}

func (s *upgrade) haveAllWaited() bool {
	hasWaited := func(p upgradeProgress) bool { return p.WaitOver && p.Tried && !p.Undone }
	if !hasWaited(s.progress()) {
		return false
	}
	others, err := state.Look(s.node, s.otherNodes)
	for node := range others {
		if p, _ := s.others.Of(node, upgradeKey); !hasWaited(p) || !s.others.IsUp(node) {
			return false
		}
	}
	return err == nil
}

// follow counts the time of an upgrade, and returns when the site has this program's cluster version.
func (s *upgrade) follow(ctx context.Context) {
	var counted time.Time
	for range jobs.NowAndEvery(ctx, upgradeTick) {
		current := s.data.SiteVersion()
		if current >= state.ClusterVersion {
			_ = os.Remove(filepath.Join(s.cfg.Data, repair.UpgradeFile)) // a file that stays is ignored
			return
		}
		if !datadir.IsOldVersion(current) {
			continue
		}
		if now := time.Now(); now.Sub(counted) >= time.Minute {
			passed := now.Sub(cmp.Or(counted, now))
			s.change(func(p *upgradeProgress) { p.Waited += passed })
			counted = now
		}
		if p := s.progress(); !p.WaitOver && p.Waited+time.Since(counted) >= s.upgradeWait() {
			s.change(func(p *upgradeProgress) { p.WaitOver = true })
		}
		s.decide(ctx)
	}
}

// decide lets the version rise while any node is confirming the upgrade.
func (s *upgrade) decide(ctx context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	confirmed := s.own.Confirming
	s.others.Each(upgradeKey, func(_ string, p upgradeProgress, up bool) {
		confirmed = confirmed || (up && p.Confirming)
	})
	agreed := s.rehearsal || (s.own.Tried && !s.own.Undone && confirmed)
	if hadAgreed := s.agreed.Swap(agreed); agreed && !hadAgreed {
		s.node.RaiseVersionIfAlone(ctx)
	}
}
