package floor

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Merge joins the floors of several groups into one (派接); the old machines can't be used any more. If several
// have a talker, the one that Outranks the others stays; the others' bursts end at once, and their
// recordings are kept. The queues become one.
//
// Speech can't loop in a patch: it is one machine, and each device joins it once, however many of its
// groups it is in.
func Merge(cfg Config, epoch uint64, now time.Time, floors ...*Machine) (*Machine, []Output) {
	m := New(cfg, epoch)
	m.now = now
	if len(floors) > 0 {
		m.trace = floors[0].trace
	}
	winner := m.gather(floors)
	for _, f := range floors {
		if f.hold.seat != nil && f != winner {
			m.supersede(f)
		}
	}
	m.state = m.stateWithoutTalker(floors)
	if winner != nil {
		m.carryOver(winner)
	}
	m.mergeQueues(floors)
	for _, f := range floors {
		f.abandon()
	}
	m.fire(Regrouped)
	m.runTimers()
	return m, m.out
}

// gather moves all participants to the new floor, and finds the talker who stays.
func (m *Machine) gather(floors []*Machine) (winner *Machine) {
	for _, f := range floors {
		m.now = latest(m.now, f.now)
		m.seq = max(m.seq, f.seq)
		m.strays += f.strays
		if !f.missed.burst.IsZero() { // a burst was on the air when the last arbiter was lost
			m.missed = f.missed
		}
		for _, s := range f.seats {
			for _, p := range s.legs {
				n := m.addLeg(p)
				n.retryAt, n.warnedAt = latest(n.retryAt, s.retryAt), latest(n.warnedAt, s.warnedAt)
				n.lastUnpermitted = latest(n.lastUnpermitted, s.lastUnpermitted)
			}
		}
		for _, a := range f.alarms {
			if !slices.Contains(m.alarms, a) {
				m.alarms = append(m.alarms, a)
			}
		}
		if f.hold.seat != nil && (winner == nil || Outranks(f.hold.Holding, winner.hold.Holding, m.cfg.Home)) {
			winner = f
		}
	}
	return winner
}

// stateWithoutTalker gives the state of a patch in which nobody talks. It also takes over the floors' longest
// wait for the nodes' reports (settleUntil).
func (m *Machine) stateWithoutTalker(floors []*Machine) State {
	for _, f := range floors {
		m.settleUntil = latest(m.settleUntil, f.settleUntil)
	}
	switch {
	case !m.settleUntil.IsZero():
		return Initialising
	case len(m.seats) == 0:
		return StartStop
	}
	return Idle
}

// supersede revokes and cuts the burst of f's talker.
func (m *Machine) supersede(f *Machine) {
	h := m.hold // tellRevoke and burstOutput describe m.hold, so f's burst takes its place for a moment
	m.hold = f.hold
	const noGrace = 0
	m.tellRevoke(BurstPreempted, noGrace)
	o := m.burstOutput(BurstEnd)
	o.Ended, o.Cut = Superseded, true
	m.emit(o)
	m.hold = h
}

// carryOver takes over the burst of f with its timers.
func (m *Machine) carryOver(f *Machine) {
	m.state = f.state
	m.hold = f.hold
	m.pendingEndCause = f.pendingEndCause
	m.broadcasting = f.broadcasting && m.cfg.Kind == Broadcast
	m.hold.seat = m.byID[f.hold.Seat]
	m.t1EndOfMedia = f.t1EndOfMedia
	m.t2TalkLimit = f.t2TalkLimit
	m.talkWarningAt = f.talkWarningAt
	m.t3Grace = f.t3Grace
}

// mergeQueues makes one queue, by rank and then by time. Each participant keeps one request; the talker keeps
// none.
func (m *Machine) mergeQueues(floors []*Machine) {
	var all []entry
	for _, f := range floors {
		all = append(all, f.queue...)
	}
	slices.SortStableFunc(all, func(a, b entry) int { return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.arrival, b.arrival)) })
	for i := range all {
		m.arrivals++
		all[i].arrival = m.arrivals
		all[i].seat = m.byID[all[i].Seat]
		all[i].reportedPosition = 0
	}
	m.queue = all
	m.sort()
	for i := 0; i < len(m.queue); {
		e := m.queue[i]
		if e.seat == m.hold.seat || m.queueIndex(e.seat) < i { // the talker's, or a seat's second request
			m.cancel(i)
			continue
		}
		i++
	}
	// Cut the queue to its depth, but never drop an emergency.
	for len(m.queue) > max(m.cfg.QueueDepth, 1) && !m.queue[len(m.queue)-1].rank.emergency {
		m.cancel(len(m.queue) - 1)
	}
}

// abandon empties a machine that is no longer used.
func (m *Machine) abandon() {
	m.stopAllTimers()
	m.state = StartStop
	m.seats = nil
	m.queue = nil
	m.hold = holding{}
	m.alarms = nil
	m.tail = tail{}
	m.missed = missedBurst{}
	m.byID = make(map[fusion.ID]*seat)
}

// Part splits a patch. All participants return to their groups, the burst continues in the talker's group,
// and queued requests go with their groups. It makes one machine for each entry of groups, in that order;
// participants of other groups are dropped. The patch's machine can't be used any more.
func (m *Machine) Part(epoch uint64, now time.Time, groups ...Config) ([]*Machine, []Output) {
	m.begin(now)
	m.runTimers()
	var out []Output
	parted := make([]*Machine, len(groups))
	for i, cfg := range groups {
		parted[i] = m.split(cfg, epoch)
	}
	if m.hold.seat != nil && !slices.ContainsFunc(parted, func(p *Machine) bool { return p.hold.seat != nil }) {
		m.supersede(m) // the talker's group isn't among the new floors
	}
	out = append(out, m.out...)
	for _, p := range parted {
		p.fire(Regrouped)
		p.runTimers()
		out = append(out, p.out...)
	}
	m.abandon()
	return parted, out
}

// split makes the machine of one group of a patch.
func (m *Machine) split(cfg Config, epoch uint64) *Machine {
	p := New(cfg, epoch)
	p.now = m.now
	p.seq = m.seq
	p.arrivals = m.arrivals
	p.settleUntil = m.settleUntil
	p.missed = m.missed
	p.trace = m.trace
	for _, s := range m.seats {
		for _, part := range s.legs {
			if part.Group == cfg.Group {
				n := p.addLeg(part)
				n.retryAt = s.retryAt
				n.warnedAt = s.warnedAt
				n.lastUnpermitted = s.lastUnpermitted
			}
		}
	}
	for _, a := range m.alarms {
		if a.unit != 0 || p.byID[a.seat] != nil { // a known unit's emergency goes to every group
			p.alarms = append(p.alarms, a)
		}
	}
	p.state = p.stateWithoutTalker([]*Machine{m})
	if m.hold.seat != nil && m.hold.Group == cfg.Group && p.byID[m.hold.Seat] != nil {
		p.carryOver(m)
	}
	for _, e := range m.queue {
		if e.Group == cfg.Group && p.byID[e.Seat] != nil {
			e.seat, e.reportedPosition = p.byID[e.Seat], 0
			p.queue = append(p.queue, e)
		}
	}
	return p
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
