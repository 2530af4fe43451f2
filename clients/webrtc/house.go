package webrtc

import "time"

// noteMedia notes authenticated media, which proves that the client has its keys. Browsers renew their consent
// to receive by regular STUN checks (RFC 7675). FFmpeg checks only once, so its media counts as consent.
func (x *Session) noteMedia() {
	if x.offer.passive { // FFmpeg offers the passive DTLS role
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
		switch {
		case x.closed.Load():
			continue
		case x.mayRetireDTLS(now):
			toRetire = append(toRetire, x)
			continue
		case !x.connected.Load() && x.dtls.settled(now):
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

// mayRetireDTLS reports whether the DTLS connection can be released: the client has sent media or had time to,
// and repeats no handshake record. Server.mu is held.
func (x *Session) mayRetireDTLS(now time.Time) bool {
	d := &x.dtls
	if d.stage != stageUp || !x.connected.Load() {
		return false
	}
	hasKeys := x.gotMedia.Load() || now.Sub(d.upAt) > retireAfter
	return hasKeys && now.Sub(d.lastHandshakeAt) > time.Second
}

// settled reports whether the handshake has ended and the client has stopped repeating it, so it has its keys.
func (d *association) settled(now time.Time) bool {
	return d.stage == stageUp && now.Sub(d.upAt) >= settleTime && now.Sub(d.lastHandshakeAt) >= settleTime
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
