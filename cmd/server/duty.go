package server

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/deadline"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// dutyJobs escalates what nobody takes, and does the jobs behind plans, danger zones and reviews.
type dutyJobs struct {
	*core
	storage   *storage
	people    *people
	telephony *telephony
	links     *siteLinks
	warnings  *warningDesk
	console   *console

	escalation  *escalation.Watch
	dutyRinger  *escalation.DutyRinger
	zoneFailure atomic.Pointer[error] // of the last check of the danger zones
}

// watchDeadlines keeps the countdowns of reports right when the clock jumps.
func (s *dutyJobs) watchDeadlines(ctx context.Context) error {
	return deadline.New(s.node, s.log).Run(ctx)
}

// openEscalation creates the watch that escalates alerts which nobody takes, and the ringer that calls the
// duty telephones about them.
func (s *dutyJobs) openEscalation(context.Context) error {
	s.dutyRinger = escalation.NewDutyRinger(escalation.DutyDeps{
		Open:  func() ([]state.Alert, error) { return state.Look(s.node, (*state.View).OpenAlerts) },
		Leads: s.node.InCharge, Phones: s.people.directory.DutyPhones, Place: s.telephony.switchboard.Place,
		Call: s.telephony.calls.Call, Hang: s.telephony.switchboard.Hang, NewID: newID, Now: time.Now, Log: s.log,
	})
	s.escalation = escalation.NewWatch(s.cfg.Alerts.Ladder(), escalation.Deeds{
		// A climb is an open alert with the next step of its escalation beyond this site.
		Open:  func() ([]state.Climb, error) { return state.Look(s.node, (*state.View).Climbs) },
		Leads: s.node.InCharge, Escalate: s.escalate, RingDutyPhones: s.dutyRinger.Ring, CallParent: s.callParent,
		Now: time.Now, Log: s.log,
	})
	return nil
}

func (s *dutyJobs) escalate(ctx context.Context, alert fusion.ID, stage uint8) error {
	return s.node.Write(ctx, command.AlertEscalate, newID(), state.AlertChange{ID: alert, Stage: stage})
}

// callParent logs that nobody here has taken an alert. The next escalation stage is recorded after it; that
// makes the record call the site above, where the stages begin again.
func (s *dutyJobs) callParent(_ context.Context, a state.Alert) error {
	s.log.Error("an emergency alert has not been acknowledged by anybody; the site above is told, if there is one",
		"alert", a.ID.String(), "unit", a.Unit.String(), "asked", len(a.Calls))
	return nil
}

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

// runPlans does the steps of plans (预案) and plays the scenarios of exercises, until ctx ends.
func (s *dutyJobs) runPlans(ctx context.Context) error {
	node := s.node
	runner := plan.NewRunner(plan.Deps{Record: node, Leads: node.InCharge, Do: s.console.api.DoStep, Now: time.Now,
		Log: s.log})
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return runner.Run(ctx) })
	g.Go(func() error {
		return node.Follow(ctx, func() error { return nil }, func(e state.Event) {
			if e.Type == "plan_run" {
				runner.Wake()
			}
		})
	})
	return g.Wait()
}

const (
	bulletinCheck = 10 * time.Second // finds a new parent or leader
	bulletinPause = time.Second      // lets a burst of changes share one bulletin
)

// sendBulletins tells the parent site of our own warnings and response levels, until ctx ends.
func (s *dutyJobs) sendBulletins(ctx context.Context) error {
	changed := make(chan struct{}, 1)
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error {
		return s.node.Follow(ctx, func() error { return nil }, func(e state.Event) {
			if e.Type == "notice" || e.Type == "plan_run" {
				jobs.Poke(changed)
			}
		})
	})
	for range jobs.EveryOrPoked(ctx, bulletinCheck, changed) {
		if err := s.sendDueBulletin(ctx); err != nil && ctx.Err() == nil {
			s.log.WarnContext(ctx, "the site above isn't told of our warnings and levels, trying on", "error", err)
		}
		jobs.Pause(ctx, bulletinPause)
	}
	return g.Wait()
}

func (s *dutyJobs) sendDueBulletin(ctx context.Context) error {
	if !s.node.InCharge() {
		return nil
	}
	due, err := state.Look(s.node, (*state.View).DueBulletin)
	if err != nil || due == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, bulletinCheck)
	defer cancel()
	return s.node.WriteAs(ctx, command.BulletinSend, fusion.ID{}, "system", "", *due)
}
