package server

import (
	"context"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// runEscalation runs the ladder of alerts, and the watch that takes to it what waits at the desk.
func (s *dutyJobs) runEscalation(ctx context.Context) error {
	watch := queue.NewWatch(s.node, s.queueTimes(), s.queueLinks,
		func() []state.CallRecord { return switchboard.UnansweredEmergencies(s.telephony.calls.Calls()) })
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { watch.Run(ctx, s.log) })
	return s.escalation.Run(ctx)
}

func (s *dutyJobs) queueTimes() queue.Times {
	a := s.cfg.Alerts
	return queue.Times{Plea: a.Plea, Unread: a.Unread, SOS: a.Duty, Parent: a.Parent}
}

func (s *dutyJobs) queueLinks() (map[fusion.Site]queue.Link, error) {
	sites, err := s.links.sites.All()
	links := make(map[fusion.Site]queue.Link)
	for _, x := range sites {
		link := queue.Link{Up: x.State != "cut_off" && x.State != "expelled" && x.Stalled == 0, Heard: x.Heard}
		for _, l := range x.Links {
			if x.Thin && l.Thin && l.Down == 0 {
				link.ThinRate = max(link.ThinRate, l.Rate, 1)
			}
		}
		links[x.Site] = link
	}
	return links, err
}
