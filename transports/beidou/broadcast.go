package beidou

import "github.com/guantong-net/guantong/fusion/relay/compact/post"

// hear gives a link its packets from a message. A command card of release 0.4 joins those of several cards.
func (l *link) hear(payload []byte) {
	for _, packet := range post.OwnParts(payload, uint16(l.card.Number)) {
		l.Hear(packet)
	}
}

// stopBroadcasts makes new links without broadcasts, after the system has refused one. The caller holds mu.
func (s *session) stopBroadcasts() {
	s.log.Warn("the Beidou card may not broadcast, so each card gets its own messages", "address", s.lastAttempt.to)
	s.noBroadcast = true
	for _, l := range s.links {
		if l.peer.Subordinate {
			l.Close("the card may not broadcast")
		}
	}
}
