package live

import (
	"slices"
	"time"
)

const (
	maxUnacked      = 16384
	maxUnackedBytes = 32 << 20
	resendAfter     = 250 * time.Millisecond
	maxResend       = 256 // messages at a time
)

// peer is what this node knows about another one. Guarded by Link.mu.
type peer struct {
	id, address string
	path        *pathQueues // the latest one, or nil
	opened      time.Time   // when the path was opened
	dialing     bool
	redialAt    time.Time

	heardDirectly time.Time // last heartbeat on the direct path
	hearsUs       bool      // the other node hears us on that path
	heardAt       time.Time // last heartbeat, direct or relayed

	// An association is a session between the two nodes, within which messages are numbered. Each end has a
	// random ID for it, and takes a new one if it gives the association up.
	localID, remoteID uint64
	up                bool
	sent              uint64 // Seq of the last message sent
	unacked           []unackedMessage
	unackedOctets     int
	progressAt        time.Time // when unacked last got shorter or was sent again
	received          uint64    // Seq of the last message received in order

	// From the node's last heartbeat; see beat.
	leads         bool     // it arbitrates as the Raft leader
	epoch         uint64   // number of its period as the arbiter; 0: it isn't the arbiter
	followedEpoch uint64   // epoch of the arbiter that it follows
	hears         []string // the nodes to which it has a working path

	bootID, beats uint64 // the random ID of its process, and the number of its last heartbeat
}

// unackedMessage is a message that hasn't been acknowledged yet.
type unackedMessage struct {
	seq   uint64
	frame []byte
}

// post sends a message and keeps it until it is acknowledged. The caller holds l.mu.
func (l *Link) post(p *peer, topic string, body []byte) {
	p.sent++
	frame := encodeFrame(kindMessage, message{Mine: p.localID, Theirs: p.remoteID, Seq: p.sent, Topic: topic, Body: body})
	if len(p.unacked) == 0 {
		p.progressAt = l.cfg.Now()
	}
	p.unacked = append(p.unacked, unackedMessage{p.sent, frame})
	p.unackedOctets += len(frame)
	const relayHeadroom = 256 // octets for the header of a relayed frame
	if len(p.unacked) > maxUnacked || p.unackedOctets > maxUnackedBytes || len(frame) > maxFrame-relayHeadroom {
		l.cfg.Log.Error("a node does not take what it is sent",
			"node", p.id, "messages", len(p.unacked), "octets", p.unackedOctets)
		l.drop(p)
		return
	}
	l.forward(p.id, frame, onStream)
}

// resend sends messages again that have waited too long for an acknowledgement.
func (l *Link) resend(p *peer, now time.Time) {
	if !p.up || len(p.unacked) == 0 || now.Sub(p.progressAt) < resendAfter {
		return
	}
	p.progressAt = now
	for _, h := range p.unacked[:min(len(p.unacked), maxResend)] {
		l.forward(p.id, h.frame, onStream)
	}
}

// acknowledge removes the messages that the other end has received.
func (p *peer) acknowledge(seq uint64, now time.Time) {
	n := 0
	for n < len(p.unacked) && p.unacked[n].seq <= seq {
		p.unackedOctets -= len(p.unacked[n].frame)
		n++
	}
	if n > 0 {
		p.unacked, p.progressAt = slices.Delete(p.unacked, 0, n), now
	}
}

// handleBeat handles a heartbeat of p that came directly or through another node. The caller holds l.mu.
func (l *Link) handleBeat(p *peer, b beat, direct bool, now time.Time) {
	sameProcess := b.Boot != 0 && b.Boot == p.bootID
	if sameProcess && b.Count <= p.beats {
		// An old heartbeat: a stream that was blocked by a cut delivers it late. The latest one still counts
		// for the direct path, even if a third node delivered it first. Otherwise a repaired path would never
		// be used again.
		if direct && b.Count == p.beats {
			p.heardDirectly, p.hearsUs = now, b.HearsYou
		}
		return
	}
	p.bootID, p.beats = b.Boot, b.Count
	p.heardAt = now
	p.leads, p.epoch, p.followedEpoch, p.hears = b.Leads, b.Epoch, b.Followed, b.Hears
	if direct {
		p.heardDirectly, p.hearsUs = now, b.HearsYou
	}
	// Mine and Theirs are named from the sender's side: Mine is the peer's ID, and Theirs is ours.
	if b.Mine != p.remoteID {
		if p.up {
			l.down(p)
		}
		p.restart(b.Mine)
	}
	if b.Theirs != p.localID {
		return // the peer doesn't know our ID yet, or means an association that we gave up
	}
	p.acknowledge(b.Ack, now)
	if !p.up {
		p.up = true
		l.cfg.Log.Info("a node is there", "node", p.id)
		l.inbox.put(event{kind: nodeUp, node: p.id})
	}
}

// restart starts an association with the other end's ID.
func (p *peer) restart(remoteID uint64) {
	p.remoteID = remoteID
	p.sent, p.received = 0, 0
	p.unacked, p.unackedOctets = nil, 0
}

// dropIfLost drops a node that hasn't been heard for too long.
func (l *Link) dropIfLost(p *peer, now time.Time) {
	if p.up && now.Sub(p.heardAt) > l.cfg.Lost {
		l.drop(p)
	}
}

// drop gives up an association. The other end notices our new ID.
func (l *Link) drop(p *peer) {
	if p.up {
		l.down(p)
	}
	p.localID = l.randomNumber()
	p.restart(p.remoteID)
}

func (l *Link) down(p *peer) {
	p.up = false
	l.cfg.Log.Warn("a node is gone", "node", p.id)
	l.inbox.put(event{kind: nodeDown, node: p.id})
}

// handleMessage handles a message of p, direct or relayed. The caller holds l.mu.
func (l *Link) handleMessage(p *peer, m message) {
	sameAssociation := m.Mine == p.remoteID && m.Theirs == p.localID
	if !p.up || !sameAssociation || m.Seq != p.received+1 {
		return // from another association, a duplicate, or out of order; the sender repeats missing ones
	}
	if l.inbox.full() {
		return // it stays unacknowledged, so the sender repeats it
	}
	p.received++
	if l.topics[m.Topic] != nil { // a later version may have more topics
		l.inbox.put(event{kind: nodeMessage, node: p.id, topic: m.Topic, body: m.Body})
	}
}
