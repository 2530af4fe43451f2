package server

import (
	"context"
	"strconv"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify/dangerzone"
	"github.com/guantong-net/guantong/fusion/state"
)

// watchDangerZones reports the people in danger zones, until ctx ends.
func (s *dutyJobs) watchDangerZones(ctx context.Context) error {
	return dangerzone.Watch{Record: s.node, Leads: s.node.InCharge, Author: s.warnings.sender.Author, Log: s.log,
		Checked: s.zonesChecked}.Run(ctx)
}

func (s *dutyJobs) zonesChecked(err error) { s.zoneFailure.Store(&err) }

var zonesUnwatched = problem.Kind{
	Name: "zones_unwatched", Urgent: true,
	What: problem.Say("危险区告警发不出：{0}", "Alerts of danger zones can't be raised: {0}"),
	Why: problem.Say("有人进入危险区时，值班员和本人都可能收不到提醒。",
		"Somebody may enter a zone, and nobody be told."),
	Do: problem.Say("先在地图上人工查看危险区，再处理磁盘或节点的故障。",
		"Watch the zones on the map, and mend the disk or the nodes."),
}

var tracksFull = problem.Kind{
	Name: "tracks_full",
	What: problem.Say("轨迹点数已满，只保存了 {0} 天",
		"Tracks have reached their limit of points, and go back only {0} days"),
	Why: problem.Say("更早的轨迹未到保存期限就被删除，复盘时会缺少位置。",
		"Older ones are deleted early, and reviews will lack them."),
	Do: problem.Say("在“管理 → 锁定与个人信息”中增加点数，或缩短保存天数。",
		"Allow more points, or fewer days, in the administration's page of locks and personal data."),
}

// locationProblems names what fails of tracks and danger zones.
func (s *dutyJobs) locationProblems() (list []problem.Problem) {
	if err := s.zoneFailure.Load(); err != nil && *err != nil && s.node.InCharge() {
		list = append(list, zonesUnwatched.Of((*err).Error()))
	}
	const day = 24 * 3600e3
	now := state.MillisOf(s.now())
	policy, policyErr := state.Look(s.node, (*state.View).TrackPolicy)
	kept, err := state.Look(s.node, func(v *state.View) (state.Millis, error) { return v.TracksKeptFrom(now) })
	if days := int((now - kept) / day); policyErr == nil && err == nil && policy.Days > 0 && days < policy.Days-1 {
		list = append(list, tracksFull.Of(strconv.Itoa(days)))
	}
	return list
}
