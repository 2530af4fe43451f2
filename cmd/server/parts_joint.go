package server

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/follow"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard/budget"
)

// These jobs each join several parts.

// follower applies changes of the record to live traffic.
func (s *server) follower() *follow.Follower {
	return &follow.Follower{
		Site: s.cfg.Site.Number, Record: s.node, Directory: s.people.directory, Board: s.telephony.switchboard,
		Talks: s.speech.talks, Owners: s.people.owners,
		Reowned: func() { s.warnings.sender.SetTexters(s.equipment.texters()) }, // their numbers have changed
		House:   s.speech.conferences, Orders: s.orders.giver,
		Requested: s.pictures.clips.Wake, // somebody has requested pictures
		Shown: func() { // the cameras that a conference shows to other sites may have changed
			if s.pictures.remoteVideo != nil {
				s.pictures.remoteVideo.Changed()
			}
		},
		Recheck: s.telephony.sip.Recheck, // shuts out telephones whose account is gone or has a new password
		Log:     s.log,
	}
}

func (s *server) keepTownshipBooks(ctx context.Context) error {
	k := &s.townships
	k.Record, k.Emergencies, k.Log = s.node, s.cfg.Emergencies(), s.log
	return k.Run(ctx)
}

// followAlertsAndNotices passes the record's events to the escalation of alerts, the sender of warnings, and the keeper
// of townships' address books.
func (s *server) followAlertsAndNotices(ctx context.Context) error {
	return s.node.Follow(ctx, func() error { return nil }, func(e state.Event) {
		s.warnings.sender.Follow(e)
		s.townships.Follow(e)
		if a, ok := e.Data.(state.Alert); ok {
			s.duty.escalation.Changed()
			s.equipment.alertRaised(a)
		}
	})
}

// watchBattery switches services off as the battery runs low, and stops the server before it is empty.
func (s *server) watchBattery(ctx context.Context) error {
	awaitsHandover := func() bool { return len(s.node.OtherNodes()) > 0 && s.node.Leads() }
	return s.power.shedder.Run(ctx, s.speech.talks, awaitsHandover)
}

// lineUse returns what this node holds and wants of the outside lines.
func (s *server) lineUse() budget.Use {
	u := budget.Use{Held: s.telephony.switchboard.HeldLines()}
	u.Waiting[budget.RollCall] = s.orders.rollCalls.Waiting()
	u.Waiting[budget.Notice] = s.warnings.sender.Waiting()
	if waker := s.orders.waker.Load(); waker != nil {
		u.Waiting[budget.SilentPhone] = waker.Waiting()
	}
	return u
}

// backupGrace is how long a server that stops waits for its backups. A share that hangs must not prevent a restart.
const backupGrace = 10 * time.Second

// runBackups makes the automatic backups, and sees an upgrade through.
func (s *server) runBackups(ctx context.Context) error {
	var running jobs.Group
	if !s.rehearsal { // a copy must not displace the real site's generations
		running.Go(func() { s.backups.schedule.Run(ctx) })
		running.Go(func() { s.backups.keys.share(ctx) })
		running.Go(func() { s.upgrade.backUpForUpgrade(ctx) })
		running.Go(func() { s.upgrade.confirmAfterWait(ctx) })
	}
	s.upgrade.follow(ctx)
	<-ctx.Done()
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), backupGrace)
	defer cancel()
	if running.Wait(grace) != nil {
		s.log.WarnContext(ctx, "the disk of a backup hangs: the server stops without waiting for it")
	}
	return nil
}
