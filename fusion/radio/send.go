package radio

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice"
)

// This is the sending half of Machine. A stream is a group's burst that may go to the radios; to key the
// transmitter is to put it on the air. A transmission passes through txKeying, txLead (speech doesn't get
// through yet), txSending, txDraining (the rest of an ended burst), txTail (carrier only) and txUnkeying.

// A route connects a talk group with a radio net. Each input returns actions for the transmitter: KeyUp (go on
// the air), SpeakNow (send the speech), LetOut (send the rest of it) and KeyDown (go off the air).

// keyRetryAfter is how long a failed transmitter rests before the next attempt for the same burst.
const keyRetryAfter = 2 * time.Second

// Begin says that a burst begins in a route's group. The caller chooses its ID. The transmitter is keyed when
// the first speech comes.
func (m *Machine) Begin(now time.Time, id, route int, info voice.Info) []Action {
	m.beginInput(now)
	m.streams = append(m.streams, stream{id: id, route: route, info: info})
	m.newestStream = id
	refusedByFloor := m.rx == rxRefused && m.refusal != NoGroup
	if refusedByFloor && info.Net == m.cfg.Routes[m.route].Net && info.Net != "" {
		m.rx, m.refusal = rxOwn, "" // another gateway brings the talker who was refused here
	}
	m.chooseBurst()
	return m.actions
}

// Speech says that the first speech of a burst has come.
func (m *Machine) Speech(now time.Time, id int) []Action {
	m.beginInput(now)
	if s := m.find(id); s != nil && !s.hasSpeech {
		s.hasSpeech, s.since = true, now
	}
	m.chooseBurst()
	return m.actions
}

// End says that a burst is over and no more speech of it will come.
func (m *Machine) End(now time.Time, id int) []Action {
	m.beginInput(now)
	s := m.find(id)
	if s == nil {
		return m.actions
	}
	s.ended = now
	if s.info.Net != "" { // the burst came from a radio net
		m.noteSilent(s.info.Net)
		if m.rx == rxOwn { // a carrier that outlasts the burst may be a new talker
			m.classifyCarrier()
		}
	}
	if m.isSending(id) && m.tx == txSending {
		m.drain()
	}
	m.chooseBurst()
	return m.actions
}

// noteSilent notes that a net has become silent. It keeps only this channel's own nets, since the number of
// other names is unlimited.
func (m *Machine) noteSilent(net string) {
	if slices.ContainsFunc(m.cfg.Routes, func(r Route) bool { return r.Net == net }) {
		m.lastUsed[net] = m.now
	}
}

// Keyed says, after KeyUp, that the transmitter is on the air.
func (m *Machine) Keyed(now time.Time) []Action {
	m.beginInput(now)
	if m.tx == txKeying {
		if m.lastCountsAsSent = !m.unreached; m.lastCountsAsSent {
			m.count.sent++
		} else {
			m.count.failed++
		}
		if !m.alreadyKeyed {
			m.leadEnds = now.Add(m.cfg.Lead)
		}
		m.tx, m.txDeadline = txLead, m.leadEnds
		if !m.leadEnds.After(now) {
			m.startSpeech()
		}
	}
	m.chooseBurst()
	return m.actions
}

// rejectionDelay is how long a gateway may take to learn that its packets are rejected.
const rejectionDelay = 2 * time.Second

// Reaches says whether what is sent arrives. If it no longer does, the transmission that has shown this has failed.
func (m *Machine) Reaches(now time.Time, ok bool) {
	m.unreached = !ok
	if recent := m.tx != txOff || now.Sub(m.unkeyedAt) < rejectionDelay; !ok && recent && m.lastCountsAsSent {
		m.count.sent, m.count.failed, m.lastCountsAsSent = m.count.sent-1, m.count.failed+1, false
	}
}

// KeyLater says, after KeyUp, that the transmitter can't come on before a given time. Until then an emergency
// or a more important group may go first.
func (m *Machine) KeyLater(now, until time.Time) []Action {
	m.beginInput(now)
	if m.tx == txKeying {
		m.txDeadline = until
	}
	m.chooseBurst()
	return m.actions
}

// KeyFailed says, after KeyUp, that the transmitter didn't come on. If another gateway has the net, we wait
// until it is free. Otherwise the transmitter isn't tried again at once.
func (m *Machine) KeyFailed(now time.Time, failure keyFailure) []Action {
	m.beginInput(now)
	if s := m.find(m.txStreamID); failure != netTaken && m.tx == txKeying {
		if failure == transmitterBroken {
			m.count.failed++
		}
		if s != nil {
			s.retryAt = now.Add(keyRetryAfter)
		}
	}
	m.noteUnkeyed()
	m.chooseBurst()
	return m.actions
}

