package main

import (
	"context"
	"errors"
	"net"

	"github.com/guantong-net/guantong/fusion/changes"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/lastseen"
	"github.com/guantong-net/guantong/transports"
)

// run serves until ctx ends, then stops in order. The consoles stop first, then calls and conversations,
// whose bursts go to the journal. The record stops last, because the journal writes there.
func (s *server) run(ctx context.Context) error {
	type parts = map[string]func(context.Context) error
	record := parts{"record": s.node.Run, "shelf": s.shelf.Run, "files": s.followFiles}
	if s.power != nil {
		record["power"] = s.power.Run
	}
	console := parts{
		"console": s.api.Run, "follow": s.follower().Run, "last seen": s.seen.Run, "warnings": s.sender.Run, "profiles": s.profiles.Run, "control": s.control.Run,
		"positions": lastseen.Positions{Record: s.node, There: s.atConsole, NewID: newID, Log: s.log}.Run,
	}
	if s.shed != nil {
		console["battery"] = func(ctx context.Context) error {
			return s.shed.Run(ctx, s.talks, func() bool { return len(s.node.OtherNodes()) > 0 && s.node.Leads() })
		}
	}
	if s.port != nil {
		record["forward"], record["join"], record["share files"] = s.serveNodes, s.serveNewcomers, s.serveFiles
		record["enrol"] = s.serveInvited
		console["ask"] = s.serveAsked
	}
	speech := parts{"telephone": s.phones.Run, "video": s.video.Run, "player": s.player.Run, "clips": s.errands.Run}
	if s.media != nil {
		speech["media"] = s.media.Run
	}
	if s.link != nil {
		speech["link"], speech["pictures"] = s.link.Run, s.far.Run
	}
	speech["board"], speech["gateways"], speech["roll-calls"] = s.nodes.Run, s.gateways.Run, s.rolls.Run
	speech["radio texts"], speech["orders"] = s.texts.Run, s.orders.Run
	speech["conferences"] = func(ctx context.Context) error { return s.house.Run(ctx, s.talks) }
	if s.relay != nil {
		speech["relay"], speech["bridge"], speech["sites"] = s.carry, s.bridge.Run, s.sites.Run
		speech["sketches"] = s.sketches
	}
	if s.gap != nil {
		speech["one-way directory"] = s.gap.Run
	}
	if s.cfg.Nodes.Floating != "" {
		speech["floating address"] = s.float
	}
	return jobs.RunStages(ctx,
		jobs.Stage{Parts: console, After: s.hangUp},
		jobs.Stage{Parts: speech},
		jobs.Stage{Parts: parts{"journal": s.recorder.Run, "recordings": s.pictures.Run, "floor log": s.floorLog.Run, "prune": s.prune, "alarms": s.alarms.Run}},
		jobs.Stage{Parts: record},
	)
}

// follower applies changes of the record to live traffic.
func (s *server) follower() *changes.Follower {
	return &changes.Follower{
		Site: s.cfg.Site.Number, Record: s.node, Directory: s.directory, Board: s.board, Talks: s.talks, House: s.house, Orders: s.orders, Requested: s.errands.Wake,
		Shown: func() {
			if s.far != nil {
				s.far.Changed()
			}
		}, Recheck: s.phones.Recheck, Log: s.log,
	}
}

// hangUp ends all calls and conversations, and thereby every recording.
func (s *server) hangUp() {
	s.calls.Close()
	s.talks.Close()
	s.voice.Close()
}

// abandon closes the sockets of a server that never ran, so that it can be created again. After a run the
// parts have closed their own.
func (s *server) abandon() error {
	over, stop := context.WithCancel(context.Background())
	stop()
	var errs []error
	if s.phones != nil {
		errs = append(errs, s.phones.Run(over))
	}
	if s.media != nil {
		errs = append(errs, s.media.Run(over))
	}
	if s.satellite != nil {
		errs = append(errs, s.satellite.Run(over, func(transports.Link) {}))
	}
	var listeners []net.Listener
	if s.api != nil {
		listeners = append(listeners, s.api.listener)
	}
	if s.api != nil && s.api.trust != nil {
		errs = append(errs, s.api.trust.plain.Close())
	}
	if s.profiles != nil {
		listeners = append(listeners, s.profiles.listener)
	}
	if s.control != nil {
		listeners = append(listeners, s.control.listener)
	}
	for _, l := range listeners {
		if l != nil {
			errs = append(errs, l.Close())
		}
	}
	return errors.Join(errs...)
}

// close releases what newServer has opened.
func (s *server) close() error {
	if s.board != nil {
		s.board.Close()
	}
	if s.talks != nil {
		s.talks.Close()
	}
	if s.voice != nil {
		s.voice.Close()
	}
	var errs []error
	if s.node != nil {
		errs = append(errs, s.node.Close())
	}
	if s.port != nil {
		errs = append(errs, s.port.close())
	}
	if s.lock != nil {
		errs = append(errs, s.cfg.handBack(), s.lock.Close())
	}
	return errors.Join(errs...)
}
