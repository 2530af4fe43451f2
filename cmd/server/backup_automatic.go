package server

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/cluster/backup/schedule"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// backups makes this node's backups, by the schedule and on request.
type backups struct {
	*core
	nodes   *siteNodes
	storage *storage

	keys     *backupKeys
	schedule *schedule.Keeper
}

// packagedBackups is the directory that the packages create for backups.
const packagedBackups = "/var/backups/guantong"

func defaultBackupDir(c config.Config) (string, error) {
	if _, err := os.Stat(packagedBackups); err == nil && c.Program.File != "" {
		return packagedBackups, nil
	}
	data, err := filepath.Abs(c.Data)
	return data + ".backups", err
}

func (s *backups) open(context.Context) error {
	dir, err := defaultBackupDir(s.cfg)
	s.keys = newBackupKeys(s.data, s.nodes.topics())
	s.schedule = schedule.New(schedule.Config{
		Settings: s.cfg.Backup, Default: dir, Data: s.cfg.Data, Spare: uint64(s.cfg.Disk.Reserve + s.cfg.Disk.Warn),
		Site: s.cfg.Site.Number, Node: s.cfg.Node, Release: s.cfg.Program.Version,
		Source: s.backupSource, Key: s.keys.choose, CaughtUp: func() bool { return s.nodes.overview.CaughtUp() },
		Topics: s.nodes.topics(), Now: time.Now, Log: s.log,
	})
	repair.RemoveRehearsals(s.data)
	return err
}

func (s *backups) problems() []problem.Problem {
	if s.rehearsal {
		return nil
	}
	list := append(s.schedule.Problems(), s.keys.problems()...)
	if s.cfg.Backup.Every != 0 && s.hasAllOnOneDisk() { // the place of backups by hand isn't known
		list = append(list, backupLocal.Of(""))
	}
	return list
}

var backupLocal = problem.Kind{Name: "backup_local",
	What: problem.Say("数据和所有备份都在同一块硬盘上", "The data and all its backups are on one disk"),
	Why:  problem.Say("这块硬盘一坏，全部丢失。", "If that disk dies, everything is lost."),
	Do: problem.Say("用 guantong setup -backup 指定另一块硬盘、U 盘或共享目录。",
		"Name another disk, a stick or a share with guantong setup -backup.")}

// hasAllOnOneDisk leaves a new site a week to find a place for its backups.
func (s *backups) hasAllOnOneDisk() bool {
	targets := s.schedule.Status().Targets
	for _, t := range targets {
		if !t.OnDataDisk {
			return false
		}
	}
	ca, err := os.Stat(s.data.KeyFile("ca.pem"))
	return len(targets) > 0 && len(s.node.OtherNodes()) == 0 && err == nil && time.Since(ca.ModTime()) > 7*24*time.Hour
}

func (s *backups) metrics(gauge func(name, help string, f func() float64)) {
	gauge("backup_last_success_timestamp_seconds", "When any node of the site last made a backup; 0: never.",
		func() float64 { return float64(max(0, s.schedule.Status().Newest.Unix())) })
	gauge("backup_failing_targets", "Targets of this node whose last backup failed.", func() (n float64) {
		for _, t := range s.schedule.Status().Targets {
			if t.Error != "" {
				n++
			}
		}
		return n
	})
}
