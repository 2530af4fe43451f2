package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/filesync"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/jobs"
)

const (
	firstScrubAfter = time.Minute
	scrubPause      = 24 * time.Hour
	incidentShown   = 7 * 24 * time.Hour // how long past damage is a problem
	maxRepairs      = 3                  // in one start
)

var (
	dataDamaged = problem.Kind{
		Name: "data_damaged", Urgent: true,
		What: problem.Say("节点 {0} 的数据已损坏，且无法自行修复", "Node {0} has damaged data, and can't repair it by itself"),
		Why: problem.Say("该节点不再保存任何内容，涉及损坏部分的查询会报错。通话和紧急呼叫照常。",
			"It stores nothing, and queries that touch the damage fail. Speech and SOS go on."),
		Do: problem.Say("有其他节点时，把它们全部启动即可自动修复。否则请停止服务，移走数据目录，执行 guantong restore -from 备份位置。",
			"If the site has other nodes, start them all. Otherwise stop it, move its data directory away, and run "+
				"guantong restore -from BACKUP."),
	}
	dataRepairing = problem.Kind{
		Name: "data_repairing",
		What: problem.Say("节点 {0} 正在修复损坏的数据", "Node {0} is repairing damaged data"),
		Why:  problem.Say("修复完成前，它不能接替其他节点。", "Until then it can't take over from another node."),
		Do: problem.Say("通常几分钟内自行完成。否则请检查其他节点是否都在运行、磁盘是否还有空间。",
			"It usually ends within minutes. Otherwise check that all other nodes run, and that its disk has room."),
	}
	diskUnreliable = problem.Kind{
		Name: "disk_unreliable",
		What: problem.Say("节点 {0} 近 7 天内发现过损坏的数据：{1}", "Node {0} has found damaged data in the last 7 days: {1}"),
		Why:  problem.Say("它的磁盘可能即将损坏。", "Its disk may be failing."),
		Do: problem.Say("执行 guantong state verify，确认有最近的备份，并更换磁盘，见手册 damaged-data.md。",
			"Run guantong state verify, make sure of a recent backup, and replace the disk: see damaged-data.md."),
	}
	dataLost = problem.Kind{
		Name: "data_lost", Urgent: true,
		What: problem.Say("节点 {0} 在 {1} 之前刚受理的内容可能因磁盘损坏而丢失",
			"Node {0} may have lost to disk damage what it accepted shortly before {1}"),
		Why: problem.Say("当时的求救、指令或消息可能不在记录里。", "Calls for help, orders or messages of that time may be missing."),
		Do: problem.Say("对照值班记录核对，补发缺少的内容。本提示一天后自动消失。",
			"Compare the record with your notes, and repeat what is missing. This line goes after a day."),
	}
	filesDamaged = problem.Kind{
		Name: "files_damaged",
		What: problem.Say("节点 {0} 有 {1} 个录音或附件已损坏，尚未找到完好的副本",
			"Node {0} has {1} damaged recordings or attachments, and no good copy yet"),
		Why: problem.Say("它们暂时打不开。", "They can't be opened."),
		Do: problem.Say("启动所有节点，再执行 guantong backup now，可从其他节点或以前的备份取回。",
			"Start all nodes, and run guantong backup now: they come back from another node or an earlier backup."),
	}
	statesDiffer = problem.Kind{
		Name: "states_differ", Urgent: true,
		What: problem.Say("节点 {0} 的数据与其他节点不一致，且无法判断哪个正确",
			"The record of node {0} differs from another's, and no majority says which is right"),
		Why: problem.Say("不同节点上的名单和消息可能不同。", "Lists and messages may differ from node to node."),
		Do: problem.Say("启动所有节点。如果仍不消失，请按手册 damaged-data.md 保留正确的那个节点。",
			"Start all nodes. If it stays, keep the node that is right: see damaged-data.md."),
	}
)

