package api

import (
	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/dispatch/groups"
	"github.com/guantong-net/guantong/fusion/dispatch/plans"
)

// liveRules has the rules for groups, calls, cameras and the steps of plans.
type liveRules struct {
	masks       *dispatch.Masks
	temporaries *groups.Temporaries
	cameras     *calls.Cameras
	dialling    *calls.Dialling
	conferences *calls.Conferences
	signoffs    *plans.Signoffs
	steps       *plans.Steps
}

func newLiveRules(s *Server, reach *dutyroom.Reach) (d liveRules) {
	d.masks = &dispatch.Masks{Rules: s.cfg.Rules, Audit: s.audit}
	d.temporaries = &groups.Temporaries{Node: s.cfg.Node, Record: s.deps.Record, Commit: s.commit, Now: s.deps.Now}
	d.cameras = &calls.Cameras{Video: s.deps.Video, Record: s.deps.Record, Log: s.deps.Log, Now: s.deps.Now,
		Viewer: s.dispatch.Viewer}
	d.dialling = &calls.Dialling{Emergency: s.emergencyPlan, Record: s.deps.Record}
	d.conferences = &calls.Conferences{Temporaries: d.temporaries, Record: s.deps.Record, Commit: s.commit,
		Cameras: d.cameras, Viewer: s.dispatch.Viewer, Dialling: d.dialling, Masks: d.masks, Place: s.place,
		Presence: s.deps.Presence, Audit: s.audit, Emergency: s.emergencyPlan, Video: s.deps.Video}
	d.signoffs = &plans.Signoffs{Record: s.deps.Record, Signoff: s.cfg.Signoff, Commit: s.commit}
	d.steps = &plans.Steps{Record: s.deps.Record, Secret: s.secret, Now: s.deps.Now, Commit: s.commit,
		Signoffs: d.signoffs, Reach: reach.Live, Log: s.deps.Log, Temporaries: d.temporaries,
		Conferences: d.conferences, Dialling: d.dialling, Trunks: s.trunkNames, Video: s.deps.Video,
		FlashQuota: s.dispatch.FlashQuota}
	return d
}
