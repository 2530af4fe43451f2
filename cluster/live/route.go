package live

import (
	"slices"
	"time"
)

// route says how frames reach a node: on its own path, or on that of a relaying node.
type route struct {
	path  *pathQueues
	relay bool
}

// direct reports whether the path to p works in both directions.
func (p *peer) direct(now time.Time, quiet time.Duration) bool {
	return p.path != nil && p.hearsUs && now.Sub(p.heardDirectly) <= quiet
}

// reroute determines the route to every node. The caller holds l.mu.
func (l *Link) reroute(now time.Time) {
	routes := make(map[string]route, len(l.peers))
	for id, p := range l.peers {
		if p.direct(now, l.cfg.Quiet) {
			routes[id] = route{path: p.path}
		}
	}
	for id, p := range l.peers {
		if _, ok := routes[id]; ok {
			continue
		}
		if via := l.relayTo(id, now); via != nil {
			routes[id] = route{path: via.path, relay: true}
		} else if p.path != nil {
			routes[id] = route{path: p.path} // the path may be about to work
		}
	}
	l.routes.Store(&routes)
}

// relayTo returns a node that we hear and that hears id. It takes the lowest name, so that the choice is
// stable.
func (l *Link) relayTo(id string, now time.Time) *peer {
	var best *peer
	for _, p := range l.peers {
		canRelay := p.id != id && p.direct(now, l.cfg.Quiet) && slices.Contains(p.hears, id)
		if canRelay && (best == nil || p.id < best.id) {
			best = p
		}
	}
	return best
}

// forward sends a frame to a node on its current route. It doesn't block; if the queue is full, the frame is
// lost.
func (l *Link) forward(to string, frame []byte, ordered bool) bool {
	r, ok := (*l.routes.Load())[to]
	if !ok {
		return false
	}
	if r.relay {
		frame = wrapRelayed(to, l.cfg.Self, frame)
	}
	if ordered {
		return r.path.queueStream(frame)
	}
	return r.path.queueDatagram(frame, withSpeech)
}

// SendFrame sends a speech frame to a node, soon or not at all. It doesn't block, and copies the frame.
func (l *Link) SendFrame(node string, frame []byte) { l.send(kindVoice, node, frame) }

// SendPictures does the same with a picture frame, which has to wait for all speech. Both take at most
// MaxFrame octets.
func (l *Link) SendPictures(node string, frame []byte) { l.send(kindPicture, node, frame) }

func (l *Link) send(kind byte, node string, frame []byte) {
	r, ok := (*l.routes.Load())[node]
	if !ok || len(frame) > MaxFrame {
		return
	}
	if !r.relay {
		r.path.queueMedia(kind, frame)
		return
	}
	inner := append(make([]byte, 0, 1+len(frame)), kind)
	r.path.queueDatagram(wrapRelayed(node, l.cfg.Self, append(inner, frame...)), kind == kindPicture)
}

// beatAll sends a heartbeat to all nodes. The caller holds l.mu.
func (l *Link) beatAll(now time.Time) {
	for _, p := range l.peers {
		l.beat(p, now)
	}
}

// beat sends a heartbeat to p on the direct path, and also through another node while that path doesn't work.
// The caller holds l.mu.
func (l *Link) beat(p *peer, now time.Time) {
	b := beat{Mine: p.localID, Theirs: p.remoteID, Ack: p.received, Followed: l.followedEpoch,
		HearsYou: p.path != nil && now.Sub(p.heardDirectly) <= l.cfg.Quiet}
	l.beatsSent++
	b.Boot, b.Count = l.bootID, l.beatsSent
	// A former leader stops claiming to arbitrate, though it keeps the floors for now.
	if a := l.arbiter; a.Node == l.cfg.Self && (a.Island || l.leads) {
		b.Epoch, b.Leads = a.epoch(), !a.Island
	}
	for id, q := range l.peers {
		if id != p.id && q.direct(now, l.cfg.Quiet) && len(b.Hears) < maxHears {
			b.Hears = append(b.Hears, id)
		}
	}
	frame := encodeFrame(kindBeat, b)
	if p.path != nil {
		p.path.queueBeat(frame)
	}
	if r, ok := (*l.routes.Load())[p.id]; ok && r.relay {
		r.path.queueBeat(wrapRelayed(p.id, l.cfg.Self, frame))
	}
}

// receive handles a frame that came on a path, either on its stream (ordered) or in a datagram.
func (l *Link) receive(r *pathQueues, frame []byte, ordered bool) {
	const direct, relayed = true, false
	from := r.path.Node()
	if frame[0] == kindRelay {
		to, origin, inner, err := parseRelayed(frame)
		if err != nil {
			l.countStray(err)
			return
		}
		if to != l.cfg.Self {
			l.relayFrame(to, frame, ordered, inner[0] == kindPicture)
			return
		}
		l.handleFrame(origin, inner, relayed)
		return
	}
	l.handleFrame(from, frame, direct)
}

// relayFrame forwards a frame to a node that we hear directly, and never to another relay, so that no frame
// circulates.
func (l *Link) relayFrame(to string, frame []byte, ordered, picture bool) {
	r, ok := (*l.routes.Load())[to]
	switch {
	case !ok || r.relay:
		l.countStray(nil)
	case ordered:
		r.path.queueStream(frame)
	default:
		r.path.queueDatagram(frame, picture)
	}
}

func (l *Link) handleFrame(node string, frame []byte, direct bool) {
	switch frame[0] {
	case kindVoice:
		l.cfg.Frame(node, frame[1:])
	case kindPicture:
		l.cfg.Pictures(node, frame[1:])
	case kindBeat:
		var b beat
		if err := decodeFrame(frame, &b); err != nil {
			l.countStray(err)
			return
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		p := l.peers[node]
		if p == nil {
			return // not a node of the site, and without a path
		}
		now := l.cfg.Now()
		// Remember the peer's state, to see what the heartbeat changes.
		wasUp, wasLeader := p.up, p.leads
		oldEpoch, oldFollowed := p.epoch, p.followedEpoch
		wasDirect := p.direct(now, l.cfg.Quiet)
		l.handleBeat(p, b, direct, now)
		if wasDirect != p.direct(now, l.cfg.Quiet) {
			l.reroute(now)
		}
		arbitrationChanged := wasLeader != p.leads || oldEpoch != p.epoch || oldFollowed != p.followedEpoch
		if wasUp != p.up || arbitrationChanged {
			l.chooseArbiter(now)
		}
	case kindMessage:
		var m message
		if err := decodeFrame(frame, &m); err != nil {
			l.countStray(err)
			return
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		if p := l.peers[node]; p != nil {
			l.handleMessage(p, m)
		}
	case kindHello: // it only opens the stream
	default:
		l.countStray(nil)
	}
}