// damageProblems reports damage to this node's stored data.
func (s *storage) damageProblems() (list []problem.Problem) {
	d, node := s.node.Damage(), s.cfg.Node
	within := func(i cluster.Incident, limit time.Duration) bool { return time.Since(i.At).Abs() < limit }
	switch {
	case d.BeyondRepair:
		list = append(list, dataDamaged.Of(node))
	case d.State != nil || d.Refilling:
		list = append(list, dataRepairing.Of(node))
	}
	if within(d.Found, incidentShown) {
		list = append(list, diskUnreliable.Of(node, d.Found.Cause))
	}
	if within(d.Lost, 24*time.Hour) {
		list = append(list, dataLost.Of(node, d.Lost.At.Format("2006-01-02 15:04 MST")))
	}
	if n := s.files.Damaged(); n > 0 {
		list = append(list, filesDamaged.Of(node, n))
	}
	if d.Disputed {
		list = append(list, statesDiffer.Of(node))
	}
	return list
}

// fileDamaged reports a damaged file, and asks the other nodes for it.
func (s *storage) fileDamaged(name string, cause error) {
	s.node.NoteDamage(cause)
	s.fileSync.Want(name, filesync.Worth{Urgent: true, At: time.Now().UnixMilli()})
}

// scrubFiles checks what lies beside the record, which checks itself.
func (s *storage) scrubFiles(ctx context.Context) error {
	s.checkSmallFiles()
	for wait := firstScrubAfter; jobs.Pause(ctx, wait); wait = scrubPause {
		s.checkSmallFiles()
		err := s.files.Scrub(ctx, cluster.ScrubRate)
		_, mapsErr := s.baseMaps.Scrub(ctx, cluster.ScrubRate) // a damaged map is a problem by itself
		if err = errors.Join(err, mapsErr); err != nil && ctx.Err() == nil {
			s.log.WarnContext(ctx, "some files were not verified", "error", err)
		}
	}
	return nil
}

func (s *storage) checkSmallFiles() {
	mended, err := s.data.CheckSmallFiles()
	if mended != nil {
		s.node.NoteDamage(mended)
	}
	if err != nil {
		s.log.Warn("the keys have no current spare copy", "error", err)
	}
}

// verifyNow checks and repairs all stored data at full speed.
func (s *storage) verifyNow(ctx context.Context) (string, error) {
	const fullSpeed = 0
	before := s.node.Damage().Found
	s.checkSmallFiles()
	if err := errors.Join(s.node.Verify(ctx, fullSpeed), s.files.Scrub(ctx, fullSpeed)); err != nil {
		return "", err
	}
	if n, err := s.baseMaps.Scrub(ctx, fullSpeed); err != nil {
		return "", err
	} else if n > 0 {
		return "", fmt.Errorf("%d base maps are damaged. They come back from another node; without one, upload them again", n)
	}
	if n := s.files.Damaged(); n > 0 {
		return "", fmt.Errorf("%d recordings or attachments are damaged. They come back from another node, "+
			"or from an earlier backup during the next one", n)
	}
	verdict := "all stored data is whole"
	if found := s.node.Damage().Found; found != before {
		verdict = "repaired: " + found.Cause
	}
	err := s.node.Compare(ctx)
	if errors.Is(err, cluster.ErrNotCompared) {
		return fmt.Sprintf("%s, but %v", verdict, err), nil
	}
	return verdict, err
}

// newServerOrRepair calls start again after it has failed on damage that the next attempt repairs.
func newServerOrRepair(ctx context.Context, c config.Config, log *slog.Logger,
	start func() (*server, error)) (*server, error) {
	for repairs := 0; ; repairs++ {
		s, err := start()
		mustRecover := errors.Is(err, cluster.ErrMustRecover)
		if !mustRecover && !errors.Is(err, cluster.ErrReopen) && !errors.Is(err, store.ErrDamaged) {
			return s, err
		}
		if repairs == maxRepairs || ctx.Err() != nil {
			return nil, fmt.Errorf("%w. The manual's page damaged-data.md says what to do", err)
		}
		log.ErrorContext(ctx, "the server repairs its data, and starts over", "error", err)
		if mustRecover {
			if recoverErr := repair.RecoverAlone(ctx, c); recoverErr != nil {
				return nil, errors.Join(err, recoverErr)
			}
		}
	}
}
