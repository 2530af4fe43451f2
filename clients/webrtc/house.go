package webrtc

import "time"

// noteMedia notes authenticated media, so the client has its keys. FFmpeg checks its path only once: for it,
// media counts as consent.
func (x *Session) noteMedia() {
	if x.offer.passive {
		x.consented.Store(x.server.cfg.Now().UnixNano())
	}
	if !x.gotMedia.Load() {
		x.gotMedia.Store(true)
	}
	if !x.connected.Load() {
		x.server.connect(x)
	}
}

// connect tells the owner, once, that bursts may begin.
func (s *Server) connect(x *Session) {
	if x.closed.Load() || !x.connected.CompareAndSwap(false, true) {
		return
	}
	x.events.Connected()
}

// advancePending handles the sessions that are being set up. It reports whether any is left.
func (s *Server) advancePending() bool {
	now := s.cfg.Now()
	s.mu.Lock()
	var timedOut, toConnect, toRetire []*Session
	keep := s.pending[:0]
	for _, x := range s.pending {
		d := &x.dtls
		switch {
		case x.closed.Load():
			continue
			// DTLS isn't needed any more once the client has sent media or had time to, and repeats no
			// handshake record.
		case d.stage == stageUp && x.connected.Load() && (x.gotMedia.Load() || now.Sub(d.upAt) > retireAfter) &&
			now.Sub(d.lastHandshakeAt) > time.Second:
			toRetire = append(toRetire, x)
			continue
			// The client has repeated nothing since the handshake ended, so it has its keys.
		case d.stage == stageUp && !x.connected.Load() &&
			now.Sub(d.upAt) >= settleTime && now.Sub(d.lastHandshakeAt) >= settleTime:
			toConnect = append(toConnect, x)
		case !x.connected.Load() && now.Sub(x.opened) >= s.cfg.Setup:
			timedOut = append(timedOut, x)
			continue
		}
		keep = append(keep, x)
	}
	clear(s.pending[len(keep):])
	s.pending = keep
	more := len(keep) > 0
	s.mu.Unlock()
	for _, x := range toConnect {
		s.connect(x)
	}
	for _, x := range timedOut {
		s.end(x, "setup_timeout")
	}
	for _, x := range toRetire {
		s.retire(x)
	}
	return more
}

// sweep ends sessions without consent, and sends the reports that are due.
func (s *Server) sweep() {
	now := s.cfg.Now()
	oldest := now.Add(-s.cfg.Consent).UnixNano()
	var lost, live []*Session
	s.mu.RLock()
	for _, x := range s.byUfrag {
		switch {
		case !x.connected.Load():
		case x.consented.Load() <= oldest:
			lost = append(lost, x)
		default:
			live = append(live, x)
		}
	}
	s.mu.RUnlock()
	for _, x := range lost {
		s.end(x, "consent_lost")
	}
	for _, x := range live {
		if x.video != nil {
			x.video.sendDueReports(now)
		} else {
			x.sendDueReports(now)
		}
	}
}
