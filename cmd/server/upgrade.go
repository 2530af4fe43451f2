package server

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

const (
	upgradeKey  = "progress"
	upgradeTick = 250 * time.Millisecond
)

// upgrade keeps the site at the old cluster version, whose data the old program can use, until this node agrees.
// cluster/DESIGN.md has the reasons.
type upgrade struct {
	*core
	nodes   *siteNodes
	backups *backups

	agreed atomic.Bool
	others *gossip.Table[upgradeProgress]

	mu            sync.Mutex
	own           upgradeProgress
	confirmations int // under way: an operator's, and the one after the wait
}

// upgradeProgress is how far one node is.
type upgradeProgress struct {
	From       uint32        `json:"from"`   // the old cluster version
	Knows      uint32        `json:"knows"`  // the program's cluster version; release 0.3 doesn't say it
	Waited     time.Duration `json:"waited"` // running time, so that a wrong clock can't end the wait
	Tried      bool          `json:"tried,omitempty"`
	Backup     string        `json:"backup,omitempty"` // its target and generation
	WaitOver   bool          `json:"wait_over,omitempty"`
	Confirming bool          `json:"confirming,omitempty"`
	Undone     bool          `json:"undone,omitempty"`
}

// holds implements cluster.Config.Holds.
func (s *upgrade) holds(version uint32) bool {
	return datadir.IsOldVersion(version) && !s.agreed.Load()
}

func (s *upgrade) progress() upgradeProgress {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.own
}

func (s *upgrade) open(context.Context) error {
	s.others = gossip.NewTable[upgradeProgress](gossip.TableConfig{Open: s.nodes.topics(), Name: "upgrade", Limit: 1})
	var saved upgradeProgress
	text, _ := os.ReadFile(filepath.Join(s.cfg.Data, repair.UpgradeFile)) // without it, the upgrade begins anew
	if json.Unmarshal(text, &saved) == nil && saved.From == s.data.SiteVersion() && !saved.Undone {
		s.own = upgradeProgress{From: saved.From, Waited: saved.Waited, Backup: saved.Backup, Tried: saved.Backup != ""}
	}
	return nil
}

// change changes this node's progress, tells the other nodes, and saves it.
func (s *upgrade) change(change func(*upgradeProgress)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.own)
	s.own.Knows = state.ClusterVersion
	s.others.Set(upgradeKey, s.own)
	if s.own.From = s.data.SiteVersion(); !datadir.IsOldVersion(s.own.From) {
		return
	}
	text, _ := json.Marshal(s.own)
	if err := osdir.WriteFile(filepath.Join(s.cfg.Data, repair.UpgradeFile), text); err != nil {
		s.log.Warn("the progress of the upgrade was not saved", "error", err)
	}
}

var upgradeWaits = problem.Kind{Name: "upgrade_waits",
	What: problem.Say("升级尚未确认", "The upgrade isn't confirmed"),
	Why: problem.Say("确认之前仍可改用 {0}，但新功能不能使用。",
		"The site can still go to release {0}, but new functions are refused."),
	Do: problem.Say("试用正常后运行 guantong upgrade confirm；进度和撤销办法见 guantong upgrade status。",
		"If all works, run guantong upgrade confirm. guantong upgrade status shows the progress and the way back.")}

var leaderTooOld = problem.Kind{Name: "leader_too_old", Urgent: true,
	What: problem.Say("主节点 {0} 的程序太旧，不能与已升级的节点一起运行",
		"The leading node {0} is too old to work with the upgraded ones"),
	Why: problem.Say("在已升级的服务器上发出的消息和指令可能存不下来。",
		"Messages and orders that are given at an upgraded server may not be stored."),
	Do: problem.Say("停止本站全部服务器，逐台装好新程序后再启动，见手册 upgrade.md。",
		"Stop all servers of the site, install the new program on each, and start them: see upgrade.md.")}

func (s *upgrade) problems() []problem.Problem {
	return upgradeProblems(s.node.Status(), s.data.SiteVersion())
}

func upgradeProblems(st cluster.Status, from uint32) []problem.Problem {
	if st.Fault == cluster.EarlierLeaderFault {
		return []problem.Problem{leaderTooOld.Of(st.Leader)}
	}
	if datadir.IsOldVersion(from) {
		return []problem.Problem{upgradeWaits.Of(repair.ReleaseAt(from).Number)}
	}
	return nil
}

// stop keeps the site at its cluster version while this server runs, and returns that version.
func (s *upgrade) stop(ctx context.Context) uint32 {
	if from := s.data.SiteVersion(); datadir.IsOldVersion(from) {
		s.change(func(p *upgradeProgress) { p.Undone, p.Confirming = true, false })
		s.agreed.Store(false)
		s.auditOperator(ctx, "site.upgrade_undo", s.cfg.Program.Version+" → "+repair.ReleaseAt(from).Number, "ok")
	}
	return s.data.SiteVersion()
}
