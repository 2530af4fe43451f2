package main

import (
	"github.com/guantong-net/guantong/fusion/site/follow"
)

// follower applies changes of the record to live traffic.
func (s *server) follower() *follow.Follower {
	return &follow.Follower{
		Site: s.cfg.Site.Number, Record: s.node, Directory: s.directory, Board: s.switchboard, Talks: s.talks, House: s.conferences, Orders: s.orders, Requested: s.clips.Wake,
		Shown: func() {
			if s.remoteVideo != nil {
				s.remoteVideo.Changed()
			}
		}, Recheck: s.sip.Recheck, Log: s.log,
	}
}
