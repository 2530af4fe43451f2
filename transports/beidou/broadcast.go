package beidou

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/compact/post"
)

// share fills a short packet's message with other cards' packets, and returns what is to be sent where. Those stay in
// the outbox until the terminal has sent them. The caller holds mu.
func (s *session) share(q *queued, card Card) (to Number, payload []byte) {
	if q.along = nil; !q.mayShare {
		return q.To, q.parts[0]
	}
	waiting := slices.DeleteFunc(slices.Collect(s.outbox.All()), func(x *queued) bool { return !x.mayShare })
	var parts []post.Part
	for _, x := range waiting { // q is the first
		parts = append(parts, post.Part{To: uint16(x.To), Packet: x.Packet})
	}
	joined, others := post.JoinParts(parts, card.Octets(Code))
	if joined == nil {
		return q.To, q.parts[0]
	}
	for _, i := range others {
		q.along = append(q.along, waiting[i])
	}
	return card.Broadcast, joined
}

// hear gives a link its packets from a message.
func (l *link) hear(payload []byte) {
	for _, packet := range post.OwnParts(payload, uint16(l.card.Number)) {
		l.Hear(packet)
	}
}

// stopBroadcasts makes new links without broadcasts, after the system has refused one. The caller holds mu.
func (s *session) stopBroadcasts() {
	s.log.Warn("the Beidou card may not broadcast, so each card gets its own messages", "address", s.lastAttempt.to)
	s.noBroadcast = true
	for x := range s.outbox.All() {
		x.mayShare = false
	}
	for _, l := range s.links {
		if l.peer.Subordinate {
			l.Close("the card may not broadcast")
		}
	}
}