// noteUnkeyed notes that we aren't on the air.
func (m *Machine) noteUnkeyed() {
	m.tx, m.txDeadline, m.unkeyedAt = txOff, time.Time{}, m.now
	// A received carrier that we took for our own signal or its echo must be judged again.
	if m.rx == rxOwn || m.rx == rxMaybeEcho {
		m.classifyCarrier()
	}
}

// Yield takes the transmitter off the air because another sender has the net.
func (m *Machine) Yield(now time.Time) []Action {
	m.beginInput(now)
	if m.keyedOrKeying() {
		if s := m.find(m.txStreamID); s != nil {
			s.retryAt = now.Add(keyRetryAfter)
		}
		m.unkey()
	}
	return m.actions
}

// Starved says that a burst has brought no speech for a long time, although it hasn't ended. It is sent again
// when speech comes.
func (m *Machine) Starved(now time.Time, id int) []Action {
	m.beginInput(now)
	if m.keyedOrKeying() && m.txStreamID == id {
		if s := m.find(id); s != nil {
			s.hasSpeech = false
		}
		m.unkey()
	}
	return m.actions
}

// Drained says, after LetOut, that all of a burst has been sent.
func (m *Machine) Drained(now time.Time, id int) []Action {
	m.beginInput(now)
	if m.tx == txDraining && m.txStreamID == id {
		if s := m.find(id); s != nil {
			m.startHang(s.route) // reserve the channel for an answer in this group
		}
		m.remove(id)
		m.tx, m.txDeadline = txTail, now.Add(m.cfg.Tail)
		m.chooseBurst()
		if m.tx == txTail && m.cfg.Tail == 0 {
			m.unkey()
		}
	}
	return m.actions
}

// Unkeyed says, after KeyDown, that the transmitter is off the air.
func (m *Machine) Unkeyed(now time.Time) []Action {
	m.beginInput(now)
	if m.tx == txUnkeying {
		m.noteUnkeyed()
	}
	m.chooseBurst()
	return m.actions
}

// handleTxTimer handles a timer of the transmitter.
func (m *Machine) handleTxTimer() {
	switch m.tx {
	case txKeying: // the time given to KeyLater has come
		if s := m.find(m.txStreamID); s != nil {
			m.key(s, m.alreadyKeyed)
		} else {
			m.unkey()
		}
	case txLead:
		m.startSpeech()
	case txTail:
		m.chooseBurst()
		if m.tx == txTail {
			m.unkey()
		}
	}
}

func (m *Machine) unkey() {
	m.tx, m.txDeadline = txUnkeying, time.Time{}
	m.emit(Action{Act: KeyDown})
}

// startSpeech starts the speech once it gets through.
func (m *Machine) startSpeech() {
	m.tx, m.txDeadline = txSending, time.Time{}
	m.emit(Action{Act: SpeakNow, Stream: m.txStreamID})
	if s := m.find(m.txStreamID); s == nil || !s.ended.IsZero() {
		m.drain()
	}
}

func (m *Machine) drain() {
	m.tx = txDraining
	m.emit(Action{Act: LetOut, Stream: m.txStreamID})
}

// chooseBurst keys the transmitter for the most important burst, unless that is being sent already.
func (m *Machine) chooseBurst() {
	m.dropEnded()
	var best *stream
	for i := range m.streams {
		s := &m.streams[i]
		if m.shouldSend(s) && (best == nil || m.outranks(s, best)) {
			best = s
		}
	}
	if best == nil || m.isSending(best.id) {
		return
	}
	switch m.tx {
	case txOff:
		if m.canKey(best) {
			m.key(best, false) // not on the air yet
		}
	case txTail:
		if m.hangAllows(best) {
			m.key(best, true) // still on the air
		}
	case txKeying, txLead, txSending, txDraining:
		if m.tx == txKeying && m.txDeadline.IsZero() {
			return // wait for Keyed, KeyLater or KeyFailed, which is due any moment
		}
		if current := m.find(m.txStreamID); current == nil || (m.outranks(best, current) && !sameTalker(current, best)) {
			onAir := m.tx != txKeying || m.alreadyKeyed
			m.key(best, onAir)
		}
	}
}

// sameTalker reports whether two bursts come from one talker, as when somebody raises an emergency while
// talking. Their earlier speech is then heard first.
func sameTalker(before, after *stream) bool {
	a, b := &before.info, &after.info
	sameNet := a.Net != "" && a.Net == b.Net
	sameUnit := a.Talker != 0 && a.Talker == b.Talker
	return before.route == after.route && (sameNet || sameUnit)
}

// key orders the transmitter to take a stream. If it is on the air already, no new lead time begins.
func (m *Machine) key(s *stream, alreadyKeyed bool) {
	m.txStreamID, m.alreadyKeyed = s.id, alreadyKeyed
	m.tx, m.txDeadline = txKeying, time.Time{}
	m.emit(Action{Act: KeyUp, Stream: s.id, Route: s.route, Emergency: s.info.Emergency})
}

// shouldSend reports whether a burst should go to the radio side now. A burst that came from there never
// does.
func (m *Machine) shouldSend(s *stream) bool {
	if !m.up || !s.hasSpeech || s.sentElsewhere {
		return false
	}
	cameFromThisNet := s.info.Net == m.cfg.Routes[s.route].Net
	return !cameFromThisNet && !s.retryAt.After(m.now)
}

// markSentElsewhere marks a burst that another gateway sends to the net of its route. If that gateway stops
// before the burst ends, any gateway may take over.
func (m *Machine) markSentElsewhere(net string, burst fusion.ID, on bool) {
	for i := range m.streams {
		// A burst that has ended stays marked, so that it isn't sent a second time.
		if s := &m.streams[i]; s.info.Burst == burst && m.cfg.Routes[s.route].Net == net && (on || s.ended.IsZero()) {
			s.sentElsewhere = on
		}
	}
}

// outranks reports whether a goes before b. An emergency goes first, then the more important group.
func (m *Machine) outranks(a, b *stream) bool {
	if a.info.Emergency != b.info.Emergency {
		return a.info.Emergency
	}
	return m.cfg.Routes[a.route].Priority > m.cfg.Routes[b.route].Priority
}

// canKey reports whether the channel can be keyed for a burst now.
func (m *Machine) canKey(s *stream) bool {
	net := m.cfg.Routes[s.route].Net
	if m.sentByOthers[net] || (m.busy[net] && !m.cfg.Duplex && !s.info.Emergency) {
		return false
	}
	// Except in an emergency, a simplex channel waits until the talker on the radio side has stopped.
	free := m.cfg.Duplex || m.rx == rxIdle || m.talkerStopped
	return s.info.Emergency || (free && m.hangAllows(s))
}

// waitingNet returns the net for which speech waits because something else is being sent there. An emergency
// comes first.
func (m *Machine) waitingNet() (net string, emergency bool) {
	for i := range m.streams {
		s := &m.streams[i]
		waits := m.shouldSend(s) && !m.isSending(s.id) && m.sentByOthers[m.cfg.Routes[s.route].Net]
		if waits && (net == "" || s.info.Emergency) {
			net, emergency = m.cfg.Routes[s.route].Net, s.info.Emergency
		}
	}
	return net, emergency
}

// hangAllows reports whether a burst may use the channel now, which may be reserved for an answer in another
// group.
func (m *Machine) hangAllows(s *stream) bool {
	return !m.hangUntil.After(m.now) || s.route == m.hangRoute || s.info.Emergency ||
		m.cfg.Routes[s.route].Priority > m.cfg.Routes[m.hangRoute].Priority
}

func (m *Machine) keyedOrKeying() bool { return m.tx != txOff && m.tx != txUnkeying }

// isSending reports whether the transmitter is sending a burst or about to.
func (m *Machine) isSending(id int) bool {
	return m.tx != txOff && m.tx != txTail && m.tx != txUnkeying && m.txStreamID == id
}

func (m *Machine) find(id int) *stream {
	for i := range m.streams {
		if m.streams[i].id == id {
			return &m.streams[i]
		}
	}
	return nil
}

// dropEnded drops ended bursts that waited too long or aren't for the radio side.
func (m *Machine) dropEnded() {
	m.streams = slices.DeleteFunc(m.streams, func(s stream) bool {
		if s.ended.IsZero() || m.isSending(s.id) {
			return false
		}
		waitedTooLong := !m.now.Before(s.ended.Add(m.cfg.Wait))
		return !m.shouldSend(&s) || waitedTooLong
	})
}

func (m *Machine) remove(id int) {
	m.streams = slices.DeleteFunc(m.streams, func(s stream) bool { return s.id == id })
}
